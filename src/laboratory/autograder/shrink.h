// Shrinks a failed run, and turns it into a file that reproduces it.
#pragma once
#include "autograder/grade.h"
#include "autograder/trial.h"

namespace raft::autograder {

// Requires a run with a finding.
const Finding& findingIn(const TrialResult& played);

// Whether the program wrote the same protocol lines in both runs. Debug output may differ.
bool haveSameOutput(const Record& one, const Record& other);

// Shrinks the run with hunt::shrink(), and adds the file that reproduces it. If the program is not
// `repeatable`, or turns out not to be, returns the run unchanged and without a file.
Failure shrinkFailure(Program& program, const Traits& traits, const TrialResult& played,
                      bool repeatable, const Options& options);

}  // namespace raft::autograder
