// One process of a simulated server: the real serve::StoreService, on a SimulatedMember's loop.
#pragma once
#include <algorithm>
#include <functional>
#include <memory>
#include <vector>

#include "node/simulator/cluster.h"
#include "serve/member/store_service.h"
#include "simulator/process_member.h"
#include "simulator/socket.h"

namespace raft::simulator {

using node::simulator::Cluster;
using node::simulator::SimulatedMember;

class Process final : private serve::Host {
 public:
  Process(Cluster& cluster, SimulatedMember& simulated, serve::ServerSettings settings);
  Process(const Process&) = delete;

  // As in node::simulator::Service.
  std::unique_ptr<machine::Machine> attach();
  void beforeTurn();
  void afterTurn();
  void onEvent(const node::Event& event);
  // As in the runtime, the status is there before a client can use the store.
  void onStarted() { member_.board.publish(simulated_.status()); }
  void end(bool hasLostPower);

  // Begins a clean stop, as SIGTERM does.
  void stop() { member_.stop(); }
  bool isStopping() const { return member_.isStopRequested; }
  // A connection arrives at the port for clients.
  void connect(const std::shared_ptr<Socket>& socket);
  bool owns(const std::shared_ptr<Socket>& socket) const {
    return std::ranges::count(sockets_, socket) != 0;
  }
  // Runs `then` once the process has had a tick, and all that it wanted to propose is applied. It
  // never runs if the process ends first, or if a proposal has failed at `since` or later.
  void whenSettled(Time since, std::function<void()> then);
  // The same, but after a failed proposal it waits for a further tick.
  void whenSettledAtLast(std::function<void()> then);

  // Null while a worker uses the store.
  const redis::Store* store() const;
  // Those of the service, with its proposals and the parked pops. Requires a store().
  std::map<std::string_view, std::uint64_t> holdings() const;

 private:
  class LoopTimer;
  class LoopPort;

  Instant now() const override {
    return Instant(simulated_.ownTime(timeline_.now()).sinceOrigin());
  }
  redis::Millis wallClock() const override { return wallTime() / 1ms; }
  void post(std::function<void()> work) override;
  std::unique_ptr<Timer> newTimer() override;
  void run(std::function<void()> work, std::function<void()> then) override;
  Result<std::unique_ptr<Port>> listen(PortKind kind, Accept accept) override;
  void log(const serve::LogEntry& entry) override;
  std::uint64_t randomSeed() override { return timeline_.random.next(); }
  std::uint64_t freeDiskBytes() const override;
  void releaseMemory() override {}

  Duration wallTime() const { return cluster_.checks.time.trueTime() + simulated_.wallOffset; }
  const machine::Machine* peek() const;
  void after(Duration delay, std::function<void()> work);
  void finishCalls();
  void checkSessions() const;
  void pollUntilSettled(Time since, std::uint64_t tick, std::function<void()> then);

  Cluster& cluster_;
  Timeline& timeline_ = cluster_.timeline;
  SimulatedMember& simulated_;
  const serve::ServerSettings settings_;
  ProcessMember member_{timeline_, simulated_, settings_.member.timeout};
  serve::StoreService service_{settings_};
  LoopPort* clientPort_ = nullptr;
  std::vector<std::shared_ptr<Socket>> sockets_ = {};
  std::vector<std::function<void()>> posted_ = {};
  std::uint64_t ticks_ = 0;
  bool hasStoppedNode_ = false;
};

}  // namespace raft::simulator
