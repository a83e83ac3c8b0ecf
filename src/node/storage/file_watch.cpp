#include "node/storage/file_watch.h"

#include <algorithm>
#include <memory>
#include <span>
#include <string>

#include "node/limits.h"
#include "node/words.h"
#include "wal/format.h"
#include "wal/snapshot_file.h"

namespace raft::node {

namespace {

struct FoundFiles {
  wal::Result<> log = {};
  wal::Result<> memberFile = {};
  wal::Result<> snapshot = {};
};

std::unexpected<wal::Error> lostFile(const wal::Folder& folder, const std::string& name) {
  return wal::missingFile(folder.pathOf(name), "a start needs it");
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
        words("The data directory ", folder.pathOf(""), " was moved, replaced or deleted.")));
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

// A file that cannot be opened may be whole: the process may be out of descriptors.
wal::Result<> scrubSnapshot(wal::Folder& folder, Index index, std::uint64_t look) {
  const std::string name = wal::numberedName(wal::snapshotPrefix, index.value);
  const auto reader = wal::openSnapshot(folder, index);
  if (reader) {
    const wal::Result<std::string> block = (*reader)->block(look % (*reader)->blocks());
    return block ? wal::Result<>() : std::unexpected(block.error());
  }
  if (reader.error().code == wal::Error::Code::Damaged) return std::unexpected(reader.error());
  return lacksFile(folder, name) ? lostFile(folder, name) : wal::Result<>();
}

}  // namespace

void FileWatch::tick(std::uint64_t identity) {
  if (settings_.reserveBytes == 0 || host_.now() < lookAt_) return;
  lookAt_ = Time::max();
  const auto found = std::make_shared<FoundFiles>();
  const Index snapshot = log_.durableSnapshot();
  const auto work = [this, found, identity, snapshot, records = log_.lastRecords(),
                     look = looks_++] {
    found->log = checkLog(folder_, identity, records);
    // A folder whose log is not this member's may be another's, so nothing is written there.
    if (found->log) found->memberFile = checkMemberFile(folder_, identity);
    if (snapshot != Index{0}) found->snapshot = scrubSnapshot(folder_, snapshot, look);
  };
  host_.run(Worker::Transfer, work, [this, found, snapshot] {
    lookAt_ = host_.now() + fileCheckInterval;
    found->memberFile ? judgeLog(found->log) : replaceMemberFile(found->memberFile.error());
    if (!found->snapshot) callbacks_.snapshotUnreadable(snapshot, found->snapshot.error());
  });
}

// The log replaces files during a look, so only the second bad one in a row counts.
void FileWatch::judgeLog(const wal::Result<>& checked) {
  if (checked) {
    isSuspect_ = false;
    return alarms_.set(Error::Code::FilesLost, "");
  }
  const wal::Error& error = checked.error();
  if (error.code != wal::Error::Code::Damaged || !std::exchange(isSuspect_, true)) return;
  alarms_.set(Error::Code::FilesLost,
              words(error.message, " This member would lose its data at a restart. Take a backup ",
                    "now, while it runs. ", howToReplace(settings_.names)));
}

void FileWatch::replaceMemberFile(const wal::Error& damage) {
  if (damage.code != wal::Error::Code::Damaged) return;
  alarms_.set(Error::Code::FilesLost,
              damage.message + " This member writes the file again. Check its disk.");
  callbacks_.memberFileDamaged();
}

}  // namespace raft::node
