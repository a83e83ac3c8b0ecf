// Disks that fail, fill up, slow down and flip bits.
#include <array>
#include <format>

#include "node/simulator/nemesis.h"
#include "wal/format.h"

namespace raft::node::simulator {

namespace {
constexpr std::array<std::string_view, 3> storedKinds{wal::memberFileName, wal::segmentPrefix,
                                                      wal::snapshotPrefix};
}

void Nemesis::failDisk() {
  SimulatedMember& member = victim();
  const bool isSync = !timeline_.oneIn(3);
  if (isSync) {
    member.folder.failNextSync(timeline_.random.below(6));
  } else {
    member.folder.failNextWrite(timeline_.random.below(6));
  }
  endDiskFaultLater(member, isSync ? " may fail a sync" : " may fail a write");
}

void Nemesis::failStoreSync() { failStore(victim(), false); }

// A lack of room is a common cause of it.
void Nemesis::failStoreCommit() {
  SimulatedMember& member = victim();
  if (!member.keepsState) return;
  if (timeline_.oneIn(2)) useUpInodesOf(member);
  failStore(member, true);
}

void Nemesis::failStore(SimulatedMember& member, bool inCommit) {
  if (!member.keepsState) return;
  member.store.failsNextSync = true;
  member.store.syncsInCommits = inCommit;
  swarm_.countIfRises([&member] { return member.store.hasFailedSync ? 1U : 0U; });
  timeline_.after(drawDuration(member.name() + "'s store may fail a sync"),
                  [&member] { member.store.failsNextSync = false; });
}

void Nemesis::fillDisk() {
  SimulatedMember& member = victim();
  const std::uint64_t room = timeline_.oneIn(2) ? 0 : timeline_.random.below(2000);
  member.folder.setCapacity(timeline_.oneIn(3) ? 0 : member.folder.usedBytes() + room);
  ++timeline_.counters["full disks"];
  endDiskFaultLater(member, " has a full disk");
}

// It is about a third full, so nothing needs to give way.
void Nemesis::shrinkDisk() {
  SimulatedMember& member = victim();
  member.folder.setCapacity((3 * member.folder.usedBytes()) + 40'000);
  timeline_.after(drawDuration(member.name() + " has a small disk"),
                  [&member] { member.folder.setCapacity(UINT64_MAX); });
}

void Nemesis::useUpInodes() { useUpInodesOf(victim()); }

void Nemesis::useUpInodesOf(SimulatedMember& member) {
  member.folder.setCapacity(member.folder.usedBytes() + (4 << 20),
                            member.folder.files().size() + timeline_.random.below(2));
  endDiskFaultLater(member, " runs out of inodes");
}

void Nemesis::endDiskFaultLater(SimulatedMember& member, const std::string& what) {
  const Time until = timeline_.now() + drawDuration(member.name() + what);
  swarm_.countIfRises([&folder = member.folder] {
    return folder.failedReads().size() + folder.failedWrites().size();
  });
  timeline_.at(until, [this, &member] {
    swarm_.causes.beforeRoom(member);
    member.folder.cancelFailures();
    member.folder.keepFile({});
    member.folder.setCapacity(UINT64_MAX);
  });
}

void Nemesis::slowDisk() {
  SimulatedMember& member = victim();
  member.jobTime = 100ms;
  timeline_.after(drawDuration(member.name() + " has a slow disk"),
                  [&member] { member.jobTime = 1ms; });
}

void Nemesis::failRead() { failReadAt(victim()); }

void Nemesis::failReadAt(SimulatedMember& member) {
  member.folder.failNextRead(timeline_.random.below(timeline_.oneIn(2) ? 12 : 40));
  endDiskFaultLater(member, " may fail a read");
}

void Nemesis::failLookup() { failLookupAt(victim()); }

void Nemesis::failLookupAt(SimulatedMember& member) {
  member.folder.failNextLookup(timeline_.random.below(30));
  endDiskFaultLater(member, " may fail to open or list a file");
}

void Nemesis::failNameChange() {
  SimulatedMember& member = victim();
  member.folder.failNextNameChange(timeline_.random.below(6));
  endDiskFaultLater(member, " may fail to create, rename or remove a file");
}

void Nemesis::flipStoredBit() {
  SimulatedMember& member = victim();
  flipBitIn(member, timeline_.oneOf(storedKinds));
}

// The zeros at a segment's end are spared, since they hold nothing yet.
void Nemesis::flipBitIn(SimulatedMember& member, std::string_view prefix) {
  if (!member.folder.flippedFiles().empty()) return;
  wal::MemoryFolder synced;
  member.folder.copySyncedTo(synced);
  const auto present = member.folder.files();
  std::vector<std::pair<std::string, std::uint64_t>> files;
  for (const auto& [name, bytes] : synced.files()) {
    if (!name.starts_with(prefix) || name.ends_with(wal::unfinishedSuffix)) continue;
    const std::uint64_t used = bytes.find_last_not_of('\0') + 1;
    if (used != 0 && present.contains(name) && present.at(name) == bytes)
      files.emplace_back(name, used);
  }
  if (files.empty()) return;
  const auto& [name, size] = timeline_.oneOf(files);
  const std::uint64_t bit = timeline_.random.below(8 * size);
  timeline_.note(std::format("a bit flips in byte {} of {}", bit / 8, member.folder.pathOf(name)));
  ++timeline_.counters["stored bits flipped"];
  member.folder.flipBit(name, bit);
  swarm_.causes.onDamage(member);
  swarm_.excuses.onDamage(member.folder.pathOf(name));
  if (const auto number = wal::numberInName(wal::segmentPrefix, name))  // its next name
    swarm_.excuses.onDamage(member.folder.pathOf(wal::numberedName(wal::retiredPrefix, *number)));
}

// A start reads the most, and no memory can replace what it finds damaged.
void Nemesis::harmStart(SimulatedMember& member) {
  if (isOver() || !timeline_.oneIn(5)) return;
  if (swarm_.has("failed open or listing") && timeline_.oneIn(2)) return failLookupAt(member);
  if (swarm_.has("failed read") && timeline_.oneIn(2)) return failReadAt(member);
  if (swarm_.has("flipped bit")) flipBitIn(member, timeline_.oneOf(storedKinds));
}

void Nemesis::failRemoval() {
  SimulatedMember& member = victim();
  member.folder.keepFile(
      wal::numberedName(wal::snapshotPrefix, member.status().snapshotIndex.value));
  endDiskFaultLater(member, " cannot remove its snapshot");
}

void Nemesis::stallWorker() {
  SimulatedMember& member = victim();
  constexpr std::array workers{Worker::Log, Worker::Machine, Worker::Transfer};
  const Worker worker = timeline_.oneOf(workers);
  if (member.isUp()) member.stall(worker, drawDuration("a worker of " + member.name() + " hangs"));
}

}  // namespace raft::node::simulator
