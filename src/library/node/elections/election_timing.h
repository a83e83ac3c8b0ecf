// Lengthens the election timeout where disks or links are too slow for the configured one.
//
// An election takes a sync at the candidate, a round trip, and a sync at a voter. So members
// measure their round trips, and tell each other how long their syncs take. A disk may have become
// slow since, so the timer also waits for the member's own vote. If all that is not enough, each
// failed election doubles the timeout. Safety does not depend on any of it (§5.6).
#pragma once
#include <map>
#include <optional>

#include "node/links/links.h"
#include "node/recent_times.h"

namespace raft::node {

class ElectionTiming {
 public:
  ElectionTiming(const Settings& settings, Server& server, Links& links)
      : settings_(settings), server_(server), links_(links) {}

  void onRoundTrip(ServerId peer, Duration roundTrip);
  void onReport(ServerId from, const SyncReport& report);
  // Sets the server's timeouts for its next steps, and tells the peers of a changed `syncTime`.
  void tick(Time now, Duration syncTime);

  // Whether an idle leader should append an entry now, because only a write shows that a slow disk
  // among `members` has recovered. Requires a leader.
  bool takeDueProbe(Time now, const ServerSet& members);

  // Call it in each turn, before timerWaitsUntil().
  void turn(Time now);
  // The server must get no Timeout before this time.
  Time timerWaitsUntil() const { return server_.leader() ? Time{} : waitsUntil_; }

  // Nothing until that peer has answered on the present connection.
  std::optional<Duration> roundTripTo(ServerId peer) const;
  // The same, also from an earlier connection.
  std::optional<Duration> lastRoundTripTo(ServerId peer) const;
  // As that peer has reported it; 0 before its first report.
  Duration syncTimeOf(ServerId peer) const;

 private:
  struct Peer {
    std::optional<RecentTimes> roundTrips = {};
    std::optional<Duration> syncTime = {};  // until its first report
    LinkId measuredOn = 0;
    LinkId toldOn = 0;
    Duration toldSyncTime = {};
  };

  Duration timeForElection(Duration syncTime) const;
  bool isBeingPromoted(ServerId learner) const;
  bool isIsolatedLeader() const;
  void shortenTimer(Time now);
  void report(Duration syncTime);

  const Settings& settings_;
  Server& server_;
  Links& links_;
  std::map<ServerId, Peer> peers_ = {};
  Duration measured_ = {};                // the timeout without the backoff
  std::optional<Time> votingSince_ = {};  // while a term or a vote is being written
  Time waitsUntil_ = {};
  std::optional<Term> lastLedTerm_ = {};  // or the term at the start
  Duration syncTime_ = {};
  Time idleSince_ = {};
  Index lastIndex_ = 0;
};

}  // namespace raft::node
