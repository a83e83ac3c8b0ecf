#include "node/storage/retention.h"

#include <algorithm>
#include <memory>
#include <ranges>
#include <tuple>

#include "node/directory/obsolete_files.h"

namespace raft::node {

void Retention::tick(Duration now, Duration entriesTime, std::uint64_t roomBytes) {
  if (!isOn()) return;
  if (roomBytes == 0) giveWay();
  while (kept_.size() > 1 && kept_[1].point.snapshot <= first_.snapshot) kept_.pop_front();
  const Duration oldest = std::min(now, entriesTime) - host_.serviceSettings.history;
  const auto isOldEnough = [&](const Kept& each) { return each.point.time <= oldest; };
  while (kept_.size() > 1 &&
         (kept_[0].bytes > roomBytes || std::any_of(kept_.begin() + 1, kept_.end(), isOldEnough)))
    kept_.pop_front();
  if (!kept_.empty() && kept_[0].point.snapshot >= first_.snapshot) first_ = kept_[0].point;
  const auto usable = std::ranges::find_if(
      kept_, [&](const Kept& it) { return it.point.snapshot >= first_.snapshot; });
  const Duration since = usable == kept_.end() ? Duration() : usable->point.time;
  const Duration reach = since == Duration() ? Duration() : now - since;
  host_.serviceSettings.onHistory(std::max(reach, Duration()));
  scanIfDue();
}

void Retention::onDamaged(std::uint64_t segment) {
  if (!isOn() || segment >= log_.firstSegment()) return;
  // After a failure, the scrub finds the file again.
  const auto work = [this, segment] {
    std::ignore = removeObsolete(folder_, {.useless = {segment}});
  };
  host_.run(Worker::Transfer, work, [this] { scanned_ = {}; });
}

void Retention::scanIfDue() {
  const RestorePoint log = present();
  if (host_.now() < scanAt_) return;
  if (log.snapshot == scanned_.snapshot && log.segment == scanned_.segment) return;
  scanAt_ = Time::max();
  const auto found = std::make_shared<wal::Result<std::deque<Kept>>>();
  const auto then = [this, found, log] {
    isBlind_ = !*found || (*found)->empty();
    if (!isBlind_) kept_ = std::move(**found);
    const bool isComplete = !isBlind_ && kept_.back().point.time != Duration();
    if (isComplete) scanned_ = log;
    scanAt_ = host_.now() + (isComplete ? Duration() : fileCheckInterval);
  };
  host_.run(Worker::Transfer, [this, found, log] { *found = scan(log); }, then);
}

// Runs on the worker.
wal::Result<std::deque<Retention::Kept>> Retention::scan(const RestorePoint& log) {
  auto generations = wal::listGenerations(folder_, identity_, generations_);
  if (!generations) return std::unexpected(generations.error());
  generations_ = std::move(*generations);
  removeRepeated(log.segment);
  auto points = findRestorePoints(folder_, generations_, points_);
  if (!points) return std::unexpected(points.error());
  points_ = std::move(*points);
  auto retired = wal::numbersIn(folder_, wal::retiredPrefix);
  if (!retired) return std::unexpected(retired.error());
  auto snapshots = wal::numbersIn(folder_, wal::snapshotPrefix);
  if (!snapshots) return std::unexpected(snapshots.error());
  std::erase_if(*snapshots, [&](Index it) { return it >= log.snapshot; });

  std::deque<Kept> kept;
  std::uint64_t bytes = 0;
  const auto count = [&](std::string_view prefix, auto& numbers, std::uint64_t first) {
    for (; !numbers.empty() && numbers.back() >= first; numbers.pop_back())
      bytes += wal::sizeOfFile(folder_, wal::numberedName(prefix, numbers.back())).value_or(0);
  };
  const auto keep = [&](const RestorePoint& point) {
    count(wal::snapshotPrefix, *snapshots, point.snapshot.value);
    count(wal::retiredPrefix, *retired, point.segment);
    kept.push_front({point, bytes});
  };
  for (const RestorePoint& point : points_ | std::views::reverse) {
    if (point.snapshot <= log.snapshot) keep(point);
  }
  // A failed read may hide the point of the files before the first. So they, too, go only by age
  // or for room.
  if (!kept.empty()) keep({.time = kept.front().point.time});
  return kept;
}

// A start copies the log. Many starts must not push the history off the disk.
void Retention::removeRepeated(std::uint64_t logSegment) {
  const auto log = std::ranges::find(generations_, logSegment, &wal::Generation::firstSegment);
  if (log == generations_.end()) return;
  NeededFiles needed;
  for (const wal::Generation& earlier : std::span(generations_.begin(), log)) {
    if (earlier.base != log->base) continue;
    for (const wal::SegmentHeader& segment : earlier.segments)
      needed.useless.push_back(segment.number);
  }
  if (!needed.useless.empty()) std::ignore = removeObsolete(folder_, needed);
}

}  // namespace raft::node
