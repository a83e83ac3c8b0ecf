#include "serve/admin/unfinished_backup.h"

#include <array>
#include <climits>
#include <csignal>
#include <tuple>

#include <unistd.h>

#include "node/words.h"
#include "runtime/callback_sink.h"
#include "serve/flags/subcommand.h"
#include "wal/format.h"

namespace raft::serve {
namespace {

std::array<char, PATH_MAX> unfinishedBackup = {};

void removeBackupAndExit(int) {
  ::unlink(unfinishedBackup.data());
  ::_exit(exitInterrupted);
}

}  // namespace

void removeOnSignal(const std::string& path) {
  path.copy(unfinishedBackup.data(), unfinishedBackup.size() - 1);
  for (const int stop : {SIGINT, SIGTERM, SIGHUP}) {
    // A signal that is ignored, as under nohup, stays ignored.
    if (std::signal(stop, removeBackupAndExit) == SIG_IGN) std::ignore = std::signal(stop, SIG_IGN);
  }
  std::ignore = std::signal(SIGXFSZ, SIG_IGN);  // the write fails instead
}

wal::Result<> writeBackupFile(const runtime::BackupPath& place, const wal::BackupHeader& header,
                              const std::function<void(SnapshotSink&)>& save) {
  const std::string stem = runtime::unfinishedBackupStem();
  removeOnSignal(place.folder->pathOf(stem + std::string(wal::unfinishedSuffix)));
  const auto file = wal::NewFile::create(*place.folder, stem);
  if (!file) return std::unexpected(file.error());
  wal::Result<> written;
  std::uint64_t offset = 0;
  wal::BackupEncoder encoder(header, [&](const std::string& piece) {
    if (written) written = (*file)->file().write(offset, piece);
    offset += piece.size();
  });
  runtime::CallbackSink sink([&](std::string_view bytes) { encoder.write(bytes); });
  save(sink);
  if (sink.isCorrupt) return std::unexpected(node::corruptState());
  return written ? (*file)->publish(place.name) : written;
}

}  // namespace raft::serve
