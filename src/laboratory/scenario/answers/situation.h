// Explains the present state of a cluster, back to the faults that have caused it. This answers a
// bare `why`, and a question about the state that is no condition.
#pragma once
#include "scenario/answers/evaluate.h"

namespace raft::scenario {

// All of these require a scene with a witness.

// Describes the command and the servers that the question names, with their role, term, vote, log
// and commit index. If it names none, describes whatever is unusual.
Explanation situationOf(const Occurred& asked, const Scene& scene);
// What situationOf() describes: "SetX=1 and A", or "the cluster".
std::string subjectOfSituation(const Occurred& asked, const Scene& scene);
// Adds how the cluster came to the state that `out` explains.
void addPast(const Condition& state, const Occurred& asked, const Scene& scene, Explanation& out);
// Adds what became of the command that the question names, and the recent elections that its
// servers lost or missed. Requires that the witness was given the question.
void addSequel(const Occurred& asked, const Scene& scene, Explanation& out);
// Adds what hinders the cluster now, unless `out` has told it.
void addFaultsInForce(const Scene& scene, Explanation& out);

}  // namespace raft::scenario
