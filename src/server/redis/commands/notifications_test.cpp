// Keyspace notifications. tests/server/agreement_test.py compares those of each command with Redis.
#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "redis/keyspace/keyspace_events.h"
#include "redis/keyspace/keyspace_test_support.h"
#include "redis/session_test_support.h"

namespace raft::redis::notifications_test {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

std::string normalized(std::string_view letters) {
  const auto classes = parseKeyspaceEvents(letters);
  return classes ? formatKeyspaceEvents(*classes) : "invalid";
}

TEST(KeyspaceEvents, TheLettersComeBackInTheOrderOfRedis) {
  EXPECT_EQ(normalized(""), "");
  EXPECT_EQ(normalized("KEA"), "AKE");
  EXPECT_EQ(normalized("EKg$lshzxetd"), "AKE");
  EXPECT_EQ(normalized("EnlgKll"), "glnKE");
  EXPECT_EQ(normalized("nA"), "An");
  for (const char* letters : {"k", "KE ", "Am"}) EXPECT_EQ(normalized(letters), "invalid");
}

TEST(KeyspaceEvents, TheBitsAreStoredData) {
  std::uint32_t bit = 1;
  for (const char letter : std::string_view("KEg$lshzxetdn")) {
    EXPECT_EQ(parseKeyspaceEvents({&letter, 1}), std::exchange(bit, 2 * bit)) << letter;
  }
}

class Notifications : public testing::Test {
 protected:
  // More than two requests free.
  static constexpr std::int64_t manyKeys = 3 * maxKeysFreedAtNewTime;

  Notifications() {
    server.store = Store(&observer);
    run("CONFIG SET notify-keyspace-events EAn");
  }

  // Takes commands between semicolons. Returns the messages since the last call.
  std::vector<std::string> run(std::string_view commands) {
    std::string lines;
    for (const std::string_view line : keyspace_support::partsOf(commands, ';')) {
      lines.append(line).append("\r\n");
    }
    server.talk(session, lines);
    return std::exchange(heard, {});
  }

  // The key `last` has expired then, and waits to be freed behind all others.
  void expireMany() {
    std::string commands;
    for (int i = 0; i < manyKeys; ++i) commands += "SET " + std::to_string(i) + " x PX 10;";
    run(commands + "SET last x PX 11");
    server.clock += 20;
  }

  // Lets the store free all expired keys, and returns the messages that are about `last`.
  std::vector<std::string> aboutLastAfter(std::string_view commands) {
    std::vector<std::string> all = run(commands);
    for (int i = 0; i < 4; ++i) {
      ++server.clock;
      std::ranges::move(run("DEL missing"), std::back_inserter(all));
    }
    const auto isOther = [](const std::string& message) { return !message.ends_with(" last"); };
    EXPECT_EQ(std::erase_if(all, isOther), static_cast<std::size_t>(manyKeys));
    return all;
  }

