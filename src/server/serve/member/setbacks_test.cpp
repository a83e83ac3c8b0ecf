// What follows a request that fails or must be made again: nothing hangs, is lost or runs twice.
#include "serve/member/backup_streams.h"
#include "serve/member/blocked_clients.h"
#include "serve/member/client_test_support.h"
#include "serve/member/long_reads.h"

namespace raft::serve::setbacks_test {
namespace {

using testing::StartsWith;

// Its calls end as those of `inner`, except for one planned failure.
struct FailingMember final : runtime::PartialMember {
  explicit FailingMember(FakeMember& member) : inner(member) {}

  // A command with an unknown outcome is applied.
  void propose(std::string command, Callback<std::string> done, TimeLimit limit) override {
    const Result<> outcome = std::exchange(next, {});
    if (outcome) return inner.propose(std::move(command), std::move(done), limit);
    if (outcome.error().kind == Error::Kind::Unknown)
      inner.propose(std::move(command), [](const Result<std::string>&) {}, limit);
    inner.calls.emplace_back([done, outcome] { done(std::unexpected(outcome.error())); });
  }
  void read(Reader reader, Callback<> done, TimeLimit limit) override {
    if (next) return inner.read(std::move(reader), std::move(done), limit);
    inner.calls.emplace_back([done, outcome = std::exchange(next, {})] { done(outcome); });
  }
  Status status() const override { return inner.status(); }

  FakeMember& inner;
  Result<> next = {};
};

// Its work waits among the member's calls. A timer moves the clock to its time.
struct QueueingHost final : Host {
  struct SkippingTimer final : Timer {
    explicit SkippingTimer(QueueingHost& owner) : host(owner) {}
    void set(Instant due, std::function<void()> work) override {
      host.time = due;
      host.post(std::move(work));
    }
    QueueingHost& host;
  };
  struct OpenPort final : Port {
    void suspend() override {}
    void resume() override {}
    void refuse() override {}
    std::error_code reopen() override { return {}; }
  };

  explicit QueueingHost(FakeMember& owner) : member(owner) {}
  Instant now() const override { return time; }
  redis::Millis wallClock() const override { return 0; }
  void post(std::function<void()> work) override { member.calls.push_back(std::move(work)); }
  std::unique_ptr<Timer> newTimer() override { return std::make_unique<SkippingTimer>(*this); }
  void run(std::function<void()> work, std::function<void()> then) override {
    ++jobs;
    post(std::move(work));
    post(std::move(then));
  }
  Result<std::unique_ptr<Port>> listen(PortKind kind, Accept accept) override {
    if (kind == PortKind::Clients) acceptClient = std::move(accept);
    return std::make_unique<OpenPort>();
  }
  void log(const LogEntry&) override { ++logged; }
  std::uint64_t randomSeed() override { return 1; }
  std::uint64_t freeDiskBytes() const override { return UINT64_MAX; }
  void releaseMemory() override {}

  FakeMember& member;
  Instant time = {};
  Accept acceptClient = {};
  int jobs = 0;
  int logged = 0;
};

struct Setbacks : Clients {
  FailingMember failing{member};
  QueueingHost host{member};
};

TEST_F(Setbacks, EachSpellOfFullDisksHasItsOwnLastResorts) {
  for (int spell = 0; spell < 3; ++spell) {
    fillDisks(0);
    for (int i = 0; i < maxAlarmDelay / tickInterval; ++i) writes.tick();
    for (int i = 0; i < maxLastResorts; ++i) {
      ASSERT_EQ(talk("flushall\r\n"), "+OK\r\n") << spell;
      writes.tick();
    }
    EXPECT_THAT(talk("flushall\r\n"), StartsWith("-OOM"));
    shared.service.whyNoRoom.clear();
    writes.tick();
  }
}

// A large key makes KEYS a long read.
struct LongRead : Setbacks {
  LongRead() {
    shared.longReads = &reads;
    talk(redis::inResp({"set", std::string(2 * redis::maxShortReadVisitedBytes, 'x'), "1"}));
    talk("set a 1 px 1000\r\n");
  }

  const std::string onlyA = "*1\r\n$1\r\na\r\n";
  redis::Millis clock = 0;
  LongReads reads{host, failing, [this] { return clock; }, shared.random};
};

TEST_F(LongRead, ItRunsAfterOneThatFailsAndOneWhoseClientHasLeft) {
  failing.next = notDone(Error::Code::NoLeader, "No leader.");
  const FakeStream& failed = connect("keys a*\r\n");
  connect("keys a*\r\n").handlers.closed("Reset.");
  const FakeStream& last = connect("keys a*\r\n");
  run();
  EXPECT_THAT(failed.received, StartsWith("-CLUSTERDOWN"));
  EXPECT_EQ(last.received, onlyA);
  EXPECT_EQ(host.jobs, 1);
}

TEST_F(LongRead, ItGoesThroughTheLogIfAKeyMayHaveExpired) {
  clock = 5000;  // the log's time stays before the expiry
  const std::uint64_t before = member.entries;
  EXPECT_EQ(talk("keys a*\r\n"), onlyA);
  EXPECT_EQ(host.jobs, 1);
  EXPECT_EQ(member.entries, before + 1);
}

struct PutBack : Setbacks {
  void SetUp() override {
    member.machine.version = 6;  // parks no pop by default
    shared.backups = &backups;
    ASSERT_TRUE(pool.listen());
    connectToPool("rpush jobs a b\r\n");
    run();
  }

  FakeStream& connectToPool(std::string_view bytes) {
    const auto stream = streams.emplace_back(std::make_shared<FakeStream>());
    host.acceptClient({.open = [&](runtime::Stream::Handlers handlers) {
      stream->handlers = std::move(handlers);
      return std::shared_ptr<runtime::Stream>(stream);
    }});
    stream->handlers.received(bytes);
    return *stream;
  }

  // A client leaves while its pop is open, and the first put-back has this outcome.
  std::string jobsAfter(const Result<>& outcome) {
    FakeStream& worker = connectToPool("blpop jobs 0\r\n");
    while (!shared.service.waiters->hasOpenPops() && !member.calls.empty()) {
      for (const auto& call : std::exchange(member.calls, {})) call();
    }
    worker.isBroken = true;
    failing.next = outcome;
    shared.member = &failing;
    run();
    EXPECT_TRUE(failing.next);
    const FakeStream& reader = connectToPool("lrange jobs 0 -1\r\n");
    run();
    return reader.received;
  }

  ServerStats stats = {};
  BackupStreams backups{[](const std::function<void()>&) {}, [](const wal::BackupHeader&) {}};
  ClientPool pool{host, shared, stats, ServerSettings()};
  BlockedClients blocked{host, shared, pool, [this] { return &member.machine.state(); },
                         std::chrono::seconds(5)};
};

TEST_F(PutBack, ItIsNotRepeatedIfItsReplyIsLost) {
  EXPECT_EQ(jobsAfter(unknown(Error::Code::ReplyLost, "Lost.")), redis::inResp({"a", "b"}));
}

TEST_F(PutBack, ItIsRepeatedIfItWasRefused) {
  EXPECT_EQ(jobsAfter(notDone(Error::Code::Overloaded, "Later.")), redis::inResp({"a", "b"}));
  EXPECT_EQ(host.logged, 0);
}

TEST_F(PutBack, ItIsLoggedAndGivenUpIfItCannotSucceed) {
  EXPECT_EQ(jobsAfter(notDone(Error::Code::TooLarge, "Too large.")), redis::inResp({"b"}));
  EXPECT_EQ(host.logged, 1);
}

}  // namespace
}  // namespace raft::serve::setbacks_test
