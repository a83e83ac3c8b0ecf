// Checks the times of a simulated run against the true time. A violation fails the timeline.
#pragma once
#include <set>

#include "machine/state_machine.h"
#include "node/simulator/timeline.h"
#include "raft/server.h"

namespace raft::node::simulator {

class TimeChecks {
 public:
  explicit TimeChecks(Timeline& timeline) : timeline_(timeline) {}

  // What a right wall clock shows.
  Duration trueTime() const { return 500'000h + timeline_.now().sinceOrigin(); }
  // That member has read a clock that is ahead. 0: it has no id yet.
  void clockIsAhead(ServerId member);
  // Call it after each step of a leader. A stamp may wait in a queue while the voters change.
  void led(const Server& leader);
  // No stamp is ahead of the true time, unless the clocks of a majority have been.
  void proposed(const Propose& propose, const Server& leader);
  // For each command, in order. The time falls only by a SetTime entry.
  void applied(const Context& context);
  // The time of the last command.
  Duration lastTime() const { return last_.time; }
  // A busy member reads its clock so much later than the present (SimulatedMember::beBusy()).
  void clockIsRead(Duration later) {
    latestReading_ = std::max(latestReading_, trueTime() + later);
  }
  // The time of the last entry that a leader has proposed.
  Duration lastStamp() const { return lastStamp_; }
  // The voters of the leader that has made the last step.
  ServerSet voters() const { return voters_; }

 private:
  void noteMisledMajority();

  Timeline& timeline_;
  ServerSet everAhead_ = {};
  ServerSet voters_ = {};
  bool hasMisledMajority_ = false;
  std::set<Index> setTimeEntries_ = {};
  Context last_ = {};
  Duration latestReading_ = {};
  Duration lastStamp_ = {};
};

}  // namespace raft::node::simulator
