// The client that fills a cache with ever new keys and scripts, in a database of its own. It keeps
// `maxmemory` just above the data of the other clients, so their writes evict its keys, too.
#pragma once
#include <cstdint>
#include <functional>

#include "torment/messaging/caller.h"

namespace raft::torment {

struct CacheTally {
  std::uint64_t hits = 0;
  std::uint64_t evicted = 0;  // at least: the keys of writes without a reply do not count
};

// Returns whether the cluster has taken the policy.
bool enableEviction(const Testbed& testbed);
// Runs `work` without the cache's memory limit, unless the run is aborted first.
void withoutCacheLimit(const Testbed& testbed, RunState& run, const std::function<void()>& work);

// Returns when the fault phase is over. A hit with a wrong value fails the run.
CacheTally runCacheClient(std::uint64_t seed, const MessagingEnvironment& environment);

}  // namespace raft::torment
