// What the seeded runs never draw: an inspection in use, another CPU, a member of 0.17.0, and
// stores that hang or throw.
#include <cstdint>
#include <stdexcept>
#include <string>
#include <vector>

#include "node/directory/file_kinds.h"
#include "node/offline/inspection.h"
#include "node/offline/rescue.h"
#include "node/simulator/fixture.h"
#include "node/wire/frame.h"
#include "raft/wire.h"
#include "wal/format.h"

namespace raft::node::simulator::rare_paths_test {
namespace {

using testing::HasSubstr;

class RarePath : public Simulated {};

TEST_F(RarePath, AnInspectionInUseKeepsOnlyTheDamageThatItFindsTwice) {
  wal::MemoryFolder& folder = follower().folder;
  const auto machine = follower().blankMachine(1);
  folder.flipBit(wal::memberFileName, 300);
  const Inspection first = inspect(folder, *machine).value();
  EXPECT_EQ(confirmDamage(folder, *machine, first)->verdict(), Inspection::Verdict::Damaged);
  folder.undoFlips();
  folder.flipBit(wal::numberedName(wal::segmentPrefix, 1), 100);
  ASSERT_EQ(inspect(folder, *machine)->verdict(), Inspection::Verdict::Damaged);
  EXPECT_EQ(confirmDamage(folder, *machine, first)->verdict(), Inspection::Verdict::Whole);
}

TEST_F(RarePath, AHistoryKeepsTheSnapshotAtWhichAnotherCpuBegins) {
  SimulatedMember& member = follower();
  member.serviceSettings.history = 60s;
  member.contents.ballastBytes = 5000;
  std::vector<std::uint64_t> saved;
  for (int i = 0; i < 4; ++i) {
    ASSERT_TRUE(write(member));
    saved.push_back(cluster.await(member.snapshot(5s)).value().value);
    if (i == 2)
      member.folder.put(wal::numberedName(fileName(FileKind::Cpu) + "arm-", saved[i]), "");
    timeline.run(1s);
  }
  const auto kept = wal::numbersIn(member.folder, wal::snapshotPrefix).value();
  EXPECT_THAT(kept, testing::Contains(saved[2]));
  EXPECT_THAT(kept, testing::Not(testing::Contains(saved[1])));
}

TEST(AStandby, SaysWhyAMemberOfAnOlderReleaseRefusesIt) {
  Cluster cluster(1, 1);
  SimulatedMember& founder = cluster.members[0];
  founder.onSend = [](std::string& bytes) {
    const std::uint64_t begin = beginFrame(bytes);
    bytes += wire::bytesOf(Packet(StandbyRefusal{"its version is pinned"}));
    endFrame(bytes, begin);
  };
  SimulatedMember& standby = cluster.newMember();
  standby.settings.join = {founder.settings.address};
  standby.settings.standby = true;
  ASSERT_TRUE(founder.start() && standby.start());
  EXPECT_TRUE(cluster.timeline.runUntil(
      [&] { return standby.hasReported("admits no standby while its version is pinned"); }, 1s));
}

class RareStore : public Simulated {
 protected:
  RareStore() { member.keepsState = true; }

  // The store has lost all commits, so a recovery must apply the log and commit it.
  void crashAndLoseCommits() {
    member.crash(Crash::Kill);
    member.store.commits.resize(1);
  }
  void recoverWithFailingCommit(bool isStored) {
    const auto machine = member.newMachine();
    member.store.onCall = [this, isStored](StoreCall call) {
      if (call != StoreCall::Commit) return;
      if (!isStored) member.store.commits.pop_back();
      throw std::runtime_error("the disk has failed");
    };
    Survivor survivor = readSurvivor(member.folder, *machine).value();
    EXPECT_THROW(std::ignore = recoverAlone(member.folder, std::move(survivor), 1),
                 std::runtime_error);
  }

  SimulatedMember& member = cluster.members[0];
};

TEST_F(RareStore, ARecoveryIsUndoneOnlyIfTheCommitThatThrowsHasStoredNothing) {
  crashAndLoseCommits();
  recoverWithFailingCommit(false);
  ASSERT_TRUE(member.start());
  crashAndLoseCommits();
  recoverWithFailingCommit(true);
  const Result<> started = member.start();
  ASSERT_FALSE(started);
  EXPECT_THAT(started.error().message, HasSubstr("a recovery was interrupted"));
}

// A simulated job takes no time. So this sync waits, and the test creates the file of its start.
TEST_F(RareStore, ASyncThatHangsCountsAsFailedUntilItEnds) {
  member.crash(Crash::Kill);
  ASSERT_TRUE(member.start() && write(member));
  const std::string record = fileName(FileKind::StoreFailed);
  member.stall(Worker::Machine, maxDiskJobTime + 1s);
  member.folder.put(record + std::string(wal::unfinishedSuffix), "");
  const FutureResult<Index> synced = member.snapshot(20s);
  timeline.run(maxDiskJobTime - 500ms);
  EXPECT_FALSE(member.folder.files().contains(record));
  timeline.run(1s);
  EXPECT_TRUE(member.folder.files().contains(record));
  EXPECT_TRUE(cluster.await(synced));
  EXPECT_FALSE(member.folder.files().contains(record));
}

}  // namespace
}  // namespace raft::node::simulator::rare_paths_test
