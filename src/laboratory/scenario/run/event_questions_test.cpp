// Questions about events, in the words of students and of the story, on the scenarios that ship.
#include <filesystem>
#include <fstream>
#include <iterator>
#include <map>
#include <set>
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "scenario/language/event_kinds.h"
#include "scenario/language/event_words.h"
#include "scenario/language/parse.h"
#include "scenario/language/phrase.h"
#include "scenario/language/print.h"
#include "scenario/run/questions_test_support.h"
#include "trace/fact_list_test_support.h"
#include "trace/sentence.h"

namespace raft::scenario::event_questions_test {
namespace {

using namespace questions_test_support;

TEST(EventQuestion, AboutAnElection) {
  expectAnswers(
      "challenge/1-basic-election",
      {{"Why did A become a candidate?", "10 ms, A becomes a candidate", "timeout (10 ms) elapses"},
       {"Why did A win the election?", "14 ms, A becomes leader", "2 of 3, a majority"},
       {"why did C give its vote to A", "13 ms, C votes for A", "C has not voted in term 1"},
       {"Why didn't B start an election?", "366 ms, B answers", "restarts its election timeout"},
       {"Why does A keep sending heartbeats?", "364 ms, A sends heartbeats", "first was at 14 ms"},
       {"Who voted for A first?", "12 ms, B votes for A", "B has not voted"}});
  expectAnswers(
      "elections/split-vote",
      {{"Why did nobody win the election?", "152 ms, nobody has won term 1", "are split", 160},
       {"Why did nobody win term 1?", "324.833 ms, nobody has won term 1", "voted for itself"},
       {"Why did B refuse to vote for A?", "152 ms, B refuses to vote for A", "for itself", 160},
       {"Why did A go back to being a follower?", "324.833 ms, A returns", "newer term 2"},
       {"Why did A lose the election?", "324.833 ms, A has not won term 1", "voted for itself"},
       {"Why did A vote for A?", "150 ms, A becomes a candidate", "timeout (150 ms) elapses"},
       {"Why did C append a no-op?", "326.833 ms, C appends 1^2 (no-op)", "can commit"}});
}

TEST(EventQuestion, AboutACommand) {
  expectAnswers(
      "challenge/2-log-replication",
      {{"Why hasn't A committed SetX=10 yet?", "32 ms, SetX=10 is not committed", "not heard", 32},
       {"Why did A commit entry 1?", "34 ms, A commits index 1", "2 of 3, a majority"},
       {"When was SetX=10 committed?", "34 ms, A commits index 1", "2 of 3, a majority"},
       {"When did B apply SetX=10?", "66 ms, B applies 1^1 (SetX=10)", "leader A has told it"},
       {"Why did C accept entry 1?", "32 ms, C appends 1^1", "the first entry"}});
}

TEST(EventQuestion, AboutALeaderThatIsCutOff) {
  const char* const partition = "At 66 ms, the network is partitioned: A | B and C";
  const char* const replaced = "2^1 (SetX=11) gives way to 2^2 (SetX=12), which B sends";
  expectAnswers(
      "challenge/3-leader-failure",
      {{"Why did B time out?", "242.354 ms, B's election timeout", partition, 243},
       {"Why did B start an election?", "242.354 ms, B becomes a candidate", partition},
       {"Why was there a second election?", "242.354 ms, B becomes a candidate", partition},
       {"How did B become the leader?", "246.354 ms, B becomes leader", "B and C have voted"},
       {"Why did A stop being leader?", "318 ms, A steps down", "B is in the newer term 2"},
       {"Why does A step down?", "318 ms, A steps down", "B is in the newer term 2", 320},
       {"Why did A delete entry 2?", "352.354 ms, A deletes 2^1", replaced, 360},
       {"Why was SetX=11 lost?", "352.354 ms, A deletes 2^1", replaced},
       {"What happened to SetX=11?", "352.354 ms, A deletes 2^1", replaced},
       {"Why was A's entry overwritten?", "352.354 ms, A deletes 2^1", replaced},
       {"Why did B overwrite A's entry?", "352.354 ms, A deletes 2^1", replaced},
       {"Is SetX=11 committed?", "400 ms, SetX=11 is not committed", replaced, 400},
       {"Why can't A commit?", "200 ms, entry 2 of term 1 is not committed", "1 of 3", 200},
       {"Why did C reject A's AppendEntries?", "316 ms, C refuses A's", "term 1 is older"},
       {"Why was A refused by B?", "316 ms, B refuses A's", "term 1 is older"},
       {"Why does A still think it is the leader?", "260 ms, A is leader", "does not know", 260},
       {"Why didn't A vote for B?", "242.354 ms, B's RequestVote to A is lost", partition},
       {"Why did A's term change?", "318 ms, A advances from term 1 to term 2", "newer term 2"},
       {"Why didn't B get A's heartbeat?", "164 ms, A's heartbeat to B is lost", partition, 200}});
}

TEST(EventQuestion, AboutACrashAndASplitVote) {
  expectAnswers(
      "challenge/4-crash-and-split-vote",
      {{"Who did E vote for in term 2?", "202 ms, E votes for D in term 2", "has not voted"},
       {"Did B vote in term 2?", "200 ms, B becomes a candidate in term 2", "elapses"},
       {"Why did B lose the election?", "371.09 ms, B has not won term 2", "E has already voted"},
       {"Why didn't D win?", "371.09 ms, D has not won term 2", "2 of 5 votes, from D and E"},
       {"Why did A become a follower?", "373.09 ms, A restarts as a follower", "scenario"},
       {"Why did A stop being leader?", "", "A crashes as leader"}});
}

TEST(EventQuestion, ThatHasAnotherMeaningThanItsVerb) {
  expectAnswers(
      "challenge/3-leader-failure",
      {{"Why did the client send SetX=11 to A?", "66 ms, A appends 2^1 (SetX=11)", "a client"},
       {"Why did A replace SetX=11 with SetX=12?", "352.354 ms, A deletes 2^1", "conflicts"},
       {"Why did SetX=12 replace SetX=11?", "352.354 ms, A deletes 2^1", "conflicts"},
       {"Why did C elect B?", "244.354 ms, C votes for B", "has not voted"},
       {"Why did B replace A?", "246.354 ms, B becomes leader", "a majority", 300},
       {"How did A catch up?", "352.354 ms, A appends 2^2", "both logs hold"},
       {"Why did B stop getting heartbeats?", "214 ms, A's heartbeat to B is lost", "down", 240},
       {"Why did server 2 time out?", "242.354 ms, B's election timeout", "not heard"},
       {"Why did C vote for D?", "there is no server 'D'", ""}});
  expectAnswers("snapshots/far-behind",
                {{"Why did A discard entry 2?", "", "A takes a snapshot"},
                 {"Did C commit entry 2?", "2226.842 ms, entry 2 is committed on C", ""}});
}

TEST(EventQuestion, AnyMixtureOfWordsGetsAnAnswer) {
  const Scenario scenario = shipped("challenge/3-leader-failure");
  for (const EventKind& kind : eventKinds()) {
    const std::string topics(kind.topics.substr(0, kind.topics.find('|')));
    for (const std::string& question :
         {"Why was SetX=11 " + topics + "?", "Why did the leader " + topics + " entry 0?",
          "Why didn't A " + topics + " B?"}) {
      EXPECT_THAT(answerTo(question, scenario, Time(0) + std::chrono::milliseconds(100)),
                  testing::Not(testing::EndsWith(":")));
    }
  }
}

TEST(EventQuestion, AboutFigure8) {
  expectAnswers(
      "paper/figure-8-d",
      {{"Why didn't S3 vote for S1?", "72 ms, S3 refuses", "already voted for S5", 74},
       {"Why did S1 lower S3's nextIndex?", "85 ms, S1 lowers", "S3 does not have 2^2"},
       {"Why did S1 crash?", "22 ms, S1 crashes", "A step of the scenario", 30},
       {"Why did S1 crash at 22 ms?", "22 ms, S1 crashes", "A step of the scenario"},
       {"Why did S1 start another election?", "81 ms, S1 becomes a candidate", "S3 refuses", 82}});
}

TEST(EventQuestion, AboutTheExtensions) {
  expectAnswers("snapshots/far-behind",
                {{"Why did A send a snapshot to C?", "1218.389 ms, A sends", "C needs entry 2"},
                 {"Why did B take a snapshot?", "1001.297 ms, B takes", "each 5 applied entries"},
                 {"Why did C install a snapshot?", "1219.862 ms, C installs", "C needs entry 2"}});
  expectAnswers("leadership/check-quorum",
                {{"Why did A give up its leadership?", "224 ms, A steps down", "no majority"}});
  expectAnswers("membership/a-learner-is-promoted",
                {{"Why was D promoted?", "385.905 ms, A uses", "D has caught up"}});
  expectAnswers("disks/failed-write",
                {{"Why did A's write fail?", "79 ms, A's write 4 fails", "next write will fail"}});
  expectAnswers("reads/stale-read-refused",
                {{"Why didn't A answer the read?", "674.715 ms, A does not", "no longer leads"}});
  expectAnswers("clients/retried-command", {{"Why did the client send its command again?",
                                             "564 ms, client 1 sends", "stops waiting for A"}});
  expectAnswers("leadership/pre-vote",
                {{"Why doesn't E's term go up?", "999.391 ms, E asks", "no majority would", 1000},
                 {"Why did A refuse E's pre-vote?", "2257.067 ms, A tells E", "A leads term 1"}});
}

TEST(EventQuestion, WithAFalsePremiseIsToldWhatHappenedInstead) {
  expectAnswers(
      "challenge/3-leader-failure",
      {{"Why did A step down?", "300 ms, A has not stepped down so far", "A leads", 300},
       {"Why did C time out?", "400 ms, C has not timed out so far", "242.354 ms: B's", 400},
       {"Why did A delete entry 1?", "400 ms, A has not deleted entry 1", "deletes 2^1", 400},
       {"Why did B vote for C?", "400 ms, B has not granted a vote to C", "C votes for B", 400},
       {"Why didn't A win term 1?", "14 ms, A becomes leader", "a majority", 400},
       {"Why did Zed step down?", "there is no server 'Zed'", ""}});
}

TEST(EventQuestion, ThatNeedsSeveralEvents) {
  expectAnswers("clients/retried-without-session",
                {{"Why was append x 1 applied twice?", "", "has no session"}});
  expectAnswers("clients/retried-command",
                {{"Why was append x 1 applied twice?", "", "append x 1 once"}});
  expectAnswers("course/07-a-minority", {{"Why is the cluster stuck?", "", "2 of 5"}});
  expectAnswers("paper/figure-8-d", {{"Why was SetX=2 never committed?", "", "§5.4.2"}});
  expectAnswers(
      "partitions/minority-leader",
      {{"Why were there two leaders?", "245.845 ms, E leads term 2 while A", "partitioned"}});
}

TEST(EventQuestion, GetsTheCauseAndNotWhatFollowedIt) {
  expectAnswers("failures/paused-leader",
                {{"Why did A stop sending heartbeats?", "78.073 ms, A pauses", "scenario"}});
  expectAnswers("leadership/check-quorum", {{"Why did E time out?", "241.233 ms", "partitioned"}});
  expectAnswers(
      "challenge/4-crash-and-split-vote",
      {{"Why is A a follower after restarting?", "", "A restarts as a follower"},
       {"Why has A restarted by 373.09 ms?", "373.09 ms", "each server starts as a follower"}});
}

TEST(EventQuestion, IsNotTakenForASimilarOne) {
  expectAnswers(
      "membership/a-learner-is-promoted",
      {{"Why was D removed?", "", "D has not been removed"},
       {"Why didn't D vote in the first election?", "", "D is no voter in A's configuration"}});
  expectAnswers("clients/retried-without-session",
                {{"Why can B commit an entry from term 1?", "", "B commits"},
                 {"Why did the client retry?", "", "The first was at"}});
  expectAnswers("disks/lost-disk", {{"Why was SetX=1 lost?", "131.532 ms", "disk"}});
  expectAnswers("leadership/check-quorum",
                {{"Why did A refuse the client's command?", "", "ms, A refuses"}});
}

TEST(EventQuestion, ThatOneEventDoesNotSettleGetsItsSequel) {
  expectAnswers("course/08-the-election-restriction",
                {{"Why can't C become the leader?", "", "C did not win term 4"},
                 {"Why did B win although C was first?", "", "C did not win term 4"}});
  expectAnswers("course/06-a-leader-loses-an-entry",
                {{"What happened to SetX=11?", "", "Entry 2^1 (SetX=11) is on A"}});
}

TEST(EventQuestion, GetsTheCauseAndNotTheLatestOfItsKind) {
  expectAnswers("disks/stalled-disk", {{"Why did C time out?", "", "329.057 ms, A steps down"}});
  expectAnswers("snapshots/leader-lost-midway",
                {{"Why did A take a snapshot?", "", "for a snapshot up to index 4"}});
  expectAnswers("failures/paused-leader", {{"Why did A step down?", "", "C becomes a candidate"}});
  expectAnswers("leadership/transfer-that-times-out",
                {{"Why didn't C answer A?", "76 ms, C pauses", "Also at 76 ms"}});
}

TEST(EventQuestion, AboutWhatStaysAsItIs) {
  expectAnswers("failures/majority-crashed",
                {{"Why didn't A step down?", "", "Without check quorum"},
                 {"Why is A still the leader?", "", "no time limit"},
                 {"Why didn't B become leader?", "24.766 ms, B is no candidate", "before B did"},
                 {"Why did SetX=2 take so long to commit?", "", "D crashes"}});
  expectAnswers("membership/removed-server",
                {{"Why didn't C vote for B?", "545.363 ms", "C is no voter"},
                 {"Why doesn't C get heartbeats?", "68.973 ms, A uses", "remove C"}});
}

TEST(EventQuestion, WithUnreadWordsGetsTheStateOfItsServers) {
  expectAnswers("membership/leader-removed",
                {{"Why doesn't A run for election again?", "1730.261 ms, this is the state of A",
                  "A is no longer a member"},
                 {"Why has A not started an election?", "322.292 ms, A steps down", "no vote"}});
  expectAnswers("course/05-catching-up",
                {{"Why didn't C start an election?", "40 ms, C crashes", "scenario"}});
  expectAnswers("reads/stale-read-refused",
                {{"Why isn't the read in the log?", "", "this is the state of the cluster"}});
}

TEST(EventQuestion, AboutOpeningASession) {
  expectAnswers("clients/session-expired",
                {{"Why the odd redirect?", "", "C refuses a command and names A"},
                 {"Why has A answered an entry by 366 ms?", "366 ms", "Here, it closes session 4"},
                 {"Why was put x 2 rejected?", "", "no such session"},
                 {"Why was put x 2 not applied?", "", "no such session"},
                 {"How often was the command applied?", "", "the state of the cluster"}});
}

TEST(EventQuestion, AboutARestartDeniesNothing) {
  expectAnswers("disks/torn-tail",
                {{"Why does B still have SetX=2 after the crash?", "", "state of SetX=2 and B"},
                 {"Why does B apply SetX=1 twice?", "", "B had also applied it at 178 ms"}});
}

TEST(EventQuestion, NamesWhatTheServerWaitedFor) {
  expectAnswers("leadership/transfer-that-times-out",
                {{"Why did the transfer to C fail?", "424 ms", "At 76 ms, C pauses"}});
  expectAnswers("reads/stale-read-refused", {{"Why can C answer the read?", "", "majority"}});
}

TEST(EventQuestion, IsNotUnderstoodByHalves) {
  const Scenario scenario = shipped("snapshots/leader-lost-midway");
  EXPECT_EQ(explained("Why did C throw away A's snapshot?", scenario).verdict,
            "this is the state of A and C");
}

TEST(EventQuestion, DeniesNothingWhileWordsRemain) {
  const Scenario scenario = shipped("challenge/3-leader-failure");
  EXPECT_EQ(explained("why did C die", scenario).understood, "Understood as: Why has C crashed?");
  for (const std::string rest : {"quietly", "twice", "after B won"}) {
    const Explanation is = explained("why did C die " + rest, scenario);
    EXPECT_THAT(is.verdict, StartsWith(rest == "quietly" ? "the question has no answer"
                                                         : "this is the state of"));
    EXPECT_THAT(is.understood, StartsWith("Not understood: '" + rest + "'."));
  }
}

TEST(EventQuestion, OnlyWithoutAnAnswerGetsOffersWhichHaveOne) {
  const Scenario scenario = shipped("challenge/2-log-replication");
  for (const char* question : {"why", "why A", "why was entry 1 comitted", "Why did B crash?"})
    EXPECT_THAT(explained(question, scenario).offers, testing::IsEmpty()) << question;
  const Explanation unknown = explained("Why is the sky blue?", scenario);
  EXPECT_FALSE(unknown.isAnswered);
  ASSERT_EQ(unknown.offers.size(), 3U);
  EXPECT_EQ(unknown.answer.back(), "3. " + unknown.offers.back());
  for (const std::string& offer : unknown.offers) {
    const Explanation is = explained(offer, scenario);
    EXPECT_TRUE(is.holds && is.understood.starts_with("Understood as")) << offer;
  }
}

TEST(EventQuestion, AStepMayAskOne) {
  const std::string question = "Why did A time out?";
  const Scenario scenario = read(three + "steps:\n  - at: 50 ms\n    why: " + question + "\n");
  EXPECT_EQ(read(textOf(scenario)).steps[0].actions[0].what, scenario.steps[0].actions[0].what);
  scenario::Run first(scenario);
  for (int i = 0; i < 3; ++i) first.advance();
  scenario::Run copy = first;
  trace::FactList list;
  trace::Narrator narrator(list, copy.names());
  copy.finish(&narrator);
  const auto asked = std::ranges::find_if(
      list.facts, [](const trace::Fact& fact) { return fact.is<trace::WhyAsked>(); });
  ASSERT_NE(asked, list.facts.end());
  EXPECT_THAT(asked->reason, StartsWith("At 10 ms, A's election timeout (10 ms) elapses."));
}

TEST(EventQuestion, EachTopicOfAKindHasWords) {
  for (const EventKind& kind : eventKinds()) {
    std::string topics(kind.topics);
    std::ranges::replace(topics, '|', ' ');
    for (Tokens in(topics); !in.atEnd(); in.take()) {
      EXPECT_TRUE(isAmong("named object intransitive", in.peek()) || isTopic(in.peek()))
          << in.peek();
    }
  }
}

// "Why does A refuse to vote for B?", from the story's sentence.
std::string questionAbout(const trace::Fact& fact, const trace::Names& names) {
  if (fact.server == ServerId{0}) return "Why " + clauseOf(fact, names) + "?";
  const std::string deed = trace::predicate(fact, names, true);
  return "Why does " + trace::withSubject(names.of(fact.server), deed) + "?";
}

// Whether the question's kinds of events include the fact.
bool finds(const std::string& question, const trace::Fact& fact, const Scenario& scenario) {
  const std::optional<Condition> condition = parseQuestion(question, castOf(scenario)).value;
  const Occurred* asked = condition ? condition->what.as<Occurred>() : nullptr;
  const auto fits = [&](std::uint16_t place) { return eventKinds()[place].fits(fact); };
  return asked &&
         (std::ranges::any_of(asked->kinds, fits) || std::ranges::any_of(asked->obstacles, fits));
}

// A new kind of fact fails here until a question can find it.
TEST(EventQuestion, EachKindOfFactIsFoundByTheWordsOfTheStory) {
  using namespace trace;
  std::map<std::string_view, int> seen;
  const std::filesystem::recursive_directory_iterator files(RAFTLAB_SCENARIOS_DIR);
  for (const auto& file : std::set<std::filesystem::path>(begin(files), end(files))) {
    if (file.extension() != ".yaml") continue;
    const Scenario scenario = shipped(std::filesystem::absolute(file));
    scenario::Run run(scenario, {.until = Time(0) + std::chrono::seconds(2)});
    FactList list;
    Narrator narrator(list, run.names());
    run.finish(&narrator);
    std::set<std::string_view> here;
    for (const trace::Fact& fact : list.facts) {
      // The author's texts are no events, and other facts tell a message with its reason.
      if (fact.is<Said, Expected, WhyAsked, MessageSent, MessageDelivered>()) continue;
      if (!here.insert(kindName(fact)).second || ++seen[kindName(fact)] > 4) continue;
      const std::string question = questionAbout(fact, run.names());
      EXPECT_TRUE(finds(question, fact, scenario)) << kindName(fact) << ": " << question;
    }
  }
  EXPECT_GE(seen.size(), 75U);
}

}  // namespace
}  // namespace raft::scenario::event_questions_test
