#include "node/calls/leader_inbox.h"

#include <algorithm>
#include <utility>

#include "node/calls/time_requests.h"
#include "node/limits.h"
#include "node/wire/nested.h"
#include "raft/wire.h"

namespace raft::node {

// Encodes a machine::StampedPayload. A full queue still takes all that a member may have in flight,
// or that member would resend for ever. More than that are calls that have expired, or repetitions.
bool LeaderInbox::stampAndQueue(ServerId from, std::uint64_t expectedBytes,
                                const auto& writePayload) {
  if (queuedBytes_ > budgets_.waitingBytes) {
    if (excessBytes_[from] > 2 * budgets_.forwardedBytesInFlight) {
      dropQueuedOf(from);
      return false;
    }
    excessBytes_[from] += expectedBytes + callOverheadBytes;
  }
  stamped_.clear();
  stamped_.reserve(expectedBytes + callOverheadBytes);
  wire::Writer writer{stamped_, UINT8_MAX};
  writer.put(static_cast<std::uint64_t>(clock_.now().count()));
  writer.put(random_.next());
  appendNested(stamped_, expectedBytes, writePayload);
  queued_.emplace_back(stamped_);
  senders_.push_back(from);
  queuedBytes_ += stamped_.size() + callOverheadBytes;
  if (stamped_.capacity() > 2 * budgets_.batchBytes) std::string().swap(stamped_);
  return true;
}

bool LeaderInbox::enqueue(ServerId from, std::string_view payload) {
  return stampAndQueue(from, payload.size(), [&] { stamped_ += payload; });
}

bool LeaderInbox::enqueueOwn(const machine::Payload& payload) {
  constexpr std::uint64_t lengthBytes = 4;
  std::uint64_t bytes = 0;
  const auto* withIds = std::get_if<machine::ClientBatch>(&payload);
  if (const auto* batch =
          withIds ? &withIds->batch : std::get_if<machine::CommandBatch>(&payload)) {
    for (const std::string_view command : batch->commands) bytes += lengthBytes + command.size();
  }
  return stampAndQueue(server_.id, bytes, [&] { wire::Writer{stamped_, UINT8_MAX}.put(payload); });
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

void LeaderInbox::dropQueuedOf(ServerId sender) {
  std::vector<Command> kept;
  for (std::size_t i = 0; i < queued_.size(); ++i) {
    if (senders_[i] == sender) {
      queuedBytes_ -= queued_[i].bytes().size() + callOverheadBytes;
    } else {
      kept.push_back(std::move(queued_[i]));
    }
  }
  queued_ = std::move(kept);
  std::erase(senders_, sender);
  excessBytes_.erase(sender);
}

void LeaderInbox::dropQueued() {
  queued_.clear();
  senders_.clear();
  excessBytes_.clear();
  queuedBytes_ = 0;
}

// The entry must not wait in the queue, because the clock learns of it from the log.
void LeaderInbox::setTime(std::uint64_t requestId) {
  proposeQueued();
  if (!queued_.empty() || clock_.isBeingSet()) return;
  const auto time = static_cast<std::uint64_t>(clock_.corrected().count());
  enqueueOwn(machine::SetTime{requestId, time});
  proposeQueued();
  dropQueued();
}

// An answer also holds for its member's earlier requests. So a full queue keeps only the newest of
// them, and the oldest, which is answered first.
void LeaderInbox::requestReadIndex(ServerId from, LinkId link, std::uint64_t requestId) {
  if (callbacks_.confirmByLease()) {
    if (link == 0) return callbacks_.ownReadConfirmed(requestId, server_.commitIndex);
    return links_.send(link, ReadIndexResponse{requestId, server_.commitIndex});
  }
  if (reads_.size() >= budgets_.pendingReadIndexes) {
    bool isOldest = true;
    std::erase_if(reads_, [&](const PendingReadIndex& read) {
      return read.from == from && !(read.link == link && std::exchange(isOldest, false));
    });
  }
  reads_.push_back({server_.lastRead + 1, from, link, requestId});
  callbacks_.step(Read{});  // which may answer it already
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

void LeaderInbox::transferLeadership(ServerId to, Handover::Initiator initiator) {
  if (server_.as<Leader>()->beyond.transfer) return;
  if (to == server_.id) return handover_.announce(to, initiator);
  const std::optional<ServerId> next = to == ServerId{0} ? handover_.successor() : to;
  // A transfer to a member that cannot store would only block all commands for a while.
  if (!next || links_.to(*next) == 0 || !health_.usable().contains(*next)) return;
  proposeQueued();
  handover_.announce(*next, initiator);
  callbacks_.step(TransferLeadership{*next});
}

}  // namespace raft::node
