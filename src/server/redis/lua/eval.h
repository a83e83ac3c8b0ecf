// A script that only reads needs no entry of the log.
#pragma once
#include "redis/commands/command.h"

namespace raft::redis {

// For a command that runsScript(): whether the cache has its script, as one that was used lately,
// and whether no run at this member has needed the log.
bool scriptMayBeRead(const CommandSpec& command, Args args, const ScriptCache& scripts,
                     bool isInTransaction);
// Runs such a command. If the script writes or takes long, the request must go through the log.
void evalAsRead(const CommandSpec& command, const ReadCall& call);

}  // namespace raft::redis
