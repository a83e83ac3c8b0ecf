// Where a user's rules are stricter than in Redis, or than in version 6 of the store.
#include "redis/acl/users_test_support.h"

namespace raft::redis::acl::strictness_test {
namespace {

using namespace users_support;

class StrictRules : public NamedUsers {};

TEST_F(StrictRules, AMistypedDenialIsRefusedAndChangesNothing) {
  const std::uint64_t entries = server.entries;
  for (const std::string rule :
       {"-flushal", "-FLUSH_ALL", "-config|sett", "-config.set", "-flushall.", "-flush.all", "-.x",
        "-function|flsh", "-function|flush|x"}) {
    EXPECT_THAT(byAdmin("ACL SETUSER bob +@all " + rule),
                StartsWith("-ERR Error in ACL SETUSER modifier '" + rule + "': Unknown command"));
  }
  EXPECT_EQ(server.entries, entries);
  EXPECT_EQ(byAdmin("ACL SETUSER bob +@all -FlushAll -config|set -debug -function -vadd -xdelex "
                    "-commandlog|get -client|capa -json.set -ft.config|set -@admin"),
            ok);
}

TEST_F(StrictRules, AStoredDenialOfAnyNameReplays) {
  std::string request = beginRequest({});
  appendCommand(request, keyspace_support::partsOf("ACL SETUSER bob +@all -flushal"));
  EXPECT_THAT(server.answer({request}), EndsWith(std::string(ok)));
  EXPECT_EQ(byAdmin("ACL SETUSER bob on"), ok);
}

TEST_F(StrictRules, ACommandThatShowsWhatItChangesNeedsBothRights) {
  byAdmin("ACL SETUSER ann %R~r* %W~w*");
  for (const char* line :
       {"SET w x IFEQ y", "SET w x IFDNE 0123456789abcdef", "DELEX w IFNE x", "DELIFEQ w x",
        "LREM w 0 x", "LINSERT w BEFORE x y", "ZADD w XX INCR 0 m", "XCLAIM w g c 0 1-1",
        "XAUTOCLAIM w g c 0 0", "XREADGROUP GROUP g c STREAMS a r > >"}) {
    server.version = latestVersion;
    EXPECT_EQ(byAnn(line), noKey) << line;
    server.version = 6;
    EXPECT_THAT(byAnn(line), Not(StartsWith("-NOPERM"))) << line;
  }
  server.version = latestVersion;
  EXPECT_EQ(byAnn("SET w ifeq\nDELEX w\nZADD w 1 incr"), "+OK\r\n:1\r\n:1\r\n");
}

TEST_F(StrictRules, ACommandThatNamesNoKeyReachesOnlyThoseOfTheUser) {
  byAdmin("MSET a1 x b1 x\nACL SETUSER ann alldbs");
  EXPECT_EQ(byAnn("KEYS *"), inResp({"a1"}));
  EXPECT_THAT(byAnn("SCAN 0"), EndsWith(inResp({"a1"})));
  for (const char* line : {"FLUSHALL", "FLUSHDB", "SWAPDB 0 1", "RANDOMKEY"})
    EXPECT_EQ(byAnn(line), noKey) << line;
  byAdmin("ACL SETUSER ann %R~*\nSET \"\" x");
  EXPECT_THAT(byAnn("KEYS *"), StartsWith("*3"));
  EXPECT_THAT(byAnn("RANDOMKEY"), StartsWith("$"));
  EXPECT_EQ(byAnn("FLUSHALL"), noKey);
  byAdmin("ACL SETUSER ann ~*");
  EXPECT_EQ(byAnn("SWAPDB 0 1\nFLUSHALL"), "+OK\r\n+OK\r\n");
}

TEST_F(StrictRules, TheMatchingOfListedKeysIsBounded) {
  for (int i = 0; i < 60; ++i) byAdmin("ACL SETUSER ann ~*:t" + std::to_string(i));
  for (int i = 0; i < 100; ++i)
    byAdmin("SET " + std::string(10'000, 'b') + std::to_string(i) + " x");
  EXPECT_EQ(byAnn("KEYS a*"), "*0\r\n");
  EXPECT_THAT(byAnn("KEYS *"), HasSubstr("steps"));
}

}  // namespace
}  // namespace raft::redis::acl::strictness_test
