// The cluster's time, which a leader stamps on each entry.
//
// One clock must not decide it. Members tell each other their clocks, and the time is the latest
// that a majority's clocks have reached. It may be ahead of those all the same: a majority was
// wrong, or there is only one member. It then goes on by the monotonic clock, so that it never
// stands still, until a SetTime entry sets it back.
//
// With ServiceSettings::followsClocksFrom, a leader writes that entry by itself for a small lead.
// And if the clocks jump ahead, it holds the time until an AdvanceTime entry has told the machine
// so.
#pragma once
#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "node/alarms.h"
#include "node/links/links.h"
#include "node/state/applier.h"

namespace raft::node {

class ClusterClock {
 public:
  // The applier must not have begun.
  ClusterClock(Host& host, const Settings& settings, const Roster& roster, const Server& server,
               Links& links, Alarms& alarms, const Applier& applier);

  // Since 1970. It may be below the time of an entry that is not applied yet.
  Duration now() const;
  // The time of an applied entry, plus what has passed since. No wall clock moves it.
  Duration runningTime() const;
  // The time that a SetTime entry should set. That is now(), unless it is ahead of the clocks.
  Duration corrected() const;
  // For a leader that follows the clocks: whether all that it hears are a little behind the
  // cluster's time.
  bool mustSetBack() const;
  // Call it in each tick. Returns the entry that a leader must write, if any.
  std::optional<machine::AdvanceTime> takeDueAdvance();
  // Whether an entry that may set the time is not applied yet.
  bool isBeingSet() const { return applier_.lastApplied() < lastSetTime_; }

  // Returns the round trip, if the report shows it.
  std::optional<Duration> onReport(ServerId from, const ClockReport& report);
  // The server has started with its log.
  void onStart();
  // The log has got this entry in place of all from that index on.
  void onEntry(Index index, const Entry& entry);
  // A snapshot up to that entry will be loaded, which may include a SetTime entry.
  void maySetTimeAt(Index index) { lastSetTime_ = std::max(lastSetTime_, index); }
  // Call the first after each applied entry, and the second where the time may have fallen: after a
  // SetTime entry or a snapshot.
  void onApplied();
  void onSet();
  // Sends this member's clock to its peers, and judges all clocks, if that is due.
  void tick();

 private:
  // The last report of a peer. At its arrival, that clock was from `time` to `time + roundTrip`.
  struct PeerClock {
    Duration time = {};
    Duration roundTrip = {};
    Time sentAt = {};  // by the peer's monotonic clock
    Time receivedAt = {};
    Duration interval = {};  // between its recent reports
  };

  void takeAppliedTime();
  bool followsClocks() const;
  Duration withoutJump(Duration time) const;
  Duration ownClock() const;
  static Duration earliestOf(const PeerClock& peer, Time now);
  static Duration clockOf(const PeerClock& peer, Duration own, Time now);
  bool isRecent(const PeerClock& peer, Time now) const;
  Duration majorityClock() const;
  bool hasJustWoken();
  std::string whyWrong() const;
  std::string whyAhead() const;

  Host& host_;
  const Settings& settings_;
  const Roster& roster_;
  const Server& server_;
  Links& links_;
  Alarms& alarms_;
  const Applier& applier_;
  std::map<ServerId, PeerClock> peers_ = {};  // includes peers that are gone
  Duration anchor_;                           // the time of an applied entry
  Time anchoredAt_;                           // when that was applied
  Duration slept_;                            // by the machine, as of the last tick
  // The cluster's time less Host::bootTime(), without the jumps that no entry has told of. Nothing
  // before the first leader, since the time in which all members were down has really passed.
  std::optional<Duration> origin_ = {};
  std::optional<Time> advanceAt_ = {};  // if there is such a jump
  Time judgeFrom_ = {};
  Index lastSetTime_ = 0;
  Time nextReportAt_ = {};
};

}  // namespace raft::node
