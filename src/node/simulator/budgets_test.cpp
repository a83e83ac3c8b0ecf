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

}  // namespace
}  // namespace raft::node::simulator::budgets_test
