// The replicated state of the store.
#pragma once
#include <cstdint>

#include "redis/keyspace/keyspace.h"
#include "redis/keyspace/script_cache.h"

namespace raft::redis {

struct Database {
  Keyspace keys = {};
  ScriptCache scripts = {};

  // The memory usage that counts against Limits::memoryBytes.
  std::uint64_t bytes() const { return keys.bytes() + scripts.bytes(); }
};

}  // namespace raft::redis
