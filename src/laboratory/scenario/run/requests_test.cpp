// Changes of members and transfers: what became of them can be waited for and expected.
#include <gtest/gtest.h>

#include "scenario/run/run.h"
#include "scenario/yaml.h"
#include "trace/fact_list_test_support.h"
#include "trace/sentence.h"

namespace raft::scenario::requests_test {
namespace {

std::string failuresOf(const std::string& steps) {
  const Read read = readYaml(R"(
servers: [A, B, C, D]
members: [A, B, C]
first election timeout: {A: 10 ms}
network: 2 ms
steps:
)" + steps);
  std::string out;
  for (const Mistake& mistake : read.mistakes) out += mistake.message + "\n";
  if (!read.scenario) return out;
  scenario::Run run(*read.scenario);
  run.finish();
  for (const Failure& failure : run.result().failures) {
    out += failure.expected + " | " + failure.instead + "\n";
  }
  return out;
}

TEST(Requests, ARefusedChangeCanBeWaitedFor) {
  EXPECT_EQ(failuresOf(R"(
  - when: A is leader
    members: {add: D}
  - when: the membership change is refused
    within: 1 ms
    expect: the membership change is not complete
  - when: an entry commits
    members: {add: D}
    expect: [the membership change is in progress, a membership change is in progress]
  - when: the membership change is complete
    expect: D is a voter
)"),
            "");
}

// Files from before December 2026 have these words.
TEST(Requests, OlderWordsMeanTheSame) {
  EXPECT_EQ(failuresOf(R"(
  - when: an entry commits
    members: {add: D}
    expect: [the change of members is under way, a change of members is under way]
  - when: no change of members is under way
    transfer: D
    expect: [A hands over to D, the transfer is not given up]
)"),
            "");
}

TEST(Requests, ATransferIsCompleteOrAborted) {
  EXPECT_EQ(failuresOf(R"(
  - when: A is leader
    transfer: D
    expect: the transfer is refused
  - when: an entry commits
    crash: B
    transfer: B
  - when: the transfer is aborted
    within: 1 s
    transfer: C
  - when: the transfer is complete
    within: 1 s
    expect: C is leader
)"),
            "");
}

TEST(Requests, AreToldAsTheyAre) {
  EXPECT_EQ(failuresOf(R"(
  - at: 5 ms
    expect: the transfer is complete
  - when: A is leader
    members: {add: D}
    expect: the membership change is lost
)"),
            "the transfer is complete | no transfer was requested\nthe membership change is lost | "
            "the membership change is refused\n");
  EXPECT_EQ(failuresOf("  - when: the transfer is refusd"),
            "the transfer is never 'refusd'; did you mean 'refused'?\n");
}

// A question expects nothing.
TEST(Requests, AQuestionOfAStepIsAnsweredInTheStory) {
  const Read read = readYaml(R"(
first election timeout: {A: 10 ms}
network: 2 ms
steps:
  - at: 100 ms
    why: [there is a leader, entry 2 is committed]
)");
  ASSERT_TRUE(read.scenario);
  scenario::Run run(*read.scenario);
  trace::FactList facts;
  trace::Narrator narrator(facts, run.names());
  run.finish(&narrator);
  EXPECT_EQ(run.result().expectations, 0u);
  std::vector<std::string> answers;
  for (const trace::Fact& fact : facts.facts) {
    if (fact.is<trace::WhyAsked>()) answers.push_back(trace::sentence(fact, run.names()));
  }
  EXPECT_EQ(answers,
            (std::vector<std::string>{
                "Why \"there is a leader\" holds: A leads term 1: a majority voted for it (§5.2). "
                "A, B and C still know that",
                "Why \"entry 2 is committed\" does not hold: There is no entry at index 2: leader "
                "A's log ends in 1^1"}));
}

}  // namespace
}  // namespace raft::scenario::requests_test
