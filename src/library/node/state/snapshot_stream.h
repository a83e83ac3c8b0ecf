// Saves the replicated state to a snapshot file, and loads it. Both take long, and run on a worker.
#pragma once
#include <cstdint>
#include <functional>

#include "machine/replicated.h"
#include "wal/folder.h"
#include "wal/snapshot_file.h"

namespace raft::node {

enum class IfEmpty : std::uint8_t { Save, Discard };
enum class SnapshotPart : std::uint8_t { All, Header };

// A hash of the bytes that ignores their order, which may differ between saves of one state.
class ByteSum final : public SnapshotSink {
 public:
  void write(std::string_view bytes) override;
  std::uint64_t value = 0;
};

// Why a ReplicatedState that isDoubtful is not saved.
wal::Error doubtfulLoad();

// These two return the size of the snapshot. It is 0 if that is discarded, because the machine
// has saved no bytes. `hasMachinesBytes`, unless null, learns whether it has.
wal::Result<std::uint64_t> saveSnapshot(wal::Folder& folder, Index index, std::uint32_t blockBytes,
                                        const machine::Machine::Frozen& save,
                                        IfEmpty ifEmpty = IfEmpty::Save,
                                        bool* hasMachinesBytes = nullptr);
// Loads the state. An error has a path, unless the state machine refuses the bytes.
wal::Result<std::uint64_t> readSnapshot(wal::Folder& folder, Index index,
                                        machine::ReplicatedState& state,
                                        SnapshotPart part = SnapshotPart::All);
// Checks all blocks, and then gives their bytes to `load`. Returns what that returns.
wal::Result<bool> loadBlocks(wal::BlockReader& reader,
                             const std::function<bool(SnapshotSource&)>& load);

}  // namespace raft::node
