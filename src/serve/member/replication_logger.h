// For --log-replication: logs the way of each write through a member, in the sentences of trace/.
#pragma once
#include <memory>

#include "runtime/options.h"

namespace raft::serve {

// It logs when the member appends, sends, commits and applies a write, but never what the write
// contains. Of writes that follow each other closely it logs only the first few, and a leader
// counts the rest. It also logs when the member has caught up after a restart. `next` gets each
// call first.
std::shared_ptr<StepListener> makeReplicationLogger(std::shared_ptr<StepListener> next);

}  // namespace raft::serve
