// A callback may add a call. So each function here first takes out the calls that end.
#include "node/calls.h"

#include <algorithm>
#include <utility>

namespace raft::node {

namespace {

constexpr std::uint64_t mostBatchBytes = std::uint64_t{256} << 10;  // or one larger command
constexpr std::uint64_t mostBytesInFlight = std::uint64_t{8} << 20;

std::uint64_t weightOf(const std::string& command) { return command.size() + bytesOfACall; }

}  // namespace

void Proposals::add(std::string command, Time deadline, Callback<std::string> done) {
  bytes_ += weightOf(command);
  nextDeadline_ = std::min(nextDeadline_, deadline);
  waiting_.push_back({std::move(command), deadline, std::move(done)});
}

bool Proposals::canSend() const { return !waiting_.empty() && bytesInFlight_ < mostBytesInFlight; }

void Proposals::seal() {
  Batch batch{.sequence = ++lastSequence_, .bytes = 0, .calls = {}};
  batch.calls.reserve(std::min<std::uint64_t>(waiting_.size(), commandsPerEntry_));
  do {
    batch.bytes += weightOf(waiting_.front().command);
    batch.calls.push_back(std::move(waiting_.front()));
    waiting_.pop_front();
  } while (!waiting_.empty() && batch.calls.size() < commandsPerEntry_ &&
           batch.bytes + weightOf(waiting_.front().command) <= mostBatchBytes);
  bytesInFlight_ += batch.bytes;
  batches_.push_back(std::move(batch));
}

// Each batch names the one before it that somebody still waits for. So a batch that overtakes a
// lost one does not count, and one that was given up keeps no other waiting.
void Proposals::send(ServerId origin, std::uint64_t start, bool again, const Submit& submit) {
  const std::uint64_t first = again ? 0 : batches_.size();
  while (canSend()) seal();
  for (std::uint64_t i = first; i < batches_.size(); ++i) {
    machine::Batch batch{.origin = origin,
                         .start = start,
                         .sequence = batches_[i].sequence,
                         .after = i == 0 ? 0 : batches_[i - 1].sequence};
    batch.commands.reserve(batches_[i].calls.size());
    for (const Call& call : batches_[i].calls) batch.commands.emplace_back(call.command);
    submit(std::move(batch));
  }
}

Proposals::Batch Proposals::takeFirst() {
  Batch batch = std::move(batches_.front());
  batches_.pop_front();
  bytes_ -= batch.bytes;
  bytesInFlight_ -= batch.bytes;
  return batch;
}

void Proposals::noteApplied(std::uint64_t sequence, std::vector<std::string>& replies) {
  const bool isAwaited = !batches_.empty() && batches_.front().sequence == sequence;
  if (!isAwaited || batches_.front().calls.size() != replies.size()) return;
  const Batch batch = takeFirst();
  for (std::uint64_t i = 0; i < replies.size(); ++i) {
    if (batch.calls[i].done) batch.calls[i].done(std::move(replies[i]));
  }
}

void Proposals::noteSkipped(std::uint64_t sequence) {
  while (!batches_.empty() && batches_.front().sequence <= sequence) {
    const Batch batch = takeFirst();
    for (const Call& call : batch.calls) {
      if (!call.done) continue;
      call.done(unknown(Error::Code::ReplyLost,
                        "The command was applied, but its reply is lost: this member was behind, "
                        "and got a snapshot in place of that entry."));
    }
  }
}

void Proposals::expire(Time now, const Reason& why) {
  std::vector<Callback<std::string>> unsent;
  std::vector<Callback<std::string>> sent;
  nextDeadline_ = Time::max();
  const auto sift = [&](Call& call, std::vector<Callback<std::string>>& ended) {
    if (call.done && call.deadline <= now) ended.push_back(std::exchange(call.done, nullptr));
    if (call.done) nextDeadline_ = std::min(nextDeadline_, call.deadline);
  };
  const auto hasEnded = [](const Call& call) { return !call.done; };
  for (Call& call : waiting_) {
    sift(call, unsent);
    if (hasEnded(call)) bytes_ -= weightOf(call.command);
  }
  std::erase_if(waiting_, hasEnded);
  for (Batch& batch : batches_) {
    for (Call& call : batch.calls) sift(call, sent);
    if (!std::ranges::all_of(batch.calls, hasEnded)) continue;
    bytes_ -= batch.bytes;
    bytesInFlight_ -= batch.bytes;
    batch.calls.clear();
  }
  std::erase_if(batches_, [](const Batch& batch) { return batch.calls.empty(); });
  for (const auto& done : sent) {
    done(unknown(why.code, "The command may still be applied. " + why.text));
  }
  for (const auto& done : unsent) {
    done(notDone(why.code, "The command was not applied. " + why.text));
  }
}

void Reads::add(Time deadline, Callback<> done) {
  nextDeadline_ = std::min(nextDeadline_, deadline);
  reads_.push_back({.ticket = asked_ + 1, .deadline = deadline, .done = std::move(done)});
}

bool Reads::canAsk() const { return !reads_.empty() && reads_.back().ticket > asked_; }

std::optional<std::uint64_t> Reads::ask(bool again) {
  const bool isOpen = !reads_.empty() && reads_.back().ticket > answered_;
  if (canAsk() || (again && isOpen)) return ++asked_;
  return std::nullopt;
}

void Reads::noteAnswer(std::uint64_t ticket, Index index) {
  if (ticket <= answered_ || ticket > asked_) return;
  auto read = std::ranges::upper_bound(reads_, answered_, {}, &Call::ticket);
  for (; read != reads_.end() && read->ticket <= ticket; ++read) read->index = index;
  answered_ = ticket;
}

void Reads::serve(Index applied) {
  while (!reads_.empty() && reads_.front().ticket <= answered_ && reads_.front().index <= applied) {
    const Callback<> done = std::move(reads_.front().done);
    reads_.pop_front();
    done({});
  }
}

void Reads::expire(Time now, const Reason& why) {
  std::vector<Callback<>> ended;
  nextDeadline_ = Time::max();
  for (Call& read : reads_) {
    if (read.deadline <= now) ended.push_back(std::exchange(read.done, nullptr));
    if (read.done) nextDeadline_ = std::min(nextDeadline_, read.deadline);
  }
  std::erase_if(reads_, [](const Call& read) { return !read.done; });
  for (const auto& done : ended) done(notDone(why.code, "The read was not done. " + why.text));
}

}  // namespace raft::node
