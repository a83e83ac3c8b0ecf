// Chooses the failed run to show: the most basic mistake, and a cause rather than a symptom.
#pragma once
#include <cstdint>
#include <utility>
#include <vector>

#include "autograder/grade.h"
#include "autograder/trial.h"

namespace raft::autograder {

class Failures {
 public:
  // Requires a run with a finding.
  void add(TrialResult played);
  // The run to show. Null if there is none.
  const TrialResult* first() const;
  // Whether further tests are useless: the paper's tests build on the challenge, and a program that
  // hangs would hang in each run. Endless exchanges take almost as long.
  bool shouldStopGrading() const;

 private:
  // The runs that broke the same rule and have the same rank.
  struct Group {
    TrialResult played;  // the first
    std::uint64_t count = 1;
  };
  std::vector<Group> groups_;
  std::uint64_t endlessRuns_ = 0;
};

// If heartbeats of a server that does not lead have caused the finding, says so in it.
void addStrayHeartbeats(Failure& failure);

}  // namespace raft::autograder
