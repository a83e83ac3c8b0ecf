// Logs a member's elections and changes of role, in the sentences of trace/.
#pragma once
#include <memory>

#include "runtime/options.h"
#include "serve/member/log.h"
#include "trace/fact.h"
#include "trace/notation.h"

namespace raft::serve {

// The logger logs nothing for commands and heartbeats. While a member finds no majority, it logs
// each kind of attempt only once.
std::shared_ptr<StepListener> makeElectionLogger();

// "member 1", "member 2" and so on.
const trace::Names& memberNames();
// The fact as a line of the kind "role" or "election". Its sentence begins with the member's name.
LogEntry logEntryOf(const trace::Fact& fact);

}  // namespace raft::serve
