// Brings a new ReplicatedState up to what the disk has, for a start and a recovery alike.
#pragma once
#include <cstdint>

#include "machine/replicated.h"
#include "node/directory/directory.h"
#include "node/host.h"
#include "node/members/roster.h"
#include "node/settings.h"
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
  bool isLoaded = false;         // the state comes from the snapshot
  bool isLoadUnsynced = false;   // the store has FileKind::StoreLoading
  bool restsOnSeed = false;      // see first_state.h
  bool isFirstState = false;     // the start must call saveFirstState()
};

// Who resumes.
struct Occasion {
  OptionNames names = {};
  bool isLoneFounder = false;  // of a cluster that has had no election
  DiskUsage disk = {};
};

// The mark of that entry at this member.
Mark markOf(const Roster& roster, Index index, Term term);

// Loads the snapshot, or keeps the store, or refuses it. If the store stays, only the sessions, the
// clients, the time, the version and the members are replayed. It commits nothing.
wal::Result<Resumed> resume(const Directory& directory, const Roster& roster, const Log& log,
                            const wal::EntryIndex& places, machine::ReplicatedState& state,
                            const Occasion& occasion);

// Applies the entries after `after`, up to `last`. Returns their bytes.
wal::Result<std::uint64_t> replay(wal::Folder& folder, const Log& log,
                                  const wal::EntryIndex& places, Index after, Index last,
                                  machine::ReplicatedState& state);

}  // namespace raft::node
