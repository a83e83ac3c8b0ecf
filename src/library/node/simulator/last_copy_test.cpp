// A store that may be the last copy of its data.
#include "node/directory/directory.h"
#include "node/offline/rescue.h"
#include "node/simulator/members_fixture.h"
#include "wal/format.h"

namespace raft::node::simulator::last_copy_test {
namespace {

using testing::HasSubstr;

class LastCopy : public Members {
 protected:
  void SetUp() override {}
  void startAll() { Members::SetUp(); }
  void found(const StoreFile& store) {
    for (SimulatedMember& each : cluster.members) {
      each.keepsState = true;
      each.store = store;
    }
    startAll();
    ASSERT_TRUE(cluster.await(first.snapshot(5s)));
  }
  void failSync() {
    ASSERT_TRUE(write(first));
    first.store.failsNextSync = true;
    first.snapshot(5s);
    ASSERT_TRUE(stops(first));
  }
  // Returns the refusal.
  std::string startWith(const Contents& data) {
    first.crash(Crash::Kill);
    first.store.commits = {data};
    const Result<> started = first.start();
    EXPECT_TRUE(started || first.store.commits == std::vector{data});
    return started ? "" : started.error().message;
  }
  void foundAloneWithData(const StoreFile& store) {
    cluster.checks.firstState = store.commits.back().firstState;
    first.keepsState = true;
    first.store = store;
    first.settings.cluster = {first.settings.address};
  }

