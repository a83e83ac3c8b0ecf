// What keeps a restart short, and what tells that it is over, on the simulator.
#include <algorithm>

#include "node/simulator/fixture.h"

namespace raft::node::simulator::restart_test {
namespace {

class Restart : public Simulated {
 protected:
  static std::optional<std::uint64_t> lagOf(const SimulatedMember& member,
                                            const SimulatedMember& at) {
    return at.status().members.at(member.number() - 1).lag;
  }
  static std::int64_t snapshotFilesOf(const SimulatedMember& member) {
    return std::ranges::count_if(member.folder.files(),
                                 [](const auto& file) { return file.first.contains("snapshot"); });
  }
};

TEST_F(Restart, ACleanStopLeavesNothingToApplyAgain) {
  for (SimulatedMember* member : {&follower(), &leader()}) {
    ASSERT_TRUE(cluster.await(member->snapshot(5s)));
    ASSERT_TRUE(write(*member, "last"));
    member->stop();
    ASSERT_TRUE(stops(*member));
    EXPECT_FALSE(member->status().leader);
    EXPECT_EQ(snapshotFilesOf(*member), 1);
    member->crash(Crash::PowerCut);
    ASSERT_TRUE(member->start());
    EXPECT_EQ(member->contents.values[0], "last");
    ASSERT_TRUE(write(*member));
  }
}

TEST_F(Restart, AFullDiskDoesNotKeepAMemberFromStopping) {
  SimulatedMember& member = follower();
  member.folder.setCapacity(0);
  const Result<Index> saved = cluster.await(member.snapshot(5s));
  ASSERT_FALSE(saved);
  EXPECT_EQ(saved.error().code, Error::Code::DiskFull);
  member.stop();
  EXPECT_TRUE(stops(member));
}

TEST_F(Restart, ARequestedSnapshotOutlastsAPowerCutAndNeedsNoLeader) {
  SimulatedMember& member = follower();
  ASSERT_TRUE(write(member, "kept"));
  cluster.isolate(member, 60s);
  timeline.run(2s);
  const Index saved = cluster.await(member.snapshot(5s)).value_or(0);
  EXPECT_EQ(saved, member.status().lastApplied);
  member.crash(Crash::PowerCut);
  ASSERT_TRUE(member.start());
  EXPECT_EQ(member.contents.values[0], "kept");
}

TEST_F(Restart, SecondsOfApplyingBringASnapshot) {
  SimulatedMember& member = follower();
  member.applyTime = 100ms;
  for (int i = 0; i < 10; ++i) ASSERT_TRUE(write(member));
  timeline.run(1s);
  ASSERT_EQ(member.status().snapshotIndex, Index{0});
  member.applyTime = 200ms;
  for (int i = 0; i < 8; ++i) ASSERT_TRUE(write(member));
  EXPECT_TRUE(eventually([&] { return member.status().snapshotIndex != Index{0}; }));
}

TEST_F(Restart, LagCountsEntriesThatAreStoredAndNotApplied) {
  SimulatedMember& slow = follower();
  slow.crash(Crash::Kill);
  slow.hasDigest = false;  // this class has no freeze(), so a save keeps it from applying
  ASSERT_TRUE(slow.start());
  ASSERT_TRUE(write(slow));
  slow.stall(Worker::Machine, 3s);
  slow.snapshot(10s);
  timeline.run(100ms);
  for (int i = 0; i < 5; ++i) ASSERT_TRUE(write(leader()));
  timeline.run(1s);
  for (const SimulatedMember& at : cluster.members) EXPECT_GE(lagOf(slow, at).value_or(0), 5U);
  timeline.run(3s);
  for (const SimulatedMember& at : cluster.members) EXPECT_EQ(lagOf(slow, at), 0U);
}

TEST_F(Restart, LagIsUnknownWithoutAnAnswerOrALeader) {
  SimulatedMember& member = follower();
  member.crash(Crash::Kill);
  timeline.run(1s);
  for (const SimulatedMember& at : cluster.members) {
    EXPECT_TRUE(!at.isUp() || !lagOf(member, at)) << at.name();
  }
  ASSERT_TRUE(member.start());
  EXPECT_FALSE(lagOf(member, member));
}

}  // namespace
}  // namespace raft::node::simulator::restart_test
