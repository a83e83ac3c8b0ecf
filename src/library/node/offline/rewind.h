// Point-in-time recovery: builds an earlier state from a data directory, which it only reads.
#pragma once
#include <functional>
#include <optional>

#include "machine/machine.h"
#include "node/members/stored.h"
#include "wal/folder.h"

namespace raft::node {

// By default, the end of the log.
struct RewindTarget {
  std::optional<Index> index = {};  // the last entry to apply
  Duration time = Duration::max();  // the cluster's; later entries are left out
};

struct Rewound {
  RosterFile member;
  Index last = 0;       // that the state includes
  Duration time = {};   // of that entry
  Index committed = 0;  // later entries may be uncommitted
  Index logEnd = 0;
};

// Gives the state at the target to `machine`, which must be new and keep its state in memory. It
// fails if the directory lacks an entry up to there, and may fail if a running member removes a
// file meanwhile. `onApplied` gets the index of each entry.
wal::Result<Rewound> rewind(
    wal::Folder& folder, machine::Machine& machine, const RewindTarget& target,
    const std::function<void(Index)>& onApplied = [](Index) {});

}  // namespace raft::node
