#include "node/simulator/seeds.h"

#include <cerrno>
#include <charconv>
#include <csignal>
#include <cstdlib>
#include <format>
#include <iostream>
#include <optional>
#include <ranges>
#include <tuple>

#include <gtest/gtest.h>

#include "raft/effort_test_support.h"

namespace raft::node::simulator {
namespace {

std::optional<std::uint64_t> seedIn(std::string_view text) {
  std::uint64_t seed = 0;
  const auto [end, error] = std::from_chars(text.begin(), text.end(), seed);
  if (error != std::errc() || end != text.end()) return std::nullopt;
  return seed;
}

// Handles the signals that assertions raise. The sanitizers handle the others.
void onFatalSignals(void (*handler)(int)) {
  for (const int signal : {SIGABRT, SIGILL, SIGTRAP}) std::ignore = std::signal(signal, handler);
}

// Each failure prints the command that repeats it, also an exception or an assertion.
Outcome expectSuccess(Runner run, std::uint64_t seed, bool tellsStory) {
  static std::string howToRepeat;
  std::string rows;
  for (const std::string& row : Rows::forced) rows += (rows.empty() ? "" : ",") + row;
  if (!rows.empty()) rows = "RAFTLAB_ROWS='" + rows + "' ";
  howToRepeat = std::format("Repeat it with: {}RAFTLAB_SEED={} {} --gtest_filter=Seeded.{}\n", rows,
                            seed, program_invocation_name,
                            testing::UnitTest::GetInstance()->current_test_info()->name());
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

using RowPairs = std::vector<std::pair<std::string_view, std::string_view>>;

// Each setting with each fault that it can meet in that kind of run.
RowPairs pairsOf(Profile profile) {
  const auto isMeant = std::views::filter(
      [profile](const Row& row) { return row.percent.at(std::to_underlying(profile)) != 0; });
  RowPairs pairs;
  for (const Row& setting : Rows::settings() | isMeant) {
    for (const Row& fault : Rows::faults() | isMeant) {
      if (Rows::whyApart(setting, fault).empty()) pairs.emplace_back(setting.name, fault.name);
    }
  }
  return pairs;
}

void printMeetings(Profile profile, const RowPairs& unmet) {
  const std::size_t all = pairsOf(profile).size();
  std::cout << std::format("{} of {} pairs of a setting and a fault have met\n", all - unmet.size(),
                           all);
  if (unmet.size() > all / 20) return;
  for (const auto& [setting, fault] : unmet)
    std::cout << std::format("not met: {},{}\n", setting, fault);
}

Counters runSeeds(Runner run, Profile profile, Seeds seeds, int maxFailures) {
  RowPairs unmet = pairsOf(profile);
  const auto [first, last] = seeds;
  Counters all;
  std::uint64_t fingerprint = 0;
  int failures = 0;
  std::uint64_t seed = first;
  for (;; ++seed) {
    const Outcome outcome = expectSuccess(run, seed, first == last);
    for (const auto& [name, count] : outcome.counters) all[name] += count;
    std::erase_if(unmet, [&](const auto& it) {
      return outcome.counters.contains(it.first) && outcome.counters.contains(it.second);
    });
    fingerprint = hashWith(fingerprint, outcome.fingerprint);
    if (!outcome.failure.empty()) ++failures;
    if (seed == last || failures == maxFailures) break;
  }
  for (const auto& [name, count] : all) std::cout << count << " " << name << "\n";
  if (first != last) printMeetings(profile, unmet);
  std::cout << std::format("{} runs, {} failed, fingerprint {}\n", seed - first + 1, failures,
                           fingerprint);
  if (seed != last) std::cout << std::format("Seeds {}..{} have not run.\n", seed + 1, last);
  return all;
}

void expectEachRow(Profile profile, const Counters& counters) {
  for (const Row& row : Rows::all()) {
    const bool isMeant = row.percent.at(std::to_underlying(profile)) != 0;
    EXPECT_TRUE(!isMeant || counters.contains(row.name)) << "no seed reaches the row " << row.name;
  }
}

}  // namespace

std::optional<Seeds> seedsIn(std::string_view text) {
  const std::size_t dots = text.find("..");
  if (dots == std::string_view::npos) return std::nullopt;
  const std::optional<std::uint64_t> first = seedIn(text.substr(0, dots));
  const std::optional<std::uint64_t> last = seedIn(text.substr(dots + 2));
  if (!first || !last || *first > *last) return std::nullopt;
  return Seeds(*first, *last);
}

void runChosenSeeds(Runner run, Profile profile, std::uint64_t usual,
                    const std::function<void(Counters&)>& expectMore) {
  const char* one = std::getenv("RAFTLAB_SEED");     // NOLINT(concurrency-mt-unsafe)
  const char* range = std::getenv("RAFTLAB_SEEDS");  // NOLINT(concurrency-mt-unsafe)
  const char* rows = std::getenv("RAFTLAB_ROWS");    // NOLINT(concurrency-mt-unsafe)
  for (const auto part : std::views::split(std::string_view(rows == nullptr ? "" : rows), ',')) {
    const std::string name(part.begin(), part.end());
    ASSERT_TRUE(Rows::find(name) != nullptr)
        << "RAFTLAB_ROWS has '" << name
        << "': expected a name from src/library/node/simulator/rows.cpp";
    Rows::forced.insert(name);
  }
  if (one != nullptr) {
    if (const auto seed = seedIn(one)) return void(runSeeds(run, profile, {*seed, *seed}, 1));
    FAIL() << "RAFTLAB_SEED is '" << one << "': expected a number such as 17";
  }
  if (range != nullptr) {
    if (const auto seeds = seedsIn(range)) return void(runSeeds(run, profile, *seeds, 5));
    FAIL() << "RAFTLAB_SEEDS is '" << range << "': expected a rising range such as 1..500";
  }
  Counters counters = runSeeds(run, profile, {1, scaled(usual)}, 1);
  if (scaled(usual) < usual || testing::Test::HasFailure()) return;
  expectEachRow(profile, counters);
  expectMore(counters);
}

}  // namespace raft::node::simulator
