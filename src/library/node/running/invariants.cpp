// What holds for a node and its parts after each turn. Only the simulator checks it, so a check may
// visit whole queues.
#include <algorithm>

#include "node/limits.h"
#include "node/running/running_node.h"
#include "raft/assert.h"
#include "raft/evicted.h"

namespace raft::node {

void PendingProposals::assertInvariants() const {
  const auto bytesOf = [this](const auto& calls) {
    std::uint64_t bytes = 0;
    for (const PendingProposal& call : calls) {
      RAFT_ASSERT(!call.done || nextDeadline_ <= call.deadline, "no command expires late");
      bytes += call.memory();
    }
    return bytes;
  };
  const auto isAwaited = [](const PendingProposal& call) { return call.done != nullptr; };
  std::uint64_t sent = 0;
  std::uint64_t sequence = 0;
  for (const SentBatch& batch : batches_) {
    RAFT_ASSERT(sequence < batch.sequence && batch.sequence <= lastSequence_,
                "batches are numbered in order");
    RAFT_ASSERT(batch.bytes == bytesOf(batch.calls), "a batch counts the bytes of its commands");
    RAFT_ASSERT(batch.calls.size() == 1 ||
                    (batch.calls.size() <= commandsPerEntry_ && batch.bytes <= budgets_.batchBytes),
                "only a single command exceeds the limits of a batch");
    RAFT_ASSERT(std::ranges::any_of(batch.calls, isAwaited), "an expired batch is dropped");
    RAFT_ASSERT(sent < budgets_.forwardedBytesInFlight, "no batch enters a full window");
    sequence = batch.sequence;
    sent += batch.bytes;
  }
  RAFT_ASSERT(std::ranges::all_of(waiting_, isAwaited), "an expired command is never sent");
  RAFT_ASSERT(bytesInFlight_ == sent, "the window counts exactly the sent batches");
  RAFT_ASSERT(bytes_ == sent + bytesOf(waiting_), "the budget counts exactly the pending commands");
  RAFT_ASSERT(bytes_ <= budgets_.waitingBytes + callOverheadBytes, "commands keep their budget");
}

void PendingReads::assertInvariants() const {
  RAFT_ASSERT(lastAnswered_ <= lastRequested_, "only a sent request is answered");
  RAFT_ASSERT(std::ranges::is_sorted(reads_, {}, &PendingRead::requestId), "reads wait in order");
  for (const PendingRead& read : reads_) {
    RAFT_ASSERT(read.done && nextDeadline_ <= read.deadline, "no read expires late");
    RAFT_ASSERT(read.requestId <= lastRequested_ + 1, "the next request serves all new reads");
    RAFT_ASSERT((read.requestId <= lastAnswered_) == (read.index != Index{0}),
                "exactly the answered reads have a read index");
  }
}

void WaitingCalls::assertInvariants() const {
  proposals.assertInvariants();
  reads.assertInvariants();
  const Budgets& budgets = host_.budgets();
  RAFT_ASSERT(reads.size() <= budgets.pendingReads, "reads keep their budget");
  RAFT_ASSERT(snapshots.size() <= budgets.snapshotRequests, "snapshot() keeps its budget");
  RAFT_ASSERT(times.size() <= budgets.timeRequests, "setTime() keeps its budget");
}

void LeaderInbox::assertInvariants() const {
  std::uint64_t bytes = 0;
  for (const Command& payload : queued_) bytes += payload.bytes().size() + callOverheadBytes;
  RAFT_ASSERT(queuedBytes_ == bytes, "the inbox counts exactly its payloads");
  RAFT_ASSERT(senders_.size() == queued_.size(), "each payload has a sender");
  RAFT_ASSERT(server_.isLeader() || empty(), "only a leader keeps requests");
  ReadId last = 0;
  ServerSet senders;
  for (const PendingReadIndex& read : reads_) {
    senders.insert(read.from);
    RAFT_ASSERT(last < read.id && read.id <= server_.lastRead, "each request has its own read");
    last = read.id;
  }
  RAFT_ASSERT(reads_.size() <= budgets_.pendingReadIndexes + (std::uint64_t{2} * senders.size()),
              "read indexes keep their budget");
}

void LogQueue::assertInvariants(const Server& server) const {
  RAFT_ASSERT(held_.size() <= host_.budgets().heldMessages, "held messages keep their budget");
  for (const Send& send : held_) {
    RAFT_ASSERT(durable_ < send.after && send.after <= server.lastWrite,
                "a message is held only for a pending write");
  }
  RAFT_ASSERT(hasWork() || durable_ == server.lastWrite, "no write is forgotten");
  RAFT_ASSERT(queued_.empty() || queued_.back().id == server.lastWrite, "writes wait in order");
  RAFT_ASSERT(isBusy_ || !problem_.empty() || (queued_.empty() && !memberFile_),
              "no write waits for an idle disk");
  RAFT_ASSERT(durableSnapshot_ <= server.log.baseIndex(), "the disk names no later snapshot");
  if (hasWork()) return;
  const Persistent& stored = log_.state();
  RAFT_ASSERT(stored.currentTerm == server.currentTerm && stored.votedFor == server.votedFor,
              "an idle log has the server's term and vote");
  RAFT_ASSERT(stored.log.lastIndex() == server.log.lastIndex() &&
                  stored.log.lastTerm() == server.log.lastTerm(),
              "an idle log has the server's last entry");
  RAFT_ASSERT(durableSnapshot_ == server.log.baseIndex(), "an idle log has the server's snapshot");
}

void Applier::assertInvariants(const Server& server) const {
  std::uint64_t bytes = 0;
  Index last = mark_.index;
  for (const Entry& entry : queue_) {
    RAFT_ASSERT(server.log.matches(++last, entry.term), "the queued entries are those of the log");
    bytes += sizeof(Entry) + entry.command.bytes().size();
  }
  RAFT_ASSERT(queuedBytes_ == bytes, "the applier counts exactly its queue");
  RAFT_ASSERT(last <= server.commitIndex, "only committed entries are queued");
  RAFT_ASSERT(last == server.commitIndex || bytes != 0 || isEvicted(server.log[last + 1]),
              "an idle applier waits only for the disk");
  RAFT_ASSERT(server.log.matches(mark_.index, mark_.term), "the mark names an entry of the log");
  RAFT_ASSERT(server.log.baseIndex() <= mark_.index, "only applied entries are compacted");
  RAFT_ASSERT(lastSaved_ <= newestSnapshot_ && newestSnapshot_ <= lastApplied_,
              "a snapshot has only applied entries");
  if (!isMachineAvailable()) return;
  RAFT_ASSERT(mark_.index == lastApplied_, "the mark names the last applied entry");
  RAFT_ASSERT(server.log.baseIndex() <= newestSnapshot_, "a snapshot covers the compacted entries");
}

void SnapshotTransfers::assertInvariants() const {
  RAFT_ASSERT(pendingReads_ <= host_.budgets().pendingBlockReads, "block reads keep their budget");
  if (!fetch_) return;
  RAFT_ASSERT(
      fetch_->written <= fetch_->received && fetch_->received <= fetch_->written + maxWindow_,
      "a fetch keeps its window");
  RAFT_ASSERT(fetch_->index == neededIndex_, "a member fetches the snapshot that it needs");
}

void Links::assertInvariants() const {
  for (const auto& [peer, id] : sendLinks_) {
    const auto link = links_.find(id);
    RAFT_ASSERT(
        link != links_.end() && link->second.handshake.isPeer() && link->second.peer().id == peer,
        "a member is reached through one of its own connections");
    RAFT_ASSERT(peer != roster_.self.id, "no member is its own peer");
  }
  for (const auto& [id, link] : links_) {
    RAFT_ASSERT(link.out.empty(), "a turn passes all packets to the host");
    RAFT_ASSERT(!link.handshake.isPeer() || to(link.peer().id) != 0,
                "each connected member can be reached");
  }
}

void RunningNode::assertInvariants() const {
  calls_.assertInvariants();
  links_.assertInvariants();
  storage_.transfers.assertInvariants();
  RAFT_ASSERT(!isStopped() || (!log_.isBusy() && links_.connected().empty()),
              "a stopped member has closed its log and its connections");
  RAFT_ASSERT(isActive() || (!calls_.hasClients() && calls_.admin.empty()),
              "a member ends its calls when it closes");
  if (!isActive() || server_.id == ServerId{0}) return;
  RAFT_ASSERT(server_.id == roster_.self.id, "the server has the member's id");
  inbox_.assertInvariants();
  log_.assertInvariants(server_);
  applier_.assertInvariants(server_);
  if (!hasMachine()) return;
  RAFT_ASSERT(table_ == applier_.state().members(), "the copy of the member table is current");
  RAFT_ASSERT(roster_.version >= applier_.state().version(), "the roster has the version in force");
}

const char* RunningNode::budgetInUse() const {
  if (calls_.hasClients()) return "commands or reads";
  if (!calls_.admin.empty() || calls_.snapshots.size() + calls_.times.size() != 0)
    return "calls of an operator";
  if (!inbox_.empty()) return "requests in its inbox";
  if (const char* what = storage_.budgetInUse()) return what;
  return applier_.lastApplied() < server_.log.lastIndex() ? "entries" : nullptr;
}

}  // namespace raft::node
