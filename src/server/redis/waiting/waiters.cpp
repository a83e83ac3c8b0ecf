#include "redis/waiting/waiters.h"

#include <algorithm>
#include <ranges>

namespace raft::redis {

void Waiters::add(ClientId client, std::string_view request) {
  BlockingCommand command(request);
  if (command.keyCount() > maxWaitedKeys) {
    return host_.finish(client, command.answerWithError("ERR a command waits for at most " +
                                                        std::to_string(maxWaitedKeys) +
                                                        " keys: use a further connection"));
  }
  const Ticket ticket = tickets_[client] = ++lastTicket_;
  Waiter& waiter =
      waiters_.emplace(ticket, Waiter{ticket, client, std::move(command)}).first->second;
  waiter.bytes = request.size() + (waitedKeyOverheadBytes * waiter.command.keyCount());
  const Millis timeout = waiter.command.timeout();
  // The clock's millisecond may be nearly over.
  const Millis start = host_.now() + 1;
  if (timeout != 0 && timeout < never - start) {
    waiter.timeoutAt = start + timeout;
    timeouts_.emplace(waiter.timeoutAt, ticket);
  }
  queues_.add(ticket, waiter.command);
  review(waiter);
}

bool Waiters::end(ClientId client, Ending ending) {
  const auto found = tickets_.find(client);
  if (found == tickets_.end()) return false;
  Waiter& waiter = waiters_.at(found->second);
  waiter.ending = std::max(waiter.ending, ending);
  review(waiter);
  return true;
}

void Waiters::onKeyChanged(std::string_view key) {
  if (queues_.noteChange(key)) host_.requestAdvance();
}

void Waiters::onAllKeysChanged() {
  if (queues_.noteChangeOfAll()) host_.requestAdvance();
}

void Waiters::onRead(Ticket ticket) {
  const auto found = waiters_.find(ticket);
  if (found == waiters_.end()) return;
  found->second.isCurrent = true;
  review(found->second);
}

void Waiters::onReadFailed(Ticket ticket, std::string_view reason) {
  const auto found = waiters_.find(ticket);
  if (found == waiters_.end()) return;
  Waiter& waiter = found->second;
  waiter.isReading = false;
  if (!waiter.isCurrent && !waiter.isAttempting) fail(waiter, false, reason);
}

// An empty answer says that the store has not run the request.
void Waiters::onAnswer(ClientId client, std::string_view answer) {
  Waiter& waiter = endAttempt(client);
  std::string_view replies = answer;
  const std::string_view reply = takeReply(replies);
  if (reply.empty()) return waitOn(waiter);
  if (isNullReply(reply)) {
    waiter.isCurrent = waiter.hasSeenEmpty = true;
    return waitOn(waiter);
  }
  if (waiter.ending != Ending::Left && !host_.hasLeft(client)) {
    if (waiter.receipt) handOver(client, {*waiter.receipt, waiter.redelivers}, reply.size());
    return finish(waiter, answer);
  }
  if (waiter.receipt) {
    host_.abandon(*waiter.receipt);
  } else {
    std::ranges::move(waiter.command.requestsToPutBack(reply), std::back_inserter(toPutBack_));
  }
  finish(waiter, {});
}

// Without redelivery, a reply that leaves this member counts as received.
void Waiters::handOver(ClientId client, const TriedPop& pop, std::size_t replyBytes) {
  pop.redelivers ? host_.deliver(client, pop.receipt, replyBytes) : host_.release(pop.receipt);
}

bool Waiters::mayTry(Args keys) const {
  return host_.data() != nullptr && !isPuttingBack() &&
         std::ranges::none_of(keys, [&](std::string_view key) { return queues_.has(key); });
}

Millis Waiters::beginTries(ClientId client) {
  host_.checkDeliveries(client);
  return host_.requestDeadline();
}

TriedPop Waiters::beginTry() {
  ++openPops_;
  return {host_.openReceipt(), host_.data()->redelivers(host_.version())};
}

void Waiters::endTries(std::span<const TriedPop> pops, std::size_t delivered, bool mayHaveTaken) {
  openPops_ -= pops.size();
  if (!mayHaveTaken) return;
  for (const TriedPop& pop : std::views::reverse(pops.subspan(delivered)))
    host_.abandon(pop.receipt);
}

void Waiters::onFailure(ClientId client, Failure failure, std::string_view reason) {
  Waiter& waiter = endAttempt(client);
  if (failure == Failure::Unknown && waiter.receipt) host_.abandon(*waiter.receipt);
  if (failure == Failure::Unknown && waiter.command.consumes()) return fail(waiter, true, reason);
  const bool canWaitOn = waiter.isBlocked && (waiter.hasSeenEmpty || waiter.ending == Ending::None);
  if (!canWaitOn || failure == Failure::RefusedForGood) return fail(waiter, false, reason);
  retryAt_ = std::min(retryAt_, host_.now() + waiterRetryMillis);
  waitOn(waiter);
}

void Waiters::onPutBack(bool isDone) {
  if (!isDone) {
    toPutBack_.push_back(std::move(puttingBack_));
    retryAt_ = std::min(retryAt_, host_.now() + waiterRetryMillis);
  }
  puttingBack_ = std::string();
  host_.requestAdvance();
}

void Waiters::advance() {
  const Millis now = host_.now();
  if (retryAt_ <= now) retryAt_ = never;
  while (!timeouts_.empty() && timeouts_.begin()->first <= now) {
    Waiter& waiter = waiters_.at(timeouts_.extract(timeouts_.begin()).value().second);
    waiter.ending = std::max(waiter.ending, Ending::Timeout);
    unsettled_.insert(waiter.ticket);
  }
  putBackNext();
  const Dataset* data = host_.data();
  if (data != nullptr && retryAt_ == never && !isPuttingBack()) {
    queues_.wake(*data, [&](Ticket ticket) {
      Waiter& waiter = waiters_.at(ticket);
      const bool isOver = waiter.ending > Ending::Timeout ||
                          (waiter.ending == Ending::Timeout && waiter.hasSeenEmpty);
      if (!isOver) attempt(waiter, data);
    });
  }
  for (const Ticket ticket : std::exchange(unsettled_, {})) {
    const auto found = waiters_.find(ticket);
    if (found != waiters_.end() && !found->second.isAttempting) settle(found->second, data);
  }
}

Millis Waiters::nextDeadline() const {
  return std::min(retryAt_, timeouts_.empty() ? never : timeouts_.begin()->first);
}

// Takes the next step of a waiter that has no open attempt.
void Waiters::settle(Waiter& waiter, const Dataset* data) {
  const BlockingCommand& command = waiter.command;
  if (waiter.ending == Ending::Left) return finish(waiter, {});
  if (waiter.ending == Ending::Unblocked) {
    return finish(waiter, command.answerWithError("UNBLOCKED client unblocked via CLIENT UNBLOCK"));
  }
  if (const auto denied = waiter.isCurrent && data != nullptr
                              ? command.checkUser(*data, host_.version())
                              : std::nullopt) {
    return finish(waiter, command.answerWithError(errorText(*denied)));
  }
  if (waiter.ending == Ending::Timeout && waiter.hasSeenEmpty) {
    return finish(waiter, command.answerAtTimeout());
  }
  if (waiter.isBlocked && waiter.hasSeenEmpty) return;
  if (!command.consumes() && data != nullptr && command.hasSupply(*data)) {
    return attempt(waiter, data);
  }
  if (!waiter.isCurrent) {
    if (!std::exchange(waiter.isReading, true)) host_.read(waiter.ticket);
  } else if (data != nullptr) {
    look(waiter, *data);
  } else {
    unsettled_.insert(waiter.ticket);
  }
}

// Decides by data that is current whether the waiter blocks.
void Waiters::look(Waiter& waiter, const Dataset& data) {
  if (!waiter.hasSeenEmpty && waiter.command.mustRunFirst(data)) return attempt(waiter, &data);
  if (!std::exchange(waiter.isBlocked, true)) {
    ++blockedCount_;
    waiter.command.beginWaiting(data);
  }
  waiter.hasSeenEmpty = waiter.hasSeenEmpty || !waiter.command.hasSupply(data);
  if (waiter.ending != Ending::Timeout) return;
  if (waiter.hasSeenEmpty) return finish(waiter, waiter.command.answerAtTimeout());
  // Others have claimed the elements that it sees. They may leave some, so only the store can tell.
  if (isPuttingBack()) return void(unsettled_.insert(waiter.ticket));
  attempt(waiter, &data);
}

void Waiters::attempt(Waiter& waiter, const Dataset* data) {
  if (host_.hasLeft(waiter.client)) return void(end(waiter.client, Ending::Left));
  const bool consumes = waiter.command.consumes();
  waiter.isAttempting = true;
  if (consumes) ++openPops_;
  queues_.claim(waiter.ticket, data);
  waiter.redelivers = data != nullptr && data->redelivers(host_.version());
  // A leader that lacks version 7 would put back what this member has delivered.
  const bool parks =
      waiter.command.removes() && (waiter.redelivers || parksEveryPop(host_.version()));
  waiter.receipt = parks ? std::optional(host_.openReceipt()) : std::nullopt;
  host_.checkDeliveries(waiter.client);  // the release then shares the pop's entry
  host_.attempt(waiter.client,
                {.bytes = waiter.command.request(host_.requestDeadline(), waiter.receipt),
                 .isReadOnly = !consumes,
                 .mayBeLongRead = !consumes});
}

Waiters::Waiter& Waiters::endAttempt(ClientId client) {
  Waiter& waiter = waiters_.at(tickets_.at(client));
  waiter.isAttempting = false;
  if (waiter.command.consumes()) --openPops_;
  host_.requestAdvance();
  return waiter;
}

void Waiters::waitOn(Waiter& waiter) {
  queues_.release(waiter.ticket);
  review(waiter);
}

// Waits for the open pops, since their elements may have to go back first.
void Waiters::putBackNext() {
  if (toPutBack_.empty() || !puttingBack_.empty() || openPops_ != 0 || retryAt_ != never) return;
  puttingBack_ = std::move(toPutBack_.back());
  toPutBack_.pop_back();
  host_.putBack(puttingBack_);
}

void Waiters::review(const Waiter& waiter) {
  unsettled_.insert(waiter.ticket);
  host_.requestAdvance();
}

void Waiters::finish(const Waiter& waiter, std::string_view answer) {
  host_.finish(remove(waiter), answer);
}

void Waiters::fail(const Waiter& waiter, bool mayHappen, std::string_view reason) {
  if (waiter.ending == Ending::Left || host_.hasLeft(waiter.client)) return finish(waiter, {});
  host_.fail(remove(waiter), mayHappen, reason);
}

Waiters::ClientId Waiters::remove(const Waiter& waiter) {
  const ClientId client = waiter.client;
  const Ticket ticket = waiter.ticket;
  if (waiter.isBlocked) --blockedCount_;
  timeouts_.erase({waiter.timeoutAt, ticket});
  unsettled_.erase(ticket);
  queues_.remove(ticket);
  tickets_.erase(client);
  waiters_.erase(ticket);
  return client;
}

bool Waiters::isBlocked(ClientId client) const {
  const auto found = tickets_.find(client);
  return found != tickets_.end() && waiters_.at(found->second).isBlocked;
}

std::uint64_t Waiters::bytesOf(ClientId client) const {
  const auto found = tickets_.find(client);
  return found == tickets_.end() ? 0 : waiters_.at(found->second).bytes;
}

}  // namespace raft::redis
