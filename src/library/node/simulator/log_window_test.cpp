// Members that keep only a few commands in memory, on the simulator.
#include "node/host_test_support.h"
#include "node/offline/inspection.h"
#include "node/simulator/fixture.h"
#include "node/storage/log_queue.h"
#include "raft/wire.h"

namespace raft::node::simulator::log_window_test {
namespace {

// No snapshot is due by itself.
class SmallWindow : public Simulated {
 protected:
  void SetUp() override {
    for (SimulatedMember& member : cluster.members) {
      member.settings.snapshotAfterBytes = 10'000'000;
      member.settings.segmentBytes = 8000;
      member.serviceSettings.budgets.logWindowBytes = 2000;
      member.serviceSettings.budgets.unappliedBytes = 4000;
      member.onStep = [this](const Effects&, const Server& server) {
        std::uint64_t bytes = 0;
        for (const Entry& entry : server.log.from(server.log.baseIndex() + 1))
          bytes += entry.command.bytes().size();
        residentBytes[server.id] = bytes;
      };
    }
    Simulated::SetUp();
    late = &follower();
  }
  void writeKilobytes(int count) {
    for (int i = 0; i < count; ++i) ASSERT_TRUE(write(leader(), std::string(1000, 'x')));
  }
  static void damageLog(SimulatedMember& member) {
    member.folder.flipBit(wal::numberedName(wal::segmentPrefix, 3), 4000);
  }
  void expectCurrent(SimulatedMember& member) {
    EXPECT_TRUE(
        eventually([&] { return member.status().lastApplied >= leader().status().commitIndex; }));
    EXPECT_TRUE(read(member));
    EXPECT_EQ(member.contents.values, leader().contents.values);
  }
  void expectRepaired(SimulatedMember& member) {
    expectCurrent(member);
    EXPECT_TRUE(member.hasReported("Fetching"));
    EXPECT_TRUE(eventually([&] { return member.status().problem.empty(); }));
    member.crash(Crash::PowerCut);
    ASSERT_TRUE(member.start());
    expectCurrent(member);
  }
  void restartWithoutReading() {
    for (SimulatedMember& member : cluster.members) member.crash(Crash::Kill);
    for (SimulatedMember& member : cluster.members) {
      ASSERT_TRUE(member.start());
      member.stall(Worker::Transfer, 3s);
    }
  }

