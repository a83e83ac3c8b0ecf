// Reads the segments of a log, for Log::read().
#pragma once
#include <span>
#include <vector>

#include "wal/log.h"

namespace raft::wal {

// What the records of a log amount to.
struct Replayed {
  std::uint64_t windowBytes;  // older commands are evicted
  Persistent state = {};
  CommitHistory commits = {};
  EntryIndex index = {};
  std::vector<RecordPlace> lastRecords = {};  // of each segment
  RecordRange tail = {};                      // all records of the last one
  bool hasCompacted = false;                  // a snapshot follows the checkpoint
  std::uint64_t addedBytes = 0;               // since the last eviction
  bool keepsCompacted = false;                // such a snapshot only counts as a commit
};

// Returns the headers of the segments from the newest checkpoint on, in order. There may be none.
Result<std::vector<SegmentHeader>> readHeaders(Folder& folder, std::uint64_t identity);
// Requires that the first of the segments has a checkpoint. `log` gets all before an error.
Result<> replay(Folder& folder, std::span<const SegmentHeader> headers, ShortSegments shortSegments,
                Replayed& log);
std::unexpected<Error> missingLog(const Folder& folder);

}  // namespace raft::wal
