// The commands of streams, where a comparison with Redis cannot go: at exact times, at the limits,
// and where they differ from it.
#include "redis/commands/streams_read.h"
#include "redis/commands/streams_test_support.h"
#include "redis/session_test_support.h"

namespace raft::redis::streams_test {
namespace {

using keyspace_support::partsOf;

TEST_F(Streams, IdsAscendWhateverTheTimeDoes) {
  EXPECT_EQ(say("XADD s * f v;XADD s * f v;XADD s 1000-* f v"), "1000-0 1000-1 1000-2");
  wait(5);
  EXPECT_EQ(say("XADD s * f v"), "1005-0");
  keys().setTimeBack(1005, 10);
  EXPECT_EQ(say("XADD s * f v;XADD t * f v;XADD u 0-* f v"), "1005-1 10-0 0-1");
}

TEST_F(Streams, IdsEndAtTheirHighestValue) {
  const std::string max = std::to_string(UINT64_MAX);
  say("XADD s 2000-" + max + " f v");
  EXPECT_TRUE(say("XADD s 2000-* f v").contains("equal or smaller"));
  EXPECT_EQ(say("XADD s * f v"), "2001-0");
  say("XADD s " + max + '-' + max + " f v;XGROUP CREATE s g $");
  EXPECT_TRUE(say("XADD s * f v").contains("exhausted"));
  EXPECT_EQ(say("XREAD STREAMS s $;XREADGROUP GROUP g c STREAMS s >;XLEN s"), "*-1 *-1 :3");
  EXPECT_EQ(say("XRANGE s (" + max + '-' + max + " +"), "-ERR invalid start ID for the interval");
  EXPECT_EQ(say("XRANGE s - (0-0"), "-ERR invalid end ID for the interval");
}

TEST_F(Streams, AnEntryKeepsFieldsOfEachSize) {
  for (const std::size_t size : {1U, 254U, 255U, 256U, 70'000U}) {
    const std::string word(size, '\xFF');
    say(("DEL s;XADD s 1 " + word).append(" '' f ").append(word));
    EXPECT_EQ(say("XRANGE s - +"), ("*1 *2 1-0 *4 " + word).append("  f ").append(word));
  }
}

TEST_F(Streams, AStreamWithoutEntriesStaysWithItsLastId) {
  EXPECT_EQ(say("XADD s NOMKSTREAM 5 f v;XTRIM s MAXLEN 0;XDEL s 5;EXISTS s"), "$-1 :0 :0 :0");
  EXPECT_EQ(say("XADD s MAXLEN 0 5 f v;XLEN s;TYPE s;XADD s 5-* f v"), "5-0 :0 +stream 5-1");
  EXPECT_EQ(say("PEXPIRE s 9;XDEL s 5-1;PTTL s"), ":1 :1 :9");
}

TEST_F(Streams, AnApproximateTrimEndsAtAHundredthEntryOrRemovesAll) {
  fill(750);
  EXPECT_EQ(say("XTRIM s MAXLEN ~ 651;XTRIM s MAXLEN ~ 650"), ":0 :100");
  EXPECT_EQ(say("XTRIM s MINID ~ 200;XTRIM s MINID ~ 299"), ":0 :100");
  EXPECT_EQ(say("XTRIM s MAXLEN ~ 0 LIMIT 99;XTRIM s MAXLEN ~ 0 LIMIT 199"), ":0 :100");
  EXPECT_EQ(say("XADD s MAXLEN ~ 251 751 f v;XLEN s"), "751-0 :251");
  EXPECT_EQ(say("XTRIM s MAXLEN 221;XTRIM s MAXLEN ~ 200;XTRIM s MAXLEN ~ 99"), ":30 :0 :70");
  EXPECT_EQ(say("XTRIM s MAXLEN ~ 0"), ":151");
}

TEST_F(Streams, AnApproximateTrimHasADefaultLimit) {
  fill(10'150);
  EXPECT_EQ(say("COPY s t;XTRIM s MAXLEN ~ 1;XTRIM t MAXLEN ~ 1 LIMIT 0"), ":1 :10000 :10100");
}

TEST_F(Streams, AGroupDeliversEachEntryOnceEvenIfAKeyIsNamedTwice) {
  fill(2);
  say("XGROUP CREATE s g 0");
  EXPECT_EQ(say("XREADGROUP GROUP g c COUNT 1 STREAMS s s s s > > > 1"),
            "*3 *2 s *1 *2 1-0 *2 f v *2 s *1 *2 2-0 *2 f v *2 s *1 *2 2-0 *2 f v");
  EXPECT_EQ(say("XPENDING s g - + 9"), "*2 *4 1-0 c :0 :1 *4 2-0 c :0 :2");
  say("XDEL s 1");
  EXPECT_EQ(say("XREADGROUP GROUP g c COUNT 1 STREAMS s 0", Protocol::Resp3), "%1 s *1 *2 1-0 _");
}

TEST_F(Streams, AClaimWaitsForTheExactIdleTime) {
  fill(3);
  say("XGROUP CREATE s g 0;XREADGROUP GROUP g a STREAMS s >;XDEL s 2");
  wait(49);
  EXPECT_EQ(say("XCLAIM s g b 50 1;XPENDING s g IDLE 50 - + 9"), "*0 *0");
  wait(1);
  EXPECT_EQ(say("XAUTOCLAIM s g b 50 0 COUNT 2 JUSTID"), "*3 3-0 *1 1-0 *1 2-0");
  EXPECT_EQ(say("XCLAIM s g c 50 3 IDLE 7 RETRYCOUNT 5"), "*1 *2 3-0 *2 f v");
  EXPECT_EQ(say("XPENDING s g - + 9"), "*2 *4 1-0 b :0 :1 *4 3-0 c :7 :5");
  EXPECT_EQ(say("XGROUP DELCONSUMER s g b;XPENDING s g"), ":1 *4 :1 3-0 3-0 *1 *2 c 1");
}

TEST_F(Streams, AConsumerIsSeenWhenItAsksAndActiveWhenItGets) {
  say("XGROUP CREATE s g 0 MKSTREAM;XREADGROUP GROUP g c STREAMS s >");
  wait(3);
  EXPECT_EQ(say("XINFO CONSUMERS s g"), "*1 *8 name c pending :0 idle :3 inactive :-1");
  say("XADD s 1 f v;XREADGROUP GROUP g c STREAMS s >");
  wait(4);
  say("XREADGROUP GROUP g c STREAMS s >");
  EXPECT_EQ(say("XINFO CONSUMERS s g"), "*1 *8 name c pending :1 idle :0 inactive :4");
}

TEST_F(Streams, IdleTimesGoOnWhenTheTimeIsSetBack) {
  fill(2);
  say("XGROUP CREATE s g 0;XREADGROUP GROUP g a STREAMS s >;XCLAIM s g a 0 2 TIME 1 JUSTID");
  say("XGROUP CREATE s h 0;XGROUP CREATECONSUMER s h b;COPY s t;PEXPIRE t 50");
  keys().setTimeBack(1004, 100);
  EXPECT_EQ(say("XINFO CONSUMERS s g"), "*1 *8 name a pending :2 idle :4 inactive :4");
  EXPECT_EQ(say("XINFO CONSUMERS t h;PTTL t"), "*1 *8 name b pending :0 idle :4 inactive :-1 :46");
  EXPECT_EQ(say("XPENDING s g - + 9"), "*2 *4 1-0 a :4 :1 *4 2-0 a :100 :1");  // no time is below 0
  EXPECT_EQ(say("XCLAIM s g c 5 1 JUSTID"), "*0");
  wait(1);
  EXPECT_EQ(say("XCLAIM s g c 5 1 JUSTID"), "*1 1-0");
}

TEST_F(Streams, AFullDescriptionPaysForAtMostCountPendingEntriesOfAList) {
  const auto workOf = [&](std::string_view command) {
    say(command);
    return request.work;
  };
  fill(300);
  say("XGROUP CREATE s g 0;XREADGROUP GROUP g a COUNT 10 STREAMS s >");
  const std::uint64_t ofTen = workOf("XINFO STREAM s FULL");
  say("XREADGROUP GROUP g a STREAMS s >");
  EXPECT_EQ(workOf("XINFO STREAM s FULL"), ofTen);
  EXPECT_GT(workOf("XINFO STREAM s FULL COUNT 0"), 20 * ofTen);
}

TEST_F(Streams, ADeletedEntryMakesTheLagUnknownUntilTheGroupHasPassedIt) {
  fill(4);
  say("XGROUP CREATE s g 0;XREADGROUP GROUP g c COUNT 1 STREAMS s >");
  EXPECT_TRUE(say("XINFO GROUPS s").ends_with("entries-read :1 lag :3"));
  EXPECT_TRUE(say("XDEL s 3;XINFO GROUPS s").ends_with("entries-read :1 lag $-1"));
  say("XREADGROUP GROUP g c STREAMS s >");
  EXPECT_TRUE(say("XINFO GROUPS s").ends_with("entries-read :4 lag :0"));
}

TEST_F(Streams, TrimmedEntriesAreNoPartOfTheLag) {
  fill(5);
  say("XGROUP CREATE s g 0;XREADGROUP GROUP g c COUNT 1 STREAMS s >;XTRIM s MAXLEN 2");
  EXPECT_TRUE(say("XINFO GROUPS s").ends_with("entries-read :1 lag :2"));
  say("XREADGROUP GROUP g c COUNT 1 STREAMS s >");
  EXPECT_TRUE(say("XINFO GROUPS s").ends_with("entries-read :4 lag :1"));
  EXPECT_TRUE(say("XTRIM s MAXLEN 0;XINFO GROUPS s").ends_with("entries-read :4 lag :0"));
}

TEST_F(Streams, OnlyAReplyWithAnIdleTimeNeedsTheLog) {
  say("XADD s 1 f v;XGROUP CREATE s g 0;XREADGROUP GROUP g c STREAMS s >");
  say("XPENDING s g;XPENDING s g 2 + 9;XINFO STREAM s FULL;XINFO GROUPS s;XREAD STREAMS s 0");
  EXPECT_EQ(request.validUntil, never);
  for (const char* command : {"XPENDING s g - + 9", "XINFO CONSUMERS s g"}) {
    say(command);
    EXPECT_EQ(request.validUntil, 0) << command;
  }
  say("PEXPIRE s 5");
  say("XREAD STREAMS t s 0 0");
  EXPECT_EQ(request.validUntil, 1005);
}

TEST_F(Streams, ATruncatedReplyDeliversNothing) {
  fill(20);
  say("XGROUP CREATE s g 0;XREADGROUP GROUP g a COUNT 10 STREAMS s >");
  say("XADD t 1 f v;XGROUP CREATE t g 0");
  limits.replyBytes = 100;
  const std::uint64_t before = data.digest();
  for (const char* command :
       {"XREADGROUP GROUP g b STREAMS t s > >", "XREADGROUP GROUP g a STREAMS s 0",
        "XCLAIM s g b 0 1 2 3 4 5", "XAUTOCLAIM s g b 0 0"}) {
    EXPECT_EQ(say(command), "truncated");
    EXPECT_TRUE(request.wasUnchanged && data.digest() == before) << command;
  }
}

TEST_F(Streams, ConsumersWorkWhileMemoryIsFull) {
  fill(3);
  say("XGROUP CREATE s g 0");
  const std::string longName(maxShortConsumerBytes + 1, 'n');
  say("XGROUP CREATECONSUMER s g " + longName);
  limits.memoryBytes = 1;
  EXPECT_TRUE(say("XADD s * f v").starts_with("-OOM"));
  EXPECT_EQ(say("XREADGROUP GROUP g a COUNT 1 STREAMS s >"), "*1 *2 s *1 *2 1-0 *2 f v");
  EXPECT_EQ(say("XCLAIM s g b 0 1 JUSTID;XAUTOCLAIM s g " + longName + " 0 0 JUSTID"),
            "*1 1-0 *3 0-0 *1 1-0 *0");
  EXPECT_TRUE(say("XREADGROUP GROUP g x" + longName + " STREAMS s >").starts_with("-OOM"));
  EXPECT_TRUE(say("XCLAIM s g x" + longName + " 0 1").starts_with("-OOM"));
  EXPECT_EQ(say("XACK s g 1;XDEL s 1;XTRIM s MAXLEN 0;XGROUP DESTROY s g"), ":1 :1 :2 :1");
}

TEST_F(Streams, APendingEntryDoesNotRepeatNamesAndAGroupLeavesNothingBehind) {
  fill(300);
  const std::uint64_t before = data.bytes();
  const std::string name(10'000, 'n');
  say("XGROUP CREATE s " + name + " 0;XREADGROUP GROUP " + name + ' ' + name + " STREAMS s >");
  EXPECT_LT(data.bytes() - before, 4 * name.size() + 30'000);
  say("XGROUP DESTROY s " + name);
  EXPECT_EQ(data.bytes(), before);
}

TEST_F(Streams, LongNamesLimitTheKeysOfOneRead) {
  std::string command = "XREADGROUP GROUP g " + std::string(std::size_t{1} << 20, 'n') + " STREAMS";
  for (int i = 0; i < 128; ++i) command += " s";
  EXPECT_TRUE(say(command).contains("too many streams"));
}

TEST_F(Streams, LargeWorkIsRefusedBeforeItChangesAnything) {
  fill(400);
  say("XGROUP CREATE s g 0;XREADGROUP GROUP g a COUNT 200 STREAMS s >");
  workSoFar = maxWork;
  const std::uint64_t before = data.digest();
  for (const char* command :
       {"XRANGE s - +", "XREAD STREAMS s 0", "XREADGROUP GROUP g b STREAMS s >", "XTRIM s MAXLEN 0",
        "XADD s MAXLEN 0 * f v", "XAUTOCLAIM s g b 0 0", "XPENDING s g IDLE 9 - + 1",
        "XINFO STREAM s FULL", "XGROUP DELCONSUMER s g a", "XGROUP DESTROY s g"}) {
    EXPECT_TRUE(say(command).contains("limit of 1000000000 steps")) << command;
    EXPECT_EQ(data.digest(), before) << command;
  }
}

TEST_F(Streams, WatchSeesOnlyChangesOfEntries) {
  fill(3);
  const auto isSeen = [&](std::string_view command) {
    const std::uint64_t revision = keys().revision();
    say(command);
    return keys().hasChanged("s", revision, true);
  };
  for (const char* command :
       {"XGROUP CREATE s g 0", "XGROUP CREATECONSUMER s g a", "XREADGROUP GROUP g a STREAMS s >",
        "XCLAIM s g b 0 1", "XAUTOCLAIM s g b 0 0", "XACK s g 1", "XGROUP DELCONSUMER s g b",
        "XSETID s 9", "XDEL s 7", "XTRIM s MAXLEN 3", "XADD s 1 f v", "XGROUP SETID s g 0",
        "XGROUP DESTROY s g"}) {
    EXPECT_FALSE(isSeen(command)) << command;
  }
  for (const char* command : {"XADD s * f v", "XDEL s 1", "XTRIM s MAXLEN 1"}) {
    EXPECT_TRUE(isSeen(command)) << command;
  }
}

TEST_F(Streams, PendingEntriesHaveALimitOfTheirOwn) {
  fill(300);
  say("XGROUP CREATE s g 0;XREADGROUP GROUP g a COUNT 1 STREAMS s >");
  limits = {.requestBytes = 1024, .memoryBytes = data.bytes()};
  EXPECT_TRUE(say("XREADGROUP GROUP g a STREAMS s >").starts_with("-OOM"));
  EXPECT_TRUE(say("XREADGROUP GROUP g a COUNT 50 STREAMS s >").starts_with("*1"));
  limits = {.requestBytes = 1, .memoryBytes = 1};
  EXPECT_TRUE(say("XCLAIM s g a 0 200 FORCE").starts_with("-OOM"));
  EXPECT_TRUE(say("XREADGROUP GROUP g a STREAMS s 0").starts_with("*1"));
  EXPECT_EQ(say("XCLAIM s g a 0 1 JUSTID;XACK s g 1"), "*1 1-0 :1");
}

TEST_F(Streams, TheLastIdOutlivesItsEntry) {
  say("XADD s 1 f v;XADD s 2 f v;XDEL s 2;SET k v");
  EXPECT_EQ(streams::lastIdText(keys(), "s"), "2-0");
  EXPECT_EQ(streams::lastIdText(keys(), "k"), "0-0");
}

TEST(StreamSessions, CommandFindsTheKeysAndAScriptMayNotBlock) {
  InProcessServer server;
  RespSession session(server.service, 1, "");
  const auto talk = [&](const std::string& line) { return server.talk(session, line + "\r\n"); };
  EXPECT_EQ(talk("COMMAND GETKEYS XREADGROUP GROUP streams c STREAMS a b > >"), inResp({"a", "b"}));
  EXPECT_TRUE(talk("COMMAND GETKEYS XREAD STREAMS a b 0").starts_with("-ERR Invalid arguments"));
  EXPECT_TRUE(talk("EVAL \"return redis.call('xread','block',0,'streams','s',0)\" 0")
                  .contains("not allowed with BLOCK"));
  EXPECT_EQ(talk("EVAL \"return redis.call('xread','streams','block',0)\" 0"), "$-1\r\n");
}

}  // namespace
}  // namespace raft::redis::streams_test
