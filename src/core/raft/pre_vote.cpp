// Pre-vote (thesis §9.6) and leader stickiness (thesis §4.2.3).
//
// A server whose election timeout elapses does not know whether the leader has failed or is only
// unreachable for this server. A new term would depose the leader, so the server first asks the
// others.
#include "raft/beyond_figure2.h"
#include "raft/quorum.h"
#include "raft/tell.h"

namespace raft {

// In the Pre-Vote algorithm, a candidate only increments its term if it first learns from a
// majority of the cluster that they would be willing to grant the candidate their votes (thesis
// §9.6). Until then it stays a follower, writes nothing, and may vote for others.
void BeyondFigure2::canvass(Time now, Effects& out) {
  if (!mayStand()) return becomeCandidate(now, out);  // which reports that it cannot
  role = Follower{.electionDeadline = electionDeadline(now, out)};
  askForPreVotes({.retryDeadline = now + settings.heartbeatInterval}, now, out);
}

void BeyondFigure2::askForPreVotes(Canvass&& canvass, Time now, Effects& out) {
  canvass.responded = canvass.granted = {id};
  as<Follower>()->beyond.canvass = std::move(canvass);
  sendPreVotes(out);
  countPreVotes(now, out);  // a cluster of one
}

// Servers retry RPCs if they do not receive a response in a timely manner (§5.1).
void BeyondFigure2::repeatPreVotes(Time now, Effects& out) {
  as<Follower>()->beyond.canvass->retryDeadline = now + settings.heartbeatInterval;
  sendPreVotes(out);
}

void BeyondFigure2::sendPreVotes(Effects& out) const {
  const Canvass& canvass = *as<Follower>()->beyond.canvass;
  for (ServerId peer : configuration.allVoters()) {
    if (canvass.responded.contains(peer)) continue;
    send(peer,
         PreVote::Request{.term = currentTerm + 1,
                          .candidateId = id,
                          .lastLogIndex = log.lastIndex(),
                          .lastLogTerm = log.lastTerm(),
                          .leadershipTransfer = canvass.leadershipTransfer},
         out);
  }
}

// The voters are willing if the candidate's log is sufficiently up-to-date, and the voters have not
// received heartbeats from a valid leader for at least a baseline election timeout (thesis §9.6).
//
// The response has currentTerm, so that a server with an older term learns the newer one. It is not
// a promise: nothing is written, and any number of servers may get a yes.
//
// In a request on behalf of the leader, neither that leader nor the log is a reason to refuse:
// before it transfers leadership, the leader brings the server's log up to date.
void BeyondFigure2::receive(ServerId from, const PreVote::Request& m, Time now, Effects& out) {
  const bool free = m.term > currentTerm;  // it has not voted in that term
  const bool willing =
      m.leadershipTransfer || (isUpToDate(m.lastLogIndex, m.lastLogTerm) && !hearsLeader(now));
  const bool granted = free && willing && from == m.candidateId;
  out.tell([&] { return preVoteAnswered(*this, from, m, granted, now); });
  send(from, PreVote::Response{.term = currentTerm, .voteGranted = granted, .requestTerm = m.term},
       out);
  if (!willing && !isUpToDate(m.lastLogIndex, m.lastLogTerm)) noteOlderLog(from);
}

void BeyondFigure2::receive(ServerId from, const PreVote::Response& m, Time now, Effects& out) {
  Follower* follower = as<Follower>();
  if (!follower || !follower->beyond.canvass || m.requestTerm != currentTerm + 1) {
    return out.tell(Ignored::ElectionOver);
  }
  if (!configuration.isVoter(from)) return out.tell(Ignored::Foreign);
  follower->beyond.canvass->responded.insert(from);
  if (m.voteGranted) follower->beyond.canvass->granted.insert(from);
  out.tell([&] { return preVoteCounted(*this, from, m.voteGranted); });
  countPreVotes(now, out);
}

void BeyondFigure2::countPreVotes(Time now, Effects& out) {
  const Canvass& canvass = *as<Follower>()->beyond.canvass;
  if (canvass.leadershipTransfer || !isMajority(canvass.granted, configuration)) return;
  becomeCandidate(now, out);
}

// If a server receives a RequestVote request within the minimum election timeout of hearing from a
// current leader, it does not update its term or grant its vote (thesis §4.2.3). It replies with a
// vote denial. That matters in a later term, which it may have learned from another message.
//
// A leader does the same only if it checks its quorum: otherwise it could keep its role after
// losing its followers. A candidate of a leadership transfer has permission to disrupt the leader.
bool BeyondFigure2::disregards(const RequestVote::Request& m, Time now) const {
  return settings.beyond.leaderStickiness && !m.leadershipTransfer && hearsLeader(now) &&
         (settings.beyond.checkQuorum || !is<Leader>());
}

bool BeyondFigure2::hearsLeader(Time now) const {
  const Follower* follower = as<Follower>();
  return is<Leader>() || (follower && now < follower->beyond.withholdVotesUntil);
}

}  // namespace raft
