// Steps at drawn times.
#include <set>

#include <gtest/gtest.h>

#include "scenario/run/run_test_support.h"

namespace raft::scenario::step_times_test {
namespace {

using std::chrono::milliseconds;

// Without `until`, a run ends a second after its last step.
Time lastStep(const std::string& text, std::uint64_t seed) {
  const Result result = play(text, {.seed = seed});
  EXPECT_EQ(failuresOf(result), "") << text;
  return result.end - untilAfterLastStep;
}

TEST(StepTimes, TheSeedDrawsATimeFromItsRange) {
  const std::string text = three + "steps: [{at: 100..110 ms, crash: A}, {after: 5..15 ms, ";
  std::set<Time> all;
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    const Time time = lastStep(text + "restart: A}]", seed);
    EXPECT_GE(time, milliseconds(105));
    EXPECT_LE(time, milliseconds(125));
    EXPECT_EQ(time, lastStep(text + "restart: A}, {note: x}]", seed));
    all.insert(time);
  }
  EXPECT_GT(all.size(), 45u);
}

TEST(StepTimes, StepsWithOverlappingRangesKeepTheirOrder) {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    lastStep(three + "steps: [{at: 10..50 ms, crash: A}, {at: 0..50 ms, restart: A}]", seed);
  }
}

TEST(StepTimes, AStepDoesNotWaitBeyondItsRange) {
  EXPECT_EQ(failuresOf(play(three + "steps: [{when: A is leader}, {at: 5..10 ms, crash: A}]")),
            "this step is at 5..10 ms | the previous step was done at 14 ms\n");
}

// A new leader is elected, so for a moment there are two.
TEST(StepTimes, AConditionMustHoldWithoutABreak) {
  const std::string text = three +
                           "steps: [{at: 20 ms, cut: A -> others}, {when: there is one leader, "
                           "for: 300 ms, note: x}]";
  const Time broken = lastStep(text, 1);
  EXPECT_GT(broken, milliseconds(470));
  EXPECT_LT(broken, milliseconds(700));
  EXPECT_EQ(lastStep(three + "steps: [{when: there is one leader, for: 300 ms, note: x}]", 1),
            milliseconds(314));
}

TEST(StepTimes, AConditionThatHoldsTooShortlyIsAFailure) {
  EXPECT_EQ(failuresOf(play(three + "until: 200 ms\n"
                                    "steps: [{when: A is leader, for: 300 ms, note: x}]")),
            "A is leader for 300 ms | it holds since 14 ms\n");
  EXPECT_EQ(
      failuresOf(play(three + "steps: [{when: B is leader, for: 1 s, within: 1 s}]")).substr(0, 33),
      "B is leader within 1 s, and then ");
}

// The remarks of the story, each with its time.
struct Remarks final : trace::FactSink {
  void told(const trace::Fact& fact) override {
    const auto* said = fact.what.as<trace::Said>();
    if (said) text += durationText(fact.time) + " " + said->text + "\n";
  }
  std::string text = {};
};

std::string remarksOf(const std::string& text) {
  const Scenario scenario = read(text);
  scenario::Run run(scenario);
  Remarks out;
  trace::Narrator narrator(out, run.names());
  run.finish(&narrator);
  EXPECT_EQ(failuresOf(run.result()), "") << text;
  return out.text;
}

TEST(RepeatedSteps, HappenBesideTheOthersUntilTheRunEnds) {
  EXPECT_EQ(remarksOf(three + R"(
until: 100 ms
steps:
  - at: 10 ms
  - every: 30 ms
    note: again
  - after: 45 ms
    note: once
)"),
            "40 ms again\n55 ms once\n70 ms again\n100 ms again\n");
}

TEST(RepeatedSteps, HappenEachTimeWhenTheirConditionsBeginToHold) {
  EXPECT_EQ(remarksOf(three + R"(
until: 200 ms
steps:
  - each time: A is down
    after: 10 ms
    restart: A
  - each time: A crashes
    note: down
  - each time: A is up
    note: up
  - every: 60 ms
    crash: A
)"),
            "60 ms down\n70 ms up\n120 ms down\n130 ms up\n180 ms down\n190 ms up\n");
}

TEST(RepeatedSteps, SkipWhatIsImpossible) {
  EXPECT_EQ(remarksOf(three + "until: 50 ms\nsteps: [{every: 20 ms, crash: A}]"),
            "40 ms Skipped 'crash: A': A is down already\n");
}

TEST(RepeatedSteps, CompareChangesWithTheRepetitionBefore) {
  const std::string text = three + R"(
until: 1 s
clients: [{interval: 10 ms}]
steps:
  - every: 200 ms
    expect: an entry commits
)";
  EXPECT_EQ(failuresOf(play(text)), "");
  EXPECT_NE(failuresOf(play(text + "  - at: 500 ms\n    partition: [[A], [B], [C]]\n")), "");
}

TEST(RepeatedSteps, ThatCauseEachOtherAtOneMomentEndTheRun) {
  const Result result = play(three + R"(
until: 1 s
steps:
  - each time: A is down
    restart: A
  - each time: A is up
    crash: A
  - at: 50 ms
    crash: A
)");
  EXPECT_EQ(failuresOf(result),
            "time passes between repeated steps | they cause each other without end: expected "
            "`after` in one of them\n");
}

}  // namespace
}  // namespace raft::scenario::step_times_test
