#include "serve/member/client.h"

#include <chrono>
#include <limits>

#include "serve/member/operations.h"

namespace raft::serve {

namespace {

constexpr std::size_t clientReadBytes = std::size_t{16} << 10;
constexpr std::size_t mostBacklog = std::size_t{1} << 20;  // then the client must wait to send
constexpr std::uint64_t mostUnreadWithoutPassword = std::uint64_t{64} << 10;
constexpr int secondsOfPatience = 5;

std::string addressOf(const runtime::Socket& socket) {
  std::error_code error;
  const asio::ip::tcp::endpoint peer = socket.remote_endpoint(error);
  const std::string host = peer.address().to_string();
  return (peer.address().is_v6() ? "[" + host + "]" : host) + ":" + std::to_string(peer.port());
}

}  // namespace

redis::Millis clockNow() {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return std::chrono::floor<std::chrono::milliseconds>(now).count();
}

Client::Client(Shared& shared, std::uint64_t id, runtime::Socket socket)
    : shared_(shared), session_(shared.service, id, addressOf(socket)) {
  // So that a client whose machine has vanished does not keep its place for ever.
  std::error_code ignored;
  std::ignore = socket.set_option(runtime::Socket::keep_alive(true), ignored);
  const auto ended = [this] {
    hasEnded_ = true;
    proceed();
  };
  const auto closed = [this, ended](const std::string&) {
    isConnected_ = false;
    ended();
  };
  const auto wrote = [this] {
    idleSeconds_ = 0;
    proceed();
  };
  connection_ = std::make_shared<runtime::Connection>(
      std::move(socket), shared.tls,
      runtime::Connection::Handlers{std::bind_front(&Client::receive, this), closed, ended, wrote},
      runtime::Connection::Sizes{clientReadBytes, std::numeric_limits<std::uint64_t>::max()});
  connection_->accept();
}

void Client::receive(std::string_view bytes) {
  session_.receive(bytes);
  proceed();
}

bool Client::hasRoom() const {
  const bool isKnown = session_.client.isAuthenticated;
  return unsent() + out_.size() <
         (isKnown ? shared_.service.limits.replyBytes : mostUnreadWithoutPassword);
}

// A member that has stopped ends a call at once. That must not nest, since a client may have sent
// very many.
void Client::proceed() {
  if (isDone_ || std::exchange(isProceeding_, true)) return;
  const std::size_t before = out_.size();
  while (session_.canProcessInput() && hasRoom() && out_.size() == before) {
    if (auto request = session_.processInput(out_)) begin(std::move(*request));
  }
  isProceeding_ = false;
  connection_->send(std::exchange(out_, {}));
  connection_->flush();
  settle();
}

void Client::settle() {
  const bool hasWork = session_.canProcessInput() || session_.isWaiting();
  if (session_.canProcessInput() && hasRoom()) connection_->defer();  // others come first
  connection_->pause(hasWork && !session_.isClosed() && session_.unansweredBytes() > mostBacklog);
  if (hasWork || unsent() != 0) return;
  if (hasEnded_) {
    isDone_ = true;
    disconnect();
    shared_.done(session_.client.id);
  } else if (session_.isClosed()) {
    connection_->endSending();
  }
}

void Client::begin(redis::PendingRequest request) {
  if (!request.adminCommand.empty()) {
    const auto finish = [this](const Operation::Write& write) {
      std::string answer;
      const std::size_t place = redis::beginReply(answer);
      redis::Reply reply(answer, session_.client.protocol);
      write(reply);
      redis::endReply(answer, place);
      end(answer);
    };
    return operate({std::move(request.adminCommand), *shared_.member, finish, session_.client.id,
                    *shared_.backups});
  }
  request_ = std::move(request.bytes);
  request.isReadOnly ? read() : propose();
}

void Client::read() {
  const auto reader = [this](const machine::Machine& machine) {
    readAnswer_ = storeOf(machine).read(request_, clockNow(), shared_.random.next());
  };
  const auto done = [this](const Result<>& ran) {
    if (!ran) return end(std::unexpected(ran.error()));
    if (!readAnswer_) return propose();
    request_ = {};
    end(*std::exchange(readAnswer_, std::nullopt));
  };
  shared_.member->read(reader, done, {});
}

void Client::propose() {
  shared_.member->propose(std::exchange(request_, {}),
                          [this](const Result<std::string>& answer) { end(answer); }, {});
}

void Client::end(const Result<std::string>& answer) {
  if (answer) {
    out_.reserve(out_.size() + answer->size());
    session_.complete(*answer, out_);
  } else {
    const bool mayHappen = answer.error().kind == Error::Kind::Unknown;
    ++(mayHappen ? shared_.failed.unknown : shared_.failed.notDone);
    session_.fail(mayHappen, answer.error().message, out_);
  }
  proceed();
}

// A client that is merely slow is made to wait. But one that writes all its commands before it
// reads would then wait for ever.
void Client::watch() {
  const bool isBlocked = session_.canProcessInput() && !hasRoom();
  const bool isLeaving = (session_.isClosed() || hasEnded_) && !session_.isWaiting();
  idleSeconds_ = isBlocked || isLeaving ? idleSeconds_ + 1 : 0;
  if (idleSeconds_ <= secondsOfPatience) return;
  idleSeconds_ = 0;
  if (!isBlocked) return connection_->fail("The client does not leave");
  redis::Reply(out_, session_.client.protocol)
      .error(
          "ERR this client has too many unread replies (--max-reply), so this command and the "
          "later ones have not run");
  session_.close();
  proceed();
}

}  // namespace raft::serve
