// Logs a member's elections and changes of role, in the sentences of trace/.
#pragma once
#include <memory>

#include "runtime/options.h"

namespace raft::serve {

// It logs nothing for commands and heartbeats. While a member finds no majority, it logs each kind
// of attempt only once.
std::shared_ptr<StepListener> makeElectionLogger();

}  // namespace raft::serve
