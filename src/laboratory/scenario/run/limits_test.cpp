// Runs that pass a limit, and runs that only begin as if they would.
#include <string>

#include <gtest/gtest.h>

#include "scenario/run/run_test_support.h"

namespace raft::scenario::limits_test {
namespace {

// A proposal of 100 kB each millisecond.
const std::string heavy = three +
                          "steps:\n  - when: A is leader\n  - every: 1 ms\n    propose: put x " +
                          std::string(100'000, 'v') + "\n";
const RunOptions small = {.limits = {.memory = 100'000'000}};

TEST(Limits, ARunStopsAtItsLimitOfEvents) {
  const Result result = play("until: 1 min\n", {.limits = {.events = 100}});
  EXPECT_TRUE(result.tooLarge.starts_with("the run needs more events, and the limit is 100:"));
  EXPECT_EQ(result.events, 101u);
  EXPECT_FALSE(result.passed());
}

TEST(Limits, RepetitionsCountAsEvents) {
  const Result result =
      play("steps: [{every: 1 us, note: again}]\nuntil: 1 ms\n", {.limits = {.events = 100}});
  EXPECT_EQ(result.end, Time(101));
}

TEST(Limits, MessagesCountWhileTheyWait) {
  const std::string busy = three + "heartbeat interval: 100 us\nuntil: 300 ms\n";
  const RunOptions tiny = {.limits = {.memory = 50'000}};
  EXPECT_EQ(play(busy, tiny).tooLarge, "");
  EXPECT_TRUE(
      play(busy + "steps: [{at: 20 ms, pause: B}]\n", tiny).tooLarge.contains("more memory"));
}

TEST(Limits, AValueThatGrowsCountsEachTime) {
  const auto tooLarge = [](const std::string& verb) {
    return play(three + "clients: [{commands: [" + verb + " x " + std::string(1000, 'v') +
                    "], requests: 100}]\nuntil: 2 s\n",
                {.limits = {.memory = 50'000}})
        .tooLarge;
  };
  EXPECT_EQ(tooLarge("put"), "");
  EXPECT_NE(tooLarge("append"), "");
}

TEST(Limits, ARunStopsLongBeforeALimitThatItsPaceWouldPass) {
  const Result result = play(heavy + "until: 10 s\n", small);
  EXPECT_TRUE(result.tooLarge.starts_with("at this pace the run needs about ")) << result.tooLarge;
  EXPECT_TRUE(result.tooLarge.contains("of memory by 10 s, and the limit is 100 MB"));
  EXPECT_LT(result.end, std::chrono::milliseconds(300));
}

TEST(Limits, APaceHoldsOnlyUpToTheNextStep) {
  EXPECT_EQ(play(heavy + "  - {at: 300 ms, crash: all}\nuntil: 10 s\n", small).tooLarge, "");
}

TEST(Limits, APaceHoldsOnlyUpToAClientsLastRequest) {
  const std::string client = "clients: [{session: on, requests: 300, commands: [put x " +
                             std::string(100'000, 'v') + "]}]\nuntil: 30 s\n";
  EXPECT_EQ(play(three + client, small).tooLarge, "");
}

}  // namespace
}  // namespace raft::scenario::limits_test
