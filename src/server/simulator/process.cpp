#include "simulator/process.h"

#include <algorithm>
#include <deque>
#include <format>
#include <set>
#include <utility>

#include "runtime/system.h"

namespace raft::simulator {

class Process::LoopTimer final : public Timer {
 public:
  explicit LoopTimer(Process& process) : process_(process) {}

  void set(Instant time, std::function<void()> work) override {
    work_ = std::make_shared<std::function<void()>>(std::move(work));
    process_.after(std::chrono::ceil<Duration>(time - process_.now()),
                   [weak = std::weak_ptr(work_)] {
                     if (const auto current = weak.lock()) (*current)();
                   });
  }

 private:
  Process& process_;
  std::shared_ptr<std::function<void()>> work_ = {};
};

class Process::LoopPort final : public Port {
 public:
  LoopPort(Process& process, Accept accept) : process_(process), accept_(std::move(accept)) {}

  void add(const std::shared_ptr<Socket>& socket) {
    if (isRefusing_) return socket->drop();
    queue_.push_back(socket);
    if (!isSuspended_) resume();
  }
  void suspend() override { isSuspended_ = true; }
  void resume() override {
    isSuspended_ = false;
    if (!queue_.empty()) process_.post([this] { acceptAll(); });
  }
  void refuse() override { isSuspended_ = isRefusing_ = true; }
  std::error_code reopen() override {
    isRefusing_ = false;
    return {};
  }

 private:
  void acceptAll() {
    for (; !isSuspended_ && !queue_.empty(); queue_.pop_front()) {
      const std::shared_ptr<Socket>& socket = queue_.front();
      const auto open = [&](Socket::Handlers handlers) {
        socket->open(std::move(handlers), std::bind_front(&Process::post, &process_));
        return socket;
      };
      const auto refuse = [&](std::string_view error) { socket->send(std::string(error)); };
      accept_({.address = "client:1", .open = open, .refuse = refuse});
      if (!socket->hasOpened()) socket->drop();
    }
  }

