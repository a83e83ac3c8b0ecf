// The real Host: the system's clocks and sockets, on the event loop of a runtime's member.
#pragma once
#include <memory>
#include <utility>

#include "runtime/loop_service.h"
#include "runtime/workers.h"
#include "serve/member/endpoints.h"
#include "serve/member/host.h"

namespace raft::serve {

// Where and how clients connect.
struct ClientPorts {
  Endpoints clients;
  Endpoints sentinel;
  std::unique_ptr<asio::ssl::context> tls;  // null: plain TCP
};

class AsioHost final : public Host {
 public:
  // The arguments must live until stopThread(), after which only the destructor may run.
  AsioHost(asio::io_context& loop, runtime::LoopService& service, const ServerSettings& settings,
           const ClientPorts& ports);

  // Waits for the work of run(). Its `then` never runs.
  void stopThread() { thread_.stop(); }

  Instant now() const override { return Instant::clock::now(); }
  redis::Millis wallClock() const override { return wallClockMillis(); }
  void post(std::function<void()> work) override { asio::post(loop_, std::move(work)); }
  std::unique_ptr<Timer> newTimer() override;
  void run(std::function<void()> work, std::function<void()> then) override {
    thread_.run(0, std::move(work), std::move(then));
  }
  Result<std::unique_ptr<Port>> listen(PortKind kind, Accept accept) override;
  void log(const LogEntry& entry) override { writeLog(entry); }
  std::uint64_t randomSeed() override;
  std::uint64_t freeDiskBytes() const override;
  void releaseMemory() override { service_.hasFreedMemory = true; }

 private:
  asio::io_context& loop_;
  runtime::LoopService& service_;
  const ServerSettings& settings_;
  const ClientPorts& ports_;
  runtime::Workers thread_{[this] { post([this] { thread_.finish(); }); }};
};

}  // namespace raft::serve
