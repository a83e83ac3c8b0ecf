// Lists, hashes, sets and databases, where a comparison with Redis cannot go: at the limits, across
// snapshots, and under version 1.
#include <set>
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "redis/keyspace/keyspace_test_support.h"
#include "redis/session_test_support.h"

namespace raft::redis::collections_test {
namespace {

using keyspace_support::loadBytes;
using keyspace_support::partsOf;
using keyspace_support::savedBytes;
using testing::HasSubstr;
using testing::StartsWith;

class Collections : public testing::Test {
 protected:
  // The replies to commands between semicolons, with a space for each line's end.
  std::string say(std::string commands, RespSession* client = nullptr) {
    std::ranges::replace(commands, ';', '\n');
    std::string out = member.talk(client != nullptr ? *client : session, commands + '\n');
    std::erase(out, '\r');
    std::ranges::replace(out, '\n', ' ');
    return out.substr(0, out.size() - 1);
  }
  // Sends the command with the numbers from `first` on as further words.
  void fill(const std::string& command, int count, int first = 0) {
    std::string words = command;
    for (int i = first; i < first + count; ++i) words += ' ' + std::to_string(i);
    ASSERT_THAT(say(words), StartsWith(":"));
  }
  void reload() {
    Store loaded;
    ASSERT_TRUE(loadBytes(loaded, savedBytes(member.store)));
    EXPECT_EQ(loaded.digest(), member.store.digest());
    EXPECT_EQ(loaded.data().bytes(), member.store.data().bytes());
    member.store = loaded;
  }

