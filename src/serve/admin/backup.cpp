// `admin backup FILE`: downloads into a temporary file, verifies it, and renames it.
#include <algorithm>

#include <fmt/format.h>
#include <unistd.h>

#include "runtime/backup_path.h"
#include "serve/admin/admin.h"
#include "serve/admin/folder_text.h"
#include "serve/admin/status_text.h"
#include "serve/admin/unfinished_backup.h"
#include "serve/flags/subcommand.h"
#include "serve/json.h"
#include "text/text.h"
#include "wal/backup_file.h"
#include "wal/format.h"

namespace raft::serve {
namespace {

// One line on a terminal. The destructor erases it.
class ProgressBar {
 public:
  explicit ProgressBar(const char* label) : label_(label) {}
  ProgressBar(const ProgressBar&) = delete;
  ~ProgressBar() {
    if (shown_) writeError("\r" + std::string(columns, ' ') + "\r");
  }

  void show(std::uint64_t done, std::uint64_t total) {
    constexpr std::uint64_t cells = 25;
    const std::uint64_t percent = done >= total ? 100 : std::min(done / (total / 100 + 1), 99UL);
    if (!isTerminal_ || shown_ == percent) return;
    shown_ = percent;
    writeError(fmt::format("\r{:9} [{:{}}] {:3}% of {}", label_,
                           std::string(percent * cells / 100, '#'), cells, percent,
                           formatBytes(total)));
  }

 private:
  static constexpr std::size_t columns = 60;

  const char* label_;
  bool isTerminal_ = ::isatty(STDERR_FILENO) != 0;
  std::optional<std::uint64_t> shown_;
};

Result<> fetchBackup(const AdminContext& admin, wal::File& file) {
  const Result<RespReply> size = admin.call({"RAFT", "BACKUP"});
  if (!size) return std::unexpected(size.error());
  const std::uint64_t total = text::parseCount(size->text).value_or(0);
  ProgressBar bar("Fetching");
  for (std::uint64_t done = 0; done < total;) {
    const Result<RespReply> piece = admin.call({"RAFT", "BACKUP", "NEXT"});
    if (!piece) return std::unexpected(piece.error());
    if (piece->text.empty()) return notDone("The member has sent too few bytes.");
    if (const auto written = file.write(done, piece->text); !written) {
      return notDone(written.error().message);
    }
    done += piece->text.size();
    bar.show(done, total);
  }
  return {};
}

Result<wal::BackupHeader> verifyBackup(wal::Folder& folder, const std::string& name) {
  const wal::Result<wal::BackupFile> backup = wal::openBackup(folder, name);
  if (!backup) return notDone(backup.error().message);
  ProgressBar bar("Verifying");
  const wal::BackupHeader& header = backup->header;
  for (std::uint64_t number = 0; number < backup->blocks->blocks(); ++number) {
    if (const auto block = backup->blocks->block(number); !block)
      return notDone(block.error().message);
    bar.show((number + 1) * header.blockBytes, header.fileBytes());
  }
  return header;
}

}  // namespace

int backupVerb(const AdminContext& admin) {
  const std::string& path = admin.operands[0];
  const auto refuse = [&](const std::string& why) {
    admin.fail({.message = why});
    return exitBadInput;
  };
  const auto place = runtime::BackupPath::of(path);
  if (!place) return refuse(place.error().message);
  const std::string stem = runtime::unfinishedBackupStem();
  const std::string unfinished = stem + std::string(wal::unfinishedSuffix);
  removeOnSignal(place->folder->pathOf(unfinished));
  const auto file = wal::NewFile::create(*place->folder, stem);
  if (!file) return refuse(file.error().message);
  const Result<> fetched = fetchBackup(admin, (*file)->file());
  const Result<wal::BackupHeader> header =
      fetched ? verifyBackup(*place->folder, unfinished) : std::unexpected(fetched.error());
  if (!header) return admin.fail({.message = header.error().message + " No backup was saved."});
  if (const auto published = (*file)->publish(place->name); !published) {
    return admin.fail({.message = published.error().message});
  }
  return admin.succeed(
      text::printable(fmt::format("Saved {} ({}): {}.", path, formatBytes(header->fileBytes()),
                                  backupSummary(*header))),
      {{"file", path},
       {"bytes", header->fileBytes()},
       {"keys", header->keys},
       {"cluster", clusterIdText(header->cluster)},
       {"taken", timeOfBackup(*header)}});
}

}  // namespace raft::serve
