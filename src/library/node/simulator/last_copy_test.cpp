// A store that may be the last copy of its data.
#include "node/offline/rescue.h"
#include "node/simulator/members_fixture.h"
#include "node/state/store_copy.h"
#include "wal/backup_file.h"
#include "wal/format.h"

namespace raft::node::simulator::last_copy_test {
namespace {

using testing::HasSubstr;

std::vector<std::string> storeCopiesIn(wal::Folder& folder) {
  return Directory::list(folder).value().namesOf(FileKind::StoreCopy);
}

class LastCopy : public Members {
 protected:
  void SetUp() override {}
  void startAll() { Members::SetUp(); }
  void found(const StoreFile& store) {
    cluster.checks.firstState = store.commits.back().firstState;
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
  std::size_t copies() { return storeCopiesIn(first.folder).size(); }
  template <class M = OnDisk<Store>>
  wal::Result<std::uint64_t> restoreCopy(wal::Folder& folder, StoreFile& store) {
    const std::string path = storeCopiesIn(first.folder).at(0);
    const auto backup = wal::openBackup(first.folder, path).value();
    Contents open;
    machine::MachineOf<M> machine([&] { return M(1, open, {}, store); });
    return restoreAlone(folder, [&]() -> auto& { return machine; },
                        {*backup.blocks, path, "b:1", 1});
  }

  SimulatedMember& first = cluster.members[0];
};

TEST_F(LastCopy, AFailedSyncCostsOneLoadAndAKillNone) {
  found({.syncs = true});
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
  first.keepsState = true;
  first.store = {.commits = {{.firstState = 7}}, .syncs = true, .failsNextSync = true};
  ASSERT_FALSE(first.start());
  ASSERT_TRUE(first.start());
  first.crash(Crash::PowerCut);
  EXPECT_TRUE(first.start());
  EXPECT_EQ(first.contents.firstState, 7U);
}

TEST_F(LastCopy, WithoutRoomForACopyTheMemberServesAndKeepsItsLog) {
  found({.commits = {{.ballastBytes = 50'000}}, .syncs = true});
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
  found({.syncs = true});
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
  found({.syncs = true});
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

TEST_F(LastCopy, OtherDataIsRefusedButNotTheFirstState) {
  found({.commits = {{.firstState = 1000}}});
  EXPECT_THAT(startWith({.firstState = 2000}), HasSubstr("has data of its own"));
  EXPECT_EQ(startWith({.firstState = 1000}), "");
  EXPECT_EQ(copies(), 0U);
  EXPECT_TRUE(write(first));
}

TEST_F(LastCopy, OtherDataIsAlsoRefusedWithoutTheRecordOfTheFirstState) {
  found({.commits = {{.firstState = 1000}}});
  first.folder.erase(Directory::list(first.folder).value().namesOf(FileKind::StoreFirst).at(0));
  EXPECT_THAT(startWith({.firstState = 2000}), HasSubstr("has data of its own"));
}

TEST_F(LastCopy, ALoadThatAnEarlierReleaseLeftInterruptedStarts) {
  found({.commits = {{.firstState = 1000}}});
  Contents loaded = first.store.commits.back();
  loaded.mark.clear();
  for (const auto& [name, bytes] : first.folder.files()) {
    if (name.starts_with("store-")) first.folder.erase(name);
  }
  ASSERT_EQ(startWith(loaded), "");
  EXPECT_TRUE(write(first));
}

TEST_F(LastCopy, CopiesHaveABoundAndNeedRoom) {
  found({});
  const std::string foreign = Mark{1, 1, 1}.bytes();
  first.folder.setCapacity(30'000);
  EXPECT_THAT(startWith({.ballastBytes = 50'000, .mark = foreign}),
              HasSubstr("no copy can be kept"));
  first.folder.setCapacity(UINT64_MAX);
  for (std::uint64_t data = 1; data <= maxStoreCopies; ++data)
    ASSERT_EQ(startWith({.firstState = data, .mark = foreign}), "");
  EXPECT_THAT(startWith({.firstState = 99, .mark = foreign}), HasSubstr("must be moved away"));
  EXPECT_EQ(startWith({.firstState = 1, .mark = foreign}), "");
  EXPECT_EQ(copies(), maxStoreCopies);
}

TEST_F(LastCopy, AClassWhoseBytesNeverRepeatAlwaysStartsWithAWipedStore) {
  found({.tellsOfData = false, .saveStamp = 100});
  for (int i = 0; i < 12; ++i) ASSERT_EQ(startWith({}), "");
  EXPECT_EQ(copies(), 8U);
  EXPECT_TRUE(first.hasReported("Give the class hasData()"));
  EXPECT_FALSE(first.hasReported("different stores"));
  EXPECT_EQ(startWith({.firstState = 1, .mark = Mark{1, 1, 1}.bytes()}), "");
  EXPECT_EQ(copies(), 9U);
}

TEST_F(LastCopy, AClassThatCannotSaveAnEmptyStoreRestores) {
  found({.tellsOfData = false});
  wal::MemoryFolder folder;
  StoreFile store{.failsToSaveEmpty = true};
  EXPECT_TRUE(restoreCopy<WithoutHasData<Store>>(folder, store));
}

TEST_F(LastCopy, AMarkShowsDataAlsoWithoutHasData) {
  found({.tellsOfData = false});
  first.folder.setCapacity(30'000);
  EXPECT_THAT(startWith({.ballastBytes = 50'000, .mark = Mark{1, 1, 1}.bytes()}),
              HasSubstr("no copy can be kept"));
}

TEST_F(LastCopy, AnOwedCopyThatFailsIsReported) {
  found({.syncs = true, .tellsOfData = false});
  failSync();
  first.folder.put(fileName(FileKind::StoreUncopied), "");
  for (std::uint64_t i = 1; i <= maxStoreCopies; ++i)
    first.folder.put(wal::numberedName(fileName(FileKind::StoreCopy), i), "");
  ASSERT_TRUE(first.start());
  ASSERT_TRUE(eventually([&] { return !first.store.isOnlyCached; }));
  EXPECT_TRUE(write(first) && first.hasReported("must be moved away"));
}

TEST_F(LastCopy, AnExceptionCountsAsAFailedSyncInACommitButNotInACommand) {
  found({.syncs = true});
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

TEST_F(LastCopy, ALoadWaitsWhileTheDiskFailsAtAnOwedCopy) {
  found({.syncs = true});
  failSync();
  ASSERT_TRUE(first.start());
  const std::string marker = fileName(FileKind::StoreUncopied);
  first.folder.put(marker, "");
  first.folder.keepFile(marker);
  timeline.run(5s);
  ASSERT_TRUE(first.isUp());
  EXPECT_TRUE(first.hasReported(marker));
  EXPECT_EQ(first.store.loads, 0U);
  first.folder.keepFile("");
  EXPECT_TRUE(eventually([&] { return first.store.loads == 1; }));
  EXPECT_TRUE(write(first));
}

// Otherwise a store that falls back to the loaded data, which has no mark, would be refused.
TEST_F(LastCopy, AStartLoadsNothingUntilItHasRecordedThat) {
  found({.loadsAtOnce = true, .savesMark = false});
  const std::string marker = fileName(FileKind::StoreMarked);
  first.folder.keepFile(marker);
  EXPECT_THAT(startWith({}), HasSubstr(marker));
  EXPECT_EQ(first.store.loads, 0U);
  first.folder.keepFile("");
  EXPECT_EQ(startWith({}), "");
}

TEST_F(LastCopy, ALoadWaitsWhileTheDiskFailsAtItsRecord) {
  found({.syncs = true});
  failSync();
  const std::string marker = fileName(FileKind::StoreMarked);
  first.folder.keepFile(marker);
  ASSERT_TRUE(first.start());
  timeline.run(5s);
  ASSERT_TRUE(first.isUp());
  EXPECT_TRUE(first.hasReported(marker));
  EXPECT_EQ(first.store.loads, 0U);
  first.folder.keepFile("");
  EXPECT_TRUE(eventually([&] { return first.store.loads == 1; }));
  EXPECT_TRUE(write(first));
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
  found({.syncs = true});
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
  found({.commits = {{.ballastBytes = 50'000}}, .syncs = true});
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

TEST_F(LastCopy, FoundersOfAnOlderClassThatDifferRaiseAnAlarmAndTheCopyRestores) {
  cluster.useBootstrap();
  first.store.commits = {{.firstState = 7}};
  for (SimulatedMember& each : cluster.members) {
    each.keepsState = true;
    each.hasDigest = each.store.tellsOfData = false;
    ASSERT_TRUE(each.start());
  }
  for (SimulatedMember& each : cluster.members)
    EXPECT_TRUE(eventually([&] { return each.hasReported("different stores"); }));
  EXPECT_TRUE(first.hasReported(storeCopiesIn(first.folder).at(0)));
  wal::MemoryFolder folder;
  StoreFile store;
  ASSERT_TRUE(restoreCopy(folder, store));
  EXPECT_EQ(store.commits.back().firstState, 7U);
}

TEST_F(LastCopy, ARestoreCopiesOtherDataWithOrWithoutAMark) {
  found({.tellsOfData = false});
  for (StoreFile store : {StoreFile{.commits = {{.firstState = 9}}}, first.store}) {
    wal::MemoryFolder folder;
    EXPECT_TRUE(restoreCopy(folder, store));
    EXPECT_EQ(storeCopiesIn(folder).size(), 1U);
  }
}

struct FailsAfterLoad : OnDisk<Store> {
  using OnDisk::OnDisk;
  bool load(std::string_view bytes, MachineVersion version) {
    OnDisk::load(bytes, version);
    return false;
  }
};

TEST_F(LastCopy, AFailedRestoreKeepsItsCopyAndCanBeRepeated) {
  found({.tellsOfData = false});
  wal::MemoryFolder folder;
  StoreFile store{.commits = {{.firstState = 9}}, .loadsAtOnce = true};
  ASSERT_FALSE(restoreCopy<FailsAfterLoad>(folder, store));
  ASSERT_NE(store.commits.back().firstState, 9U);
  EXPECT_EQ(storeCopiesIn(folder).size(), 1U);
  EXPECT_TRUE(restoreCopy(folder, store));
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
  EXPECT_THAT(survivor.error().message, HasSubstr("has data of its own"));
}

TEST_F(LastCopy, AStoreThatIsDeletedWithItsDirectoryIsSavedWhole) {
  first.settings.reserveBytes = 4096;
  found({.commits = {{.firstState = 7}}, .syncs = true});
  timeline.run(10s);
  for (const auto& [name, bytes] : first.folder.files()) first.folder.erase(name);
  timeline.run(10s);
  ASSERT_TRUE(write(first));
  timeline.run(60s);
  ASSERT_EQ(startWith({}), "");
  EXPECT_EQ(first.contents.firstState, 7U);
}

TEST_F(LastCopy, AMemberThatHasMovedDataInGetsItBackAfterLosingItsDisk) {
  cluster.checks.firstState = 7;
  first.keepsState = true;
  first.store = {.commits = {{.firstState = 7}}, .syncs = true};
  first.settings.cluster = {first.settings.address};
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
