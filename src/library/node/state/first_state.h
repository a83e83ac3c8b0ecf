// Data that a store had before its log began. No entry has it, so new members need a snapshot.
#pragma once
#include "machine/replicated.h"
#include "node/directory/directory.h"
#include "node/members/roster.h"
#include "node/state/resume.h"
#include "wal/log.h"

namespace raft::node {

Mark firstMarkOf(const Roster& roster);
// Makes the data in a lone founder's store the first state of its cluster: the log begins with a
// snapshot. Requires that the member file is durable. After a crash, the next start repeats it.
wal::Result<Resumed> saveFirstState(const Directory& directory, const Settings& settings,
                                    const Roster& roster, wal::Log& log,
                                    machine::ReplicatedState& state);

// Whether a release up to 0.17.0 has begun this log on a store that may have had data, its seed,
// and no snapshot has that yet. The member must take one, and must send nobody its first entry.
bool restsOnSeed(const Directory& directory, const Log& log, const machine::Machine& machine);
// Whether the store has exactly the seed. Requires restsOnSeed().
bool isSeed(const Directory& directory, const machine::Machine& machine);

}  // namespace raft::node
