// Nodes on the simulator: seeded runs.
#include "node/simulator/run.h"

#include <cerrno>
#include <charconv>
#include <csignal>
#include <cstdlib>
#include <iostream>
#include <optional>
#include <tuple>
#include <vector>

#include <gmock/gmock.h>

#include "node/words.h"
#include "raft/effort_test_support.h"

namespace raft::node::simulator::run_test {
namespace {

using Seeds = std::pair<std::uint64_t, std::uint64_t>;  // the first and the last
using Runner = Outcome (*)(std::uint64_t seed);

std::optional<std::uint64_t> seedIn(std::string_view text) {
  std::uint64_t seed = 0;
  const auto [end, error] = std::from_chars(text.begin(), text.end(), seed);
  if (error != std::errc() || end != text.end()) return std::nullopt;
  return seed;
}

std::optional<Seeds> seedsIn(std::string_view text) {
  const std::size_t dots = text.find("..");
  if (dots == std::string_view::npos) return std::nullopt;
  const std::optional<std::uint64_t> first = seedIn(text.substr(0, dots));
  const std::optional<std::uint64_t> last = seedIn(text.substr(dots + 2));
  if (!first || !last || *first > *last) return std::nullopt;
  return Seeds(*first, *last);
}

// Handles the signals that assertions raise. The sanitizers handle the others.
void onFatalSignals(void (*handler)(int)) {
  for (const int signal : {SIGABRT, SIGILL, SIGTRAP}) std::ignore = std::signal(signal, handler);
}

// Each failure prints the command that repeats it, also an exception or an assertion.
Outcome expectSuccess(Runner run, std::uint64_t seed, bool tellsStory) {
  static std::string howToRepeat;
  howToRepeat = words("Repeat it with: RAFTLAB_SEED=", seed, " ", program_invocation_name,
                      " --gtest_filter=Seeded.",
                      testing::UnitTest::GetInstance()->current_test_info()->name(), "\n");
  onFatalSignals([](int signal) {
    std::cerr << howToRepeat;
    onFatalSignals(SIG_DFL);
    std::ignore = std::raise(signal);
  });
  Outcome outcome{"the run throws an exception", {}, 0, {}};
  EXPECT_NO_THROW(outcome = run(seed));
  onFatalSignals(SIG_DFL);
  if (tellsStory || !outcome.failure.empty()) std::cout << outcome.story;
  EXPECT_EQ(outcome.failure, "") << howToRepeat;
  return outcome;
}

void runSeeds(Runner run, Seeds seeds, int maxFailures) {
  const auto [first, last] = seeds;
  Counters all;
  std::uint64_t fingerprint = 0;
  int failures = 0;
  std::uint64_t seed = first;
  for (;; ++seed) {
    const Outcome outcome = expectSuccess(run, seed, first == last);
    for (const auto& [name, count] : outcome.counters) all[name] += count;
    fingerprint = hashWith(fingerprint, outcome.fingerprint);
    if (!outcome.failure.empty()) ++failures;
    if (seed == last || failures == maxFailures) break;
  }
  for (const auto& [name, count] : all) std::cout << count << " " << name << "\n";
  std::cout << words(seed - first + 1, " runs, ", failures, " failed, fingerprint ", fingerprint,
                     "\n");
  if (seed != last) std::cout << words("Seeds ", seed + 1, "..", last, " have not run.\n");
}

// RAFTLAB_SEED repeats one seed, and prints its story. Without it, RAFTLAB_SEEDS=FIRST..LAST runs
// those seeds, until five have failed.
void runChosenSeeds(Runner run) {
  const char* one = std::getenv("RAFTLAB_SEED");     // NOLINT(concurrency-mt-unsafe)
  const char* range = std::getenv("RAFTLAB_SEEDS");  // NOLINT(concurrency-mt-unsafe)
  if (one != nullptr) {
    if (const auto seed = seedIn(one)) return runSeeds(run, {*seed, *seed}, 1);
    FAIL() << "RAFTLAB_SEED is '" << one << "': expected a number such as 17";
  }
  if (range == nullptr) return runSeeds(run, {1, scaled(250)}, 1);
  if (const auto seeds = seedsIn(range)) return runSeeds(run, *seeds, 5);
  FAIL() << "RAFTLAB_SEEDS is '" << range << "': expected a rising range such as 1..500";
}

TEST(Seeded, NoRunFails) { runChosenSeeds(runSeed); }

TEST(Seeded, NoRunWithAnOperatorFails) { runChosenSeeds(runOperator); }

TEST(Seeded, NoRunInASlowEnvironmentFails) { runChosenSeeds(runSlowly); }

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
                                   "calls over budget",
                                   "calls ended early",
                                   "promises checked",
                                   "long reads",
                                   "stored bits flipped",
                                   "damaged folders refused",
                                   "starts that cannot read",
                                   "fetches interrupted",
                                   "fetches broken halfway",
                                   "starts from a store",
                                   "stores set back",
                                   "stores set back across a setTime",
                                   "stores set back across a version",
                                   "recoveries from a store",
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
