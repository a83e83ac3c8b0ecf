// Guests of the Sentinel port.
#include <gmock/gmock.h>

#include "redis/session_test_support.h"

namespace raft::redis::sentinel_test {
namespace {

using testing::EndsWith;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

class SentinelGuest : public testing::Test {
 protected:
  SentinelGuest() {
    member.service.password = "secret";
    member.service.admitsGuests = true;
    guest.client.isAuthenticated = false;
    guest.subscriber.isAtSentinelPort = true;
  }
  std::string say(const std::string& line) { return member.talk(guest, line + "\r\n"); }

  InProcessServer member;
  RespSession guest{member.service, 1, "a"};
  RespSession client{member.service, 2, "b"};
};

TEST_F(SentinelGuest, HearsOnlyFailoversByThePatternsOfNodeRedis) {
  EXPECT_THAT(
      say("PSUBSCRIBE switch-master [-+]sdown +slave +sentinel [-+]odown +slave-reconf-done"),
      EndsWith(":6\r\n"));
  pubsub::Broker& broker = member.service.broker;
  for (const char* channel : {"news", "switch-master", "+sdown"})
    broker.publish(channel, "private");
  broker.announceAtSentinelPort("+sdown", "old");
  broker.announceAtSentinelPort("+switch-master", "new");
  std::string replies;
  EXPECT_EQ(guest.subscriber.outbox.take(replies, SIZE_MAX),
            inResp({"pmessage", "[-+]sdown", "+sdown", "old"}) +
                inResp({"pmessage", "switch-master", "+switch-master", "new"}));
}

TEST_F(SentinelGuest, CannotMakeUpPatterns) {
  for (const std::string pattern :
       {"n*", "**", "[-+]", "[-+]*", "[-+][-+]sdown", "+sdown*", "''"}) {
    EXPECT_THAT(say("PSUBSCRIBE * " + pattern), StartsWith("-NOAUTH")) << pattern;
  }
  EXPECT_EQ(guest.subscriber.count(), 0U);
}

TEST_F(SentinelGuest, HasANameThatNoQueueTakesForAWorker) {
  EXPECT_THAT(say("HELLO 3 SETNAME first"), HasSubstr("sentinel"));
  EXPECT_EQ(say("CLIENT GETNAME"), "$5\r\nfirst\r\n");
  EXPECT_EQ(say("CLIENT SETNAME worker"), "+OK\r\n");
  EXPECT_THAT(say("CLIENT SETNAME " + std::string(maxClientNameBytes + 1, 'n')),
              StartsWith("-ERR"));
  EXPECT_THAT(member.talk(client, "CLIENT LIST\r\n"), Not(HasSubstr("worker")));
  EXPECT_EQ(say("AUTH secret"), "+OK\r\n");
  EXPECT_THAT(member.talk(client, "CLIENT LIST\r\n"), HasSubstr("name=worker"));
}

}  // namespace
}  // namespace raft::redis::sentinel_test
