#include "node/storage/retention.h"

#include <algorithm>
#include <memory>
#include <ranges>
#include <set>
#include <tuple>

#include "node/directory/obsolete_files.h"

namespace raft::node {

// A scan may give up any snapshot but the first, so the first stays the same meanwhile.
void Retention::tick(Duration now, Duration entriesTime, std::uint64_t roomBytes) {
  if (!isOn() || isScanning_) return;
  dropOld(std::min(now, entriesTime) - host_.serviceSettings.history);
  makeRoom(roomBytes);
  if (!files_.parts.empty() || isBlind_) host_.serviceSettings.onHistory(reachAt(now));
  scanIfDue();
}

void Retention::dropFirstPart() {
  files_.parts.pop_front();
  first_ = files_.parts.front().point;
}

// The files before `first_` are given up already.
void Retention::dropOld(Duration oldest) {
  const auto mayBeFirst = [&](const HistoryFiles::Part& it) {
    return it.point.time <= oldest || it.point.snapshot == first_.snapshot;
  };
  while (std::ranges::any_of(files_.parts | std::views::drop(1), mayBeFirst)) dropFirstPart();
}

void Retention::makeRoom(std::uint64_t roomBytes) {
  const Index before = first_.snapshot;
  while (files_.parts.size() > 1 && files_.parts.front().bytes > roomBytes) dropFirstPart();
  // Without a scan, it cannot tell the old files apart.
  if (isBlind_ && files_.parts.size() <= 1 && roomBytes != UINT64_MAX) first_ = present();
  if (first_.snapshot != before) onLoss({HistoryLoss::Cause::NoRoom, first_.snapshot});
}

// A restored cluster begins with snapshot 1.
HistoryReach Retention::reachAt(Duration now) const {
  const Duration wanted = host_.serviceSettings.history;
  std::optional<RestorePoint> since;
  for (const HistoryFiles::Part& part : files_.parts) {
    if (part.point.snapshot >= first_.snapshot && (!since || part.followsGap)) since = part.point;
  }
  if (!since) return {.missing = wanted};
  const Duration span =
      since->time == Duration() ? Duration() : std::max(now - since->time, Duration());
  return {span, since->snapshot <= Index{1} ? Duration() : wanted - std::min(wanted, span)};
}

void Retention::onLoss(const HistoryLoss& loss) const {
  if (isOn()) host_.serviceSettings.onHistoryLost(loss);
}

// After a failure, the scrub finds the file again.
void Retention::onSegmentDamaged(std::uint64_t segment) {
  if (!isOn() || segment >= log_.firstSegment()) return;
  const auto remove = [this, segment] {
    std::ignore = removeObsolete(folder_, {.uselessSegments = {segment}});
  };
  const auto isRepeated = std::make_shared<bool>();
  const auto look = [this, segment, isRepeated] { *isRepeated = scan_.isRepeated(segment); };
  host_.run(Worker::Transfer, look, [this, remove, isRepeated] {
    if (!*isRepeated) onLoss({HistoryLoss::Cause::Damage, log_.durableSnapshot()});
    host_.run(Worker::Transfer, remove, [this] { scanAt_ = {}; });
  });
}

void Retention::onSnapshotDamaged(Index snapshot) {
  if (std::ranges::count(files_.uselessSnapshots, snapshot) != 0) return;
  onLoss({HistoryLoss::Cause::Damage, log_.durableSnapshot()});
  host_.run(
      Worker::Transfer, [this, snapshot] { scan_.onDamaged(snapshot); }, [this] { scanAt_ = {}; });
}

void Retention::scanIfDue() {
  const RestorePoint log = present();
  const bool isSame = log.snapshot == scanned_.snapshot && log.segment == scanned_.segment;
  if (isSame && host_.now() < scanAt_) return;
  scanned_ = log;
  isScanning_ = true;
  const auto found = std::make_shared<wal::Result<HistoryFiles>>();
  const auto then = [this, found] {
    isScanning_ = false;
    isBlind_ = !*found || (*found)->parts.empty();
    if (!isBlind_) files_ = std::move(**found);
    scanAt_ =
        host_.now() + (files_.isComplete && !isBlind_ ? historyScanInterval : fileCheckInterval);
  };
  const HistoryScan::Request request{first_.snapshot, log, host_.serviceSettings.history};
  host_.run(Worker::Transfer, [this, found, request] { *found = scan_.run(request); }, then);
}

// Retired segments alone may have been kept for a follower.
bool hasHistory(const Directory& directory, std::uint64_t identity, Index snapshot) {
  const std::vector<std::string> retired = directory.namesOf(FileKind::Retired);
  const std::vector<std::string> snapshots = directory.namesOf(FileKind::Snapshot);
  if (retired.empty() || snapshots.empty()) return false;
  if (wal::numberInName(wal::snapshotPrefix, snapshots.front()) < snapshot.value) return true;
  const std::uint64_t number = wal::numberInName(wal::retiredPrefix, retired.front()).value_or(0);
  const auto first =
      wal::readSegmentHeader(directory.folder(), identity, number, wal::retiredPrefix);
  if (!first || first->checkpointEnd == 0) return false;
  const wal::Result<wal::EntryId> base = wal::readBase(directory.folder(), *first);
  return base && base->index == Index{0};
}

// It spares each snapshot that a log on the disk may name.
std::optional<Index> removeOldestHistory(wal::Folder& folder, std::uint64_t identity) {
  auto names = folder.list();
  const auto logs = wal::listGenerations(folder, identity, {}, /*needsLiveLog=*/true);
  if (!names || !logs || logs->empty()) return std::nullopt;
  const bool isRetired =
      logs->size() > 1 && logs->front().segments.front().prefix == wal::retiredPrefix;
  const std::span<const wal::Generation> kept = std::span(*logs).subspan(isRetired ? 1 : 0);
  const Index base =
      std::ranges::min(kept | std::views::transform([](const auto& it) { return it.base.index; }));
  const std::size_t before = names->size();
  wal::Result<> removed =
      removeObsolete(folder, {.firstRetired = kept.front().firstSegment()}, *names);
  if (removed) removed = folder.sync();
  if (removed) std::ignore = removeObsolete(folder, {.firstSnapshot = base}, *names);
  if (names->size() == before) return std::nullopt;
  std::set<std::uint64_t> snapshots;
  for (const std::string& name : *names) {
    if (const auto index = wal::numberInName(wal::snapshotPrefix, name)) snapshots.insert(*index);
  }
  const auto next = snapshots.lower_bound(base.value);
  return base == Index{0} || next == snapshots.end() ? base : Index{*next};
}

}  // namespace raft::node
