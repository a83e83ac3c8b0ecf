// Members that keep a history, and rewinds of their folders, on the simulator.
#include "node/offline/rescue.h"
#include "node/offline/rewind.h"
#include "node/simulator/fixture.h"

namespace raft::node::simulator::retention_test {
namespace {

using testing::HasSubstr;

// Remembers the last command after the snapshot.
class Recorder final : public machine::Machine {
 public:
  std::string apply(const Context&, std::string_view command) override { return last = command; }
  bool load(SnapshotSource&) override { return true; }
  void save(SnapshotSink& sink) const override { sink.write("state"); }
  Frozen freeze() override { return nullptr; }
  std::optional<std::uint64_t> digest() const override { return std::nullopt; }

  std::string last = {};
};

class KeptHistory : public Simulated {
 protected:
  void SetUp() override {
    for (SimulatedMember& member : cluster.members) {
      member.settings.snapshotAfterBytes = 10'000'000;
      member.settings.segmentBytes = 8000;
      member.settings.blockBytes = 10'000;
      member.settings.reserveBytes = 4096;
      member.serviceSettings.history = 60s;
    }
    Simulated::SetUp();
    keeper = &follower();
    keeper->serviceSettings.onHistory = [this](const HistoryReach& it) {
      reach = it.span;
      missing = it.missing;
    };
  }
  // Returns the entry of the value, behind which the keeper then has a snapshot.
  Index writeAndCompact(const std::string& value) {
    EXPECT_TRUE(write(*keeper, value));
    const Index index = keeper->status().lastApplied;
    for (int i = 0; i < 10; ++i) EXPECT_TRUE(write(*keeper, std::string(1000, 'x')));
    EXPECT_TRUE(cluster.await(keeper->snapshot(5s)));
    timeline.run(1s);
    return index;
  }
  // The last command up to that entry, or the error.
  std::string commandAt(std::optional<Index> index) {
    const auto before = keeper->folder.files();
    Recorder recorder;
    const auto found = rewind(keeper->folder, recorder, {index});
    EXPECT_TRUE(keeper->folder.files() == before);
    return found ? recorder.last : found.error().message;
  }
  std::vector<std::uint64_t> numbers(std::string_view prefix) {
    return wal::numbersIn(keeper->folder, prefix).value();
  }

