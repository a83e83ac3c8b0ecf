#include "serve/http/server.h"

#include <map>

#include "runtime/listener.h"
#include "runtime/threads.h"
#include "serve/member/log.h"

namespace raft::serve {
namespace {

constexpr std::size_t mostHttpHeadBytes = std::size_t{8} << 10;
constexpr std::size_t mostHttpConnections = 64;  // a further one replaces the oldest
constexpr auto httpConnectionLifetime = std::chrono::seconds(10);

class RunningHttpServer final : public HttpServer {
 public:
  RunningHttpServer() = default;
  RunningHttpServer(const RunningHttpServer&) = delete;
  ~RunningHttpServer() override {
    io_.stop();
    if (thread_.joinable()) thread_.join();
  }

  std::error_code listen(const std::vector<asio::ip::tcp::endpoint>& endpoints) {
    return listener_.listen(endpoints);
  }

  void start(Handler handler) override {
    handler_ = std::move(handler);
    thread_ = runtime::startThread("raft http", nullptr, [this] { io_.run(); });
  }

 private:
  struct Visit {
    explicit Visit(asio::io_context& io) : deadline(io, httpConnectionLifetime) {}

    asio::steady_timer deadline;
    std::shared_ptr<runtime::Connection> connection = {};
    std::string head = {};
    bool hasAsked = false;    // further bytes are ignored
    bool isAnswered = false;  // the bytes may still be unsent
    bool hasEnded = false;    // the other side sends no more
  };

  static void reportFailure(std::error_code error) {
    logSentence("This member cannot accept requests of HTTP: " + error.message() +
                ". It keeps trying.");
  }

  void accept(runtime::Socket socket) {
    if (visits_.size() == mostHttpConnections) end(visits_.begin()->first);
    const std::uint64_t id = ++accepted_;
    Visit& visit = visits_.try_emplace(id, io_).first->second;
    const auto ended = [this, id, &visit] {
      visit.hasEnded = true;
      settle(id, visit);
    };
    visit.connection = std::make_shared<runtime::Connection>(
        std::move(socket), nullptr,
        runtime::Connection::Handlers{
            [this, id, &visit](std::string_view bytes) { receive(id, visit, bytes); },
            [this, id](const std::string&) { end(id); }, ended,
            [this, id, &visit] { settle(id, visit); }});
    visit.deadline.async_wait([this, id](std::error_code) { end(id); });
    visit.connection->accept();
  }

  // The library refuses a head that is cut short.
  void receive(std::uint64_t id, Visit& visit, std::string_view bytes) {
    if (visit.hasAsked) return;
    std::string& head = visit.head;
    head += bytes.substr(0, mostHttpHeadBytes - head.size());
    const bool isWhole = head.contains("\n\r\n") || head.contains("\n\n");
    if (!isWhole && head.size() < mostHttpHeadBytes) return;
    visit.hasAsked = true;
    const Respond respond = [this, id](HttpReply reply) {
      asio::post(io_, [this, id, reply = std::move(reply)] { answer(id, reply); });
    };
    const std::optional<std::string> path = requestedPath(head);
    path ? handler_(*path, respond) : respond({});
  }

  void answer(std::uint64_t id, const HttpReply& reply) {
    const auto found = visits_.find(id);
    if (found == visits_.end()) return;
    Visit& visit = found->second;
    visit.connection->send(httpResponse(visit.head, reply));
    visit.connection->flush();
    visit.isAnswered = true;
    settle(id, visit);
  }

  // The other side closes first: a close with unread bytes could destroy the response.
  void settle(std::uint64_t id, Visit& visit) {
    const bool isSent = visit.isAnswered && visit.connection->unsentBytes() == 0;
    if (isSent) visit.connection->endSending();
    if (visit.hasEnded && (isSent || !visit.hasAsked)) {
      asio::post(io_, [this, id] { end(id); });
    }
  }

  void end(std::uint64_t id) {
    if (const auto visit = visits_.extract(id)) visit.mapped().connection->drop();
  }

  asio::io_context io_;
  runtime::Listener listener_{io_,
                              {std::bind_front(&RunningHttpServer::accept, this), reportFailure}};
  std::map<std::uint64_t, Visit> visits_;
  std::uint64_t accepted_ = 0;
  Handler handler_;
  std::thread thread_;
};

}  // namespace

Result<std::unique_ptr<HttpServer>> HttpServer::open(const std::string& address) {
  const Result<runtime::Address> parsed = runtime::parseAddress(address);
  if (!parsed) return notDone("In --http, " + parsed.error().message);
  const std::string cannot = "Cannot listen for HTTP at " + address + ": ";
  const auto ips =
      parsed->isNumeric ? std::vector{parsed->host} : runtime::resolveHost(parsed->host);
  if (!ips) return notDone(cannot + ips.error().message + ". Correct --http.");
  auto server = std::make_unique<RunningHttpServer>();
  const std::error_code error = server->listen(runtime::endpointsOf(*ips, parsed->port));
  if (!error) return server;
  return notDone(cannot + error.message() +
                 (error.value() == EADDRINUSE
                      ? ". Stop the program that has this port, or give --http another."
                      : ". Give --http another address."));
}

}  // namespace raft::serve
