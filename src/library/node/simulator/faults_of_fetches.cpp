// Transfers of snapshots that meet a fault.
#include "node/simulator/faults.h"
#include "wal/format.h"

namespace raft::node::simulator {

namespace {

// The size of the member's last file with that word in its name, or 0.
std::uint64_t sizeOfFile(const SimulatedMember& member, std::string_view word) {
  std::uint64_t size = 0;
  for (const auto& [name, bytes] : member.folder.files()) {
    if (name.contains(word)) size = bytes.size();
  }
  return size;
}

}  // namespace

void Faults::causeFetch() {
  SimulatedMember& member = timeline_.oneOf(cluster_.members);
  SimulatedMember* leader = cluster_.leader();
  if (leader == nullptr || leader == &member || timeline_.now() + 400ms > end_) return;
  member.crash(Crash::Kill);
  cluster_.isolate(member, 400ms);
  burst_(*leader);
  saveEverywhereAfter(200ms);
}

// Most save the same entry, so the next leader has a file of the same name.
void Faults::saveEverywhereAfter(Duration delay) {
  timeline_.after(delay, [this] {
    for (SimulatedMember& each : cluster_.members) {
      if (each.isAwake()) each.snapshot(4s);
    }
  });
}

void Faults::onFetchStarted(SimulatedMember& member) {
  if (!swarm_.has("fetch") || timeline_.oneIn(4)) return;
  if (timeline_.oneIn(2)) return timeline_.after(0s, [this, &member] { harmFetch(member); });
  timeline_.after(timeline_.upTo(2 * (cluster_.network.latency + member.jobTime)),
                  [this, &member] { interruptFetch(member); });
}

void Faults::harmFetch(SimulatedMember& member) {
  SimulatedMember* leader = cluster_.leader();
  if (isOver() || leader == nullptr) return;
  switch (timeline_.random.below(4)) {
    case 0: return failReadAt(*leader);
    case 1: return failReadAt(member);
    case 2: return flipBitIn(*leader, wal::snapshotPrefix);
    default:
      member.folder.failNextWrite(timeline_.random.below(6));
      endDiskFaultLater(member, " may fail a write");
  }
}

void Faults::interruptFetch(const SimulatedMember& member) {
  SimulatedMember* leader = cluster_.leader();
  if (isOver() || leader == nullptr) return;
  timeline_.note("the fetch of " + member.name() + " is interrupted");
  ++timeline_.counters["fetches interrupted"];
  timeline_.oneIn(3) ? cluster_.network.reset(member.number()) : leader->crash(Crash::Kill);
}

void Faults::breakFetchHalfway(SimulatedMember& member) {
  SimulatedMember* leader = cluster_.leader();
  if (leader == nullptr || leader == &member || !leader->isAwake()) return;
  member.crash(Crash::Kill);
  cluster_.isolate(member, 1s);
  for (std::uint64_t key = 1; key <= 3; ++key)
    leader->call({.key = key, .value = std::string(300, '.')}, 1s);
  saveEverywhereAfter(400ms);
  timeline_.run(1s);
  const std::uint64_t part = timeline_.random.below(1 + sizeOfFile(*leader, wal::snapshotPrefix));
  const Time until = timeline_.now() + 2s;
  const Duration jobTime = std::exchange(leader->jobTime, 30ms);  // so that blocks come one by one
  while (sizeOfFile(member, "fetched") <= part && timeline_.now() < until &&
         timeline_.failure().empty())
    timeline_.run(5ms);
  leader->jobTime = jobTime;
  if (timeline_.now() >= until) return;
  timeline_.note("the fetch of " + member.name() + " breaks halfway");
  swarm_.count("broken fetch");
  switch (timeline_.random.below(5)) {
    case 0: leader->folder.failNextRead(); break;
    case 1: flipBitIn(*leader, wal::snapshotPrefix); break;
    case 2: cluster_.network.reset(member.number()); break;
    default: leader->crash(Crash::Kill);
  }
  timeline_.run(200ms);
  leader->folder.cancelFailures();
}

}  // namespace raft::node::simulator
