// Seeded runs of the whole server: Redis clients and faults for a while, and then a cluster that
// must recover.
#pragma once
#include <cstdint>

#include "machine/state_machine.h"
#include "node/simulator/run.h"

namespace raft::simulator {

// The seed draws the workloads, their actions, the faults and the limits.
node::simulator::Outcome runServer(std::uint64_t seed);
// A run with a cache beside locks and a queue, on members that are held at this store version.
// runServer() gives some of its seeds to it.
node::simulator::Outcome runCache(std::uint64_t seed, MachineVersion version);

}  // namespace raft::simulator
