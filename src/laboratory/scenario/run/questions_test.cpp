// Questions in English, and the first sentence of their answers: the decisive cause.
#include <string>
#include <utility>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "scenario/language/parse.h"
#include "scenario/language/words.h"
#include "scenario/run/run_test_support.h"

namespace raft::scenario::questions_test {
namespace {

using testing::Contains;
using testing::HasSubstr;
using testing::StartsWith;

const std::string cluster = three + "steps:\n  - at: 30 ms\n    propose: [SetX=1, put y 2]\n";

std::string meaningOf(const std::string& question) {
  const Parsed<Condition> condition = parseKnownQuestion(question, castOf(read(cluster)));
  return condition.value ? condition.value->text : condition.wrong;
}

Explanation ask(const std::string& text, const char* at, const std::string& question) {
  const Scenario scenario = read(text);
  const Parsed<Condition> condition = parseQuestion(question, castOf(scenario));
  if (!condition.value) return {.holds = false, .answer = {condition.wrong}};
  scenario::Run run(scenario, {.until = Time(0) + parseDuration(at).value.value_or(Duration(0))});
  run.finish();
  return run.why(*condition.value);
}

TEST(WhyQuestion, IsReadAsItsCondition) {
  const std::pair<const char*, const char*> cases[] = {
      {"Why is entry 2 not committed?", "entry 2 is not committed"},
      {"Why is entry 2 of term 1 committed?", "entry 2 of term 1 is committed"},
      {"why is entry 2 not yet committed on B", "entry 2 is not committed on B"},
      {"why is there no leader", "there is no leader"},
      {"Why isn't there a leader?", "there is no leader"},
      {"why no leader?", "there is no leader"},
      {"Who leads?", "there is a leader"},
      {"WHY is A not leader?", "A is not leader"},
      {"why isn’t B the leader", "B is not leader"},
      {"why B is not leader", "B is not leader"},
      {"Why does A lead?", "A is leader"},
      {"Why does A still think that it is the leader?", "A is leader"},
      {"Why can't C become leader?", "C is not leader"},
      {"Is SetX=1 committed?", "SetX=1 is committed"},
      {"Has put y 2 been applied on B?", "put y 2 is applied on B"},
      {"Is y 2 on A?", "y is 2 on A"},
      {"Is SetX=1 on a majority?", "a majority has SetX=1"},
      {"Does a majority have entry 1?", "a majority has entry 1"},
      {"why doesn't C have SetX=1", "C has no SetX=1"},
      {"why has B voted for A", "B has voted for A"},
      {"Why has B not voted for A?", "B has not voted for A"},
      {"Why do the logs differ?", "the logs do not agree"},
      {"Do the logs differ?", "the logs do not agree"},
      {"Are all in the same term?", "all are in the same term"},
      {"Why does the read wait?", "the read is not answered"},
      {"Why does no server know that entry 2 is committed?", "entry 2 is committed on nobody"},
      {"Why is the membership change not complete?", "the membership change is not complete"},
      {"A is leader?", "A is leader"}};
  for (const auto& [question, condition] : cases)
    EXPECT_EQ(meaningOf(question), condition) << question;
}

TEST(WhyQuestion, ThatCannotBeReadGetsAHint) {
  for (const char* question : {"Why is the sky blue?", "Why has A exploded?", "Why?", "why",
                               "How does Raft work?", "Is"}) {
    EXPECT_THAT(meaningOf(question), HasSubstr("such as 'Why is there no leader?'")) << question;
  }
  EXPECT_THAT(meaningOf("Why is Zed not leader?"), StartsWith("there is no server 'Zed'"));
  EXPECT_THAT(meaningOf("Why is A not leeder?"), HasSubstr("did you mean 'A is not leader'?"));
}

TEST(WhyQuestion, AServerMayHaveTheNameOfAVerb) {
  EXPECT_TRUE(ask("servers: [Will, Do]\n", "1 ms", "Will is follower").holds);
}

TEST(WhyQuestion, AStepMayAskOne) {
  EXPECT_EQ(read("steps:\n  - why: Why is A not leader?\n").steps[0].actions[0].what,
            read("steps:\n  - why: A is not leader\n").steps[0].actions[0].what);
}

TEST(WhyQuestion, TheVerdictSaysWhatIsSoWhateverTheQuestionAssumes) {
  for (const char* question : {"Why is entry 1 not committed?", "Is entry 1 committed?"}) {
    EXPECT_EQ(ask(cluster, "31 ms", question).verdict, "entry 1 is not committed");
    EXPECT_EQ(ask(cluster, "40 ms", question).verdict, "entry 1 is committed");
  }
  EXPECT_EQ(ask(cluster, "40 ms", "Why is there no leader?").verdict, "there is a leader");
  EXPECT_EQ(ask(cluster, "40 ms", "Are A and B leaders?").verdict,
            "\"A and B are leaders\" does not hold");
}

TEST(WhyFirst, TheVotesAreSplit) {
  const std::string text = "servers: 5\nsteps:\n  - at: 9 ms\n    time out: [A, B, C, D]\n";
  EXPECT_THAT(ask(text, "20 ms", "Why is there no leader?").answer[0],
              StartsWith("No leader yet: the votes of term 1 are split: A for A, B for B"));
}

TEST(WhyFirst, TheCandidateWasRefusedForItsLog) {
  const std::string text = three + R"(steps:
  - when: A is leader
    partition: [[A, B], [C]]
    propose: SetX=1
  - at: 100 ms
    crash: A
    heal: all
    time out: C
)";
  EXPECT_EQ(
      ask(text, "120 ms", "Why is C not leader?").answer[0],
      "C cannot win an election with its present log: B has refused to vote for it. B's log is "
      "more up-to-date, ending in 1^1; C's is empty (§5.4.1).");
}

TEST(WhyFirst, NoServerMayLead) {
  EXPECT_EQ(ask("can lead: off\n", "1 s", "Why is there no leader?").answer[0],
            "No leader: no voter may lead, because `can lead` is off for A, B and C.");
  const std::string one = "can lead: {A: on, others: off}\nsteps:\n  - crash: A\n";
  EXPECT_THAT(ask(one, "1 s", "Why is there no leader?").answer,
              testing::ElementsAre("No leader: no server that may lead reaches a majority (§5.2).",
                                   "B and C are set not to lead.", "A is down."));
}

TEST(WhyFirst, TheLeaderIsDown) {
  const std::string text = three + "steps:\n  - at: 100 ms\n    crash: A\n";
  const explain::Answer answer = ask(text, "110 ms", "Why is B not leader?").answer;
  EXPECT_EQ(answer[0], "No leader: A, the leader of term 1, is down.");
  EXPECT_THAT(answer, Contains("B follows A, the leader of term 1, which is down (§5.2)."));
}

TEST(WhyFirst, AReadWaitsForASlowStateMachine) {
  const std::string text =
      "state machine: {apply: 200 ms}\n" + cluster + "  - at: 100 ms\n    read: y\n";
  EXPECT_THAT(ask(text, "101 ms", "Why does the read wait?").answer[0], HasSubstr("heartbeats"));
  EXPECT_THAT(ask(text, "300 ms", "Why does the read wait?").answer[0],
              StartsWith("A's state machine is slow: it has finished 1 of 2 committed entries"));
}

TEST(WhyFirst, AnotherEntryIsCommittedInItsPlace) {
  const std::string text = three + R"(steps:
  - when: A is leader
    partition: [[A], [B, C]]
    propose: SetX=1
  - when: B or C is leader
    propose: SetX=2
)";
  EXPECT_EQ(ask(text, "2 s", "Why is entry 1 of term 1 not committed?").answer[0].substr(0, 46),
            "Entry 1^1 (SetX=1) can never be committed: 1^2");
}

}  // namespace
}  // namespace raft::scenario::questions_test
