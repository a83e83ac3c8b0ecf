#include "serve/member/asio_host.h"

#include <filesystem>

#include "runtime/system.h"
#include "serve/member/client_socket.h"

namespace raft::serve {
namespace {

class AsioTimer final : public Host::Timer {
 public:
  explicit AsioTimer(asio::io_context& loop) : timer_(loop) {}

  void set(Host::Instant time, std::function<void()> work) override {
    timer_.expires_at(time);
    timer_.async_wait([work = std::move(work)](std::error_code cancelled) {
      if (!cancelled) work();
    });
  }

 private:
  asio::steady_timer timer_;
};

void logAcceptFailure(std::error_code error) {
  writeLog({"connection", "acceptFailed",
            "This member cannot accept clients: " + error.message() + ". It keeps trying."});
}

struct AsioPort final : Host::Port {
  AsioPort(asio::io_context& loop, std::function<void(runtime::Socket)> accepted)
      : listener(loop, {std::move(accepted), logAcceptFailure}) {}

  void suspend() override { listener.suspend(); }
  void resume() override { listener.resume(); }
  void refuse() override { listener.refuse(); }
  std::error_code reopen() override { return listener.reopen(); }

  runtime::Listener listener;
};

}  // namespace

AsioHost::AsioHost(asio::io_context& loop, runtime::LoopService& service,
                   const ServerSettings& settings, const ClientPorts& ports)
    : loop_(loop), service_(service), settings_(settings), ports_(ports) {
  thread_.start(nullptr, {"raft read"});
}

std::unique_ptr<Host::Timer> AsioHost::newTimer() { return std::make_unique<AsioTimer>(loop_); }

Result<std::unique_ptr<Host::Port>> AsioHost::listen(PortKind kind, Accept accept) {
  auto port =
      std::make_unique<AsioPort>(loop_, [this, accept = std::move(accept)](runtime::Socket socket) {
        accept(transportOf(socket, ports_.tls.get()));
      });
  const bool isSentinel = kind == PortKind::Sentinel;
  const auto error = port->listener.listen(isSentinel ? ports_.sentinel : ports_.clients);
  if (!error) return port;
  return isSentinel ? cannotListenForClients("--sentinel-listen", settings_.sentinelListen, error)
                    : cannotListenForClients("--listen", settings_.listen, error);
}

std::uint64_t AsioHost::randomSeed() { return runtime::randomSeed(); }

std::uint64_t AsioHost::freeDiskBytes() const {
  std::error_code ignored;  // the result is then the maximum
  return std::filesystem::space(settings_.member.data, ignored).available;
}

}  // namespace raft::serve
