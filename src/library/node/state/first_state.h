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

Mark firstMarkOf(const Roster& roster);
bool maySaveBytes(const machine::ReplicatedState& state);
// The id of a cluster whose several founders bring data. Those with different stores never meet.
std::uint64_t clusterWithData(const Settings& settings, const machine::ReplicatedState& state);

// Call it in each start whose log has no snapshot, before any commit. Keeps a copy of what the
// store may have and the cluster lacks, and records how the store began.
wal::Result<> adoptStore(Directory& directory, const machine::ReplicatedState& state,
                         bool isFirstState, const OnUncopied& onUncopied);

// Requires that the member file is durable. After a crash, the next start repeats it.
wal::Result<Resumed> saveFirstState(const Directory& directory, const Settings& settings,
                                    const Roster& roster, wal::Log& log,
                                    machine::ReplicatedState& state);

// Whether that founder has written nothing since, and so is as new as one with an empty log.
bool hasOnlyFirstState(const Roster& roster, const Log& log);

}  // namespace raft::node
