#include "serve/admin/resp_client.h"

#include <chrono>

#include "redis/protocol/reply.h"
#include "redis/protocol/words.h"
#include "runtime/listener.h"
#include "serve/flags/subcommand.h"
#include "serve/limits.h"

namespace raft::serve {
namespace {

using ReplyKind = RespReply::Kind;

enum class ParseResult : std::uint8_t { Complete, Incomplete, Malformed };

ParseResult parseReply(std::string_view& bytes, RespReply& reply, int depth = 0) {
  if (bytes.empty()) return ParseResult::Incomplete;
  const std::size_t type = std::string_view("+-:$*").find(bytes[0]);
  if (type == std::string_view::npos || depth > maxRespReplyDepth) return ParseResult::Malformed;
  const std::size_t end = bytes.find("\r\n");
  if (end == std::string_view::npos) return ParseResult::Incomplete;
  reply = {static_cast<ReplyKind>(type + 1), std::string(bytes.substr(1, end - 1))};
  bytes.remove_prefix(end + 2);
  if (reply.kind < ReplyKind::Bulk) return ParseResult::Complete;
  const std::int64_t size = redis::parseInteger(std::exchange(reply.text, {})).value_or(-2);
  if (size < 0) {
    reply.kind = ReplyKind::Null;
    return size == -1 ? ParseResult::Complete : ParseResult::Malformed;
  }
  if (reply.kind == ReplyKind::Bulk) {
    if (std::ssize(bytes) - 2 < size) return ParseResult::Incomplete;
    reply.text = bytes.substr(0, size);
    bytes.remove_prefix(size + 2);
    return ParseResult::Complete;
  }
  ParseResult parsed = ParseResult::Complete;
  while (parsed == ParseResult::Complete && std::ssize(reply.elements) < size) {
    parsed = parseReply(bytes, reply.elements.emplace_back(), depth + 1);
  }
  return parsed;
}

class AsioRespClient final : public RespClient {
 public:
  AsioRespClient(std::string address, runtime::TlsContext tls) : address_(std::move(address)) {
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
    const auto deadline = std::chrono::steady_clock::now() + timeout;
    connection_->flush();
    while (!hasFailed_) {
      std::string_view rest = input_;
      RespReply reply;
      const ParseResult parsed = parseReply(rest, reply);
      if (parsed == ParseResult::Complete) {
        input_.erase(0, input_.size() - rest.size());
        return reply;
      }
      if (parsed == ParseResult::Malformed || input_.size() > maxRespReplyBytes) {
        failure_ = "It does not speak the protocol of Redis";
      }
      awaitBytes(deadline);
    }
    const std::string sentence = "No reply from " + address_ + ": " + failure_ + ".";
    return connection_->hasOpened() ? unknown(Error::Code::Unreachable, sentence)
                                    : notDone(Error::Code::Unreachable, sentence);
  }

  bool awaitInput(Duration timeout) override {
    const auto deadline = std::chrono::steady_clock::now() + timeout;
    connection_->flush();
    while (input_.empty() && failure_.empty()) {
      if (io_.run_one_until(deadline) == 0) return false;
    }
    return true;
  }

  void endSending() override { connection_->endSending(); }

 private:
  // Returns when more bytes have arrived, or the connection has failed.
  void awaitBytes(std::chrono::steady_clock::time_point deadline) {
    constexpr auto pollInterval = std::chrono::milliseconds(100);
    for (const std::size_t before = input_.size(); input_.size() == before && !hasFailed_;) {
      const auto now = std::chrono::steady_clock::now();
      if (failure_.empty() && isStopRequested()) failure_ = "Interrupted";
      if (failure_.empty() && now >= deadline) failure_ = "Timed out";
      hasFailed_ = !failure_.empty();
      hasFailed_ ? connection_->fail(failure_)
                 : static_cast<void>(io_.run_one_until(std::min(deadline, now + pollInterval)));
    }
  }

  std::string address_;
  std::unique_ptr<asio::ssl::context> tls_;
  asio::io_context io_{1};
  std::shared_ptr<runtime::Connection> connection_;
  std::string input_;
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
  auto client = std::make_unique<AsioRespClient>(target.address, std::move(*tls));
  client->connection().connect(*address, runtime::endpointsOf(*ips, address->port));
  if (target.password.empty()) return client;
  const Result<RespReply> reply = client->call({"AUTH", target.password}, timeout);
  if (!reply) return notDone(reply.error().code, reply.error().message);
  if (reply->isError()) return notDone(target.address + " refuses the password: " + reply->text);
  return client;
}

}  // namespace raft::serve
