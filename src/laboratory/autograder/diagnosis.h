// Explains a violation of liveness: what the cluster did instead of electing a leader or applying a
// command. A sentence says what the run shows, and its advice is the rule that this departs from.
// Neither guesses what the code looks like.
#pragma once
#include <cstdint>
#include <optional>

#include "autograder/stall.h"

namespace raft::autograder {

// For a group that has elected no leader, or has kept none.
Finding whyNoLeader(const Stall& stall);
// For a group in which some server has applied no command with a higher id than `earlier`.
Finding whyNoProgress(const Stall& stall, std::uint64_t earlier);

// For servers that answer each other without end. `last` is one of these messages.
Finding whyEndless(const Cluster& cluster, const Message& last);

// The parts of these. Each returns nothing unless the run shows a cause.

// Timers and messages, which need no reported state.
std::optional<Finding> whyNoExchange(const Stall& stall);
// A server that refuses a candidate whose log is at least as up to date. Breaks the rule `broken`.
std::optional<Finding> whyRefused(const Stall& stall, const Rule& broken);
// A follower that lacks entries, if snapshots take part in that.
std::optional<Advice> adviceOnSnapshot(const Stall& stall, ServerId follower, ServerId leader);

// "n1 sent a heartbeat at 812 ms as a follower in term 3.", for one of strayHeartbeatsIn().
std::string strayHeartbeatText(const Record& record, const Seen& stray);
inline constexpr const char* onlyLeadersSend =
    "Only a leader sends heartbeats and entries, and it stops when it steps down.";

}  // namespace raft::autograder
