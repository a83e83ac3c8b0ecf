// Steps and actions: that they do what they say, at their time, and what happens if they cannot.
#include <gtest/gtest.h>

#include "scenario/run/run_test_support.h"
#include "trace/fact_list_test_support.h"
#include "trace/json.h"

namespace raft::scenario::run_test {
namespace {

std::string jsonOf(const std::string& text, std::uint64_t seed) {
  const Scenario scenario = read(text);
  scenario::Run run(scenario, {.seed = seed});
  std::string out;
  trace::JsonLines json(run.names(), out);
  trace::Narrator narrator(json, run.names());
  run.finish(&narrator);
  return out;
}

TEST(ScenarioRun, CrashLosesWhatIsNotDurableAndRestartBringsItBack) {
  expectHolds(three + R"(
disk latency: {C: 20 ms}
steps:
  - at: 100 ms
    propose: SetX=1
  - at: 103 ms
    expect: C has SetX=1
    crash: C
  - at: 110 ms
    expect: C is down
    restart: C
  - at: 111 ms
    expect: C has no SetX=1
)");
}

TEST(ScenarioRun, PauseLosesNothing) {
  expectHolds(three + R"(
steps:
  - at: 50 ms
    pause: A
  - when: B or C is leader
    within: 2 s
    expect: A is leader in term 1
    resume: A
  - when: A is follower
    within: 200 ms
)");
}

TEST(ScenarioRun, APartitionKeepsGroupsApartAndHealingEndsIt) {
  expectHolds(three + R"(
steps:
  - at: 50 ms
    partition: [[A]]
    propose: SetX=1
    never: an entry commits
    for: 100 ms
  - at: 150 ms
    expect: B and C have no SetX=1
    heal: all
  - when: SetX=1 is applied everywhere
    within: 2 s
)");
}

TEST(ScenarioRun, ABridgeSeesBothSides) {
  expectHolds(three + R"(
steps:
  - at: 50 ms
    partition: {groups: [[A], [B]], bridge: C}
    propose: SetX=1
  - at: 60 ms
    expect: [C has SetX=1, B has no SetX=1, SetX=1 is committed]
)");
}

TEST(ScenarioRun, ACutIsOfOneDirectionAndIsMended) {
  expectHolds(three + R"(
steps:
  - at: 50 ms
    cut: B -> A
    propose: SetX=1
  - at: 60 ms
    expect: B has SetX=1
  - at: 70 ms
    cut: A <-> C
    propose: SetX=2
  - at: 80 ms
    expect: SetX=2 is not committed
    mend: [B -> A]
  - when: SetX=2 is committed
    within: 200 ms
)");
}

TEST(ScenarioRun, TheNetworkIsChangedByTheStepAndByTheLink) {
  expectHolds(three + R"(
steps:
  - at: 50 ms
    network: {latency: 10 ms, links: {A -> C: 30 ms}}
    propose: SetX=1
  - at: 60 ms
    expect: {happens: B appends SetX=1}
  - at: 70 ms
    expect: {happens: A commits SetX=1}
  - at: 80 ms
    expect: {happens: C appends SetX=1}
)");
}

TEST(ScenarioRun, ACommandGoesToWhomItIsSentEvenIfHeDoesNotLead) {
  expectHolds(three + R"(
steps:
  - at: 50 ms
    propose: {command: SetX=1, to: B}
  - at: 60 ms
    expect: nobody has SetX=1
    propose: [SetX=2, SetX=3]
expect: {applied: [SetX=2, SetX=3]}
)");
}

TEST(ScenarioRun, NamesGivenByStepsMeanWhomTheyMeantThen) {
  expectHolds(three + R"(
steps:
  - at: 50 ms
    crash: leader
    as: old
  - when: there is a new leader
    name: {new: leader}
    expect: [old is down, A is down, B or C is leader]
  - after: 50 ms
    restart: old
    crash: new
  - after: 10 ms
    expect: [A is up, new is down]
)");
}

TEST(ScenarioRun, KeysStandInAnyOrderEvenIfTheySpeakOfNames) {
  expectHolds(three + R"(
never: third is leader
always: third is follower
expect: first is leader
steps:
  - at: 50 ms
    name: {first: leader}
  - at: 50 ms
    name: {third: C}
)");
}

TEST(ScenarioRun, ACommandThatIsANumberStandsInQuotesWhereATermCouldStand) {
  expectHolds(three + R"(
steps:
  - at: 50 ms
    propose: "7"
expect:
  - applied: ["7"]
  - committed: {all: [1 7]}
  - log: [1 7]
)");
}

TEST(ScenarioRun, AllMeansThoseToWhomItCanBeDone) {
  expectHolds(three + R"(
steps:
  - at: 50 ms
    crash: B
  - at: 60 ms
    crash: all
    expect: {down: all}
  - at: 70 ms
    restart: all
    expect: {up: all}
)");
}

TEST(ScenarioRun, AFollowerIsDrawnBySeed) {
  const std::string text = three + "steps:\n  - at: 50 ms\n    crash: a follower\n";
  std::string crashed;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    const Scenario scenario = read(text);
    scenario::Run run(scenario, {.seed = seed});
    run.finish();
    EXPECT_TRUE(run.world().isUp(1));
    EXPECT_NE(run.world().isUp(2), run.world().isUp(3));
    crashed += run.world().isUp(2) ? 'C' : 'B';
  }
  EXPECT_NE(crashed.find('B'), crashed.npos);
  EXPECT_NE(crashed.find('C'), crashed.npos);
}

TEST(ScenarioRun, WhatCannotBeDoneEndsTheRunAsAFailure) {
  const std::pair<const char*, const char*> cases[] = {
      {"crash: leader", "there is no leader now"},
      {"propose: SetX=1", "there is no leader now"},
      {"crash: a candidate", "there is no candidate now"},
      {"crash: [A, B, C, a follower]", "there is no other follower now"},
      {"note: x\n  - when: there is a leader\n    cut: leader -> leader",
       "expected two different servers"},
      {"pause: followers\n  - after: 1 ms\n    pause: B", "B is paused"},
      {"partition: [[A, a follower], [B, C]]", " is in two groups"},
      {"resume: all", "no server is in the right state for it"},
      {"name: {x: A}\n    crash: A\n    propose: {command: SetX=1, to: x}",
       "A is down: it accepts no command"},
      {"name: {x: A}\n    pause: x\n    propose: {command: SetX=1, to: A}",
       "A is paused: it accepts no command"},
      {"name: {x: A}\n    mend: x -> B", "x -> B is not cut"},
      {"name: {x: A}\n    cut: x -> B\n  - after: 1 ms\n    cut: x -> B", "x -> B is cut already"},
      {"name: {x: A}\n    cut: x -> B\n  - after: 1 ms\n    mend: x -> B\n    heal: all",
       "no link is cut"},
      {"name: {x: followers}\n    cut: x -> others", "there are no others"},
      {"disk: {A: works}", "the disk of A works"},
      {"disk: {all: works}", "all disks work"},
  };
  for (const auto& [action, why] : cases) {
    const Result result = play("steps:\n  - at: 1 ms\n    " + std::string(action) +
                               "\n  - after: 1 ms\n    note: never said\n");
    ASSERT_EQ(result.failures.size(), 1u) << action;
    EXPECT_NE(result.failures[0].instead.find(why), std::string::npos)
        << action << ": " << result.failures[0].instead;
    EXPECT_GE(result.stepsLeft, 1u);
  }
}

TEST(ScenarioRun, WhatIsRemovedIsKnownByItsCommandAndItsTerm) {
  const std::string text = three + R"(
steps:
  - at: 50 ms
    partition: [[A]]
    propose: SetX=1
  - after: 1 ms
    propose: SetX=2
  - when: B or C is leader
    propose: SetX=3
  - after: 100 ms
    heal: all
  - when: A removes anything
    within: 100 ms
    expect: [)";
  expectHolds(text +
              "A removes SetX=1, A removes SetX=2, A removes entry 2 of term 1, "
              "A removes entry 1, A appends SetX=3]");
  for (const char* other : {"SetX=3", "entry 3", "entry 1 of term 2", "no-op"}) {
    EXPECT_EQ(play(text + "A removes " + other + "]").failures.size(), 1u) << other;
  }
}

TEST(ScenarioRun, ACopyGoesOnLikeTheOriginal) {
  const Scenario scenario = read(three + "clients: 2\nuntil: 500 ms\n");
  scenario::Run run(scenario);
  for (int i = 0; i < 200; ++i) run.advance();
  scenario::Run copy = run;
  run.finish();
  copy.finish();
  EXPECT_EQ(run.world(), copy.world());
  EXPECT_EQ(run.result(), copy.result());
}

TEST(ScenarioRun, OneSeedGivesOneRunToTheByteAndAnotherSeedAnother) {
  const std::string text = "clients: 2\nnetwork: {loss: 20 %, duplicates: 10 %}\nuntil: 2 s\n";
  EXPECT_EQ(jsonOf(text, 1), jsonOf(text, 1));
  EXPECT_NE(jsonOf(text, 1), jsonOf(text, 2));
}

TEST(ScenarioRun, BeingWatchedChangesNothing) {
  const Scenario scenario = read("clients: 2\nuntil: 2 s\n");
  scenario::Run alone(scenario);
  alone.finish();
  scenario::Run watched(scenario);
  trace::FactList facts;
  trace::Narrator narrator(facts, watched.names());
  watched.finish(&narrator);
  EXPECT_EQ(alone.world(), watched.world());
  EXPECT_FALSE(facts.facts.empty());
}

}  // namespace
}  // namespace raft::scenario::run_test
