#include <algorithm>
#include <iterator>

#include "properties/conformance.h"

namespace raft::properties {

// lateWrites: a crash may lose unfinished writes. No other server knows of them: a term, a vote or
// an acknowledgement leaves only when the disk has it. A leader's entries leave earlier, but it
// never gives their index and term to others, because it can be elected again only in a later term.
spec::Unmet Specification::LoseWrites(spec::Server i, spec::Term term, spec::Server vote,
                                      const spec::Log& found) {
  const Stable& kept = stable[i];
  const auto begin = log[i].begin();
  const auto end = begin + static_cast<std::ptrdiff_t>(kept.lastIndex);
  if (term < kept.currentTerm) return "it had written a newer term";
  if (term == kept.currentTerm && kept.votedFor != spec::Nil && vote != kept.votedFor) {
    return "it had written its vote";
  }
  if (std::mismatch(begin, end, found.begin(), found.end()).first != end) {
    return "it had written more of its log";
  }
  const bool same = term == currentTerm[i] && vote == votedFor[i] && found == log[i];
  if (!same && !allowed.lateWrites) return "a restart loses nothing";
  currentTerm[i] = term;
  votedFor[i] = vote;
  log[i] = found;
  return {};
}

// refusedVotes: a refusal promises nothing and helps no candidate.
spec::Unmet Specification::RefuseVote(spec::Server i, spec::Server j, const spec::Message& m) {
  if (!allowed.refusedVotes) return "it has no reason to refuse";
  DropMessage(m);
  DuplicateMessage(
      {.mtype = spec::RequestVoteResponse, .mterm = currentTerm[i], .msource = i, .mdest = j});
  return {};
}

// stepDown: a follower may do nothing that a leader may not do, and no other server leads this
// term.
spec::Unmet Specification::StepDown(spec::Server i) {
  if (!allowed.stepDown) return "it has heard of no newer term and of no other leader";
  state[i] = spec::Follower;
  return {};
}

// newVoters: leader i adds the entry v with the new voters. "The only important property is that
// every quorum overlaps with every other" (raft.tla). Each majority before the entry overlaps with
// each one after it if the entry adds or removes at most one voter, or if a joint configuration
// that needs both comes between them (thesis §4.1, §4.3).
spec::Unmet Specification::ChangeVoters(spec::Server i, spec::Value v, const spec::Voters& next) {
  const auto overlap = [](const std::set<spec::Server>& a, const std::set<spec::Server>& b) {
    std::vector<spec::Server> differ;
    std::ranges::set_symmetric_difference(a, b, std::back_inserter(differ));
    return differ.size() <= 1;
  };
  const bool anyOverlap = std::ranges::any_of(voters[i], [&](const auto& before) {
    return std::ranges::any_of(next, [&](const auto& after) { return overlap(before, after); });
  });
  const spec::Index committed = commitIndex[i];
  const bool isJoint = voters[i].size() > 1;
  if (!allowed.newVoters) return "the voters never change";
  if (!anyOverlap) return "a majority before it and one after it may share no server";
  if (committed < votersIndex[i]) return "the configuration before it is not committed";
  if (!isJoint && (committed == 0 || log[i][committed].term != currentTerm[i])) {
    return "no entry of its own term is committed";
  }
  if (const spec::Unmet unmet = ClientRequest(i, v)) return unmet;
  voters[i] = next;
  votersIndex[i] = Len(log[i]);
  return {};
}

}  // namespace raft::properties
