// Makes a failed run short, and repeatable from a file.
#pragma once
#include "grade/grade.h"
#include "grade/trial.h"

namespace raft::grade {

// Requires a run with a finding.
const Finding& findingIn(const Played& played);

// Whether the program has done the same in both runs. Its own output may differ.
bool areAlike(const Record& one, const Record& other);

// The run, shrunk with the hunter's shrinker, and the file that gives it again. If the program is
// not `repeatable`, or turns out not to be, the run as it is, without a file.
Failure failureOf(Program& program, const Traits& traits, const Played& played, bool repeatable,
                  const Options& options);

}  // namespace raft::grade
