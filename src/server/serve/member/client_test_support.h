// Clients' connections without sockets, at a member that answers when the test says so.
#pragma once
#include <deque>
#include <map>
#include <utility>

#include <gmock/gmock.h>

#include "redis/session_test_support.h"
#include "runtime/member_test_support.h"
#include "serve/member/buffer_budget.h"
#include "serve/member/client.h"
#include "serve/member/host.h"
#include "serve/member/write_gate.h"

namespace raft::serve {

struct FakeStream final : runtime::Stream {
  Handlers handlers = {};
  std::string unsent = {};
  std::string received = {};  // by the client
  bool reads = true;          // the client
  bool isPaused = false;
  bool isDeferred = false;
  bool isWatched = false;
  bool hasEndedSending = false;
  bool isBroken = false;
  bool hasSentMore = false;  // the client has sent bytes that the member has not read

  void accept() override { handlers.opened(); }
  void send(std::string bytes) override { unsent += isBroken ? "" : bytes; }
  void flush() override { received += reads ? std::exchange(unsent, {}) : ""; }
  void pause(bool pauses) override { isPaused = pauses; }
  void defer() override { isDeferred = true; }
  void watchPeer() override { isWatched = true; }
  void endSending() override { hasEndedSending = true; }
  void fail(const std::string&) override { isBroken = true; }
  void drop() override { isBroken = true; }
  bool hasOpened() const override { return true; }
  bool hasEnded() override { return isBroken; }
  bool hasUnread() override { return hasSentMore; }
  bool isClosed() const override { return isBroken; }
  std::uint64_t unsentBytes() const override { return unsent.size(); }
  std::uint64_t heldBytes() const override { return unsent.size(); }
  std::uint64_t queuedBytes() const override { return received.size() + unsent.size(); }
  std::uint64_t acknowledgedBytes() override { return received.size(); }

  void resumeReading() {
    reads = true;
    flush();
    handlers.wrote();
  }
};

struct FakeMember final : runtime::PartialMember {
  machine::MachineOf<redis::Store> machine;
  std::deque<std::function<void()>> calls = {};
  std::uint64_t waitingBytes = 0;
  std::uint64_t entries = 0;
  bool hasLeader = true;
  Status shown = {.members = {{}, {}, {}}};

  void propose(std::string command, Callback<std::string> done, TimeLimit) override {
    waitingBytes += command.size();
    if (waitingBytes > node::maxWaitingBytes) return done(notDone("Overloaded."));
    calls.emplace_back([this, command = std::move(command), done = std::move(done)] {
      waitingBytes -= command.size();
      if (!hasLeader) return done(unknown(Error::Code::NoLeader, "No leader."));
      done(machine.apply({++entries, std::chrono::seconds(1), 0, machine.version}, command));
    });
  }
  void read(Reader reader, Callback<> done, TimeLimit) override {
    calls.emplace_back([this, reader = std::move(reader), done = std::move(done)] {
      reader(machine);
      done({});
    });
  }
  Status status() const override { return shown; }
};

struct IdlePort final : Host::Port {
  void suspend() override {}
  void resume() override {}
  void refuse() override {}
  std::error_code reopen() override { return {}; }
};

// For a part that only logs and draws seeds.
struct IdleHost final : Host {
  Instant now() const override { return {}; }
  redis::Millis wallClock() const override { return 0; }
  void post(std::function<void()>) override { ADD_FAILURE(); }
  std::unique_ptr<Timer> newTimer() override { return nullptr; }
  void run(std::function<void()>, std::function<void()>) override { ADD_FAILURE(); }
  Result<std::unique_ptr<Port>> listen(PortKind, Accept) override {
    return std::make_unique<IdlePort>();
  }
  void log(const LogEntry&) override {}
  std::uint64_t randomSeed() override { return 1; }
  std::uint64_t freeDiskBytes() const override { return UINT64_MAX; }
  void releaseMemory() override {}
};

struct Clients : testing::Test {
  Clients() {
    member.machine.version = redis::latestVersion;
    shared.service.limits = {.requestBytes = 8U << 20, .replyBytes = 8U << 20};
  }

  // Clients get the ids 1, 2 and so on.
  FakeStream& connect(std::string_view firstBytes) {
    auto stream = streams.emplace_back(std::make_shared<FakeStream>());
    const auto open = [&](runtime::Stream::Handlers handlers) {
      stream->handlers = std::move(handlers);
      return stream;
    };
    const std::uint64_t id = streams.size();
    clients.try_emplace(id, shared, id, ClientConnection::Transport{.open = open});
    clients.at(id).start();
    stream->handlers.received(firstBytes);
    return *stream;
  }

  // Does all that the member's loop would.
  void run() {
    for (bool isBusy = true; std::exchange(isBusy, false);) {
      for (const auto& stream : streams) {
        while (std::exchange(stream->isDeferred, false)) stream->handlers.wrote();
      }
      for (const auto& call : std::exchange(member.calls, {})) {
        call();
        isBusy = true;
      }
    }
  }

  // The replies, on a connection of their own.
  std::string talk(std::string_view bytes) {
    const FakeStream& stream = connect(bytes);
    run();
    return stream.received;
  }

  void fillDisks(std::uint64_t logRoom) {
    shared.service.whyNoRoom = "Why.";
    member.shown.logRoom = logRoom;
  }

  void resumeWaiting() {
    for (const std::uint64_t id : std::exchange(shared.waitingForRoom, {})) {
      member.calls.emplace_back([this, id] { clients.at(id).resume(); });
    }
  }

  FakeMember member;
  BufferBudget budget{{.replyBytes = 0}, [this] { resumeWaiting(); }};
  std::vector<std::uint64_t> ended;
  ClientConnection::Shared shared = {.member = &member,
                                     .writes = &writes,
                                     .clusterTime = [] { return 0; },
                                     .budget = &budget,
                                     .loggedIn = [](std::uint64_t) {},
                                     .done = [this](std::uint64_t id) { ended.push_back(id); }};
  WriteGate writes{member, shared.service.whyNoRoom};
  std::vector<std::shared_ptr<FakeStream>> streams;
  std::map<std::uint64_t, ClientConnection> clients;
};

}  // namespace raft::serve
