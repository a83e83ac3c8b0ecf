// Asks why at many moments of the shipped scenarios, and holds what the answers say about the
// future against a world that runs on undisturbed.
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <gtest/gtest.h>

#include "raft/effort_test_support.h"
#include "scenario/run/run_test_support.h"

namespace raft::scenario::predictions_test {
namespace {

// The first election timeout of a server that may lead, and the first new leader.
struct Future final : trace::Observer {
  struct Event {
    ServerId server;
    Time time;
    Log log;
  };
  std::optional<Event> timeout;
  std::optional<Event> election;

  bool wantsFacts() const override { return true; }
  void stepped(const trace::Step& step) override {
    const Event event{.server = step.after.id, .time = step.time, .log = step.after.log};
    for (const Fact& fact : step.effects.facts) {
      if (!timeout && fact.is<ElectionTimedOut>() && step.after.mayStand()) timeout = event;
      if (!election && fact.is<BecameLeader>()) election = event;
    }
  }
};

Future futureOf(sim::World world) {
  Future future;
  const Time end = world.now() + std::chrono::seconds(20);
  for (int i = 0; i < 6000 && !future.election && world.nextEvent().value_or(end) < end; ++i) {
    world.step(future);
  }
  return future;
}

using Counts = std::map<std::string_view, std::uint64_t>;  // predictions by kind

class Judge {
 public:
  Judge(const Run& run, Counts& counts) : run_(run), counts_(counts) {}

  void judge(const std::string& sentence) {
    if (is("elapses", sentence)) {
      EXPECT_TRUE(names(sentence, "that of ", future().timeout, ", elapses at ")) << sentence;
    }
    if (is("becomes leader", sentence)) {
      EXPECT_TRUE(names(sentence, ", ", future().election, " becomes leader at ")) << sentence;
    }
    if (is(" cannot win", sentence)) {
      EXPECT_FALSE(winsWithItsLog(sentence)) << sentence;
    }
  }

 private:
  bool is(std::string_view kind, const std::string& sentence) {
    if (sentence.contains(kind)) ++counts_[kind];
    return sentence.contains(kind);
  }
  const Future& future() {
    if (!future_) future_ = futureOf(run_.world());
    return *future_;
  }
  bool names(const std::string& sentence, const std::string& before,
             const std::optional<Future::Event>& event, const std::string& between) const {
    return event && sentence.contains(before + run_.names().of(event->server) + between +
                                      trace::text(event->time));
  }
  bool winsWithItsLog(const std::string& sentence) {
    const std::optional<Future::Event>& won = future().election;
    if (!won || !sentence.starts_with(run_.names().of(won->server) + " ")) return false;
    const Server& now = run_.world().server(won->server);
    const std::uint64_t noops = now.settings.beyond.noopAtElection ? 1 : 0;
    return won->log.lastIndex() == now.log.lastIndex() + noops &&
           won->log.matches(now.log.lastIndex(), now.log.lastTerm());
  }

  const Run& run_;
  Counts& counts_;
  std::optional<Future> future_;
};

void askAndJudge(const Run& run, Counts& counts) {
  std::vector<Condition::What> questions = {LeaderExists{}};
  for (const ServerId id : ServerSet::firstServers(run.world().size())) {
    questions.emplace_back(HasRole{.who = {.targets = {serverAlone(id)}}});
  }
  Judge judge(run, counts);
  for (const Condition::What& what : questions) {
    const Explanation is = run.why({.at = {}, .text = {}, .what = what});
    for (const std::string& sentence : is.answer) judge.judge(sentence);
  }
}

std::vector<std::filesystem::path> shipped() {
  std::vector<std::filesystem::path> out;
  for (const auto& entry :
       std::filesystem::recursive_directory_iterator(RAFTLAB_SOURCE_DIR "/scenarios")) {
    if (entry.path().extension() == ".yaml") out.push_back(entry.path());
  }
  std::ranges::sort(out);
  return out;
}

// Most predictions are made while there is no leader, so it asks more often then.
void askThroughout(const Scenario& scenario, std::uint64_t seed, Counts& counts) {
  Run run(scenario, {.seed = seed});
  Random random{.seed = seed};
  for (int i = 0; i < 600 && !run.done() && !testing::Test::HasFailure(); ++i) {
    run.advance();
    if (random.below(run.world().leader() ? 200 : 6) != 0) continue;
    SCOPED_TRACE("at " + trace::text(run.world().now()));
    askAndJudge(run, counts);
  }
}

TEST(WhyPredicts, WhatTheUndisturbedRunThenDoes) {
  Counts counts;
  for (const std::filesystem::path& path : shipped()) {
    std::ifstream in(path);
    const Scenario scenario = read({std::istreambuf_iterator<char>(in), {}});
    for (std::uint64_t seed = 1; seed <= scaled(3); ++seed) {
      SCOPED_TRACE(path.string() + ", seed " + std::to_string(seed));
      askThroughout(scenario, seed, counts);
    }
  }
  EXPECT_GT(counts["elapses"], 100U);
  EXPECT_GT(counts["becomes leader"], 100U);
  EXPECT_GT(counts[" cannot win"], 10U);
}

}  // namespace
}  // namespace raft::scenario::predictions_test
