// Chance for tests: one seed gives one history, under every compiler.
#pragma once
#include <algorithm>
#include <cstdint>
#include <cstdlib>

#include "linear/states.h"

namespace raft::linear {

struct Random {
  std::uint64_t seed = 0;
  std::uint64_t counter = 0;

  // A number in [0, bound). Requires a bound of 1 to 2^32.
  std::uint64_t below(std::uint64_t bound) {
    return (mixBits(seed + ++counter * 0x9e3779b97f4a7c15) >> 32) * bound >> 32;
  }
};

// `usual`, or RAFTLAB_EFFORT percent of it, at least 1: how much a test tries.
inline std::uint64_t scaled(std::uint64_t usual) {
  const char* effort = std::getenv("RAFTLAB_EFFORT");
  if (effort == nullptr) return usual;
  return std::max<std::uint64_t>(1, usual * std::strtoull(effort, nullptr, 10) / 100);
}

}  // namespace raft::linear
