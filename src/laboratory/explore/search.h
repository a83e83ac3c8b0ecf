// Visits the states of three servers within bounds, breadth first (docs/hunting.md).
#pragma once
#include <array>
#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "explore/model.h"

namespace raft::explore {

using Servers = std::array<const Server*, clusterSize>;

struct Counts {
  std::uint64_t states = 0;
  std::uint64_t transitions = 0;
  std::uint32_t depth = 0;  // each run of at most this many steps is checked
  std::uint64_t bytes = 0;  // an estimate of the memory in use
};

struct SearchOptions {
  Bounds bounds = {};
  properties::Judges judges = {};  // `specification` has no effect
  Reductions reductions = {};      // the search starts again without one that fails its audit
  std::uint64_t maxBytes = UINT64_MAX;
  // Ends the search by returning true. With symmetry, it sees only one renaming of each state.
  std::function<bool(const Servers&)> goal = {};
  // Ends the search by returning true. It is called many times a second.
  std::function<bool(const Counts&)> stop = {};
};

enum class Ending : std::uint8_t { Complete, Violation, Goal, Stopped, MemoryLimit };

struct Result {
  Ending ending = Ending::Complete;
  Counts counts = {};
  Reductions reductions = {};   // that it has used
  std::vector<Move> path = {};  // a shortest one to the violation or the goal
  std::optional<Property> violated = {};
};

// Requires bounds within the limits of bounds.h, and that no other thread runs the core.
Result search(const SearchOptions& options);

}  // namespace raft::explore
