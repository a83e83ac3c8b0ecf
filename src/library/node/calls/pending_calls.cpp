// A callback may add a call. So each function here removes the finished calls before it runs their
// callbacks.
#include "node/calls/pending_calls.h"

#include <algorithm>
#include <format>
#include <utility>

#include "node/limits.h"

namespace raft::node {

namespace {

Result<std::string> resultOf(machine::ClientTable::Verdict verdict, std::string reply) {
  using enum machine::ClientTable::Verdict;
  switch (verdict) {
    case New:
    case Repeated: break;
    case ReplyLost:
      return unknown(
          Error::Code::ReplyLost,
          "The command with this RequestId was applied, but this member no longer has its reply.");
    case Superseded:
      return unknown(
          Error::Code::RequestIdUsed,
          "The client has sent a higher sequence number since. This call had no effect, but "
          "an earlier one with this RequestId may have been applied.");
    case OtherCommand:
      return notDone(
          Error::Code::RequestIdUsed,
          "The client has used this sequence number for another command. Give each command a "
          "higher one.");
    case NoRoom:
      return notDone(
          Error::Code::Overloaded,
          std::format("{} other clients have sent a RequestId within the last hour. Use fewer "
                      "client IDs, each for many commands.",
                      machine::maxClients));
  }
  return reply;
}

}  // namespace

void PendingProposals::add(PendingProposal call) {
  bytes_ += call.memory();
  nextDeadline_ = std::min(nextDeadline_, call.deadline);
  waiting_.push_back(std::move(call));
}

void PendingProposals::refuseWithId(const Reason& why) {
  std::vector<Callback<std::string>> refused;
  for (PendingProposal& call : waiting_) {
    if (!call.id) continue;
    bytes_ -= call.memory();
    refused.push_back(std::exchange(call.done, nullptr));
  }
  std::erase_if(waiting_, [](const PendingProposal& call) { return !call.done; });
  for (const auto& done : refused) done(notDone(why.code, why.text));
}

bool PendingProposals::canSend() const {
  return !waiting_.empty() && bytesInFlight_ < budgets_.forwardedBytesInFlight;
}

void PendingProposals::formBatch() {
  SentBatch batch{.sequence = ++lastSequence_, .bytes = 0, .calls = {}};
  batch.calls.reserve(std::min<std::uint64_t>(waiting_.size(), commandsPerEntry_));
  do {
    batch.bytes += waiting_.front().memory();
    batch.calls.push_back(std::move(waiting_.front()));
    waiting_.pop_front();
  } while (!waiting_.empty() && batch.calls.size() < commandsPerEntry_ &&
           !waiting_.front().id == !batch.calls.front().id &&
           batch.bytes + waiting_.front().memory() <= budgets_.batchBytes);
  bytesInFlight_ += batch.bytes;
  batches_.push_back(std::move(batch));
}

// Each batch names the previous batch that is still pending. So a batch that overtakes a lost one
// is not applied, and an expired batch blocks no later one.
void PendingProposals::send(ServerId origin, std::uint64_t incarnation, bool resend,
                            const Submit& submit) {
  const std::uint64_t first = resend ? 0 : batches_.size();
  while (canSend()) formBatch();
  for (std::uint64_t i = first; i < batches_.size(); ++i) {
    machine::CommandBatch batch{.origin = origin,
                                .incarnation = incarnation,
                                .sequence = batches_[i].sequence,
                                .after = i == 0 ? 0 : batches_[i - 1].sequence};
    batch.commands.reserve(batches_[i].calls.size());
    std::vector<RequestId> ids;
    for (const PendingProposal& call : batches_[i].calls) {
      batch.commands.emplace_back(call.command);
      if (call.id) ids.push_back(*call.id);
    }
    ids.empty() ? submit(std::move(batch))
                : submit(machine::ClientBatch{std::move(batch), std::move(ids)});
  }
}

PendingProposals::SentBatch PendingProposals::takeFirst() {
  SentBatch batch = std::move(batches_.front());
  batches_.pop_front();
  bytes_ -= batch.bytes;
  bytesInFlight_ -= batch.bytes;
  return batch;
}

void PendingProposals::onApplied(std::uint64_t sequence, std::vector<std::string>& replies,
                                 std::span<const machine::ClientTable::Verdict> verdicts) {
  const bool isAwaited = !batches_.empty() && batches_.front().sequence == sequence;
  if (!isAwaited || batches_.front().calls.size() != replies.size()) return;
  const SentBatch batch = takeFirst();
  for (std::uint64_t i = 0; i < replies.size(); ++i) {
    const auto verdict = verdicts.empty() ? machine::ClientTable::Verdict::New : verdicts[i];
    if (batch.calls[i].done) batch.calls[i].done(resultOf(verdict, std::move(replies[i])));
  }
}

void PendingProposals::onReplacedBySnapshot(std::uint64_t sequence) {
  failSentUpTo(sequence, {Error::Code::ReplyLost,
                          "The command was applied, but its reply is lost: this member was behind, "
                          "and got a snapshot in place of that entry."});
}

void PendingProposals::onNewSession() {
  failSentUpTo(lastSequence_,
               {Error::Code::Timeout,
                "The command may have been applied. The cluster knows a start of this "
                "member with a clock as late or later, so the member has begun a new session."});
}

void PendingProposals::failSentUpTo(std::uint64_t sequence, const Reason& why) {
  while (!batches_.empty() && batches_.front().sequence <= sequence) {
    const SentBatch batch = takeFirst();
    for (const PendingProposal& call : batch.calls) {
      if (call.done) call.done(unknown(why.code, why.text));
    }
  }
}

void PendingProposals::expire(Time now, const Reason& why) {
  std::vector<Callback<std::string>> unsent;
  std::vector<Callback<std::string>> sent;
  nextDeadline_ = Time::max();
  const auto collectExpired = [&](PendingProposal& call,
                                  std::vector<Callback<std::string>>& ended) {
    if (call.done && call.deadline <= now) ended.push_back(std::exchange(call.done, nullptr));
    if (call.done) nextDeadline_ = std::min(nextDeadline_, call.deadline);
  };
  const auto hasEnded = [](const PendingProposal& call) { return !call.done; };
  for (PendingProposal& call : waiting_) {
    collectExpired(call, unsent);
    if (hasEnded(call)) bytes_ -= call.memory();
  }
  std::erase_if(waiting_, hasEnded);
  for (SentBatch& batch : batches_) {
    for (PendingProposal& call : batch.calls) collectExpired(call, sent);
    if (!std::ranges::all_of(batch.calls, hasEnded)) continue;
    bytes_ -= batch.bytes;
    bytesInFlight_ -= batch.bytes;
    batch.calls.clear();
  }
  std::erase_if(batches_, [](const SentBatch& batch) { return batch.calls.empty(); });
  for (const auto& done : sent) {
    done(unknown(why.code, "The command may still be applied. " + why.text));
  }
  for (const auto& done : unsent) {
    done(notDone(why.code, "The command was not applied. " + why.text));
  }
}

void PendingReads::add(Time deadline, Callback<> done) {
  nextDeadline_ = std::min(nextDeadline_, deadline);
  reads_.push_back(
      {.requestId = lastRequested_ + 1, .deadline = deadline, .done = std::move(done)});
}

bool PendingReads::needsRequest() const {
  return !reads_.empty() && reads_.back().requestId > lastRequested_;
}

std::optional<std::uint64_t> PendingReads::nextRequestId(bool resend) {
  const bool isUnanswered = !reads_.empty() && reads_.back().requestId > lastAnswered_;
  if (needsRequest() || (resend && isUnanswered)) return ++lastRequested_;
  return std::nullopt;
}

void PendingReads::onResponse(std::uint64_t requestId, Index index) {
  if (requestId <= lastAnswered_ || requestId > lastRequested_) return;
  auto read = std::ranges::upper_bound(reads_, lastAnswered_, {}, &PendingRead::requestId);
  for (; read != reads_.end() && read->requestId <= requestId; ++read) read->index = index;
  lastAnswered_ = requestId;
}

bool PendingReads::canServe(Index applied) const {
  return !reads_.empty() && reads_.front().requestId <= lastAnswered_ &&
         reads_.front().index <= applied;
}

void PendingReads::serveNext() {
  const Callback<> done = std::move(reads_.front().done);
  reads_.pop_front();
  done({});
}

void PendingReads::expire(Time now, const Reason& why) {
  std::vector<Callback<>> ended;
  nextDeadline_ = Time::max();
  for (PendingRead& read : reads_) {
    if (read.deadline <= now) ended.push_back(std::exchange(read.done, nullptr));
    if (read.done) nextDeadline_ = std::min(nextDeadline_, read.deadline);
  }
  std::erase_if(reads_, [](const PendingRead& read) { return !read.done; });
  for (const auto& done : ended) done(notDone(why.code, "The read was not done. " + why.text));
}

}  // namespace raft::node