  SimulatedMember& first = cluster.members[0];
};

TEST_F(LastCopy, AFailedSyncCostsOneLoadAndAKillNone) {
  found({});
  failSync();
  ASSERT_TRUE(first.start());
  for (const Crash crash : {Crash::Kill, Crash::PowerCut, Crash::Kill}) {
    ASSERT_TRUE(write(first));
    ASSERT_TRUE(cluster.await(first.snapshot(5s)));
    first.crash(crash);
    ASSERT_TRUE(first.start());
  }
  EXPECT_EQ(first.store.loads, 1U);
}

TEST_F(LastCopy, AFounderWhoseFirstSyncFailsMayFallBackToItsFirstState) {
  foundAloneWithData({.commits = {{.firstState = 7}}, .failsNextSync = true});
  ASSERT_FALSE(first.start());
  ASSERT_TRUE(first.start());
  first.crash(Crash::PowerCut);
  EXPECT_TRUE(first.start());
  EXPECT_EQ(first.contents.firstState, 7U);
}

TEST_F(LastCopy, WithoutRoomForACopyTheMemberServesAndKeepsItsLog) {
  found({.commits = {{.ballastBytes = 50'000}}});
  const Index kept = first.status().snapshotIndex;
  failSync();
  first.folder.setCapacity(30'000);
  ASSERT_TRUE(first.start());
  EXPECT_TRUE(write(first));
  EXPECT_FALSE(cluster.await(first.snapshot(5s)));
  EXPECT_EQ(first.status().snapshotIndex, kept);
  first.folder.setCapacity(UINT64_MAX);
  EXPECT_TRUE(eventually([&] { return !first.store.isOnlyCached; }));
}

TEST_F(LastCopy, ARewriteIsSyncedAtOnceSoThatNoStartRepeatsIt) {
  found({});
  failSync();
  for (SimulatedMember& each : cluster.members) each.crash(Crash::Kill);  // so no entry follows
  ASSERT_TRUE(first.start());
  timeline.run(1s);
  ASSERT_EQ(first.store.loads, 1U);
  first.crash(Crash::Kill);
  ASSERT_TRUE(first.start());
  EXPECT_EQ(first.store.loads, 1U);
}

TEST_F(LastCopy, ARewriteWhoseSnapshotIsLostSavesAnother) {
  first.settings.reserveBytes = 4096;  // lets it watch its files
  found({});
  const auto newest = [&] {
    return std::ranges::max(Directory::list(first.folder).value().namesOf(FileKind::Snapshot));
  };
  const std::string older = newest();
  failSync();
  ASSERT_TRUE(first.start());
  first.stall(Worker::Log, 5s);
  ASSERT_TRUE(eventually([&] { return newest() != older; }));
  timeline.run(100ms);
  first.folder.flipBit(newest(), 0);
  EXPECT_TRUE(eventually([&] { return !first.store.isOnlyCached; }));
  EXPECT_TRUE(first.hasReported("saves a new snapshot"));
  EXPECT_TRUE(write(first));
}

TEST_F(LastCopy, OtherDataIsRefusedWithOrWithoutAMark) {
  found({});
  EXPECT_THAT(startWith({.firstState = 2}), HasSubstr("has data, but no mark"));
  EXPECT_THAT(startWith({.firstState = 2, .mark = Mark{1, 1, 1}.bytes()}),
              HasSubstr("belongs to another data directory"));
}

TEST_F(LastCopy, AnExceptionCountsAsAFailedSyncInACommitButNotInACommand) {
  found({});
  for (const StoreCall fatal : {StoreCall::Apply, StoreCall::Commit}) {
    first.store.onCall = [fatal](StoreCall call) {
      if (call == fatal) throw std::runtime_error("a bug");
    };
    first.call({}, 5s);
    EXPECT_ANY_THROW(timeline.run(3s));
    restart(first);
    timeline.run(3s);
    EXPECT_EQ(first.store.loads, fatal == StoreCall::Commit ? 1U : 0U);
  }
}

// Otherwise a store that falls back to the loaded data, which has no mark, would be refused.
TEST_F(LastCopy, ALoadThatIsInterruptedIsRepeated) {
  found({.loadsAtOnce = true, .savesMark = false});
  failSync();
  first.killIn(StoreCall::Load);
  ASSERT_TRUE(first.start() && stops(first));
  ASSERT_EQ(Mark::fromBytes(first.store.commits.back().mark), Mark());
  ASSERT_TRUE(first.start());
  EXPECT_TRUE(write(first));
  EXPECT_FALSE(first.folder.files().contains(fileName(FileKind::StoreLoading)));
}

TEST_F(LastCopy, AnOldSnapshotThatStaysBlocksNoStart) {
  found({});
  const std::string old =
      wal::numberedName(wal::snapshotPrefix, first.status().snapshotIndex.value);
  first.folder.keepFile(old);
  ASSERT_TRUE(write(first));
  first.snapshot(5s);
  timeline.run(1s);
  restart(first);
  ASSERT_TRUE(first.folder.files().contains(old));
  first.folder.keepFile("");
  EXPECT_TRUE(eventually([&] { return !first.folder.files().contains(old); }));
}

TEST_F(LastCopy, AKillInASyncCostsNoCopy) {
  found({});
  ASSERT_TRUE(write(first));
  first.killIn(StoreCall::Sync);
  first.snapshot(5s);
  ASSERT_TRUE(stops(first));
  ASSERT_TRUE(first.start());
  timeline.run(3s);
  EXPECT_TRUE(write(first));
  EXPECT_EQ(first.store.loads, 0U);
}

TEST_F(LastCopy, WithoutRoomForALoadTheMemberStartsAndKeepsItsFirstCopy) {
  found({.commits = {{.ballastBytes = 50'000}}});
  failSync();
  first.folder.put("notes", std::string(100'000, 'x'));  // no room for a load, like a long log
  first.folder.setCapacity(250'000);
  for (int i = 0; i < 2; ++i) {
    ASSERT_TRUE(first.start());
    timeline.run(3s);
    EXPECT_TRUE(write(first));
    EXPECT_FALSE(cluster.await(first.snapshot(5s)));
    EXPECT_TRUE(first.hasReported("Free that space"));
    first.crash(Crash::Kill);
  }
  EXPECT_EQ(first.store.loads, 0U);
  first.crash(Crash::PowerCut);
  ASSERT_TRUE(first.start());
  EXPECT_TRUE(read(first));
}

TEST_F(LastCopy, ARecoveryWithoutASnapshotRefusesOtherData) {
  first.keepsState = true;
  first.settings.snapshotAfterBytes = 1'000'000;
  startAll();
  ASSERT_TRUE(write(first));
  ASSERT_EQ(first.status().snapshotIndex, Index{0});
  first.crash(Crash::Kill);
  StoreFile store{.commits = {{.firstState = 9}}};
  Contents open;
  machine::MachineOf<OnDisk<Store>> machine(
      [&] { return OnDisk<Store>(first.knownVersion, open, [](const Applied&) {}, store); });
  const wal::Result<Survivor> survivor = readSurvivor(first.folder, machine);
  ASSERT_FALSE(survivor);
  EXPECT_THAT(survivor.error().message, HasSubstr("has data, but no mark"));
}

TEST_F(LastCopy, AStoreThatIsDeletedWithItsDirectoryIsSavedWhole) {
  first.settings.reserveBytes = 4096;
  foundAloneWithData({.commits = {{.firstState = 7}}});
  ASSERT_TRUE(first.start() && write(first));
  timeline.run(10s);
  for (const auto& [name, bytes] : first.folder.files()) first.folder.erase(name);
  timeline.run(10s);
  ASSERT_TRUE(write(first));
  timeline.run(60s);
  ASSERT_EQ(startWith({}), "");
  EXPECT_EQ(first.contents.firstState, 7U);
}

TEST_F(LastCopy, AMemberThatHasMovedDataInGetsItBackAfterLosingItsDisk) {
  foundAloneWithData({.commits = {{.firstState = 7}}});
  ASSERT_TRUE(first.start());
  first.crash(Crash::Kill);
  first.settings.cluster = cluster.addresses();
  cluster.useBootstrap();
  for (SimulatedMember& each : cluster.members) ASSERT_TRUE(each.start());
  for (SimulatedMember& each : cluster.members) ASSERT_TRUE(votes(each));
  ASSERT_TRUE(write(first));
  first.crash(Crash::Kill);
  SimulatedMember& empty = cluster.newMember();
  empty.settings = first.settings;
  ASSERT_TRUE(empty.start());
  ASSERT_TRUE(votes(empty));
  EXPECT_TRUE(read(empty));
  EXPECT_EQ(empty.contents.firstState, 7U);
}

}  // namespace
}  // namespace raft::node::simulator::last_copy_test
