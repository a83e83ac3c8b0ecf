#include "node/leader_inbox.h"

#include <algorithm>

#include "node/limits.h"
#include "node/membership.h"
#include "node/time_requests.h"
#include "raft/wire.h"

namespace raft::node {

bool LeaderInbox::enqueue(std::string_view payload) {
  const auto time = static_cast<std::uint64_t>(clock_.now().count());
  queued_.emplace_back(wire::bytesOf(machine::StampedPayload{time, random_.next(), payload}));
  queuedBytes_ += payload.size() + callOverheadBytes;
  return queuedBytes_ <= maxWaitingBytes;
}

void LeaderInbox::proposeQueued() {
  if (queued_.empty()) return;
  if (server_.isLeader()) {
    if (server_.as<Leader>()->beyond.transfer) return;
    const Effects& effects = callbacks_.step(Propose{queued_});
    if (effects.proposed && std::holds_alternative<TooMuchUncommitted>(*effects.proposed)) return;
  }
  dropQueued();
}

void LeaderInbox::dropQueued() {
  queued_.clear();
  queuedBytes_ = 0;
}

// It must not wait in the queue, because the clock learns of it from the log.
void LeaderInbox::setTime(std::uint64_t requestId) {
  proposeQueued();
  if (!queued_.empty() || clock_.isBeingSet() || !whyTimeStays(links_, server_.id, {}).empty())
    return;
  const auto time = static_cast<std::uint64_t>(clock_.corrected().count());
  enqueue(wire::bytesOf(machine::Payload(machine::SetTime{requestId, time})));
  proposeQueued();
  dropQueued();
}

bool LeaderInbox::requestReadIndex(LinkId link, std::uint64_t requestId) {
  if (link != 0 && reads_.size() >= maxPendingReadIndexes) return false;
  reads_.push_back({server_.lastRead + 1, link, requestId});  // the step may answer it already
  callbacks_.step(Read{});
  return true;
}

void LeaderInbox::answerReads(const Effects& effects) {
  const ReadId ended = std::max(effects.more->readable, effects.more->readsLost);
  for (; !reads_.empty() && reads_.front().id <= ended; reads_.pop_front()) {
    const PendingReadIndex& read = reads_.front();
    if (read.id > effects.more->readable) continue;
    if (read.link == 0) callbacks_.ownReadConfirmed(read.requestId, server_.commitIndex);
    links_.send(read.link, ReadIndexResponse{read.requestId, server_.commitIndex});
  }
}

std::optional<ServerId> LeaderInbox::successor() const {
  return bestSuccessor(server_, links_.connected() - diverged_);
}

void LeaderInbox::transferLeadership(ServerId to) {
  if (server_.as<Leader>()->beyond.transfer) return;
  const std::optional<ServerId> next = to == ServerId{0} ? successor() : to;
  // A transfer to a member that is down would only block all commands for a while.
  if (!next || links_.to(*next) == 0 || diverged_.contains(*next)) return;
  proposeQueued();
  callbacks_.step(TransferLeadership{*next});
}

}  // namespace raft::node
