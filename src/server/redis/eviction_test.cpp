// The cluster's memory limit, and eviction.
#include "redis/eviction.h"

#include <gmock/gmock.h>

#include "redis/keyspace/keyspace_test_support.h"
#include "redis/lua/eval_test_support.h"
#include "redis/session_test_support.h"
#include "redis/waiting/blocking_command.h"

namespace raft::redis::eviction_test {
namespace {

using keyspace_support::loadBytes;
using keyspace_support::partsOf;
using keyspace_support::savedBytes;
using std::to_string;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::StartsWith;

class Eviction : public eval_support::ScriptTest {
 protected:
  void SetUp() override { store = Store(&observer); }

  std::string in(DatabaseIndex database, const std::string& command) {
    header.database = database;
    ++context.seed;
    return say(partsOf(command));
  }
  void restart(MachineVersion version) {
    SetUp();
    context.version = version;
  }
  void configure(const std::string& pairs) { ASSERT_EQ(in(0, "CONFIG SET " + pairs), "+OK"); }
  void evictBy(const std::string& policy) {
    configure("maxmemory 20000 maxmemory-databases 1,2 maxmemory-policy " + policy);
  }
  // Each key takes about 100 bytes.
  void fill(DatabaseIndex database, int first, int count, const std::string& options = "") {
    for (int i = first; i < first + count; ++i) {
      ASSERT_EQ(in(database, "SET " + to_string(i) + " v" + options), "+OK");
    }
  }
  int countLeft(DatabaseIndex database, int first, int count) const {
    int left = 0;
    for (int i = first; i < first + count; ++i) {
      left += store.data().database(database).find(to_string(i)) != nullptr ? 1 : 0;
    }
    return left;
  }
  std::uint64_t used() const { return store.data().countedBytes(latestVersion); }