  InProcessServer member;
  RespSession session{member.service, 1, "127.0.0.1:1"};
  RespSession other{member.service, 2, "127.0.0.1:2"};
};

TEST_F(Collections, ASnapshotThatIsCutOrChangedIsRefused) {
  say("SADD s member;SELECT 1;HSET h field v");
  const std::string bytes = savedBytes(member.store);
  for (const char* name : {"member", "field"}) {
    std::string changed = bytes;
    changed[changed.find(name)] = 'X';
    Store store;
    EXPECT_FALSE(loadBytes(store, changed)) << name;
  }
  for (std::size_t missing = 1; missing < 60; ++missing) {
    Store store;
    EXPECT_FALSE(loadBytes(store, bytes.substr(0, bytes.size() - missing))) << missing;
  }
}

TEST_F(Collections, ACopyAndAFrozenStoreDoNotSeeLaterWrites) {
  fill("RPUSH l", 3000);
  const Store::Frozen frozen = member.store.freeze();
  const std::string before = savedBytes(frozen);
  EXPECT_EQ(say("COPY l c;LSET l 1500 x;RPOP c;LINDEX c 1500;LLEN l"),
            ":1 +OK $4 2999 $4 1500 :3000");
  say("DEL l c;FLUSHALL");
  for (int i = 0; i < 100; ++i) say("SET k v");
  EXPECT_TRUE(savedBytes(frozen) == before);
}

TEST_F(Collections, MemoryReturnsWithTheLastElement) {
  fill("SADD s", 500);
  fill("HSET h", 500);
  fill("RPUSH l", 500);
  say("SPOP s 500;LTRIM l 1 0;PEXPIRE h 5");
  member.clock += 10;
  EXPECT_EQ(say("DEL none;DBSIZE"), ":0 :0");
  EXPECT_EQ(member.store.data().bytes(), 0U);
}

TEST_F(Collections, AKeyThatHasExpiredBeginsAnewWithAnyType) {
  // More keys expire than one request frees.
  for (int i = 0; i < 1100; ++i) say("SET k" + std::to_string(i) + " v PX 5");
  say("RPUSH z old;PEXPIRE z 6");
  member.clock += 10;
  EXPECT_EQ(say("SREM z old;SADD z new;PTTL z;SMEMBERS z"), ":0 :1 :-1 *1 $3 new");
  reload();
}

TEST_F(Collections, WorkersGoOnWhenMemoryIsFull) {
  say("RPUSH l a b c;SADD s m;HSET h f v");
  member.service.limits.memoryBytes = 1;
  for (const char* write : {"LPUSH l x", "SADD s x", "HSET h x y", "SUNIONSTORE t s", "COPY l m"}) {
    EXPECT_THAT(say(write), StartsWith("-OOM")) << write;
  }
  EXPECT_EQ(say("RPOP l;RPOPLPUSH l m;LREM m 1 b;SPOP s;HDEL h f"), "$1 c $1 b :1 $1 m :1");
}

TEST_F(Collections, MovesToNewKeysHaveALimit) {
  fill("RPUSH l", 100);
  fill("SADD s", 100);
  member.service.limits = {.requestBytes = 1024, .memoryBytes = member.store.data().bytes()};
  for (int i = 0; i < 50; ++i) say("RPOPLPUSH l " + std::string(500, 'n') + std::to_string(i));
  EXPECT_LT(member.store.data().bytes(), (2 * member.service.limits.memoryBytes) + 5000);
  EXPECT_THAT(say("SMOVE s " + std::string(900, 'n') + " 1"), StartsWith("-OOM"));
  EXPECT_EQ(say("SCARD s;LMOVE l l LEFT LEFT"), ":100 $1 0");
}

TEST_F(Collections, AResultMayReplaceALargeValue) {
  fill("SADD s", 2000);
  fill("SADD gone", 2);
  member.service.limits = {.requestBytes = 1024, .memoryBytes = member.store.data().bytes() + 1};
  EXPECT_EQ(say("SDIFFSTORE s s gone"), ":1998");
}

TEST(Work, NoStepIsAllowedThatTakesTooLongByItself) {
  std::string out;
  Reply reply(out, Protocol::Resp2);
  RequestState request = {.version = latestVersion};
  EXPECT_FALSE(request.spend(maxWorkAtOnce + 1, reply));
  EXPECT_THAT(out, HasSubstr("has changed nothing"));
  EXPECT_TRUE(request.spend(maxWorkAtOnce, reply));
}

TEST_F(Collections, AResultThatDoesNotFitLeavesItsDestination) {
  fill("SADD s", 2000);
  say("SET t old");
  member.service.limits = {.requestBytes = 1024, .memoryBytes = member.store.data().bytes() + 1};
  EXPECT_THAT(say("SUNIONSTORE t s"), StartsWith("-OOM"));
  EXPECT_THAT(say("COPY s t REPLACE"), StartsWith("-OOM"));
  EXPECT_EQ(say("GET t"), "$3 old");
}

TEST_F(Collections, APopWhoseReplyIsTooLongTakesNothing) {
  fill("RPUSH l", 1000);
  fill("SADD s", 1000);
  say("RPUSH big " + std::string(2000, 'x'));
  member.service.limits = {.requestBytes = 256, .replyBytes = 1024};
  for (const char* pop :
       {"LPOP l 1000", "LMPOP 1 l RIGHT COUNT 1000", "SPOP s 1000", "RPOPLPUSH big l"}) {
    EXPECT_THAT(say(pop), HasSubstr("Nothing has changed")) << pop;
  }
  EXPECT_THAT(say("LRANGE l 0 -1"), HasSubstr("--max-reply"));
  EXPECT_EQ(say("LLEN l;SCARD s;LLEN big"), ":1000 :1000 :1");
}

TEST_F(Collections, TheWorkOfOneCommandIsBounded) {
  say("SADD s m");
  EXPECT_THAT(say("SRANDMEMBER s -9223372036854775807"), HasSubstr("split the work"));
  member.service.limits.scriptInstructions = 100'000;
  fill("RPUSH l", 5000);
  EXPECT_THAT(say("EVAL \"for i = 1, 1000 do redis.call('lrem', 'l', 0, 'x') end\" 0"),
              HasSubstr("instructions"));
}

TEST_F(Collections, AScanReturnsEachMemberThatStaysWhileOthersComeAndGo) {
  fill("SADD s", 1000);
  std::set<std::string> seen;
  std::string cursor = "0";
  int calls = 0;
  do {
    const std::string reply = say("SSCAN s " + cursor + " COUNT 30");
    const std::vector<std::string_view> words = partsOf(reply);
    cursor = words[2];
    for (std::size_t i = 5; i < words.size(); i += 2) {
      EXPECT_TRUE(seen.emplace(words[i]).second) << words[i];
    }
    fill(calls % 3 == 2 ? "SREM s" : "SADD s", 40, 1000 + (20 * calls));
    if (++calls == 10) reload();
  } while (cursor != "0");
  EXPECT_GT(calls, 30);
  for (int i = 0; i < 1000; ++i) EXPECT_TRUE(seen.contains(std::to_string(i))) << i;
}

TEST_F(Collections, ALongReadIsKnownInAnyDatabase) {
  say("SELECT 3;RPUSH l " + std::string(60'000, 'x'));
  for (int i = 0; i < 20; ++i)
    say("EVAL \"redis.call('rpush', 'l', redis.call('lindex', 'l', 0))\" 0");
  const auto isLong = [&](std::string_view command, DatabaseIndex database) {
    std::string request = beginRequest({.database = database});
    for (const std::string_view each : partsOf(command, ';')) appendCommand(request, partsOf(each));
    return member.store.isLongRead(request, latestVersion);
  };
  EXPECT_TRUE(isLong("LRANGE l 0 -1", 3));
  EXPECT_FALSE(isLong("LRANGE l 0 1", 3));
  EXPECT_FALSE(isLong("LRANGE l 0 -1", 0));
  EXPECT_TRUE(isLong("SELECT 3;LRANGE l 0 -1", 0));
}

TEST_F(Collections, AWatchKeepsItsDatabase) {
  say("SELECT 1;WATCH k;SELECT 2");
  say("SET k v;SELECT 2;SET k v", &other);
  EXPECT_EQ(say("MULTI;DBSIZE;EXEC"), "+OK +QUEUED *1 :1");
  say("SELECT 1;WATCH k;SELECT 0");
  say("SELECT 1;SADD k m", &other);
  EXPECT_EQ(say("MULTI;DBSIZE;EXEC"), "+OK +QUEUED *-1");
}

TEST_F(Collections, ASwapAbortsAWatchAlsoIfTheNewValueIsOlder) {
  say("SELECT 1;SET k old;SELECT 0;SET k 1;SET k 2;SET k 3;WATCH k");
  say("SWAPDB 0 1", &other);
  reload();
  EXPECT_EQ(say("MULTI;GET k;EXEC;WATCH k;MULTI;GET k;EXEC"),
            "+OK +QUEUED *-1 +OK +OK +QUEUED *1 $3 old");
}

TEST_F(Collections, UnderVersion1NoCommandFallsBackToDatabase0) {
  member.version = 1;
  EXPECT_EQ(say("SET k v;SELECT 1"), "+OK +OK");
  EXPECT_THAT(say("FLUSHDB"), HasSubstr("'a database other than 0' needs version 2"));
  EXPECT_THAT(say("SELECT 0;MULTI;SELECT 1;FLUSHDB;EXEC"), HasSubstr("EXECABORT"));
  EXPECT_THAT(say("EVAL \"return redis.call('select', 1)\" 0"), HasSubstr("out of range"));
  EXPECT_THAT(say("COPY k c DB 1"), HasSubstr("out of range"));
  EXPECT_EQ(say("GET k"), "$1 v");
  EXPECT_EQ(member.store.data().databasesInUse().size(), 1U);
}

TEST_F(Collections, SettingTheTimeBackMovesTheDeadlinesOfAllDatabases) {
  say("SELECT 7;SADD s m;PEXPIRE s 5000");
  member.store.onTimeSet(std::chrono::milliseconds(member.clock), std::chrono::seconds(100),
                         member.version);
  member.clock = 100'000;
  EXPECT_EQ(say("PTTL s"), ":5000");
  reload();
}

}  // namespace
}  // namespace raft::redis::collections_test
