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

// The first entry of a log that has a time. Until it is committed, a later write may replace it.
struct FirstTime {
  Index index = {};
  Duration time = {};
  bool isCommitted = false;

  void follow(const Write& write) {
    if (write.from == Index{0}) {
      for (const wal::EntryId& commit : wal::commitsIn(write))
        isCommitted |= time != Duration() && commit.index >= index;
      return;
    }
    if (write.from <= index) time = {};
    for (std::size_t i = 0; i < write.entries.size() && time == Duration(); ++i) {
      index = write.from + i;
      time = timeOfEntry(write.entries[i]);
    }
  }
};

wal::Result<Duration> timeOfFirstEntry(wal::Folder& folder, const wal::Generation& generation) {
  FirstTime first;
  for (const wal::SegmentHeader& segment : generation.segments) {
    auto reader = wal::SegmentReader::open(folder, segment, 0);
    if (!reader && first.time != Duration()) break;
    if (!reader) return std::unexpected(reader.error());
    reader->forgetChain();
    while (const auto record = reader->next().value_or(std::nullopt)) {
      for (const Write& write : wal::decodeBody(record->body).value_or(std::vector<Write>()))
        first.follow(write);
      if (first.isCommitted) return first.time;
    }
  }
  return first.time;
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
  std::uint64_t time = stamp ? stamp->time : 0;
  if (stamp && machine::holds<machine::AdvanceTime>(entry.command.bytes())) {
    if (const auto payload = wire::valueOf<machine::Payload>(stamp->payload))
      time = std::max(time, std::get<machine::AdvanceTime>(*payload).time);
  }
  return Duration(static_cast<Duration::rep>(std::min(time, farthest)));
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
