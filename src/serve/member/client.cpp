#include "serve/member/client.h"

#include <chrono>
#include <limits>

#include "serve/limits.h"
#include "serve/member/operations.h"

namespace raft::serve {

namespace {

std::string addressOf(const runtime::Socket& socket) {
  std::error_code error;
  const asio::ip::tcp::endpoint peer = socket.remote_endpoint(error);
  const std::string host = peer.address().to_string();
  return (peer.address().is_v6() ? "[" + host + "]" : host) + ":" + std::to_string(peer.port());
}

}  // namespace

redis::Millis wallClockMillis() {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return std::chrono::floor<std::chrono::milliseconds>(now).count();
}

ClientConnection::ClientConnection(Shared& shared, std::uint64_t id, runtime::Socket socket)
    : shared_(shared), session_(shared.service, id, addressOf(socket)) {
  // Without keepalive, a client whose machine has vanished would hold its connection for ever.
  std::error_code ignored;
  std::ignore = socket.set_option(runtime::Socket::keep_alive(true), ignored);
  const auto ended = [this] {
    isInputClosed_ = true;
    proceed();
  };
  const auto closed = [this, ended](const std::string&) {
    isConnected_ = false;
    ended();
  };
  const auto wrote = [this] {
    stalledSeconds_ = 0;
    proceed();
  };
  connection_ = std::make_shared<runtime::Connection>(
      std::move(socket), shared.tls,
      runtime::Connection::Handlers{std::bind_front(&ClientConnection::receive, this), closed,
                                    ended, wrote},
      runtime::Connection::Sizes{clientReadBytes, std::numeric_limits<std::uint64_t>::max()});
  connection_->accept();
}

void ClientConnection::receive(std::string_view bytes) {
  session_.receive(bytes);
  proceed();
}

bool ClientConnection::hasRoomForReplies() const {
  const bool isAuthenticated = session_.client.isAuthenticated;
  return unsentBytes() + replies_.size() <
         (isAuthenticated ? shared_.service.limits.replyBytes : maxUnsentBytesBeforeAuth);
}

// A stopped member runs each callback at once, which calls this again. It must not recurse, since a
// client may have pipelined very many commands.
void ClientConnection::proceed() {
  if (isDone_ || std::exchange(isProceeding_, true)) return;
  const std::size_t before = replies_.size();
  while (session_.canProcessInput() && hasRoomForReplies() && replies_.size() == before) {
    if (auto request = session_.processInput(replies_)) submit(std::move(*request));
  }
  isProceeding_ = false;
  connection_->send(std::exchange(replies_, {}));
  connection_->flush();
  updateConnection();
}

void ClientConnection::updateConnection() {
  const bool hasWork = session_.canProcessInput() || session_.isWaiting();
  if (session_.canProcessInput() && hasRoomForReplies())
    connection_->defer();  // other clients go first
  connection_->pause(hasWork && !session_.isClosed() &&
                     session_.unansweredBytes() > maxClientBacklogBytes);
  if (hasWork || unsentBytes() != 0) return;
  if (isInputClosed_) {
    isDone_ = true;
    disconnect();
    shared_.done(session_.client.id);
  } else if (session_.isClosed()) {
    connection_->endSending();
  }
}

void ClientConnection::submit(redis::PendingRequest request) {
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
  encodedRequest_ = std::move(request.bytes);
  request.isReadOnly ? read() : propose();
}

void ClientConnection::read() {
  const auto reader = [this](const machine::Machine& machine) {
    readResult_ = storeOf(machine).read(encodedRequest_, shared_.clusterTime(),
                                        shared_.random.next(), machine.version);
  };
  const auto done = [this](const Result<>& result) {
    if (!result) return complete(std::unexpected(result.error()));
    if (!readResult_) return propose();
    encodedRequest_ = {};
    complete(*std::exchange(readResult_, std::nullopt));
  };
  shared_.member->read(reader, done, {});
}

void ClientConnection::propose() {
  shared_.member->propose(std::exchange(encodedRequest_, {}),
                          [this](const Result<std::string>& answer) { complete(answer); }, {});
}

void ClientConnection::complete(const Result<std::string>& answer) {
  if (answer) {
    replies_.reserve(replies_.size() + answer->size());
    session_.complete(*answer, replies_);
  } else {
    const bool mayHappen = answer.error().kind == Error::Kind::Unknown;
    ++(mayHappen ? shared_.failed.unknown : shared_.failed.notDone);
    session_.fail(mayHappen, answer.error().message, replies_);
  }
  proceed();
}

// Back pressure is enough for a slow client. But one that writes all its commands before it reads
// would deadlock, so it gets an error.
void ClientConnection::checkForStall() {
  const bool isBlocked = session_.canProcessInput() && !hasRoomForReplies();
  const bool isClosing = (session_.isClosed() || isInputClosed_) && !session_.isWaiting();
  stalledSeconds_ = isBlocked || isClosing ? stalledSeconds_ + 1 : 0;
  if (stalledSeconds_ <= maxStalledSeconds) return;
  stalledSeconds_ = 0;
  if (!isBlocked) return connection_->fail("The client does not leave");
  redis::Reply(replies_, session_.client.protocol)
      .error(
          "ERR this client has too many unread replies (--max-reply), so this command and the "
          "later ones have not run");
  session_.close();
  proceed();
}

}  // namespace raft::serve
