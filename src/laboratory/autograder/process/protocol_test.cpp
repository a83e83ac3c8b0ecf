#include "autograder/process/protocol.h"

#include <random>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "autograder/process/json_slice.h"

namespace raft::autograder::protocol_test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

Answer answerOfLine(const std::string& line) {
  Answer answer;
  EXPECT_EQ(readLine(line, 3, answer), "") << line;
  return answer;
}

std::string complaintOfLine(const std::string& line) {
  Answer answer;
  std::string problem = readLine(line, 3, answer);
  EXPECT_TRUE(answer.lines.empty() && !answer.done && !answer.ready) << line;
  return problem;
}

std::string doneWithState(const std::string& members) {
  return R"({"type":"done","state":{)" + members + "}}";
}
ReportedState stateOfMembers(const std::string& members) {
  return answerOfLine(doneWithState(members)).state;
}

SendLine sendOfBody(const std::string& body) {
  return std::get<SendLine>(
      answerOfLine(R"({"type":"send", "body" : )" + body + R"( ,"to":"n3"})").lines.at(0));
}

Rpc rpcOfBody(const std::string& body) {
  return sendOfBody(body).rpc.value_or(Rpc{.formatError = "is none of the four"});
}

TEST(Protocol, TheGradersLinesAreThoseOfTheManual) {
  const Init init = {2, 3, 8127, 150, 300, 50, "/a \"b\""};
  EXPECT_EQ(initLine(7, init, {{"log", "[1, 2]"}, {"term", "2"}}),
            R"({"type":"init","now":7,"node":"n2","nodes":["n1","n2","n3"],"seed":8127,)"
            R"("election":[150,300],"heartbeat":50,"stored":{"log":[1, 2],"term":2},)"
            R"("directory":"/a \"b\""})"
            "\n");
  EXPECT_EQ(messageLine(412, 2, "null"),
            "{\"type\":\"message\",\"now\":412,\"from\":\"n2\",\"body\":null}\n");
  EXPECT_EQ(timeLine(450), "{\"type\":\"time\",\"now\":450}\n");
  EXPECT_EQ(commandLine(451, 7, "x=7"),
            "{\"type\":\"command\",\"now\":451,\"id\":7,\"command\":\"x=7\"}\n");
}

TEST(Protocol, OtherLinesAreTheAuthorsOwn) {
  for (const std::string line : {"hello", "{'type': 'done'}", R"( {"type":"done"})", "\xff\x1b[",
                                 R"({"level":"info"})", R"({"type":7})", R"({"type":"log"})"}) {
    const Answer answer = answerOfLine(line);
    EXPECT_THAT(answer.printed, ElementsAre(line));
    EXPECT_TRUE(answer.text.empty() && !answer.done);
  }
}

TEST(Protocol, OnlyAPartOfTheAuthorsOutputIsKept) {
  const std::string start(maxPrintedLineBytes - 1, 'x');
  Answer answer = answerOfLine(start + "ä and more");
  for (int i = 0; i < 1000; ++i) readLine("line", 3, answer);
  EXPECT_EQ(answer.printed.front(), start + "…");
  EXPECT_EQ(answer.printed.size(), maxPrintedLines + 1);
  EXPECT_EQ(answer.printed.back(), "… and more lines");
  EXPECT_THAT(answerOfLine("\r").printed, IsEmpty());
}

TEST(Protocol, CarriageReturnsUnknownKeysAndEscapesChangeNothing) {
  EXPECT_EQ(answerOfLine("{\"type\":\"done\"}\r").text, "{\"type\":\"done\"}\n");
  EXPECT_THAT(answerOfLine("own\r").printed, ElementsAre("own"));
  EXPECT_TRUE(answerOfLine(R"({"x":{"type":"send"},"t\u0079pe":"d\u006fne"})").done);
  EXPECT_TRUE(answerOfLine(R"({"type":"send","type":"done"})").done);
}

