// Seeded runs: clients and trouble for a while, and then a cluster that must recover.
#pragma once
#include <cstdint>
#include <functional>
#include <string>

#include "node/simulator/timeline.h"

namespace raft::node::simulator {

struct Outcome {
  std::string failure;  // empty: none
  std::string story;    // the faults, and the members' reports
  std::uint64_t fingerprint;
  Counters counters;
};

// If an assertion ends the process, these print the seed and the story first.
// A run with faults of machines, disks and networks.
Outcome runSeed(std::uint64_t seed);
// A run with the steps of a careless operator (operator.cpp).
Outcome runOperator(std::uint64_t seed);
// A run with disks, links and names that stay slow, and a judge of progress (slow_run.cpp).
Outcome runSlowly(std::uint64_t seed);
// A run with stores that fail to sync, or are exchanged (store_run.cpp).
Outcome runWithStores(std::uint64_t seed);
// A run that deposes leaders while they hold leases (lease_run.cpp).
Outcome runWithLeases(std::uint64_t seed);
// A run whose faults strike only standbys and learners, while the voters restart (calm_run.cpp).
Outcome runWithCalmVoters(std::uint64_t seed);

// Plays a run on that timeline, for those functions.
Outcome outcomeOf(const Timeline& timeline, const std::function<void()>& play);

}  // namespace raft::node::simulator
