#include "serve/admin/resp_client.h"

#include <chrono>

#include "redis/protocol/reply.h"
#include "redis/protocol/words.h"
#include "runtime/listener.h"
#include "serve/flags/subcommand.h"

namespace raft::serve {
namespace {

using ReplyKind = RespReply::Kind;

class AsioRespClient final : public RespClient {
 public:
  AsioRespClient(const RespClientOptions& target, runtime::TlsContext tls)
      : address_(target.address),
        maxReplyBytes_(target.maxReplyBytes),
        patienceAfterStop_(target.patienceAfterStop) {
    if (tls) tls_ = std::make_unique<asio::ssl::context>(tls.release());
    runtime::Connection::Handlers handlers = {
        .received = [this](std::string_view bytes) { input_ += bytes; },
        .closed = [this](const std::string& why) { failure_ = why; }};
    connection_ = std::make_shared<runtime::Connection>(runtime::Socket(io_), tls_.get(), handlers);
  }

  runtime::Connection& connection() { return *connection_; }

  void send(const Words& command) override {
    std::string bytes;
    redis::Reply writer(bytes, redis::Protocol::Resp2);
    writer.array(command.size());
    for (const std::string& word : command) writer.bulk(word);
    connection_->send(std::move(bytes));
  }

  Result<RespReply> receive(Duration timeout) override {
    const auto now = std::chrono::steady_clock::now();
    deadline_ = now + timeout;
    deadlineAfterStop_ = now + patienceAfterStop_;
    allowedBytes_ = maxReplyBytes_;
    connection_->flush();
    if (RespReply reply; !hasFailed_ && readReply(reply, 0)) return reply;
    const std::string sentence = "No reply from " + address_ + ": " + failure_ + ".";
    return connection_->hasOpened() ? unknown(Error::Code::Unreachable, sentence)
                                    : notDone(Error::Code::Unreachable, sentence);
  }

  bool awaitInput(Duration timeout) override {
    const auto deadline = std::chrono::steady_clock::now() + timeout;
    connection_->flush();
    while (unread().empty() && failure_.empty()) {
      if (io_.run_one_until(deadline) == 0) return false;
    }
    return true;
  }

  void endSending() override { connection_->endSending(); }

 private:
  std::string_view unread() const { return std::string_view(input_).substr(readBytes_); }

  // Takes the next bytes, and skips the line break after them. Requires that they have arrived.
  std::string take(std::size_t size) {
    std::string bytes(unread().substr(0, size));
    readBytes_ += size + 2;
    allowedBytes_ -= std::min<std::uint64_t>(allowedBytes_, size + 2);
    return bytes;
  }

  // The parser waits wherever bytes are missing, so it reads each byte once. The next three
  // functions return false if the connection has failed.
  bool readReply(RespReply& reply, int depth) {
    if (!awaitUnread(1)) return false;
    const std::size_t type = std::string_view("+-:$*").find(unread()[0]);
    if (type == std::string_view::npos || depth > maxRespReplyDepth) return refuse();
    std::size_t end = 0;
    while ((end = unread().find("\r\n", end)) == std::string_view::npos) {
      end = unread().size() - 1;
      if (!awaitUnread(end + 2)) return false;
    }
    reply = {static_cast<ReplyKind>(type + 1), take(end).substr(1)};
    if (reply.kind < ReplyKind::Bulk) return true;
    const std::int64_t size = redis::parseInteger(std::exchange(reply.text, {})).value_or(-2);
    if (size < 0) {
      reply.kind = ReplyKind::Null;
      return size == -1 || refuse();
    }
    if (reply.kind == ReplyKind::Bulk) {
      if (!awaitUnread(static_cast<std::uint64_t>(size) + 2)) return false;
      reply.text = take(size);
      return true;
    }
    while (std::ssize(reply.elements) < size) {
      if (!readReply(reply.elements.emplace_back(), depth + 1)) return false;
    }
    return true;
  }

  bool awaitUnread(std::uint64_t size) {
    if (size > allowedBytes_) return refuse();
    while (unread().size() < size && !hasFailed_) {
      input_.erase(0, std::exchange(readBytes_, 0));
      awaitBytes();
    }
    return !hasFailed_;
  }

  bool refuse() {
    failure_ = "It does not speak the Redis protocol";
    awaitBytes();
    return false;
  }

  // Returns when more bytes have arrived, or the connection has failed.
  void awaitBytes() {
    constexpr auto pollInterval = std::chrono::milliseconds(100);
    for (const std::size_t before = input_.size(); input_.size() == before && !hasFailed_;) {
      const auto now = std::chrono::steady_clock::now();
      if (failure_.empty() && isStopRequested() && now >= deadlineAfterStop_)
        failure_ = "Interrupted";
      if (failure_.empty() && now >= deadline_) failure_ = "Timed out";
      hasFailed_ = !failure_.empty();
      hasFailed_ ? connection_->fail(failure_)
                 : static_cast<void>(io_.run_one_until(std::min(deadline_, now + pollInterval)));
    }
  }

  std::string address_;
  std::uint64_t maxReplyBytes_;
  Duration patienceAfterStop_;
  std::unique_ptr<asio::ssl::context> tls_;
  asio::io_context io_{1};
  std::shared_ptr<runtime::Connection> connection_;
  std::string input_;
  std::size_t readBytes_ = 0;  // how much of input_ is parsed
  // These three are for the reply that is being read.
  std::chrono::steady_clock::time_point deadline_ = {};
  std::chrono::steady_clock::time_point deadlineAfterStop_ = {};
  std::uint64_t allowedBytes_ = 0;
  std::string failure_;
  bool hasFailed_ = false;
};

}  // namespace

Result<std::unique_ptr<RespClient>> RespClient::open(const RespClientOptions& target,
                                                     Duration timeout) {
  const Result<runtime::Address> address = runtime::parseAddress(target.address);
  if (!address) return std::unexpected(address.error());
  const auto ips =
      address->isNumeric ? std::vector{address->host} : runtime::resolveHost(address->host);
  if (!ips) return notDone("Cannot reach " + target.address + ": " + ips.error().message + ".");
  Result<runtime::TlsContext> tls = runtime::TlsContext(nullptr, SSL_CTX_free);
  if (target.tls) tls = runtime::loadTlsOfClient(*target.tls, "--tls-");
  if (!tls) return std::unexpected(tls.error());
  auto client = std::make_unique<AsioRespClient>(target, std::move(*tls));
  client->connection().connect(*address, runtime::endpointsOf(*ips, address->port));
  if (target.password.empty()) return client;
  const Result<RespReply> reply = client->call({"AUTH", target.password}, timeout);
  if (!reply) return notDone(reply.error().code, reply.error().message);
  if (reply->isError()) return notDone(target.address + " refuses the password: " + reply->text);
  return client;
}

}  // namespace raft::serve
