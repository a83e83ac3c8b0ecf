#include "node/storage/history_scan.h"

#include <algorithm>
#include <ranges>
#include <tuple>

#include "node/directory/obsolete_files.h"
#include "node/limits.h"

namespace raft::node {

namespace {

std::uint64_t bytesBetween(const std::map<std::uint64_t, std::uint64_t>& sizes, std::uint64_t first,
                           std::uint64_t end) {
  std::uint64_t bytes = 0;
  for (auto it = sizes.lower_bound(first); it != sizes.end() && it->first < end; ++it)
    bytes += it->second;
  return bytes;
}

// A rewind may not replay the entries of one architecture on another.
bool beginsOtherCpu(const Directory& directory, Index snapshot) {
  return std::ranges::any_of(directory.namesOf(FileKind::Cpu), [&](const std::string& name) {
    return name.ends_with(wal::numberedName("-", snapshot.value));
  });
}

}  // namespace

wal::Result<HistoryFiles> HistoryScan::run(const Request& request) {
  auto generations = wal::listGenerations(folder_, identity_, generations_);
  if (!generations) return std::unexpected(generations.error());
  generations_ = std::move(*generations);
  removeRepeated(request.log.segment);
  auto points = findRestorePoints(folder_, generations_, points_);
  if (!points) return std::unexpected(points.error());
  points_ = *points;
  const wal::Result<Directory> directory = Directory::list(folder_);
  if (!directory) return std::unexpected(directory.error());
  std::erase_if(*points, [&](const RestorePoint& it) {
    return it.snapshot < request.firstSnapshot || it.snapshot > request.log.snapshot ||
           useless_.contains(it.snapshot);
  });
  HistoryFiles found;
  if (points->empty()) return found;
  measure(*directory, request.log.snapshot);
  chooseParts(*points, request, *directory, found);
  std::erase_if(useless_, [&](Index it) { return snapshotBytes_.erase(it.value) == 0; });
  found.uselessSnapshots.assign(useless_.begin(), useless_.end());
  // A failed read may hide the point of the files before the first. So they, too, go only by age
  // or for room.
  found.parts.push_front({{.time = points->front().time}});
  HistoryFiles::Part later{{UINT64_MAX, UINT64_MAX}};
  for (HistoryFiles::Part& part : found.parts | std::views::reverse) {
    part.bytes =
        later.bytes + bytesBetween(segmentBytes_, part.point.segment, later.point.segment) +
        bytesBetween(snapshotBytes_, part.point.snapshot.value, later.point.snapshot.value);
    later = part;
  }
  return found;
}

void HistoryScan::measure(const Directory& directory, Index logSnapshot) {
  const auto sizesOf = [&](FileKind kind, std::uint64_t end) {
    std::map<std::uint64_t, std::uint64_t> sizes;
    for (const std::string& name : directory.namesOf(kind)) {
      const std::uint64_t number = wal::numberInName(fileName(kind), name).value_or(end);
      if (number < end) sizes[number] = wal::sizeOfFile(folder_, name).value_or(0);
    }
    return sizes;
  };
  segmentBytes_ = sizesOf(FileKind::Retired, UINT64_MAX);
  snapshotBytes_ = sizesOf(FileKind::Snapshot, logSnapshot.value);
}

// A snapshot stays if the log since the one before is at least as large, or if the log cannot
// stand in for it. One in each span of the history stays, too, so that older files can go.
void HistoryScan::chooseParts(const std::vector<RestorePoint>& points, const Request& request,
                              const Directory& directory, HistoryFiles& found) {
  const Joints joints = checkJoints(points, request.log.segment);
  found.isComplete =
      points.back().time != Duration() &&
      std::ranges::all_of(joints, [](const auto& it) { return it.second.has_value(); });
  found.parts = {{.point = points.front(), .followsGap = true}};
  for (std::size_t i = 1; i < points.size(); ++i) {
    const RestorePoint& point = points[i];
    const RestorePoint before = found.parts.back().point;
    const std::ranges::subrange between(joints.upper_bound(before.snapshot),
                                        joints.upper_bound(point.snapshot));
    // A rewind finds a SetTime by the two points between which the time falls.
    const bool isReplayable =
        i + 1 < points.size() && before.time <= point.time && point.time <= points[i + 1].time &&
        std::ranges::all_of(between, [](const auto& it) { return it.second == true; }) &&
        !beginsOtherCpu(directory, point.snapshot);
    if (isReplayable && point.time - before.time < request.history &&
        bytesBetween(segmentBytes_, before.segment, point.segment) <
            snapshotBytes_[point.snapshot.value]) {
      useless_.insert(point.snapshot);
    } else {
      const auto isGap = [](const auto& it) { return it.second == false; };
      found.parts.push_back({.point = point, .followsGap = std::ranges::any_of(between, isGap)});
    }
  }
}

// A gap can only end at a snapshot or a checkpoint. The newest are checked first.
HistoryScan::Joints HistoryScan::checkJoints(const std::vector<RestorePoint>& points,
                                             std::uint64_t logSegment) {
  std::map<Index, Term> entries;
  for (const RestorePoint& point : points) entries[point.snapshot] = 0;
  for (const wal::Generation& each : generations_) entries[each.base.index] = each.base.term;
  const Index first = points.front().snapshot;
  std::erase_if(checked_, [&](const auto& it) { return it.first.first <= first; });
  Joints joints;
  std::uint64_t checks = 0;
  for (const auto& [index, term] : entries | std::views::reverse) {
    if (index <= first || index > points.back().snapshot) continue;
    const wal::Generation* log = wal::generationAfter(generations_, index - 1);
    std::optional<bool>& isWhole = joints[index];
    if (log == nullptr || log->firstSegment() >= logSegment) continue;  // it is being written
    const std::pair key(index, log->segments.back().number);
    if (!checked_.contains(key) && ++checks <= gapChecksPerScan) {
      if (const auto has = wal::hasEntry(folder_, *log, {index, term})) checked_[key] = *has;
    }
    if (checked_.contains(key)) isWhole = checked_.at(key);
  }
  return joints;
}

bool HistoryScan::isRepeated(std::uint64_t segment) const {
  const auto later =
      std::ranges::upper_bound(generations_, segment, {}, &wal::Generation::firstSegment);
  return later != generations_.begin() && later != generations_.end() &&
         later[-1].base == later->base && later[-1].segments.back().number >= segment;
}

// A start copies the log. Many starts must not push the history off the disk.
void HistoryScan::removeRepeated(std::uint64_t logSegment) {
  const auto log = std::ranges::find(generations_, logSegment, &wal::Generation::firstSegment);
  if (log == generations_.end()) return;
  NeededFiles needed;
  for (const wal::Generation& earlier : std::span(generations_.begin(), log)) {
    if (earlier.base != log->base) continue;
    for (const wal::SegmentHeader& segment : earlier.segments)
      needed.uselessSegments.push_back(segment.number);
  }
  if (!needed.uselessSegments.empty()) std::ignore = removeObsolete(folder_, needed);
}

}  // namespace raft::node
