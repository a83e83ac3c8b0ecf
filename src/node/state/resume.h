// Brings a new ReplicatedState up to what the disk has, for a start and a recovery alike.
#pragma once
#include <cstdint>

#include "machine/replicated.h"
#include "node/members/roster.h"
#include "raft/log.h"
#include "wal/entry_index.h"
#include "wal/folder.h"

namespace raft::node {

struct Resumed {
  Mark applied = {};  // the last entry in the state; it is committed
  std::uint64_t snapshotBytes = 0;
  std::uint64_t logBytes = 0;    // the size of the entries from the snapshot to `applied`
  bool isSnapshotWhole = false;  // false for a bare header
  bool isStoreInDoubt = false;   // a sync has failed, and no load has written the store anew
};

// The mark of that entry at this member.
Mark markOf(const Roster& roster, Index index, Term term);

// Loads the log's snapshot. A machine that has stored that much or more keeps its state, and only
// the sessions, the time, the version and the members are replayed. Refuses a store that does not
// fit the log, or that guardStore() refuses. It commits nothing.
wal::Result<Resumed> resume(wal::Folder& folder, const Roster& roster, const Log& log,
                            const wal::EntryIndex& places, machine::ReplicatedState& state);

// Applies the entries after `after`, up to `last`. Returns their bytes.
wal::Result<std::uint64_t> replay(wal::Folder& folder, const Log& log,
                                  const wal::EntryIndex& places, Index after, Index last,
                                  machine::ReplicatedState& state);

}  // namespace raft::node
