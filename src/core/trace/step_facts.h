// The facts of one step, with their reasons, in the best order for readers. Internal to the
// narrator.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "trace/fact.h"
#include "trace/notation.h"
#include "trace/observer.h"
#include "trace/phrase.h"

namespace raft::trace {

// The narrator's memory of a server between its steps.
struct Remembered {
  Term term = {};
  std::optional<ServerId> votedFor = {};
  RoleName role = RoleName::Follower;
  Configuration configuration = {};
  std::optional<Time> timerSet = {};  // the time when its election timer was set
  Index heldBack = 0;                 // the last CommitHeldBack of this leadership
  // By peer, if the leader holds back entries that the peer lacks: the nextIndex that it probes, or
  // 0 because too much is in flight.
  std::vector<std::optional<Index>> held = {};
  ServerSet suspects = {};     // of its last hint, until it has a leader again
  bool isCutShort = false;     // a hint has shortened its present election timeout
  Time electionDeadline = {};  // of a follower

  void remember(Time now, const ElectionTimerSet& timer);
  // The state of a server after its start or a step.
  void remember(const Server& server);
};

// `before` is the memory from before the step; this updates it. Requires that the step's effects
// have facts (Effects::listening). Leaves Fact::step at 0, and reasons empty if `reasons` is false.
std::vector<Fact> factsOf(const Step& step, const Names& names, Remembered& before,
                          bool reasons = true);

// The data for reasons beside the fact. A step may change a server's term and configuration more
// than once; these are the ones at the time of the fact.
struct Circumstances {
  const Step& step;
  const Names& names;
  Term term;
  Configuration configuration;
  std::optional<CatchUpGivenUp> givenUp = {};
  ServerSet suspects = {};  // these two as in Remembered, before the step
  bool isCutShort = false;
};

// The reason: "C has already voted for B in term 2 (§5.2)". Empty if the fact needs none. With
// `many`, it is said of several servers: "they have already voted for B in term 2 (§5.2)".
Phrase::Cited reasonFor(const What& what, const Circumstances& at, bool many = false);

}  // namespace raft::trace