  std::vector<std::string> messages;
  int expired = 0;
  int evicted = 0;
  Observer observer = {.onPublish =
                           [this](std::string_view channel, std::string_view key) {
                             messages.push_back(std::string(channel) + " " + std::string(key));
                           },
                       .onExpired = [this] { ++expired; },
                       .onEvicted = [this] { ++evicted; }};
};

TEST_F(Eviction, TheClustersLimitOverridesTheFlagUntilItIsTakenBack) {
  header.limits.memoryBytes = 1;
  fill(0, 0, 1);
  EXPECT_THAT(send({{"INCR", "n"}, {"CONFIG", "SET", "maxmemory", "1MB"}, {"INCR", "n"}}),
              ElementsAre(StartsWith("-OOM"), "+OK", ":1"));
  configure("maxmemory 0");
  EXPECT_EQ(in(0, "INCR n"), ":2");
  configure("maxmemory default");
  EXPECT_THAT(in(0, "INCR n"), StartsWith("-OOM"));
}

TEST_F(Eviction, AnInvalidSettingChangesNothing) {
  for (const std::string pair :
       {"maxmemory -1", "maxmemory 1.5gb", "maxmemory 1025gb", "maxmemory ''", "maxmemory mb",
        "maxmemory-policy lru", "maxmemory-policy allkeys-lru", "maxmemory-databases 16"}) {
    EXPECT_THAT(in(0, "CONFIG SET redelivery no " + pair), StartsWith("-ERR CONFIG SET failed"));
  }
  context.version = 3;
  EXPECT_THAT(in(0, "CONFIG SET maxmemory 1"), HasSubstr("are notify-keyspace-events and"));
  EXPECT_EQ(store.data().settings, ClusterSettings{.redelivery = true});
}

TEST_F(Eviction, EachPolicyKeepsTheLimitAndAllOtherDatabases) {
  fill(0, 0, 50, " EX 1");
  for (const EvictionPolicy& policy : std::span(evictionPolicies).subspan(1)) {
    evictBy(std::string(policy.name));
    fill(1, 0, 300, " EX 100");
    fill(2, 0, 300, " EX 100");
    EXPECT_LE(20'000 - used(), 100U) << policy.name;
    EXPECT_EQ(countLeft(0, 0, 50), 50) << policy.name;
  }
}

TEST_F(Eviction, JobsDisplaceTheCacheAndThenGetAnError) {
  evictBy("allkeys-lru");
  fill(1, 0, 300);
  EXPECT_EQ(in(0, "RPUSH jobs " + std::string(20'000, 'j')), ":1");
  EXPECT_EQ(evicted, 300);
  EXPECT_THAT(in(0, "RPUSH jobs j"), StartsWith("-OOM"));
  EXPECT_THAT(in(1, "SET k v"), StartsWith("-OOM"));
}

TEST_F(Eviction, OldWritesGoFirst) {
  evictBy("allkeys-lru");
  fill(1, 0, 300);
  EXPECT_LT(countLeft(1, 0, 100), 30);
  EXPECT_GT(countLeft(1, 200, 100), 95);
}

TEST_F(Eviction, AVolatilePolicySparesKeysWithoutADeadline) {
  evictBy("volatile-ttl");
  fill(1, 0, 50);
  fill(1, 50, 50, " EX 900");
  fill(1, 100, 300, " EX 100");
  EXPECT_EQ(countLeft(1, 0, 50), 50);
  EXPECT_GT(countLeft(1, 50, 50), 45);
}

TEST_F(Eviction, RenewedSessionsOutlastOlderPagesOfAnotherDatabase) {
  const auto sessionsLeft = [&](MachineVersion version) {
    restart(version);
    fill(1, 0, 150);
    fill(2, 0, 40);
    evictBy("allkeys-lru");
    for (int page = 150; page < 450; page += 5) {
      fill(1, page, 5);
      for (int i = 0; i < 40; ++i) in(2, "EXPIRE " + to_string(i) + " 100");
    }
    return countLeft(2, 0, 40);
  };
  EXPECT_LT(sessionsLeft(4), 20);
  EXPECT_EQ(sessionsLeft(5), 40);
}

TEST_F(Eviction, AnUpgradeDoesNotEmptyTheQuieterDatabase) {
  restart(4);
  evictBy("allkeys-lru");
  fill(1, 0, 1000);
  fill(2, 0, 40);
  context.version = 5;
  fill(1, 1000, 40);
  EXPECT_GT(countLeft(2, 0, 40), 20);
}

TEST_F(Eviction, SettingTheTimeBackKeepsTheAgesFromVersion6) {
  const auto youngLeft = [&](MachineVersion version) {
    restart(version);
    evictBy("allkeys-lru");
    fill(1, 0, 140, " EX 9000");
    fill(1, 1000, 40);
    store.onTimeSet(context.time, context.time / 2, version);
    context.time /= 2;
    fill(1, 2000, 80);
    return countLeft(1, 1000, 40);
  };
  EXPECT_LT(youngLeft(5), 20);
  EXPECT_GT(youngLeft(6), 35);
}

TEST_F(Eviction, TheFirstKeysOfADatabaseAreYoung) {
  fill(1, 0, 200);
  eval("redis.call('select', 2) for i = 0, 39 do redis.call('set', i, 1) end");
  evictBy("allkeys-lru");
  send({});
  EXPECT_EQ(countLeft(2, 0, 40), 40);
}

TEST_F(Eviction, AWriteToAnotherDatabaseDisturbsNoWatch) {
  fill(1, 0, maxTombstonesPerClear + 1);
  const Watch watch = {"missing", store.data().database(1).revision(), false, 1};
  fill(0, 0, 5);
  in(1, "FLUSHDB");
  header = {.isTransaction = true, .watches = {watch}};
  EXPECT_THAT(send({{"PING"}}), ElementsAre("+OK", "+PONG"));
}

TEST_F(Eviction, ALoadedStoreGivesTheSameAgesWhenTheTimeIsSetBack) {
  restart(5);  // the last version in which that changes any
  context.time += std::chrono::seconds(2);
  fill(1, 0, 5, " EX 100");
  fill(2, 0, 5);
  Store loaded;
  ASSERT_TRUE(loadBytes(loaded, savedBytes(store)));
  for (Store* each : {&store, &loaded})
    each->onTimeSet(context.time, context.time - std::chrono::seconds(1), context.version);
  EXPECT_EQ(loaded.digest(), store.digest());
}

TEST_F(Eviction, ARateLimitHoldsUnderVolatileTtl) {
  const auto triesPassed = [&](MachineVersion version, DatabaseIndex database) {
    restart(version);
    evictBy("volatile-ttl");
    configure("maxmemory 200k");
    fill(1, 1000, 2000, " EX 900");
    int passed = 0;
    for (int i = 0; i < 100; ++i) {
      passed += std::stoi(in(database, "INCR tries").substr(1)) <= 5 ? 1 : 0;
      in(database, "EXPIRE tries 60");
      fill(1, 3000 + i, 1, " EX 900");
    }
    return passed;
  };
  EXPECT_EQ(triesPassed(4, 1), 100);
  EXPECT_LE(triesPassed(5, 1), 15);
  EXPECT_LE(triesPassed(5, 2), 15);
}

TEST_F(Eviction, CachedKeysWithoutADeadlineHoldOnlyTheCacheBack) {
  restart(4);
  evictBy("volatile-lru");
  in(1, "SETRANGE page 50000 x");
  EXPECT_THAT(in(0, "SET lock me"), StartsWith("-OOM"));
  context.version = 5;
  EXPECT_THAT(in(2, "SET page v"), StartsWith("-OOM"));
  EXPECT_EQ(in(0, "SET lock me"), "+OK");
  EXPECT_EQ(eval("#!lua\nreturn redis.call('incr', 'n')"), ":1");
  header.isTransaction = true;
  EXPECT_THAT(send({{"INCR", "n"}}), ElementsAre("+OK", ":2"));
  header.isTransaction = false;
  EXPECT_EQ(in(0, "SETRANGE jobs 19999 x"), ":20000");
  EXPECT_THAT(in(0, "SET lock me"), StartsWith("-OOM"));
}

TEST_F(Eviction, MovesAndScriptsCannotGrowTheCacheWithoutBound) {
  header.limits = {.requestBytes = 1000, .memoryBytes = 20'000};
  evictBy("volatile-lru");
  refuses("redis.call('select', 1) for i = 1, 999 do redis.call('setex', i, 9, 1) end", "OOM");
  for (int i = 0; i < 1000; ++i) {
    in(0, "SET " + to_string(i) + " v");
    in(0, "MOVE " + to_string(i) + " 1");
  }
  EXPECT_LE(used(), 45'100U);
}

TEST_F(Eviction, AUnionGetsTheRoomThatCanBeEvicted) {
  header.limits.requestBytes = 1000;
  const auto unite = [&](MachineVersion version, DatabaseIndex database) {
    restart(version);
    evictBy("allkeys-lru");
    fill(1, 0, 300);
    for (int i = 0; i < 200; ++i) in(database, "ZADD scores 1 " + to_string(i));
    return in(database, "ZUNIONSTORE all 1 scores");
  };
  for (DatabaseIndex database = 0; database < 2; ++database) {
    EXPECT_THAT(unite(4, database), StartsWith("-OOM"));
    EXPECT_EQ(unite(5, database), ":200");
    EXPECT_EQ(in(database, "ZCARD all"), ":200");
    EXPECT_LE(used(), 20'000U);
  }
}

TEST_F(Eviction, ALoweredLimitIsReachedInStepsAndHoldsNoWriteBack) {
  fill(1, 0, 2000);
  evictBy("allkeys-random");
  EXPECT_EQ(evicted, maxExtraEvictionsPerCommand);
  const std::uint64_t before = used();
  EXPECT_EQ(in(0, "SETRANGE lock 9999 x"), ":10000");
  EXPECT_LT(used(), before);
  send({});
  EXPECT_TRUE(needsEviction(store.data(), {}));
  send({});
  EXPECT_LE(20'000 - used(), 100U);
}

TEST_F(Eviction, ALargeWriteLeavesTheRestToLaterRequestsWithinTheOverdraft) {
  evictBy("allkeys-lru");
  configure("maxmemory 4m");
  eval("redis.call('select', 1) for i = 1, 39000 do redis.call('set', i, 1) end");
  EXPECT_EQ(in(0, "SETRANGE a 999999 x"), ":1000000");
  EXPECT_EQ(evicted, maxEvictionsPerCommand);
  const std::uint64_t before = used();
  header.limits.requestBytes = 1000;
  EXPECT_EQ(in(0, "COPY a b"), ":1");
  EXPECT_LE(used(), before);
}

TEST_F(Eviction, AScriptKeepsItsKeysUntilItEndsAndWatchersSeeThemGo) {
  evictBy("allkeys-lru");
  configure("notify-keyspace-events Ee");
  fill(1, 7, 1);
  const Watch watch = {"7", store.data().database(1).revision(), true, 1};
  EXPECT_EQ(eval("redis.call('setrange', 7, 30000, 'x') return redis.call('append', 7, 'y')"),
            ":30002");
  EXPECT_THAT(messages, ElementsAre("__keyevent@1__:evicted 7"));
  header = {.isTransaction = true, .watches = {watch}};
  EXPECT_EQ(say({"PING"}), "*-1");
}

TEST_F(Eviction, ExpiredKeysGoBeforeLiveOnesAndEachCountsOnce) {
  fill(0, 0, 3000, " EX 1");
  fill(1, 0, 100);
  context.time += std::chrono::seconds(2);
  eval("redis.call('set', 999, 1) redis.call('sadd', 998, 1)");
  refuses("redis.call('set', 997, 1) redis.call('info')", nothingHasChanged);
  evictBy("allkeys-lru");
  while (store.data().nextDeadline() != never) send({});
  EXPECT_EQ(expired, 3000);
  EXPECT_EQ(evicted, 0);
}

TEST_F(Eviction, AnUndeliveredJobGoesBackAboveTheClustersLimit) {
  fill(0, 0, 1);
  configure("maxmemory 1");
  std::string pop = beginRequest({});
  appendCommand(pop, partsOf("BLPOP jobs 0"));
  store.apply(context, BlockingCommand(pop).requestsToPutBack(inResp({"jobs", "job"})).at(0));
  EXPECT_EQ(in(0, "LPOP jobs"), "$3 job");
}

TEST_F(Eviction, AMembersOwnRequestEvictsNothing) {
  configure("maxmemory-databases 1 maxmemory-policy allkeys-lru");
  fill(1, 0, 10);
  header.limits.memoryBytes = 1;
  EXPECT_EQ(say({"", "release", Receipt().bytes()}), ":0");
  EXPECT_EQ(evicted, 0);
}

// Each step is a quarter of a second.
TEST_F(Eviction, AnHourOfNewKeysAndScriptsLeavesEachCountBounded) {
  evictBy("allkeys-lru");
  const auto padded = [](const std::string& script) { return script + std::string(1000, ' '); };
  for (int step = 1; step <= 4 * 3600; ++step) {
    context.time += std::chrono::milliseconds(250);
    context.seed = static_cast<std::uint64_t>(step);
    const std::string name = to_string(step);
    const std::string reused = padded("return(redis.call('hset'," + name + ",'f',1))");
    ASSERT_THAT(send({{"SET", name, "lock", "EX", "5"},
                      {"SELECT", "1"},
                      {"EVAL", reused, "0"},
                      {"EVALSHA", sha1Hex(reused), "0"},
                      {"EVAL", padded("--" + name), "0"},
                      {"SCRIPT", "LOAD", padded("return " + name)}}),
                ElementsAre("+OK", "+OK", ":1", StartsWith(":"), "$-1", StartsWith("$40")));
    ASSERT_LE(used(), 20'000U);
  }
  const Dataset& data = store.data();
  EXPECT_LE(data.scripts.bytes(), 3 * maxScriptPoolBytes);
  EXPECT_GT(data.scripts.bytes(), 3 * (maxScriptPoolBytes - 2000));
  EXPECT_EQ(data.database(0).items(true).size(), 21U);
  EXPECT_LT(data.keyCount(), 200U);
  EXPECT_GT(data.freeGarbage(20'000), 0U) << "The garbage is less than the data.";
  const std::string snapshot = savedBytes(store);
  EXPECT_LT(snapshot.size(),
            savedBytes(data.scripts).size() + 20'000 + (tombstoneBuckets * 2 * 24));
  Store loaded;
  ASSERT_TRUE(loadBytes(loaded, snapshot));
  EXPECT_EQ(loaded.digest(), store.digest());
}

TEST(SettingsOfMemory, InfoShowsThePolicyOfTheSelectedDatabaseAndConfigTheSetting) {
  InProcessServer member = {.version = latestVersion};
  member.service.info = [] {
    return std::vector<InfoSection>{{"Memory", {{"maxmemory_policy", "allkeys-lru"}}}};
  };
  RespSession session(member.service, 1, "127.0.0.1:1");
  member.talk(session, "CONFIG SET maxmemory-databases 1 maxmemory-policy allkeys-lru\n");
  EXPECT_THAT(member.talk(session, "INFO Memory\n"), HasSubstr("policy:noeviction"));
  EXPECT_THAT(member.talk(session, "CONFIG GET maxmemory-policy\n"), HasSubstr("allkeys-lru"));
  EXPECT_THAT(member.talk(session, "GET k\nSELECT 1\nINFO\n"), HasSubstr("policy:allkeys-lru"));
}

TEST(SettingsOfMemory, NeedTheAdminTheirVersionAndRoomAtEachMember) {
  InProcessServer member = {.version = 3};
  member.service.adminPasswords = {"admin"};
  member.service.whyTooMuchMemory = [](std::uint64_t bytes) {
    return bytes > 1024 ? "no room" : "";
  };
  RespSession session(member.service, 1, "127.0.0.1:1");
  const auto set = [&](const std::string& pairs) {
    return member.talk(session, "CONFIG SET redelivery yes " + pairs + "\n");
  };
  for (const char* pair : {"MaxMemory 1", "maxmemory-policy noeviction", "maxmemory-databases 1"}) {
    EXPECT_THAT(set(pair), StartsWith("-NOPERM"));
  }
  EXPECT_EQ(set(""), "+OK\r\n");
  member.talk(session, "AUTH admin\n");
  EXPECT_THAT(set("maxmemory 1kb"), HasSubstr("needs version 4"));
  member.version = 4;
  EXPECT_THAT(set("maxmemory 2k"), HasSubstr("no room"));
  EXPECT_EQ(set("maxmemory 1kb maxmemory-databases '15, 1'"), "+OK\r\n");
  EXPECT_EQ(member.talk(session, "CONFIG GET maxmemory*\n"),
            inResp({"maxmemory", "1024", "maxmemory-policy", "noeviction", "maxmemory-databases",
                    "1,15"}));
}

}  // namespace
}  // namespace raft::redis::eviction_test
