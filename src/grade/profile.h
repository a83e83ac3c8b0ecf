// What the grader learns of a program before its tests.
#pragma once
#include <optional>
#include <string>

#include "grade/grade.h"
#include "grade/trial.h"

namespace raft::grade {

struct Profile {
  Traits traits = {};
  bool tellsState = false;
  bool tellsRoles = false;
  bool runsDiffer = false;  // with one seed
  std::string flaw = {};    // why its messages are not the paper's, although it says so
  // The run in which it failed to speak the protocol. Then the members above may not be set.
  std::optional<Played> trouble = {};

  int level() const { return traits.paperMessages && flaw.empty() ? 3 : tellsState ? 2 : 1; }
};

// Starts the program to read its `ready`, and plays one short run twice. `test` names these runs.
Profile profileOf(Program& program, const Options& options, const std::string& test);

// A run without steps. Its links take 2 to 5 ms, by the seed.
Script scriptFor(const std::string& test, bool challenge, std::uint32_t servers, std::uint64_t seed,
                 const Traits& traits);

}  // namespace raft::grade
