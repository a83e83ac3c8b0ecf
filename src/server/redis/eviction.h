// The memory limit in force, and eviction. Decisions follow from the state and the entry's seed.
//
// Keys are evicted between commands, and never within a script or a transaction. So no undo has to
// bring one back, and a command that fails at a limit evicts nothing.
#pragma once
#include <cstdint>

#include "redis/commands/command.h"

namespace raft::redis {

// The cluster's `maxmemory`, or else the limit of the request's member. 0 is no limit.
std::uint64_t memoryLimitOf(const Dataset& data, const Limits& limits);

// The memory of the keys that the policy may evict.
std::uint64_t evictableBytes(const Dataset& data);
// Whether the data exceeds the limit, and has such keys.
bool needsEviction(const Dataset& data, const Limits& limits);
// The memory that counts against the limit for a command in the request's selected database.
std::uint64_t chargedBytes(const Dataset& data, const RequestState& request);

// Keeps the data within the limit during one request. The arguments must outlive it.
class Evictor {
 public:
  Evictor(Dataset& data, RequestState& request)
      : data_(data), request_(request), ownLimits_(request.limits) {}

  // Call it before a command or a transaction. It sets the request's memory limit and the cache's
  // share of the memory.
  void admit();
  // Evicts for what was added since admit(), and up to `extraKeys` for an older excess. It may
  // leave the rest of a large write to later requests.
  void evict(std::uint64_t extraKeys);

 private:
  struct Candidate {
    DatabaseIndex database = 0;
    const Item* item = nullptr;
  };

  void discountCache();
  // Frees one key, or some expired fields of one. Returns how many.
  std::uint64_t freeNext();
  Candidate chooseVictim();
  Candidate sampleOldest();
  Candidate sampleOldestIn(DatabaseIndex database);
  Candidate sampleNearestDeadline();
  Candidate drawFrom(DatabaseIndex database);

  Dataset& data_;
  RequestState& request_;
  const Limits ownLimits_;
  std::uint64_t bytesBefore_ = 0;
};

}  // namespace raft::redis
