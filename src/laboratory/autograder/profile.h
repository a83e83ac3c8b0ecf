// Probes a program before its tests: what it reports, and whether it is deterministic.
#pragma once
#include <optional>
#include <string>

#include "autograder/grade.h"
#include "autograder/trial.h"

namespace raft::autograder {

struct Profile {
  Traits traits = {};  // for the tests of Raft, which have no clerks
  Parts announced = {};
  bool reportsState = false;
  bool reportsRoles = false;
  bool runsDiffer = false;       // two runs of one seed gave different output
  std::string formatError = {};  // why its messages are not the paper's, although `ready` says so
  // The run in which its process failed, or a start of a program that reads the real clock. Then
  // the members above may not be set.
  std::optional<TrialResult> processError = {};

  int level() const {
    return traits.paperMessages && formatError.empty() ? 3 : reportsState ? 2 : 1;
  }
};

// Starts the program to read its `ready`, and plays one short run twice. They get this `name`.
// If they differ or end in silence, tries whether it reads the real clock.
Profile profileOf(Program& program, const Options& options, const std::string& name);

// A run without steps. Its links take 2 to 5 ms, by the seed.
Script scriptFor(const std::string& test, bool challenge, std::uint32_t servers, std::uint64_t seed,
                 const Traits& traits);

}  // namespace raft::autograder
