// Decides when the log is compacted, and removes the snapshot files that nobody needs.
#pragma once
#include <cstdint>

#include "node/host.h"
#include "node/settings.h"
#include "wal/folder.h"

namespace raft::node {

class Compactor {
 public:
  Compactor(Host& host, wal::Folder& folder, const Settings& settings, const Server& server)
      : host_(host), folder_(folder), settings_(settings), server_(server) {}

  // Whether to compact the log up to the snapshot `saved` now. A leader waits a while for connected
  // followers that lag a little, because they would need the whole snapshot.
  bool shouldCompact(Index saved, const ServerSet& connected);
  // `durable` is the snapshot that the log on the disk names. Removes the older files, except those
  // that a follower is fetching.
  void removeOldSnapshots(Index durable);
  bool isRemoving() const { return pendingRemovals_ != 0; }
  // Whether a follower is fetching that snapshot from this member.
  bool isBeingSent(Index snapshot) const;

 private:
  Host& host_;
  wal::Folder& folder_;
  const Settings& settings_;
  const Server& server_;
  Time compactAt_ = Time::max();  // even if followers still lag
  Index removedBefore_ = 0;
  std::uint32_t pendingRemovals_ = 0;
};

}  // namespace raft::node
