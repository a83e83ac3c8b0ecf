// Disks that hang or fill up: the alarms, and the life on the reserve.
#include <algorithm>
#include <string>

#include "node/simulator/known_failures.h"

namespace raft::node::simulator::disk_alarms_test {
namespace {

using enum Error::Code;

bool hasAlarm(const SimulatedMember& member, Error::Code code) {
  return std::ranges::count(member.status().alarms, code, &Alarm::code) != 0;
}

class Disks : public KnownFailure {
 protected:
  void SetUp() override {
    for (SimulatedMember& member : cluster.members) {
      member.settings.reserveBytes = 8192;
      member.settings.snapshotAfterBytes = 1'000'000;
    }
    KnownFailure::SetUp();
    timeline.run(1s);
  }

  bool raises(const SimulatedMember& member, Error::Code code) {
    return timeline.runUntil([&] { return hasAlarm(member, code); }, 40s);
  }
  bool allBecomeWell() {
    return eventually([&] {
      return std::ranges::all_of(cluster.members,
                                 [](const auto& each) { return each.status().problem.empty(); });
    });
  }
  static void fill(SimulatedMember& member) {
    member.folder.setCapacity(member.folder.usedBytes());
  }
  // As a program does that heeds the alarm.
  void writeUntilNoRoom() {
    for (int i = 0; i < 200 && !hasAlarm(leader(), NoRoom); ++i) {
      ASSERT_TRUE(cluster.await(leader().call(
          {.kind = ClientRequest::Kind::Append, .value = std::string(300, 'x')}, 5s)));
      timeline.run(300ms);
    }
    for (const SimulatedMember& member : cluster.members) ASSERT_TRUE(raises(member, NoRoom));
  }
};

TEST_F(Disks, ALackOfInodesRaisesAnAlarmBeforeAWriteFails) {
  SimulatedMember& member = follower();
  member.folder.setCapacity(1 << 30, member.folder.files().size() + 5);
  EXPECT_TRUE(raises(member, DiskNearlyFull));
  member.folder.setCapacity(1 << 30, 0);
  EXPECT_TRUE(raises(member, DiskFull));
  EXPECT_TRUE(member.status().problem.contains("inodes"));
  member.folder.setCapacity(UINT64_MAX);
  EXPECT_TRUE(allBecomeWell());
}

// The writes between two measurements are a fifth of the disk, but each snapshot frees their room.
TEST_F(Disks, QuickWritesOfLittleDataRaiseNoAlarm) {
  for (SimulatedMember& member : cluster.members) {
    member.crash(Crash::Kill);
    member.settings.snapshotAfterBytes = 10'000;
    member.folder.setCapacity(500'000);
    ASSERT_TRUE(member.start());
  }
  ASSERT_TRUE(allBecomeWell());
  timeline.run(5s);
  SimulatedMember& asked = leader();
  for (int i = 0; i < 200; ++i) {
    ASSERT_TRUE(cluster.await(asked.call({.value = std::string(10'000, 'x')}, 5s)));
    timeline.run(35ms);
  }
  timeline.run(1s);
  for (const auto& each : cluster.members) EXPECT_FALSE(each.hasReported(" full"));
}

TEST_F(Disks, AWorkerThatHangsRaisesAnAlarmUntilItGoesOn) {
  SimulatedMember& member = follower();
  for (const Worker worker : {Worker::Log, Worker::Transfer, Worker::Machine}) {
    member.stall(worker, worker == Worker::Machine ? 40s : 10s);
    ASSERT_TRUE(write(leader()));
    ASSERT_TRUE(raises(member, DiskStalled));
    EXPECT_EQ(member.status().problemCode, DiskStalled);
    EXPECT_EQ(leader().status().problem, "");
    ASSERT_TRUE(allBecomeWell());
  }
}

TEST_F(Disks, APauseOfTheProcessIsNoStallOfItsDisk) {
  SimulatedMember& member = follower();
  member.stall(Worker::Log, 31s);
  ASSERT_TRUE(write(leader()));
  member.pause(30s);
  timeline.run(35s);
  EXPECT_FALSE(member.hasReported("has not ended"));
}

TEST_F(Disks, ASnapshotThatFailsRaisesAnAlarmAndIsTriedAgain) {
  SimulatedMember& member = follower();
  member.folder.failNextWrite();
  ASSERT_FALSE(cluster.await(member.snapshot(5s)));
  ASSERT_TRUE(raises(member, SnapshotFails));
  ASSERT_TRUE(allBecomeWell());
  EXPECT_TRUE(eventually([&] { return member.status().snapshotIndex != Index{0}; }));
}

TEST_F(Disks, AnOldSnapshotThatStaysRaisesAnAlarmUntilItIsRemoved) {
  SimulatedMember& member = follower();
  ASSERT_TRUE(cluster.await(member.snapshot(5s)));
  const std::string old = fileOf(member, "snapshot");
  member.folder.keepFile(old);
  ASSERT_TRUE(write(member));
  ASSERT_TRUE(cluster.await(member.snapshot(5s)));
  ASSERT_TRUE(raises(member, SnapshotFails));
  member.folder.keepFile("");
  ASSERT_TRUE(allBecomeWell());
  EXPECT_FALSE(member.folder.files().contains(old));
}

TEST_F(Disks, ALeadersSnapshotThatDoesNotFitRaisesAnAlarmAndLeavesTheReserve) {
  SimulatedMember& member = follower();
  member.crash(Crash::Kill);
  ASSERT_TRUE(write(leader(), std::string(20'000, 'x')));
  ASSERT_TRUE(cluster.await(leader().snapshot(10s)));
  fill(member);
  ASSERT_TRUE(member.start());
  ASSERT_TRUE(raises(member, SnapshotFails));
  EXPECT_GT(member.folder.files().at("reserve").size(), 4000U);
  member.folder.setCapacity(UINT64_MAX);
  EXPECT_TRUE(allBecomeWell());
}

TEST_F(Disks, OneFullDiskIsNoReasonToRefuseDataWhileTheOthersAnswer) {
  SimulatedMember& member = follower();
  fill(member);
  for (int i = 0; i < 20; ++i) ASSERT_TRUE(write(leader(), std::string(1000, 'x')));
  ASSERT_TRUE(raises(member, DiskFull));
  for (const auto& each : cluster.members) EXPECT_FALSE(each.hasReported("No majority of the"));
  member.folder.setCapacity(UINT64_MAX);
  EXPECT_TRUE(allBecomeWell());
}

// While a voter is down, the newcomer stays a learner.
TEST_F(Disks, ALeaderWithoutSpareRoomKeepsNoLogForAStalledLearner) {
  SimulatedMember& full = leader();
  follower().crash(Crash::Kill);
  SimulatedMember& learner = cluster.newMember();
  learner.settings.join = {full.settings.address};
  ASSERT_TRUE(learner.start() && write(learner));
  learner.stall(Worker::Log, 60s);
  fill(full);
  ASSERT_TRUE(raises(full, DiskFull) && write(full));
  EXPECT_TRUE(cluster.await(full.snapshot(1s)));
}

TEST_F(Disks, WithAMemberDownOneFullDiskLeavesNoRoom) {
  SimulatedMember& member = follower();
  otherFollower().crash(Crash::Kill);
  fill(member);
  ASSERT_TRUE(write(leader(), std::string(1000, 'x')));
  EXPECT_TRUE(raises(leader(), NoRoom));
}

TEST_F(Disks, DisksThatOthersHaveFilledStillAllowReadsSmallWritesAndRestarts) {
  for (SimulatedMember& member : cluster.members) fill(member);
  writeUntilNoRoom();
  for (SimulatedMember& member : cluster.members) member.crash(Crash::PowerCut);
  for (SimulatedMember& member : cluster.members) {
    fill(member);
    ASSERT_TRUE(member.start());
  }
  ASSERT_TRUE(write(leader(), "small"));
  expectEverywhere("small");
  for (SimulatedMember& member : cluster.members) member.folder.setCapacity(UINT64_MAX);
  EXPECT_TRUE(allBecomeWell());
}

TEST_F(Disks, DisksThatTheDataHasFilledWarnFirstAndAreFreedByADeletion) {
  for (SimulatedMember& member : cluster.members) member.folder.setCapacity(60'000);
  writeUntilNoRoom();
  for (const auto& each : cluster.members) EXPECT_TRUE(each.hasReported("is nearly full"));
  ASSERT_TRUE(write(leader(), "small"));
  EXPECT_TRUE(allBecomeWell());
  for (const auto& each : cluster.members) EXPECT_FALSE(each.hasReported("cannot write"));
}

TEST_F(Disks, NoCompactionCopiesMoreOfTheLogThanTheReserveHasGrownFor) {
  SimulatedMember& member = follower();
  ASSERT_TRUE(write(member));
  member.stall(Worker::Transfer, 4s);  // this worker measures the log
  member.stall(Worker::Machine, 2s);
  const auto snapshot = member.snapshot(10s);
  timeline.run(100ms);
  ASSERT_TRUE(write(leader(), std::string(30'000, 'x')));
  timeline.run(1s);
  fill(member);
  ASSERT_TRUE(raises(member, DiskFull));
  ASSERT_TRUE(write(leader(), "small"));
  EXPECT_TRUE(allBecomeWell());
  EXPECT_FALSE(member.hasReported("cannot write"));
}

}  // namespace
}  // namespace raft::node::simulator::disk_alarms_test
