// Of all failed runs, the one to show: what the author should learn first, nearest to its cause.
#pragma once
#include <cstdint>
#include <utility>
#include <vector>

#include "grade/grade.h"
#include "grade/trial.h"

namespace raft::grade {

class Failures {
 public:
  // Requires a run with a finding.
  void add(Played played);
  // Null if there is none.
  const Played* first() const;
  // Whether further tests are of no use: the paper builds on the challenge, and a program that
  // hangs would do so in each run.
  bool areFinal() const;

 private:
  struct Kind {
    Played played;  // the first
    std::uint64_t count = 1;
  };
  std::vector<Kind> kinds_;
};

// If the finding shows only a symptom, adds the usual cause in its test to the advice.
void addUsualCause(Failure& failure);

}  // namespace raft::grade
