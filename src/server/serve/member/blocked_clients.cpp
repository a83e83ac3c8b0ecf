#include "serve/member/blocked_clients.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "serve/limits.h"
#include "serve/member/write_gate.h"

namespace raft::serve {
namespace {

redis::Millis millisOf(const Host& host) {
  return std::chrono::floor<std::chrono::milliseconds>(host.now().time_since_epoch()).count();
}

void logFailedPutBack(Host& host, std::string_view reason) {
  host.log({"connection", "putBackFailed",
            "A client has left before the reply to its blocking pop, and this member could not put "
            "the elements back: " +
                std::string(reason)});
}

}  // namespace

BlockedClients::BlockedClients(serve::Host& host, ClientConnection::Shared& shared,
                               ClientPool& clients, GetStore store, Duration timeout)
    : host_(host),
      shared_(shared),
      clients_(clients),
      store_(std::move(store)),
      timeout_(timeout),
      deliveries_(host, *shared.member),
      timer_(host.newTimer()) {
  shared_.service.waiters = &waiters_;
}

// A stopping member pops nothing, so no wait times out: that would say that its queue is empty.
redis::Millis BlockedClients::now() const { return std::min(millisOf(host_), stoppingSince_); }

redis::Millis BlockedClients::requestDeadline() const {
  return shared_.clusterTime() + std::chrono::ceil<std::chrono::milliseconds>(timeout_).count();
}

bool BlockedClients::prepareStop() {
  stoppingSince_ = now();
  const std::chrono::milliseconds waited(millisOf(host_) - stoppingSince_);
  if (waited >= maxSettlingTime) return true;
  if (!deliveries_.settleAll() || waiters_.hasOpenPops()) return false;
  // If all members stop at once, the others need a quorum to settle their jobs. A follower may not
  // have applied their last pops yet.
  const redis::Store* store = store_();
  if (store == nullptr || !store->data().settings.redelivery) return true;
  return waited >= tickInterval && store->data().parked.size() == 0;
}

// Without data, no further pop begins.
const redis::Dataset* BlockedClients::data() const {
  const redis::Store* store = stoppingSince_ == redis::never ? store_() : nullptr;
  return store != nullptr ? &store->data() : nullptr;
}

bool BlockedClients::hasLeft(ClientId client) const { return clients_.at(client).hasLeft(); }

// The member runs the callbacks of the entries that it has applied before the loop's handlers.
void BlockedClients::requestAdvance() {
  if (std::exchange(isAdvanceRequested_, true)) return;
  host_.post([this] {
    isAdvanceRequested_ = false;
    advance();
  });
}

// The timer may be early, which costs less than to set it again after each command.
void BlockedClients::advance() {
  waiters_.advance();
  if (waiters_.nextDeadline() >= timerAt_ || stoppingSince_ != redis::never) return;
  timerAt_ = std::min(waiters_.nextDeadline(), now() + maxBlockedTimerMillis);
  timer_->set(serve::Host::Instant(std::chrono::milliseconds(timerAt_)), [this] {
    timerAt_ = redis::never;
    advance();
  });
}

void BlockedClients::read(redis::Ticket ticket) {
  const auto done = [this, ticket](const Result<>& result) {
    result ? waiters_.onRead(ticket) : waiters_.onReadFailed(ticket, result.error().message);
  };
  shared_.member->read([](const machine::Machine&) {}, done, {});
}

void BlockedClients::attempt(ClientId client, redis::PendingRequest request) {
  clients_.at(client).submit(std::move(request));
}

// After a timeout nobody would know whether to send it again. Until then, the member does that for
// each new leader, and it takes effect once.
void BlockedClients::putBack(std::string request) {
  if (request.size() > shared_.writes->roomFor(redis::WritePriority::Expiry)) {
    return waiters_.onPutBack(false);  // Waiters tries again
  }
  shared_.member->propose(std::move(request), std::bind_front(&BlockedClients::onPutBack, this),
                          std::chrono::years(1));
}

void BlockedClients::onPutBack(const Result<std::string>& answer) {
  if (answer) {
    std::string_view replies = *answer;
    if (redis::isErrorReply(redis::takeReply(replies))) {
      logFailedPutBack(host_, "their key has another type now.");
    }
    return waiters_.onPutBack(!answer->empty());
  }
  const Error& error = answer.error();
  const bool isHopeless = error.code == Error::Code::TooLarge || error.code == Error::Code::Stopped;
  if (isHopeless) logFailedPutBack(host_, error.message);
  waiters_.onPutBack(isHopeless || error.kind == Error::Kind::Unknown);
}

void BlockedClients::deliver(ClientId client, const redis::Receipt& receipt,
                             std::size_t replyBytes) {
  const ClientConnection& to = clients_.at(client);
  deliveries_.track(receipt, client, to.connection(), to.bytesBeforeReply() + replyBytes);
}

void BlockedClients::finish(ClientId client, std::string_view answer) {
  clients_.at(client).endWait(std::string(answer));
}

void BlockedClients::fail(ClientId client, bool mayHappen, std::string_view reason) {
  clients_.at(client).endWait(mayHappen ? unknown(std::string(reason))
                                        : notDone(std::string(reason)));
}

}  // namespace raft::serve
