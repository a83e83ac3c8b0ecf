// Three members, whose reports go through one log.
#include "redis/pubsub/census.h"

#include <array>
#include <memory>

#include <gmock/gmock.h>

#include "redis/keyspace/keyspace_test_support.h"
#include "redis/session_test_support.h"

namespace raft::redis::census_test {
namespace {

using pubsub::Census;
using testing::HasSubstr;
using testing::Not;

class Censuses : public testing::Test {
 protected:
  Censuses() {
    for (std::uint32_t id = 0; id < 3; ++id) setView(id, true);
  }

  Census& census(std::uint32_t id) { return members.at(id).service.census; }
  void setView(std::uint32_t id, bool doOthersAnswer) {
    census(id).setView({id, {{(id + 1) % 3, doOthersAnswer}, {(id + 2) % 3, doOthersAnswer}}});
  }

  // Applies the reports until none is due, and counts them.
  int exchange() {
    int reports = 0;
    for (std::uint32_t id = 0, quiet = 0; quiet < 3; id = (id + 1) % 3) {
      const std::string request = census(id).takeRequest();
      quiet = request.empty() ? quiet + 1 : 0;
      if (request.empty()) continue;
      for (std::uint32_t each = 0; each < 3; ++each) {
        const Observer observer = {.onCensus = [&](Args words) { census(each).onReport(words); }};
        Store(&observer).apply({.version = latestVersion}, request);
        members.at(each).answer({request});
      }
      census(id).onAnswer(true);
      ++reports;
    }
    return reports;
  }

  std::string ask(std::string_view line) {
    return members[0].talk(asker, std::string(line) + "\n");
  }

  std::string askScript(std::string_view command, std::string_view channel) {
    return members[0].talk(
        asker, inResp({"EVAL", "return redis.call(ARGV[1], ARGV[2], 'x')", "0", command, channel}));
  }

