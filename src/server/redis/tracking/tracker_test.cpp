// What a caching client is told, and when.
#include "redis/acl/users_test_support.h"

namespace raft::redis::tracker_test {
namespace {

using namespace acl::users_support;

constexpr std::string_view dropAll = ">2\r\n$10\r\ninvalidate\r\n_\r\n";

std::string drop(std::string_view key) { return ">2\r\n$10\r\ninvalidate\r\n" + inResp({key}); }

class Tracking : public NamedUsers {
 protected:
  Tracking() {
    observer.changes = &tracker.changes;
    observer.onApplied = std::bind_front(&tracking::Tracker::onApplied, &tracker);
    byAnn("HELLO 3");
  }

  // What the caching client hears of these commands.
  std::string after(const std::string& lines) {
    byAdmin(lines);
    return messages();
  }

  tracking::Tracker& tracker = server.service.tracker;
};

TEST_F(Tracking, EachKindOfChangeTellsOnce) {
  byAnn("CLIENT TRACKING ON");
  for (const char* write : {"SET a 1", "INCR a", "EXPIRE a 9", "RENAME a b", "RPUSH a x", "LPOP a",
                            "COPY b a", "MOVE a 1", "HSET a f 1", "HEXPIRE a 9 FIELDS 1 f"}) {
    byAnn("EXISTS a");
    EXPECT_EQ(after(write), drop("a")) << write;
  }
  EXPECT_EQ(after("DEL a"), "");
  EXPECT_EQ(after("FLUSHDB"), dropAll);
  EXPECT_THAT(after("SWAPDB 0 1"), StartsWith(dropAll));
}

TEST_F(Tracking, ExpiryTellsEvenWithNoLoop) {
  byAnn("CLIENT TRACKING ON NOLOOP\nGET a");
  const PendingRequest write =
      begin(ann, "SET a 1 PX 10\nHSET ah g 1\nHSETEX ah PX 10 FIELDS 1 f 1");
  tracker.onProposed(ann.client.id, write.bytes);
  end(ann, write);
  byAnn("HLEN ah");
  EXPECT_EQ(messages(), "");
  server.clock += 11;
  EXPECT_EQ(after("SET b 1"), drop("a") + drop("ah"));
}

TEST_F(Tracking, AnEqualWriteFromAnEqualAddressIsNotItsOwn) {
  RespSession twin(server.service, 103, ann.client.address);
  server.talk(twin, "HELLO 3 AUTH ann secret\nCLIENT TRACKING ON\n");
  byAnn("CLIENT TRACKING ON NOLOOP\nGET a");
  tracker.onProposed(ann.client.id, begin(ann, "INCR a").bytes);
  server.talk(twin, "INCR a\n");
  EXPECT_EQ(messages(), drop("a"));
}

TEST_F(Tracking, ARollbackTellsNothing) {
  byAnn("CLIENT TRACKING ON\nGET a");
  EXPECT_EQ(after("EVAL \"redis.call('set', 'a', 1) redis.call('nosuch')\" 0"), "");
  EXPECT_EQ(after("SET a 1"), drop("a"));
}

TEST_F(Tracking, AChoiceCountsForOneCommandOrTransaction) {
  byAnn("CLIENT TRACKING ON OPTIN\nGET a1\nCLIENT CACHING YES\nGET a2\nGET a3");
  byAnn("CLIENT CACHING YES\nMULTI\nPTTL a4\nGET a5\nEXEC\nGET a6");
  EXPECT_EQ(after("MSET a1 1 a2 1 a3 1 a4 1 a5 1 a6 1"), drop("a2") + drop("a4") + drop("a5"));
  byAnn("CLIENT TRACKING OFF\nCLIENT TRACKING ON OPTOUT\nCLIENT CACHING NO\nGET a1\nGET a2");
  EXPECT_EQ(after("DEL a1 a2"), drop("a2"));
}

TEST_F(Tracking, NoNameReachesAnotherTeam) {
  byAnn("CLIENT TRACKING ON BCAST");
  EXPECT_EQ(after("MSET a 1 secret 1\nSELECT 2\nSET a2 1\nFLUSHDB"), drop("a"));
  EXPECT_THAT(byAnn("CLIENT TRACKING OFF\nCLIENT TRACKING ON REDIRECT 101"),
              HasSubstr("does not exist"));
}

TEST_F(Tracking, NestedPrefixesOfSeveralClientsMatch) {
  byAdmin("HELLO 3\nCLIENT TRACKING ON BCAST PREFIX ab PREFIX aca");
  byAnn("CLIENT TRACKING ON BCAST PREFIX aa PREFIX abba PREFIX abcd PREFIX acb");
  EXPECT_EQ(after("MSET a 1 abc 1 abcde 1 acb 1 acc 1"), drop("abcde") + drop("acb"));
}

TEST_F(Tracking, ManyReadsTellNothingAndTooManyWritesEmptyTheCache) {
  const auto repeated = [](const std::string& call) {
    return "EVAL \"for i = 1, 50000 do " + call + " end redis.call('incr', 'b')\" 0";
  };
  byAnn("CLIENT TRACKING ON BCAST");
  EXPECT_EQ(after(repeated("redis.call('exists', 'b', 'c')")), "");
  EXPECT_EQ(after(repeated("redis.call('incr', 'b')")), dropAll);
}

TEST_F(Tracking, ATargetThatCannotListenIsClosed) {
  RespSession target(server.service, 103, "h:3");
  byAdmin("CLIENT TRACKING ON REDIRECT 103\nGET a");
  EXPECT_FALSE(admin.isClosed());
  byAnn("SET a 1");
  EXPECT_TRUE(admin.isClosed() && target.isClosed());
}

TEST_F(Tracking, ARedirectionEndsWithItsTarget) {
  {
    RespSession target(server.service, 103, "h:3");
    server.talk(target, "SUBSCRIBE __redis__:invalidate\n");
    byAdmin("CLIENT TRACKING ON REDIRECT 103\nGET a");
    byAnn("SET a 1");
    EXPECT_THAT(target.subscriber.outbox.take(out, 1000),
                EndsWith("__redis__:invalidate\r\n" + inResp({"a"})));
    EXPECT_FALSE(admin.isClosed());
  }
  EXPECT_TRUE(admin.isClosed());
  EXPECT_EQ(tracker.clientCount(), 0);
}

TEST_F(Tracking, APoolOutlivesOneOfItsConnections) {
  byAdmin("HELLO 3");
  RespSession staying(server.service, 103, "h:3");
  server.talk(staying, "CLIENT TRACKING ON REDIRECT 101\nGET a\n");
  {
    RespSession leaving(server.service, 104, "h:4");
    server.talk(leaving, "CLIENT TRACKING ON REDIRECT 101\nGET b\n");
  }
  EXPECT_EQ(admin.subscriber.outbox.take(out, 1000), dropAll);
  byAnn("SET a 1");
  EXPECT_EQ(admin.subscriber.outbox.take(out, 1000), drop("a"));
  EXPECT_FALSE(admin.isClosed() || staying.isClosed());
}

TEST_F(Tracking, SixtyWorkersKeepTheSameTenThousandKeys) {
  tracking::KeyTable table;
  for (int i = 0; i < 2 * 10'000; ++i) {
    const std::string key = "key:" + std::to_string(i % 10'000);
    for (tracking::ClientId worker = 1; worker <= (i < 10'000 ? 60 : 1); ++worker) {
      table.addInFlight(worker, key);
      table.settle(worker, true);
    }
  }
  EXPECT_EQ(table.useCount(), 600'000);
  EXPECT_LT(table.bytes(), Limits().replyBytes / 2);
  for (tracking::ClientId worker = 1; worker <= 60; ++worker) table.forget(worker);
  EXPECT_EQ(table.bytes(), 0);
}

TEST_F(Tracking, AFullTableInvalidatesKeysOfItsLargestClient) {
  server.service.limits.replyBytes = 20'000;
  byAnn("CLIENT TRACKING ON\nGET a");
  byAdmin("HELLO 3\nCLIENT TRACKING ON");
  std::string heard;
  for (const char* verb : {"GET k", "INCR k"}) {
    for (int i = 0; i < 500; ++i) {
      heard += byAdmin(verb + std::to_string(i));
      heard += admin.subscriber.outbox.take(out, 100'000);
      ASSERT_LE(tracker.table().bytes(), 20'000);
    }
  }
  for (int i = 0; i < 500; ++i) ASSERT_THAT(heard, HasSubstr(drop("k" + std::to_string(i))));
  EXPECT_EQ(messages(), "");
  EXPECT_EQ(after("SET a 1"), drop("a"));
}

}  // namespace
}  // namespace raft::redis::tracker_test
