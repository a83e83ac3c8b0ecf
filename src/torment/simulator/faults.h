// The faults of a run of the server.
#pragma once
#include "torment/simulator/world.h"

namespace raft::torment::simulator {

// Draws some kinds of faults, and lets them happen until World::end.
void startFaults(World& world);

}  // namespace raft::torment::simulator
