// Brings a new ReplicatedState up to what the disk has, for a start and a recovery alike.
#pragma once
#include <cstdint>

#include "machine/replicated.h"
#include "node/host.h"
#include "node/members/roster.h"
#include "node/state/store_copy.h"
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
  bool isRewritten = false;      // a sync has failed, and a load has done so
  bool isFirstState = false;     // the start must call saveFirstState()
};

// Who resumes.
struct Occasion {
  const Settings* start = nullptr;  // null in a recovery
  bool isNewFounder = false;
  DiskUsage disk = {};
  OnUncopied onUncopied = [](const std::string&) {};
};

// The mark of that entry at this member.
Mark markOf(const Roster& roster, Index index, Term term);

// Does with the store what judgeStore() says. If that keeps its state, only the sessions, the time,
// the version and the members are replayed. It commits nothing.
wal::Result<Resumed> resume(const Directory& directory, const Roster& roster, const Log& log,
                            const wal::EntryIndex& places, machine::ReplicatedState& state,
                            const Occasion& occasion);

// Applies the entries after `after`, up to `last`. Returns their bytes.
wal::Result<std::uint64_t> replay(wal::Folder& folder, const Log& log,
                                  const wal::EntryIndex& places, Index after, Index last,
                                  machine::ReplicatedState& state);

}  // namespace raft::node
