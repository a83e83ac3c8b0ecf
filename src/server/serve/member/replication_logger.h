// For --log-replication: logs the way of each write through a member, in the sentences of trace/.
#pragma once
#include <memory>

#include "runtime/options.h"

namespace raft::serve {

// Logs when the member appends, sends, commits and applies a write, but never what the write
// contains. Only the first few writes of a burst are logged, and a leader counts the rest. Also
// logs when the member has caught up after a restart. `next` gets each call first.
std::shared_ptr<StepListener> makeReplicationLogger(std::shared_ptr<StepListener> next);

}  // namespace raft::serve
