// Reads the log together with its retired segments.
#pragma once
#include <optional>
#include <span>
#include <vector>

#include "wal/log.h"

namespace raft::wal {

// A checkpoint, and the segments that continue it. The newest one is the log.
struct Generation {
  EntryId base;  // of the checkpoint's snapshot
  std::vector<SegmentHeader> segments;

  std::uint64_t firstSegment() const { return segments.front().number; }
};

// Returns the oldest first, and leaves out a segment that begins with damage. An earlier result as
// `known` saves reading its checkpoints again. With `needsLiveLog`, a failed read of a segment that
// is not retired is an error.
Result<std::vector<Generation>> listGenerations(Folder& folder, std::uint64_t identity,
                                                std::span<const Generation> known = {},
                                                bool needsLiveLog = false);
// Returns the newest one that may have the entry after `index`, or null.
const Generation* generationAfter(std::span<const Generation> generations, Index index);
// Generation::base, from its first segment.
Result<EntryId> readBase(Folder& folder, const SegmentHeader& checkpoint);
// Whether a retired generation has that entry; with the term 0, in any term. It reads the segments
// from the last one back to that entry's.
Result<bool> hasEntry(Folder& folder, const Generation& generation, EntryId entry);

struct GenerationLog {
  raft::Log log;  // with evicted commands, and with the entries that later snapshots include
  EntryIndex index;
  Index committed;  // later entries may be uncommitted
  std::optional<Error> stoppedAt;
};

// Reads the records before any damage. `commit` is an entry that the caller knows as committed.
Result<GenerationLog> readGeneration(Folder& folder, const Generation& generation, EntryId commit);

}  // namespace raft::wal
