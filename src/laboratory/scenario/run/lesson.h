// Judges a learner's version of a lesson of the course, for the lab and for `raftlab lab --check`.
//
// It plays the learner's added steps in the original, so no change of the task has an effect.
#pragma once
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "scenario/language/scenario.h"
#include "scenario/run/run.h"

namespace raft::scenario {

struct Verdict {
  std::optional<Time> solved = {};
  std::string objection = {};  // the rule that the file breaks; empty if it only misses the goal
};

class Attempt {
 public:
  // `text` is the lesson's. Fails with the rule that `version` breaks, if that needs no run.
  static std::expected<Attempt, std::string> of(const Scenario& lesson, std::string_view text,
                                                const Scenario& version);

  // Play it to its end, and pass it to verdictOf(). The attempt must outlive it.
  Run run() const;
  Verdict verdictOf(const Run& run) const;
  // The time of the first added step. Absent: there is none.
  std::optional<Time> start() const { return start_; }

 private:
  Scenario merged_ = {};
  std::vector<Step> lacking_ = {};  // a step of the lesson, once for each missing action
  std::optional<Time> start_ = {};
};

}  // namespace raft::scenario
