// Random scenarios, one for each seed.
//
// They use swarm testing (Groce et al., 2012): each scenario first chooses a few kinds of faults,
// their frequency, the features, the size of the cluster and the clients. Some faults hide the
// effects of others, so a run with all of them would find less.
#pragma once
#include <cstdint>

#include "scenario/language/scenario.h"

namespace raft::hunt {

using scenario::Scenario;

// A scenario has two phases. In the first one there are faults. In the second one all is repaired,
// and the cluster must make progress (properties/progress.h). In some scenarios, one server keeps a
// handicap, or this phase lasts until progress is due. Each step has a time and one action. Equal
// seeds give equal scenarios, with every compiler.
Scenario generate(std::uint64_t seed);

// The scenario with your own rules and commands of theirs. Null: the scenario unchanged.
Scenario under(const sim::Rules* rules, Scenario scenario);

}  // namespace raft::hunt
