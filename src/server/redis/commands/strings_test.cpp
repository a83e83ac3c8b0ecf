// The commands for strings, keys and expiry, where a comparison with Debian's Redis cannot go: at
// exact times, at the limits, and with newer options.
#include <string>

#include <gtest/gtest.h>

#include "redis/commands/command.h"
#include "redis/commands/glob.h"
#include "redis/keyspace/keyspace_test_support.h"
#include "redis/request.h"
#include "redis/store.h"

namespace raft::redis::strings_test {
namespace {

class DataCommands : public testing::Test {
 protected:
  DataCommands() { data.open(0).advance(1'000'000, 1); }

  // The replies to commands between semicolons, with a space for each line's end.
  std::string say(std::string_view commands) {
    std::string out;
    Reply reply(out, Protocol::Resp2);
    run = {.limits = limits, .work = workSoFar};
    for (const std::string_view command : keyspace_support::partsOf(commands, ';')) {
      const std::vector<std::string_view> args = keyspace_support::partsOf(command);
      execute(*resolve(args, latestVersion).value(), WriteCall{args, reply, data, run});
    }
    std::erase(out, '\r');
    std::ranges::replace(out, '\n', ' ');
    return out.substr(0, out.size() - 1);
  }
  Millis validUntil(std::string_view command) {
    say(command);
    return run.validUntil;
  }
  void wait(Millis time) { data.open(0).advance(data.open(0).now() + time, 1); }

