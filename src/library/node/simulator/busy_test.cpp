// A busy member is not a dead one, and a dead one is still replaced.
#include <algorithm>
#include <vector>

#include "node/simulator/fixture.h"

namespace raft::node::simulator::busy_test {
namespace {

class Busy : public Simulated {
 protected:
  void SetUp() override {
    Simulated::SetUp();
    timeline.run(1s);
    first = &leader();
    term = first->status().term;
  }

  // The next commands take so long.
  void applyTakes(Duration atLeader, Duration atFollowers, std::size_t commands = 1) {
    for (SimulatedMember& member : cluster.members)
      member.longApplies.assign(commands, &member == first ? atLeader : atFollowers);
  }
  // The comparison fails, so the state stays small.
  static FutureResult<std::string> callLarge(SimulatedMember& member, std::size_t bytes) {
    return member.call(
        {.kind = ClientRequest::Kind::CompareAndSet, .expected = std::string(bytes, '#')}, 5s);
  }
  void expectSameLeader() {
    timeline.run(5s);
    ASSERT_TRUE(write(follower()));
    for (const SimulatedMember& member : cluster.members) {
      EXPECT_EQ(member.status().term, term);
      EXPECT_FALSE(member.hasReported("is lost: it is silent"));
    }
  }
  bool isReplacedWithin(Duration limit) {
    return timeline.runUntil([&] { return cluster.leader() && cluster.leader() != first; }, limit);
  }

