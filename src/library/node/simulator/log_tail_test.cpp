// The entries that members keep behind their snapshots, on the simulator.
#include "node/simulator/fixture.h"

namespace raft::node::simulator::log_tail_test {
namespace {

// The state has 20 KB, and members keep 2 KB of entries.
class LogTail : public Simulated {
 protected:
  void SetUp() override {
    for (SimulatedMember& member : cluster.members) {
      member.settings.snapshotAfterBytes = 8000;
      member.settings.blockBytes = 4000;
    }
    Simulated::SetUp();
    ASSERT_TRUE(cluster.await(leader().call({.key = 1, .value = std::string(20'000, 'x')}, 5s)));
    timeline.run(2s);
    late = &follower();
    late->crash(Crash::Kill);
  }
  void missAndCompact(std::uint64_t bytes) {
    ASSERT_TRUE(write(leader(), std::string(bytes, 'y')));
    timeline.run(5s);
    for (SimulatedMember& member : cluster.members) {
      if (!member.isUp()) continue;
      const Index saved = cluster.await(member.snapshot(5s)).value_or(0);
      ASSERT_GT(saved, late->status().commitIndex);
    }
  }
  bool fetchesOnItsReturn() {
    EXPECT_TRUE(late->start());
    EXPECT_TRUE(read(*late));
    EXPECT_EQ(late->contents.values, leader().contents.values);
    return late->hasReported("Fetching");
  }

  SimulatedMember* late = nullptr;
};

TEST_F(LogTail, AMemberThatHasMissedOneCommandFetchesNothing) {
  missAndCompact(100);
  EXPECT_FALSE(fetchesOnItsReturn());
}

TEST_F(LogTail, ANewLeaderHasItToo) {
  missAndCompact(100);
  leader().crash(Crash::Kill);
  EXPECT_FALSE(fetchesOnItsReturn());
}

TEST_F(LogTail, ItOutlastsSeveralSnapshots) {
  for (int i = 0; i < 3; ++i) missAndCompact(100);
  EXPECT_FALSE(fetchesOnItsReturn());
}

TEST_F(LogTail, ItIsBoundedByTheThresholdForASnapshot) {
  for (int i = 0; i < 3; ++i) missAndCompact(700);
  EXPECT_TRUE(fetchesOnItsReturn());
}

TEST_F(LogTail, ItIsBoundedByTheSnapshot) {
  ASSERT_TRUE(cluster.await(leader().call({.key = 1}, 5s)));
  missAndCompact(100);
  EXPECT_TRUE(fetchesOnItsReturn());
}

}  // namespace
}  // namespace raft::node::simulator::log_tail_test
