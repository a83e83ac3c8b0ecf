// A seeded run: clients and faults for a while, and then a cluster that must recover.
#pragma once
#include <cstdint>
#include <string>

#include "node/simulator/timeline.h"

namespace raft::node::simulator {

struct Outcome {
  std::string failure;  // empty: none
  std::string story;    // the faults, and the members' reports
  std::uint64_t fingerprint;
  Counters counters;
};

// If an assertion ends the process, this prints the seed and the story first.
Outcome runSeed(std::uint64_t seed);

}  // namespace raft::node::simulator
