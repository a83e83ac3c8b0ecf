#include "raft/fact.h"

#include "raft/effects.h"
#include "raft/quorum.h"
#include "raft/tell.h"

namespace raft {

template class OneOf<AnyFact>;

void Effects::add(Fact fact) { facts.push_back(std::move(fact)); }

ElectionTimedOut timedOut(const Figure2& s) {
  const Follower* follower = s.as<Follower>();
  return {.role = roleOf(s),
          .leaderId = s.leader(),
          .preVoted = follower && follower->beyond.canvass,
          .canLead = s.settings.beyond.canLead};
}

BecameCandidate candidacy(const Figure2& s, CandidateExtensions more) {
  BecameCandidate candidacy{.termBefore = s.currentTerm,
                            .leadershipTransfer = more.leadershipTransfer};
  const Follower* follower = s.as<Follower>();
  if (follower && follower->beyond.canvass) candidacy.preVotes = follower->beyond.canvass->granted;
  return candidacy;
}

VoteRefused refusal(const Figure2& s, ServerId from, const RequestVote::Request& m) {
  const auto why = [&] {
    if (m.term < s.currentTerm) return VoteRefusal::OldTerm;
    if (m.term > s.currentTerm)
      return VoteRefusal::HearsLeader;  // otherwise it would have adopted that term
    if (from != m.candidateId) return VoteRefusal::Forged;
    const bool free = !s.votedFor || s.votedFor == m.candidateId;
    if (!free || !s.is<Follower>()) return VoteRefusal::AlreadyVoted;
    return s.isUpToDate(m.lastLogIndex, m.lastLogTerm) ? VoteRefusal::HearsLeader
                                                       : VoteRefusal::OldLog;
  };
  return {.candidate = from, .why = why()};
}

VoteCounted voteCounted(const Figure2& s, ServerId from, bool granted) {
  const auto [votes, need, of, joint] = elected(s);
  return {from, granted, votes, need, of, joint};
}

BecameLeader elected(const Figure2& s) {
  return {.votes = s.as<Candidate>()->votesGranted & s.configuration.allVoters(),
          .need = majority(s.configuration.voters.size()),
          .of = s.configuration.voters.size(),
          .joint = s.configuration.isJoint()};
}

void tellLeader(const Figure2& s, ServerId leaderId, Effects& out) {
  if (!s.is<Follower>()) {
    out.tell(BecameFollower{.was = roleOf(s), .newerTerm = false, .from = leaderId});
  }
  out.tell(LeaderHeard{leaderId});
}

Fact preVoteAnswered(const BeyondFigure2& s, ServerId from, const PreVote::Request& m, bool granted,
                     Time now) {
  if (granted) return PreVoteGranted{.candidate = from, .standing = m.term};
  const auto why = [&] {
    if (m.term <= s.currentTerm) return VoteRefusal::OldTerm;
    if (from != m.candidateId) return VoteRefusal::Forged;
    return s.hearsLeader(now) ? VoteRefusal::HearsLeader : VoteRefusal::OldLog;
  };
  return PreVoteRefused{.candidate = from, .why = why()};
}

PreVoteCounted preVoteCounted(const Figure2& s, ServerId from, bool granted) {
  return {.voter = from,
          .granted = granted,
          .granters = s.as<Follower>()->beyond.canvass->granted,
          .need = majority(s.configuration.voters.size()),
          .of = s.configuration.voters.size(),
          .joint = s.configuration.isJoint()};
}

EntriesAppended appended(const Figure2& s, Index first, Source source,
                         std::optional<ServerId> from) {
  return {first, s.log.from(first), source, from};
}

namespace {

// The voters that this leader knows to hold log[index].
ServerSet holdersOf(const Figure2& s, Index index) {
  return those(s.configuration.allVoters(),
               [&](ServerId server) { return s.as<Leader>()->of(server).matchIndex >= index; });
}

}  // namespace

CommitAdvanced commitAdvanced(const Figure2& s, Index to) {
  CommitAdvanced advanced{.before = s.commitIndex, .after = to, .byCounting = s.is<Leader>()};
  if (advanced.byCounting) advanced.holders = holdersOf(s, to);
  return advanced;
}

CommitHeldBack heldBack(const Figure2& s, Index index) {
  return {.index = index, .term = s.log.term(index), .holders = holdersOf(s, index)};
}

}  // namespace raft