  std::vector<std::string> heard;
  Observer observer = {.onPublish = [this](std::string_view channel, std::string_view message) {
    if (channel.starts_with("__keyevent")) channel.remove_prefix(channel.find('@') + 1);
    heard.push_back(std::string(channel) + " " + std::string(message));
  }};
  InProcessServer server;
  RespSession session{server.service, 1, "127.0.0.1:1"};
};

TEST_F(Notifications, TheSettingChoosesTheChannelsAndTheClasses) {
  EXPECT_THAT(run("CONFIG SET notify-keyspace-events KEl;SELECT 12;SET a 1;RPUSH b 1;DEL a b"),
              ElementsAre("__keyspace@12__:b rpush", "12__:rpush b"));
  EXPECT_THAT(run("CONFIG SET notify-keyspace-events Kg;SET a 1;DEL a"),
              ElementsAre("__keyspace@12__:a del"));
  EXPECT_THAT(run("CONFIG SET notify-keyspace-events A;SET a 1"), IsEmpty());
  EXPECT_THAT(run("CONFIG SET notify-keyspace-events KE;SET a 1"), IsEmpty());
}

TEST_F(Notifications, AKeyExpiresOnce) {
  expireMany();
  EXPECT_THAT(aboutLastAfter("DEL last;LPOP last;SREM last a"), ElementsAre("0__:expired last"));
}

TEST_F(Notifications, AKeyExpiresBeforeAWriteTakesItsPlace) {
  expireMany();
  EXPECT_THAT(aboutLastAfter("SET last y"),
              ElementsAre("0__:expired last", "0__:new last", "0__:set last"));
  expireMany();
  EXPECT_THAT(aboutLastAfter("RPUSH last y"),
              ElementsAre("0__:expired last", "0__:new last", "0__:rpush last"));
  run("CONFIG SET notify-keyspace-events Ex;SADD from a");
  for (const char* command : {"COPY from last", "SUNIONSTORE last from", "APPEND last a"}) {
    expireMany();
    EXPECT_THAT(aboutLastAfter(command), ElementsAre("0__:expired last")) << command;
  }
}

TEST_F(Notifications, AKeyExpiresInItsOwnDatabaseBeforeAFlushOrASwap) {
  for (const char* command : {"FLUSHDB", "FLUSHALL", "SWAPDB 0 1", "SWAPDB 2 0"}) {
    expireMany();
    EXPECT_THAT(aboutLastAfter(command), ElementsAre("0__:expired last")) << command;
  }
}

TEST_F(Notifications, ALiveKeyExpiresInTheDatabaseThatASwapGivesIt) {
  run("SET a 1 PX 10;SWAPDB 0 3");
  server.clock += 20;
  EXPECT_THAT(run("SET a 1"), ElementsAre("3__:expired a", "0__:new a", "0__:set a"));
}

TEST_F(Notifications, ATimeThatIsSetBackTellsOnlyOfTheKeysThatHaveExpired) {
  run("SET kept x PX 1000");
  expireMany();
  server.store.onTimeSet(std::chrono::milliseconds(server.clock), std::chrono::milliseconds(5),
                         server.version);
  server.clock = 5;
  EXPECT_THAT(aboutLastAfter("DEL missing"), ElementsAre("0__:expired last"));
}

// The comparison with Redis 7.0 leaves these out.
TEST_F(Notifications, ConsumersAndRandomPopsHaveTheEventsOfRedis72) {
  run("XGROUP CREATE b g $ MKSTREAM;XGROUP CREATE a g $ MKSTREAM;SADD set 1 2");
  const std::string_view created = "0__:xgroup-createconsumer a";
  EXPECT_THAT(run("XREADGROUP GROUP g c STREAMS b a b > > >"),
              ElementsAre("0__:xgroup-createconsumer b", created));
  EXPECT_THAT(run("XREADGROUP GROUP g c STREAMS a >;XCLAIM a g c 0 1;XGROUP DELCONSUMER a g d;"
                  "XGROUP CREATECONSUMER a g c;SPOP set 0"),
              IsEmpty());
  EXPECT_THAT(run("XCLAIM a g d 0 1;XAUTOCLAIM a g e 0 -;XGROUP CREATECONSUMER a g f;"
                  "XGROUP DELCONSUMER a g f"),
              ElementsAre(created, created, created, "0__:xgroup-delconsumer a"));
  EXPECT_THAT(run("SPOP set;SPOP set 5"),
              ElementsAre("0__:spop set", "0__:spop set", "0__:del set"));
}

TEST_F(Notifications, AMemberWithoutAnObserverIsChargedTheSame) {
  InProcessServer deaf;
  RespSession other{deaf.service, 1, "127.0.0.1:1"};
  deaf.talk(other, "CONFIG SET notify-keyspace-events EAn\r\n");
  std::string pipeline;
  for (std::uint64_t i = 0; i <= workBudget / workPerEvent; ++i) pipeline += "INCR a\r\n";
  EXPECT_TRUE(server.talk(session, pipeline) == deaf.talk(other, pipeline));
  EXPECT_EQ(server.entries, 3U) << "The events cut the pipeline once.";
  EXPECT_EQ(deaf.entries, 3U);
}

TEST_F(Notifications, AStoreThatIsLoadedGoesOn) {
  run("SELECT 2;SET a 1 PX 10");
  const std::string snapshot = keyspace_support::savedBytes(server.store);
  server.store = Store(&observer);
  ASSERT_TRUE(keyspace_support::loadBytes(server.store, snapshot));
  server.clock += 20;
  EXPECT_THAT(run("SET a 1"), ElementsAre("2__:expired a", "2__:new a", "2__:set a"));
}

}  // namespace
}  // namespace raft::redis::notifications_test
