// Nodes on the simulator: seeded runs.
#include "node/simulator/run.h"

#include <optional>
#include <vector>

#include <gmock/gmock.h>

#include "node/simulator/seeds.h"
#include "raft/effort_test_support.h"

namespace raft::node::simulator::run_test {
namespace {

TEST(Seeded, NoRunFails) { runChosenSeeds(runSeed, Profile::Faults); }

TEST(Seeded, NoRunWithAnOperatorFails) { runChosenSeeds(runOperator, Profile::Operator); }

TEST(Seeded, NoRunInASlowEnvironmentFails) { runChosenSeeds(runSlowly, Profile::Slow); }

TEST(Seeded, NoRunDestroysAStore) { runChosenSeeds(runWithStores, Profile::Stores); }

TEST(Seeded, NoRunBreaksALease) { runChosenSeeds(runWithLeases, Profile::Leases); }

TEST(Seeded, ARangeHasTwoNumbersInOrder) {
  EXPECT_EQ(seedsIn("7..7"), Seeds(7, 7));
  EXPECT_EQ(seedsIn("0..18446744073709551615"), Seeds(0, UINT64_MAX));
  for (const char* bad :
       {"", "7", "7..", "..7", "8..7", "-1..7", "1...7", "1..7x", "0..18446744073709551616"})
    EXPECT_EQ(seedsIn(bad), std::nullopt) << bad;
}

TEST(Seeded, RunsContainWhatTheyAreMeantToTest) {
  Counters all;
  const auto lacks = [&](const char* name) { return all[name] < 3; };
  std::vector<const char*> lacking{"snapshots taken",
                                   "snapshots fetched",
                                   "torn tails",
                                   "failed writes of the log",
                                   "full disks",
                                   "slow links",
                                   "connections broken",
                                   "commands repeated",
                                   "members added",
                                   "members removed",
                                   "members moved",
                                   "disks wiped",
                                   "disks wiped during a bootstrap",
                                   "rollbacks during a bootstrap",
                                   "clones with another password",
                                   "clones stopped",
                                   "stale copies stopped",
                                   "spares vanished",
                                   "bare majorities",
                                   "sick minorities",
                                   "clean stops",
                                   "crashes in a start",
                                   "crashes in a job of the log",
                                   "crashes in a job of the machine",
                                   "crashes in a transfer",
                                   "versions raised in use",
                                   "stops at an unknown version",
                                   "members found wrong",
                                   "calls not done",
                                   "calls unknown",
                                   "locks timed",
                                   "leases checked",
                                   "kills in a store",
                                   "calls over budget",
                                   "calls ended early",
                                   "promises checked",
                                   "long reads",
                                   "stored bits flipped",
                                   "evicted entries sent",
                                   "evicted entries applied",
                                   "damaged folders refused",
                                   "starts that cannot read",
                                   "fetches interrupted",
                                   "fetches broken halfway",
                                   "starts from a store",
                                   "stores set back",
                                   "stores set back across a setTime",
                                   "stores set back across a version",
                                   "recoveries from a store",
                                   "recoveries despite a damaged log",
                                   "recoveries not done",
                                   "lost stores refused",
                                   "clusters that begin with data",
                                   "stamps despite a wrong clock"};
  // The rarest of these happens in one run of fifteen.
  for (std::uint64_t seed = 1; seed <= 300 && (seed <= 20 || !lacking.empty()); ++seed) {
    for (const auto& [name, count] : runSeed(seed).counters) all[name] += count;
    std::erase_if(lacking, std::not_fn(lacks));
  }
  EXPECT_THAT(lacking, testing::IsEmpty());
  EXPECT_GT(all["calls answered"], (all["calls"] - all["calls over budget"]) / 2);
  EXPECT_LT(all["calls over budget"], all["calls"] / 3);
}

TEST(Seeded, OneSeedGivesOneRun) {
  for (std::uint64_t seed = 1; seed <= scaled(10); ++seed) {
    EXPECT_EQ(runSeed(seed).fingerprint, runSeed(seed).fingerprint) << seed;
    EXPECT_EQ(runOperator(seed).fingerprint, runOperator(seed).fingerprint) << seed;
    EXPECT_EQ(runSlowly(seed).fingerprint, runSlowly(seed).fingerprint) << seed;
  }
  EXPECT_NE(runSeed(1).fingerprint, runSeed(2).fingerprint);
}

}  // namespace
}  // namespace raft::node::simulator::run_test
