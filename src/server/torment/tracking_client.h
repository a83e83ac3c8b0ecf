// The client that keeps a value in a cache of its own, by CLIENT TRACKING, and writes it elsewhere.
#pragma once
#include <cstdint>

#include "torment/control.h"

namespace raft::torment {

// Returns the number of invalidations when the fault phase is over. A member that shows a new
// value, and neither invalidates the old one nor closes the connection, fails the run.
std::uint64_t runTrackingClient(std::uint64_t seed, const Testbed& testbed, RunState& run);

}  // namespace raft::torment
