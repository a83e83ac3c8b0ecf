// A cluster of 0.17.0 whose stores all began with the same data, which no entry has.
#include "node/directory/directory.h"
#include "node/offline/rescue.h"
#include "node/simulator/members_fixture.h"
#include "wal/format.h"

namespace raft::node::simulator::seeded_store_test {
namespace {

class SeededStore : public Members {
 protected:
  static constexpr std::uint64_t seed = 7;

  void SetUp() override {
    for (SimulatedMember& each : cluster.members) {
      each.keepsState = true;
      each.settings.snapshotAfterBytes = 1'000'000;
      ASSERT_TRUE(each.start());
    }
    for (SimulatedMember& each : cluster.members) ASSERT_TRUE(read(each));
    cluster.checks.firstState = seed;
    for (SimulatedMember& each : cluster.members) {
      each.crash(Crash::Kill);
      for (Contents& commit : each.store.commits) commit.firstState = seed;
      each.folder.put(wal::numberedName(fileName(FileKind::StoreFirst), hashOfSeed()), "");
    }
  }
  static std::uint64_t hashOfSeed() {
    std::uint64_t hash = 0;
    for (const char byte : Contents{.firstState = seed}.text(1))
      hash = hashWith(hash + 1, static_cast<std::uint8_t>(byte)) >> 1U;
    return hash;
  }
  void startAll() {
    for (SimulatedMember& each : cluster.members) ASSERT_TRUE(each.start());
  }

  SimulatedMember& first = cluster.members[0];
};

TEST_F(SeededStore, AnEmptyJoinerGetsTheSeed) {
  startAll();
  SimulatedMember& added = joiner();
  added.keepsState = true;
  ASSERT_TRUE(added.start() && votes(added) && write(added));
  EXPECT_EQ(added.contents.firstState, seed);
}

TEST_F(SeededStore, AStoreMayHaveFallenBackToItsSeedButToNoOtherData) {
  for (const std::uint64_t other : {0U, 8U}) {
    first.store = {.commits = {{.firstState = other}}};
    EXPECT_FALSE(first.start());
    EXPECT_FALSE(readSurvivor(first.folder, *first.newMachine()));
  }
  first.store = {.commits = {{.firstState = seed}}};
  EXPECT_TRUE(readSurvivor(first.folder, *first.newMachine()));
  startAll();
  EXPECT_TRUE(write(first));
}

}  // namespace
}  // namespace raft::node::simulator::seeded_store_test
