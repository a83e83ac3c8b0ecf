// RequestVote RPC (Figure 2, §5.2, §5.4).
#include "raft/beyond_figure2.h"
#include "raft/quorum.h"
#include "raft/tell.h"

namespace raft {

// Receiver implementation.
void Figure2::receive(ServerId from, const RequestVote::Request& m, Time now, Effects& out) {
  // 1. Reply false if term < currentTerm (§5.1). A later term remains only if this server
  //    disregards the request (pre_vote.cpp).
  const bool current = m.term == currentTerm;

  // 2. If votedFor is null or candidateId, and candidate's log is at least as up-to-date as
  //    receiver's log, grant vote (§5.2, §5.4).
  const bool mayVote = !votedFor || votedFor == m.candidateId;

  const bool upToDate = isUpToDate(m.lastLogIndex, m.lastLogTerm);

  Follower* follower = as<Follower>();  // null for others: they have voted for themselves
  const bool granted =
      current && mayVote && upToDate && follower && !beyond().withholdsVote(from, m, now);
  if (!granted) out.tell([&] { return refusal(*this, from, m); });
  if (granted) {
    out.tell(VoteGranted{.candidate = from, .again = votedFor.has_value()});
    votedFor = m.candidateId;
    beyond().endCanvass(*follower);
    follower->electionDeadline = electionDeadline(now, out);
  }
  send(from,
       RequestVote::Response{.term = currentTerm, .voteGranted = granted, .requestTerm = m.term},
       out);
  if (!upToDate) beyond().noteOlderLog(from);
}

// If the logs have last entries with different terms, then the log with the later term is more
// up-to-date. If the logs end with the same term, then whichever log is longer is more up-to-date
// (§5.4.1).
bool Figure2::isUpToDate(Index lastLogIndex, Term lastLogTerm) const {
  return lastLogTerm > log.lastTerm() ||
         (lastLogTerm == log.lastTerm() && lastLogIndex >= log.lastIndex());
}

void Figure2::receive(ServerId from, const RequestVote::Response& m, Time now, Effects& out) {
  Candidate* candidate = as<Candidate>();
  const bool current = m.term == currentTerm && m.requestTerm == currentTerm;
  if (!candidate || !current) return out.tell(Ignored::ElectionOver);
  if (!configuration.isVoter(from)) return out.tell(Ignored::Foreign);
  candidate->votesResponded.insert(from);
  if (m.voteGranted) candidate->votesGranted.insert(from);
  out.tell([&] { return voteCounted(*this, from, m.voteGranted); });
  countVotes(now, out);
}

// Candidates: if votes received from majority of servers: become leader (§5.2).
void Figure2::countVotes(Time now, Effects& out) {
  const Candidate* candidate = as<Candidate>();
  if (candidate && isMajority(candidate->votesGranted, configuration)) becomeLeader(now, out);
}

void Figure2::sendRequestVotes(Effects& out) const {
  const Candidate& candidate = *as<Candidate>();
  for (ServerId peer : configuration.allVoters()) {
    if (candidate.votesResponded.contains(peer)) continue;
    RequestVote::Request request{.term = currentTerm,
                                 .candidateId = id,
                                 .lastLogIndex = log.lastIndex(),
                                 .lastLogTerm = log.lastTerm()};
    beyond().extend(request);
    send(peer, request, out);
  }
}

}  // namespace raft
