// Decides when the log is compacted, and keeps what followers still need.
#pragma once
#include <cstdint>
#include <map>
#include <vector>

#include "node/host.h"
#include "node/settings.h"

namespace raft::node {

class Compactor {
 public:
  Compactor(Host& host, const Settings& settings, Server& server)
      : host_(host), settings_(settings), server_(server) {}

  // Call it before shouldCompact(). `bytes` is the size of the newest snapshot, saved or loaded.
  void noteSnapshot(Index saved, std::uint64_t bytes);
  // For the setting of that name (raft/backlog.cpp). It grows with the snapshots that are sent.
  std::uint64_t maxBacklogBytes(bool isOnDisk) const;
  // Whether to compact the log up to the snapshot `saved` now. A leader waits a while for connected
  // followers that lag a little, because they would need the whole snapshot.
  // If it returns true, it has kept the last of those entries, and the caller must compact.
  bool shouldCompact(Index saved, const ServerSet& connected, bool hasSpareRoom);
  // Call it after each step. A leader gets the kept entries as its backlog, so that a member that
  // was down for a moment needs no snapshot.
  void lendTail();
  // The first evicted entry that it keeps from before the snapshot, or 0.
  Index firstEvicted() const;
  // Gives up the kept entries if one up to `last` is evicted. Followers then need the snapshot.
  void dropIfEvictedUpTo(Index last);
  // Whether this member leads, and one of these followers lacks a compacted entry.
  bool isAnyBehind(const ServerSet& followers) const;
  // Keeps nothing more for a follower that is absent, and needs a snapshot anyway or has been
  // silent for long. The newest snapshot serves it as well, unless it has begun to fetch another.
  void giveUpAbsent(const ServerSet& connected);
  // The server itself shortens its backlog only at the next compaction.
  void dropUnusedBacklog(const ServerSet& connected);
  // The snapshot for a follower that cannot read this compacted entry. It stays the same, and its
  // file stays, for as long as the follower asks.
  const Snapshot& offerTo(ServerId follower, Index entry);
  void forgetOffersOf(Index snapshot);
  // A follower is fetching a snapshot.
  void onBlockRequest();
  // How long a follower that needs a snapshot may be silent, before the backlog is dropped.
  Duration patience() const;
  void expireOffers();
  std::vector<Index> snapshotsBeingSent() const;
  // Whether a follower is fetching that snapshot from this member.
  bool isBeingSent(Index snapshot) const;

 private:
  struct Offer {
    Snapshot snapshot = {};
    Time until = {};
  };

  bool shouldWaitFor(const Leader& leader, ServerId follower, Index saved) const;
  const Backlog& kept() const;
  void keepTail(Index saved);

  Host& host_;
  const Settings& settings_;
  Server& server_;
  Time patientUntil_ = {};
  Time compactAt_ = Time::max();            // even if followers still lag
  std::uint64_t largestSnapshotBytes_ = 0;  // among those from which a follower may be catching up
  std::uint64_t snapshotBytes_ = 0;
  Backlog tail_ = {};  // in each role, since any voter may lead next
  std::map<ServerId, Offer> offers_ = {};
};

}  // namespace raft::node
