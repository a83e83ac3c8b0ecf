#include "node/elections/tie_breaker.h"

#include <algorithm>
#include <variant>

namespace raft::node {

// A member does not stand back twice in a row, since the other member may never win.
void TieBreaker::onAnswered(const PreVote::Request& request, const Effects& effects) {
  const auto isYes = [](const Send& send) {
    const auto* response = std::get_if<PreVote::Response>(&send.envelope.message);
    return response != nullptr && response->voteGranted;
  };
  if (request.leadershipTransfer || std::ranges::none_of(effects.send, isYes)) return;
  const Time now = host_.now();
  const Term next = server_.currentTerm + 1;
  const bool isRepeated = askedTerm_ == next && now < until_ + server_.settings.electionTimeoutMax;
  if (isRepeated || hasPrecedenceOver(request)) return;
  askedTerm_ = next;
  until_ = now + server_.settings.electionTimeoutMin;
}

// The other log is at least as up-to-date as this one. Among equal logs, the lower id goes first.
bool TieBreaker::hasPrecedenceOver(const PreVote::Request& request) const {
  const Follower* follower = server_.as<Follower>();
  return follower != nullptr && follower->beyond.canvass && server_.id < request.candidateId &&
         request.lastLogTerm == server_.log.lastTerm() &&
         request.lastLogIndex == server_.log.lastIndex();
}

Time TieBreaker::standsBackUntil() const {
  return askedTerm_ > server_.currentTerm && !server_.isLeader() ? until_ : Time{};
}

}  // namespace raft::node
