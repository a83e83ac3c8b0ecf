#include "node/storage/storage.h"

#include "node/words.h"

namespace raft::node {

Storage::Storage(const NodeParts& parts, wal::ReservedFolder& logFolder,
                 wal::Folder& snapshotFolder, Callbacks callbacks)
    : transfers(parts.host, snapshotFolder, parts.settings, parts.server, parts.links, parts.alarms,
                transferCallbacks(), parts.atStart.has(FileKind::Unconfirmed)),
      window(parts.host, parts.folder, parts.settings, parts.server, parts.log, parts.applier,
             callbacks.sendWhole),
      space(parts.host, parts.settings, parts.folder, logFolder, parts.server, parts.links,
            parts.applier, parts.log, parts.alarms),
      node_(parts),
      callbacks_(std::move(callbacks)) {}

void Storage::onSaveFailed(const wal::Error& error) {
  if (error.code == wal::Error::Code::DiskFull) space.onSnapshotLacksRoom();
  if (codeOf(error) == Error::Code::CorruptState) applier_.state().machine().isCorrupt = true;
  closeIfCorrupt();
}

// As far as the member knows.
bool Storage::hasFilesToStart() const {
  return !applier_.isLost(log_.durableSnapshot()) && !applier_.isLost(server_.log.baseIndex()) &&
         std::ranges::count(alarms_.all(), Error::Code::FilesLost, &Alarm::code) == 0;
}

// A log that names a lost snapshot bars a start. But a read error may pass, so such a snapshot is
// still the best hope if the older files are lost, too.
bool Storage::isSavedUseless() const {
  const Index saved = applier_.lastSaved();
  return applier_.isLost(saved) && saved > server_.log.baseIndex() && hasFilesToStart();
}

// A start repairs the state from the disk. If that is damaged, too, clients can save the rest.
void Storage::closeIfCorrupt() {
  if (!applier_.state().machine().isCorrupt || !hasFilesToStart()) return;
  node_.close(
      {Error::Code::CorruptState,
       corruptState().message + " Then start the member again: its data directory is not harmed."});
}

// The core would offer a lost snapshot for ever. Without the transfer, it offers its newest one.
void Storage::forgetTransfersOf(Index index) {
  compactor_.forgetOffersOf(index);
  Leader* leader = server_.as<Leader>();
  if (!leader || index >= server_.log.baseIndex()) return;
  std::erase_if(leader->beyond.transfers, [&](const SnapshotTransfer& each) {
    return each.snapshot.lastIncludedIndex == index;
  });
}

// The memory may have the only whole copy, so the member goes on, and saves that.
void Storage::onSnapshotUnreadable(Index index, const wal::Error& error) {
  forgetTransfersOf(index);
  const Index newest = applier_.newestSnapshot();
  if (index < log_.durableSnapshot() || index > newest) return;
  applier_.onSnapshotLost(index);
  if (index == newest) transfers.onReplacing(index);
  alarms_.set(Error::Code::SnapshotFails,
              error.message + " This member saves a new snapshot. Check its disk.");
}

SnapshotTransfers::Callbacks Storage::transferCallbacks() {
  const auto unreadable = [this](Index index, const wal::Error& error) {
    if (compactor_.isBeingSent(index)) onSnapshotUnreadable(index, error);
  };
  const auto bareHeader = [this](Index index) {
    forgetTransfersOf(index);
    applier_.requestWhole();
  };
  return {std::bind_front(&Storage::onFetched, this), unreadable, bareHeader,
          [this] { space.onSnapshotLacksRoom(); }};
}

FileWatch::Callbacks Storage::fileCallbacks() {
  const auto filesDeleted = [this] {
    applier_.onFilesDeleted();
    links_.onFilesDeleted();
  };
  return {.snapshotUnreadable = std::bind_front(&Storage::onSnapshotUnreadable, this),
          .memberFileDamaged = callbacks_.memberFileDamaged,
          .filesDeleted = filesDeleted,
          .retiredDamaged = std::bind_front(&Storage::onRetiredDamaged, this),
          .oldSnapshotDamaged = [this](Index index) { retention_.onSnapshotDamaged(index); }};
}

void Storage::onRetiredDamaged(std::uint64_t segment) {
  compactor_.dropIfEvictedUpTo(server_.log.baseIndex());
  retention_.onSegmentDamaged(segment);
}

// A wrong state must not spread. And to a follower, blocks are a sign of its leader's life.
bool Storage::serveBlock(LinkId link, const BlockRequest& request, bool hasDiverged) {
  if (!server_.isLeader() || hasDiverged || applier_.isLost(request.snapshot)) {
    links_.send(link, BlockResponse{request.snapshot, request.number});
    return false;
  }
  applier_.onBlockRequest();
  compactor_.onBlockRequest();
  transfers.receive(link, request);
  return true;
}

bool Storage::mustFetch(const InstallSnapshot::Request& install) const {
  const Index index = install.lastIncludedIndex;
  const Term term = install.lastIncludedTerm;
  const bool hasEntries = index <= server_.commitIndex || server_.log.matches(index, term);
  return (!hasEntries || wantsSnapshot(index)) && !server_.contradictsCommit(index, term) &&
         install.term >= server_.currentTerm;
}

void Storage::watchDisk() {
  closeIfCorrupt();
  if (!node_.isActive()) return;
  files_.tick(node_.roster.self.identity, applier_.lastSaved());
  watchUnreadable();
  if (!node_.isActive()) return;
  space.tick();
  // No snapshot shows the size of a store, so it may be all that the disk holds.
  const DiskUsage disk = host_.diskUsage();
  const std::uint64_t used = disk.totalBytes - std::min(disk.totalBytes, disk.freeBytes);
  stalls_.tick(applier_.keepsState() ? used : space.dataBytes());
  using enum event::DiskFailed::Operation;
  event::DiskFailed failed{StoreSnapshot, transfers.storeProblem(applier_.lastApplied())};
  if (failed.cause.empty()) failed = {SaveSnapshot, applier_.saveProblem()};
  if (failed.cause.empty()) failed = {RemoveSnapshot, oldSnapshots_.problem()};
  if (failed.cause.empty() && applier_.hasLostSnapshot()) return;  // SnapshotFails stays as it is
  alarms_.set(Error::Code::SnapshotFails,
              failed.cause.empty() ? "" : sentenceOf(failed) + " It keeps trying.");
}

// The peers for which a leader keeps entries that it could compact. A standby gets only spare room.
ServerSet Storage::awaitedFollowers() const {
  return space.hasSpareRoom() ? links_.connected() : links_.connected() - node_.standbys;
}

// On a short disk, a backlog gives way unless the history has its files. The next one stays in
// memory, or its follower might need one snapshot after another.
void Storage::placeBacklog() {
  compactor_.giveUpAbsent(links_.connected());
  compactor_.dropUnusedBacklog(awaitedFollowers());
  const bool isAnyBehind = compactor_.isAnyBehind(awaitedFollowers());
  const auto isWithinHistory = [&] {
    return retention_.isOn() &&
           firstSegmentFor(compactor_.firstEvicted()) >= retention_.first().segment;
  };
  lacksRoomForBacklog_ =
      !space.hasRoomForRetired() && ((lacksRoomForBacklog_ && isAnyBehind) || !isWithinHistory());
  if (lacksRoomForBacklog_) compactor_.dropIfEvictedUpTo(server_.log.baseIndex());
  window.setPaused(isAnyBehind && (lacksRoomForBacklog_ || !window.evicts()));
  server_.settings.beyond.maxBacklogBytes = compactor_.maxBacklogBytes(window.evicts());
  const Leader* leader = server_.as<Leader>();
  if (leader && !leader->beyond.catchingUp.empty()) window.evictUpTo(applier_.lastSaved());
}

// An entry that is compacted before it is written would be missing from the history. That is worth
// it only if the log cannot be written otherwise.
bool Storage::mayCompact() const {
  if (isSavedUseless()) return false;
  if (!retention_.isOn() || applier_.lastSaved() <= server_.durableIndex) return true;
  const std::optional<LogQueue::Unreadable>& lost = log_.unreadable();
  return log_.lacksRoom() || (!log_.problem().empty() && lost && lost->lasts());
}

void Storage::compactToSaved() {
  using enum HistoryLoss::Cause;
  const Index saved = applier_.lastSaved();
  if (saved > server_.durableIndex) retention_.onLoss({log_.lacksRoom() ? NoRoom : Damage, saved});
  node_.step(Compact{saved});
}

void Storage::compact(Duration now, Duration entriesTime) {
  compactor_.noteSnapshot(applier_.lastSaved(), applier_.snapshotBytes());
  placeBacklog();
  const Index saved = applier_.lastSaved();
  // No follower gets past an unreadable entry by waiting.
  const std::optional<LogQueue::Unreadable>& lost = log_.unreadable();
  const bool isRepair = lost && lost->lasts() && lost->index <= saved;
  const ServerSet awaited = isRepair ? ServerSet() : awaitedFollowers();
  if (mayCompact() && compactor_.shouldCompact(saved, awaited, space.hasSpareRoom())) {
    // The same setting also limits the wait for a new voter.
    Duration& patience = server_.settings.beyond.catchUpPatience;
    const Duration usual = patience;
    if (space.hasSpareRoom()) patience = compactor_.patience();
    compactToSaved();
    patience = usual;
  }
  log_.allowDeferring(space.hasSpareRoom());
  retention_.tick(now, entriesTime, space.roomForHistory());
  removeOldFiles(compactor_.firstEvicted());
}

std::uint64_t Storage::firstSegmentFor(Index entry) const {
  const wal::EntryRun* run = log_.index().find(entry);
  return std::min(log_.firstSegment(), run ? run->records.segment : UINT64_MAX);
}

// A replacement may need the room of the lost snapshot. It may also have its name, so no removal
// may queue behind a save.
std::vector<Index> Storage::uselessSnapshots() const {
  std::vector<Index> useless = retention_.uselessSnapshots();
  if (isSavedUseless() && !applier_.isSaving()) useless.push_back(applier_.lastSaved());
  return useless;
}

// A follower may need the evicted entries from `neededEntry` on, unless that is 0.
void Storage::removeOldFiles(Index neededEntry) {
  const RestorePoint history = retention_.first();
  const std::uint64_t firstRead = firstSegmentFor(neededEntry);
  log_.forgetSegmentsBelow(firstRead);
  oldSegments_.keepOnly({.firstRetired = std::min(firstRead, history.segment)});
  compactor_.expireOffers();
  std::vector<Index> sent = compactor_.snapshotsBeingSent();
  std::erase_if(sent, [&](Index it) { return it >= log_.durableSnapshot(); });
  oldSnapshots_.keepOnly({.firstSnapshot = history.snapshot,
                          .uselessSnapshots = uselessSnapshots(),
                          .beingSent = sent});
}

// Each step waits for a job, whose end brings the next turn. A failure only leaves more to replay.
// A fetched snapshot includes all that was applied, so the member need neither load nor save then.
bool Storage::finishSaving() {
  applier_.saveIfDue();
  if (applier_.isSnapshotRequested() && !applier_.awaitsLoad()) return false;
  if (const Index saved = applier_.lastSaved(); !isSavedUseless()) {
    if (mayCompact() && saved > server_.log.baseIndex()) compactToSaved();
    if (log_.problem().empty() && log_.durableSnapshot() < saved) return false;
  }
  removeOldFiles(0);
  // Snapshots are removed behind a save or load, which the stop is about to end.
  const bool isBehindJob = applier_.isSaving() || !applier_.isMachineAvailable();
  return !oldSegments_.isBusy() && (!oldSnapshots_.isBusy() || isBehindJob);
}

const char* Storage::budgetInUse() const {
  if (log_.hasWork()) return "writes";
  if (!transfers.isIdle()) return "blocks of a snapshot";
  if (!window.isIdle()) return "evicted entries";
  return isRemoving() ? "removals of files" : nullptr;
}

}  // namespace raft::node
