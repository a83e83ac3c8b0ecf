// Hash fields that expire.
#include <format>

#include "redis/acl/users_test_support.h"

namespace raft::redis::hashes_expiry_test {
namespace {

using namespace acl::users_support;

class FieldExpiry : public NamedUsers {
 protected:
  // Gives a hash more expired fields than the following requests free.
  void expireMany() {
    for (int i = 0; i < 4000; ++i) byAdmin("HSETEX h PX 10 FIELDS 1 " + std::to_string(i) + " 7");
    byAdmin("HSETEX h PX 11 FIELDS 2 late 7 later 7");
    server.clock += 12;
  }
};

TEST_F(FieldExpiry, AScanReturnsFieldsWithTheShortestNames) {
  const std::string countAll =
      "EVAL \"local at, n = '0', 0 repeat local r = redis.call('hscan', 'h', at, 'count', ARGV[1]) "
      "at, n = r[1], n + #r[2] / 2 until at == '0' return n\" 0 ";
  server.version = 6;
  byAdmin(R"(HSETEX h EX 99 FIELDS 3 "" a "\x00" b "\x00\x00" c)");
  for (int fields = 3; fields < 140; ++fields) {
    for (const char* count : {"1", "2", "7", "999"})
      EXPECT_EQ(byAdmin(countAll + count), std::format(":{}\r\n", fields)) << count;
    byAdmin(std::format("HSET h {} v", fields));
  }
}

TEST_F(FieldExpiry, ADrawReturnsAFieldWithAnEmptyName) {
  byAdmin(R"(HSETEX h EX 99 FIELDS 1 "" a)");
  for (int i = 0; i < 40; ++i) {
    server.version = i % 2 == 0 ? 6 : 7;
    EXPECT_EQ(byAdmin("SET k v\nHRANDFIELD h\nHRANDFIELD h 5 WITHVALUES\nHRANDFIELD h -2"),
              "+OK\r\n$0\r\n\r\n" + inResp({"", "a"}) + inResp({"", ""}));
  }
}

TEST_F(FieldExpiry, AFullStoreRefusesOnlyWhatAddsData) {
  byAdmin("HSET h a 1 b 2 c 3\nHEXPIRE h 99 FIELDS 1 a\nMSET k1 v k2 v other v");
  server.service.limits.memoryBytes = 1;
  const std::uint64_t digest = server.store.digest();
  const std::string toLong = "RENAME k1 " + std::string(maxShortConsumerBytes + 1, 'n');
  for (const char* line : {"HEXPIRE h 9 FIELDS 2 a b", "HPEXPIRE h 9 LT FIELDS 1 b",
                           "HGETEX h EX 9 FIELDS 1 b", toLong.c_str()}) {
    EXPECT_THAT(byAdmin(line), StartsWith("-OOM")) << line;
    EXPECT_THAT(byAdmin(std::format("MULTI\nDEL k2\n{}\nEXEC", line)),
                HasSubstr("-EXECABORT Transaction discarded because of: OOM"));
  }
  EXPECT_EQ(server.store.digest(), digest);
  for (const char* line :
       {"HEXPIRE h 999 FIELDS 2 a none", "HEXPIRE h 9 XX FIELDS 1 b", "HEXPIRE h 0 FIELDS 1 c",
        "HGETEX h EX 9 FIELDS 1 a", "HPERSIST h FIELDS 1 a", "RENAME k1 taken", "RENAME k2 other"})
    EXPECT_THAT(byAdmin(line), Not(StartsWith("-"))) << line;
  server.version = 6;
  EXPECT_EQ(byAdmin("HEXPIRE h 9 FIELDS 1 b\nRENAME taken k1\n" + toLong),
            "*1\r\n:1\r\n+OK\r\n+OK\r\n");
}

TEST_F(FieldExpiry, NoReplyDependsOnHowFarFreeingHasCome) {
  for (const char* setup : {"PING", "HSET h kept 1"}) {
    byAdmin(std::string("FLUSHALL\n") + setup);
    const Store without = server.store;
    expireMany();
    const Store with = server.store;
    for (const std::string line : {"HLEN h",
                                   "EXISTS h",
                                   "TYPE h",
                                   "DBSIZE",
                                   "KEYS *",
                                   "RANDOMKEY",
                                   "HRANDFIELD h -3",
                                   "HSCAN h 0 COUNT 9999",
                                   "HGET h late",
                                   "HTTL h FIELDS 1 late",
                                   "HPERSIST h FIELDS 1 late",
                                   "HINCRBY h late 1",
                                   "HSETNX h late 1",
                                   "HSET h late 1",
                                   "HDEL h late",
                                   "HDEL h kept",
                                   "HSETEX h KEEPTTL FIELDS 1 late 1",
                                   "HGETDEL h FIELDS 1 late",
                                   "COPY h c\nHLEN c",
                                   "RENAME h c\nHLEN c",
                                   "PERSIST h",
                                   "EXPIRE h 9",
                                   "RPUSH h x",
                                   "DEL h"}) {
      const auto replyOf = [&](const Store& store) {
        server.store = store;
        return byAdmin(line + "\nEXISTS h\nHGETALL h\nHPTTL h FIELDS 1 late");
      };
      EXPECT_EQ(replyOf(with), replyOf(without)) << setup << ", " << line;
    }
  }
}

TEST_F(FieldExpiry, ATimeThatIsSetBackRevivesNone) {
  byAdmin("HSETEX h PX 100 FIELDS 1 kept 1");
  expireMany();
  server.store.onTimeSet(std::chrono::milliseconds(server.clock), std::chrono::seconds(5),
                         server.version);
  server.clock = 5000;
  EXPECT_EQ(byAdmin("HLEN h\nHPTTL h FIELDS 2 kept late"), ":1\r\n*2\r\n:88\r\n:-2\r\n");
}

TEST_F(FieldExpiry, AMemberThatLoadsASnapshotFreesTheSame) {
  byAdmin("HSET h kept 1");
  const std::string plain = byAdmin("MEMORY USAGE h");
  expireMany();
  byAdmin("COPY h c");
  Store loaded;
  ASSERT_TRUE(keyspace_support::loadBytes(loaded, keyspace_support::savedBytes(server.store)));
  for (int i = 0; i < 10; ++i) {
    const PendingRequest request = begin(admin, "INCR n");
    const std::uint64_t index = server.entries + 1;
    loaded.apply({index, std::chrono::milliseconds(++server.clock), index, server.version},
                 request.bytes);
    end(admin, request);
    ASSERT_EQ(loaded.digest(), server.store.digest());
  }
  EXPECT_EQ(byAdmin("MEMORY USAGE c"), plain);
}

TEST_F(FieldExpiry, OnlyAnEntryExpiresAField) {
  byAdmin("HSET h kept 1\nHSETEX h PX 10 FIELDS 1 f 1");
  server.clock += 9;
  const std::uint64_t entries = server.entries;
  EXPECT_EQ(byAdmin("HLEN h"), ":2\r\n");
  server.clock += 2;
  EXPECT_EQ(byAdmin("HLEN h"), ":1\r\n");
  EXPECT_EQ(server.entries, entries + 1);
}

TEST_F(FieldExpiry, EarlierVersionsKeepTheirReplies) {
  const std::string lines = "HSET h f 1\nHSCAN h 0 NOVALUES\nXADD x 1 f 1\nXREAD STREAMS x +";
  server.version = 5;
  EXPECT_THAT(byAdmin(lines), AllOf(HasSubstr("-ERR syntax"), HasSubstr("-ERR Invalid stream ID")));
  EXPECT_THAT(byAdmin("HELLO\nHTTL h FIELDS 1 f"), AllOf(HasSubstr("7.2.6"), HasSubstr("behind")));
  server.version = 6;
  EXPECT_THAT(byAdmin("FLUSHALL\nHELLO\n" + lines),
              AllOf(HasSubstr("7.4.1"), HasSubstr(inResp({"f"})), EndsWith(inResp({"f", "1"}))));
}

}  // namespace
}  // namespace raft::redis::hashes_expiry_test
