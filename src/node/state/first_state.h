// Makes the data in a founder's store the first state of its cluster.
//
// No entry has that data. So the log begins with a snapshot, and each later member fetches one.
#pragma once
#include <cstdint>

#include "machine/replicated.h"
#include "node/members/roster.h"
#include "node/state/resume.h"
#include "wal/log.h"

namespace raft::node {

// Whether this start must call saveFirstState() in place of resume(). Refuses a store whose data
// the log would be applied to, unless that may be the seed of all members (founder_check.h).
// Several founders get a cluster id that depends on their data, so that
// those with different stores never meet. It writes nothing.
wal::Result<bool> bringsFirstState(wal::Folder& folder, const Settings& settings,
                                   const Persistent& stored, const machine::ReplicatedState& state,
                                   Roster& roster);

// Call it in each start whose log has no snapshot, before any commit. Keeps a copy of what the
// store may have and the cluster lacks, and records how the store began.
wal::Result<> adoptStore(wal::Folder& folder, const machine::ReplicatedState& state,
                         bool isFirstState);

// Requires that the member file is durable. After a crash, the next start repeats it.
wal::Result<Resumed> saveFirstState(wal::Folder& folder, const Settings& settings,
                                    const Roster& roster, wal::Log& log,
                                    machine::ReplicatedState& state);

// Whether that founder has written nothing since, and so is as new as one with an empty log.
bool hasOnlyFirstState(const Roster& roster, const Log& log);

}  // namespace raft::node
