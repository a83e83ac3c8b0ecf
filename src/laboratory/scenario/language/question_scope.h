// What a question is about, if not an event or a condition: Raft in general, the present state, or
// a possible election.
#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "scenario/language/condition.h"

namespace raft::scenario {

// Whether it can only be about the run: it names a server, an entry or a time, or asks "did".
bool isParticular(const Occurred& asked);
// Whether it speaks of Raft, or of "a leader" and the like.
bool isGeneral(const Occurred& asked);
// Whether the glossary or the FAQ answers it, and its wording does not point to the run.
bool asksForConcept(const Occurred& asked);

// How much of a question the present state and its causes answer.
struct StateFit {
  enum class Degree : std::uint8_t { None, Partly, Wholly };
  Degree degree = Degree::None;
  std::vector<std::string> unread = {};  // the words that the state does not account for
};
StateFit stateFitOf(const Occurred& asked);

// "Who could be elected?", "Would B vote for A?", "Can A win if C is down?"
struct ElectionQuestion {
  ServerSet candidates = {};  // empty: all
  ServerSet absent = {};      // the question supposes that they are down
  bool isLeaderAbsent = false;
  ServerSet voters = {};       // empty: all
  bool isOfVotesOnly = false;  // it asks how `voters` would vote, and not who would win
};
// Nothing if any word has no part in such a question. `servers` are the names, in order.
std::optional<ElectionQuestion> parseElectionQuestion(std::string_view text,
                                                      const std::vector<std::string>& servers);

}  // namespace raft::scenario
