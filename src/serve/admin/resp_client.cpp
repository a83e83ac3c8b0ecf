#include "serve/admin/resp_client.h"

#include <chrono>

#include "redis/protocol/reply.h"
#include "redis/protocol/words.h"
#include "runtime/listener.h"
#include "serve/flags/subcommand.h"

namespace raft::serve {
namespace {

using ReplyKind = RespReply::Kind;

constexpr std::size_t mostUnparsedBytes = std::size_t{256} << 20;
constexpr int deepestReply = 8;

enum class Taken : std::uint8_t { Whole, Partly, Malformed };

Taken takeRespReply(std::string_view& bytes, RespReply& reply, int depth = 0) {
  if (bytes.empty()) return Taken::Partly;
  const std::size_t type = std::string_view("+-:$*").find(bytes[0]);
  if (type == std::string_view::npos || depth > deepestReply) return Taken::Malformed;
  const std::size_t end = bytes.find("\r\n");
  if (end == std::string_view::npos) return Taken::Partly;
  reply = {static_cast<ReplyKind>(type + 1), std::string(bytes.substr(1, end - 1))};
  bytes.remove_prefix(end + 2);
  if (reply.kind < ReplyKind::Bulk) return Taken::Whole;
  const std::int64_t size = redis::parseInteger(std::exchange(reply.text, {})).value_or(-2);
  if (size < 0) {
    reply.kind = ReplyKind::Null;
    return size == -1 ? Taken::Whole : Taken::Malformed;
  }
  if (reply.kind == ReplyKind::Bulk) {
    if (std::ssize(bytes) - 2 < size) return Taken::Partly;
    reply.text = bytes.substr(0, size);
    bytes.remove_prefix(size + 2);
    return Taken::Whole;
  }
  Taken taken = Taken::Whole;
  while (taken == Taken::Whole && std::ssize(reply.elements) < size) {
    taken = takeRespReply(bytes, reply.elements.emplace_back(), depth + 1);
  }
  return taken;
}

class AsioRespClient final : public RespClient {
 public:
  AsioRespClient(std::string address, runtime::TlsContext tls) : address_(std::move(address)) {
    if (tls) tls_ = std::make_unique<asio::ssl::context>(tls.release());
    runtime::Connection::Handlers handlers = {
        .received = [this](std::string_view bytes) { input_ += bytes; },
        .closed = [this](const std::string& why) { problem_ = why; }};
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
      const Taken taken = takeRespReply(rest, reply);
      if (taken == Taken::Whole) {
        input_.erase(0, input_.size() - rest.size());
        return reply;
      }
      if (taken == Taken::Malformed || input_.size() > mostUnparsedBytes) {
        problem_ = "It does not speak the protocol of Redis";
      }
      awaitBytes(deadline);
    }
    const std::string sentence = "No reply from " + address_ + ": " + problem_ + ".";
    return connection_->hasOpened() ? unknown(sentence) : notDone(sentence);
  }

 private:
  // Or gives the connection up.
  void awaitBytes(std::chrono::steady_clock::time_point deadline) {
    constexpr auto betweenLooks = std::chrono::milliseconds(100);
    for (const std::size_t before = input_.size(); input_.size() == before && !hasFailed_;) {
      const auto now = std::chrono::steady_clock::now();
      if (problem_.empty() && isAskedToStop()) problem_ = "Interrupted";
      if (problem_.empty() && now >= deadline) problem_ = "Timed out";
      hasFailed_ = !problem_.empty();
      hasFailed_ ? connection_->fail(problem_)
                 : static_cast<void>(io_.run_one_until(std::min(deadline, now + betweenLooks)));
    }
  }

  std::string address_;
  std::unique_ptr<asio::ssl::context> tls_;
  asio::io_context io_{1};
  std::shared_ptr<runtime::Connection> connection_;
  std::string input_;
  std::string problem_;
  bool hasFailed_ = false;
};

}  // namespace

Result<std::unique_ptr<RespClient>> RespClient::open(const ServerAccess& access, Duration timeout) {
  const Result<runtime::Address> address = runtime::parseAddress(access.address);
  if (!address) return std::unexpected(address.error());
  const auto ips =
      address->isNumeric ? std::vector{address->host} : runtime::resolveHost(address->host);
  if (!ips) return notDone("Cannot reach " + access.address + ": " + ips.error().message + ".");
  Result<runtime::TlsContext> tls = runtime::TlsContext(nullptr, SSL_CTX_free);
  if (access.tls) tls = runtime::loadTlsOfClient(*access.tls);
  if (!tls) return notDone(withTlsFlagNames(tls.error().message));
  auto client = std::make_unique<AsioRespClient>(access.address, std::move(*tls));
  client->connection().connect(*address, runtime::endpointsOf(*ips, address->port));
  if (access.password.empty()) return client;
  const Result<RespReply> reply = client->call({"AUTH", access.password}, timeout);
  if (!reply) return notDone(reply.error().message);
  if (reply->isError()) return notDone(access.address + " refuses the password: " + reply->text);
  return client;
}

}  // namespace raft::serve
