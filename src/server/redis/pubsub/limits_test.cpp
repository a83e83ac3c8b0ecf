#include <string>

#include <gmock/gmock.h>

#include "redis/pubsub/sentinel_channels.h"
#include "redis/session_test_support.h"

namespace raft::redis::pubsub::limits_test {

TEST(PubSubLimits, AListOfChannelsBeyondTheReplyLimitFailsItsTransaction) {
  InProcessServer member;
  RespSession subscriber{member.service, 1, "a"};
  RespSession client{member.service, 2, "b"};
  member.talk(subscriber, "SUBSCRIBE " + std::string(1001, 'c') + "\n");
  member.service.limits.replyBytes = 1000;
  EXPECT_THAT(member.talk(client, "PUBSUB CHANNELS\n"), testing::StartsWith("-ERR"));
  EXPECT_THAT(member.talk(client, "MULTI\nSET key 1\nPUBSUB CHANNELS\nEXEC\n"),
              testing::HasSubstr("+QUEUED\r\n-"));
  EXPECT_EQ(member.talk(client, "EXISTS key\n"), ":0\r\n");
}

TEST(PubSubLimits, AFamilyOfSentinelEventsNeedsItsSign) {
  EXPECT_TRUE(isSentinelChannel("+failover-state-select-slave"));
  EXPECT_FALSE(isSentinelChannel("failover-state-select-slave"));
  EXPECT_FALSE(isSentinelChannel("+news"));
}

}  // namespace raft::redis::pubsub::limits_test
