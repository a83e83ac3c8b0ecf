// Time: steps that come too late, watches that are over, and when a run ends.
#include <gtest/gtest.h>

#include "scenario/run/run_test_support.h"

namespace raft::scenario::run_end_test {
namespace {

TEST(ScenarioRun, AWaitThatLapsesIsAFailureWithItsTime) {
  const Result result = play(three + R"(
steps:
  - at: 100 ms
    note: waiting
  - when: B is leader
    within: 200 ms
    note: never said
)");
  ASSERT_EQ(result.failures.size(), 1u);
  EXPECT_EQ(result.failures[0].expected, "B is leader within 200 ms");
  EXPECT_EQ(result.failures[0].time, std::chrono::milliseconds(300));
  EXPECT_EQ(result.stepsLeft, 1u);
}

TEST(ScenarioRun, AStepWhoseTimeIsOverIsAFailure) {
  const Result result = play(three + R"(
steps:
  - when: A is leader
  - at: 10 ms
    note: never said
expect: A is leader
)");
  EXPECT_EQ(failuresOf(result), "this step is at 10 ms | the previous step was done at 14 ms\n");
  EXPECT_EQ(result.failures[0].at, (Position{.line = 8, .column = 5}));
  EXPECT_EQ(result.stepsLeft, 1u);
  // It may come at the very moment.
  expectHolds(three + "steps: [{when: A is leader}, {at: 14 ms, expect: A is leader}]");
}

TEST(ScenarioRun, AStepBehindTheEndIsAFailureUnlessTheRunIsCutShortFromOutside) {
  const std::string text = three + R"(
until: 100 ms
steps:
  - when: A is leader
  - after: 200 ms
    note: never said
  - after: 1 ms
    note: nor this
expect: B is leader
)";
  const Result result = play(text);
  EXPECT_EQ(failuresOf(result), "this step, at 214 ms, is reached | the run ends at 100 ms\n");
  EXPECT_EQ(result.failures[0].at.line, 9u);
  EXPECT_EQ(result.stepsLeft, 2u);
  EXPECT_TRUE(play(text, {.until = std::chrono::milliseconds(90)}).passed());
}

TEST(ScenarioRun, AWatchWithoutTimeToWatchIsAFailure) {
  EXPECT_EQ(failuresOf(play(three + R"(
steps:
  - when: A is leader
    never: B is leader
    until: 13 ms
)")),
            "this watch ends at 13 ms | the watch begins at 14 ms\n");
  const std::string text = three + R"(
until: 100 ms
steps:
  - when: A is leader
    never: B is leader
    for: 100 ms
)";
  EXPECT_EQ(failuresOf(play(text)),
            "at no time: B is leader, until 114 ms | the run ends at 100 ms\n");
  EXPECT_TRUE(play(text, {.until = std::chrono::milliseconds(50)}).passed());
}

TEST(ScenarioRun, AWatchFailsAtTheMomentAtWhichItIsBroken) {
  const Result result = play(three + "never: there is a leader\nuntil: 1 s\n");
  ASSERT_EQ(result.failures.size(), 1u);
  EXPECT_EQ(result.failures[0].expected, "at no time: there is a leader");
  EXPECT_EQ(result.failures[0].time, std::chrono::milliseconds(14));
  const Result always = play(three +
                             "steps:\n  - at: 20 ms\n    always: A is leader\n    for: 100 ms\n"
                             "  - at: 50 ms\n    crash: A\n");
  ASSERT_EQ(always.failures.size(), 1u);
  EXPECT_EQ(always.failures[0].expected, "at all times: A is leader");
  EXPECT_EQ(always.failures[0].time, std::chrono::milliseconds(50));
}

TEST(ScenarioRun, AWatchThatIsOverMindsNothing) {
  expectHolds(three + R"(
steps:
  - at: 20 ms
    always: A is leader
    until: 50 ms
  - at: 50 ms
    crash: A
)");
}

TEST(ScenarioRun, WithoutAnEndItEndsASecondAfterTheLastStep) {
  EXPECT_EQ(play(three).end, std::chrono::seconds(1));
  EXPECT_EQ(play(three + "steps: [{at: 200 ms, note: x}]").end, std::chrono::milliseconds(1200));
  EXPECT_EQ(play(three + "steps: [{at: 200 ms, never: B is leader, for: 3 s}]").end,
            std::chrono::milliseconds(4200));
  EXPECT_EQ(play(three + "until: 70 ms").end, std::chrono::milliseconds(70));
  EXPECT_EQ(play(three, {.until = std::chrono::milliseconds(33)}).end,
            std::chrono::milliseconds(33));
}

TEST(ScenarioRun, ARunThatIsCutShortIsNotBlamedForWhatItDidNotComeTo) {
  const std::string text = three + R"(
steps:
  - when: B is leader
    note: never
expect: {leader: B}
)";
  EXPECT_FALSE(play(text).passed());
  const Result result = play(text, {.until = std::chrono::milliseconds(100)});
  EXPECT_TRUE(result.passed());
  EXPECT_EQ(result.stepsLeft, 1u);
}

}  // namespace
}  // namespace raft::scenario::run_end_test
