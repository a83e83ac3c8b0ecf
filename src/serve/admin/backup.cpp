// `admin backup FILE`: it fetches the pieces into a file of another name, and verifies that.
#include <algorithm>
#include <array>
#include <climits>
#include <csignal>

#include <fmt/core.h>
#include <unistd.h>

#include "serve/admin/admin.h"
#include "serve/admin/backup_on_disk.h"
#include "serve/admin/folder_text.h"
#include "serve/admin/status_text.h"
#include "serve/flags/subcommand.h"
#include "text/text.h"
#include "wal/format.h"

namespace raft::serve {
namespace {

std::array<char, PATH_MAX> unfinishedBackup = {};

void dropBackupAndExit(int) {
  ::unlink(unfinishedBackup.data());
  ::_exit(exitInterrupted);
}

// A sync may take long, and a signal must not wait for it.
void removeAtSignals(const std::string& path) {
  path.copy(unfinishedBackup.data(), unfinishedBackup.size() - 1);
  for (const int stop : {SIGINT, SIGTERM, SIGHUP}) {
    // A program under nohup goes on.
    if (std::signal(stop, dropBackupAndExit) == SIG_IGN) std::ignore = std::signal(stop, SIG_IGN);
  }
  std::ignore = std::signal(SIGXFSZ, SIG_IGN);  // the write fails instead
}

// One line on a terminal, which is gone at the end.
class ProgressBar {
 public:
  explicit ProgressBar(const char* doing) : doing_(doing) {}
  ProgressBar(const ProgressBar&) = delete;
  ~ProgressBar() {
    if (shown_) writeError("\r" + std::string(columns, ' ') + "\r");
  }

  void show(std::uint64_t done, std::uint64_t total) {
    constexpr std::uint64_t cells = 25;
    const std::uint64_t percent = done >= total ? 100 : std::min(done / (total / 100 + 1), 99UL);
    if (!isTerminal_ || shown_ == percent) return;
    shown_ = percent;
    writeError(fmt::format("\r{:9} [{:{}}] {:3}% of {}", doing_,
                           std::string(percent * cells / 100, '#'), cells, percent,
                           sizeInWords(total)));
  }

 private:
  static constexpr std::size_t columns = 60;

  const char* doing_;
  bool isTerminal_ = ::isatty(STDERR_FILENO) != 0;
  std::optional<std::uint64_t> shown_;
};

Result<> fetchBackup(const Admin& admin, wal::File& file) {
  const Result<RespReply> begun = admin.ask({"RAFT", "BACKUP"});
  if (!begun) return std::unexpected(begun.error());
  const std::uint64_t total = text::parseCount(begun->text).value_or(0);
  ProgressBar bar("Fetching");
  for (std::uint64_t done = 0; done < total;) {
    const Result<RespReply> piece = admin.ask({"RAFT", "BACKUP", "NEXT"});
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

int saveBackup(const Admin& admin) {
  const std::string& path = admin.operands[0];
  const auto refuse = [&](const std::string& why) {
    admin.fail({.message = why});
    return exitBadInput;
  };
  const wal::Result<BackupPlace> place = BackupPlace::of(path);
  if (!place) return refuse(place.error().message);
  const std::string stem = fmt::format("raftlab-backup-{:016x}", drawSeed());
  const std::string unfinished = stem + std::string(wal::unfinishedSuffix);
  removeAtSignals(place->folder->pathOf(unfinished));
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
      text::printable(fmt::format("Saved {} ({}): {}.", path, sizeInWords(header->fileBytes()),
                                  backupSummary(*header))),
      fmt::format(R"({{"file":{},"bytes":{},"keys":{},"cluster":"{}","taken":"{}"}})",
                  text::inQuotes(path), header->fileBytes(), header->keys,
                  clusterIdText(header->cluster), timeOfBackup(*header)));
}

}  // namespace raft::serve
