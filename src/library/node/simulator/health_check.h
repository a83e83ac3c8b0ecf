// The rule that a member counts only if it can store.
#pragma once
#include <vector>

#include "node/simulator/cluster.h"

namespace raft::node::simulator {

// Breaks, fills or stalls the disks of the largest minority of an idle cluster. An operator then
// tries to remove a healthy member, and to let a sick one lead. Neither may succeed, writes must go
// on, and each status must name the sick. The disks work again afterwards.
// It does nothing unless `members` are an odd number of sound voters, and no other may join.
void checkThatOnlyStoringMembersCount(Cluster& cluster, std::vector<SimulatedMember*> members);

}  // namespace raft::node::simulator
