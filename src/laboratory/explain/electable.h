// Who could win an election in a new term, and by whose votes (§5.4.1).
#pragma once
#include "explain/why.h"

namespace raft::explain {

struct Prospects {
  ServerSet winners;  // those of the candidates that could be elected
  Answer answer;      // a paragraph for each candidate, then the rule
};
// Judges by logs, links and configurations. Timers and the votes of past terms do not count.
Prospects prospectsOf(const View& view, const ServerSet& candidates);

}  // namespace raft::explain
