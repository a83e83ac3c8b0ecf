#include "node/compactor.h"

#include <algorithm>
#include <memory>

#include "node/limits.h"
#include "wal/snapshot_file.h"

namespace raft::node {

bool Compactor::shouldCompact(Index saved, const ServerSet& connected) {
  if (saved <= server_.log.baseIndex()) return false;
  if (const Leader* leader = server_.as<Leader>()) {
    const auto isBehind = [&](ServerId peer) {
      const Index match = leader->of(peer).matchIndex;
      return server_.log.baseIndex() <= match && match < saved;
    };
    const Time now = host_.now();
    compactAt_ = std::min(compactAt_, now + timeoutsUntilCompaction * settings_.electionTimeout);
    const ServerSet followers = server_.configuration.members() & connected;
    if (now < compactAt_ && !those(followers, isBehind).empty()) return false;
  }
  compactAt_ = Time::max();
  return true;
}

// The machine's worker removes the files, so that a removal cannot overtake a load.
void Compactor::removeOldSnapshots(Index durable) {
  Index oldest = durable;
  if (const Leader* leader = server_.as<Leader>()) {
    for (const SnapshotTransfer& transfer : leader->beyond.transfers) {
      oldest = std::min(oldest, transfer.snapshot.lastIncludedIndex);
    }
  }
  if (oldest <= removedBefore_) return;
  removedBefore_ = oldest;
  ++pendingRemovals_;
  const auto result = std::make_shared<wal::Result<>>();
  const auto then = [this, result] {
    --pendingRemovals_;
    if (*result) return;
    reportDiskFailure(host_, event::DiskFailed::Operation::RemoveSnapshot, result->error());
  };
  host_.run(
      Worker::Machine,
      [this, result, oldest] { *result = wal::removeSnapshotsBefore(folder_, oldest); }, then);
}

bool Compactor::isBeingSent(Index snapshot) const {
  const Leader* leader = server_.as<Leader>();
  return leader && std::ranges::any_of(leader->beyond.transfers, [&](const SnapshotTransfer& each) {
           return each.snapshot.lastIncludedIndex == snapshot;
         });
}

}  // namespace raft::node
