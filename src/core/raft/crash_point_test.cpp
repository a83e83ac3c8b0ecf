// Every crash point: wherever a crash falls between the effects of a step, nothing that the cluster
// promised is lost. A cluster is a value here, so each crash is tried in a copy of it. Disks fail
// now and then, and a crash may leave of the writes under way, or failed, as much as it likes.
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "raft/crash_cluster_test_support.h"
#include "raft/effort_test_support.h"

namespace raft::crash_point_test {
namespace {

using namespace crashes;

// Continues the run after a crash at this point, and counts it.
void crash(Cluster cluster, ServerId id, std::uint64_t seed, std::uint64_t& crashes) {
  ++crashes;
  cluster.random = Random::stream(seed, 2, crashes);
  cluster.restart(id);
  cluster.expectProgress();
  cluster.checkLogs();
}

// Of the step that a server has just taken: each prefix of what it sends at once, with each number
// of writes that the disk still performed, with each prefix of what waited for these.
void crashEverywhere(const Cluster& after, ServerId id, std::uint64_t seed,
                     std::uint64_t& crashes) {
  const Host& host = after.hosts[id.value - 1];
  for (std::size_t sent = after.inNetwork; sent <= after.network.size(); ++sent) {
    for (std::size_t writes = 0; writes <= host.writes.size(); ++writes) {
      for (std::size_t gated = 0; gated <= Cluster::released(host, writes); ++gated) {
        Cluster fork = after;
        fork.network.resize(sent);
        fork.performWrites(fork.of(id), writes, gated);
        crash(fork, id, seed, crashes);
      }
      if (writes == host.writes.size() || !host.writes[writes].snapshot) continue;
      Cluster fork = after;  // the snapshot of the next write is on the disk, and not yet the log
      fork.network.resize(sent);
      fork.performWrites(fork.of(id), writes, Cluster::released(host, writes));
      fork.of(id).performButLog(host.writes[writes]);
      crash(fork, id, seed, crashes);
    }
  }
}

// The same, of what failed and is under way: all of the first writes, and of the next one the first
// entries. Nothing of it was told to anybody.
void crashWithTornWrites(const Cluster& after, ServerId id, std::uint64_t seed,
                         std::uint64_t& crashes) {
  const Host& host = after.hosts[id.value - 1];
  std::vector<Write> begun = host.failed;
  begun.insert(begun.end(), host.writes.begin(), host.writes.end());
  for (std::size_t whole = 0; whole < begun.size(); ++whole) {
    for (std::uint64_t entries = 0; entries <= begun[whole].entries.size(); ++entries) {
      Cluster fork = after;
      for (std::size_t i = 0; i < whole; ++i) fork.of(id).perform(begun[i]);
      fork.of(id).performTorn(begun[whole], entries);
      crash(fork, id, seed, crashes);
    }
  }
}

// A run with losses, doubles and now and then a crash, in which each step is crashed everywhere.
std::uint64_t crashesOfRun(std::uint64_t seed, int events, const Settings& settings,
                           std::uint32_t failures = 0, std::uint32_t changes = 0) {
  Cluster cluster(seed, settings);
  cluster.failuresPerMillion = failures;
  std::uint64_t crashes = 0;
  for (int i = 0; i < events && !testing::Test::HasFailure(); ++i) {
    const ServerId who = cluster.advance(60'000);
    if (who == 0) continue;
    crashEverywhere(cluster, who, seed, crashes);
    if (failures > 0) crashWithTornWrites(cluster, who, seed, crashes);
    if (cluster.of(who).server.is<Leader>() && cluster.random.chance(250'000)) {
      cluster.propose(who);
      crashEverywhere(cluster, who, seed, crashes);
    }
    if (seed % 2 == 1 && cluster.random.chance(50'000)) {
      cluster.transfer(who);
      crashEverywhere(cluster, who, seed, crashes);
    }
    if (changes > 0 && cluster.random.chance(changes)) {
      cluster.changeMembers(who);
      crashEverywhere(cluster, who, seed, crashes);
    }
    if (cluster.random.chance(20'000)) cluster.restart(cluster.random.below(servers) + 1);
    cluster.checkLogs();
  }
  return crashes;
}

// §5.4, §5.5 and thesis §10.2.1: a crash between any two effects breaks no promise of Figure 3.
TEST(CrashPoints, NoCrashBetweenEffectsLosesWhatIsCommittedOrElectsTwoLeaders) {
  std::uint64_t crashes = 0;
  for (std::uint64_t seed = 1; seed <= scaled(40) && !HasFailure(); ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    crashes += crashesOfRun(seed, 120, Settings{});
  }
  RecordProperty("crashes", std::to_string(crashes));
  EXPECT_GE(crashes, scaled(10'000));
}

// The same with disks that fail, and crashes that find any first part of what failed or was under
// way: what nobody was told of may be there or not.
TEST(CrashPoints, NoFailedOrTornWriteLosesWhatIsCommittedOrElectsTwoLeaders) {
  std::uint64_t crashes = 0;
  for (std::uint64_t seed = 1; seed <= scaled(20) && !HasFailure(); ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    crashes += crashesOfRun(seed, 120, Settings{}, 250'000);
  }
  RecordProperty("crashes", std::to_string(crashes));
  EXPECT_GE(crashes, scaled(5'000));
}

// §7: nor between a snapshot and the cut of the log, or between the chunks of one;
// on half of the seeds with disks that fail.
TEST(CrashPoints, NoCrashLosesWhatASnapshotStandsForOrLeavesAGapAfterIt) {
  Settings settings;
  settings.beyond.compactAfter = 2;
  settings.beyond.snapshotChunkBytes = 25;
  std::uint64_t crashes = 0;
  for (std::uint64_t seed = 101; seed <= 100 + scaled(12) && !HasFailure(); ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    crashes += crashesOfRun(seed, 160, settings, seed % 2 == 0 ? 150'000 : 0);
  }
  RecordProperty("crashes", std::to_string(crashes));
  EXPECT_GE(crashes, scaled(3'000));
}

// Thesis ch. 4: nor while voters become learners and learners voters, one at a time or through
// joint configurations, which snapshots take along; on half of the seeds with disks that fail.
TEST(CrashPoints, NoCrashWhileMembersChangeLosesWhatIsCommittedOrElectsTwoLeaders) {
  std::uint64_t crashes = 0;
  for (std::uint64_t seed = 201; seed <= 200 + scaled(20) && !HasFailure(); ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    Settings settings;
    if (seed % 3 == 0) settings.beyond.compactAfter = 3;
    crashes += crashesOfRun(seed, 160, settings, seed % 2 == 0 ? 150'000 : 0, 100'000);
  }
  RecordProperty("crashes", std::to_string(crashes));
  EXPECT_GE(crashes, scaled(5'000));
}

}  // namespace
}  // namespace raft::crash_point_test
