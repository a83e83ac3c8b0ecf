// A crashed leader is replaced at once, and a request takes few messages.
#include "node/simulator/fixture.h"
#include "node/wire/frame.h"
#include "node/wire/protocol.h"
#include "raft/wire.h"

namespace raft::node::simulator::failover_test {
namespace {

class Failover : public Simulated {
 protected:
  void SetUp() override {
    cluster.network.mayDropDials = false;
    cluster.network.latency = 200us;
    for (SimulatedMember& member : cluster.members) {
      member.settings.snapshotAfterBytes = 1'000'000;
      member.serviceSettings.isQuick = [](std::string_view command) {
        return !command.contains("slow");
      };
      member.serviceSettings.hasWatchers = [this] { return hasWatchers; };
      member.onSend = [this](std::string_view bytes) { count(bytes); };
    }
    Simulated::SetUp();
    timeline.run(1s);
  }

  void count(std::string_view bytes) {
    while (const auto body = takeFrame(bytes, UINT32_MAX).value_or(std::nullopt)) {
      const Packet packet = wire::valueOf<Packet>(*body).value_or(Ping{});
      messages +=
          std::holds_alternative<Rpc>(packet) || std::holds_alternative<CommitNotice>(packet);
    }
  }
  // Heartbeats add less than one.
  int messagesFor(const std::function<Result<std::string>()>& request) {
    messages = 0;
    for (int i = 0; i < 100; ++i) EXPECT_TRUE(request());
    timeline.run(5ms);
    return messages / 100;
  }
  Duration timeOf(const std::function<Result<std::string>()>& request) {
    const Time began = timeline.now();
    EXPECT_TRUE(request());
    return timeline.now() - began;
  }
  SimulatedMember& firstFollower() {
    return cluster.members[&leader() == &cluster.members[0] ? 1 : 0];
  }

  int messages = 0;
  bool hasWatchers = false;
};

TEST_F(Failover, AKilledLeaderIsReplacedWithoutATimeout) {
  for (int i = 0; i < 10; ++i) {
    SimulatedMember& old = leader();
    SimulatedMember& other = follower();
    old.crash(Crash::Kill);
    EXPECT_LT(timeOf([&] { return write(other); }), 100ms);
    ASSERT_TRUE(old.start());
    timeline.run(1s);
  }
}

TEST_F(Failover, TheNextFollowerWinsIfTheFirstIsBehind) {
  SimulatedMember& behind = firstFollower();
  SimulatedMember& old = leader();
  cluster.network.hold(old.number(), behind.number(), 20ms);
  cluster.network.reset(behind.number());
  ASSERT_TRUE(write(old, "missed"));
  old.crash(Crash::Kill);
  EXPECT_LT(timeOf([&] { return write(behind); }), 100ms);
  EXPECT_NE(&leader(), &behind);
}

TEST_F(Failover, ResetsCauseNoElection) {
  const Term term = leader().status().term;
  for (int i = 0; i < 100; ++i) {
    for (const SimulatedMember& member : cluster.members) {
      if (i % 2 == 0 || timeline.oneIn(2)) cluster.network.reset(member.number());
    }
    ASSERT_TRUE(write(follower()));
    timeline.run(timeline.upTo(200ms));
  }
  for (const auto& member : cluster.members) EXPECT_EQ(member.status().term, term);
}

// Members that start together dial each other, so each pair has two connections. A silent one is
// closed only after ten election timeouts.
TEST(Connections, AMemberLeavesASilentOneForOneThatWorks) {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    Cluster cluster(seed, 3);
    for (SimulatedMember& member : cluster.members) ASSERT_TRUE(member.start());
    const Duration timeout = cluster.members[0].settings.electionTimeout;
    cluster.timeline.run(10 * timeout);
    cluster.network.breakOne(true);
    cluster.timeline.run(5 * timeout);
    for (SimulatedMember& member : cluster.members)
      ASSERT_TRUE(cluster.await(member.call({}, 2 * timeout))) << cluster.timeline.story();
  }
}

TEST_F(Failover, OnlyAFollowerWithClientsHearsOfAQuickCommitAtOnce) {
  EXPECT_EQ(messagesFor([&] { return write(leader()); }), 4);
  EXPECT_EQ(messagesFor([&] { return write(leader(), "slow"); }), 6);
  ASSERT_TRUE(write(leader()));
  EXPECT_LT(timeOf([&] { return read(follower()); }), 3ms);
  EXPECT_EQ(messagesFor([&] { return write(follower()); }), 5);
  hasWatchers = true;
  timeline.run(1s);
  EXPECT_EQ(messagesFor([&] { return write(leader()); }), 6);
}

TEST_F(Failover, AReadAsksABareMajorityWhileThatAnswers) {
  for (SimulatedMember& member : cluster.members) {
    EXPECT_EQ(messagesFor([&] { return read(leader()); }), 2);
    if (&member != &leader()) member.pause(100ms);
    EXPECT_LT(timeOf([&] { return read(leader()); }), 10ms);
    EXPECT_LT(timeOf([&] { return read(leader()); }), 2ms);
    timeline.run(1s);
  }
}

}  // namespace
}  // namespace raft::node::simulator::failover_test
