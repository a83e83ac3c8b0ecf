// A bare `why`, `why A`, and questions about a state: each goes back to the fault behind it.
#include <string>

#include <gmock/gmock.h>

#include "scenario/run/questions_test_support.h"

namespace raft::scenario::situation_test {
namespace {

using namespace questions_test_support;
using testing::AllOf;
using testing::Not;

// A leads term 1 from 14 ms on, and commits SetX=1. The steps follow at 100 ms or later.
std::string answerAfter(const std::string& steps, const std::string& question) {
  return answerTo(question, read("servers: 3\nfirst election timeout: {A: 10 ms}\nno-op: off\n"
                                 "network: 2 ms\nsteps:\n  - {at: 20 ms, propose: SetX=1}\n" +
                                 steps + "until: 2 s\n"));
}

const std::string cutOff = "  - {at: 100 ms, partition: [[A], [B, C]], propose: SetX=2}\n";

TEST(Situation, AnEntryOfALeaderThatIsCutOffGoesBackToThePartition) {
  for (const char* question : {"why", "why A", "why isn't my command committed?", "why SetX=2",
                               "why is the commit index 1?", "why is X still 1?"}) {
    EXPECT_THAT(answerAfter(cutOff, question),
                AllOf(HasSubstr("At 100 ms, the network is partitioned"),
                      HasSubstr("(SetX=2) is on A, 1 of 3")))
        << question;
  }
}

TEST(Situation, ARowHasEachCell) {
  const std::string answer = answerAfter(cutOff, "why A");
  for (const char* cell : {"role", "term", "vote", "log", "commit index"})
    EXPECT_THAT(answer, HasSubstr(std::string("A's ") + cell + ": "));
}

TEST(Situation, AFaultThatIsOverStillExplainsALoss) {
  const std::string steps =
      cutOff + "  - {at: 700 ms, propose: SetX=3}\n  - {at: 800 ms, heal: all}\n";
  for (const char* question : {"why", "why is SetX=2 gone?", "why A"}) {
    EXPECT_THAT(answerAfter(steps, question),
                AllOf(HasSubstr("gives way to 2^2 (SetX=3)"), HasSubstr("is partitioned")))
        << question;
  }
  EXPECT_THAT(answerAfter(steps + "  - {at: 1 s, propose: SetX=4}\n", "why"),
              Not(HasSubstr("SetX=2")));
}

TEST(Situation, AnEntryOnAllServersIsNotCommittedBeforeALeaderHasCountedThem) {
  const std::string steps = "  - {at: 100 ms, propose: SetX=2}\n  - {at: 100 ms, crash: A}\n";
  for (const char* question : {"why", "why isn't SetX=2 committed?"}) {
    EXPECT_THAT(answerAfter(steps, question),
                AllOf(HasSubstr("A crashed at 100 ms, before it heard that a majority had 2^1"),
                      HasSubstr("§5.4.2")));
  }
}

TEST(Situation, ARestartExplainsACommitIndexOfZero) {
  const std::string steps = "  - {at: 100 ms, crash: all}\n  - {at: 200 ms, restart: all}\n";
  EXPECT_THAT(answerAfter(steps, "why is the commit index 0?"),
              HasSubstr("restarted at 200 ms with commit index 0"));
}

TEST(Situation, ACommandThatCannotWinIsLostBeforeItIsDeleted) {
  EXPECT_THAT(answerAfter(cutOff + "  - {at: 700 ms, propose: SetX=3}\n", "why was SetX=2 lost?"),
              HasSubstr("can never be committed"));
}

TEST(Situation, AMissedElectionExplainsAMissingVote) {
  EXPECT_THAT(
      answerAfter("  - {at: 100 ms, crash: A}\n  - {at: 1 s, restart: A}\n", "why did A not vote?"),
      AllOf(HasSubstr("A has not voted in term 2"), HasSubstr("A crashes")));
}

TEST(Situation, ASplitVoteExplainsATerm) {
  const std::string steps = "  - {at: 100 ms, crash: A}\n  - {at: 100 ms, time out: [B, C]}\n";
  EXPECT_THAT(answerAfter(steps, "why is the term 3?"),
              AllOf(HasSubstr("In term 2, the vote was split: B and C"), HasSubstr("A crashes")));
  EXPECT_THAT(answerAfter("", "why"), Not(HasSubstr("split")));
}

TEST(Situation, ACommitIndexDoesNotCoverAnEntryOfAnotherTerm) {
  const Scenario scenario = shipped("disks/lost-disk");
  for (const char* question :
       {"why", "why A", "why SetX=1", "Is SetX=1 applied on C?", "Is entry 2 committed?",
        "Is entry 2 of term 2 committed?", "Does a majority have entry 2 of term 2?"}) {
    EXPECT_THAT(answerTo(question, scenario),
                AllOf(HasSubstr("B and C have committed 2^2 in place of the committed 2^1"),
                      Not(HasSubstr("C know it")), Not(HasSubstr("can never be"))))
        << question;
  }
  expectAnswers("disks/lost-disk",
                {{"Is SetX=1 applied on C?", "", "C leads term 2 and lacks it", 301},
                 {"Is entry 2 of term 2 committed?", "", "violates Leader Completeness", 301}});
}

}  // namespace
}  // namespace raft::scenario::situation_test
