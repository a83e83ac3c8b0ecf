// What a group of servers did while it elected no leader or applied no command. These are facts of
// the record. diagnosis.h draws conclusions from them.
#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "autograder/cluster.h"

namespace raft::autograder {

// A connected majority that had a good network from `begin` to now.
struct Stall {
  const Cluster& cluster;
  ServerSet group;
  Time begin;
  Time now;

  const Record& record() const { return cluster.record(); }
  Duration span() const { return now - begin; }
  ServerSet inRole(RoleName role) const {
    return those(group, [&](ServerId id) { return cluster.state(id).role == role; });
  }
};

// A step, with what a diagnosis asks about it. It points into the record.
struct Seen {
  Time time;
  const Step* step = nullptr;
  ServerId server = 0;
  ServerId sender = 0;            // 0: the step received no message
  const Step* sending = nullptr;  // the step that sent this message
  const Rpc* rpc = nullptr;       // this message, if it has the paper's form
  ServerSet receivers = {};       // the servers to which the step sent messages

  const ReportedState& before() const { return step->before; }
  const ReportedState& after() const { return step->after; }
  std::uint64_t term() const { return step->after.term.value_or(0); }
};
using Steps = std::vector<Seen>;

// The steps of `servers` from `begin` on, in order.
Steps stepsOf(const Record& record, const ServerSet& servers, Time begin = {});
inline Steps stepsOf(const Stall& stall) {
  return stepsOf(stall.record(), stall.group, stall.begin);
}

// The steps for which `holds` is true.
Steps where(const Steps& steps, auto holds) {
  Steps out;
  for (const Seen& each : steps) {
    if (holds(each)) out.push_back(each);
  }
  return out;
}

// Whether the state shows that the server starts an election in this step.
bool startsElection(const Step& step);

// The steps that start an election. Of a program without roles: those in which a server is woken,
// and sends to all others something else than the last time.
Steps electionsIn(const Record& record, const Steps& steps);

// Whether each server of the group has just started a hundred elections, too quickly for a vote to
// return. To wait longer would only cost real time.
bool electsInHaste(const Stall& stall);

// The steps in which a server sends heartbeats or entries, although it says that it does not lead.
Steps strayHeartbeatsIn(const Record& record);

}  // namespace raft::autograder
