// What the intersections of sets and of sorted sets share.
#pragma once
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "redis/commands/command.h"

namespace raft::redis {

// A set or a sorted set. The first `size` elements have the name of each member.
struct Members {
  static Members of(const Item* item);
  // In a set, each member has the score 1.
  std::optional<double> scoreOf(std::string_view name) const;

  const Elements* elements = nullptr;
  std::uint64_t size = 0;
  bool isSorted = false;
};

// Replies with the number of members that all have, up to `limit` unless that is 0. The keys' types
// are checked. Requires pricesByAnswer().
void replyWithCommonCount(const ReadCall& call, Args keys, std::uint64_t limit);
// For CommandSpec::visitedBytes of SINTERCARD and ZINTERCARD.
std::uint64_t bytesOfCommonCount(Args args, const Keyspace& keys);

}  // namespace raft::redis