  SimulatedMember* late = nullptr;
  std::map<ServerId, std::uint64_t> residentBytes;
};

TEST_F(SmallWindow, AFollowerIsFedFromTheDisk) {
  late->crash(Crash::Kill);
  writeKilobytes(100);
  ASSERT_TRUE(late->start());
  expectCurrent(*late);
  EXPECT_FALSE(late->hasReported("Fetching"));
  writeKilobytes(5);
  for (const auto& [id, bytes] : residentBytes) EXPECT_LT(bytes, 10'000U);
}

TEST_F(SmallWindow, AStartReplaysWithoutHoldingTheLog) {
  writeKilobytes(100);
  for (SimulatedMember& member : cluster.members) member.crash(Crash::PowerCut);
  for (SimulatedMember& member : cluster.members) ASSERT_TRUE(member.start());
  for (SimulatedMember& member : cluster.members) expectCurrent(member);
  timeline.run(1s);  // a step that applies evicted entries is shown with all commands
  for (const auto& [id, bytes] : residentBytes) EXPECT_LT(bytes, 10'000U);
}

TEST_F(SmallWindow, AListenerMayKeepTheWholeLog) {
  writeKilobytes(50);
  late->crash(Crash::Kill);
  late->serviceSettings.keepsWholeLog = true;
  ASSERT_TRUE(late->start());
  writeKilobytes(50);
  expectCurrent(*late);
  EXPECT_GT(residentBytes[late->lastId()], 100'000U);
}

TEST_F(SmallWindow, AnUnreadableEntryRaisesTheAlarmAndBringsASnapshot) {
  late->crash(Crash::Kill);
  writeKilobytes(100);
  SimulatedMember& first = leader();
  damageLog(first);
  ASSERT_TRUE(late->start());
  expectCurrent(*late);
  EXPECT_TRUE(first.hasReported("log-0000000003 is damaged"));
  EXPECT_TRUE(eventually([&] { return first.status().problem.empty(); }));
  EXPECT_NE(first.status().snapshotIndex, Index{0});
  first.crash(Crash::PowerCut);
  EXPECT_TRUE(first.start());
}

TEST_F(SmallWindow, ALeaderWaitsForNoFollowerThatNeedsAnUnreadableEntry) {
  late->crash(Crash::Kill);
  writeKilobytes(100);
  damageLog(leader());
  ASSERT_TRUE(late->start());
  ASSERT_TRUE(eventually([&] { return leader().hasReported("Saved a snapshot"); }));
  EXPECT_TRUE(timeline.runUntil([&] { return late->hasReported("Fetching"); },
                                2 * late->settings.electionTimeout));
}

TEST_F(SmallWindow, ADeletedLogIsReplacedByASnapshot) {
  writeKilobytes(100);
  late->settings.reserveBytes = 4096;  // lets it watch its files
  late->crash(Crash::Kill);
  ASSERT_TRUE(late->start());
  expectCurrent(*late);
  for (const auto& [name, bytes] : late->folder.files()) {
    if (name.starts_with(wal::segmentPrefix)) late->folder.erase(name);
  }
  timeline.run(10s);
  EXPECT_EQ(late->status().problem, "");
  late->crash(Crash::PowerCut);
  ASSERT_TRUE(late->start());
  expectCurrent(*late);
}

TEST_F(SmallWindow, WritesGoOnWhileASnapshotRepairsTheLog) {
  late->settings.reserveBytes = 4096;
  late->settings.blockBytes = 10'000;
  late->crash(Crash::Kill);
  ASSERT_TRUE(late->start());
  writeKilobytes(50);
  late->stall(Worker::Machine, 20s);
  damageLog(*late);
  ASSERT_TRUE(eventually([&] { return late->hasReported("is damaged"); }));
  cluster.members[late->number() % 3].crash(Crash::Kill);
  writeKilobytes(5);
  late->stop();
  timeline.run(20s);
  ASSERT_TRUE(stops(*late));
  ASSERT_TRUE(late->start());
  expectCurrent(*late);
}

TEST_F(SmallWindow, TheLeadersSnapshotReplacesAnEntryThatIsNotApplied) {
  writeKilobytes(100);
  late->crash(Crash::Kill);
  ASSERT_TRUE(late->start());
  damageLog(*late);
  writeKilobytes(5);
  expectRepaired(*late);
}

TEST_F(SmallWindow, TheLeadersSnapshotReplacesALogThatIsNotApplied) {
  writeKilobytes(100);
  late->crash(Crash::Kill);
  ASSERT_TRUE(late->start());
  for (const auto& [name, bytes] : late->folder.files()) {
    if (name.starts_with(wal::segmentPrefix)) late->folder.erase(name);
  }
  expectRepaired(*late);
}

TEST_F(SmallWindow, ARepairOutlastsTheLeadersLaterSnapshots) {
  writeKilobytes(100);
  late->crash(Crash::Kill);
  ASSERT_TRUE(late->start());
  damageLog(*late);
  ASSERT_TRUE(eventually([&] { return late->hasReported("Fetching"); }));
  late->stall(Worker::Transfer, 2s);
  const Index offered = leader().status().snapshotIndex;
  writeKilobytes(5);
  leader().useNode([](Node& node) { node.snapshot(Time::max(), [](const auto&) {}); });
  expectCurrent(*late);
  EXPECT_GT(leader().status().snapshotIndex, offered);
  EXPECT_EQ(late->status().snapshotIndex, offered);
}

TEST_F(SmallWindow, AMemberDoesNotCountUntilItIsRepaired) {
  writeKilobytes(100);
  late->crash(Crash::Kill);
  ASSERT_TRUE(late->start());
  damageLog(*late);
  ASSERT_TRUE(eventually([&] { return late->hasReported("Fetching"); }));
  late->stall(Worker::Transfer, 4s);
  timeline.run(200ms);
  EXPECT_EQ(leader().status().failureTolerance, 0U);
  const Result<> removed = cluster.await(leader().remove(leader().lastId(), 2s));
  ASSERT_FALSE(removed);
  EXPECT_THAT(removed.error().message, testing::HasSubstr("has lost files"));
  EXPECT_TRUE(eventually([&] { return leader().status().failureTolerance == 1; }));
}

TEST_F(SmallWindow, ALeaderThatCannotApplyHandsOverAndIsRepaired) {
  writeKilobytes(100);
  restartWithoutReading();
  SimulatedMember& first = leader();
  damageLog(first);
  timeline.run(10s);
  expectRepaired(first);
}

TEST_F(SmallWindow, ALeaderStopsIfNobodyHasTheEntry) {
  writeKilobytes(100);
  restartWithoutReading();
  for (SimulatedMember& member : cluster.members) {
    member.mayStop = true;
    damageLog(member);
  }
  EXPECT_TRUE(eventually([&] {
    return std::ranges::any_of(cluster.members, [](const SimulatedMember& it) {
      return it.status().problemCode == Error::Code::Damaged;
    });
  }));
}

// A peer counts as healthy on a new connection until it reports, so it gets the lead again.
TEST_F(SmallWindow, MembersThatHandTheLeadToEachOtherStopIfNoneHasTheEntry) {
  writeKilobytes(100);
  restartWithoutReading();
  for (SimulatedMember& member : cluster.members) {
    member.mayStop = true;
    damageLog(member);
  }
  const auto allRun = [&] { return std::ranges::all_of(cluster.members, &SimulatedMember::isUp); };
  for (int round = 0; round < 50 && allRun(); ++round) {
    cluster.network.reset(follower().number());
    timeline.run(1s);
  }
  EXPECT_TRUE(std::ranges::any_of(cluster.members, [](const SimulatedMember& it) {
    return !it.isUp() && it.status().problemCode == Error::Code::Damaged;
  }));
}

TEST_F(SmallWindow, AMajorityWithUnreadableEntriesVotesAfterFailedSyncs) {
  writeKilobytes(100);
  for (SimulatedMember& member : cluster.members) member.crash(Crash::Kill);
  for (SimulatedMember& member : cluster.members) {
    ASSERT_TRUE(member.start());
    if (&member == late) continue;
    damageLog(member);
    member.folder.failNextSync();
  }
  for (SimulatedMember& member : cluster.members) {
    if (&member == late) continue;
    ASSERT_TRUE(eventually([&] { return member.hasReported("Fetching"); }));
    EXPECT_TRUE(member.hasReported("the sync has failed"));
    expectRepaired(member);
  }
}

TEST_F(SmallWindow, AMemberThatCannotVoteStopsIfEachLeaderNeedsItsVote) {
  late->mayStop = true;
  ASSERT_TRUE(cluster.await(leader().remove(late->lastId(), 5s)));
  writeKilobytes(100);
  SimulatedMember& needed = leader();
  needed.crash(Crash::Kill);
  ASSERT_TRUE(needed.start());
  needed.mayStop = true;
  damageLog(needed);
  std::string last;
  for (const auto& [name, bytes] : needed.folder.files()) {
    if (name.starts_with(wal::segmentPrefix)) last = name;
  }
  needed.folder.erase(last);  // so its next write must copy the log
  ASSERT_TRUE(stops(needed));
  EXPECT_EQ(needed.status().problemCode, Error::Code::Damaged);
}

TEST_F(SmallWindow, AMemberThatIsBehindDoesNotSaveAfterEachFewEntries) {
  late->crash(Crash::Kill);
  writeKilobytes(100);
  late->settings.snapshotAfterBytes = 1000;
  late->keepsState = true;
  ASSERT_TRUE(late->start());
  late->onEvent = [this](const Event& event) {
    if (std::holds_alternative<event::SnapshotSaved>(event)) late->stall(Worker::Machine, 1s);
  };
  const Index end = leader().status().commitIndex;
  EXPECT_TRUE(timeline.runUntil([&] { return late->status().lastApplied >= end; }, 5s));
}

TEST_F(SmallWindow, ASlowReadCostsNoElection) {
  SimulatedMember& first = leader();
  late->crash(Crash::Kill);
  writeKilobytes(100);
  const Term term = first.status().term;
  first.stall(Worker::Transfer, 3s);
  ASSERT_TRUE(late->start());
  timeline.run(1s);
  cluster.members[late->number() % 3].crash(Crash::Kill);
  expectCurrent(*late);
  EXPECT_EQ(leader().status().term, term);
}

TEST_F(SmallWindow, AStopLeavesOnlyFilesThatAStartNeeds) {
  writeKilobytes(100);
  late->stop();
  ASSERT_TRUE(stops(*late));
  const wal::Survey found = wal::survey(late->folder, std::nullopt).value();
  for (const wal::SurveyedFile& file : found.files) {
    EXPECT_FALSE(file.name.starts_with(wal::retiredPrefix));
    EXPECT_TRUE(file.isNeeded || file.kind != wal::SurveyedFile::Kind::Snapshot) << file.name;
  }
}

TEST(Eviction, APassingErrorAtALaterEntryIsNoFlawAndHidesNone) {
  IdleHost host;
  wal::MemoryFolder folder;
  wal::Log log = wal::Log::read(folder, 1, true, 1024).value();
  const Log entries{Entry{.term = 1}, Entry{.term = 1}};
  const Write write{.id = 1, .currentTerm = 1, .from = 1, .entries = entries.from(1)};
  ASSERT_TRUE(log.append({&write, 1}));
  LogQueue queue(host, folder, std::move(log), 1s, {});
  const wal::Error passing(wal::Error::Code::Unreadable, "The read has failed.");
  queue.onUnreadable(2, passing);
  EXPECT_FALSE(queue.flaw());
  queue.onUnreadable(1, wal::damage("log-1", 64, "it is broken").error());
  queue.onUnreadable(2, passing);
  queue.onReadable(2);
  EXPECT_THAT(queue.flaw().value_or(passing).message, testing::HasSubstr("it is broken"));
}

TEST(Eviction, SparesASetTimeEntry) {
  const std::string payload =
      wire::bytesOf(machine::Payload(machine::SetTime{UINT64_MAX, UINT64_MAX}));
  EXPECT_LE(wire::bytesOf(machine::StampedPayload{UINT64_MAX, UINT64_MAX, payload}).size(),
            maxResidentCommandBytes);
}

}  // namespace
}  // namespace raft::node::simulator::log_window_test
