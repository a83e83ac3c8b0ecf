// The states of a data directory from which its log, or a retired one, leads on.
#pragma once
#include <optional>
#include <span>
#include <vector>

#include "wal/generations.h"

namespace raft::node {

struct RestorePoint {
  Index snapshot = 0;         // 0: the empty state
  std::uint64_t segment = 0;  // the first one that it needs
  // The cluster's, of its last entry or else of the next. 0 if there is neither.
  Duration time = {};
};

// Returns the oldest first, and leaves out a snapshot that begins with damage. An earlier result as
// `known` saves reading its snapshots again.
wal::Result<std::vector<RestorePoint>> findRestorePoints(
    wal::Folder& folder, std::span<const wal::Generation> generations,
    std::span<const RestorePoint> known = {});

// The time that its leader has given it, or 0. Requires that it is not evicted.
Duration timeOfEntry(const Entry& entry);

}  // namespace raft::node
