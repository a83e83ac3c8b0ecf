// Members whose queues are full.
#include "node/simulator/known_failures.h"

namespace raft::node::simulator::budgets_test {
namespace {

class FullBudget : public KnownFailure {};

TEST_F(FullBudget, AFollowerSoonAsksAgainForABlockWhoseRequestWasDropped) {
  SimulatedMember& member = follower();
  member.crash(Crash::Kill);
  leaveBehind(member);
  leader().serviceSettings.budgets.pendingBlockReads = 2;
  const Index snapshot = leader().status().snapshotIndex;
  ASSERT_TRUE(member.start());
  const Duration stall = timeoutsUntilRefetch * member.settings.electionTimeout;
  EXPECT_TRUE(timeline.runUntil([&] { return member.status().lastApplied >= snapshot; }, stall));
  EXPECT_EQ(timeline.counters["snapshots fetched"], 1U);
}

TEST_F(FullBudget, TheLeaderKeepsItsConnectionsAndAnswersAllReads) {
  leader().serviceSettings.budgets.pendingReadIndexes = 1;
  cluster.network.latency = 20ms;
  std::vector<FutureResult<std::string>> answers;
  for (int i = 0; i < 30; ++i) {
    answers.push_back(cluster.members[i % 3].call({.kind = ClientRequest::Kind::Read}, 5s));
    timeline.run(1ms);
  }
  for (const auto& answer : answers) EXPECT_TRUE(cluster.await(answer));
  EXPECT_FALSE(leader().hasReported("is lost"));
}

// The core's limit of uncommitted bytes is read at the start.
class FullInbox : public Simulated {
 protected:
  FullInbox() {
    for (SimulatedMember& member : cluster.members) {
      member.serviceSettings.budgets.waitingBytes = 1000;
      member.serviceSettings.budgets.forwardedBytesInFlight = 1000;
    }
  }

  void stallAllLogs(Duration duration) {
    for (SimulatedMember& member : cluster.members) member.stall(Worker::Log, duration);
  }
};

TEST_F(FullInbox, TheLeaderKeepsItsConnectionsAndCompletesAllCalls) {
  stallAllLogs(200ms);
  std::vector<FutureResult<std::string>> answers;
  for (int i = 0; i < 2; ++i) {
    for (SimulatedMember& member : cluster.members)
      answers.push_back(member.call({.value = std::string(400, 'x')}, 5s));
    timeline.run(20ms);
  }
  for (const auto& answer : answers) EXPECT_TRUE(cluster.await(answer));
  EXPECT_FALSE(leader().hasReported("is lost"));
}

TEST_F(FullInbox, ExpiredCallsDoNotPileUpAndAPendingOneIsResent) {
  for (SimulatedMember* member : {&leader(), &follower()}) {
    const Index before = leader().status().commitIndex;
    stallAllLogs(250ms);
    FutureResult<std::string> pending;
    for (int i = 0; i < 30; ++i) {
      if (i == 5) {
        pending = member->call({.value = "v"}, 5s);
        timeline.run(1ms);  // in one batch, it would keep the next call and so the budget in use
      }
      member->call({.value = std::string(600, 'x')}, 1ms);
      timeline.run(7ms);
    }
    EXPECT_TRUE(cluster.await(pending));
    ASSERT_TRUE(write(*member));
    EXPECT_LT(leader().status().commitIndex, before + 15);
  }
}

}  // namespace
}  // namespace raft::node::simulator::budgets_test
