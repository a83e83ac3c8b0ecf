#include "serve/http/server.h"

#include <map>

#include "runtime/listener.h"
#include "runtime/threads.h"
#include "serve/limits.h"
#include "serve/member/log.h"

namespace raft::serve {
namespace {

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
  struct Exchange {
    explicit Exchange(asio::io_context& io) : deadline(io, httpConnectionLifetime) {}

    asio::steady_timer deadline;
    std::shared_ptr<runtime::Connection> connection = {};
    HttpRequestParser parser = {};
    std::optional<HttpRequest> request = {};  // once it is there, further bytes are ignored
    bool isAnswered = false;                  // the bytes may still be unsent
    bool isInputClosed = false;               // the client has closed its side
  };

  static void reportFailure(std::error_code error) {
    writeLog(
        {"connection", "acceptFailed",
         "This member cannot accept HTTP connections: " + error.message() + ". It keeps trying."});
  }

  void accept(runtime::Socket socket) {
    if (exchanges_.size() == maxHttpConnections) drop(exchanges_.begin()->first);
    const std::uint64_t id = ++lastId_;
    Exchange& exchange = exchanges_.try_emplace(id, io_).first->second;
    const auto ended = [this, id, &exchange] {
      exchange.isInputClosed = true;
      closeIfFinished(id, exchange);
    };
    exchange.connection = std::make_shared<runtime::Connection>(
        std::move(socket), nullptr,
        runtime::Connection::Handlers{
            [this, id, &exchange](std::string_view bytes) { receive(id, exchange, bytes); },
            [this, id](const std::string&) { drop(id); }, ended,
            [this, id, &exchange] { closeIfFinished(id, exchange); }});
    exchange.deadline.async_wait([this, id](std::error_code) { drop(id); });
    exchange.connection->accept();
  }

  void receive(std::uint64_t id, Exchange& exchange, std::string_view bytes) {
    if (exchange.request) return;
    exchange.request = exchange.parser.feed(bytes);
    if (!exchange.request) return;
    const Respond respond = [this, id](HttpReply reply) {
      asio::post(io_, [this, id, reply = std::move(reply)] { sendResponse(id, reply); });
    };
    const HttpRequest& request = *exchange.request;
    request.refusal ? respond(*request.refusal) : handler_(request, respond);
  }

  void sendResponse(std::uint64_t id, const HttpReply& reply) {
    const auto found = exchanges_.find(id);
    if (found == exchanges_.end()) return;
    Exchange& exchange = found->second;
    exchange.connection->send(httpResponse(exchange.request.value_or(HttpRequest()), reply));
    exchange.connection->flush();
    exchange.isAnswered = true;
    closeIfFinished(id, exchange);
  }

  // Lets the client close first: a close with unread input sends a reset, which could destroy the
  // response.
  void closeIfFinished(std::uint64_t id, Exchange& exchange) {
    const bool isSent = exchange.isAnswered && exchange.connection->unsentBytes() == 0;
    if (isSent) exchange.connection->endSending();
    if (exchange.isInputClosed && (isSent || !exchange.request)) {
      asio::post(io_, [this, id] { drop(id); });
    }
  }

  void drop(std::uint64_t id) {
    if (const auto exchange = exchanges_.extract(id)) exchange.mapped().connection->drop();
  }

  asio::io_context io_;
  runtime::Listener listener_{io_,
                              {std::bind_front(&RunningHttpServer::accept, this), reportFailure}};
  std::map<std::uint64_t, Exchange> exchanges_;
  std::uint64_t lastId_ = 0;
  Handler handler_;
  runtime::Thread thread_;
};

}  // namespace

Result<std::unique_ptr<HttpServer>> HttpServer::open(const std::string& address) {
  const Result<runtime::Address> parsed = runtime::parseAddress(address);
  if (!parsed) return notDone("In --http, " + parsed.error().message);
  const std::string cannot = "Cannot listen for HTTP at " + address + ": ";
  const auto ips =
      parsed->isNumeric ? std::vector{parsed->host} : runtime::resolveHost(parsed->host);
  if (!ips) return runtime::cannotListen(cannot + ips.error().message + ". Correct --http.");
  auto server = std::make_unique<RunningHttpServer>();
  const std::error_code error = server->listen(runtime::endpointsOf(*ips, parsed->port));
  if (!error) return server;
  const char* advice = error.value() == EADDRINUSE
                           ? "Stop the program that has this port, or give --http another."
                           : "Give --http another address.";
  return runtime::cannotListen(cannot + error.message() + ". " + advice, error);
}

}  // namespace raft::serve
