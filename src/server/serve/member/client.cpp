#include "serve/member/client.h"

#include <algorithm>
#include <array>
#include <chrono>

#include "redis/waiting/waiters.h"
#include "serve/limits.h"
#include "serve/member/buffer_budget.h"
#include "serve/member/long_reads.h"
#include "serve/member/operations.h"
#include "serve/member/write_gate.h"

namespace raft::serve {

namespace {

redis::Waiters::Failure failureOf(const Error& error, bool isOutOfService) {
  using Failure = redis::Waiters::Failure;
  if (error.kind == Error::Kind::Unknown) return Failure::Unknown;
  if (isOutOfService) return Failure::RefusedForGood;
  using enum Error::Code;
  constexpr std::array lasting = {Stopped, CannotWrite, Diverged, Removed, Replaced, NeedsUpgrade};
  return std::ranges::count(lasting, error.code) != 0 ? Failure::RefusedForGood : Failure::Refused;
}

}  // namespace

redis::Millis wallClockMillis() {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return std::chrono::floor<std::chrono::milliseconds>(now).count();
}

ClientConnection::ClientConnection(Shared& shared, std::uint64_t id, const Transport& transport)
    : shared_(shared), session_(shared.service, id, transport.address), info_(transport.info) {
  const auto reach = [this](Link link) {
    link_ = std::max(link_, link);
    proceed();
  };
  const auto wrote = [this] {
    stalledSeconds_ = 0;
    activeAt_ = shared_.now();
    proceed();
  };
  connection_ = transport.open({.received = std::bind_front(&ClientConnection::receive, this),
                                .closed = [reach](const std::string&) { reach(Link::Broken); },
                                .ended = [reach] { reach(Link::InputClosed); },
                                .wrote = wrote,
                                .opened = [this] { noteLogin(); }});
}

void ClientConnection::noteLogin() {
  if (hasLoggedIn_ || isDropped() || !connection_->hasOpened()) return;
  hasLoggedIn_ = session_.client.isAuthenticated;
  if (hasLoggedIn_) shared_.loggedIn(session_.client.id);
}

void ClientConnection::receive(std::string_view bytes) {
  activeAt_ = shared_.now();
  receivedSinceRequest_ += bytes.size();
  session_.receive(bytes);
  proceed();
}

bool ClientConnection::hasRoomForReplies() const {
  const std::uint64_t unread = unsentBytes() + replies_.size();
  if (!session_.client.isAuthenticated) return unread < maxUnsentBytesBeforeAuth;
  if (unread > shared_.budget->freeBytes() && shared_.budget->isCrowded()) return false;
  return unread < shared_.service.limits.replyBytes;
}

// A stopped member runs each callback at once, which calls this again. It must not recurse, since a
// client may have pipelined very many commands.
void ClientConnection::proceed() {
  if (link_ == Link::Done || std::exchange(isProceeding_, true)) return;
  idleSeconds_ = 0;
  if (loss() && !isDropped()) drop({});
  const std::size_t before = replies_.size();
  while (session_.canProcessInput() && hasRoomForReplies() && replies_.size() == before) {
    if (auto request = session_.processInput(replies_)) submit(std::move(*request));
  }
  isProceeding_ = false;
  if (isInputClosed() || session_.isClosed()) leaveWaiters();
  noteLogin();
  send();
  updateConnection();
}

// Messages stay in the outbox, where subscribers share them, until the socket can take them.
void ClientConnection::send() {
  redis::pubsub::Outbox& outbox = session_.subscriber.outbox;
  const bool hasWork = session_.canProcessInput() || session_.isWaiting();
  if (session_.isClosed() || !isConnected() || (isInputClosed() && !hasWork)) {
    session_.subscriber.unsubscribeAll();
    shared_.service.tracker.onLeft(session_.client.id);
  } else if (shared_.service.census.holds(session_.client.id)) {
    return;
  }
  if (!isConnected()) outbox.clear();
  auto bytes = outbox.take(replies_, connection_->unsentBytes() == 0 ? messageChunkBytes : 0);
  shared_.service.statistics.sentBytes += bytes.size();
  connection_->send(std::move(bytes));
  connection_->flush();
  if (outbox.bytes() != 0 && connection_->unsentBytes() == 0) connection_->defer();
}

std::uint64_t ClientConnection::unsentBytes() const {
  return isConnected() ? connection_->unsentBytes() + session_.subscriber.outbox.bytes() : 0;
}

void ClientConnection::updateConnection() {
  const bool hasWork = session_.canProcessInput() || session_.isWaiting();
  updateBudget();
  BufferBudget& budget = *shared_.budget;
  const bool takesInput = !session_.isClosed() && !isInputClosed();
  const bool isInputHeld = takesInput && budget.isFull() &&
                           session_.inputBytes() > shared_.budget->freeBytes() &&
                           (hasWork || !budget.mayOverdraw(session_.client.id));
  const bool isBlocked = session_.canProcessInput() && !hasRoomForReplies();
  if (isInputHeld || (isBlocked && budget.isCrowded())) waitForRoom();
  if (pressure_ != Pressure::None)
    pressure_ = isInputHeld ? Pressure::InputHeld : Pressure::Waiting;
  if (session_.canProcessInput() && !isBlocked) connection_->defer();  // other clients go first
  connection_->pause(isInputHeld ||
                     (hasWork && takesInput && session_.unansweredBytes() > maxClientBacklogBytes));
  if (hasWork || unsentBytes() != 0) return;
  if (isInputClosed()) {
    link_ = Link::Done;
    updateBudget();
    disconnect();
    shared_.done(session_.client.id);
  } else if (session_.isClosed()) {
    connection_->endSending();
  }
}

std::uint64_t ClientConnection::bufferBytes() const {
  return session_.inputBytes() + (isConnected() ? connection_->heldBytes() : 0) +
         (readResult_ ? readResult_->size() : 0) + session_.subscriber.outbox.replyBytes() +
         (isInBlockingCommand_ ? shared_.service.waiters->bytesOf(session_.client.id) : 0);
}

void ClientConnection::updateBudget() {
  shared_.budget->set(session_.client.id, isDropped() ? 0 : bufferBytes());
}

void ClientConnection::waitForRoom() {
  if (pressure_ != Pressure::None) return;
  pressure_ = Pressure::Waiting;
  shared_.waitingForRoom.push_back(session_.client.id);
}

void ClientConnection::resume() {
  pressure_ = Pressure::None;
  if (read_ == Read::Postponed) repeatRead();
  proceed();
}

bool ClientConnection::waitsForMember() const {
  if (isInBlockingCommand_ && shared_.service.waiters->isBlocked(session_.client.id)) return false;
  if (unsentBytes() != 0) return false;
  if (session_.isWaiting() || session_.canProcessInput() || pressure_ == Pressure::InputHeld)
    return true;
  // A busy member reads late. But input that never completes a request is no excuse.
  return !session_.isClosed() && receivedSinceRequest_ <= shared_.service.limits.requestBytes &&
         connection_->hasUnread();
}

void ClientConnection::drop(std::string_view lastWords) {
  link_ = std::max(link_, Link::Dropped);
  session_.close();
  connection_->send(std::string(lastWords));
  connection_->flush();
  connection_->fail("The member has dropped the client");
  updateBudget();
}

void ClientConnection::dismiss() {
  if (session_.isClosed() || link_ == Link::Done) return;
  if (session_.isSettingUp() && unsentBytes() + replies_.size() == 0) return drop({});
  if (session_.isWaiting() && !shared_.service.waiters->isIdle(session_.client.id)) return;
  session_.close();
  proceed();
}

redis::ConnectionInfo ClientConnection::describe() const {
  const Clock::time_point now = shared_.now();
  redis::ConnectionInfo info = info_;
  info.ageSeconds = (now - openedAt_) / std::chrono::seconds(1);
  info.idleSeconds = (now - activeAt_) / std::chrono::seconds(1);
  info.unsentBytes = unsentBytes();
  info.bufferBytes = clientReadBytes + bufferBytes();
  return info;
}

void ClientConnection::submit(redis::PendingRequest request) {
  receivedSinceRequest_ = 0;
  if (!request.adminCommand.empty()) {
    const auto finish = [this](const AdminOperation::Write& write) {
      std::string answer;
      const std::size_t place = redis::beginReply(answer);
      redis::Reply reply(answer, session_.client.protocol);
      write(reply);
      redis::endReply(answer, place);
      complete(answer);
    };
    return execute({std::move(request.adminCommand), *shared_.member, finish, session_.client.id,
                    *shared_.backups});
  }
  if (request.mayBlock) {
    // Also while it waits, or a job that returns could go to the vanished machine once more.
    const redis::Dataset* data = shared_.service.data();
    if (data != nullptr && data->redelivers(shared_.service.version())) connection_->watchPeer();
    isInBlockingCommand_ = true;
    return shared_.service.waiters->add(session_.client.id, request.bytes);
  }
  if (session_.isSettingUp() && shared_.service.hasGivenUp()) {
    ++shared_.failed.notDone;
    return session_.fail(false, {}, replies_);
  }
  submittedAt_ = shared_.now();
  request_ = std::move(request);
  request_.isReadOnly ? read() : propose();
}

void ClientConnection::read() {
  const auto reader = [this](const machine::Machine& machine) {
    if (read_ == Read::TooLarge && !hasRoomForRead()) return;
    if (request_.mayBeLongRead && storeOf(machine).isLongRead(request_.bytes, machine.version)) {
      read_ = Read::Long;
      return;
    }
    takeReadResult(storeOf(machine).read(request_.bytes, shared_.clusterTime(),
                                         shared_.random.next(), machine.version));
  };
  const auto done = [this](const Result<>& result) {
    if (!result) return complete(std::unexpected(result.error()));
    read_ == Read::Long ? readOnThread() : completeRead();
  };
  shared_.member->read(reader, done, {});
}

// Only its reply frees a large request.
bool ClientConnection::hasRoomForRead() const {
  if (!shared_.budget->isFull()) return true;
  return session_.inputBytes() > shared_.budget->freeBytes() &&
         shared_.budget->mayOverdraw(session_.client.id);
}

// A read can be repeated, so a large reply that finds no room is thrown away.
void ClientConnection::takeReadResult(std::optional<std::string> result) {
  const bool isTooLarge =
      result && result->size() > shared_.budget->freeBytes() && !hasRoomForRead();
  read_ = isTooLarge ? Read::TooLarge : Read::Plain;
  readResult_ = isTooLarge ? std::nullopt : std::move(result);
  updateBudget();
}

void ClientConnection::repeatRead() {
  read_ = hasRoomForRead() ? Read::TooLarge : Read::Postponed;
  read_ == Read::Postponed ? waitForRoom() : read();
}

void ClientConnection::readOnThread() {
  const auto done = [this](Result<LongReads::Answer> answer, std::string request) {
    if (!answer) return complete(std::unexpected(answer.error()));
    request_.bytes = std::move(request);
    takeReadResult(std::move(*answer));
    completeRead();
  };
  shared_.longReads->add(
      {std::exchange(request_.bytes, {}), [this] { return isConnected(); }, done});
}

void ClientConnection::completeRead() {
  if (read_ == Read::TooLarge) return repeatRead();
  std::optional<std::string> answer = std::exchange(readResult_, std::nullopt);
  if (!answer) return propose();
  complete(std::move(*answer));
}

void ClientConnection::propose() {
  shared_.service.tracker.onProposed(session_.client.id, request_.bytes);
  shared_.writes->add(
      {.request = std::exchange(request_.bytes, {}),
       .priority = session_.priority(),
       .isTransaction = session_.transaction || session_.pendingTransaction() != nullptr,
       .done = [this](const Result<std::string>& answer) { complete(answer); }});
}

void ClientConnection::complete(const Result<std::string>& answer) {
  read_ = Read::Plain;
  std::string().swap(request_.bytes);  // an assignment would keep the memory
  countRequest();
  if (isInBlockingCommand_) return tellWaiters(answer);
  const Duration time = std::exchange(requestTime_, {});
  if (answer) {
    replies_.reserve(replies_.size() + answer->size());
    session_.complete(*answer, replies_, time);
  } else {
    const bool mayHappen = answer.error().kind == Error::Kind::Unknown;
    ++(mayHappen ? shared_.failed.unknown : shared_.failed.notDone);
    session_.fail(mayHappen, answer.error().message, replies_, time);
    if (shared_.isOutOfService) session_.close();
  }
  proceed();
}

void ClientConnection::tellWaiters(const Result<std::string>& answer) {
  redis::Waiters& waiters = *shared_.service.waiters;
  if (answer) return waiters.onAnswer(session_.client.id, *answer);
  waiters.onFailure(session_.client.id, failureOf(answer.error(), shared_.isOutOfService),
                    answer.error().message);
}

void ClientConnection::leaveWaiters() {
  if (!isInBlockingCommand_) return;
  shared_.service.waiters->end(session_.client.id, redis::Waiters::Ending::Left);
}

// A client that has left gets no reply, so its later commands must not run.
void ClientConnection::endWait(const Result<std::string>& answer) {
  isInBlockingCommand_ = false;
  if (answer && answer->empty()) session_.close();
  complete(answer);
}

// Back pressure is enough for a slow client. But one that writes all its commands before it reads
// would deadlock, so it gets an error.
void ClientConnection::checkForStall() {
  // With so much input, the member may have stopped reading, and would not see its end.
  if (isInBlockingCommand_ && session_.inputBytes() > shared_.budget->freeBytes() && hasLeft())
    leaveWaiters();
  const bool isBlocked = session_.canProcessInput() && !hasRoomForReplies();
  const bool isClosing = (session_.isClosed() || isInputClosed()) && !session_.isWaiting();
  stalledSeconds_ = isBlocked || isClosing ? stalledSeconds_ + 1 : 0;
  if (stalledSeconds_ <= maxStalledSeconds) return;
  stalledSeconds_ = 0;
  if (!isBlocked) return connection_->fail("The client does not leave");
  redis::Reply(replies_, session_.client.protocol)
      .error(
          "ERR this client has too many unread replies (--max-reply), so this command and the "
          "later ones have not run");
  ++shared_.dropped.slow;
  session_.close();
  proceed();
}

}  // namespace raft::serve
