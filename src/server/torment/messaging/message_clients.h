// Publishers and subscribers at all servers. They move to new channels after some seconds.
#pragma once
#include <cstdint>

#include "torment/messaging/caller.h"

namespace raft::torment {

// Returns after the fault phase, with the number of messages that subscribers have received. A
// mistake fails the run.
std::uint64_t runMessageClients(std::uint64_t seed, const MessagingEnvironment& environment);

}  // namespace raft::torment
