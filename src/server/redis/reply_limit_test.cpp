// What fits into --max-reply.
#include <gmock/gmock.h>

#include "redis/lua/eval_test_support.h"
#include "redis/session_test_support.h"

namespace raft::redis::reply_limit_test {
namespace {

using eval_support::Words;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::StartsWith;

TEST(AnAcceptedValue, CanBeReadInEachWay) {
  const std::string job(15'000 - 50, 'j');
  const std::string third(4900, 'j');
  const std::string popTwice = "local job = redis.call('lpop', 'q') return {job, job}";
  for (const MachineVersion version : {MachineVersion{4}, latestVersion}) {
    InProcessServer member;
    member.version = version;
    member.service.limits = {.requestBytes = 15'000, .replyBytes = 8000};
    RespSession session(member.service, 1, "a");
    member.talk(session, inResp({"XADD", "s", "*", "a", third, "b", third, "c", third}));
    for (const std::string& read :
         {inResp({"LINDEX", "q", "0"}), inResp({"BRPOP", "q", "0"}),
          inResp({"EVAL", popTwice, "0"}), std::string("MULTI\nLPOP q\nLLEN q\nEXEC\n"),
          inResp({"XREAD", "STREAMS", "s", "0"}),
          inResp({"EVAL", "return redis.call('xrange', 's', '-', '+')", "0"})}) {
      EXPECT_EQ(member.talk(session, inResp({"RPUSH", "q", job}) + read).contains(third),
                version == latestVersion)
          << read;
    }
  }
}

TEST(AnAcceptedValue, LeavesTheLimitInForceForTheRest) {
  InProcessServer member;
  member.service.limits.replyBytes = 8000;
  RespSession session(member.service, 1, "a");
  member.talk(session, "SETRANGE large 9000 x\nSETRANGE small 3000 x\n");
  for (const char* read : {"MGET large large\n", "GET large\nMGET small small small\n",
                           "MULTI\nGET large\nGET small\nGET small\nEXEC\n"}) {
    EXPECT_THAT(member.talk(session, read), HasSubstr("more than 8000 bytes")) << read;
  }
}

TEST(AnAcceptedValue, CanBeReadAfterAnUpgradeWithBothLimitsAt8MiB) {
  InProcessServer member;
  member.version = 4;
  RespSession session(member.service, 1, "a");
  const std::string job(9U << 20, 'j');
  EXPECT_EQ(member.talk(session, inResp({"RPUSH", "q", job})), ":1\r\n");
  member.version = latestVersion;
  member.service.limits = {.requestBytes = 8U << 20, .replyBytes = 8U << 20};
  EXPECT_TRUE(member.talk(session, "LPOP q\n").contains(job));
}

class CountedErrors : public eval_support::ScriptTest {
 protected:
  CountedErrors() { context.version = 4; }
  const Words failing = {"RENAME", "no", "key"};
};

TEST_F(CountedErrors, HaveTheirTrueSize) {
  header = {.limits = {.replyBytes = 2'000'000}, .isTransaction = true};
  const std::vector<Words> commands(5000, failing);
  const Words script = {"EVAL", "local r = {} for i = 1, 5000 do r[i] = {err = 'E'} end return r",
                        "0"};
  EXPECT_THAT(send(commands), ElementsAre(StartsWith("-EXECABORT")));
  EXPECT_THAT(say(script), StartsWith("-EXECABORT"));
  context.version = 5;
  EXPECT_EQ(send(commands).size(), 5001U);
  EXPECT_EQ(say(script), "+OK");
  header.limits.replyBytes = 50'000;
  EXPECT_THAT(send(commands), ElementsAre(StartsWith("-EXECABORT")));
}

TEST_F(CountedErrors, TakeOnlyTheirTrueSizeOfAScriptsMemory) {
  header.limits.scriptBytes = 300'000;
  const char* script = "for i = 1, 1000 do redis.pcall('rename', 'no', 'key') end return 1";
  refuses(script, "--script-memory");
  context.version = 5;
  EXPECT_EQ(eval(script), ":1");
  for (std::uint64_t bytes = 9000; bytes < 9400; bytes += 16) {
    header.limits.scriptBytes = bytes;  // so each allocation of the loop is the last one in turn
    refuses("for i = 1, 1000 do redis.pcall('expire', 'k', 1, i) end", "--script-memory");
  }
}

TEST_F(CountedErrors, AreNeverLargerThanInVersion4) {
  for (std::size_t size = 500; size < 520; ++size) {
    for (const std::size_t ofScript : {std::size_t{0}, size}) {
      const auto countedIn = [&](MachineVersion version) {
        std::string out;
        Reply reply(out, Protocol::Resp2, 1000, errorSizeIn(version));
        reply.error(std::string(size, 'e'), ofScript);
        return reply.countedBytes();
      };
      EXPECT_EQ(countedIn(5), std::min(countedIn(1), countedIn(4))) << size;
    }
  }
}

TEST_F(CountedErrors, TakeNoRoomFromTheNextReplyOfAPipeline) {
  say({"SET", "k", std::string(1980, 'v')});
  header.limits.replyBytes = 2000;
  EXPECT_EQ(send({failing, {"GET", "k"}}).size(), 1U);  // the session sends the rest again
  EXPECT_THAT(say({"GET", "k"}), StartsWith("$1980"));
  context.version = 5;
  EXPECT_THAT(send({failing, {"GET", "k"}}), ElementsAre(StartsWith("-ERR"), StartsWith("$1980")));
}

}  // namespace
}  // namespace raft::redis::reply_limit_test
