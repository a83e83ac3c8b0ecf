// Lease reads (thesis §6.4.1): a follower's promise to elect nobody, and the leader's lease.
//
// The leader asks at each tick, and a follower answers how long its promise lasts. While a majority
// is bound, no later term has a leader, so a read needs no round of heartbeats. These packets are
// apart from Raft's, so repeated messages and adapted timeouts have no effect on them.
//
// The member file has the length of the promises, so each start waits them out, whatever its
// settings are.
#pragma once
#include <cstdint>
#include <map>

#include "node/links/links.h"
#include "node/node.h"

namespace raft::node {

class Lease {
 public:
  // A start must call it, and store the roster, before it creates a Lease.
  static void recordPromises(const Settings& settings, Roster& roster);

  Lease(Host& host, const Settings& settings, Roster& roster, const Server& server, Links& links);

  void tick();
  void receive(ServerId from, const LeaseRequest& request);
  void receive(ServerId from, const LeaseGrant& grant);

  // The server must get no Timeout before this time. The hint of a crash waits, too, so that the
  // followers still take turns afterwards.
  Time promisedUntil() const { return server_.is<Follower>() ? promisedUntil_ : Time{}; }
  // Whether the server must not get this message. A candidate repeats its requests.
  bool forbids(const Message& message) const;

  // Whether this member leads, and no member has a higher commit index at this moment.
  bool isHeld() const;
  // Whether the commit index is a read index for all reads that have arrived. It counts the answer.
  bool confirmRead();
  // For a read that must not trust the clocks: the lease confirms none until that callback runs.
  Callback<> bypassUntil(Callback<> done);
  void describe(Status& status) const;

 private:
  struct Grant {
    Term term;
    Time until;  // by Host::bootTime()
  };

  Host& host_;
  const Settings& settings_;
  Roster& roster_;
  const Server& server_;
  Links& links_;
  const Time inheritedUntil_;  // the promises of earlier processes are over by then
  Time promisedUntil_;
  std::map<ServerId, Grant> grants_ = {};
  std::uint64_t bypasses_ = 0;
  std::uint64_t readsByLease_ = 0;
  std::uint64_t readsByQuorum_ = 0;
};

}  // namespace raft::node
