// Finds out whether a load() has worked whose result may also be an error code.
#pragma once
#include <functional>

#include "machine/machine.h"
#include "wal/block_reader.h"

namespace raft::node {

// The calls of a machine in memory, or of the ReplicatedState around it.
struct LoadCalls {
  machine::Machine::Frozen save;
  std::function<bool(SnapshotSource&)> load;
  std::function<void()> dropState;
  // Whether no command has gone into the loaded bytes.
  std::function<bool()> isUntouched = [] { return false; };
};

// Call it after `load` has accepted `source`, which had the bytes of `reader`. It may load them
// again. After an error, the machine has any state.
wal::Result<bool> hasLoadWorked(const SnapshotSource& source, wal::BlockReader& reader,
                                const LoadCalls& calls);

}  // namespace raft::node
