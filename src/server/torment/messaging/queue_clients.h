// Producers and consumers at all servers. They use one queue after another, for some seconds each.
#pragma once
#include <cstdint>

#include "torment/messaging/caller.h"

namespace raft::torment {

struct QueueTally {
  std::uint64_t queues = 0;  // that were judged
  std::uint64_t delivered = 0;
  std::uint64_t lostWithReplies = 0;
};

// Returns after the fault phase, once the last queue is judged. A mistake fails the run.
QueueTally runQueueClients(std::uint64_t seed, const MessagingEnvironment& environment);

}  // namespace raft::torment