  Dataset data;
  Limits limits;
  std::uint64_t workSoFar = 0;
  redis::RequestState run;
};

TEST_F(DataCommands, AKeyLastsThroughItsDeadline) {
  EXPECT_EQ(say("SET k v PX 1500;TTL k;PTTL k"), "+OK :2 :1500");
  EXPECT_EQ(say("EXPIRETIME k;PEXPIRETIME k"), ":1002 :1001500");
  wait(1);
  EXPECT_EQ(say("TTL k"), ":1");
  wait(1499);
  EXPECT_EQ(say("PTTL k;GET k;DBSIZE"), ":0 $1 v :1");
  wait(1);
  EXPECT_EQ(say("PTTL k;GET k;DBSIZE;KEYS *;RANDOMKEY;DEL k"), ":-2 $-1 :0 *0 $-1 :0");
}

TEST_F(DataCommands, ChangesOfAValueKeepItsDeadlineAndNewValuesDropIt) {
  say("PSETEX k 50 1;INCR k;APPEND k 0;SETRANGE k 0 3;INCRBYFLOAT k .5;RENAME k l;COPY l m");
  EXPECT_EQ(say("GET m;PTTL m;SET m x KEEPTTL;PTTL m"), "$4 30.5 :50 +OK :50");
  EXPECT_EQ(say("GETSET m y;PTTL m;MSET l z;PTTL l"), "$1 x :-1 +OK :-1");
}

TEST_F(DataCommands, AKeyThatHasExpiredAndIsNotFreedIsMissing) {
  const auto after = [&](const std::string& commands) {
    return say("SET k 7 PXAT 5;" + commands).substr(4);
  };
  EXPECT_EQ(after("INCR k;TTL k"), ":1 :-1");
  EXPECT_EQ(after("APPEND k x;GET k;TTL k"), ":1 $1 x :-1");
  EXPECT_EQ(after("SET k x NX KEEPTTL GET;TTL k"), "$-1 :-1");
  EXPECT_EQ(after("PERSIST k;EXPIRE k 9;GETEX k PERSIST;RENAME k l"), ":0 :0 $-1 -ERR no such key");
}

TEST_F(DataCommands, ADeadlineThatIsNotInTheFutureDeletes) {
  EXPECT_EQ(say("MSET a 1 b 2 c 3;PEXPIRE a 0;GETEX b PXAT 1000000;EXPIRE c -9 GT;KEYS *"),
            "+OK :1 $1 2 :0 *1 $1 c");
}

TEST_F(DataCommands, TimesAtTheEndOfTheRangeDoNotOverflow) {
  EXPECT_EQ(say("SET k v PXAT 9223372036854775807;EXPIRETIME k;PERSIST k"),
            "+OK :9223372036854776 :1");
  EXPECT_EQ(say("PEXPIRE k 9223372036854775807"), "-ERR invalid expire time in 'pexpire' command");
  EXPECT_EQ(say("SET k w EX 9223372036854776"), "-ERR invalid expire time in 'set' command");
  EXPECT_EQ(say("GET k;PEXPIRE k -9223372036854775808;EXISTS k"), "$1 v :1 :0");
}

TEST_F(DataCommands, AReadHoldsUntilItsFirstKeyExpires) {
  say("SET a 1;SET b 1 PXAT 1000020;SET c 1 PXAT 1000030;SET gone 1 PXAT 5");
  for (const char* read : {"GET a", "TTL a", "PTTL gone", "KEYS a", "SCAN 0 MATCH a"}) {
    EXPECT_EQ(validUntil(read), never) << read;
  }
  for (const char* read : {"GET b", "MGET c b", "EXISTS b", "TOUCH b", "TYPE b", "STRLEN b",
                           "DBSIZE", "GETRANGE b 0 0", "EXPIRETIME b", "KEYS *", "SCAN 0"}) {
    EXPECT_EQ(validUntil(read), 1'000'020) << read;
  }
  EXPECT_EQ(validUntil("TTL b"), 1'000'020);
  EXPECT_EQ(validUntil("PTTL b"), 1'000'001);
  EXPECT_EQ(validUntil("DEL a b;RANDOMKEY"), 1'000'030);
}

TEST_F(DataCommands, SetComparesTheValue) {
  EXPECT_EQ(say("SET k a IFEQ '';SET k a IFNE x;SET k b IFEQ x;SET k b IFEQ a"), "$-1 +OK $-1 +OK");
  EXPECT_EQ(say("SET k c IFNE b GET;SET k c IFEQ b GET PX 9;PTTL k"), "$1 b $1 b :9");
  for (const char* wrong : {"SET k v IFEQ", "SET k v NX IFEQ c", "SET k v IFEQ c IFNE d"}) {
    EXPECT_EQ(say(wrong), "-ERR syntax error") << wrong;
  }
}

// xxHash documents the hash of no bytes.
TEST_F(DataCommands, ADigestIsTheValuesXxh3) {
  EXPECT_EQ(say("SET k '' IFDEQ 2d06800538d394c2;SET k '' IFDNE 2d06800538d394c2"), "$-1 +OK");
  EXPECT_EQ(say("DELEX k IFDNE 2D06800538D394C2;DELEX k IFDEQ 2d06800538d394c3"), ":0 :0");
  EXPECT_EQ(say("SET k v IFDEQ 2d GET"), "-ERR must be exactly 16 hexadecimal characters");
  EXPECT_EQ(say("SET k v IFDEQ 2d06800538d394c2;DELEX k IFDNE 2d06800538d394c2"), "+OK :1");
}

TEST_F(DataCommands, DeletionsCompareTheValue) {
  EXPECT_EQ(say("MSET a 1 b 1 c 1 d 1;DELIFEQ a 2;DELIFEQ a 1;DELIFEQ a 1"), "+OK :0 :1 :0");
  EXPECT_EQ(say("DELEX b IFEQ 2;DELEX b ifeq 1;DELEX b IFNE 2"), ":0 :1 :0");
  EXPECT_EQ(say("DELEX c IFNE 1;DELEX c IFNE 2"), ":0 :1");
  EXPECT_EQ(say("DELEX d IFEQ"), "-ERR wrong number of arguments for 'delex' command");
  EXPECT_EQ(say("DELEX d XX 1"), "-ERR Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE");
  EXPECT_EQ(say("DELEX d;DBSIZE"), ":1 :0");
}

TEST_F(DataCommands, CountersStopAtTheirEnds) {
  const std::string overflow = "-ERR increment or decrement would overflow";
  EXPECT_EQ(say("SET n 9223372036854775806;INCR n;INCR n"), "+OK :9223372036854775807 " + overflow);
  EXPECT_EQ(say("INCRBY m -9223372036854775808;DECR m"), ":-9223372036854775808 " + overflow);
  EXPECT_EQ(say("INCRBYFLOAT f 0.1;INCRBYFLOAT f 0.2;INCRBYFLOAT g -1e-30"), "$3 0.1 $3 0.3 $1 0");
  EXPECT_TRUE(say("INCRBYFLOAT h -1.1e4932").starts_with("$4934 -1"));
  EXPECT_EQ(say("INCRBYFLOAT h -1.1e4932"), "-ERR increment would produce NaN or Infinity");
}

TEST_F(DataCommands, AValueHasTheLimitOfARequest) {
  limits.requestBytes = 10;
  const std::string tooLong = "-ERR string exceeds maximum allowed size (proto-max-bulk-len)";
  EXPECT_EQ(say("SETRANGE k 8 x;APPEND k yz;APPEND k y"), ":9 " + tooLong + " :10");
  EXPECT_EQ(say("GET k"), "$10 " + std::string(8, '\0') + "xy");
  EXPECT_EQ(say("SETRANGE l 9223372036854775807 x;EXISTS l"), tooLong + " :0");
}

TEST_F(DataCommands, ManySmallKeysCannotPassTheMemoryLimitByMuch) {
  limits = {.requestBytes = 200, .memoryBytes = 100};
  const std::string full = "-" + errorText({RejectionCode::OutOfMemory});
  EXPECT_EQ(say("MSET a 1 b 1 c 1 d 1;DBSIZE"), full + " :0");
  EXPECT_EQ(say("MSET a 1 b 1 c 1;COPY a d"), "+OK " + full);
  EXPECT_EQ(say("EXPIRE a 5;GETDEL b;DEL c;COPY a d"), ":1 $1 1 :1 :1");
}

TEST_F(DataCommands, ACostlyPatternGetsAnError) {
  const std::string key(20'000, 'a');
  say("SET " + key + " v");
  EXPECT_EQ(say("KEYS *" + key.substr(19'990) + "b"), "*0");
  EXPECT_TRUE(say("KEYS *" + key.substr(10'000) + "b").starts_with("-ERR the pattern needs too"));
}

TEST_F(DataCommands, BeyondTheLimitOfWorkOnlyCostlyCommandsAreRefused) {
  say("SETRANGE big 5000 x;INCRBYFLOAT long 1e100;SET small 1;SET gone 1 PXAT 5");
  const std::uint64_t revision = data.open(0).revision();
  workSoFar = redis::maxWork;
  for (const char* costly : {"COPY big b", "RENAME big b", "RENAMENX big b", "SETRANGE b 5000 x",
                             "DELEX big IFDNE 0123456789abcdef", "INCRBYFLOAT long -1e100",
                             "INCRBYFLOAT b 1e4000", "KEYS b", "SCAN 0", "RANDOMKEY"}) {
    EXPECT_TRUE(say(costly).ends_with("searching keys: split it")) << costly;
  }
  EXPECT_EQ(data.open(0).revision(), revision);
  EXPECT_EQ(say("RENAME small b;INCRBYFLOAT b .5;APPEND big y;DEL big"), "+OK $3 1.5 :5002 :1");
}

// How many replies a store gives to forty times the command, and how many of them are errors.
std::pair<int, int> repliesTo(std::string_view command, const RequestHeader& header) {
  Store store;
  std::string request = beginRequest({});
  appendCommand(request, keyspace_support::partsOf("SETRANGE big 999999 x"));
  store.apply({}, request);
  request = beginRequest(header);
  for (int i = 0; i < 40; ++i) appendCommand(request, keyspace_support::partsOf(command));
  const std::string answer = store.apply({}, request);
  std::pair<int, int> counts;
  for (std::string_view rest = answer; !rest.empty(); ++counts.first) {
    counts.second += takeReply(rest).starts_with('-') ? 1 : 0;
  }
  return counts;
}

TEST(Work, PlainCommandsStopEarlyAndATransactionGoesOn) {
  EXPECT_EQ(repliesTo("COPY big b REPLACE", {}), std::pair(10, 0));
  EXPECT_EQ(repliesTo("COPY big b REPLACE", {.isTransaction = true}), std::pair(41, 0));
}

TEST(Work, AReplyThatIsDroppedCountsAsWritten) {
  EXPECT_EQ(repliesTo("MGET big big", {.limits = {.replyBytes = 1'500'000}}), std::pair(1, 1));
}

TEST(Glob, KnowsStarsSetsAndEscapes) {
  for (const char* pattern : {"h*", "*l?o", "h**l*o*", "[g-i]ello", "[i-g]*", "[^a-g]*", "\\hello",
                              "hell[\\o]", "hell[no"}) {
    EXPECT_TRUE(globMatches(pattern, "hello")) << pattern;
  }
  for (const char* pattern : {"", "hell", "hello?", "*l", "[^h]*", "[]ello", "h\\*", "hello\\"}) {
    EXPECT_FALSE(globMatches(pattern, "hello")) << pattern;
  }
}

TEST(Glob, ManyStarsNeedFewSteps) {
  std::string pattern;
  for (int i = 0; i < 10'000; ++i) pattern += "a*";
  std::uint64_t stepBudget = 0;
  EXPECT_EQ(globMatchesWithin(pattern + "b", std::string(20'000, 'a'), stepBudget), false);
  EXPECT_EQ(globMatchesWithin(pattern, std::string(20'000, 'a'), stepBudget), true);
}

}  // namespace
}  // namespace raft::redis::strings_test
