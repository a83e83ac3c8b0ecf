// The answers that sum up several events.
#pragma once
#include <optional>

#include "scenario/answers/evaluate.h"
#include "scenario/answers/witness.h"

namespace raft::scenario {

// The tally of the election that the question means. Nothing if no such election was lost.
std::optional<Explanation> lostElection(const Evidence& evidence, const Scene& scene);
// How often the question's command was applied, and why. Nothing if it never was.
std::optional<Explanation> applications(const Evidence& evidence, const Scene& scene);

inline void extend(explain::Answer& answer, const explain::Answer& more) {
  answer.insert(answer.end(), more.begin(), more.end());
}

}  // namespace raft::scenario