  std::array<InProcessServer, 3> members = {};
  RespSession asker{members[0].service, 1, "asker"};
  std::unique_ptr<RespSession> one = std::make_unique<RespSession>(members[1].service, 11, "one");
  RespSession two{members[2].service, 21, "two"};
};

TEST_F(Censuses, CountTheSubscribersOfAllMembers) {
  EXPECT_EQ(exchange(), 0);
  members[1].talk(*one, "subscribe a b\npsubscribe a*\nssubscribe a\n");
  members[2].talk(two, "subscribe a\npsubscribe a*\n");
  EXPECT_EQ(exchange(), 2);
  EXPECT_EQ(ask("publish a x\nspublish a x\npubsub numpat"), ":4\r\n:1\r\n:1\r\n");
  EXPECT_EQ(ask("pubsub numsub a"), "*2\r\n$1\r\na\r\n:2\r\n");
  EXPECT_EQ(ask("pubsub channels"), inResp({"a", "b"}));
  EXPECT_EQ(ask("pubsub shardchannels"), inResp({"a"}));

  one.reset();
  exchange();
  EXPECT_EQ(ask("publish a x\nspublish a x"), ":2\r\n:0\r\n");
  setView(0, false);
  EXPECT_EQ(ask("publish a x"), ":0\r\n");
}

TEST_F(Censuses, TellAScriptTheSameNumbersAlsoAfterASnapshot) {
  EXPECT_EQ(askScript("publish", "abc"), ":0\r\n");
  members[1].talk(*one, "psubscribe * a?c ab* abc [ab]bc abc* abcd* b* ab \"\"\nssubscribe abc\n");
  members[2].talk(two, "client setname hidden\nsubscribe abc\npsubscribe a*\n");
  exchange();
  const std::string bytes = keyspace_support::savedBytes(members[0].store);
  EXPECT_THAT(bytes, Not(HasSubstr("hidden")));
  members[0].store = Store();
  ASSERT_TRUE(keyspace_support::loadBytes(members[0].store, bytes));
  EXPECT_EQ(askScript("publish", "abc"), ":8\r\n");
  EXPECT_EQ(askScript("publish", "a*c"), ":3\r\n");
  EXPECT_EQ(askScript("publish", ""), ":1\r\n");
  EXPECT_EQ(askScript("spublish", "abc"), ":1\r\n");
  members[1].talk(*one, "punsubscribe\n");
  EXPECT_TRUE(census(1).holds(11));
  exchange();
  EXPECT_EQ(askScript("publish", "abc"), ":2\r\n");
}

TEST_F(Censuses, TellAScriptOfNoMemberThatTheLeaderHasLostUntilThatReportsAgain) {
  members[2].talk(two, "subscribe a\n");
  exchange();
  census(2).setView({.self = 2});  // member 2 reports no more
  census(0).setView({.self = 0, .others = {{1, true}, {2, false}}, .leads = true, .inStore = {2}});
  exchange();
  EXPECT_EQ(askScript("publish", "a"), ":0\r\n");
  setView(2, true);
  exchange();
  EXPECT_EQ(askScript("publish", "a"), ":1\r\n");
  census(0).setView({.self = 0, .others = {{1, true}}, .leads = true, .inStore = {2}});
  EXPECT_GE(exchange(), 2);  // it is gone, and then back
  EXPECT_EQ(askScript("publish", "a"), ":1\r\n");
}

TEST_F(Censuses, FillTheStoreWhenTheVersionRisesEvenOfALoneMember) {
  census(1).setView({.self = 1});
  members[1].talk(*one, "subscribe a\n");
  EXPECT_EQ(exchange(), 0);
  census(1).setView({.self = 1, .isStored = true});
  EXPECT_EQ(exchange(), 1);
  EXPECT_EQ(askScript("publish", "a"), ":1\r\n");
}

TEST_F(Censuses, CountAMemberWhileTheLeaderReachesIt) {
  members[2].talk(two, "subscribe a\n");
  exchange();
  census(0).setView({.self = 0, .others = {{1, true}, {2, false}}, .leader = 1});
  for (const bool isReached : {true, false, true}) {
    census(1).setView({.self = 1, .others = {{0, true}, {2, isReached}}});
    exchange();
    EXPECT_EQ(ask("publish a x"), isReached ? ":1\r\n" : ":0\r\n");
  }
}

TEST_F(Censuses, CountNoDeadMemberUnderALeaderThatHasLoadedASnapshot) {
  members[2].talk(two, "subscribe a\n");
  exchange();
  census(2).setView({.self = 2});  // member 2 reports no more
  census(0).setView({.self = 0, .others = {{1, true}, {2, false}}, .leader = 1});
  census(1).onSnapshotLoaded();
  census(1).setView({.self = 1, .others = {{0, true}, {2, false}}});
  exchange();
  EXPECT_EQ(ask("publish a x"), ":0\r\n");
}

TEST_F(Censuses, ReportNothingUntilTheDisksHaveSpace) {
  census(2).setView({.self = 2, .others = {{0, true}, {1, true}}, .areDisksFull = true});
  members[2].talk(two, "subscribe a\n");
  EXPECT_FALSE(census(2).holds(21));
  EXPECT_EQ(exchange(), 0);
  setView(2, true);
  EXPECT_EQ(exchange(), 1);
  EXPECT_EQ(ask("publish a x"), ":1\r\n");
}

TEST_F(Censuses, HoldNoClientThatLeavesNothing) {
  RespSession named{members[0].service, 4, "named"};
  members[0].talk(named, "client setname worker\n");
  ask("unsubscribe\npunsubscribe a*");
  EXPECT_FALSE(census(0).holds(1));
}

TEST_F(Censuses, HoldAConfirmationUntilAllCountIt) {
  members[1].talk(*one, "psubscribe * a?c ab* abc [ab]bc abc* abcd* b* ab\n");
  EXPECT_TRUE(census(1).holds(11));
  exchange();
  EXPECT_FALSE(census(1).holds(11));
  EXPECT_EQ(ask("publish abc x\npublish a*c x"), ":6\r\n:2\r\n");
}

TEST_F(Censuses, HoldAConfirmationAtAMemberThatHasNotSeenItsPeersYet) {
  census(1).setView({.self = 1});
  census(1).awaitsView = true;
  members[1].talk(*one, "subscribe a\n");
  EXPECT_TRUE(census(1).holds(11));
  setView(1, true);
  exchange();
  EXPECT_FALSE(census(1).holds(11));
  EXPECT_EQ(askScript("publish", "a"), ":1\r\n");
}

TEST_F(Censuses, ListTheNamedClientsOfAllMembers) {
  members[1].talk(*one, "client setname worker\n");
  exchange();
  EXPECT_THAT(ask("client list"), HasSubstr("\nid=11 addr=one "));
  EXPECT_THAT(ask("client list"), Not(HasSubstr("addr=two")));
  EXPECT_THAT(ask("client list id 5 11"), HasSubstr("worker"));
  EXPECT_THAT(ask("client list type normal"), HasSubstr("worker"));
  EXPECT_THAT(ask("client list id 1\nclient list type pubsub"), Not(HasSubstr("worker")));
  members[1].talk(*one, "subscribe a\n");
  exchange();
  EXPECT_THAT(ask("client list type pubsub"), HasSubstr("worker"));
  EXPECT_THAT(ask("client kill id 11"), HasSubstr("another member"));
  EXPECT_THAT(ask("client unblock 11"), HasSubstr("another member"));
  one.reset();
  exchange();
  EXPECT_THAT(ask("client list"), Not(HasSubstr("worker")));
}

TEST_F(Censuses, AreWholeAgainAfterASnapshotOrALostReport) {
  members[1].talk(*one, "subscribe a\n");
  exchange();
  census(0).onSnapshotLoaded();
  exchange();
  EXPECT_EQ(ask("publish a x"), ":1\r\n");

  members[1].talk(*one, "unsubscribe a\n");
  EXPECT_NE(census(1).takeRequest(), "");
  census(1).onAnswer(false);
  exchange();
  EXPECT_EQ(ask("publish a x"), ":0\r\n");
}

}  // namespace
}  // namespace raft::redis::census_test
