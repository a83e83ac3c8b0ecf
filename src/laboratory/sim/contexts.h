// What a simulated state machine learns of the world: times, seeds and versions.
#pragma once
#include <cstdint>
#include <string>

#include "machine/state_machine.h"
#include "raft/types.h"

namespace raft::sim {

// The contexts of a run's entries. Each follows from the run's seed and the entry's index alone. So
// all servers have the same, and neither entries nor snapshots need to hold them.
//
// A run lasts for seconds, and a lease may last for days. So the time has its own pace in each run:
// it advances in steps of a millisecond up to a day.
class Contexts {
 public:
  Contexts() = default;
  // The version rises to `known` at a drawn entry, in some runs by way of a version between.
  Contexts(std::uint64_t seed, MachineVersion known);

  // Requires an index above 0.
  Context of(Index index) const;
  // The version of a snapshot at this index, and of the next entry. As in the runtime, a snapshot
  // may have a version under which no command was applied yet.
  MachineVersion versionAfter(Index index) const {
    return index >= last_.after ? last_.version : index >= middle_.after ? middle_.version : first_;
  }
  MachineVersion known() const { return last_.version; }
  // "version 1 up to entry 12, then version 2"
  std::string versionsText() const;

 private:
  struct Rise {
    Index after = 0;
    MachineVersion version = 1;
  };

  std::uint64_t seed_ = 0;
  std::uint64_t step_ = 1000;         // in microseconds
  std::uint64_t entriesPerStep_ = 1;  // these have the same time
  MachineVersion first_ = 1;
  Rise middle_ = {};
  Rise last_ = {};
};

}  // namespace raft::sim
