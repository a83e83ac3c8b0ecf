// Known failures of replicated systems that concern disks, logs and snapshots.
#include <set>

#include "node/simulator/known_failures.h"

namespace raft::node::simulator::known_disk_failures_test {
namespace {

using testing::HasSubstr;

TEST_F(KnownFailure, NoReplyComesBeforeAMajorityHasSynced) {
  for (SimulatedMember& quick : cluster.members) {
    const std::string value = "synced-" + quick.name();
    for (SimulatedMember& member : cluster.members) {
      if (&member != &quick) member.stall(Worker::Log, 200ms);
    }
    const FutureResult<std::string> answer = leader().call({.value = value}, 5s);
    timeline.run(150ms);
    ASSERT_NE(fileOf(quick, "log", value), "");
    EXPECT_FALSE(answer->has_value());

    ASSERT_TRUE(cluster.await(answer));
    for (SimulatedMember& member : cluster.members) member.crash(Crash::PowerCut);
    for (SimulatedMember& member : cluster.members)
      ASSERT_TRUE(&member == &quick || member.start());
    expectEverywhere(value);
    ASSERT_TRUE(quick.start());
    expectEverywhere(value);
  }
}

// Only the member that loses power can tell the next leader of the write.
TEST_F(KnownFailure, APowerCutBesidePausesDoesNotSplitTheCluster) {
  SimulatedMember& old = leader();
  SimulatedMember& cut = follower();
  SimulatedMember& behind = otherFollower();
  behind.pause(1s);
  cluster.network.hold(old.number(), behind.number(), 10s);
  cut.stall(Worker::Log, 100ms);  // so that an answer before its sync would come before the cut
  ASSERT_TRUE(write(old, "first,"));
  cut.crash(Crash::PowerCut);
  old.pause(10s);
  ASSERT_TRUE(cut.start());
  ASSERT_EQ(fileOf(behind, "log", "first,"), "");

  ASSERT_TRUE(leads(cut));
  ASSERT_EQ(old.status().role, RoleName::Leader);
  ASSERT_TRUE(
      cluster.await(cut.call({.kind = ClientRequest::Kind::Append, .value = "second"}, 5s)));
  expectEverywhere("first,second");
}

// If the damaged member cut its log there, it would form a majority that lacks the write.
TEST_F(KnownFailure, AFlippedBitOnAMinorityLosesNoAcknowledgedWrite) {
  SimulatedMember& old = leader();
  SimulatedMember& damaged = follower();
  SimulatedMember& behind = otherFollower();
  behind.crash(Crash::Kill);
  ASSERT_TRUE(write(old, "precious"));
  ASSERT_TRUE(cluster.await(old.call({.key = fillerKey}, 5s)));
  old.crash(Crash::Kill);
  damaged.crash(Crash::Kill);
  const std::string file = fileOf(damaged, "log", "precious");
  ASSERT_NE(file, "");
  damaged.folder.flipBit(file, 8 * damaged.folder.files().at(file).find("precious"));

  const Result<> started = damaged.start();
  ASSERT_FALSE(started);
  EXPECT_THAT(started.error().message, HasSubstr(file + " is damaged"));
  ASSERT_TRUE(behind.start());
  EXPECT_FALSE(read(behind));
  ASSERT_TRUE(old.start());
  expectEverywhere("precious");
}

TEST_F(KnownFailure, ADamagedSnapshotOfTheLeaderDoesNotSpread) {
  SimulatedMember& old = leader();
  SimulatedMember& behind = follower();
  behind.crash(Crash::Kill);
  ASSERT_TRUE(write(old, "precious"));
  leaveBehind(behind);
  const std::string file = fileOf(old, "snapshot", "precious");
  ASSERT_NE(file, "");
  old.folder.flipBit(file, 8 * old.folder.files().at(file).find("precious"));
  ASSERT_TRUE(cluster.await(old.call({.key = fillerKey}, 5s)));

  ASSERT_TRUE(behind.start());
  expectEverywhere("precious");
  EXPECT_TRUE(old.hasReported(file + " is damaged"));
  old.crash(Crash::PowerCut);
  ASSERT_TRUE(old.start());
  expectEverywhere("precious");
}

// A fetched snapshot lies beyond the end of the log, until a checkpoint has replaced that log. The
// power fails at each operation on the way.
TEST_F(KnownFailure, ACrashBetweenSnapshotAndLogLeavesNoGap) {
  SimulatedMember& member = follower();
  std::set<bool> startsFromFetched;
  for (std::uint64_t operations = 0; operations < 12; ++operations) {
    member.crash(Crash::Kill);
    leaveBehind(member);
    const Index fetched = leader().status().snapshotIndex;
    ASSERT_TRUE(member.start());
    ASSERT_TRUE(eventually([&] { return member.status().snapshotIndex == fetched; }));
    member.crashAfter(operations, Crash::PowerCut, Worker::Log);
    if (!timeline.runUntil([&] { return !member.isUp(); }, 1s)) member.crash(Crash::PowerCut);

    ASSERT_TRUE(member.start());
    startsFromFetched.insert(member.status().snapshotIndex == fetched);
    expectEverywhere("v");
  }
  EXPECT_EQ(startsFromFetched, (std::set{false, true}));
}

TEST_F(KnownFailure, ALogWhoseSnapshotIsMissingIsRefused) {
  SimulatedMember& member = follower();
  fillUntil([&] { return member.status().snapshotIndex != Index{0}; });
  member.stop();
  ASSERT_TRUE(stops(member));
  const std::string file = fileOf(member, "snapshot");
  member.folder.erase(file);
  const Result<> started = member.start();
  ASSERT_FALSE(started);
  EXPECT_THAT(started.error().message, HasSubstr(member.folder.pathOf(file)));
}

TEST_F(KnownFailure, ACrashWithinTheWriteOfASnapshotLosesNothing) {
  SimulatedMember& member = follower();
  int unfinished = 0;
  for (std::uint64_t operations = 1; operations <= 16; ++operations) {
    timeline.run(1s);  // the worker removes older snapshots
    member.crashAfter(operations, operations % 2 ? Crash::Kill : Crash::PowerCut, Worker::Machine);
    fillUntil([&] { return !member.isUp(); });
    unfinished += fileOf(member, ".saved").empty() ? 0 : 1;

    ASSERT_TRUE(member.start());
    EXPECT_EQ(fileOf(member, ".saved"), "");
    expectEverywhere("v");
  }
  EXPECT_GE(unfinished, 4);
}

TEST_F(KnownFailure, ASecondSnapshotMayArriveBeforeTheFirstIsLoaded) {
  SimulatedMember& member = follower();
  member.crash(Crash::Kill);
  leaveBehind(member);
  ASSERT_TRUE(member.start());
  member.stall(Worker::Machine, 20s);
  ASSERT_TRUE(eventually([&] { return timeline.counters["snapshots fetched"] == 1; }));
  const Index first = member.status().snapshotIndex;
  timeline.run(1s);  // the leader keeps its entries until the member has caught up
  cluster.isolate(member, 10s);
  ASSERT_TRUE(eventually([&] { return member.hasReported("it is silent"); }));
  ASSERT_TRUE(write(leader(), "second"));
  leaveBehind(member);
  ASSERT_TRUE(eventually([&] { return timeline.counters["snapshots fetched"] == 2; }));
  ASSERT_LT(member.status().lastApplied, first);

  expectEverywhere("second");
  member.crash(Crash::PowerCut);
  ASSERT_TRUE(member.start());
  expectEverywhere("second");
}

TEST_F(KnownFailure, ALeaderWithAFullDiskDoesNotStopTheOthers) {
  SimulatedMember& full = leader();
  SimulatedMember& other = follower();
  full.folder.setCapacity(0);
  ASSERT_TRUE(write(other, std::string(5000, 'x')));
  ASSERT_TRUE(eventually([&] { return full.hasReported("the disk is full"); }));
  for (int i = 0; i < 100; ++i) {
    ASSERT_TRUE(write(other, std::to_string(i)));
    timeline.run(100ms);
  }
  full.folder.setCapacity(UINT64_MAX);
  expectEverywhere("99");
}

TEST_F(KnownFailure, ALeaderWhoseDiskHangsDoesNotStopTheOthers) {
  SimulatedMember& hanging = leader();
  SimulatedMember& other = follower();
  hanging.stall(Worker::Log, 15s);
  for (int i = 0; i < 100; ++i) {
    ASSERT_TRUE(write(other, "while-it-hangs"));
    timeline.run(100ms);
  }
  ASSERT_EQ(fileOf(hanging, "log", "while-it-hangs"), "");
  expectEverywhere("while-it-hangs");
}

}  // namespace
}  // namespace raft::node::simulator::known_disk_failures_test