TEST(Protocol, ALineThatIsNoJsonIsQuotedWithItsCause) {
  EXPECT_EQ(
      complaintOfLine(R"({"type":done})"),
      R"(wrote the line '{"type":done}', which is no JSON: at byte 9 it continues with 'done}')");
  EXPECT_THAT(complaintOfLine(R"({"type":"done",)"), HasSubstr("each object on one line"));
  EXPECT_THAT(complaintOfLine(R"({"a":1}{"a":2})"), HasSubstr("with a line break"));
  for (const std::string word : {"NaN", "Infinity", "-Infinity", "inf"}) {
    EXPECT_THAT(complaintOfLine(R"({"wake":)" + word + "}"), HasSubstr("no NaN and no Infinity"));
  }
  EXPECT_LT(complaintOfLine("{\"a\"" + std::string(100'000, 'x')).size(), 250U);
}

TEST(Protocol, BodiesAndStoredValuesStayAsTheyAreWritten) {
  const std::string deep = std::string(500'000, '[') + std::string(500'000, ']');
  for (const std::string& value : std::vector<std::string>{
           "null", "123456789012345678901234567890", "1e999", "-0.10", R"("\ud800")", "\"\xff\"",
           R"({"b": 1, "a" :[ ], "b":{}})", R"("}\\")", R"(["\"]",","])", deep}) {
    EXPECT_EQ(sendOfBody(value).body, value);
    const Answer answer = answerOfLine(R"({"type":"store","set":{"k":)" + value + R"(,"z":0}})");
    EXPECT_EQ(std::get<StoreLine>(answer.lines.at(0)).set, (Store{{"k", value}, {"z", "0"}}));
  }
}

TEST(Protocol, AStoredKeyHasOneSpellingAndReturnsAsJson) {
  const Answer answer =
      answerOfLine(R"({"type":"store","set":{"\u00e4":1,"ä":2,"\u0022":3,"\ud800":4}})");
  EXPECT_THAT(initLine(0, {}, std::get<StoreLine>(answer.lines.at(0)).set),
              HasSubstr(R"("stored":{"\"":3,"\ud800":4,"ä":2})"));
}

TEST(Protocol, AStateTellsOnlyItsKeys) {
  const ReportedState all =
      stateOfMembers(R"("role":"leader","term":2.0,"votedFor":"n1","log":[1,1,2],"committed":"2")");
  EXPECT_EQ(all.role, RoleName::Leader);
  EXPECT_EQ(all.term, 2U);
  EXPECT_EQ(all.votedFor, ServerId(1));
  EXPECT_THAT(*all.log, ElementsAre(1, 1, 2));
  EXPECT_EQ(all.committed, 2U);
  for (const ReportedState& none : {stateOfMembers(R"("role":null,"term":null,"committed":null)"),
                                    answerOfLine(R"({"type":"done","state":null})").state}) {
    EXPECT_FALSE(none.role || none.term || none.votedFor || none.log || none.committed);
  }
}

TEST(Protocol, NobodyAndAnEmptyLogHaveSeveralSpellings) {
  for (const std::string nobody : {"null", "false", "\"\""}) {
    EXPECT_EQ(stateOfMembers("\"votedFor\":" + nobody).votedFor, ServerId(0));
  }
  for (const std::string empty : {"null", "[ ]", "{}"}) {
    EXPECT_THAT(stateOfMembers("\"log\":" + empty).log, testing::Pointee(IsEmpty()));
  }
  EXPECT_THAT(*stateOfMembers(R"("log":[{"term":4,"command":"x"}])").log, ElementsAre(4));
}

TEST(Protocol, ARoleMayBeDecorated) {
  using enum RoleName;
  const std::map<std::string, RoleName> roles = {{"StateLeader", Leader},
                                                 {"Role.LEADER", Leader},
                                                 {"<Role.CANDIDATE: 2>", Candidate},
                                                 {"StatePreCandidate", Follower},
                                                 {"pre-candidate", Follower},
                                                 {"PRE_VOTE", Follower},
                                                 {"Learner", Follower},
                                                 {"LeaderElection.FOLLOWER", Follower}};
  for (const auto& [word, role] : roles) {
    EXPECT_EQ(stateOfMembers("\"role\":\"" + word + "\"").role, role) << word;
  }
}

TEST(Protocol, AnyNumberIsAWake) {
  const std::map<std::string, std::optional<double>> wakes = {
      {"612.5", 612.5}, {"-1", 0}, {"1e999", 1e12}, {"18446744073709551616", 1e12}, {"null", {}}};
  for (const auto& [written, wake] : wakes) {
    EXPECT_EQ(answerOfLine(R"({"type":"done","wake":)" + written + "}").wake, wake);
  }
}

TEST(Protocol, ReadyTellsWhatTheProgramAssumes) {
  const Ready all = answerOfLine(R"({"type":"ready","election":[2,4.5],"messages":"paper",)"
                                 R"("reusable":true,"links":"ordered"})")
                        .ready.value_or(Ready{});
  EXPECT_EQ(all.longestTimeout, Duration(4500));
  EXPECT_TRUE(all.paperMessages && all.reusable && all.orderedLinks);
  const Ready none =
      answerOfLine(R"({"type":"ready","messages":"own","reusable":false,"links":"unordered"})")
          .ready.value_or(all);
  EXPECT_FALSE(none.longestTimeout || none.paperMessages || none.reusable || none.orderedLinks);
}

TEST(Protocol, AppliedAndReplyKeepTheirOrder) {
  Answer answer;
  for (const char* line : {R"({"type":"applied","index":5.0,"command":"x\u003d7"})",
                           R"({"type":"applied","command":null})", R"({"type":"reply","id":7})",
                           R"({"type":"reply","id":-1})", R"({"type":"reply","id":1e30})"}) {
    EXPECT_EQ(readLine(line, 3, answer), "");
  }
  ASSERT_EQ(answer.lines.size(), 4U);
  EXPECT_EQ(std::get<AppliedLine>(answer.lines[0]).index, 5);
  EXPECT_EQ(std::get<AppliedLine>(answer.lines[0]).command, "x=7");
  EXPECT_EQ(std::get<ReplyLine>(answer.lines[1]).id, 7U);
  EXPECT_EQ(std::get<ReplyLine>(answer.lines[2]).id, UINT64_MAX);
  EXPECT_EQ(std::get<ReplyLine>(answer.lines[3]).id, UINT64_MAX);
}

TEST(Protocol, AWrongValueIsNamedWithWhatIsExpected) {
  EXPECT_EQ(complaintOfLine(R"({"type":"send","to":"n7","body":1})"),
            R"(wrote a `send` whose `to` is "n7": expected "n1", "n2" or "n3")");
  const std::map<std::string, std::string> lines = {
      {R"({"type":"send","to":"n1"})", "`body` is missing"},
      {R"({"type":"send","to":2,"body":1})", "`to` is 2"},
      {R"({"type":"store","set":[1]})", "`set` is [1]"},
      {R"({"type":"store"})", "`set` is missing"},
      {R"({"type":"applied","index":1.5,"command":"x"})", "`index` is 1.5"},
      {R"({"type":"reply","id":"x"})", "`id` is \"x\""},
      {R"({"type":"ready","election":300})", "`election` is 300"},
      {R"({"type":"ready","election":[0.15,0.3]})", "in milliseconds"},
      {R"({"type":"ready","election":[-1,300]})", "`election` is [-1,300]"},
      {R"({"type":"ready","election":[1,1e999]})", "`election` is [1,1e999]"},
      {R"({"type":"done","wake":"soon"})", "`wake` is \"soon\""},
      {R"({"type":"done","state":"leader"})", "`state` is \"leader\""},
      {doneWithState(R"("role":2)"), "`role` is 2"},
      {doneWithState(R"("role":"boss")"), "`role` is \"boss\""},
      {doneWithState(R"("term":-1)"), "`term` is -1"},
      {doneWithState(R"("term":18446744073709551615)"), "`term` is 18446744073709551615"},
      {doneWithState(R"("votedFor":"n4")"), "`votedFor` is \"n4\""},
      {doneWithState(R"("log":[1,null])"), "`log` is [1,null]"},
      {doneWithState(R"("log":3)"), "`log` is 3"},
      {doneWithState(R"("committed":-1)"), "the number of committed entries"}};
  for (const auto& [line, words] : lines) EXPECT_THAT(complaintOfLine(line), HasSubstr(words));
}

TEST(Protocol, ThePapersMessagesAreRead) {
  const Rpc vote = rpcOfBody(R"({"type":"RequestVote","term":3,"candidateId":"n1",)"
                             R"("lastLogIndex":5,"lastLogTerm":2})");
  EXPECT_EQ(std::tie(vote.formatError, vote.term, vote.logIndex, vote.logTerm),
            std::tuple("", 3U, 5U, 2U));
  const Rpc append =
      rpcOfBody(R"({"type":"AppendEntries","term":3,"leaderId":"n1","prevLogIndex":5,)"
                R"("prevLogTerm":2,"entries":[{"term":2},{"term":3}],"leaderCommit":4})");
  EXPECT_EQ(append.kind, Rpc::Kind::AppendEntries);
  EXPECT_EQ(std::tie(append.formatError, append.logIndex, append.logTerm, append.leaderCommit),
            std::tuple("", 5U, 2U, 4U));
  EXPECT_THAT(append.entries, ElementsAre(2, 3));
  const Rpc accepted = rpcOfBody(R"({"type":"RequestVoteResponse","term":3,"voteGranted":true})");
  EXPECT_TRUE(accepted.kind == Rpc::Kind::VoteResponse && accepted.accepted &&
              accepted.formatError.empty());
  const std::string response = R"({"type":"AppendEntriesResponse","term":3,"success":)";
  EXPECT_EQ(rpcOfBody(response + R"(true,"matchIndex":7})").matchIndex, 7U);
  const Rpc no = rpcOfBody(response + R"(false,"matchIndex":-1})");
  EXPECT_TRUE(!no.accepted && !no.matchIndex && no.formatError.empty());
  EXPECT_FALSE(sendOfBody(R"({"type":"PreVote"})").rpc);
  EXPECT_FALSE(sendOfBody(R"(["type","RequestVote"])").rpc);
}

TEST(Protocol, AMessageOfAnotherFormHasAFlawAndIsStillSent) {
  const std::string append = R"({"type":"AppendEntries","term":1,"leaderId":1,"leaderCommit":0,)";
  const std::map<std::string, std::string> flaws = {
      {append + R"("prevLogIndex":0,"prevLogTerm":0,"entries":null})", ""},
      {append + R"("prevLogIndex":0,"entries":[]})", "has no `prevLogTerm`"},
      {append + R"("prevLogIndex":-1})",
       "has -1 as `prevLogIndex` instead of a whole number from 0"},
      {append + R"("prevLogIndex":0,"prevLogTerm":0,"entries":[["x",1]]})",
       R"(has [["x",1]] as `entries` instead of a list of entries that have a `term`)"},
      {R"({"type":"RequestVoteResponse","term":1,"voteGranted":1})",
       "has 1 as `voteGranted` instead of true or false"}};
  for (const auto& [body, formatError] : flaws) EXPECT_EQ(rpcOfBody(body).formatError, formatError);
}

// Writes each slice anew from its parts.
nlohmann::json rebuiltFromSlices(JsonSlice value) {
  if (!value.isObject() && !value.isArray()) return nlohmann::json::parse(value.text());
  nlohmann::json integer = value.isObject() ? nlohmann::json::object() : nlohmann::json::array();
  const std::vector<JsonSlice> parts = value.parts();
  for (std::size_t i = 0; i < parts.size(); ++i) {
    nlohmann::json& offset = value.isObject() ? integer[parts[i++].string()] : integer[i];
    offset = rebuiltFromSlices(parts.at(i));
  }
  return integer;
}

TEST(Protocol, TheSlicesAgreeWithALibraryOnDamagedLines) {
  const std::string sound = R"({"type":"done","wake":-1.5e+1,"state":{"log":[1, 0,{"term":2}],)"
                            R"("role":"\"le\u0061der\\"},"x":[true,false,null,[],{}]})";
  const std::string_view signs = "{}[]:,\"\\ \t01.e-u";
  std::mt19937 random(1);  // NOLINT(cert-msc*): each run tries the same lines
  int accepted = 0;
  for (int round = 0; round < 5000; ++round) {
    std::string line = sound;
    for (auto changes = 1 + random() % 3; changes > 0; --changes) {
      const std::size_t offset = 2 + random() % (line.size() - 2);
      const std::size_t removed = random() % 3;
      const std::size_t added = random() % 2;
      line.replace(offset, removed, added, signs[random() % signs.size()]);
    }
    const bool isJson = !findJsonSyntaxError(line);
    ASSERT_EQ(isJson, nlohmann::json::accept(line)) << line;
    Answer answer;
    ASSERT_EQ(readLine(line, 3, answer).contains("no JSON"), !isJson) << line;
    if (!isJson) continue;
    ++accepted;
    ASSERT_EQ(rebuiltFromSlices(JsonSlice(line)), nlohmann::json::parse(line)) << line;
  }
  EXPECT_GT(accepted, 250);
}

}  // namespace
}  // namespace raft::autograder::protocol_test
