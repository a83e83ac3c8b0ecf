// Random members: what HRANDFIELD, SRANDMEMBER, ZRANDMEMBER and SPOP share.
#pragma once
#include <cstdint>
#include <string_view>
#include <vector>

#include "redis/commands/collections.h"

namespace raft::redis {

// Returns `count` different numbers below `size`, in ascending order. Requires count <= size.
std::vector<std::uint64_t> sampleIndexes(Random& random, std::uint64_t size, std::uint64_t count);

struct RandomMembers {
  ValueType type = ValueType::Set;
  std::string_view valuesOption = {};  // such as `withvalues`; empty for a set
  void (*writeValue)(Reply& reply, const Element& element) = nullptr;
};

// Runs `COMMAND key [count [option]]`, on the elements that have the form of keyspace/hashed.h.
// They must be the first ones.
void replyWithRandomMembers(const ReadCall& call, const RandomMembers& kind);
// For CommandSpec::visitedBytes of those commands.
std::uint64_t bytesOfRandomMembers(Args args, const Keyspace& keys);

}  // namespace raft::redis
