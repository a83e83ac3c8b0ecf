// A learner's questions: each gets its own answer, or is told that it was not understood.
#include <string>

#include <gmock/gmock.h>

#include "scenario/answers/other_questions.h"
#include "scenario/language/manual.h"
#include "scenario/run/questions_test_support.h"

namespace raft::scenario::learner_questions_test {
namespace {

using namespace questions_test_support;

void expectReadings(const std::string& prefix,
                    std::initializer_list<std::pair<const char*, const char*>> cases) {
  const Scenario scenario = shipped("challenge/3-leader-failure");
  for (const auto& [question, reading] : cases) {
    const Explanation is = explained(question, scenario);
    EXPECT_THAT(is.understood + " " + is.answer.at(0), StartsWith(prefix + reading)) << question;
  }
}

TEST(LearnerQuestion, ForAMeaningGetsTheGlossary) {
  expectReadings("From the glossary: ",
                 {{"What is a term?", "term"},
                  {"What is a heartbeat?", "heartbeat"},
                  {"What does committed mean?", "commit"},
                  {"What is the difference between nextIndex and matchIndex?", "matchIndex"},
                  {"What does a follower do?", "follower"},
                  {"what's a quorum", "majority"},
                  {"explain log matching", "LogMatching"},
                  {"Why do we need heartbeats?", "heartbeat"},
                  {"What is the purpose of the no-op?", "no-op"},
                  {"What is Raft?", "Raft"}});
}

TEST(LearnerQuestion, AboutRaftGetsTheFaq) {
  expectReadings("From the FAQ: ",
                 {{"Why are timeouts random?", "Why are election timeouts random?"},
                  {"Why is the election timeout randomized?", "Why are election timeouts random?"},
                  {"Why do we need a majority?", "Why does Raft need a majority?"},
                  {"How does leader election work?", "How is a leader elected?"},
                  {"What if the leader dies?", "What happens if the leader"},
                  {"What if a follower dies?", "What happens if a follower"},
                  {"Can there be two leaders?", "Can there be two"},
                  {"Why use an odd number of servers?", "How many failures"},
                  {"How many servers can fail?", "How many failures"},
                  {"What is a split vote?", "What is a split vote"},
                  {"Can a follower commit an entry?", "How is the log"},
                  {"How does log replication work?", "How is the log"},
                  {"Why can't a leader commit entries from previous terms?", "A majority has"},
                  {"Can committed entries be lost?", "Can a committed"}});
}

TEST(LearnerQuestion, AboutTheRunGetsTheRun) {
  expectReadings("Understood as: ",
                 {{"Who is the leader?", "Does \"there is a leader\""},
                  {"Why is there a leader?", "Does \"there is a leader\""},
                  {"why did a step down", "Why has A stepped down?"},
                  {"When did B become leader?", "Why has B become leader?"},
                  {"Why was there a split vote?", "Why"},
                  {"Why are there two leaders?", "Why were there two leaders?"},
                  {"What is A's term?", "What is the state of A"},
                  {"What is in C's log?", "What is the state of C"},
                  {"Is C behind?", "What is the state of C"},
                  {"Is SetX=10 safe?", "What is the state of SetX=10"},
                  {"why can't a leader be elected", "Does \"there is no leader"},
                  {"why hasn't a follower timed out?", "Why has no follower"},
                  {"Where is SetX=11?", "What is the state of SetX=11"},
                  {"What is the current term?", "What is the state of the cluster"},
                  {"Why is my data gone?", "What is the state of the cluster"},
                  {"When does a follower become a candidate?", "Why has a follower started"}});
}

TEST(LearnerQuestion, ThatIsNotUnderstoodGetsOnlyOffersWhichAre) {
  const Scenario scenario = shipped("challenge/3-leader-failure");
  for (const char* question :
       {"How many messages were sent?", "How long did the election take?",
        "Which server has the longest log?", "What would happen if B crashed?",
        "Is Raft better than Paxos?", "What is Paxos?", "Why is B faster than C?",
        "Will A become leader again?", "Could C have won term 2?", "Should A have stepped down?",
        "How many votes did B get?", "What is the election timeout of B?",
        "Why are two leaders dangerous for my bank?", "How often does B send heartbeats?",
        "Why does a server take a snapshot?", "Where is the log stored?",
        "Why can't a follower accept a command?", "Do followers talk to each other?",
        "Who could be elected if C had a longer log?"}) {
    const Explanation is = explained(question, scenario);
    EXPECT_FALSE(is.isAnswered) << question;
    EXPECT_THAT(is.understood, StartsWith("Not understood")) << question;
    for (const std::string& offer : is.offers)
      EXPECT_THAT(explained(offer, scenario).understood,
                  testing::AnyOf(StartsWith("Understood"), StartsWith("From")))
          << offer;
  }
}

TEST(LearnerQuestion, AnUnknownWordIsNeverIgnored) {
  const Scenario scenario = shipped("challenge/3-leader-failure");
  for (const std::string question :
       {"What is a term ?", "Why are timeouts random ?", "Who could be elected ?",
        "Why did A step down ?", "What is in C's log ?", "Why were there two leaders ?",
        "Why is B the leader ?", "How often was SetX=10 applied ?"}) {
    for (std::size_t at = question.find(' '); at != std::string::npos;
         at = question.find(' ', at + 1)) {
      const std::string changed = std::string(question).insert(at, " purple");
      EXPECT_THAT(explained(changed, scenario).understood,
                  testing::ContainsRegex("Not understood: .*'purple'"))
          << changed;
    }
  }
}

TEST(Manual, EachTermIsFoundByEachOfItsNames) {
  ASSERT_GT(glossary().size(), 100U);
  for (const Article& term : glossary()) {
    for (const std::string_view name : piecesOf(term.title, "(),")) {
      EXPECT_THAT(explainConcept(filled("What does {} mean?", name)).answer,
                  testing::Contains(StartsWith(term.title + ": ")))
          << name;
    }
  }
}

TEST(Manual, EachQuestionIsFoundAndReadsWithoutItsCode) {
  const Scenario scenario = shipped("challenge/1-basic-election");
  ASSERT_GT(faq().size(), 30U);
  for (const Article& article : faq()) {
    EXPECT_EQ(explained(article.title, scenario).understood, "From the FAQ: " + article.title);
    for (const std::string& paragraph : article.paragraphs) {
      EXPECT_THAT(paragraph, testing::EndsWith("."));
      EXPECT_EQ(paragraph.find_first_of("[]`$"), std::string::npos) << paragraph;
    }
  }
}

TEST(WhoCouldBeElected, InFigure7) {
  expectAnswers(
      "paper/figure-7",
      {{"Who could be elected, and by whose votes?", "1 ms, L, A, C and D could be",
        "D would refuse", 1},
       {"Which servers can win if D crashes?", "1 ms, L, A and C could be elected without D",
        "D is down", 1},
       {"Could F become leader?", "1 ms, F could not be", "F would vote for it, 1 of 7", 1},
       {"Would C vote for A?", "1 ms, A could not get the vote of C",
        "A, B, E and F would vote for it, 4 of 7", 1},
       {"Can A win without B?", "1 ms, A could not be", "3 of 7", 1},
       {"If the leader dies, who could win?", "14 ms, A, C and D could be", "L is down", 14}});
  expectAnswers("challenge/3-leader-failure", {{"Who can win?", "100 ms, B and C could be",
                                                "B and C are out of its reach", 100}});
}

TEST(WhoCouldBeElected, WinsIfItTimesOutFirst) {
  Scenario scenario = shipped("paper/figure-7");
  scenario.steps.clear();
  scenario.atEnd.clear();
  for (std::size_t i = 0; i < scenario.names.size(); ++i) {
    for (sim::HostSettings& host : scenario.world.hosts)
      host.firstTimeout = std::chrono::seconds(1);
    scenario.world.hosts[i].firstTimeout = std::chrono::milliseconds(10);
    scenario.until = Time(0) + std::chrono::milliseconds(1);
    const bool could = explained("Could " + scenario.names[i] + " win?", scenario).holds;
    scenario.until = Time(0) + std::chrono::milliseconds(50);
    EXPECT_EQ(explained(scenario.names[i] + " is leader", scenario).holds, could) << i;
  }
}

}  // namespace
}  // namespace raft::scenario::learner_questions_test
