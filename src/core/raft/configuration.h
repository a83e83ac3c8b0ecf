// The members of the cluster (thesis ch. 4), as a log entry stores them. A ServerSet converts to a
// Configuration of voters.
#pragma once
#include <optional>

#include "raft/command.h"
#include "raft/server_set.h"
#include "raft/types.h"

namespace raft {

// Its sets may overlap while it is joint: a voter that becomes a learner is in `voters` and in
// `learners`, and votes until the joint configuration is left.
struct Configuration {
  ServerSet voters = {};
  // Joint consensus (§4.3): elections and commits need a majority of `voters` (C_old) and one of
  // these (C_new). Empty: the configuration is not joint.
  ServerSet nextVoters = {};
  ServerSet learners = {};  // they receive entries and have no vote (§4.2.1)

  constexpr bool isJoint() const { return !nextVoters.empty(); }
  constexpr bool isVoter(ServerId server) const {
    return voters.contains(server) || nextVoters.contains(server);
  }
  constexpr bool contains(ServerId server) const {
    return isVoter(server) || learners.contains(server);
  }
  constexpr ServerSet allVoters() const { return voters | nextVoters; }  // of both halves
  // All servers that store the log, the leader included.
  constexpr ServerSet members() const { return voters | nextVoters | learners; }

  // Whether a log may contain it: it has voters, and no learner is a voter of the new half.
  constexpr bool isPossible() const {
    const ServerSet& last = isJoint() ? nextVoters : voters;
    return !voters.empty() && (last & learners).empty();
  }
  // Whether a cluster or a log may begin with it. Empty: a new server learns it from the log.
  constexpr bool mayBegin() const { return *this == Configuration{} || isPossible(); }

  bool operator==(const Configuration&) const = default;
};

constexpr ServerSet::operator Configuration() const { return {.voters = *this}; }

// A configuration as the command of a log entry, and back. Equal configurations have equal bytes.
// decode() returns nothing if encode() cannot have written the bytes, or isPossible() is false.
Command encode(const Configuration& configuration);
[[gnu::noinline]] std::optional<Configuration> decode(const Command& command);

}  // namespace raft
