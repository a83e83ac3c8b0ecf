// Two ways to visit fewer states, and their audits.
//
// Both rest on how a correct core behaves, so either could hide the very mistake that a search is
// for. The audits test these assumptions on each state of a server that the search meets.
#pragma once
#include <cstdint>
#include <optional>
#include <vector>

#include "explore/host.h"

namespace raft::explore {

struct Reductions {
  bool symmetry = true;  // states that differ only in the names of servers count as one
  bool dropping = true;  // a message that nobody will heed is lost at once
  bool operator==(const Reductions&) const = default;
};

// Whether the step has the same outcome under all names of the servers. A heartbeat need not: a
// leader's `round` rises for each peer, in the order of their ids.
bool isSymmetric(const Host& host, const Choice& choice, const Bounds& bounds);

// How far a server has come: its durable term, and in that candidate, leader or follower. In a
// correct core it never falls, not even by a crash.
using Stage = std::uint64_t;
Stage stageOf(const Host& host);

// A message is dropped when both its ends have reached these stages.
struct Expiry {
  Stage receiver = 0;  // the message cannot change it any more
  Stage sender = 0;    // the reply cannot change it any more
};
Expiry expiryOf(const Envelope& message, const Bounds& bounds);

// Delivers an expired message. Returns the replies, which need an audit in turn. Returns nothing if
// it changes the server, or if a reply outlives it.
std::optional<std::vector<Envelope>> auditExpired(Host receiver, const Envelope& message,
                                                  const Bounds& bounds);

}  // namespace raft::explore
