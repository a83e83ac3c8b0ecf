// Which retired segments and snapshots stay. The log removes or retires its live segments itself.
#pragma once
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "raft/types.h"
#include "wal/folder.h"

namespace raft::node {

// By default, all are needed. Storage, a start and a recovery each say what they can spare.
struct NeededFiles {
  std::uint64_t firstRetired = 0;  // for a follower, or as history
  std::vector<std::uint64_t> uselessSegments =
      {};                                    // retired segments that are damaged, or copied in full
  Index firstSnapshot = 0;                   // that the log on the disk or the history begins with
  Index lastSnapshot = UINT64_MAX;           // that the log may come to name
  std::vector<Index> uselessSnapshots = {};  // damaged, or larger than their part of the history
  std::vector<Index> beingSent = {};
  bool keepsUnfinished = true;  // a worker may be writing a snapshot

  bool operator==(const NeededFiles&) const = default;
};

// Null if the file stays.
const char* whyObsolete(std::string_view name, const NeededFiles& needed);
// Stops at the first error.
wal::Result<> removeObsolete(wal::Folder& folder, const NeededFiles& needed);
// The same for a caller that has listed the folder. `names` loses those that are removed.
wal::Result<> removeObsolete(wal::Folder& folder, const NeededFiles& needed,
                             std::vector<std::string>& names);

}  // namespace raft::node
