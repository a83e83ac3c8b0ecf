// A client sends the text of a script once, whatever the reply.
#include <gmock/gmock.h>

#include "redis/session_test_support.h"

namespace raft::redis::session_scripts_test {
namespace {

using testing::EndsWith;
using testing::HasSubstr;

class ARefusedScript : public testing::Test {
 protected:
  ARefusedScript() { server.service.limits = {.requestBytes = 4000, .scriptInstructions = 50'000}; }

  std::string talk(const std::string& bytes) { return server.talk(session, bytes); }
  static std::string multi(const std::string& commands) { return "MULTI\n" + commands + "EXEC\n"; }
  // The transaction has room for only one copy of the text.
  void expectCallsWork() {
    EXPECT_THAT(talk(multi("DEL n\n" + call + call)), EndsWith(":1\r\n:2\r\n"));
    EXPECT_THAT(talk("SCRIPT FLUSH\n" + call), HasSubstr("NOSCRIPT"));
  }

  InProcessServer server;
  RespSession session{server.service, 1, "client"};
  std::string text =
      "for i = 1, ARGV[1] do end return redis.call('incr', 'n')" + std::string(2000, ' ');
  std::string quick = inResp({"EVAL", text, "0", "1"});
  std::string slow = inResp({"EVAL", text, "0", "1e9"});
  std::string call = inResp({"EVALSHA", sha1Hex(text), "0", "1"});
  std::string large = inResp({"SET", "k", std::string(3000, 'x')});
};

TEST_F(ARefusedScript, RunsByItsShaAfterALimitOrAnUnknownCommand) {
  for (const MachineVersion version : {MachineVersion(3), MachineVersion(4), latestVersion}) {
    server.version = version;
    for (const std::string& refused :
         {slow, multi(slow), multi(quick + large), multi(large + quick), multi(quick + "DUMP k\n"),
          multi("SETRANGE k 9999 x\n" + quick), multi(inResp({"SCRIPT", "LOAD", text}) + large),
          slow + multi(call + large), slow + "MULTI\n" + call + "DISCARD\n"}) {
      EXPECT_THAT(talk(refused), HasSubstr("-E"));
      expectCallsWork();
    }
  }
}

TEST_F(ARefusedScript, RunsByItsShaAfterAFailedRequest) {
  for (const std::string& lost : {"GET k\n" + quick, multi(quick)}) {
    std::string out;
    session.receive(lost);
    ASSERT_TRUE(session.processInput(out));
    session.fail(false, "There is no leader.", out);
    expectCallsWork();
  }
}

TEST_F(ARefusedScript, RunsByItsShaAfterFullDisks) {
  server.service.whyNoRoom = "No room.";
  EXPECT_THAT(talk(multi(quick + "SET k v\n")), HasSubstr("EXECABORT"));
  server.service.whyNoRoom.clear();
  expectCallsWork();
}

TEST_F(ARefusedScript, RunsByItsShaAfterFullDisksHaveRefusedOnlyIt) {
  text.insert(0, "#!lua\n");
  call = inResp({"EVALSHA", sha1Hex(text), "0", "1"});
  server.service.whyNoRoom = "No room.";
  EXPECT_THAT(talk(multi(inResp({"EVAL", text, "0", "1"}))), HasSubstr("*1\r\n-OOM"));
  server.service.whyNoRoom.clear();
  expectCallsWork();
}

TEST_F(ARefusedScript, RunsByItsShaAfterADeniedSettingAndADeniedFlush) {
  talk("ACL SETUSER ann on nopass ~* +@all -script|flush\nAUTH ann any\n");
  EXPECT_THAT(talk(multi(quick + "CONFIG SET redelivery no\n")), HasSubstr("NOPERM"));
  EXPECT_THAT(talk("SCRIPT FLUSH\n"), HasSubstr("NOPERM"));
  EXPECT_THAT(talk(multi(call)), EndsWith(":1\r\n"));
}

TEST_F(ARefusedScript, RunsInTheSamePipelineAndStaysReadOnly) {
  EXPECT_THAT(talk(slow + call + call), EndsWith(":1\r\n:2\r\n"));
  EXPECT_THAT(talk("SCRIPT FLUSH\n" + slow + inResp({"EVALSHA_RO", sha1Hex(text), "0", "1"})),
              HasSubstr("read-only"));
}

TEST_F(ARefusedScript, IsUnknownWhereRedisRefusesToo) {
  talk(multi(quick + "GET\n") + multi(quick + "NOSUCH\n") + "WATCH k\nSET k v\n" + multi(quick));
  EXPECT_THAT(talk(call), HasSubstr("NOSCRIPT"));
}

TEST_F(ARefusedScript, ThatHadNoRoomLeavesNoHalfOfATransaction) {
  talk(inResp({"EVAL", text + " ", "0", "1e9"}) + slow);
  EXPECT_THAT(talk(multi("SET k v\n" + call)), HasSubstr("because of: NOSCRIPT"));
  EXPECT_EQ(talk("EXISTS k\n"), ":0\r\n");
  EXPECT_THAT(talk(multi(quick + call)), EndsWith(":1\r\n:2\r\n"));
}

}  // namespace
}  // namespace raft::redis::session_scripts_test