  Process& process_;
  const Accept accept_;
  std::deque<std::shared_ptr<Socket>> queue_ = {};
  bool isSuspended_ = false;
  bool isRefusing_ = false;
};

Process::Process(Cluster& cluster, SimulatedMember& simulated, serve::ServerSettings settings)
    : cluster_(cluster), simulated_(simulated), settings_(std::move(settings)) {
  service_.onTick = [this] { ++ticks_; };
  service_.adjust(simulated.serviceSettings);
}

// As in the runtime, the service is attached before the node opens.
std::unique_ptr<machine::Machine> Process::attach() {
  const auto time = [this] {
    const node::Node* node = simulated_.runningNode();
    return node != nullptr ? node->time() : wallTime();
  };
  const Result<> attached = service_.attach(*this, member_, [this] { return peek(); }, time);
  if (!attached) timeline_.fail(attached.error().message);
  std::unique_ptr<machine::Machine> machine = service_.newMachine();
  member_.machine = machine.get();
  return machine;
}

void Process::onEvent(const node::Event& event) {
  if (std::holds_alternative<node::event::Stopped>(event)) member_.board.noteClosing();
  service_.onEvent(event);
}

void Process::end(bool hasLostPower) {
  if (simulated_.status().isStopped) {
    member_.board.noteStopped();
    member_.calls.close("The member has stopped.");
    finishCalls();
  }
  for (const auto& socket : sockets_) hasLostPower ? socket->losePower() : socket->drop();
  service_.detach();
}

void Process::connect(const std::shared_ptr<Socket>& socket) {
  sockets_.push_back(socket);
  clientPort_->add(socket);
}

void Process::whenSettled(Time since, std::function<void()> then) {
  pollUntilSettled(since, ticks_ + 1, std::move(then));
}

void Process::whenSettledAtLast(std::function<void()> then) {
  const auto poll = [this, since = timeline_.now(), tick = ticks_, then = std::move(then)] {
    const bool isSettled = ticks_ > tick && member_.lastFailedProposal < since &&
                           member_.openProposals == 0 && posted_.empty();
    isSettled ? then() : whenSettledAtLast(then);
  };
  simulated_.post(timeline_.now() + (2 * serve::tickInterval), poll);
}

void Process::pollUntilSettled(Time since, std::uint64_t tick, std::function<void()> then) {
  simulated_.post(timeline_.now() + 10ms, [this, since, tick, then = std::move(then)]() mutable {
    if (member_.lastFailedProposal >= since) return;
    if (ticks_ >= tick && member_.openProposals == 0 && posted_.empty()) return then();
    pollUntilSettled(since, tick, std::move(then));
  });
}

const machine::Machine* Process::peek() const {
  const node::Node* node = simulated_.runningNode();
  return node != nullptr && node->hasMachine() ? member_.machine : nullptr;
}

const redis::Store* Process::store() const {
  const machine::Machine* machine = peek();
  return machine != nullptr ? &serve::storeOf(*machine) : nullptr;
}

std::map<std::string_view, std::uint64_t> Process::holdings() const {
  std::map<std::string_view, std::uint64_t> all = service_.holdings();
  all["open proposals"] = member_.openProposals;
  all["parked pops"] = store()->data().parked.size();
  return all;
}

// The loop: handlers, and then a turn in the order of runtime/member.cpp.

void Process::beforeTurn() {
  do {
    for (const auto& work : std::exchange(posted_, {})) work();
  } while (!posted_.empty() && timeline_.oneIn(2));
  member_.calls.begin(*simulated_.runningNode());
  if (!member_.isStopRequested || hasStoppedNode_) return;
  hasStoppedNode_ = service_.prepareStop();
  if (hasStoppedNode_) simulated_.stop();
}

void Process::afterTurn() {
  const std::optional<ServerId> leader = member_.board.leader();
  member_.board.publish(simulated_.status());
  if (member_.board.leader() != leader) service_.onLeaderChanged();
  finishCalls();
  if (member_.calls.hasIncoming()) simulated_.wake();
  if (store() != nullptr) checkSessions();
}

// An idle client cannot tell whether its rights are current.
void Process::checkSessions() const {
  for (const auto& [id, session] : service_.context().sessions) {
    if (session->isClosed() ||
        session->user() == store()->data().users.findEnabled(session->userId()))
      continue;
    timeline_.fail(std::format("{} keeps outdated rights for client {}", simulated_.name(), id));
  }
}

void Process::finishCalls() {
  member_.calls.finish([this] { timeline_.fail(runtime::exceptionSentence("A callback")); });
}

void Process::after(Duration delay, std::function<void()> work) {
  simulated_.post(timeline_.now() + delay, [this, work = std::move(work)] { post(work); });
}

// The rest of Host.

void Process::post(std::function<void()> work) {
  posted_.push_back(std::move(work));
  if (simulated_.isUp()) simulated_.wake();
}

std::unique_ptr<serve::Host::Timer> Process::newTimer() {
  return std::make_unique<LoopTimer>(*this);
}

void Process::run(std::function<void()> work, std::function<void()> then) {
  ++timeline_.counters["long reads"];
  after(timeline_.upTo(50ms), [this, work = std::move(work), then = std::move(then)] {
    work();
    after(timeline_.upTo(50ms), then);
  });
}

Result<std::unique_ptr<serve::Host::Port>> Process::listen(PortKind kind, Accept accept) {
  auto port = std::make_unique<LoopPort>(*this, std::move(accept));
  if (kind == PortKind::Clients) clientPort_ = port.get();
  return port;
}

void Process::log(const serve::LogEntry& entry) {
  static std::set<std::string> names;  // a counter does not own its name
  ++timeline_.counters[*names.insert("logs of " + entry.event).first];
  timeline_.note(simulated_.name() + " logs: " + entry.message);
}

std::uint64_t Process::freeDiskBytes() const {
  const std::uint64_t capacity = simulated_.folder.capacity();
  return capacity - std::min(capacity, simulated_.folder.usedBytes());
}

}  // namespace raft::simulator