  SimulatedMember* keeper = nullptr;
  Duration reach = {};
  Duration missing = {};
};

TEST_F(KeptHistory, OutlivesSnapshotsAndStopsUntilItsTimeIsOver) {
  const Index first = writeAndCompact("first");
  timeline.run(40s);
  const Index second = writeAndCompact("second");
  ASSERT_TRUE(write(*keeper));
  keeper->stop();
  ASSERT_TRUE(stops(*keeper));
  EXPECT_THAT(commandAt(first), HasSubstr("first"));
  ASSERT_TRUE(keeper->start());
  timeline.run(10s);
  EXPECT_THAT(commandAt(first), HasSubstr("first"));
  EXPECT_GT(reach, 50s);
  EXPECT_LT(reach, 60s);
  timeline.run(20s);
  EXPECT_THAT(commandAt(first), HasSubstr("does not reach back"));
  EXPECT_THAT(commandAt(second), HasSubstr("second"));
  timeline.run(60s);
  EXPECT_THAT(numbers(wal::retiredPrefix), testing::IsEmpty());
  EXPECT_EQ(numbers(wal::snapshotPrefix).size(), 1U);
}

TEST_F(KeptHistory, GivesWayBeforeTheDiskFills) {
  keeper->folder.setCapacity(400'000);
  std::vector<Index> entries(40);
  for (Index& entry : entries) entry = writeAndCompact("value");
  EXPECT_FALSE(keeper->hasReported("full"));
  EXPECT_THAT(commandAt(entries[0]), HasSubstr("does not reach back"));
  EXPECT_THAT(commandAt(entries[35]), HasSubstr("value"));
  EXPECT_GT(reach, 5s);
  EXPECT_LT(reach, 30s);
  EXPECT_EQ(reach + missing, 60s);
  EXPECT_TRUE(keeper->hasReported("it needs the disk space"));
}

TEST_F(KeptHistory, FitsADiskOfFiveTimesTheData) {
  keeper->contents.ballastBytes = 1'000'000;
  keeper->folder.setCapacity(5'120'000);
  writeAndCompact("old");
  timeline.run(70s);
  const Index first = writeAndCompact("first");
  for (int i = 0; i < 5; ++i) writeAndCompact("later");
  EXPECT_THAT(commandAt(first), HasSubstr("first"));
  EXPECT_FALSE(keeper->hasReported("history"));
}

TEST_F(KeptHistory, OutlivesADiskThatAnotherProgramNearlyFills) {
  keeper->contents.ballastBytes = 50'000;
  const Index first = writeAndCompact("first");
  ASSERT_TRUE(write(*keeper));
  timeline.run(1s);
  keeper->folder.setCapacity(keeper->folder.usedBytes() + 3000);
  timeline.run(5s);
  keeper->folder.setCapacity(UINT64_MAX);
  EXPECT_THAT(commandAt(first), HasSubstr("first"));
}

// The disk has room for the history unless the entries of the stall count twice.
TEST_F(KeptHistory, OutlivesAMeasurementThatEndsLate) {
  const Index first = writeAndCompact("first");
  keeper->folder.setCapacity(280'000);
  keeper->stall(Worker::Transfer, 5s);
  timeline.run(1s);
  for (int i = 0; i < 30; ++i) ASSERT_TRUE(write(*keeper, std::string(1000, 'x')));
  timeline.run(5s);
  EXPECT_THAT(commandAt(first), HasSubstr("first"));
  EXPECT_FALSE(keeper->hasReported("it needs the disk space"));
}

TEST_F(KeptHistory, KeepsNoMoreSnapshotsThanItsLogJustifies) {
  keeper->contents.ballastBytes = 100'000;
  std::vector<Index> entries(30);
  for (Index& entry : entries) entry = writeAndCompact("value");
  std::uint64_t logBytes = 0;
  for (const auto& [name, bytes] : keeper->folder.files())
    logBytes += name.starts_with(wal::retiredPrefix) ? bytes.size() : 0;
  const std::uint64_t old = numbers(wal::snapshotPrefix).size() - 1;
  EXPECT_GT(old, 1U);
  EXPECT_LE(old * 100'000, logBytes);
  for (const Index entry : entries) EXPECT_THAT(commandAt(entry + 1), HasSubstr("xxx"));
  EXPECT_EQ(missing, 0s);
}

TEST_F(KeptHistory, ReportsAGapAndKeepsTheSnapshotAfterIt) {
  writeAndCompact("first");
  timeline.run(20s);
  keeper->crash(Crash::Kill);
  leader().contents.ballastBytes = 30'000;
  for (int i = 0; i < 20; ++i) ASSERT_TRUE(write(leader(), std::string(1000, 'x')));
  ASSERT_TRUE(cluster.await(leader().snapshot(10s)));
  ASSERT_TRUE(keeper->start());
  ASSERT_TRUE(eventually([&] { return keeper->hasReported("has caught up from a snapshot"); }));
  const Index second = writeAndCompact("second");
  writeAndCompact("third");
  EXPECT_THAT(commandAt(second), HasSubstr("second"));
  EXPECT_GT(missing, 45s);
}

TEST_F(KeptHistory, IsShortOnceItsFirstSnapshotHasRotted) {
  keeper->contents.ballastBytes = 100'000;
  writeAndCompact("first");
  timeline.run(70s);
  writeAndCompact("second");
  EXPECT_EQ(missing, 0s);
  keeper->folder.flipBit(wal::numberedName(wal::snapshotPrefix, numbers(wal::snapshotPrefix)[0]),
                         700'000);
  timeline.run(10s);
  EXPECT_GT(missing, 45s);
  EXPECT_TRUE(keeper->hasReported("a file is corrupt"));
  EXPECT_TRUE(keeper->status().alarms.empty());
}

TEST_F(KeptHistory, AStartWithoutItSaysWhatItDeletes) {
  writeAndCompact("first");
  keeper->crash(Crash::Kill);
  keeper->serviceSettings.history = {};
  ASSERT_TRUE(keeper->start());
  EXPECT_TRUE(keeper->hasReported("with --history 0"));
}

TEST_F(KeptHistory, GivesWayToASnapshotThatHasGrown) {
  keeper->folder.setCapacity(1'000'000);
  for (int i = 0; i < 40; ++i) writeAndCompact("value");
  keeper->contents.ballastBytes = 1'050'000 - keeper->folder.usedBytes();
  ASSERT_TRUE(write(*keeper));
  std::ignore = cluster.await(keeper->snapshot(5s));
  timeline.run(1s);
  EXPECT_TRUE(cluster.await(keeper->snapshot(5s)));
}

TEST_F(KeptHistory, GivesWayToAStart) {
  std::vector<Index> entries(10);
  for (Index& entry : entries) entry = writeAndCompact("value");
  keeper->crash(Crash::Kill);
  keeper->folder.erase(wal::reserveFileName);
  keeper->folder.setCapacity(keeper->folder.usedBytes());
  EXPECT_TRUE(keeper->start());
  EXPECT_TRUE(keeper->hasReported("it needs the disk space"));
  EXPECT_THAT(commandAt(entries[2]), HasSubstr("value"));
}

TEST_F(KeptHistory, AStartThatNeedsItsRoomIgnoresNoFailedListing) {
  for (int i = 0; i < 3; ++i) writeAndCompact("value");
  keeper->crash(Crash::Kill);
  wal::MemoryFolder& folder = keeper->folder;
  folder.erase(wal::reserveFileName);
  const auto files = folder.files();
  for (std::uint64_t skipped = 0; skipped == 0 || !folder.failedReads().empty(); ++skipped) {
    for (const auto& [name, bytes] : folder.files()) folder.erase(name);
    for (const auto& [name, bytes] : files) folder.put(name, bytes);
    folder.setCapacity(folder.usedBytes());
    folder.forgetFailures();
    folder.failNextLookup(skipped);
    if (!keeper->start()) continue;
    EXPECT_THAT(folder.failedReads(), testing::Each(testing::Not(HasSubstr("listing")))) << skipped;
    keeper->crash(Crash::Kill);
  }
  EXPECT_TRUE(keeper->hasReported("it needs the disk space"));
}

TEST_F(KeptHistory, DoesNotGrowByRestarts) {
  const Index first = writeAndCompact("first");
  const auto before = numbers(wal::retiredPrefix);
  for (int i = 0; i < 5; ++i) {
    keeper->crash(Crash::PowerCut);
    ASSERT_TRUE(keeper->start());
    ASSERT_TRUE(write(*keeper));
  }
  timeline.run(1s);
  EXPECT_EQ(numbers(wal::retiredPrefix), before);
  EXPECT_THAT(commandAt(first), HasSubstr("first"));
}

TEST_F(KeptHistory, LosesOnlyWhatIsDamaged) {
  const Index first = writeAndCompact("first");
  const std::string segment = wal::numberedName(wal::retiredPrefix, numbers(wal::segmentPrefix)[0]);
  const Index second = writeAndCompact("second");
  writeAndCompact("third");
  const Index snapshot = keeper->status().snapshotIndex;
  const Index fourth = writeAndCompact("fourth");
  keeper->folder.flipBit(segment, 1600);
  keeper->folder.flipBit(wal::numberedName(wal::snapshotPrefix, snapshot.value), 1600);
  ASSERT_TRUE(eventually([&] { return !keeper->folder.files().contains(segment); }));
  EXPECT_TRUE(keeper->hasReported(segment + " is damaged"));
  EXPECT_THAT(commandAt(first), HasSubstr("first"));
  EXPECT_THAT(commandAt(second), HasSubstr("lacks entry"));
  EXPECT_THAT(commandAt(fourth), HasSubstr("fourth"));
}

TEST_F(KeptHistory, NeverPassesForTheLatestState) {
  const Index first = writeAndCompact("first");
  keeper->crash(Crash::Kill);
  const std::string log = wal::numberedName(wal::segmentPrefix, numbers(wal::segmentPrefix)[0]);
  keeper->folder.flipBit(log, 1500);
  EXPECT_THAT(commandAt({}), HasSubstr(log + " is damaged"));
  keeper->folder.erase(log);
  EXPECT_THAT(commandAt({}), HasSubstr("The log is missing"));
  EXPECT_THAT(commandAt(first), HasSubstr("first"));
}

TEST_F(KeptHistory, ARewindNamesTheEntriesWithoutAQuorum) {
  SimulatedMember& last = leader();
  const Index committed = last.status().commitIndex;
  for (SimulatedMember& member : cluster.members) {
    if (&member != &last) member.crash(Crash::PowerCut);
  }
  EXPECT_FALSE(write(last, "unknown"));
  Recorder recorder;
  const Rewound found = rewind(last.folder, recorder, {}).value();
  EXPECT_THAT(recorder.last, HasSubstr("unknown"));
  EXPECT_EQ(found.committed, committed);
  EXPECT_GT(found.last, committed);
}

TEST_F(KeptHistory, ATimeIsThatOfTheCorrectedClocks) {
  for (SimulatedMember& member : cluster.members) member.wallOffset = 30s;
  timeline.run(2s);
  writeAndCompact("ahead");
  for (SimulatedMember& member : cluster.members) member.wallOffset = 0s;
  timeline.run(2s);
  ASSERT_TRUE(cluster.await(keeper->setTime(5s)));
  ASSERT_TRUE(write(*keeper, "wanted"));
  const Duration then = cluster.checks.time.trueTime() + 500ms;
  timeline.run(1s);
  for (int snapshots = 0; snapshots < 2; ++snapshots) {
    Recorder recorder;
    EXPECT_TRUE(rewind(keeper->folder, recorder, {.time = then}));
    EXPECT_THAT(recorder.last, HasSubstr("wanted"));
    writeAndCompact("later");
  }
}

TEST_F(KeptHistory, ACorrectionThatWasNeverCommittedDoesNotMoveATime) {
  keeper = &leader();
  for (SimulatedMember& member : cluster.members) member.wallOffset = 30s;
  timeline.run(2s);
  ASSERT_TRUE(write(*keeper, "wanted"));
  const Duration then = cluster.checks.time.trueTime() + 30s + 500ms;
  timeline.run(1s);
  ASSERT_TRUE(write(*keeper, "later"));
  for (SimulatedMember& member : cluster.members) member.wallOffset = 0s;
  timeline.run(2s);
  SimulatedMember& cutOff = *keeper;
  keeper = &follower();
  cluster.isolate(cutOff, 8s);
  EXPECT_FALSE(cluster.await(cutOff.setTime(1s)));
  cutOff.crash(Crash::Kill);
  timeline.run(8s);
  writeAndCompact("meanwhile");
  ASSERT_TRUE(cluster.await(leader().snapshot(5s)));
  ASSERT_TRUE(cutOff.start());
  ASSERT_TRUE(eventually([&] { return cutOff.hasReported("Loaded the leader's snapshot"); }));
  timeline.run(1s);
  Recorder recorder;
  EXPECT_TRUE(rewind(cutOff.folder, recorder, {.time = then}));
  EXPECT_THAT(recorder.last, HasSubstr("wanted"));
}

TEST_F(KeptHistory, OutlivesAFailedRead) {
  const Index first = writeAndCompact("first");
  for (std::uint64_t skipped = 0; skipped < 30; ++skipped) {
    keeper->crash(Crash::Kill);
    keeper->folder.cancelFailures();
    ASSERT_TRUE(keeper->start());
    keeper->folder.failNextRead(skipped);
    timeline.run(500ms);
  }
  keeper->folder.cancelFailures();
  EXPECT_THAT(commandAt(first), HasSubstr("first"));
}

TEST_F(KeptHistory, OutlivesOneFailedReadEveryFewSeconds) {
  keeper->serviceSettings.history = 1h;
  const Index first = writeAndCompact("first");
  for (std::uint64_t skipped = 0; skipped < 60; ++skipped) {
    keeper->folder.failNextRead(skipped);
    timeline.run(1s);
    keeper->folder.cancelFailures();
    timeline.run(3s);
  }
  EXPECT_THAT(commandAt(first), HasSubstr("first"));
}

TEST_F(KeptHistory, OutlivesTwoScansThatCannotRead) {
  const Index first = writeAndCompact("first");
  keeper->settings.reserveBytes = 0;  // so only the scans read
  keeper->crash(Crash::Kill);
  ASSERT_TRUE(keeper->start());
  for (int i = 0; i < 30; ++i) {
    keeper->folder.failNextRead();
    timeline.run(100ms);
  }
  keeper->folder.cancelFailures();
  EXPECT_THAT(commandAt(first), HasSubstr("first"));
}

TEST_F(KeptHistory, OutlivesABootWithAClockAhead) {
  const Index first = writeAndCompact("first");
  keeper->crash(Crash::PowerCut);
  keeper->wallOffset = 48h;
  cluster.isolate(*keeper, 5s);
  ASSERT_TRUE(keeper->start());
  timeline.run(10s);
  EXPECT_THAT(commandAt(first), HasSubstr("first"));
}

TEST_F(KeptHistory, ARecoveryKeepsWhatABrokenCheckpointHadCopied) {
  writeAndCompact("first");
  keeper->crash(Crash::Kill);
  wal::MemoryFolder& folder = keeper->folder;
  const std::string original =
      folder.files().at(wal::numberedName(wal::retiredPrefix, numbers(wal::retiredPrefix).back()));
  folder.flipBit(wal::numberedName(wal::segmentPrefix, numbers(wal::segmentPrefix)[0]), 1500);
  Recorder recorder;
  auto survivor = readSurvivor(folder, recorder, {}, keeper->status().snapshotIndex + 1);
  ASSERT_TRUE(survivor && recoverAlone(folder, std::move(*survivor), 1));
  EXPECT_THAT(folder.files(), testing::Contains(testing::Pair(HasSubstr("damaged-"), original)));
}

TEST_F(KeptHistory, EndsWithARecovery) {
  writeAndCompact("first");
  keeper->crash(Crash::Kill);
  Recorder recorder;
  ASSERT_TRUE(recoverAlone(keeper->folder, readSurvivor(keeper->folder, recorder).value(), 1));
  EXPECT_THAT(numbers(wal::retiredPrefix), testing::IsEmpty());
}

}  // namespace
}  // namespace raft::node::simulator::retention_test
