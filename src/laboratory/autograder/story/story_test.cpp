#include "autograder/story/story.h"

#include <format>
#include <map>

#include <gtest/gtest.h>

namespace raft::autograder::story_test {
namespace {

using std::chrono::milliseconds;
using Lines = std::vector<std::string>;

std::string done(std::string_view state = "") {
  return std::format(R"({{"type":"done","state":{{{}}}}})", state);
}
std::string send(int to, std::string_view body) {
  return std::format(R"({{"type":"send","to":"n{}","body":{}}})", to, body);
}
std::string heartbeat(int to) {
  return send(to, R"({"type":"AppendEntries","term":1,"leaderId":"n1","prevLogIndex":0,)"
                  R"("prevLogTerm":0,"entries":[],"leaderCommit":0})");
}

// Writes the record of three servers.
class Story : public testing::Test {
 protected:
  void add(decltype(Event::what) what) { record.events.push_back({now, std::move(what)}); }

  Step& step(ServerId server, Step::Cause cause, const Lines& lines, std::uint64_t message = 0) {
    Step step{server, cause, message, "{\"type\":\"asked\"}\n"};
    for (const std::string& line : lines) EXPECT_EQ(readLine(line, 3, step.answer), "") << line;
    ReportedState& state = states[server];
    if (cause == Step::Cause::Restart) state = {};
    step.before = state;
    const ReportedState& told = step.answer.state;
    if (told.role) state.role = told.role;
    if (told.term) state.term = told.term;
    if (told.votedFor) state.votedFor = told.votedFor;
    if (told.log) state.log = told.log;
    if (told.committed) state.committed = told.committed;
    step.after = state;
    for (std::size_t i = 0; i < step.answer.lines.size(); ++i) {
      const auto* line = std::get_if<SendLine>(&step.answer.lines[i]);
      if (!line) continue;
      step.sent.push_back(record.messages.size());
      record.messages.push_back({step.sent.back(), server, line->to, now, record.events.size(), i});
    }
    add(std::move(step));
    return std::get<Step>(record.events.back().what);
  }
  Step& wake(ServerId server, const Lines& lines) { return step(server, Step::Cause::Time, lines); }
  Step& deliverLast(const Lines& lines) {
    const Message message = record.messages.back();
    return step(message.to, Step::Cause::Message, lines, message.id);
  }
  void fail(ServerSet servers) { record.finding = {"one vote", "§5.2", "Bad.", "", now, servers}; }

  Lines told(std::size_t count = 10) const {
    Lines all;
    for (const StoryLine& each : lastEvents(record, count)) all.push_back(each.sentence);
    return all;
  }

  Record record = {.servers = 3, .timeout = milliseconds(300)};
  Time now = milliseconds(100);
  std::map<ServerId, ReportedState> states;
};

TEST_F(Story, TellsHowTheStateChanges) {
  wake(1, {send(2, R"({"type":"ask", "log":[1,{"a":"\",:"}],"n":2})"),
           done(R"("role":"candidate","term":1,"votedFor":"n1")")});
  deliverLast({done(R"("term":1,"votedFor":"n1","log":[1,1,1])")});
  wake(2, {done(R"("votedFor":null,"log":[1,2],"committed":2)")});
  wake(1, {done(R"("role":"leader")")});
  EXPECT_EQ(told(),
            (Lines{"n1 becomes a candidate in term 1 and sends ask to n2.",
                   R"(n2 receives ask from n1 (log [1, {a \",:}], n 2). It moves to term 1, )"
                   "votes for n1 and appends entries 1 to 3 of term 1.",
                   "n2 clears its vote, deletes entries 2 to 3 of term 1, appends entry 2 "
                   "of term 2 and commits entries 1 to 2.",
                   "n1 becomes leader in term 1."}));
}

TEST_F(Story, TellsCommandsAndMessagesOfAProgramWithoutState) {
  record.commands = {"x=1"};
  step(1, Step::Cause::Command, {send(2, "[7]"), done()}, 1);
  deliverLast(
      {R"({"type":"applied","index":5,"command":"x=1"})", R"({"type":"reply","id":1})", done()});
  EXPECT_EQ(told(),
            (Lines{"n1 is offered x=1. It sends a message to n2 ([7]).",
                   "n2 receives a message from n1 ([7]). It applies x=1 at index 5 and confirms "
                   "x=1."}));
}

TEST_F(Story, LeavesOutTicksAndHeartbeats) {
  wake(1, {send(2, R"({"type":"beat","number":0})"), done()});
  for (int i = 1; i < 20; ++i) {
    wake(3, {heartbeat(1), done()});
    deliverLast({done()});
    wake(1, {send(2, std::format(R"({{"type":"beat","number":{}}})", i)), done()});
    wake(2, {done()});
  }
  EXPECT_EQ(told(), Lines{"n1 sends beat to n2 (number 0)."});
}

