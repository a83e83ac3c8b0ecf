// Members that all begin with data, in a class that has hasData() and no sync().
#include "node/offline/rescue.h"
#include "node/simulator/members_fixture.h"

namespace raft::node::simulator::seeded_store_test {
namespace {

class SeededStore : public Members {
 protected:
  void SetUp() override {}
  static SimulatedMember& fill(SimulatedMember& member, std::uint64_t data) {
    member.keepsState = true;
    member.settings.snapshotAfterBytes = 1'000'000;
    member.store = {.commits = {{.firstState = data}}};
    return member;
  }
  void found(std::uint64_t data) {
    cluster.checks.firstState = data;
    for (SimulatedMember& each : cluster.members) ASSERT_TRUE(fill(each, data).start());
    for (SimulatedMember& each : cluster.members) ASSERT_TRUE(votes(each));
    ASSERT_TRUE(write(first));
  }
  void expectStop(SimulatedMember& member, std::uint64_t data) {
    const std::vector<Contents> before = fill(member, data).store.commits;
    member.mayStop = true;
    ASSERT_TRUE(member.start());
    EXPECT_TRUE(stops(member));
    EXPECT_TRUE(member.hasReported("has data of its own"));
    EXPECT_TRUE(member.store.commits == before);
    member.mayStop = false;
    member.crash(Crash::Kill);
  }
  void expectJoin(SimulatedMember& member, std::uint64_t data) {
    ASSERT_TRUE(fill(member, data).start());
    EXPECT_TRUE(votes(member));
    EXPECT_TRUE(write(member));
    EXPECT_EQ(member.contents.firstState, cluster.checks.firstState);
  }
  static void stopAndDropRecords(SimulatedMember& member) {
    member.crash(Crash::Kill);
    for (const auto& [name, bytes] : member.folder.files()) {
      if (name.starts_with("store-")) member.folder.erase(name);
    }
  }

  SimulatedMember& first = cluster.members[0];
};

TEST_F(SeededStore, AfterBootstrapOnlyAnEqualOrEmptyStoreJoins) {
  cluster.useBootstrap();
  found(7);
  SimulatedMember& added = joiner();
  expectStop(added, 8);
  expectJoin(added, 7);
  expectJoin(joiner(), 0);
}

TEST_F(SeededStore, AFirstStateOverwritesOnlyAnEqualStore) {
  found(7);
  SimulatedMember& added = joiner();
  expectStop(added, 8);
  expectJoin(added, 7);
}

TEST_F(SeededStore, AClusterThatBeganEmptyTakesNoData) {
  found(0);
  SimulatedMember& added = joiner();
  expectStop(added, 7);
  expectJoin(added, 0);
}

TEST_F(SeededStore, AFounderWithOtherDataStops) {
  cluster.useBootstrap();
  for (const std::size_t i : {1U, 2U}) ASSERT_TRUE(fill(cluster.members[i], 0).start());
  expectStop(first, 7);
}

TEST_F(SeededStore, AStoreMayFallBackToItsSeedAlsoInAnOlderDirectory) {
  cluster.useBootstrap();
  found(7);
  first.crash(Crash::Kill);
  for (const std::uint64_t other : {0U, 8U}) EXPECT_FALSE(fill(first, other).start());
  expectJoin(first, 7);
  stopAndDropRecords(first);
  expectJoin(first, 7);
}

TEST_F(SeededStore, NoFailedOpenOrListingLetsAMemberStartWithALostStore) {
  cluster.useBootstrap();
  found(7);
  first.crash(Crash::Kill);
  std::uint64_t skipped = 0;
  for (bool hasFailed = true; hasFailed; ++skipped) {
    first.folder.forgetFailures();
    first.folder.failNextLookup(skipped);
    ASSERT_FALSE(fill(first, 0).start()) << "after " << skipped << " lookups";
    hasFailed = !first.folder.failedReads().empty();
  }
  EXPECT_GT(skipped, 3U);
  first.folder.cancelFailures();
  expectJoin(first, 7);
}

TEST_F(SeededStore, ARecoveryNeedsTheSeed) {
  cluster.useBootstrap();
  found(7);
  first.crash(Crash::Kill);
  Contents contents;
  for (const std::uint64_t data : {0U, 7U}) {
    fill(first, data);
    machine::MachineOf<OnDisk<Store>> machine(
        [&] { return OnDisk<Store>(1, contents, [](const Applied&) {}, first.store); });
    EXPECT_EQ(readSurvivor(first.folder, machine).has_value(), data == 7);
  }
}

TEST_F(SeededStore, TheRepairOfADeletedDirectoryHasTheSeed) {
  cluster.useBootstrap();
  first.settings.reserveBytes = 4096;  // lets it watch its files
  found(7);
  for (const auto& [name, bytes] : first.folder.files()) first.folder.erase(name);
  timeline.run(10s);
  first.crash(Crash::Kill);
  expectJoin(first, 0);
}

TEST_F(SeededStore, AnOlderClusterGivesAJoinerItsSnapshot) {
  cluster.useBootstrap();
  found(7);
  for (SimulatedMember& each : cluster.members) {
    stopAndDropRecords(each);
    ASSERT_TRUE(each.start());
  }
  expectJoin(joiner(), 7);
}

}  // namespace
}  // namespace raft::node::simulator::seeded_store_test
