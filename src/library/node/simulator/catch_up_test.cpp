// A follower that fetches a snapshot while the leader takes newer ones, on the simulator.
#include <algorithm>

#include "node/simulator/known_failures.h"

namespace raft::node::simulator::catch_up_test {
namespace {

// The state has 600 KB, which is 60 times the threshold for a snapshot.
class CatchUp : public KnownFailure {
 protected:
  void SetUp() override {
    for (SimulatedMember& member : cluster.members) {
      member.settings.snapshotAfterBytes = 10'000;
      member.settings.segmentBytes = 100'000;
      member.settings.blockBytes = 4000;
    }
    KnownFailure::SetUp();
    late = &follower();
    late->crash(Crash::Kill);
    for (std::uint64_t key = 1; key < Contents::keys; ++key) {
      ASSERT_TRUE(
          cluster.await(leader().call({.key = key, .value = std::string(40'000, 'x')}, 5s)));
    }
    timeline.run(10s);  // the leader gives up on the follower
  }

  // Writes 200 KB in each second, and calls `check` in between.
  void writeFor(Duration duration, const std::function<void()>& check = [] {}) {
    for (const Time end = timeline.now() + duration; timeline.now() < end; check()) {
      const auto written = leader().call({.value = std::string(2000, 'y')}, 5s);
      timeline.run(10ms);
      ASSERT_TRUE(cluster.await(written));
    }
  }
  std::ptrdiff_t loads() const {
    return std::ranges::count_if(late->events(), [](const Event& event) {
      return std::holds_alternative<event::SnapshotLoaded>(event);
    });
  }
  void expectToBeCaughtUp() {
    EXPECT_EQ(loads(), 1);
    EXPECT_GE(late->status().lastApplied + 20, leader().status().commitIndex);
  }

  SimulatedMember* late = nullptr;
};

TEST_F(CatchUp, OneSnapshotIsEnoughAtAThirdOfTheLinksRate) {
  cluster.network.bytesPerSecond = 600'000;
  ASSERT_TRUE(late->start());
  writeFor(5s);
  expectToBeCaughtUp();
}

TEST_F(CatchUp, OneSnapshotIsEnoughIfItTakesLongToLoad) {
  cluster.network.bytesPerSecond = 600'000;
  ASSERT_TRUE(late->start());
  late->stall(Worker::Machine, 4s);
  writeFor(5s);
  expectToBeCaughtUp();
}

TEST_F(CatchUp, OneSnapshotIsEnoughIfTheFollowerPausesAfterIt) {
  cluster.network.bytesPerSecond = 600'000;
  ASSERT_TRUE(late->start());
  while (loads() == 0 && timeline.now() < Time() + 20s) writeFor(10ms);
  late->pause(2s);
  cluster.network.bytesPerSecond = 0;
  writeFor(3s);
  expectToBeCaughtUp();
}

TEST_F(CatchUp, AFetchResumesAfterAPauseOf13Seconds) {
  cluster.network.bytesPerSecond = 600'000;
  ASSERT_TRUE(late->start());
  while (!late->hasReported("Fetching") && timeline.now() < Time() + 20s) writeFor(10ms);
  writeFor(300ms);
  ASSERT_EQ(loads(), 0);
  late->pause(13s);
  cluster.network.bytesPerSecond = 0;
  writeFor(16s);
  expectToBeCaughtUp();
  const auto isFetch = [](const Event& it) {
    return std::holds_alternative<event::SnapshotFetchStarted>(it);
  };
  EXPECT_EQ(std::ranges::count_if(late->events(), isFetch), 1);
}

TEST_F(CatchUp, TheLeaderKeepsNoEntriesForAnAbsentMemberThatNeedsASnapshot) {
  const auto retiredBytes = [&] {
    std::uint64_t bytes = 0;
    for (const auto& [name, file] : leader().folder.files())
      bytes += name.starts_with(wal::retiredPrefix) ? file.size() : 0;
    return bytes;
  };
  ASSERT_TRUE(late->start());
  writeFor(2s);
  late->crash(Crash::Kill);
  timeline.run(70s);  // its fetch is long over
  for (int i = 0; i < 60; ++i)
    ASSERT_TRUE(cluster.await(leader().call({.value = std::string(40'000, 'y')}, 5s)));
  timeline.run(1s);
  EXPECT_LT(retiredBytes(), 300'000);
}

// Two snapshots and twice a short log fit, but neither a long log nor the backlog.
TEST_F(CatchUp, ASmallDiskBringsSnapshotsForwardAndKeepsTheBacklogInMemory) {
  for (SimulatedMember& member : cluster.members) {
    if (&member == late) continue;
    member.crash(Crash::Kill);
    member.settings.reserveBytes = 4096;
    member.folder.setCapacity(2'600'000);
    ASSERT_TRUE(member.start());
  }
  writeFor(8s);
  cluster.network.bytesPerSecond = 500'000;
  ASSERT_TRUE(late->start());
  writeFor(20s);
  for (const SimulatedMember& member : cluster.members) EXPECT_FALSE(member.hasReported("is full"));
  EXPECT_GE(late->status().lastApplied + 20, leader().status().commitIndex);
}

// The fetch takes as long as writes of three times the snapshot.
TEST_F(CatchUp, AHopelessFollowerHoldsNeitherEntriesNorFilesWithoutBound) {
  leader().serviceSettings.budgets.backlogBytes = 1;
  ASSERT_TRUE(late->start());
  const auto slowDown = [&] {
    if (late->hasReported("Fetching")) late->jobTime = 180ms;
    const auto isSnapshot = [](const auto& file) { return file.first.contains("snapshot"); };
    // The one that is sent, the one that the log names, and the next.
    ASSERT_LE(std::ranges::count_if(leader().folder.files(), isSnapshot), 3);
  };
  for (int second = 0; second < 30 && loads() == 0; ++second) writeFor(1s, slowDown);
  late->jobTime = 1ms;
  writeFor(4s);           // a slow job may still be due
  EXPECT_EQ(loads(), 2);  // the leader has dropped the entries after the first
}

}  // namespace
}  // namespace raft::node::simulator::catch_up_test
