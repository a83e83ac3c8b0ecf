// How much a test that draws by chance tries.
#pragma once
#include <algorithm>
#include <cstdint>
#include <cstdlib>

namespace raft {

// `usual`, or RAFTLAB_EFFORT percent of it, at least 1. `./dev test --thorough` asks for a hundred
// times as much, and a run under sanitizers for a tenth.
inline std::uint64_t scaled(std::uint64_t usual) {
  const char* effort = std::getenv("RAFTLAB_EFFORT");
  if (effort == nullptr) return usual;
  return std::max<std::uint64_t>(1, usual * std::strtoull(effort, nullptr, 10) / 100);
}

// How far it is from one value that a test tries to the next: 1, or 10 under sanitizers.
inline std::uint64_t stride() { return std::max<std::uint64_t>(1, 100 / scaled(100)); }

}  // namespace raft
