// Damage to the memory and the files of running members, on the simulator.
#include <algorithm>

#include "node/directory/file_kinds.h"
#include "node/simulator/known_failures.h"
#include "wal/format.h"

namespace raft::node::simulator::damage_test {
namespace {

class Damage : public KnownFailure {
 protected:
  void SetUp() override {
    for (SimulatedMember& member : cluster.members) {
      member.settings.reserveBytes = 8192;
      member.mayDiffer = true;
    }
    KnownFailure::SetUp();
  }
  static bool hasLostFiles(const SimulatedMember& member) {
    return std::ranges::count(member.status().alarms, Error::Code::FilesLost, &Alarm::code) != 0;
  }
  // Afterwards the leader has a damaged snapshot, whose compaction waits for a follower.
  void damageUnnamedSnapshot() {
    timeline.run(10s);
    follower().stall(Worker::Log, 10s);
    ASSERT_TRUE(write(leader(), "precious"));
    const std::string older = fileOf(leader(), "snapshot-");
    leader().snapshot(5s);
    ASSERT_TRUE(eventually([&] { return fileOf(leader(), "snapshot-") != older; }));
    timeline.run(100ms);
    leader().folder.flipBit(fileOf(leader(), "snapshot-"), 0);
  }
  static void restart(SimulatedMember& member) {
    member.crash(Crash::PowerCut);
    ASSERT_TRUE(member.start());
  }
};

TEST_F(Damage, ACorruptStateIsNotSavedAndAStartRepairsIt) {
  SimulatedMember& member = leader();
  ASSERT_TRUE(write(member, "precious"));
  member.mayRot = member.contents.isRotten = true;
  EXPECT_EQ(cluster.await(member.snapshot(5s)).error().code, Error::Code::CorruptState);
  ASSERT_TRUE(stops(member));
  EXPECT_EQ(fileOf(member, "snapshot"), "");
  ASSERT_TRUE(member.start());
  expectEverywhere("precious");
}

TEST_F(Damage, ACopyDoesNotOutvoteTheRightMemberEvenAfterARestart) {
  SimulatedMember& copy = follower();
  SimulatedMember& right = otherFollower();
  copy.crash(Crash::Kill);
  leader().contents.flaw = 1;
  leaveBehind(copy);
  for (int round = 0; round < 2; ++round) {
    restart(copy);
    timeline.run(10s);
    ASSERT_EQ(copy.contents.flaw, 1U);
    EXPECT_THAT(right.status().problem, testing::HasSubstr("No majority agrees"));
    EXPECT_TRUE(write(right));
  }
}

TEST_F(Damage, AConfirmedCopyHasAVote) {
  SimulatedMember& copy = follower();
  SimulatedMember& wrong = otherFollower();
  copy.crash(Crash::Kill);
  leaveBehind(copy);
  restart(copy);
  timeline.run(10s);
  EXPECT_EQ(fileOf(copy, fileName(FileKind::Unconfirmed)), "");
  wrong.contents.flaw = 1;
  ASSERT_TRUE(write(leader()));
  EXPECT_TRUE(eventually([&] { return wrong.knowsItIsWrong(); }));
}

TEST_F(Damage, AnIdleMemberReplacesARottedOrDeletedSnapshot) {
  SimulatedMember& member = follower();
  timeline.run(10s);
  ASSERT_TRUE(cluster.await(member.snapshot(5s)));
  const std::string file = fileOf(member, "snapshot");
  const std::string bytes = member.folder.files().at(file);
  member.folder.flipBit(file, 8 * bytes.size() - 1);
  EXPECT_TRUE(eventually([&] { return fileOf(member, file, bytes) == file; }));
  member.folder.erase(file);
  EXPECT_TRUE(eventually([&] { return fileOf(member, file, bytes) == file; }));
  timeline.run(1s);
  EXPECT_EQ(member.status().problem, "");
}

TEST_F(Damage, AMemberWhoseSnapshotWasDeletedStartsOnceItsAlarmHasEnded) {
  SimulatedMember& member = follower();
  ASSERT_TRUE(cluster.await(member.snapshot(5s)));
  ASSERT_TRUE(write(member, "precious"));
  timeline.run(10s);
  member.folder.erase(fileOf(member, "snapshot"));
  ASSERT_TRUE(eventually([&] { return !member.status().alarms.empty(); }));
  member.stall(Worker::Log, 3s);
  ASSERT_TRUE(eventually([&] { return member.status().alarms.empty(); }));
  restart(member);
  expectEverywhere("precious");
}

TEST_F(Damage, TheAlarmAlsoCoversADeletedSnapshotThatTheLogDidNotNameYet) {
  SimulatedMember& member = follower();
  ASSERT_TRUE(cluster.await(member.snapshot(5s)));
  const std::string older = fileOf(member, "snapshot");
  ASSERT_TRUE(write(member, "precious"));
  timeline.run(10s);
  member.stall(Worker::Log, 3s);
  member.snapshot(5s);
  timeline.run(100ms);
  ASSERT_NE(fileOf(member, "snapshot"), older);
  member.folder.erase(fileOf(member, "snapshot"));
  member.folder.erase(older);
  ASSERT_TRUE(eventually([&] { return !member.status().alarms.empty(); }));
  ASSERT_TRUE(eventually([&] { return member.status().alarms.empty(); }));
  restart(member);
  expectEverywhere("precious");
}

TEST_F(Damage, TheLogNamesNoSnapshotThatIsKnownAsLost) {
  SimulatedMember& member = leader();
  damageUnnamedSnapshot();
  member.stall(Worker::Machine, 8s);
  ASSERT_TRUE(eventually([&] { return member.hasReported("saves a new snapshot"); }));
  member.folder.setCapacity(member.folder.usedBytes() + 5000);  // short, but enough for a save
  timeline.run(5s);
  ASSERT_FALSE(member.status().alarms.empty());
  restart(member);
  expectEverywhere("precious");
}

TEST_F(Damage, TheRemovalOfALostSnapshotSparesASlowReplacementOfTheSameName) {
  SimulatedMember& member = leader();
  damageUnnamedSnapshot();
  const std::string lost = fileOf(member, "snapshot-");
  member.stall(Worker::Machine, 4s);
  ASSERT_TRUE(eventually([&] { return member.hasReported("saves a new snapshot"); }));
  ASSERT_TRUE(eventually([&] { return member.status().alarms.empty(); }));
  EXPECT_TRUE(member.folder.files().contains(lost));
  restart(member);
  expectEverywhere("precious");
}

TEST_F(Damage, ACorruptStateStopsAMemberWhoseStartDoesNotNeedTheLostSnapshot) {
  SimulatedMember& member = leader();
  damageUnnamedSnapshot();
  member.mayRot = member.contents.isRotten = true;
  ASSERT_TRUE(stops(member));
  ASSERT_TRUE(member.start());
  expectEverywhere("precious");
}

TEST_F(Damage, AStopKeepsTheLogIfALostSnapshotCannotBeReplaced) {
  SimulatedMember& member = leader();
  damageUnnamedSnapshot();
  const std::function<void()> fail = [] { throw std::runtime_error("a lasting flaw"); };
  member.contents.onSave = &fail;
  ASSERT_TRUE(eventually([&] { return member.hasReported("a lasting flaw"); }));
  member.folder.setCapacity(member.folder.usedBytes());
  timeline.run(20s);
  member.stop();
  ASSERT_TRUE(stops(member));
  ASSERT_TRUE(member.start());
  expectEverywhere("precious");
}

TEST_F(Damage, ASnapshotThatReadsWellAgainIsKeptIfTheOlderOneIsGone) {
  SimulatedMember& member = leader();
  ASSERT_TRUE(cluster.await(member.snapshot(5s)));
  const std::string older = fileOf(member, "snapshot-");
  damageUnnamedSnapshot();
  member.folder.erase(older);
  const std::function<void()> fail = [] { throw std::runtime_error("a lasting flaw"); };
  member.contents.onSave = &fail;
  ASSERT_TRUE(eventually([&] { return member.hasReported("a lasting flaw"); }));
  member.folder.undoFlips();
  timeline.run(20s);
  restart(member);
  expectEverywhere("precious");
}

TEST_F(Damage, ALostSnapshotIsReplacedOnADiskWithRoomForTwo) {
  SimulatedMember& member = leader();
  for (SimulatedMember& each : cluster.members) each.contents.ballastBytes = 200'000;
  ASSERT_TRUE(cluster.await(member.snapshot(5s)));
  damageUnnamedSnapshot();
  member.folder.failNextNameChange(0);  // so the disk fills between two tries
  ASSERT_TRUE(eventually([&] { return member.hasReported("cannot save a snapshot"); }));
  member.folder.setCapacity(member.folder.usedBytes());
  timeline.run(20s);
  EXPECT_EQ(std::ranges::count(member.status().alarms, Error::Code::SnapshotFails, &Alarm::code),
            0);
  restart(member);
  expectEverywhere("precious");
}

TEST_F(Damage, ALostSnapshotIsReplacedIfTheClassItselfLacksRoomToSave) {
  SimulatedMember& member = leader();
  for (SimulatedMember& each : cluster.members) each.contents.ballastBytes = 200'000;
  ASSERT_TRUE(cluster.await(member.snapshot(5s)));
  damageUnnamedSnapshot();
  const std::uint64_t quota = member.folder.usedBytes();  // the disk's figures do not show it
  const std::function<void()> writeScratchFile = [&] {
    if (member.folder.usedBytes() + 100'000 > quota) throw std::runtime_error("no space left");
  };
  member.contents.onSave = &writeScratchFile;
  ASSERT_TRUE(eventually([&] { return member.hasReported("saves a new snapshot"); }));
  timeline.run(20s);
  EXPECT_EQ(std::ranges::count(member.status().alarms, Error::Code::SnapshotFails, &Alarm::code),
            0);
  restart(member);
  expectEverywhere("precious");
}

TEST_F(Damage, AFailedRepairIsRepeatedEvenIfTheRecordReadsWellAgain) {
  SimulatedMember& member = follower();
  member.settings.snapshotAfterBytes = 1'000'000;
  member.serviceSettings.budgets.logWindowBytes = 200;
  restart(member);
  fillUntil([&] { return member.folder.usedBytes() > 20'000; });
  ASSERT_TRUE(write(member, "precious"));
  timeline.run(10s);
  const std::string segment = fileOf(member, "log-", "precious");
  member.folder.failNextNameChange(0);
  member.folder.flipBit(segment, 8 * member.folder.files().at(segment).find("precious"));
  ASSERT_TRUE(timeline.runUntil([&] { return hasLostFiles(member); }, 1000s));
  member.folder.undoFlips();
  timeline.run(30s);
  ASSERT_TRUE(hasLostFiles(member));
  EXPECT_TRUE(timeline.runUntil([&] { return !hasLostFiles(member); }, 40s));
  EXPECT_FALSE(member.folder.files().contains(segment));
}

TEST_F(Damage, AMemberWhoseLogHasRottedStartsOnceItsAlarmHasEnded) {
  SimulatedMember& member = follower();
  member.settings.snapshotAfterBytes = 1'000'000;
  restart(member);
  fillUntil([&] { return member.folder.usedBytes() > 20'000; });
  ASSERT_TRUE(write(member, "precious"));
  timeline.run(10s);
  const std::string segment = fileOf(member, "log-", "precious");
  member.folder.flipBit(segment, 8 * member.folder.files().at(segment).find("precious"));
  ASSERT_TRUE(timeline.runUntil([&] { return hasLostFiles(member); }, 1000s));
  member.stall(Worker::Log, 3s);
  ASSERT_TRUE(eventually([&] { return member.status().alarms.empty(); }));
  restart(member);
  expectEverywhere("precious");
}

TEST_F(Damage, AnIdleMemberReplacesARottedLog) {
  SimulatedMember& member = follower();
  ASSERT_TRUE(write(member, "precious"));
  timeline.run(10s);
  const std::string segment = fileOf(member, "log-", "precious");
  member.folder.flipBit(segment, 8 * member.folder.files().at(segment).find("precious"));
  ASSERT_TRUE(timeline.runUntil([&] { return hasLostFiles(member); }, 100s));
  timeline.run(3s);
  EXPECT_FALSE(hasLostFiles(member));
  restart(member);
  expectEverywhere("precious");
}

TEST_F(Damage, EachFileThatOnlyTheCacheCanReadIsWrittenAgain) {
  SimulatedMember& member = follower();
  timeline.run(10s);
  ASSERT_TRUE(cluster.await(member.snapshot(5s)));
  for (const char* kind : {"member", "log-", "snapshot-"}) {
    timeline.run(10s);
    member.folder.makeUnreadable(fileOf(member, kind));
    const auto isReadable = [&] { return !!member.folder.openUncached(fileOf(member, kind)); };
    EXPECT_TRUE(eventually(isReadable)) << kind;
  }
}

TEST_F(Damage, ADeletedMemberFileIsWrittenAgainOnlyBesideTheMembersLog) {
  SimulatedMember& member = follower();
  timeline.run(10s);
  const std::string segment = fileOf(member, "log-");
  const std::string bytes = member.folder.files().at(segment);
  member.folder.erase("member");
  member.folder.put(segment, leader().folder.files().at(fileOf(leader(), "log-")));
  timeline.run(5s);
  EXPECT_EQ(fileOf(member, "member"), "");
  member.folder.put(segment, bytes);
  timeline.run(5s);
  EXPECT_FALSE(hasLostFiles(member));
  restart(member);
}

TEST_F(Damage, NoFailedOpenOrReadLetsAMemberWriteItsLogBesideAnothersMemberFile) {
  SimulatedMember& member = follower();
  timeline.run(10s);
  for (const auto& [name, bytes] : member.folder.files()) member.folder.erase(name);
  member.folder.put("member", leader().folder.files().at("member"));
  ASSERT_TRUE(eventually([&] { return hasLostFiles(member); }));
  for (const auto fail : {&wal::MemoryFolder::failNextLookup, &wal::MemoryFolder::failNextRead}) {
    for (std::uint64_t skipped = 0; skipped < 10; ++skipped) {
      (member.folder.*fail)(skipped);
      timeline.run(3s);
      ASSERT_EQ(fileOf(member, "log-"), "") << "after " << skipped << " calls";
    }
  }
}

TEST_F(Damage, TheLossOfAnySegmentRaisesAnAlarmUntilTheLogIsWrittenAgain) {
  SimulatedMember& member = follower();
  const auto segments = [&] {
    std::vector<std::string> names;
    for (const auto& [name, bytes] : member.folder.files()) {
      if (wal::numberInName(wal::segmentPrefix, name)) names.push_back(name);
    }
    return names;
  };
  member.settings.snapshotAfterBytes = 1'000'000;
  for (const std::size_t place : {0U, 1U, 2U}) {
    restart(member);
    fillUntil([&] { return segments().size() >= 3; });
    timeline.run(10s);
    member.folder.erase(segments().at(place));
    EXPECT_TRUE(eventually([&] { return hasLostFiles(member); })) << place;
    EXPECT_TRUE(eventually([&] { return !hasLostFiles(member); })) << place;
  }
  restart(member);
}

TEST_F(Damage, SegmentsThatALogBeginsDuringALookBarNoRepair) {
  SimulatedMember& member = follower();
  member.settings.snapshotAfterBytes = 1'000'000;
  member.settings.segmentBytes = 500;
  restart(member);
  member.syncTime = 20ms;
  member.folder.flipBit(fileOf(member, "log-"), 0);
  for (int i = 0; i < 300; ++i) {
    leader().call({.key = fillerKey, .value = std::string(300, 'x')}, 5s);
    timeline.run(20ms);
  }
  EXPECT_TRUE(member.hasReported("written its files again"));
  EXPECT_FALSE(member.hasReported("Take a backup"));
  EXPECT_FALSE(hasLostFiles(member));
  restart(member);
}

TEST_F(Damage, AWriteThatIsAcknowledgedAfterTheLossOfAllFilesSurvivesAKill) {
  SimulatedMember& member = follower();
  ASSERT_TRUE(cluster.await(member.snapshot(5s)));
  otherFollower().crash(Crash::Kill);
  timeline.run(10s);
  for (const auto& [name, bytes] : member.folder.files()) member.folder.erase(name);
  ASSERT_TRUE(write(leader(), "precious"));
  restart(member);
  EXPECT_NE(fileOf(member, "log-", "precious"), "");
}

TEST_F(Damage, AnIdleMemberSyncsNothing) {
  timeline.run(10s);
  const std::uint64_t syncs = follower().folder.syncs();
  timeline.run(10s);
  EXPECT_EQ(follower().folder.syncs(), syncs);
}

TEST_F(Damage, AnOlderCopyOfASegmentRaisesAnAlarmAfterTheLogHasMovedOn) {
  SimulatedMember& member = follower();
  const std::string name = "log-0000000002";
  fillUntil([&] { return member.folder.files().contains(name); });
  const std::string older = member.folder.files().at(name);
  fillUntil([&] { return member.folder.files().contains("log-0000000003"); });
  timeline.run(10s);
  ASSERT_TRUE(member.folder.files().contains(name));
  ASSERT_FALSE(hasLostFiles(member));
  member.folder.erase(name);
  member.folder.put(name, older);
  EXPECT_TRUE(timeline.runUntil([&] { return hasLostFiles(member); }, 3s));
  timeline.run(1s);
  restart(member);
}

}  // namespace
}  // namespace raft::node::simulator::damage_test
