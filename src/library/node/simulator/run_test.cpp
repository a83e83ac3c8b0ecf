// Nodes on the simulator: seeded runs.
#include "node/simulator/run.h"

#include <array>
#include <optional>

#include <gmock/gmock.h>

#include "node/simulator/seeds.h"
#include "raft/effort_test_support.h"

namespace raft::node::simulator::run_test {
namespace {

TEST(Seeded, NoRunWithAnOperatorFails) { runChosenSeeds(runOperator, Profile::Operator); }

TEST(Seeded, NoRunInASlowEnvironmentFails) { runChosenSeeds(runSlowly, Profile::Slow, 450); }

TEST(Seeded, NoRunDestroysAStore) { runChosenSeeds(runWithStores, Profile::Stores); }

TEST(Seeded, NoRunBreaksALease) { runChosenSeeds(runWithLeases, Profile::Leases); }

TEST(Seeded, ARangeHasTwoNumbersInOrder) {
  EXPECT_EQ(seedsIn("7..7"), Seeds(7, 7));
  EXPECT_EQ(seedsIn("0..18446744073709551615"), Seeds(0, UINT64_MAX));
  for (const char* bad :
       {"", "7", "7..", "..7", "8..7", "-1..7", "1...7", "1..7x", "0..18446744073709551616"})
    EXPECT_EQ(seedsIn(bad), std::nullopt) << bad;
}

// What the rows are meant to bring about.
constexpr std::array effects{"snapshots taken",
                             "snapshots fetched",
                             "torn tails",
                             "failed writes of the log",
                             "full disks",
                             "connections broken",
                             "commands repeated",
                             "members added",
                             "members removed",
                             "members moved",
                             "spares vanished",
                             "bare majorities",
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
                             "starts from a store",
                             "stores set back",
                             "stores set back across a setTime",
                             "stores set back across a version",
                             "recoveries from a store",
                             "recoveries despite a damaged log",
                             "recoveries not done",
                             "lost stores refused",
                             "stamps despite a wrong clock",
                             "rewinds behind a snapshot"};

void expectEffects(Counters& all) {
  for (const char* effect : effects) EXPECT_GE(all[effect], 3U) << effect;
  EXPECT_GT(all["calls answered"], (all["calls"] - all["calls over budget"]) / 2);
  EXPECT_LT(all["calls over budget"], all["calls"] / 3);
}

TEST(Seeded, NoRunFails) { runChosenSeeds(runSeed, Profile::Faults, 300, expectEffects); }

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
