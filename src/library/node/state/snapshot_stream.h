// Saves the replicated state to a snapshot file, and loads it. Both take long, and run on a worker.
#pragma once
#include <cstdint>
#include <functional>
#include <string>

#include "machine/replicated.h"
#include "wal/folder.h"
#include "wal/snapshot_file.h"

namespace raft::node {

enum class SnapshotPart : std::uint8_t { All, Header };

// Returns the size of the snapshot. `copy`, unless null, gets its bytes if these are at most
// machine::maxTriedBytes, and is otherwise empty.
wal::Result<std::uint64_t> saveSnapshot(wal::Folder& folder, Index index, std::uint32_t blockBytes,
                                        const machine::Machine::Frozen& save,
                                        std::string* copy = nullptr);
// Loads the state, and returns the size. A store needs recordLoad() first. An error has a path,
// unless the state machine refuses the bytes.
wal::Result<std::uint64_t> readSnapshot(wal::Folder& folder, Index index,
                                        machine::ReplicatedState& state,
                                        SnapshotPart part = SnapshotPart::All);
// Checks all blocks, and then gives their bytes to `load`. Returns what that returns. A
// BrokenContract becomes an error.
wal::Result<bool> loadBlocks(wal::BlockReader& reader,
                             const std::function<bool(SnapshotSource&)>& load);

}  // namespace raft::node
