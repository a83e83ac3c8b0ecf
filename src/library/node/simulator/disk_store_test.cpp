// Machines that keep their state on disk, on the simulator.
#include "node/directory/file_kinds.h"
#include "node/simulator/members_fixture.h"
#include "wal/format.h"

namespace raft::node::simulator::disk_store_test {
namespace {

// No snapshot is due for the size of the log.
class KeptState : public Members {
 protected:
  void SetUp() override {
    for (SimulatedMember& each : cluster.members) {
      each.keepsState = true;
      each.settings.snapshotAfterBytes = 1'000'000;
    }
    Members::SetUp();
    member = &follower();
  }
  void expectToCatchUp() {
    ASSERT_TRUE(write(*member, "last"));
    ASSERT_TRUE(read(leader()));
    EXPECT_EQ(member->contents.commands, leader().contents.commands);
    EXPECT_EQ(member->contents.values, leader().contents.values);
  }
  void expectRefusal(const std::string& why) {
    const auto files = member->folder.files();
    const auto commits = member->store.commits;
    const Result<> started = member->start();
    ASSERT_FALSE(started);
    EXPECT_THAT(started.error().message, testing::HasSubstr(why));
    EXPECT_TRUE(member->folder.files() == files);
    EXPECT_TRUE(member->store.commits == commits);
  }
  void fetchWhileTheLogStalls() {
    member->crash(Crash::Kill);
    for (int i = 0; i < 5; ++i) ASSERT_TRUE(write(leader()));
    for (SimulatedMember& each : cluster.members) {
      if (&each == member) continue;
      ASSERT_TRUE(read(each) && cluster.await(each.snapshot(5s)));
      restart(each);  // drops the entries that it has kept for followers
    }
    ASSERT_TRUE(member->start());
    ASSERT_TRUE(eventually([&] { return member->hasReported("Fetching"); }));
    member->stall(Worker::Log, 3s);
    timeline.run(1s);
    ASSERT_EQ(timeline.counters["snapshots fetched"], 1U);
  }

