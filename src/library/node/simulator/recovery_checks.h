// Judges the rule "never refuse whole data", by a recovery of a copy of a member's disk.
#pragma once
#include "node/simulator/member.h"

namespace raft::node::simulator {

// The copy gets entries that are not committed, perhaps a deleted or flipped log, and a small disk,
// a failing operation or a power cut. Requires that the member is down, and its folder whole.
void checkRecoveryUnderFaults(const SimulatedMember& member, Timeline& timeline);

}  // namespace raft::node::simulator
