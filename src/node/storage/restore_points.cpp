#include "node/storage/restore_points.h"

#include <algorithm>

#include "node/state/snapshot_stream.h"
#include "raft/wire.h"
#include "wal/record_body.h"

namespace raft::node {

namespace {

// Lets a ReplicatedState read the header of any snapshot.
class NoMachine final : public machine::Machine {
 public:
  std::string apply(const Context&, std::string_view) override { return {}; }
  bool load(SnapshotSource&) override { return false; }
  void save(SnapshotSink&) const override {}
  Frozen freeze() override { return nullptr; }
  std::optional<std::uint64_t> digest() const override { return std::nullopt; }
  MachineVersion knownVersion() const override { return UINT32_MAX; }
};

Duration firstTimeIn(std::string_view body) {
  for (const Write& write : wal::decodeBody(body).value_or(std::vector<Write>())) {
    if (write.from == Index{0}) continue;
    for (const Entry& entry : write.entries) {
      if (const Duration time = timeOfEntry(entry); time != Duration()) return time;
    }
  }
  return {};
}

wal::Result<Duration> timeOfFirstEntry(wal::Folder& folder, const wal::Generation& generation) {
  for (const wal::SegmentHeader& segment : generation.segments) {
    auto reader = wal::SegmentReader::open(folder, segment, 0);
    if (!reader) return std::unexpected(reader.error());
    reader->forgetChain();
    while (const auto record = reader->next().value_or(std::nullopt)) {
      if (const Duration time = firstTimeIn(record->body); time != Duration()) return time;
    }
  }
  return Duration();
}

// The empty state has no time, and neither has a restored one.
wal::Result<Duration> timeOfPoint(wal::Folder& folder, Index snapshot,
                                  const wal::Generation& generation) {
  NoMachine none;
  machine::ReplicatedState state(none);
  if (snapshot != Index{0}) {
    const auto read = readSnapshot(folder, snapshot, state, SnapshotPart::Header);
    if (!read) return std::unexpected(read.error());
  }
  if (state.time() != Duration()) return state.time();
  return timeOfFirstEntry(folder, generation);
}

}  // namespace

Duration timeOfEntry(const Entry& entry) {
  if (entry.type != EntryType::Command) return {};
  const auto stamp = wire::valueOf<machine::StampedPayload>(entry.command.bytes());
  return Duration(stamp ? static_cast<Duration::rep>(std::min(stamp->time, farthest)) : 0);
}

wal::Result<std::vector<RestorePoint>> findRestorePoints(
    wal::Folder& folder, std::span<const wal::Generation> generations,
    std::span<const RestorePoint> known) {
  auto snapshots = wal::numbersIn(folder, wal::snapshotPrefix);
  if (!snapshots) return std::unexpected(snapshots.error());
  snapshots->insert(snapshots->begin(), 0);
  std::vector<RestorePoint> points;
  for (const Index snapshot : *snapshots) {
    const wal::Generation* generation = wal::generationAfter(generations, snapshot);
    if (generation == nullptr) continue;
    const auto same = std::ranges::lower_bound(known, snapshot, {}, &RestorePoint::snapshot);
    const bool isKnown =
        same != known.end() && same->snapshot == snapshot && same->time != Duration();
    const auto time =
        isKnown ? wal::Result<Duration>(same->time) : timeOfPoint(folder, snapshot, *generation);
    if (time) {
      points.push_back({snapshot, generation->firstSegment(), *time});
    } else if (!time.error().isDamage()) {
      return std::unexpected(time.error());
    }
  }
  return points;
}

}  // namespace raft::node
