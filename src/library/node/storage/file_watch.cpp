#include "node/storage/file_watch.h"

#include <algorithm>
#include <format>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "node/directory/read_only_folder.h"
#include "node/limits.h"
#include "node/words.h"
#include "wal/format.h"
#include "wal/segment.h"
#include "wal/snapshot_file.h"

namespace raft::node {

namespace {

constexpr const char* isWrittenAgain = " This member writes the file again. Check its disk.";

struct FoundFiles {
  wal::Result<> log = {};
  wal::Result<> memberFile = {};
  wal::Result<> records = {};
  wal::Result<> snapshot = {};
  wal::Result<> nextSnapshot = {};
  std::optional<wal::RetiredScrub::Flaw> retired = {};
  std::optional<OldSnapshotScrub::Flaw> oldSnapshot = {};
  std::optional<std::uint64_t> lastOwnSegment = {};  // sought if the log is not whole
  bool lacksMemberFile = false;
};

// The page cache would hide damage on the disk until the machine restarts.
class UncachedFolder final : public ReadOnlyFolder {
 public:
  using ReadOnlyFolder::ReadOnlyFolder;

  wal::Result<std::unique_ptr<wal::File>> openToRead(const std::string& name) override {
    return viewed().openUncached(name);
  }
};

std::unexpected<wal::Error> lostFile(const wal::Folder& folder, const std::string& name) {
  return wal::missingFile(folder.pathOf(name), "the member needs it to start");
}

bool lacksFile(wal::Folder& folder, const std::string& name) {
  const auto names = folder.list();
  return names && std::ranges::count(*names, name) == 0;
}

wal::Result<> checkLog(wal::Folder& folder, std::uint64_t identity,
                       std::span<const wal::RecordPlace> records) {
  if (folder.hasMoved()) {
    return std::unexpected(wal::Error(
        wal::Error::Code::Damaged,
        std::format("The data directory {} was moved, replaced or deleted.", folder.pathOf(""))));
  }
  return wal::checkSegments(folder, identity, records);
}

wal::Result<> checkMemberFile(wal::Folder& folder, std::uint64_t identity) {
  const auto file = readRosterFile(folder);
  if (!file) return std::unexpected(file.error());
  const std::optional<RosterFile>& found = *file;
  if (!found || found->roster.self.identity == identity) return {};
  return wal::damage(folder.pathOf(wal::memberFileName), 0, "it belongs to another member");
}

// The highest number of a segment, or 0. Nothing if a file may be another member's, which this one
// must not overwrite. In a folder that has moved, that holds for any segment.
std::optional<std::uint64_t> lastOwnSegment(wal::Folder& folder, std::uint64_t identity,
                                            bool hasMoved) {
  auto read = readRosterFile(folder);
  if (!read) read = readRosterFile(folder);  // a passing error must not hide whose file it is
  if (!read && !read.error().isDamage()) return {};  // it may be another user's
  const std::optional<RosterFile> file = read.value_or(std::nullopt);
  if (file && file->roster.self.identity != identity) return {};
  const auto names = folder.list();
  if (!names) return {};
  std::uint64_t last = 0;
  for (const std::string& name : *names) {
    const auto number = wal::numberInName(wal::segmentPrefix, name);
    if (!number) continue;
    if (hasMoved || wal::identityOfSegment(folder, name).value_or(identity) != identity) return {};
    last = std::max(last, *number);
  }
  return last;
}

// A file that cannot be opened may be whole: the process may be out of descriptors.
wal::Result<> scrubSnapshot(wal::Folder& folder, Index index, std::uint64_t look) {
  const std::string name = wal::numberedName(wal::snapshotPrefix, index.value);
  const auto reader = wal::openSnapshot(folder, index);
  if (reader) {
    const std::uint64_t blocks = (*reader)->blocks();
    for (std::uint64_t i = 0; i < std::min(blocks, blocksPerFileCheck); ++i) {
      const auto block = (*reader)->block(((look * blocksPerFileCheck) + i) % blocks);
      if (!block) return std::unexpected(block.error());
    }
    return {};
  }
  if (reader.error().isDamage()) return std::unexpected(reader.error());
  return lacksFile(folder, name) ? lostFile(folder, name) : wal::Result<>();
}

}  // namespace

void FileWatch::setAlarm(std::string sentence) {
  found_ = sentence;
  if (const auto& lost = log_.unreadable(); lost && sentence.empty()) {
    sentence = std::format(
        "{} This member cannot read entry {}. A snapshot will replace it. Check the disk.",
        lost->error.message, lost->index);
  }
  if (const auto& flaw = log_.flaw(); flaw && sentence.empty())
    sentence = flaw->message + isWrittenAgain;
  alarms_.set(Error::Code::FilesLost, std::move(sentence));
}

void FileWatch::tick(std::uint64_t identity, Index saved) {
  setAlarm(found_);
  if (settings_.reserveBytes == 0) return log_.retryRepair();
  if (lookAt_ == Time::max()) return;
  // If the log has lost its file, the other files should be back before it tries again.
  const bool hadLogFailed = std::exchange(hasLogFailed_, !log_.problem().empty());
  if (host_.now() < lookAt_ && (hadLogFailed || !hasLogFailed_)) return;
  lookAt_ = Time::max();
  const auto found = std::make_shared<FoundFiles>();
  const Index snapshot = log_.durableSnapshot();
  const auto work = [this, found, identity, snapshot, saved, records = log_.lastRecords(),
                     look = looks_++] {
    UncachedFolder disk(folder_);
    if (snapshot != Index{0}) found->snapshot = scrubSnapshot(disk, snapshot, look);
    if (saved > snapshot) found->nextSnapshot = scrubSnapshot(disk, saved, look);
    found->log = checkLog(folder_, identity, records);
    if (!found->log) {
      found->lastOwnSegment = lastOwnSegment(disk, identity, folder_.hasMoved());
      found->lacksMemberFile = found->lastOwnSegment && lacksFile(disk, wal::memberFileName);
      return;
    }
    found->memberFile = checkMemberFile(disk, identity);
    found->lacksMemberFile = !found->memberFile && lacksFile(disk, wal::memberFileName);
    const std::uint64_t bytes = blocksPerFileCheck * settings_.blockBytes;
    found->records = logScrub_.step(disk, identity, records, bytes);
    found->retired = retiredScrub_.step(disk, identity, bytes);
    if (host_.serviceSettings.history != Duration())
      found->oldSnapshot = snapshotScrub_.step(disk, snapshot);
  };
  host_.run(Worker::Transfer, work, [this, found, snapshot, saved] {
    lookAt_ = host_.now() + fileCheckInterval;
    if (found->lacksMemberFile) callbacks_.filesDeleted();
    if (reportIfDamaged(found->memberFile) || found->lacksMemberFile)
      callbacks_.memberFileDamaged();
    if (reportIfDamaged(found->records) && !log_.flaw()) log_.repair(found->records.error());
    if (found->log) log_.retryRepair();
    if (found->memberFile && found->records) judgeLog(found->log, found->lastOwnSegment);
    if (const auto& flaw = found->retired) onFlaw(*flaw);
    if (const auto& flaw = found->oldSnapshot) onFlaw(*flaw);
    if (!found->snapshot) callbacks_.snapshotUnreadable(snapshot, found->snapshot.error());
    if (!found->nextSnapshot) callbacks_.snapshotUnreadable(saved, found->nextSnapshot.error());
  });
}

void FileWatch::onFlaw(const wal::RetiredScrub::Flaw& flaw) {
  if (flaw.damage && found_.empty())
    setAlarm(flaw.damage->message + " This member removes the file. Check its disk.");
  callbacks_.retiredDamaged(flaw.segment);
}

void FileWatch::onFlaw(const OldSnapshotScrub::Flaw& flaw) {
  if (found_.empty())
    setAlarm(flaw.damage.message + " This member removes the file. Check its disk.");
  callbacks_.oldSnapshotDamaged(flaw.snapshot);
}

// The log replaces files during a look, so only the second bad one in a row counts.
void FileWatch::judgeLog(const wal::Result<>& checked, std::optional<std::uint64_t> lastOwn) {
  if (checked) {
    isSuspect_ = isLogLost_ = false;
    return setAlarm("");
  }
  const wal::Error& error = checked.error();
  if (!error.isDamage() || !std::exchange(isSuspect_, true)) return;
  // A checkpoint replaces only the segments that the log has begun.
  const bool mayRepair = lastOwn && *lastOwn <= log_.lastSegmentBegun();
  isLogLost_ = !mayRepair;
  if (mayRepair) {
    log_.rewrite();
    return setAlarm(std::format(
        "{} This member would lose its data at a restart, until it has written its files again. If "
        "its directory is gone, create an empty one there, with the same owner.",
        error.message));
  }
  setAlarm(std::format(
      "{} This member would lose its data at a restart. Take a backup now, while it runs. {}",
      error.message, howToReplace(settings_.names)));
}

bool FileWatch::reportIfDamaged(const wal::Result<>& scrubbed) {
  if (scrubbed || !scrubbed.error().isDamage()) return false;
  setAlarm(scrubbed.error().message + isWrittenAgain);
  return true;
}

}  // namespace raft::node
