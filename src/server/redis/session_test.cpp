#include "redis/session.h"

#include <deque>

#include <gmock/gmock.h>

#include "redis/session_test_support.h"

namespace raft::redis::session_test {
namespace {

using testing::EndsWith;
using testing::HasSubstr;
using testing::StartsWith;

class Sessions : public testing::Test {
 protected:
  std::string talk(std::string_view bytes) { return member.talk(session, bytes); }
  // The replies on a new connection, and "closed" if it is.
  std::string alone(std::string_view bytes) {
    RespSession other(member.service, 2, "127.0.0.1:2");
    const std::string replies = member.talk(other, bytes);
    return other.isClosed() ? replies + "closed" : replies;
  }
  std::string failing(std::string_view bytes, bool mayHappen) {
    std::string out;
    session.receive(bytes);
    EXPECT_TRUE(session.processInput(out));
    session.fail(mayHappen, "Why.", out);
    return out;
  }

  InProcessServer member;
  RespSession session{member.service, 1, "127.0.0.1:1"};
};

TEST_F(Sessions, GiveTheSameRepliesAtEverySplitOfTheBytes) {
  const std::string bytes = inResp({"SET", "a", "x\r\ny"}) + "\r\n*0\r\nget a\n" +
                            inResp({"nope"}) + "set b \"1\\x41\\n\" \r\n" + inResp({"GET", "b"});
  for (std::size_t split = 0; split <= bytes.size(); ++split) {
    const std::string first = talk(bytes.substr(0, split));
    EXPECT_EQ(first + talk(bytes.substr(split)),
              "+OK\r\n$4\r\nx\r\ny\r\n-ERR unknown command 'nope', with args beginning with: \r\n"
              "+OK\r\n$3\r\n1A\n\r\n");
  }
}

// What the parser makes of the bytes if it gets so many more at each call.
std::string parsedInPieces(std::string_view bytes, std::size_t piece, std::uint64_t limit) {
  Parser parser;
  Parser::Outcome outcome = Parser::Outcome::Incomplete;
  for (std::size_t size = 0; outcome == Parser::Outcome::Incomplete && size < bytes.size();) {
    size += piece;
    outcome = parser.parse(bytes.substr(0, size), limit, true);
  }
  if (outcome == Parser::Outcome::Incomplete) return "incomplete";
  if (outcome == Parser::Outcome::Failed) return parser.error();
  std::string words = std::to_string(parser.length());
  for (const std::string_view word : parser.words()) words.append("|").append(word);
  return words;
}

TEST(Parser, ReadsAWholeCommandAsOneThatComesByteByByte) {
  const std::string command = inResp({"SET", "key", "ten\r\nbytes"});
  for (std::uint64_t limit = 1; limit <= command.size(); ++limit) {
    EXPECT_EQ(parsedInPieces(command, 100, limit), parsedInPieces(command, 1, limit));
  }
  for (std::size_t at = 1; at < command.size(); ++at) {
    for (const char other : std::string_view("019-+ $*\r\n")) {
      for (const std::size_t replaced : {0, 1}) {
        const std::string bytes = std::string(command).replace(at, replaced, 1, other);
        EXPECT_EQ(parsedInPieces(bytes, 100, 100), parsedInPieces(bytes, 1, 100)) << bytes;
      }
    }
  }
}

TEST_F(Sessions, ReadQuotesAsRedisDoes) {
  EXPECT_EQ(talk("echo 'it\\'s \\n'\r\n"), "$7\r\nit's \\n\r\n");
  EXPECT_EQ(talk("echo a\"b c\"\r\n"), "$4\r\nab c\r\n");
  EXPECT_EQ(talk("echo \"\"\r\n"), "$0\r\n\r\n");
  EXPECT_EQ(talk("echo a\\n\r\n"), "$3\r\na\\n\r\n");
  for (const char* line : {"echo \"a\"b\r\n", "echo 'a\r\n", "echo \"a\\\n"}) {
    EXPECT_EQ(alone(line), "-ERR Protocol error: unbalanced quotes in request\r\nclosed");
  }
}

TEST_F(Sessions, AnswerWhatCameBeforeAProtocolErrorAndNothingAfterIt) {
  EXPECT_EQ(alone("incr n\r\n*1\r\n$2\r\nabc\r\nincr n\r\n"),
            ":1\r\n-ERR Protocol error: a bulk string has another length\r\nclosed");
  EXPECT_EQ(talk("get n\r\n"), "$1\r\n1\r\n");
}

TEST_F(Sessions, RefuseALargeRequestBeforeItsBytesCome) {
  member.service.limits.requestBytes = 100;
  EXPECT_THAT(alone("*2\r\n$3\r\nget\r\n$90\r\n"), EndsWith("100 bytes (--max-request)\r\nclosed"));
  EXPECT_THAT(alone("*9223372036854775807\r\n"), HasSubstr("invalid multibulk length"));
  EXPECT_THAT(alone("*1\r\n$9223372036854775807\r\n"), HasSubstr("invalid bulk length"));
  EXPECT_THAT(alone(std::string(70'000, 'a')), HasSubstr("too big inline request"));
}

TEST_F(Sessions, CloseOnHttp) {
  EXPECT_EQ(alone("POST / HTTP/1.1\r\nHost: a\r\n\r\nset a 1\r\n"), "closed");
  EXPECT_EQ(alone("GET / HTTP/1.0\r\n\r\nset a 1\r\n"), "closed");
  EXPECT_EQ(talk("get a\r\nset version HTTP/1.1\r\n"), "$-1\r\n+OK\r\n");
}

TEST_F(Sessions, SendAPipelineAsOneRequestAndReadsWithoutAnEntry) {
  EXPECT_EQ(talk("incr n\r\nping\r\nget n\r\nincr n\r\n"), ":1\r\n+PONG\r\n$1\r\n1\r\n:2\r\n");
  EXPECT_EQ(talk("get n\r\nexists n\r\n"), "$1\r\n2\r\n:1\r\n");
  EXPECT_EQ(member.entries, 1U);
  EXPECT_EQ(member.reads, 1U);
}

TEST_F(Sessions, RunEachCommandOnceWhenTheStoreStopsEarly) {
  const std::string value(100'000, 'v');
  talk(inResp({"set", "big", value}));
  std::string pipeline;
  std::string expected;
  for (int i = 1; i <= 20; ++i) {
    pipeline += "incr n\r\nget big\r\n";
    expected += ":" + std::to_string(i) + "\r\n$100000\r\n" + value + "\r\n";
  }
  EXPECT_TRUE(talk(pipeline + "*2\r\n$3\r\nget\r\n$1") == expected);
  EXPECT_EQ(talk("\r\nn\r\n"), "$2\r\n20\r\n");
  EXPECT_GT(member.entries, 5U);
}

TEST_F(Sessions, SendARequestAgainThatAnotherHasCrowdedOutOfItsEntry) {
  talk("watch a\r\nmulti\r\nincr n\r\n");
  RespSession other(member.service, 2, "127.0.0.1:2");
  other.receive("eval 'while true do end' 0\r\n");
  session.receive("exec\r\n");
  std::string out;
  const Context entry = {.index = ++member.entries, .version = member.version};
  EXPECT_THAT(member.store.apply(entry, other.processInput(out).value_or(PendingRequest()).bytes),
              HasSubstr("instructions"));
  session.complete(
      member.store.apply(entry, session.processInput(out).value_or(PendingRequest()).bytes), out);
  EXPECT_EQ(out, "");
  alone("set a 1\r\n");
  EXPECT_EQ(talk("get n\r\n"), "*-1\r\n$-1\r\n");
}

TEST_F(Sessions, ReplaceAReplyBeyondTheLimitWithAnError) {
  member.service.limits.replyBytes = 1000;
  talk(inResp({"set", "a", std::string(600, 'v')}));
  EXPECT_THAT(talk("mget a a\r\nping\r\n"),
              EndsWith("--max-reply. Nothing has changed.\r\n+PONG\r\n"));
}

TEST_F(Sessions, LetOnlyAnEntryExpireAKey) {
  talk("set a 1 px 50\r\n");
  member.clock += 20;
  EXPECT_EQ(talk("get a\r\n"), "$1\r\n1\r\n");
  EXPECT_EQ(member.entries, 1U);
  member.clock += 40;
  EXPECT_EQ(talk("get a\r\n"), "$-1\r\n");
  member.clock -= 60;
  EXPECT_EQ(talk("get a\r\n"), "$-1\r\n");
  EXPECT_EQ(member.entries, 2U);
}

TEST_F(Sessions, SayWhetherAFailedCommandMayHappen) {
  EXPECT_EQ(failing("set a 1\r\nget a\r\n", true), "-UNKNOWN Why.\r\n-CLUSTERDOWN Why.\r\n");
  EXPECT_EQ(failing("set a 1\r\n", false), "-CLUSTERDOWN Why.\r\n");
  EXPECT_EQ(failing("multi\r\nset a 1\r\nexec\r\n", true), "+OK\r\n+QUEUED\r\n-UNKNOWN Why.\r\n");
  EXPECT_EQ(talk("exec\r\n"), "-ERR EXEC without MULTI\r\n");
}

TEST_F(Sessions, EndIfNobodyKnowsWhichDatabaseIsSelected) {
  failing("multi\r\nselect 1\r\nset a 1\r\nexec\r\n", false);
  EXPECT_FALSE(session.isClosed());
  failing("multi\r\nselect 1\r\nset a 1\r\nexec\r\n", true);
  EXPECT_TRUE(session.isClosed());
}

TEST_F(Sessions, RunNoTransactionAfterAFailedWatch) {
  EXPECT_EQ(failing("watch a\r\n", false), "-CLUSTERDOWN Why.\r\n");
  EXPECT_THAT(talk("multi\r\nset a 1\r\nexec\r\n"), HasSubstr("-EXECABORT"));
  EXPECT_EQ(talk("multi\r\nget a\r\nexec\r\n"), "+OK\r\n+QUEUED\r\n*1\r\n$-1\r\n");
}

TEST_F(Sessions, MixTheirOwnRepliesIntoATransaction) {
  EXPECT_THAT(talk("multi\r\nincr a\r\nclient id\r\nincr a\r\nexec\r\n"),
              EndsWith("*3\r\n:1\r\n:1\r\n:2\r\n"));
}

TEST_F(Sessions, AbortATransactionWhoseWatchedKeyCameAndWent) {
  talk("watch a\r\n");
  alone("set a 1\r\ndel a\r\n");
  EXPECT_THAT(talk("multi\r\nset b 1\r\nexec\r\nexists b\r\n"), EndsWith("*-1\r\n:0\r\n"));
}

TEST_F(Sessions, RefuseATransactionBeyondTheLimitAsAWhole) {
  member.service.limits.requestBytes = 200;
  const std::string replies = talk("multi\r\nincr a\r\nincr a\r\nincr a\r\nexec\r\nget a\r\n");
  EXPECT_THAT(replies, HasSubstr("at most 200 bytes (--max-request)\r\n-EXECABORT"));
  EXPECT_THAT(replies,
              EndsWith("--max-request if it is below 15MiB. Nothing has changed.\r\n$-1\r\n"));
  EXPECT_EQ(member.service.statistics.limitErrors, 1U);
}

TEST_F(Sessions, RefuseATransactionWhoseOwnCommandsWouldReachALimit) {
  member.service.limits.replyBytes = 1000;
  EXPECT_THAT(talk("multi\nincr a\ncommand\nexec\nget a\n"),
              EndsWith("--max-reply. Nothing has changed.\r\n$-1\r\n"));
  member.service.limits = {.requestBytes = 2 * maxSubscribedNameBytes};
  const std::string name((maxSubscribedNameBytes / 2) + 1, 'c');
  talk("multi\nincr a\n" + inResp({"subscribe", name}) + inResp({"psubscribe", name}));
  EXPECT_THAT(talk("exec\nget a\n"), EndsWith("connection. Nothing has changed.\r\n$-1\r\n"));
  EXPECT_EQ(member.service.statistics.limitErrors, 2U);
  talk("*1\r\n$999999999\r\n");
  EXPECT_EQ(member.service.statistics.limitErrors, 3U);
}

TEST_F(Sessions, ScanSmallValuesInTheOrderOfRedis) {
  talk("sadd s 10 -3 7 200\nzadd z 2 b 2 a 1 d 3 c\n");
  EXPECT_THAT(talk("sscan s 0\n"), EndsWith(inResp({"-3", "7", "10", "200"})));
  EXPECT_THAT(talk("zscan z 0\n"), EndsWith(inResp({"d", "1", "a", "2", "b", "2", "c", "3"})));
}

TEST_F(Sessions, RefuseToGrowBeyondTheMemoryButStillReadAndDelete) {
  member.service.limits.memoryBytes = 10;
  EXPECT_THAT(talk("set a 1\r\nset b 1\r\n"), StartsWith("+OK\r\n-OOM "));
  EXPECT_THAT(talk("multi\r\ndel a\r\nset b 1\r\nexec\r\n"), HasSubstr("because of: OOM"));
  EXPECT_EQ(talk("get a\r\ndel a\r\nset b 1\r\n"), "$1\r\n1\r\n:1\r\n+OK\r\n");
}

TEST_F(Sessions, NeedThePassword) {
  member.service.password = "secret";
  EXPECT_EQ(alone("set a 1\r\n"), "-NOAUTH Authentication required.\r\n");
  for (const std::string guess : {"secre", "secretsecret", "\"\"", "other secret"}) {
    EXPECT_THAT(alone("auth " + guess + "\r\nget a\r\n"), StartsWith("-WRONGPASS"));
  }
  EXPECT_THAT(alone("hello 3\r\n"), StartsWith("-NOAUTH"));
  EXPECT_THAT(alone("hello 3 auth default secret\r\nget a\r\n"), EndsWith("*0\r\n_\r\n"));
  EXPECT_THAT(alone("auth secret\r\nreset\r\nget a\r\n"), HasSubstr("+RESET\r\n-NOAUTH"));
  EXPECT_THAT(alone("*11\r\n"), HasSubstr("unauthenticated multibulk length"));
}

TEST_F(Sessions, RefuseScriptsIfTheyAreOff) {
  member.service.scripts = false;
  for (const char* line : {"eval 'return 1' 0\r\n", "script load a\r\n", "evalsha_ro a 0\r\n"}) {
    EXPECT_THAT(talk(line), HasSubstr("(--no-scripts)"));
  }
  EXPECT_EQ(member.entries, 0U);
}

TEST_F(Sessions, NameTheReasonOfARejectedExecWithoutTheGenericPrefix) {
  const std::string aborted = "-EXECABORT Transaction discarded because of: ";
  EXPECT_EQ(talk("exec now\r\n"), aborted + "wrong number of arguments for 'exec' command\r\n");
  member.service.password = "secret";
  EXPECT_EQ(alone("exec\r\n"), aborted + "NOAUTH Authentication required.\r\n");
}

TEST_F(Sessions, WordAnUnknownSubcommandAndAWrongArityForClientsAndForScripts) {
  EXPECT_EQ(talk("CONFIG help me\r\n"),
            "-ERR wrong number of arguments for 'config|help' command\r\n");
  EXPECT_TRUE(talk("eval \"return redis.pcall('config', 'nope')\" 0\r\n")
                  .starts_with("-ERR Unknown Redis command called from script: "));
  EXPECT_EQ(talk("eval \"return redis.pcall('config', 'help', 'me')\" 0\r\n"),
            "-ERR Wrong number of args calling Redis command from script\r\n");
}

TEST_F(Sessions, LetAScriptOverdrawTheMemoryOnlyAfterAWriteThatWasNotRejected) {
  member.service.limits.memoryBytes = 10;
  talk("set a 1\r\n");
  const std::string rejected = "redis.pcall('set', 'b', 1) ";
  const std::string last = "return redis.pcall('set', 'c', 1)";
  EXPECT_THAT(talk(inResp({"eval", rejected + last, "0"})), StartsWith("-OOM "));
  EXPECT_EQ(talk(inResp({"eval", rejected + "redis.call('del', 'b') " + last, "0"})), "+OK\r\n");
}

TEST_F(Sessions, KeepTextOutOfTheProtocol) {
  EXPECT_EQ(talk(inResp({"a\r\n+OK"})),
            "-ERR unknown command 'a  +OK', with args beginning with: \r\n");
  EXPECT_EQ(talk("info raft\r\n"), "$16\r\n# Raft\r\na:b  c\r\n\r\n");
  EXPECT_THAT(talk("client setname \"a\\nb\"\r\n"), StartsWith("-ERR Client names"));
}

TEST_F(Sessions, SayThatAClientNameIsTooLong) {
  const std::string longest(maxClientNameBytes, 'n');
  const std::string tooLong = " cannot be longer than 1024 bytes.\r\n";
  EXPECT_EQ(talk("client setname " + longest + "\r\n"), "+OK\r\n");
  EXPECT_EQ(talk("client setname " + longest + "n\r\n"), "-ERR Client names" + tooLong);
  EXPECT_EQ(talk("hello 2 setname " + longest + "n\r\n"), "-ERR Client names" + tooLong);
  EXPECT_EQ(talk("client setinfo lib-name " + longest + "n\r\n"), "-ERR lib-name" + tooLong);
  EXPECT_EQ(talk("client getname\r\n"), "$1024\r\n" + longest + "\r\n");
}

TEST_F(Sessions, DescribeCommandsAndSettings) {
  EXPECT_EQ(talk("command getkeys mset a 1 b 2\r\n"), "*2\r\n$1\r\na\r\n$1\r\nb\r\n");
  EXPECT_EQ(talk("command getkeys eval s 1 k v\r\n"), "*1\r\n$1\r\nk\r\n");
  EXPECT_THAT(talk("command info get\r\n"), StartsWith("*1\r\n*10\r\n$3\r\nget\r\n:2\r\n*2\r\n"));
  EXPECT_EQ(talk("config get SA*\r\n"), "*2\r\n$4\r\nsave\r\n$0\r\n\r\n");
  EXPECT_EQ(talk("config put a b\r\n"), "-ERR unknown subcommand 'put'. Try CONFIG HELP.\r\n");
  EXPECT_EQ(talk("wait 1 0\r\nwaitaof 1 1 0\r\n"), ":1\r\n*2\r\n:1\r\n:1\r\n");
}

TEST_F(Sessions, CloseAnotherOnRequest) {
  EXPECT_EQ(alone("client kill id 7\r\nclient kill type normal\r\n"), ":0\r\n:1\r\n");
  EXPECT_TRUE(session.isClosed());
}

TEST_F(Sessions, RefuseWhatMayAddDataWhileTheDisksAreFull) {
  talk("mset a 1 b 2\r\nmulti\r\nset c 3\r\n");
  member.service.whyNoRoom = "Why.";
  const std::uint64_t entries = member.entries;
  const std::string refusal = "OOM command not allowed while the disks are full. Why.\r\n";
  EXPECT_THAT(talk("exec\r\n"), testing::AllOf(StartsWith("-EXECABORT"), EndsWith(refusal)));
  EXPECT_EQ(talk("incr a\r\n"), "-" + refusal);
  EXPECT_THAT(talk("multi\r\nset c 3\r\nexec\r\n"), HasSubstr(refusal + "-EXECABORT"));
  EXPECT_EQ(member.entries, entries);
  EXPECT_EQ(talk("del a\r\nset c 3\r\nexpire b 9\r\n"), ":1\r\n-" + refusal + ":1\r\n");
  EXPECT_THAT(talk("multi\r\ndel b\r\nexec\r\n"), EndsWith("*1\r\n:1\r\n"));
  EXPECT_EQ(talk("eval_ro return 0\r\n"), "$-1\r\n");
}

// A search of all ids for each client would outlast the test's timeout.
TEST_F(Sessions, ListAFewOfVeryManyClientsByVeryManyIds) {
  constexpr std::uint64_t count = 100'000;
  std::deque<RespSession> others;
  for (std::uint64_t id = 100; id < count; ++id) others.emplace_back(member.service, id, "");
  std::string command;
  Reply words(command, Protocol::Resp2);
  words.array(3 + (5 * count));
  for (const std::string_view word : {"client", "list", "id"}) words.bulk(word);
  for (std::uint64_t id = count; id < 6 * count; ++id) words.bulk(std::to_string(id - 2));
  EXPECT_EQ(std::ranges::count(talk(command), '\n'), 4);
}

TEST_F(Sessions, RunScriptsOnFullDisksAsInFullMemory) {
  talk("mset lock 1 job 2\r\n");
  member.service.whyNoRoom = "Why.";
  const auto eval = [](std::string_view script) { return inResp({"eval", script, "0"}); };
  const std::string add = "redis.call('set', 'new', 1)";
  const std::string refusal = "-OOM command not allowed while the disks are full.";
  EXPECT_EQ(talk(eval("return redis.call('del', 'lock')")), ":1\r\n");
  EXPECT_THAT(talk(eval(add)), StartsWith(refusal));
  EXPECT_THAT(talk(eval("#!lua\nreturn 1")), StartsWith(refusal));
  EXPECT_THAT(talk("multi\r\n" + eval(add) + "exec\r\n"), HasSubstr(refusal));
  EXPECT_EQ(talk("exists new\r\n"), ":0\r\n");
  talk(eval("redis.call('del', 'job') " + add));
  EXPECT_EQ(talk("exists new\r\n"), ":1\r\n");
  EXPECT_THAT(talk("script load return\r\n"), StartsWith("$40"));
  EXPECT_FALSE(member.service.statistics.hasRefusedForMemory);
}

TEST_F(Sessions, RefuseScriptsOnFullDisksBeforeVersion3) {
  member.version = 2;
  member.service.whyNoRoom = "Why.";
  for (const std::string line : {"eval x 0", "evalsha x 0", "script load x"}) {
    EXPECT_THAT(talk(line + "\r\n"), StartsWith("-OOM"));
  }
  EXPECT_EQ(talk("del a\r\n"), ":0\r\n");
}

TEST(Requests, ThatAreCutOrOfNoFormatChangeNothing) {
  std::string request = beginRequest({});
  const std::size_t header = request.size();
  appendCommand(request, std::vector<std::string_view>{"set", "a", "1"});
  Store store;
  for (std::size_t size = 0; size < request.size(); ++size) {
    if (size == header) continue;
    EXPECT_THAT(store.apply({}, request.substr(0, size)), HasSubstr("cannot read"));
  }
  EXPECT_THAT(store.apply({}, '\0' + request.substr(1)), HasSubstr("cannot read"));
  EXPECT_EQ(store.data().keyCount(), 0U);
}

TEST(Requests, HaveWordsOfAnySizeAndOneFormForEach) {
  for (const std::size_t size : {0, 1, 127, 128, 16'383, 16'384}) {
    const std::string word(size, 'x');
    std::string request = beginRequest({});
    appendCommand(request, std::vector<std::string_view>{"echo", word});
    appendCommand(request, std::vector<std::string_view>{word});
    const RequestReader reader = RequestReader::open(request).value_or(RequestReader());
    ASSERT_EQ(reader.size(), 2U);
    EXPECT_THAT(reader.command(0), testing::ElementsAre("echo", word));
    EXPECT_THAT(reader.command(1), testing::ElementsAre(word));
  }
  using namespace std::string_literals;
  EXPECT_TRUE(RequestReader::open(beginRequest({}) + "\x01\x01x"));
  EXPECT_FALSE(RequestReader::open(beginRequest({}) + "\x01\x81\x00x"s));
}

}  // namespace
}  // namespace raft::redis::session_test