  SimulatedMember* member = nullptr;
};

TEST_F(KeptState, AMemberStopsWhileABackupDelaysAFetchedSnapshotAndAnotherIsRequested) {
  machine::Machine* made = nullptr;
  member->makeMachine = [&] {
    using M = OnDisk<FreezingStore>;
    auto machine = std::make_unique<machine::MachineOf<M>>(
        [this] { return M(1, member->contents, [](const Applied&) {}, member->store); });
    made = machine.get();
    return machine;
  };
  ASSERT_TRUE(write(*member));
  fetchWhileTheLogStalls();
  const machine::Machine::Frozen backup = made->freeze();
  timeline.run(5s);
  member->snapshot(5s);
  member->stop();
  EXPECT_TRUE(stops(*member));
}

TEST_F(KeptState, ABatchIsOneTransaction) {
  const std::uint64_t before = leader().contents.commands;
  for (int i = 0; i < 9; ++i) member->call({}, 5s);
  ASSERT_TRUE(write(*member));
  for (const Contents& commit : member->store.commits)
    EXPECT_TRUE(commit.commands <= before || commit.commands == before + 10) << commit.commands;
  EXPECT_EQ(member->store.commits.back().commands, before + 10);
}

TEST_F(KeptState, AStartLoadsNothingAndIsAtItsMarkWithoutALeader) {
  ASSERT_TRUE(cluster.await(member->snapshot(5s)));
  ASSERT_TRUE(write(*member, "kept"));
  const Index applied = member->status().lastApplied;
  const Contents before = member->contents;
  restart(*member);
  EXPECT_EQ(member->status().lastApplied, applied);
  EXPECT_TRUE(member->contents == before);
  expectToCatchUp();
  EXPECT_EQ(member->store.loads, 0U);
}

TEST_F(KeptState, ASnapshotRightAfterAStartIsOfTheMark) {
  ASSERT_TRUE(write(*member));
  const Index applied = member->status().lastApplied;
  cluster.isolate(*member, 2s);
  restart(*member);
  EXPECT_EQ(cluster.await(member->snapshot(1s)).value_or(0), applied);
  restart(*member);
  expectToCatchUp();
}

TEST_F(KeptState, AStoreMayFallBackToEachCommitSinceItsSyncAcrossAVersionAndASetTime) {
  ASSERT_TRUE(cluster.await(member->snapshot(5s)));
  for (SimulatedMember& each : cluster.members) {
    each.knownVersion = 2;
    each.wallOffset = 8h;
    restart(each);
  }
  ASSERT_TRUE(eventually([&] { return member->status().version == MachineVersion{2}; }));
  ASSERT_TRUE(write(*member));
  for (SimulatedMember& each : cluster.members) each.wallOffset = {};
  timeline.run(1s);
  ASSERT_TRUE(cluster.await(member->setTime(5s)));
  ASSERT_TRUE(write(*member));
  for (const Contents& commit : std::vector(member->store.commits)) {
    SCOPED_TRACE(commit.mark);
    member->store = {.commits = {commit}};
    restart(*member);
    expectToCatchUp();
    EXPECT_EQ(member->store.loads, 0U);
    EXPECT_EQ(member->contents.timeSets, 1U);
    EXPECT_EQ(member->contents.lastVersion, MachineVersion{2});
  }
}

TEST_F(KeptState, AForeignStoreIsRefused) {
  member->crash(Crash::Kill);
  member->store = leader().store;
  expectRefusal("belongs to another data directory");
}

TEST_F(KeptState, AStaleDirectoryIsRefused) {
  SimulatedMember& copy = cluster.copyOf(*member);
  ASSERT_TRUE(write(*member));
  member->crash(Crash::Kill);
  copy.store = member->store;
  member = &copy;
  expectRefusal("stale copy");
}

TEST_F(KeptState, ALogWithAnotherEntryAtTheMarkIsRefused) {
  member->crash(Crash::Kill);
  Mark mark = Mark::fromBytes(member->store.commits.back().mark);
  ++mark.term;
  member->store.commits.back().mark = mark.bytes();
  expectRefusal("stale copy");
}

TEST_F(KeptState, ACommittedEntryWaitsForTheMembersOwnSync) {
  member->stall(Worker::Log, 2s);
  ASSERT_TRUE(write(leader(), "unsynced"));
  timeline.run(500ms);
  EXPECT_GT(member->status().commitIndex, member->status().lastApplied);
  EXPECT_NE(member->contents.values[0], "unsynced");
  member->crash(Crash::PowerCut);
  ASSERT_TRUE(member->start());
  expectToCatchUp();
}

TEST_F(KeptState, AFetchedSnapshotWaitsForTheLogAndIsLoadedOnce) {
  fetchWhileTheLogStalls();
  EXPECT_EQ(member->store.loads, 0U);
  ASSERT_TRUE(eventually([&] { return member->store.loads == 1; }));
  restart(*member);
  expectToCatchUp();
  EXPECT_EQ(member->store.loads, 1U);
}

TEST_F(KeptState, AFetchedSnapshotWaitsUntilItsLoadIsRecorded) {
  fetchWhileTheLogStalls();
  member->stall(Worker::Machine, 4s);
  timeline.run(3s);
  member->folder.setCapacity(UINT64_MAX / 2, member->folder.files().size());
  ASSERT_TRUE(eventually([&] { return member->hasReported("Commands and reads wait"); }));
  ASSERT_TRUE(write(leader()));
  EXPECT_EQ(member->store.loads, 0U);
  member->folder.setCapacity(UINT64_MAX);
  ASSERT_TRUE(eventually([&] { return member->store.loads == 1; }));
  expectToCatchUp();
}

TEST_F(KeptState, ARetryAfterAKillGetsTheFirstReply) {
  const auto appendOnce = [&](SimulatedMember& at) {
    const auto answer = std::make_shared<std::optional<Result<std::string>>>();
    const ClientRequest append{ClientRequest::Kind::Append, 1, "once"};
    at.callOnce({"me", 1}, append.command(0), 5s, [answer](const auto& reply) { *answer = reply; });
    return cluster.await(answer).value_or("no reply");
  };
  for (SimulatedMember& each : cluster.members) each.isChecked = false;
  EXPECT_EQ(appendOnce(*member), "once");
  restart(*member);
  EXPECT_EQ(appendOnce(*member), "once");
  ASSERT_TRUE(cluster.await(member->snapshot(5s)));
  member->crash(Crash::PowerCut);
  ASSERT_TRUE(member->start());
  EXPECT_EQ(appendOnce(*member), "once");
  EXPECT_EQ(member->contents.values[1], "once");
}

TEST_F(KeptState, AStopEndsWhileAFetchedAndARequestedSnapshotWait) {
  fetchWhileTheLogStalls();
  member->snapshot(10s);
  member->stop();
  ASSERT_TRUE(stops(*member));
  ASSERT_TRUE(member->start());
  expectToCatchUp();
}

TEST_F(KeptState, AStartKnowsTheMembersOfItsMarkThatTheMemberFileLacks) {
  const std::string before = member->folder.files().at(wal::memberFileName);
  SimulatedMember& added = joiner();
  ASSERT_TRUE(added.start());
  ASSERT_TRUE(votes(added));
  ASSERT_TRUE(write(*member));
  for (SimulatedMember& each : cluster.members) each.crash(Crash::Kill);
  member->folder.put(wal::memberFileName, before);
  ASSERT_TRUE(member->start());
  EXPECT_THAT(member->status().members,
              testing::Contains(testing::Field(&MemberStatus::address, added.settings.address)));
}

TEST_F(KeptState, NeitherSecondsOfApplyingNorAStopBringASnapshot) {
  member->applyTime = 200ms;
  for (int i = 0; i < 20; ++i) ASSERT_TRUE(write(*member));
  member->stop();
  ASSERT_TRUE(stops(*member));
  for (const auto& [name, bytes] : member->folder.files()) EXPECT_FALSE(name.contains("snapshot"));
}

}  // namespace
}  // namespace raft::node::simulator::disk_store_test
