// Sessions, a store and a broker, wired as in a member.
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "redis/session_test_support.h"

namespace raft::redis::pubsub_test {
namespace {

using pubsub::Kind;
using pubsub::Loss;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::StartsWith;

std::string message(std::string_view channel, std::string_view text, char type = '*') {
  return type + inResp({"message", channel, text}).substr(1);
}

class PubSub : public testing::Test {
 protected:
  PubSub() { server.store = Store(&observer); }

  static std::string unread(RespSession& session, std::string replies = {}) {
    return session.subscriber.outbox.take(replies, SIZE_MAX);
  }
  std::string say(RespSession& session, std::string_view bytes) {
    std::string out = unread(session, server.talk(session, bytes));
    broker.endTurn();
    return out;
  }
  std::string publish(std::string_view channel, std::string_view text) {
    return say(publisher, inResp({"PUBLISH", channel, text}));
  }

  InProcessServer server;
  pubsub::Broker& broker = server.service.broker;
  Observer observer = {.onPublish = std::bind_front(&pubsub::Broker::publish, &broker)};
  RespSession publisher{server.service, 1, "a"};
  RespSession one{server.service, 2, "b"};
  RespSession two{server.service, 3, "c"};
};

TEST_F(PubSub, AClientLearnsTheReceiversAtItsMemberAndAScriptOfVersion6DoesNot) {
  server.version = 6;
  say(one, "SUBSCRIBE a\r\nPSUBSCRIBE ?\r\n");
  EXPECT_EQ(say(publisher, "PUBLISH a 1\r\nPUBLISH b 2\r\nPUBLISH cc 3\r\n"), ":2\r\n:1\r\n:0\r\n");
  EXPECT_EQ(unread(one), message("a", "1") + inResp({"pmessage", "?", "a", "1"}) +
                             inResp({"pmessage", "?", "b", "2"}));
  EXPECT_THAT(say(publisher, "MULTI\r\nPUBLISH a 1\r\nEXEC\r\n"), HasSubstr("*1\r\n:2\r\n"));
  unread(one);
  EXPECT_EQ(say(publisher, inResp({"EVAL_RO", "return redis.call('publish', 'b', 4)", "0"})),
            ":1\r\n");
  EXPECT_EQ(unread(one), inResp({"pmessage", "?", "b", "4"}));
}

TEST_F(PubSub, ASubscriptionBeginsAfterItsReadIndex) {
  std::string out;
  one.receive("SUBSCRIBE a\r\nSUBSCRIBE b\r\n");
  const PendingRequest request = one.processInput(out).value_or(PendingRequest());
  EXPECT_TRUE(request.isReadOnly);
  EXPECT_EQ(publish("a", "old"), ":0\r\n");
  EXPECT_EQ(out, "");
  one.complete(server.answer(request), out);
  EXPECT_EQ(one.subscriber.count(), 2U);
  EXPECT_EQ(unread(one), "");

  out.clear();
  two.receive("SUBSCRIBE a\r\n");
  two.processInput(out);
  two.fail(false, "No leader.", out);
  EXPECT_TRUE(out.empty() && two.isClosed());
  EXPECT_EQ(two.subscriber.count(), 0U);
}

TEST_F(PubSub, ATransactionThatAbortsPublishesNothing) {
  say(one, "SUBSCRIBE a\r\n");
  say(publisher, "WATCH k\r\nSET k 1\r\nMULTI\r\nPUBLISH a 1\r\nEXEC\r\n");
  EXPECT_EQ(unread(one), "");
}

TEST_F(PubSub, VersionOneDoesNotPublish) {
  server.version = 1;
  say(one, "SUBSCRIBE a\r\n");
  EXPECT_THAT(publish("a", "1"), HasSubstr("needs version 2"));
  EXPECT_THAT(say(publisher, inResp({"EVAL", "return redis.call('publish', 'a', 1)", "0"})),
              HasSubstr("Unknown Redis command"));
  EXPECT_EQ(unread(one), "");
  EXPECT_THAT(say(two, "SELECT 1\r\nSUBSCRIBE a\r\n"), HasSubstr("needs version 2"));
}

TEST_F(PubSub, AnOwnMessageFollowsItsReplyAndPrecedesTheNext) {
  say(one, "HELLO 3\r\nSUBSCRIBE a\r\n");
  EXPECT_EQ(say(one, "PUBLISH a 1\r\nPING\r\nPUBLISH a 2\r\n"),
            ":1\r\n" + message("a", "1", '>') + "+PONG\r\n:1\r\n" + message("a", "2", '>'));
}

TEST_F(PubSub, AReplyNeverSplitsOrOvertakesAMessage) {
  say(one, "SUBSCRIBE a\r\n");
  publish("a", "first");
  std::string replies;
  std::string got = one.subscriber.outbox.take(replies, 7);
  publish("a", "second");
  replies = server.talk(one, "RESET\r\n");
  while (one.subscriber.outbox.bytes() != 0) got += one.subscriber.outbox.take(replies, 3);
  EXPECT_EQ(got, message("a", "first") + message("a", "second") + "+RESET\r\n");
  EXPECT_EQ(broker.heldBytes(), 0U);
  EXPECT_EQ(one.subscriber.outbox.replyBytes(), 0U);
}

TEST_F(PubSub, ATurnWakesEachReceiverOnce) {
  int turns = 0;
  broker.onTurnBegun = [&] { ++turns; };
  broker.publish("a", "unheard");
  say(one, "SUBSCRIBE a b\r\n");
  say(two, "SUBSCRIBE c\r\n");
  for (const char* channel : {"a", "b", "a"}) broker.publish(channel, "x");
  EXPECT_EQ(turns, 1);
  EXPECT_THAT(broker.endTurn(), ElementsAre(2));
}

TEST_F(PubSub, AllReceiversShareOneCopy) {
  std::vector<std::unique_ptr<RespSession>> crowd;
  for (std::uint64_t id = 10; id < 1010; ++id) {
    crowd.push_back(std::make_unique<RespSession>(server.service, id, ""));
    crowd.back()->subscriber.subscribe(Kind::Pattern, id % 2 == 0 ? "*" : "a*");
  }
  EXPECT_EQ(publish("a", std::string(1'000'000, 'x')), ":1000\r\n");
  EXPECT_LT(broker.heldBytes(), 1'100'000U);
  crowd.clear();
  EXPECT_EQ(broker.heldBytes(), 0U);
  EXPECT_EQ(broker.patternCount(), 0U);
}

TEST_F(PubSub, ASlowSubscriberIsCutOffAtEitherLimit) {
  for (std::uint64_t* limit : {&broker.maxUnreadBytes, &broker.maxHeldBytes}) {
    const std::uint64_t usual = std::exchange(*limit, 10'000);
    RespSession slow(server.service, 4, "");
    say(slow, "SUBSCRIBE a\r\n");
    say(one, "SUBSCRIBE a\r\n");
    const std::string text(1000, 'x');
    for (int i = 0; i < 11; ++i) {
      publish("a", text);
      EXPECT_EQ(unread(one), message("a", text));
    }
    EXPECT_EQ(slow.subscriber.loss(), Loss::Slow);
    EXPECT_EQ(slow.subscriber.count(), 0U);
    EXPECT_EQ(broker.heldBytes(), 0U);
    *limit = usual;
  }
}

TEST_F(PubSub, AMessageBeyondTheLimitArrivesWithItsNeighbours) {
  broker.maxUnreadBytes = 1000;
  say(one, "SUBSCRIBE a\r\n");
  const std::string large(2000, 'x');
  for (const std::string& text : {std::string("1"), large, std::string("2")}) publish("a", text);
  EXPECT_EQ(unread(one), message("a", "1") + message("a", large) + message("a", "2"));
}

TEST_F(PubSub, ASnapshotCutsOffOnlySubscribers) {
  say(one, "PSUBSCRIBE *\r\n");
  broker.onSnapshotLoaded();
  EXPECT_THAT(broker.endTurn(), ElementsAre(2));
  EXPECT_EQ(one.subscriber.loss(), Loss::Snapshot);
  EXPECT_EQ(publish("a", "1"), ":0\r\n");
}

TEST_F(PubSub, ACostlyPatternCutsOffOnlyItsSubscribers) {
  say(one, inResp({"PSUBSCRIBE", "*" + std::string(1000, 'a') + "b"}));
  say(two, "PSUBSCRIBE *a\r\n");
  EXPECT_EQ(publish(std::string(10'000, 'a'), "x"), ":1\r\n");
  EXPECT_EQ(one.subscriber.loss(), Loss::Pattern);
  EXPECT_FALSE(two.subscriber.loss());
}

TEST_F(PubSub, ThePatternsOfATurnShareItsSteps) {
  // Each match reads this set twice, which takes nearly maxStepsPerMatch.
  say(one, inResp({"PSUBSCRIBE", "*[" + std::string(maxStepsPerMatch / 2 - 10, '!') + "]"}));
  say(two, "PSUBSCRIBE a*\r\n");
  broker.publish("ab", "x");
  EXPECT_FALSE(one.subscriber.loss());
  for (std::uint64_t i = 0; i < maxPatternStepsPerTurn / maxStepsPerMatch + 1; ++i) {
    broker.publish("ab", "x");
  }
  EXPECT_EQ(one.subscriber.loss(), Loss::Pattern);
  EXPECT_EQ(broker.receiversOf("ab"), 1U);
}

TEST_F(PubSub, APatternMatchesBeyondItsIndexedPrefix) {
  const std::string stem(maxPatternPrefixBytes + 5, 's');
  say(one, inResp({"PSUBSCRIBE", stem + "*", stem, "s\\s*", "s[a-s]*", "t*", "ss"}));
  EXPECT_EQ(publish(stem, "x"), ":4\r\n");
  EXPECT_EQ(publish(stem + "x", "x"), ":3\r\n");
  EXPECT_EQ(publish("s", "x"), ":0\r\n");
}

TEST_F(PubSub, ACommandBeyondALimitSubscribesToNothing) {
  const std::string half(maxSubscribedNameBytes / 2, 'h');
  say(one, inResp({"SUBSCRIBE", half}));
  EXPECT_THAT(say(one, inResp({"PSUBSCRIBE", "a", half})), StartsWith("-ERR a connection has"));
  EXPECT_EQ(one.subscriber.count(), 1U);

  std::vector<std::string> names(maxSubscriptions);
  for (std::size_t i = 0; i < names.size(); ++i) names[i] = std::to_string(i);
  pubsub::Subscriber::Wanted all;
  for (const std::string& name : names) all.emplace_back(Kind::Channel, name);
  EXPECT_TRUE(one.subscriber.checkRoom(all));
}

}  // namespace
}  // namespace raft::redis::pubsub_test
