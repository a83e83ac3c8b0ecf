#include "node/simulator/idle_checks.h"

#include <algorithm>
#include <format>

#include "wal/format.h"

namespace raft::node::simulator {

namespace {

bool overlooksDamage(const SimulatedMember& member) {
  // Without a reserve, FileWatch is off.
  if (!member.isUp() || member.settings.reserveBytes == 0) return false;
  return std::ranges::any_of(member.folder.flippedFiles(), [&](const std::string& name) {
    const Status status = member.status();
    if (const auto index = wal::numberInName(wal::snapshotPrefix, name))
      return *index == status.snapshotIndex.value;
    return name == wal::memberFileName ||
           std::ranges::count(status.alarms, Error::Code::FilesLost, &Alarm::code) == 0;
  });
}

}  // namespace

void checkScrubs(Cluster& cluster, const std::vector<SimulatedMember*>& members) {
  Timeline& timeline = cluster.timeline;
  for (const SimulatedMember* member : members) {
    // Each look reads at least a block of the log, and one of the snapshot.
    std::uint64_t looks = 10 + (member->folder.usedBytes() / member->settings.blockBytes);
    for (; looks > 0 && overlooksDamage(*member); --looks) timeline.run(fileCheckInterval);
    if (overlooksDamage(*member)) timeline.fail(member->name() + " keeps a damaged file");
  }
  for (SimulatedMember& member : cluster.members) member.folder.undoFlips();
}

void checkThatBudgetsAreWhole(Cluster& cluster, const std::vector<SimulatedMember*>& members) {
  for (const SimulatedMember* member : members) {
    cluster.timeline.runUntil([&] { return member->budgetInUse() == nullptr; }, 5s);
    if (const char* what = member->budgetInUse())
      cluster.timeline.fail(
          std::format("long after the faults, {} still has {}", member->name(), what));
  }
}

void checkLongRead(Cluster& cluster, const std::vector<SimulatedMember*>& members) {
  Timeline& timeline = cluster.timeline;
  SimulatedMember* leader = cluster.leader();
  const auto staysAsItIs = [leader](const SimulatedMember* each) {
    return each->settings.priority <= leader->settings.priority && each->isAwake() &&
           !each->mayStop && !each->mayDiffer;
  };
  if (leader == nullptr || !std::ranges::all_of(members, staysAsItIs)) return;
  const Term term = leader->status().term;
  const Duration interval = leader->settings.electionTimeout / heartbeatsPerTimeout;
  const bool isAtLeader = timeline.oneIn(2);
  timeline.note(isAtLeader ? "the leader reads for long" : "the followers read for long");
  for (int i = 0; i < 5 * heartbeatsPerTimeout; ++i) {
    for (SimulatedMember* member : members) {
      if ((member == leader) != isAtLeader || !member->isUp()) continue;
      member->pause(interval + 1ms);
      member->useNode(&Node::keepAlive);
    }
    timeline.run(interval);
  }
  timeline.run(2 * interval);
  ++timeline.counters["long reads"];
  if (cluster.leader() != leader || leader->status().term != term)
    timeline.fail(leader->name() + " loses the lead during a long read");
}

}  // namespace raft::node::simulator
