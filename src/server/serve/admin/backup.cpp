// `admin backup FILE`: downloads into a temporary file, verifies it, and renames it.
// `admin backup -`: verifies each block, and passes it on to standard output.
#include <algorithm>
#include <cerrno>
#include <format>
#include <system_error>
#include <tuple>

#include <sys/stat.h>
#include <unistd.h>

#include "runtime/backup_path.h"
#include "serve/admin/admin.h"
#include "serve/admin/folder_text.h"
#include "serve/admin/status_text.h"
#include "serve/admin/unfinished_backup.h"
#include "serve/flags/subcommand.h"
#include "serve/json.h"
#include "serve/limits.h"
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
    writeError(std::format("\r{:9} [{:{}}] {:3}% of {}", label_,
                           std::string(percent * cells / 100, '#'), cells, percent,
                           formatBytes(total)));
  }

 private:
  static constexpr std::size_t columns = 60;

  const char* label_;
  bool isTerminal_ = ::isatty(STDERR_FILENO) != 0;
  std::optional<std::uint64_t> shown_;
};

Result<RespReply> tellMember(const AdminContext& admin, const char* holdOrSaved) {
  return admin.server.call({"RAFT", "BACKUP", holdOrSaved}, adminTimeout);
}

// Returns the size of the file.
Result<std::uint64_t> requestBackup(const AdminContext& admin) {
  const Result<RespReply> size = admin.call({"RAFT", "BACKUP"});
  if (!size) return std::unexpected(size.error());
  if (const auto held = tellMember(admin, "HOLD"); !held) return std::unexpected(held.error());
  return text::parseCount(size->text).value_or(0);
}

Result<std::string> fetchPiece(const AdminContext& admin) {
  Result<RespReply> piece = admin.call({"RAFT", "BACKUP", "NEXT"});
  if (!piece) return std::unexpected(piece.error());
  if (piece->text.empty()) return notDone("The member has sent too few bytes.");
  return std::move(piece->text);
}

