#include "trace/notation.h"

#include <gtest/gtest.h>

#include "trace/fact_list_test_support.h"
#include "trace/narrator.h"

namespace raft::trace::notation_test {
namespace {

const Names abc({"A", "B", "C"});

TEST(Notation, NamesServers) {
  EXPECT_EQ(Names().of(ServerId{3}), "s3");
  EXPECT_EQ(abc.of(ServerId{1}), "A");
  EXPECT_EQ(abc.of(ServerId{4}), "s4");
  EXPECT_EQ(abc.of(ServerSet{1, 2, 3}), "A, B and C");
  EXPECT_EQ(abc.of(ServerSet{}), "nobody");
  EXPECT_EQ(abc.of(std::optional<ServerId>()), "nobody");
}

TEST(Notation, WritesTimesInMilliseconds) {
  EXPECT_EQ(text(Duration(0)), "0 ms");
  EXPECT_EQ(text(Duration(12'000)), "12 ms");
  EXPECT_EQ(text(Duration(12'345)), "12.345 ms");
  EXPECT_EQ(text(Duration(500)), "0.5 ms");
  EXPECT_EQ(text(Duration(-1'050)), "-1.05 ms");
}

TEST(Notation, WritesEntriesWithTheirTerms) {
  const Entries entries{{1, "x=1"}, Entry::noop(2), {2, "y"}, {2, "z"}};
  EXPECT_EQ(entryText(3, 2), "3^2");
  EXPECT_EQ(entriesText(5, entries), "5^1 to 8^2");
  EXPECT_EQ(entriesInFull(5, entries, 2), "5^1 (x=1), 6^2 (no-op) and 2 more");
  EXPECT_EQ(logText(Log(entries)), "1^1 2^2 3^2 4^2");
  EXPECT_EQ(logText(Log(entries), 2), "… 3^2 4^2");
  EXPECT_EQ(logText(Log{}), "empty");
}

TEST(Notation, ShowsAnyCommandInOneLine) {
  EXPECT_EQ(commandText("SetX=10"), "SetX=10");
  EXPECT_EQ(commandText("a\nb\x7f"), "a\\x0ab\\x7f");
  EXPECT_EQ(commandText("\xff\xc3\xa4\xc0\x80"), "\\xff\xc3\xa4\\xc0\\x80");
  EXPECT_EQ(commandText("aäbc", 2), "aä…");
  EXPECT_EQ(commandText(""), "empty command");
}

TEST(Notation, ACitationIsKnownWhereverItStands) {
  const Names names;
  const Phrase say(names);
  const Texts texts = {{"isJoint", "yes"}, {"command", "<x> (y)"}};
  const Phrase::Cited cited = say.citing("by <{isJoint?§4.3|§5.2}>, it is $command", {texts});
  EXPECT_EQ(cited.text, "by (§4.3), it is <x> (y)");
  EXPECT_EQ(cited.sections, "§4.3");
  EXPECT_EQ(say.citing("it is $command", {texts}).sections, "");
  EXPECT_EQ(say.citing("late <§5.1>, and more<>", {texts}).sections, "");
  EXPECT_EQ(say.of("1 <2> 3", {texts}), "1 <2> 3");
}

TEST(Notation, WritesAServerAsALine) {
  Server server =
      Server::startUnchecked(2, ServerSet{1, 2, 3}, {}, 1, Time(0),
                             {.currentTerm = 2, .votedFor = {}, .log = {{1, "x"}, {2, "y"}}});
  EXPECT_EQ(stateText(server, {}), "s2@2 follower  log 1^1 2^2  commit 0");
  server.role = Follower{.leaderId = ServerId{1}};
  EXPECT_EQ(stateText(server, abc), "B@2 follower of A  log 1^1 2^2  commit 0");
  server.role = Candidate{.votesGranted = {1, 2}};
  EXPECT_EQ(stateText(server, abc), "B@2 candidate  votes {A B}  log 1^1 2^2  commit 0");
}

TEST(Notation, ABrokenInvariantSaysTheStateInWords) {
  Server server =
      Server::startUnchecked(2, ServerSet{1, 2}, {}, 1, Time(0),
                             {.currentTerm = 2, .votedFor = {}, .log = {{1, "x"}, {2, "y"}}});
  server.role = Leader{};
  server.as<Leader>()->progress.resize(2);
  server.as<Leader>()->of(1).matchIndex = 1;
  server.as<Leader>()->of(1).nextIndex = 3;
  FactList told;
  Narrator(told, abc).invariantBroken(Time(0), server, "a rule");
  EXPECT_EQ(told.facts.at(0).reason,
            "expected it to hold for each server at any time, but B is the leader of term 2; its "
            "log holds 1^1 2^2, and it has committed nothing; A matches up to index 1 and gets "
            "index 3 next");
}

TEST(Notation, WritesMessagesAndEffects) {
  Server server = Server::startUnchecked(2, ServerSet{1, 2, 3}, {}, 1, Time(0));
  const Envelope request{
      .from = 1,
      .to = 2,
      .message = AppendEntries::Request{
          .term = 1, .leaderId = 1, .prevLogIndex = 0, .prevLogTerm = 0, .entries = {{1, "x"}}}};
  EXPECT_EQ(messageText(request, abc), "A → B  AppendEntries term 1, after 0^0: 1^1, commit 0");
}

}  // namespace
}  // namespace raft::trace::notation_test
