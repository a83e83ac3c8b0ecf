// The commands and reads that wait at this member, whichever member leads.
#pragma once
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "machine/replicated.h"
#include "node/limits.h"
#include "node/node.h"
#include "node/words.h"

namespace raft::node {

struct PendingProposal {
  std::string command;
  Time deadline;
  Callback<std::string> done;          // null once it has run
  std::unique_ptr<RequestId> id = {};  // null unless its client may send it again

  std::uint64_t memory() const {
    return command.size() + callOverheadBytes + (id ? id->client.size() : 0);
  }
};

// Commands are forwarded in numbered batches. A batch is resent to each new leader until this
// member applies it, which yields the replies. The sessions of machine::ReplicatedState drop
// duplicates.
class PendingProposals {
 public:
  using Submit = std::function<void(const machine::Payload&)>;

  // Batches are numbered from after `skipped`. Copies of a directory that start in the same
  // millisecond have one session, so only a random number keeps their batches apart.
  PendingProposals(std::uint32_t commandsPerEntry, const Budgets& budgets,
                   std::uint64_t skipped = 0)
      : commandsPerEntry_(commandsPerEntry), budgets_(budgets), lastSequence_(skipped) {}

  void add(PendingProposal call);
  // Fails those with an ID that were never sent.
  void refuseWithId(const Reason& why);
  // The memory of all pending commands, which maxWaitingBytes bounds.
  std::uint64_t bytes() const { return bytes_; }
  bool empty() const { return waiting_.empty() && batches_.empty(); }

  // Submits the waiting commands, up to maxForwardedBytesInFlight. With `resend`, it first submits
  // all batches that are not applied yet.
  void send(ServerId origin, std::uint64_t incarnation, bool resend, const Submit& submit);
  // Whether send() has anything new to do.
  bool canSend() const;
  std::uint64_t lastSequence() const { return lastSequence_; }
  void onApplied(std::uint64_t sequence, std::vector<std::string>& replies,
                 std::span<const machine::ClientTable::Verdict> verdicts);
  // A snapshot has replaced the entries of the batches up to this one.
  void onReplacedBySnapshot(std::uint64_t sequence);
  // Fails the sent batches, since the new session would not know them as duplicates.
  void onNewSession();
  // Fails the calls whose deadline is `now` or earlier.
  void expire(Time now, const Reason& why);
  Time nextDeadline() const { return nextDeadline_; }
  void assertInvariants() const;

 private:
  struct SentBatch {
    std::uint64_t sequence;
    std::uint64_t bytes;
    std::vector<PendingProposal> calls;
  };
  void formBatch();
  SentBatch takeFirst();
  void failSentUpTo(std::uint64_t sequence, const Reason& why);

  std::uint32_t commandsPerEntry_;
  const Budgets& budgets_;
  std::deque<PendingProposal> waiting_ = {};  // never sent
  std::deque<SentBatch> batches_ = {};        // sent, in order
  std::uint64_t lastSequence_;
  std::uint64_t bytes_ = 0;
  std::uint64_t bytesInFlight_ = 0;
  Time nextDeadline_ = Time::max();  // may be too early, never too late
};

// Linearizable reads by ReadIndex (thesis §6.4): a read gets the leader's commit index, and waits
// until this member has applied it. One request serves all reads that came before it.
class PendingReads {
 public:
  void add(Time deadline, Callback<> done);
  std::uint64_t size() const { return reads_.size(); }

  // Returns the id of a ReadIndexRequest to send now, if one is needed. With `resend`, earlier
  // requests count as lost.
  std::optional<std::uint64_t> nextRequestId(bool resend);
  bool needsRequest() const;
  void onResponse(std::uint64_t requestId, Index index);
  // Whether the next read has a read index, and that is at most `applied`.
  bool canServe(Index applied) const;
  void serveNext();
  void expire(Time now, const Reason& why);
  Time nextDeadline() const { return nextDeadline_; }
  void assertInvariants() const;

 private:
  struct PendingRead {
    std::uint64_t requestId;  // the first request after the read arrived
    Time deadline;
    Callback<> done;
    Index index = 0;  // the read index, once the request is answered
  };

  std::deque<PendingRead> reads_ = {};
  std::uint64_t lastRequested_ = 0;
  std::uint64_t lastAnswered_ = 0;
  Time nextDeadline_ = Time::max();  // may be too early, never too late
};

}  // namespace raft::node
