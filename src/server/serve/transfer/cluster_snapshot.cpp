#include "serve/transfer/cluster_snapshot.h"

#include "runtime/backup_path.h"
#include "serve/transfer/failure.h"
#include "wal/format.h"

namespace raft::serve::transfer {

std::optional<BackupItems> fetchSnapshot(Remote& remote, wal::Folder& folder, Progress& progress) {
  remote.send({"RAFT", "BACKUP"});
  const RespReply size = remote.receive();
  if (size.errorCode() == "NOPERM") return std::nullopt;
  if (size.isError()) remote.refuses("RAFT BACKUP", size);
  // The cluster must not count it as a backup that someone keeps. Early releases count none.
  remote.send({"RAFT", "BACKUP", "HOLD"});
  remote.receive();
  const auto total = static_cast<std::uint64_t>(integerIn(size));
  const std::string stem = runtime::unfinishedBackupStem();
  const std::unique_ptr<wal::NewFile> file = require(wal::NewFile::create(folder, stem));
  progress.begin("Fetching", total, "byte");
  for (std::uint64_t done = 0; done < total;) {
    const RespReply piece = remote.call({"RAFT", "BACKUP", "NEXT"});
    if (piece.text.empty()) throwUnexpectedReply();
    require(file->file().write(done, piece.text));
    done += piece.text.size();
    progress.advance(piece.text.size());
  }
  // The file stays open after it has lost its name.
  return BackupItems(require(wal::openBackup(folder, stem + std::string(wal::unfinishedSuffix))));
}

}  // namespace raft::serve::transfer
