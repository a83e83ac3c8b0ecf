// Snapshots, which replace the beginning of a log (§7, thesis chapter 5).
//
// The host saves and restores the bytes of its state machine. The core adds their place in the log,
// and sends snapshots to followers (install_snapshot.cpp).
#pragma once
#include <vector>

#include "raft/command.h"
#include "raft/configuration.h"
#include "raft/types.h"

namespace raft {

// The snapshot replaces all entries up through the last included one (Figure 13).
struct Snapshot {
  Index lastIncludedIndex = 0;  // 0: there is none
  Term lastIncludedTerm = 0;
  Configuration configuration = {};  // the latest as of lastIncludedIndex (thesis §5.1)
  Command data = {};  // the state machine as of lastIncludedIndex; shared, never copied

  bool exists() const { return lastIncludedIndex != Index{0}; }
};

// A snapshot that a leader is sending to a follower. The leader completes it even if it has taken a
// newer one since. Otherwise, a follower with a slow link would start again and again. Only at the
// follower's first response, once, a newer snapshot may replace it.
struct SnapshotTransfer {
  ServerId to;
  Snapshot snapshot;
  std::uint64_t offset = 0;  // the follower has this many bytes; the chunk in flight begins there
  bool renewed = false;      // a newer snapshot took the place of the one that it began with
};

// The chunks of a snapshot that have arrived, in order, all from one leader: another leader's
// snapshot of the same entries may have other bytes.
struct PartialSnapshot {
  Index lastIncludedIndex;
  Term lastIncludedTerm;
  std::vector<Command> chunks = {};
  std::uint64_t size = 0;  // of the chunks, in bytes
};

}  // namespace raft
