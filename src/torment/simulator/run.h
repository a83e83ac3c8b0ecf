// Seeded runs of the whole server: Redis clients and faults for a while, and then a cluster that
// must recover.
#pragma once
#include <cstdint>

#include "node/simulator/run.h"

namespace raft::torment::simulator {

// The seed draws the workloads, their actions, the faults and the limits.
node::simulator::Outcome runServer(std::uint64_t seed);

}  // namespace raft::torment::simulator