TEST_F(Story, EndsWithTheStepThatBrokeTheRuleEvenIfItChangesNothing) {
  wake(1, {heartbeat(2), done()});
  now = Time(500'900);
  deliverLast({done()});
  deliverLast({done()});
  add(MessageLost{0, trace::Lost::Chance});
  fail({2});
  EXPECT_EQ(
      told(),
      (Lines{
          "n1 sends a heartbeat to n2 (term 1, prevLogIndex 0).",
          "n2 receives a copy of a heartbeat from n1 (term 1, prevLogIndex 0), sent at 100 ms."}));
  EXPECT_EQ(lastEvents(record, 1).at(0).time, milliseconds(500));
}

TEST_F(Story, ASecondVoteComesWithTheStepThatClearedTheFirst) {
  wake(2, {done(R"("role":"candidate","term":1,"votedFor":"n2")")});
  wake(2, {done(R"("role":"follower","votedFor":null)")});
  wake(1, {done(R"("role":"leader","term":1)")});
  now += milliseconds(1);
  wake(2, {done(R"("votedFor":"n3")")});
  fail({2, 3});
  EXPECT_NE(told(2).at(0).find("clears its vote"), std::string::npos) << told(2).at(0);
}

TEST_F(Story, FoldsRepeatedElections) {
  for (int term = 1; term <= 30; ++term, now += milliseconds(200)) {
    wake(1, {done(std::format(R"("role":"candidate","term":{})", term))});
  }
  EXPECT_EQ(told(), Lines{"n1 becomes a candidate in term 30. (30 times like this since 100 ms)"});
}

TEST_F(Story, PrintedLinesDoNotDrownTheRest) {
  for (int i = 0; i < 7; ++i) add(i % 2 == 0 ? decltype(Event::what)(Stop{1}) : Resume{1});
  for (char c = 'a'; c <= 'z'; ++c) wake(2, {done()}).answer.printed = {std::string(1, c)};
  wake(2, {done(R"("term":1)")}).answer.printed = {"last \x1b[2J"};
  fail({2});
  const Lines all = told(8);
  ASSERT_EQ(all.size(), 8u);
  EXPECT_EQ(all[4], "n1 is stopped.");
  EXPECT_EQ(all[6], "n2 prints: last \\x1b[2J");
  EXPECT_EQ(all[7], "n2 is woken. It moves to term 1.");
}

TEST_F(Story, PrefersTheServersOfTheFinding) {
  wake(1, {done(R"("log":[1])")});
  wake(3, {done(R"("log":[1])")});
  wake(2, {done(R"("term":2)")});
  fail({1, 2});
  EXPECT_EQ(told(2).at(0), "n1 appends entry 1 of term 1.");
}

TEST_F(Story, SaysWhereACrashCutsAStep) {
  const std::string store = R"({"type":"store","set":{"term":3}})";
  wake(2, {send(1, "1"), store, send(3, "1"), done(R"("term":3)")}).linesBeforeCrash = 1;
  add(MessageLost{1, trace::Lost::Chance});
  add(Crash{2});
  step(2, Step::Cause::Restart, {done(R"("role":"follower","term":2,"votedFor":null,"log":[])")});
  EXPECT_EQ(told(), (Lines{"n2 sends a message to n1 (1).",
                           "n2 crashes inside a step: after its send, before its store.",
                           "n2 restarts as a follower in term 2 with no vote and an empty log."}));
}

TEST_F(Story, MergesTheLinksOfOneInstant) {
  for (const ServerId other : {1, 3}) {
    add(trace::LinkChanged{2, other, {}, {.up = false}});
    add(trace::LinkChanged{other, 2, {}, {.up = false}});
  }
  now += milliseconds(1);
  add(trace::LinkChanged{1, 3, {}, {.lossPerMillion = 100'000}});
  add(trace::Partitioned{{{1}, {2, 3}}});
  EXPECT_EQ(told(), (Lines{"The links of n2 are cut.",
                           "The link n1 → n3 is set to a delay of 1 ms to 5 ms and 10 % loss.",
                           "The network is partitioned: n1 | n2 n3."}));
}

TEST_F(Story, EndsWithAStepThatIsNotDone) {
  wake(1, {});
  fail({});
  EXPECT_EQ(told(), Lines{"n1 is woken. It does not finish this step."});
}

TEST_F(Story, TheTranscriptHasBothSidesAndTheFaults) {
  wake(1, {done()}).answer.printed = {"hello\a"};
  add(Crash{1});
  fail({});
  const std::string transcript = transcriptOf(record);
  EXPECT_EQ(transcript.substr(transcript.find('\n') + 1),
            "   100 ms n1 <- {\"type\":\"asked\"}\n"
            "   100 ms n1 .. hello\\x07\n"
            "   100 ms n1 -> {\"type\":\"done\",\"state\":{}}\n"
            "   100 ms    !! n1 crashes.\n"
            "   100 ms    !! Bad.\n");
}

TEST_F(Story, NonsenseIsToldAsItIs) {
  EXPECT_EQ(told(), Lines{});
  EXPECT_TRUE(pageOf(record, "empty", "").contains("<title>empty</title>"));
  wake(1, {R"({"type":"applied","index":-5,"command":"\u0000"})", R"({"type":"reply","id":9})",
           done(R"("term":9223372036854775807,"log":[5,0],"committed":9223372036854775807)")});
  wake(1, {done(R"("term":0,"log":[],"committed":1)")});
  fail({1});
  EXPECT_EQ(told().at(1),
            "n1 is woken. It moves back to term 0, deletes entries 1 to 2 of terms 5 and 0 and "
            "lowers its commit from 9223372036854775807 to 1.");
  EXPECT_TRUE(pageOf(record, "<b>\xff", "\xff").contains("<title>&lt;b>"));
}

TEST_F(Story, ALongRunMakesNoLongerPage) {
  const auto pageAfter = [&](int steps) {
    for (int i = 0; i < steps; ++i, now += milliseconds(1)) {
      // Each step replaces the whole log.
      const auto log = std::make_shared<const Terms>(100, i);
      const ReportedState before = std::exchange(states[1], {.log = log});
      add(Step{1, Step::Cause::Time, 0, "", {.done = true}, before, states[1]});
    }
    return pageOf(record, "long", "").size();
  };
  const std::size_t full = pageAfter(1'000);
  EXPECT_LT(pageAfter(20'000), full + full / 20);
}

}  // namespace
}  // namespace raft::autograder::story_test
