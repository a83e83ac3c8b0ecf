#include "node/storage/disk_space.h"

#include <algorithm>
#include <format>
#include <memory>
#include <string>
#include <utility>

#include "node/limits.h"
#include "raft/quorum.h"
#include "wal/format.h"

namespace raft::node {

namespace {

std::string roughBytes(std::uint64_t bytes) {
  return bytes >> 20 >= 10 ? std::format("{} MiB", bytes >> 20)
                           : std::format("{} KiB", bytes >> 10);
}

std::uint64_t minusOrZero(std::uint64_t bytes, std::uint64_t taken) {
  return bytes - std::min(bytes, taken);
}

// A disk is nearly full unless it has this room beyond what the member needs.
std::uint64_t marginOf(std::uint64_t needed, const DiskUsage& usage, bool wasShort = false) {
  const std::uint64_t margin =
      std::max(needed / 2, std::min(usage.totalBytes / lowDiskDivisor, lowDiskBytes));
  return wasShort ? margin + (margin / 4) : margin;  // so that it does not flap
}

}  // namespace

void DiskSpace::turn() {
  if (bytesUntilFull_ == 0 && !isFull_) judgeOwnDisk();
  if (log_.isBusy()) return;  // the log's worker is using logFolder_
  if (std::exchange(renewsAllowance_, false)) {
    logFolder_.setAllowance(sizes_.cushion / allowanceDivisor);
  }
  room_ = minusOrZero(log_.spareBytes() + std::min(logFolder_.allowance(), sizes_.reserve / 2),
                      log_.queuedBytes() + (sizes_.cushion / ownEntriesDivisor));
  if (!logFolder_.takeWasFull()) return;
  fullUntil_ = host_.now() + timeoutsUntilRoomAgain * settings_.electionTimeout;
  if (!isFull_) judgeOwnDisk();
}

void DiskSpace::tick() {
  if (settings_.reserveBytes == 0) return;
  if (host_.now() >= measureAt_) measure();
  judgeOwnDisk();
  saveEarly();
}

void DiskSpace::onReport(ServerId from, const DiskReport& report) {
  if (report.isFull) {
    fullPeers_[from] = host_.now() + timeoutsUntilUnresponsive * settings_.electionTimeout;
  } else {
    fullPeers_.erase(from);
  }
  judgeCluster();
}

void DiskSpace::onEntry(const Entry& entry) {
  const std::uint64_t bytes = entryOverheadBytes + entry.command.bytes().size();
  room_ = minusOrZero(room_, bytes);
  bytesUntilFull_ = minusOrZero(bytesUntilFull_, bytes);
  unreservedBytes_ += bytes;
  for (auto& [peer, room] : peerRooms_) room = minusOrZero(room, bytes);
}

// A member that cannot write any more is no reason to refuse what the others can take.
std::uint64_t DiskSpace::ownRoom() const {
  return isFull_ && log_.problem().empty() ? room_ : UINT64_MAX;
}

std::uint64_t DiskSpace::logRoom() const {
  std::uint64_t least = ownRoom();
  for (const auto& [peer, room] : peerRooms_) {
    if (fullPeers_.contains(peer) && server_.configuration.isVoter(peer))
      least = std::min(least, room);
  }
  return least;
}

// A transfer also keeps a third snapshot, and the log grows until the next measurement.
std::uint64_t DiskSpace::roomForRetired() const {
  return isFull_ ? 0 : minusOrZero(spareBytes_, sizes_.cushion + (3 * sizes_.snapshot / 2));
}

// The next snapshot may be larger by the log.
std::uint64_t DiskSpace::spareForHistory() const {
  const std::uint64_t margin =
      std::min(host_.diskUsage().totalBytes / historyMarginDivisor, lowDiskBytes);
  return std::max(minusOrZero(spareBytes_, std::max(margin, sizes_.log + unreservedBytes_)),
                  negligibleBytes());
}

// A shortage that another program has caused may pass. So the history gives way only once this
// member needs more room than before, or has failed to get it.
std::uint64_t DiskSpace::roomForHistory() const {
  if (log_.lacksRoom()) return 0;
  if (host_.now() < snapshotLacksRoomUntil_) return std::min(roomAfterFailure_, spareForHistory());
  if (isMeasuringAgain_ && !usesReserve()) return UINT64_MAX;
  if (sizes_.retired <= spareForHistory() || !(hasGrown() || usesReserve())) return UINT64_MAX;
  // Since the measurement, a compaction may have made the log a part of the history.
  const bool hasCompacted = sizes_.snapshotIndex != log_.durableSnapshot();
  return spareForHistory() + (hasCompacted ? 2 * sizes_.log : 0);
}

// If the history had left the expected room, nobody knows how much the snapshot lacks.
void DiskSpace::onSnapshotLacksRoom() {
  snapshotLacksRoomUntil_ = host_.now() + timeoutsUntilSaveRetry * settings_.electionTimeout;
  roomAfterFailure_ = sizes_.retired > spareForHistory()
                          ? UINT64_MAX
                          : std::max(sizes_.retired / 2, negligibleBytes());
}

ServerSet DiskSpace::fullMembers() const {
  ServerSet full;
  if (isFull_) full.insert(server_.id);
  for (const auto& [peer, until] : fullPeers_) {
    if (until > host_.now()) full.insert(peer);
  }
  return full;
}

void DiskSpace::measure() {
  measureAt_ = Time::max();
  const auto sizes = std::make_shared<std::optional<Sizes>>();
  const auto work = [this, sizes, snapshot = log_.durableSnapshot(),
                     diskBytes = host_.diskUsage().totalBytes] {
    *sizes = measureAndReserve(snapshot, diskBytes);
  };
  const std::uint64_t written = minusOrZero(unreservedBytes_, log_.queuedBytes());
  host_.run(Worker::Transfer, work, [this, sizes, written, began = host_.now()] {
    // A late measurement counts the entries of that time twice. On a slow disk, all are late.
    isMeasuringAgain_ = !isMeasuringAgain_ && host_.now() - began > settings_.electionTimeout;
    measureAt_ = host_.now() + (isMeasuringAgain_ ? Duration() : settings_.electionTimeout);
    const std::optional<Sizes>& found = *sizes;
    if (!found) return;
    unreservedBytes_ -= written;
    onMeasured(*found);
  });
}

// Runs on the worker. The cushion grows with the data, so that a small member takes little room.
std::optional<DiskSpace::Sizes> DiskSpace::measureAndReserve(Index snapshot,
                                                             std::uint64_t diskBytes) const {
  const auto names = folder_.list();
  const std::optional<std::uint64_t> snapshotBytes =
      snapshot == Index{0}
          ? 0
          : wal::sizeOfFile(folder_, wal::numberedName(wal::snapshotPrefix, snapshot.value));
  if (!names || !snapshotBytes) return std::nullopt;  // a newer one has just replaced it
  Sizes sizes{.snapshotIndex = snapshot, .snapshot = *snapshotBytes};
  for (const std::string& name : *names) {
    const bool isOld =
        wal::numberInName(wal::snapshotPrefix, name).value_or(UINT64_MAX) < snapshot.value;
    if (wal::numberInName(wal::retiredPrefix, name) ||
        (isOld && host_.serviceSettings.history != Duration()))
      sizes.retired += wal::sizeOfFile(folder_, name).value_or(0);
    if (!wal::numberInName(wal::segmentPrefix, name)) continue;
    sizes.log += wal::sizeOfFile(folder_, name).value_or(0);
  }
  const std::uint64_t least = settings_.reserveBytes;
  sizes.cushion = std::min(least + sizes.snapshot + sizes.log, maxCushionFactor * least);
  if (diskBytes != 0) {
    sizes.cushion =
        std::max(sizes.cushion, allowanceDivisor * host_.serviceSettings.reservedEntryBytes);
    sizes.cushion = std::min(sizes.cushion, diskBytes / cushionDiskDivisor);
  }
  const std::uint64_t wanted = sizes.cushion + sizes.log;
  // A folder that can keep no reserve is not full for that.
  const auto held = folder_.resizeReserve([&](std::uint64_t) { return wanted; });
  sizes.reserve = held.value_or(wanted);
  sizes.isReserveWhole = held ? *held >= wanted : held.error().code != wal::Error::Code::DiskFull;
  return sizes;
}

void DiskSpace::onMeasured(const Sizes& sizes) {
  const bool hasNewLog = sizes_.cushion == 0 || sizes.snapshotIndex != sizes_.snapshotIndex;
  if (sizes.isReserveWhole || hasNewLog) renewsAllowance_ = true;
  sizes_ = sizes;
}

// The folder's own files count as room, so a snapshot that is being written changes nothing.
void DiskSpace::judgeOwnDisk() {
  const DiskUsage usage = host_.diskUsage();
  const std::uint64_t room = usage.totalBytes == 0 ? UINT64_MAX : usage.bytes + usage.freeBytes;
  // The reserve may be too small for one large command, which would then block all others.
  const std::uint64_t command = std::min(maxCommandBytes, usage.totalBytes / cushionDiskDivisor);
  const std::uint64_t needed = neededBytes() + command;
  const bool wasFull = std::exchange(isFull_, host_.now() < fullUntil_ || !sizes_.isReserveWhole ||
                                                  room < needed || usage.freeInodes == 0);
  spareBytes_ = minusOrZero(room, needed);
  if (sizes_.cushion != 0 && (bytesBeforeShortage_ == 0 || sizes_.retired <= spareForHistory()))
    bytesBeforeShortage_ = neededBytes() + sizes_.retired;
  bytesUntilFull_ = (spareBytes_ / 2) + 1;
  const std::uint64_t margin = marginOf(needed, usage);
  // A byte of the log takes three with its copy and the margin, and the log may double in a save.
  applier_.setRoomForLog((sizes_.log + (minusOrZero(spareBytes_, margin) / 3)) / 2);
  lacksSpareRoom_ = room < needed + marginOf(needed, usage, lacksSpareRoom_);
  if (hasSpareRoom()) hadRoomAt_ = host_.now();
  setAlarms(room, measuredNeed() + command, usage);
  if (isFull_ || wasFull) {
    links_.broadcast(RoomReport{ownRoom()});
    links_.broadcast(DiskReport{isFull_});
  }
  judgeCluster();
}

// The warning rests on measured sizes alone. A snapshot may have freed the room of the entries
// since then, and quick writes of little data are no reason to call an operator.
void DiskSpace::setAlarms(std::uint64_t room, std::uint64_t measured, const DiskUsage& usage) {
  const std::uint64_t freeInodes = usage.freeInodes;
  isNearlyFull_ = room < measured + marginOf(measured, usage, isNearlyFull_);
  hasFewInodes_ = freeInodes < (hasFewInodes_ ? 2 * fewInodes : fewInodes);
  std::string trouble;
  if (freeInodes == 0 || (hasFewInodes_ && !isFull_)) {
    trouble = std::format(
        "is running out of inodes: it has {} for new files. Delete files of other programs there.",
        freeInodes);
  } else if (isFull_) {
    trouble = "is full; the member is using its reserved space. Free disk space, or delete data.";
  } else if (isNearlyFull_) {
    trouble = std::format(
        "is nearly full: it has {} for this member, which needs {}. Free disk space, or delete "
        "data.",
        roughBytes(room), roughBytes(measured));
  }
  if (!trouble.empty()) trouble = std::format("The disk of {} {}", folder_.pathOf(""), trouble);
  alarms_.set(Error::Code::DiskFull, isFull_ ? trouble : "");
  alarms_.set(Error::Code::DiskNearlyFull, isFull_ ? "" : trouble);
}

// Writes would use up the reserves if each majority that can store has a full disk in it.
void DiskSpace::judgeCluster() {
  std::erase_if(fullPeers_, [&](const auto& peer) { return peer.second <= host_.now(); });
  if (!isFull_ && fullPeers_.empty()) return alarms_.set(Error::Code::NoRoom, "");
  const ServerSet voters = server_.configuration.voters;
  const ServerSet answering = voters & (links_.answering() | ServerSet{server_.id});
  const ServerSet withRoom = answering - fullMembers() - failing_;
  const std::uint32_t needed = majority(voters.size());
  alarms_.set(Error::Code::NoRoom,
              answering.size() >= needed && withRoom.size() < needed
                  ? "No majority of the members has disk space. Delete data, or free "
                    "space on the full disks."
                  : "");
}

// A snapshot replaces the log. Before the disk is full, it is worth its cost only for a long log.
void DiskSpace::saveEarly() {
  const Time now = host_.now();
  const Duration pause = timeoutsUntilSaveRetry * settings_.electionTimeout;
  if (applier_.isSnapshotRequested() || !applier_.saveProblem().empty()) {
    saveNotBefore_ = now + pause;  // after a failure, the applier tries again by itself
  }
  // The next one would take the room that compacting to the last one needs, before that frees more.
  const Index saved = applier_.lastSaved();
  if (log_.problem().empty() && (saved > log_.durableSnapshot() || log_.awaitsCheckpoint())) return;
  // A snapshot would take the history's room, for a shortage that may pass.
  const bool costsHistory =
      host_.serviceSettings.history != Duration() && sizes_.retired > spareForHistory();
  if (costsHistory && now < hadRoomAt_ + patienceWithFullDisk && !usesReserve() && !hasGrown())
    return;
  const bool isLogLong = sizes_.log >= std::max(sizes_.snapshot / 4, sizes_.cushion);
  // With half of the allowance gone, the pause would soon make the member refuse writes.
  const bool isUrgent = 2 * allowanceDivisor * room_ < sizes_.cushion &&
                        applier_.saveProblem().empty() && !applier_.isSnapshotRequested() &&
                        saved <= sizes_.snapshotIndex;
  if ((now < saveNotBefore_ && !isUrgent) || !(isFull_ || (lacksSpareRoom_ && isLogLong))) return;
  applier_.requestSnapshot(applier_.lastCommands());
}

}  // namespace raft::node
