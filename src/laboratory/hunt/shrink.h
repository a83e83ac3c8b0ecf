// Shrinks a scenario with a finding to a short one with the same kind of finding.
//
// It uses delta debugging (Zeller and Hildebrandt, 2002) for the steps, then for clients, servers,
// settings and times.
#pragma once
#include <cstdint>
#include <functional>
#include <string>

#include "hunt/running.h"

namespace raft::hunt {

struct ShrinkOptions {
  std::uint64_t runs = 20'000;      // at most
  std::uint32_t threads = 1;        // the result does not depend on them
  std::function<bool()> stop = {};  // called regularly; true: return the shortest so far
  // Plays a candidate from its start, for servers that are not ours. Absent: hunt::run().
  std::function<RunOutcome(const Scenario&)> run = {};
};

struct Shrunk {
  Scenario scenario;  // has a finding of the same kind
  Finding finding;    // what it finds
  std::uint64_t runs = 0;
};

// Requires that run(scenario) has a finding of this kind. Each step must have a time and one
// action, and no conditions, as generate() makes them.
Shrunk shrink(const Scenario& scenario, const Finding& finding, const ShrinkOptions& options = {});

// The scenario with a title and a text about its finding and its origin.
Scenario described(const Shrunk& shrunk, std::uint64_t seed, std::size_t stepsBefore);

}  // namespace raft::hunt