Result<> fetchBackup(const AdminContext& admin, wal::File& file) {
  const Result<std::uint64_t> total = requestBackup(admin);
  if (!total) return std::unexpected(total.error());
  ProgressBar bar("Fetching");
  for (std::uint64_t done = 0; done < *total;) {
    const Result<std::string> piece = fetchPiece(admin);
    if (!piece) return std::unexpected(piece.error());
    if (const auto written = file.write(done, *piece); !written) {
      return notDone(written.error().message);
    }
    done += piece->size();
    bar.show(done, *total);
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

// A backup on its way from a member to a descriptor. Bytes leave only when the reader has passed
// them, so the output of a backup that fails its verification is shorter than its header says.
struct BackupRelay {
  const AdminContext& admin;
  int output = -1;
  std::uint64_t total = 0;
  std::uint64_t written = 0;
  std::string held = {};  // the bytes from `written` on

  static auto writeFailure() {
    return std::unexpected(
        "Cannot write to standard output: " + std::generic_category().message(errno) + ".");
  }

  wal::Result<> writeUpTo(std::uint64_t offset) {
    while (written < offset) {
      const ssize_t count =
          ::write(output, held.data(), std::min<std::size_t>(offset - written, held.size()));
      if (count <= 0) return writeFailure();
      held.erase(0, static_cast<std::size_t>(count));
      written += static_cast<std::uint64_t>(count);
    }
    return {};
  }

  // The reader must neither go back nor skip bytes.
  wal::Result<std::string> read(std::uint64_t offset, std::uint64_t size) {
    if (const auto passed = writeUpTo(offset); !passed) return std::unexpected(passed.error());
    while (held.size() < std::min(size, total - written)) {
      const Result<std::string> piece = fetchPiece(admin);
      if (!piece) return std::unexpected(piece.error().message);
      held += *piece;
    }
    return held.substr(0, size);
  }

  wal::Result<> finish() {
    if (auto passed = writeUpTo(total); !passed) return passed;
    // Either of these means that the output is no file.
    if (::fsync(output) == 0 || errno == EINVAL || errno == EROFS) return {};
    return writeFailure();
  }
};

// Shows a relay to wal::openBackup(), as a folder and as the only file in it.
class RelayedFile final : public wal::Folder, public wal::File {
  static auto readOnly() { return std::unexpected("A member's backup can only be read."); }

 public:
  explicit RelayedFile(BackupRelay& relay) : relay_(relay) {}

  wal::Result<std::unique_ptr<wal::File>> openToRead(const std::string&) override {
    return std::make_unique<RelayedFile>(relay_);
  }
  std::string pathOf(const std::string& name) const override { return name; }
  wal::Result<std::string> read(std::uint64_t offset, std::uint64_t size) override {
    return relay_.read(offset, size);
  }
  wal::Result<std::uint64_t> size() override { return relay_.total; }

  wal::Result<std::vector<std::string>> list() override { return readOnly(); }
  wal::Result<std::unique_ptr<wal::File>> create(const std::string&) override { return readOnly(); }
  wal::Result<> rename(const std::string&, const std::string&) override { return readOnly(); }
  wal::Result<> remove(const std::string&) override { return readOnly(); }
  wal::Result<> write(std::uint64_t, std::string_view) override { return readOnly(); }
  wal::Result<> sync() override { return readOnly(); }

 private:
  BackupRelay& relay_;
};

Result<wal::BackupHeader> relayBackup(const AdminContext& admin, int output) {
  const Result<std::uint64_t> total = requestBackup(admin);
  if (!total) return std::unexpected(total.error());
  BackupRelay relay = {admin, output, *total};
  RelayedFile file(relay);
  Result<wal::BackupHeader> header = verifyBackup(file, "The member's backup");
  if (!header) return header;
  if (const auto finished = relay.finish(); !finished) return notDone(finished.error().message);
  return header;
}

int reportBackup(const AdminContext& admin, const std::string& outcome,
                 const wal::BackupHeader& header) {
  if (const auto told = tellMember(admin, "SAVED"); !told)
    printError("The backup is whole, but the member's metric may not count it. " +
               told.error().message);
  return admin.succeed(
      text::printable(std::format("{} ({}): {}.", outcome, formatBytes(header.fileBytes()),
                                  backupSummary(header))),
      {{"file", admin.operands[0]},
       {"bytes", header.fileBytes()},
       {"keys", header.keys},
       {"cluster", clusterIdText(header.cluster)},
       {"taken", timeOfBackup(header)}});
}

// A shell creates the file by its umask. Only its owner can change that, and not on every disk.
void makePrivateIfFile(int output) {
  struct stat status = {};
  if (::fstat(output, &status) == 0 && S_ISREG(status.st_mode))
    std::ignore = ::fchmod(output, status.st_mode & S_IRWXU);
}

int backupToStandardOutput(const AdminContext& admin) {
  if (::isatty(STDOUT_FILENO) != 0) {
    return reportBadInput(
        "Standard output is a terminal, and a backup is binary. Redirect it, or name a file. With "
        "kubectl or docker, leave out -t.");
  }
  // From here on, all that is printed goes to standard error.
  const int output = ::dup(STDOUT_FILENO);
  if (output < 0 || ::dup2(STDERR_FILENO, STDOUT_FILENO) < 0) {
    return reportBadInput(BackupRelay::writeFailure().error());
  }
  makePrivateIfFile(output);
  removeOnSignal("");  // there is no file, but a signal must end a write to a full pipe
  const Result<wal::BackupHeader> header = relayBackup(admin, output);
  ::close(output);
  if (header) return reportBackup(admin, "Wrote the backup to standard output", *header);
  return admin.fail({.message = header.error().message + " The output is incomplete: discard it."});
}

}  // namespace

int backupVerb(const AdminContext& admin) {
  const std::string& path = admin.operands[0];
  if (path == "-") return backupToStandardOutput(admin);
  const auto refuse = [&](const std::string& why) {
    admin.fail({.message = why});
    return exitBadInput;
  };
  const auto place = runtime::BackupPath::toWrite(path);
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
  return reportBackup(admin, "Saved " + path, *header);
}

}  // namespace raft::serve
