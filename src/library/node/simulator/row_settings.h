// What the settings among the rows do to a new member: see Row::Setting.
#pragma once
#include <array>
#include <utility>

#include "node/simulator/cluster.h"

namespace raft::node::simulator::setting {

inline void password(Cluster&, SimulatedMember& member, Random) { member.password = "password"; }

inline void bootstrap(Cluster&, SimulatedMember& member, Random) {
  member.settings.bootstrap = std::exchange(member.settings.cluster, {});
}

// Most starts get lease reads and a drifting clock.
inline void leases(Cluster&, SimulatedMember& member, Random random) {
  member.leaseDraws = Random::stream(random.next(), 1, member.number());
}

inline void history(Cluster&, SimulatedMember& member, Random random) {
  member.serviceSettings.history = 500ms * (1 << random.below(7));
}

inline void quick(Cluster&, SimulatedMember& member, Random) {
  member.serviceSettings.isQuick = [](std::string_view) { return true; };
}

inline void watchers(Cluster&, SimulatedMember& member, Random) {
  member.serviceSettings.hasWatchers = [] { return true; };
}

// Each limit is small in some runs only, since a small one keeps the next from being reached.
inline void budgets(Cluster&, SimulatedMember& member, Random random) {
  Budgets& budgets = member.serviceSettings.budgets;
  const std::uint64_t share = 1 + random.below(3);
  const auto shrink = [&](auto& limit, std::uint32_t least) {
    if (random.below(4) < share) limit = least << random.below(3);
  };
  shrink(budgets.waitingBytes, 500);
  shrink(budgets.pendingReads, 2);
  shrink(budgets.pendingReadIndexes, 1);
  shrink(budgets.snapshotRequests, 1);
  shrink(budgets.timeRequests, 1);
  shrink(budgets.batchBytes, 150);
  shrink(budgets.forwardedBytesInFlight, 100);
  shrink(budgets.appendsInFlight, 1);
  shrink(budgets.appendBytesInFlight, 200);
  shrink(budgets.appendBytes, 100);
  shrink(budgets.blocksInFlight, 1);
  shrink(budgets.pendingBlockReads, static_cast<std::uint32_t>(budgets.blocksInFlight));
  shrink(budgets.heldMessages, 1);
  shrink(budgets.strangerLinks, 5);  // a bootstrap needs one for each founder
  shrink(budgets.linksPerPeer, 2);   // both sides may dial
  shrink(budgets.keptDigests, 2);
  shrink(budgets.logWindowBytes, 1);
  shrink(budgets.unappliedBytes, 50);
  shrink(budgets.backlogBytes, 1);
}

inline void logWindow(Cluster&, SimulatedMember& member, Random) {
  member.serviceSettings.budgets.logWindowBytes = 1;
}

inline void sectors(Cluster& cluster, SimulatedMember& member, Random) {
  constexpr std::array sizes{1U, 16U, 512U};
  member.folder.setSectorBytes(cluster.timeline.oneOf(sizes));
}

// Only with a reserve does a member scrub its files.
inline void reserve(Cluster&, SimulatedMember& member, Random random) {
  member.settings.reserveBytes = std::uint64_t{1024} * (1 + random.below(3));
}

inline void smallEntries(Cluster&, SimulatedMember& member, Random random) {
  member.settings.commandsPerEntry = std::uint32_t{1} << random.below(5);
}

inline void timedSnapshots(Cluster&, SimulatedMember& member, Random random) {
  member.settings.snapshotAfterApplying = 1ms * (1 << random.below(12));
}

inline void timeouts(Cluster&, SimulatedMember& member, Random) {
  member.timeoutDraws = {150ms, 300ms, 800ms};
}

inline void priorities(Cluster&, SimulatedMember& member, Random random) {
  member.settings.priority = Random::stream(random.next(), 1, member.number()).below(3);
}

inline void latency(Cluster& cluster, SimulatedMember&, Random random) {
  constexpr std::array latencies{300us, 3000us, 20'000us};
  cluster.network.latency = latencies.at(random.below(latencies.size()));
}

inline void workers(Cluster& cluster, SimulatedMember& member, Random) {
  constexpr std::array jobTimes{200us, 2000us, 10'000us};
  member.jobTime = cluster.timeline.oneOf(jobTimes);
}

inline void slowSyncs(Cluster& cluster, SimulatedMember& member, Random) {
  if (cluster.timeline.oneIn(3)) member.syncTime = cluster.timeline.upTo(40ms);
}

// The careful operator (faults.h) begins with older programs.
inline void versions(Cluster&, SimulatedMember& member, Random random) {
  member.knownVersion = 2 + random.below(2);
}

// As the order of a hash table does, this changes the bytes of a snapshot and not its meaning.
inline void layouts(Cluster& cluster, SimulatedMember& member, Random random) {
  member.contents.paddingBytes = cluster.timeline.random.below(40);
  cluster.timeline.after(cluster.timeline.upTo(100ms),
                         [&cluster, &member, random] { layouts(cluster, member, random); });
}

inline void plainClass(Cluster&, SimulatedMember& member, Random) { member.hasDigest = false; }

// Members without one show what the state must be.
inline void stores(Cluster& cluster, SimulatedMember& member, Random) {
  member.keepsState = member.losesCommits = !cluster.timeline.oneIn(5);
  member.store.loadsAtOnce = cluster.timeline.oneIn(2);
}

inline void unmarkedLoads(Cluster&, SimulatedMember& member, Random) {
  member.store.loadsAtOnce = true;
  member.store.savesMark = false;
}

// Only a lone founder may bring data. Its snapshot carries that to later members.
inline void founderWithData(Cluster& cluster, SimulatedMember& member, Random) {
  if (&member != &cluster.members.front()) return;
  if (member.settings.cluster.size() != 1) {
    cluster.timeline.counters.erase("founder with data");
    return;
  }
  cluster.checks.firstState = 1;
  member.keepsState = true;
  member.store.commits = {{.firstState = 1}};
}

inline void stampedSave(Cluster&, SimulatedMember& member, Random) {
  member.contents.style.stamp = std::make_shared<std::uint64_t>(1'000'000 * member.number());
}

inline void emptyState(Cluster&, SimulatedMember& member, Random) {
  member.contents.style.isEmptyAtFirst = true;
}

// A stamp in a snapshot is lost in a load, and a layout changes its bytes.
inline void exactSaves(Cluster& cluster, SimulatedMember& member, Random) {
  auto& counters = cluster.timeline.counters;
  member.contents.style.isExact =
      !counters.contains("changing layouts") && !member.contents.style.stamp;
  if (!member.contents.style.isExact) counters.erase("exact saves");
}

}  // namespace raft::node::simulator::setting