  SimulatedMember* first = nullptr;  // the leader at the beginning
  Term term = 0;
};

TEST_F(Busy, ALongApplyCausesNoElection) {
  for (const Duration time : {400ms, 1000ms, 4000ms}) {
    applyTakes(time, time);
    ASSERT_TRUE(write(follower()));
    expectSameLeader();
  }
}

TEST_F(Busy, FollowersWhoseLogsAreNeverIdleKeepUpWithTheLeader) {
  constexpr int commands = 2000;
  for (SimulatedMember& member : cluster.members) {
    member.settings.snapshotAfterBytes = 1 << 30;  // a snapshot may hold up the machine, too
    member.settings.snapshotAfterApplying = 1h;
    member.crash(Crash::Kill);
    ASSERT_TRUE(member.start());
  }
  first = &leader();
  ASSERT_TRUE(write(*first));
  applyTakes(1ms, 1ms, commands);
  for (SimulatedMember& member : cluster.members) member.jobTime = 20ms;
  std::uint64_t longestLag = 0;
  for (int i = 0; i < commands; ++i) {
    ASSERT_TRUE(eventually([&] { return first->isAwake(); }));
    first->call({.value = "v"}, 5s);
    timeline.run(1200us);
    const Status status = follower().status();
    longestLag = std::max(longestLag, status.commitIndex.value - status.lastApplied.value);
  }
  EXPECT_LT(longestLag, 200U);
  EXPECT_TRUE(write(follower()));
}

TEST_F(Busy, TheLeaderMayApplyHalfAsFast) {
  applyTakes(4s, 2s);
  ASSERT_TRUE(write(*first));
  expectSameLeader();
}

TEST_F(Busy, TheFollowersMayApplyHalfAsFast) {
  applyTakes(2s, 4s);
  ASSERT_TRUE(write(*first));
  expectSameLeader();
}

TEST_F(Busy, ASlowerLeaderMayFallBehindInARowOfLongApplies) {
  cluster.network.extraLatency[first->number()] = 10ms;  // so each call is an entry of its own
  applyTakes(1s, 500ms, 8);
  for (int i = 0; i < 8; ++i) {
    first->call({}, 20s);
    timeline.run(1ms);
  }
  timeline.run(10s);
  expectSameLeader();
}

// The server announces no commit to a follower that has later entries in flight.
TEST_F(Busy, ALongApplyAmidOtherCommandsCausesNoElection) {
  for (const SimulatedMember& member : cluster.members)
    cluster.network.extraLatency[member.number()] = 5ms;
  applyTakes(2s, 2s);
  for (int i = 0; i < 100 && first->isAwake(); ++i) {
    first->call({}, 5s);
    timeline.run(2ms);
  }
  expectSameLeader();
}

// The leader ignores their answers to older rounds.
TEST_F(Busy, FollowersThatHaveJoinedInThisTermMayBeSlower) {
  ASSERT_TRUE(read(*first));
  for (int i = 0; i < 4; ++i) {
    SimulatedMember& joiner = cluster.newMember();
    ASSERT_TRUE(joiner.start());
    ASSERT_TRUE(cluster.await(first->add(joiner.settings.address, 10s)));
  }
  for (const SimulatedMember& member : cluster.members)
    cluster.network.extraLatency[member.number()] = 5ms;
  timeline.run(1s);
  applyTakes(2s, 4s);
  for (int i = 0; i < 100 && first->isAwake(); ++i) {
    first->call({}, 10s);
    timeline.run(2ms);
  }
  expectSameLeader();
}

TEST_F(Busy, AFollowerThatFrozeInAnApplyDoesNotWaitAsLongForADeadLeader) {
  SimulatedMember& frozen = follower();
  frozen.longApplies = {60s};
  ASSERT_TRUE(write(*first));
  timeline.run(61s);
  first->pause(1h);
  EXPECT_TRUE(isReplacedWithin(10s));
}

TEST_F(Busy, TheLeaderAppliesNothingWhileTheNewsWaitsBehindALargeEntry) {
  cluster.network.bytesPerSecond = 100'000;
  applyTakes(2s, 2s);
  const auto slow = first->call({}, 5s);
  timeline.run(300us);
  const auto large = callLarge(*first, 100'000);
  EXPECT_TRUE(cluster.await(slow));
  EXPECT_TRUE(cluster.await(large));
  expectSameLeader();
}

TEST_F(Busy, ALargeCommandCrossesSlowLinksOnce) {
  cluster.network.bytesPerSecond = 50'000;
  std::uint64_t sent = 0;
  first->onSend = [&](const std::string& bytes) { sent += bytes.size(); };
  EXPECT_TRUE(cluster.await(callLarge(*first, 200'000)));
  expectSameLeader();
  EXPECT_LT(sent, 3U * 200'000);
  first->onSend = [](std::string&) {};
}

TEST_F(Busy, AFollowerThatIsSilentForAWhileGetsNoCopies) {
  std::uint64_t sent = 0;
  first->onSend = [&](const std::string& bytes) { sent += bytes.size(); };
  follower().pause(2s);
  EXPECT_TRUE(cluster.await(callLarge(*first, 200'000)));
  expectSameLeader();
  EXPECT_LT(sent, 3U * 200'000);
  first->onSend = [](std::string&) {};
}

// With one follower down, the leader depends on the link that the command fills.
TEST_F(Busy, AFollowerForwardsALargeCommandOverASlowLink) {
  SimulatedMember& caller = follower();
  SimulatedMember& other = cluster.members[caller.number() % 3];
  other.crash(Crash::Kill);
  cluster.network.bytesPerSecond = 50'000;
  EXPECT_TRUE(cluster.await(callLarge(caller, 100'000)));
  cluster.network.bytesPerSecond = 0;
  ASSERT_TRUE(other.start());
  expectSameLeader();
}

TEST_F(Busy, APauseOfAllMembersCausesNoElection) {
  for (SimulatedMember& member : cluster.members) member.pause(4s);
  expectSameLeader();
}

TEST_F(Busy, ManyReadsAtOnceCauseNoElection) {
  std::vector<FutureResult<std::string>> reads(200);
  const auto takeTime = [&] { first->beBusy(10ms); };
  for (auto& read : reads) read = first->call({.kind = ClientRequest::Kind::Read}, 5s, takeTime);
  for (const auto& read : reads) EXPECT_TRUE(cluster.await(read));
  expectSameLeader();
}

TEST_F(Busy, APausedLeaderIsReplacedAsSoonAsEver) {
  first->pause(1h);
  EXPECT_TRUE(isReplacedWithin(1s));
}

TEST_F(Busy, ALeaderThatAloneNeverEndsAnApplyIsReplaced) {
  applyTakes(1h, 1s);
  const auto answer = follower().call({}, 5s);
  EXPECT_TRUE(isReplacedWithin(3s));
  EXPECT_TRUE(cluster.await(answer));
}

TEST_F(Busy, ALeaderThatHangsAfterManyLongAppliesIsReplacedSoon) {
  applyTakes(500ms, 500ms, 30);
  for (int i = 0; i < 30; ++i) {
    ASSERT_TRUE(eventually([&] { return first->isAwake(); }));
    ASSERT_TRUE(write(*first));
  }
  first->pause(1h);
  EXPECT_TRUE(isReplacedWithin(3s));
}

TEST_F(Busy, ALeaderWhoseLinksDieWithinALargeFrameIsReplaced) {
  cluster.network.bytesPerSecond = 50'000;
  callLarge(*first, 200'000);
  timeline.run(1s);
  cluster.isolate(*first, 1h);
  EXPECT_TRUE(isReplacedWithin(1s));
}

// The leader steps down, and its pings and reports still arrive.
TEST_F(Busy, ALeaderThatHearsNothingIsReplaced) {
  for (const SimulatedMember& member : cluster.members)
    cluster.network.hold(member.number(), first->number(), 1h);
  EXPECT_TRUE(isReplacedWithin(1500ms));
}

}  // namespace
}  // namespace raft::node::simulator::busy_test
