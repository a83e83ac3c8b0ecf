// The commands for cluster clients, with and without cluster mode.
#include <gmock/gmock.h>

#include "redis/session_test_support.h"

namespace raft::redis::cluster_test {
namespace {

using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

class ClusterMode : public testing::Test {
 protected:
  ClusterMode() {
    member.service.cluster = [this] { return view; };
  }
  std::string say(const std::string& line) { return member.talk(session, line + "\r\n"); }

  ClusterView view = {.nodes = {{.id = "a", .host = "one", .port = 1},
                                {.id = "b", .host = "::1", .port = 2, .isMyself = true},
                                {.id = "c", .host = "three", .port = 3, .isDown = true}},
                      .epoch = 7};
  InProcessServer member;
  RespSession session{member.service, 1, "a"};
};

TEST_F(ClusterMode, SlotsOmitsAMemberThatIsDownUnderEveryVersion) {
  member.version = 1;
  EXPECT_EQ(say("CLUSTER SLOTS"),
            "*1\r\n*4\r\n:0\r\n:16383\r\n"
            "*4\r\n$3\r\none\r\n:1\r\n$1\r\na\r\n*0\r\n"
            "*4\r\n$3\r\n::1\r\n:2\r\n$1\r\nb\r\n*0\r\n");
  EXPECT_THAT(say("COMMAND INFO cluster"), HasSubstr("cluster|slots"));
  EXPECT_EQ(member.entries + member.reads, 0U);
}

TEST_F(ClusterMode, NodesMarksAMemberThatIsDown) {
  EXPECT_THAT(say("CLUSTER NODES"), HasSubstr("\na one:1@0 master - 0 0 7 connected 0-16383\n"
                                              "b ::1:2@0 myself,slave a 0 0 7 connected\n"
                                              "c three:3@0 slave,fail a 0 0 7 disconnected\n\r"));
}

TEST_F(ClusterMode, AMemberWithoutAPrimarySendsClientsElsewhere) {
  EXPECT_THAT(say("CLUSTER INFO"), HasSubstr("cluster_state:ok"));
  view.nodes[0].isDown = true;
  EXPECT_EQ(say("CLUSTER MYID"), "$1\r\nb\r\n");
  for (const std::size_t known : {3U, 0U}) {
    view.nodes.resize(known);
    EXPECT_THAT(say("CLUSTER INFO"), HasSubstr("cluster_state:fail"));
    for (const char* line : {"CLUSTER SLOTS", "CLUSTER SHARDS", "CLUSTER NODES"}) {
      RespSession other(member.service, 2, "b");
      EXPECT_EQ(member.talk(other, std::string(line) + "\r\n"), "");
      EXPECT_TRUE(other.isClosed()) << line;
    }
  }
  EXPECT_THAT(say("CLUSTER MYID"), StartsWith("-CLUSTERDOWN"));
}

TEST_F(ClusterMode, AReplicaTakesWritesAcrossSlots) {
  EXPECT_EQ(say("READONLY\r\nMSET a 1 b 2\r\nREADWRITE"), "+OK\r\n+OK\r\n+OK\r\n");
  EXPECT_EQ(say("MULTI\r\nCLUSTER KEYSLOT 123456789\r\nEXEC"),
            "+OK\r\n+QUEUED\r\n*1\r\n:12739\r\n");
}

TEST_F(ClusterMode, LeavesNoTraceWhileItIsOff) {
  EXPECT_THAT(say("HELLO"), HasSubstr("cluster"));
  member.service.cluster = {};
  EXPECT_THAT(say("HELLO"), HasSubstr("standalone"));
  for (const char* line : {"CLUSTER", "cluster slots", "CLUSTER HELP", "CLUSTER x", "READONLY",
                           "READONLY x", "ReadWrite"}) {
    EXPECT_THAT(say(line), StartsWith("-ERR unknown command")) << line;
  }
  EXPECT_THAT(say("GET a\r\nCLUSTER HELP"), StartsWith("$-1\r\n-ERR unknown command"));
  EXPECT_THAT(say("COMMAND LIST"), Not(HasSubstr("cluster")));
  EXPECT_EQ(say("COMMAND DOCS cluster cluster|slots readonly readwrite"), "*0\r\n");
  EXPECT_EQ(say("COMMAND GETKEYS CLUSTER KEYSLOT a"), "-ERR Invalid command specified\r\n");
}

TEST_F(ClusterMode, DoesNotChangeWhatAScriptSees) {
  InProcessServer plain;
  RespSession other(plain.service, 1, "a");
  for (std::uint32_t version = 1; version <= latestVersion.value; ++version) {
    member.version = plain.version = version;
    for (const std::string words : {"CLUSTER SLOTS", "CLUSTER HELP", "READONLY"}) {
      const std::string line = "EVAL 'return redis.pcall(unpack(ARGV))' 0 " + words;
      const std::string reply = say(line);
      EXPECT_EQ(reply, plain.talk(other, line + "\r\n"));
      EXPECT_EQ(reply.contains("Unknown Redis command"), version < 5) << reply;
    }
  }
}

}  // namespace
}  // namespace raft::redis::cluster_test
