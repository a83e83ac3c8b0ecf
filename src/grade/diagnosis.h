// Explains a violation of liveness: what the cluster did instead of electing a leader or applying a
// command.
#pragma once
#include <cstdint>

#include "grade/cluster.h"

namespace raft::grade {

// A connected majority that had a good network from `begin` to now.
struct Stall {
  const Cluster& cluster;
  ServerSet group;
  Time begin;
  Time now;
};

// For a group that has elected no leader, or has kept none.
Finding whyNoLeader(const Stall& stall);
// For a group in which some server has applied no command with a higher id than `earlier`.
Finding whyNoProgress(const Stall& stall, std::uint64_t earlier);

}  // namespace raft::grade
