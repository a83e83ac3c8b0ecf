// Checks of a cluster that has recovered from its faults, and has no clients. `members` are those
// that its leader lists. A violation fails the timeline.
#pragma once
#include <vector>

#include "node/simulator/cluster.h"

namespace raft::node::simulator {

// Each member that scrubs its files replaces one with a flipped bit, or raises an alarm for a log.
// Afterwards, the remaining bits are flipped back.
void checkScrubs(Cluster& cluster, const std::vector<SimulatedMember*>& members);
// Each member comes to a moment at which all its queues and windows are empty.
void checkThatBudgetsAreWhole(Cluster& cluster, const std::vector<SimulatedMember*>& members);
// The leader stays while it, or each follower, runs a long read and only calls Node::keepAlive().
void checkLongRead(Cluster& cluster, const std::vector<SimulatedMember*>& members);

}  // namespace raft::node::simulator
