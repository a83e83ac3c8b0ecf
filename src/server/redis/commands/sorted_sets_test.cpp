// The commands for sorted sets: their edge cases, their limits, and a model.
#include <map>

#include "redis/keyspace/hashed.h"
#include "redis/keyspace/keyspace_test_support.h"
#include "redis/lua/eval_test_support.h"
#include "redis/seeds_test_support.h"

namespace raft::redis::sorted_sets_test {
namespace {

using keyspace_support::loadBytes;
using keyspace_support::partsOf;
using keyspace_support::savedBytes;

class SortedSets : public eval_support::ScriptTest {
 protected:
  // The reply without the sizes of its strings.
  std::string run(std::string_view command) {
    const std::string reply = say(partsOf(command));
    std::string text;
    for (const std::string_view part : partsOf(reply)) {
      if (!part.starts_with('$') || part == "$-1") text.append(text.empty() ? "" : " ") += part;
    }
    return text;
  }
  void expect(std::initializer_list<std::pair<std::string_view, std::string_view>> steps) {
    for (const auto& [command, reply] : steps) EXPECT_EQ(run(command), reply) << command;
  }
  std::uint64_t revision() const { return store.data().database(0).revision(); }
};

TEST_F(SortedSets, PrintScoresAsRedisDoes) {
  for (const std::string_view pair :
       partsOf("1.50=1.5 +.1=0.1 5.=5 -0=0 1e18=1000000000000000000 1e19=1e+19 1E-6=0.000001 "
               "1e-7=1e-7 0x1.8p1=3 +Infinity=inf -INF=-inf 5e-324=5e-324 0e999=0 "
               "9007199254740993=9007199254740992 12345678901234567890=12345678901234567000 "
               "-1.7976931348623157e308=-1.7976931348623157e+308")) {
    const auto parts = partsOf(pair, '=');
    say({"ZADD", "z", parts[0], "m"});
    EXPECT_EQ(run("ZSCORE z m"), parts[1]);
    EXPECT_EQ(run("ZPOPMIN z"), "*2 m " + std::string(parts[1]));
  }
}

TEST_F(SortedSets, RefuseAllScoresIfOneIsInvalid) {
  const std::string tooLong(maxFloatBytes + 1, '0');
  auto words = partsOf("'' nan -nan 1e309 1e-400 0x1p1024 0x1p-1080 0x --1 +-1 -+1 + . 1e 1,5 \t1");
  words.emplace_back(tooLong);
  for (const std::string_view word : words) {
    EXPECT_EQ(say({"ZADD", "z", "1", "a", word, "b"}), "-ERR value is not a valid float") << word;
  }
  EXPECT_EQ(run("EXISTS z"), ":0");
}

TEST_F(SortedSets, AddByTheirOptions) {
  expect({{"ZADD z XX 1 a", ":0"},
          {"EXISTS z", ":0"},
          {"ZADD z 1 a 2 b 3 a", ":2"},
          {"ZADD z CH GT 2 a 4 b 0 c", ":2"},
          {"ZADD z NX INCR 1 a", "$-1"},
          {"ZADD z LT INCR 1 a", "$-1"},
          {"ZADD z LT INCR -1 a", "2"},
          {"ZINCRBY z inf c", "inf"},
          {"ZINCRBY z -inf c", "-ERR resulting score is not a number (NaN)"},
          {"ZADD z NX CH", "-ERR syntax error"},
          {"ZRANGE z 0 -1 WITHSCORES", "*6 a 2 b 4 c inf"}});
}

TEST_F(SortedSets, HaveRangesOfScores) {
  expect({{"ZADD z -inf l -5e-324 n 0 a -0 b 0 c 5e-324 p inf h", ":7"},
          {"ZRANGEBYSCORE z -0 0", "*3 a b c"},
          {"ZRANGEBYSCORE z (-0 (inf", "*1 p"},
          {"ZRANGEBYSCORE z (-5e-324 ''", "*3 a b c"},
          {"ZRANGEBYSCORE z -1e999 (1e-999", "*2 l n"},
          {"ZRANGEBYSCORE z 0.001e99999999999999999999 \tinf", "*1 h"},
          {"ZREVRANGEBYSCORE z inf -inf LIMIT 1 2", "*2 p c"},
          {"ZRANGE z -inf inf BYSCORE LIMIT -1 2", "*0"},
          {"ZRANGE z -inf inf BYSCORE LIMIT 6 9223372036854775807", "*1 h"},
          {"ZCOUNT z 1 -1", ":0"},
          {"ZCOUNT z nan 1", "-ERR min or max is not a float"}});
}

TEST_F(SortedSets, HaveRangesOfNames) {
  expect({{"ZADD z 7 a 7 ab 7 b 7 \xff", ":4"},
          {"ZRANGEBYLEX z (a [b", "*2 ab b"},
          {"ZREVRANGEBYLEX z + [ab LIMIT 0 2", "*2 \xff b"},
          {"ZLEXCOUNT z + -", ":0"},
          {"ZLEXCOUNT z a +", "-ERR min or max not valid string range item"},
          {"ZADD mixed 1 a 2 b 3 c 4 d", ":4"},
          {"ZRANGESTORE mixed mixed [b (d BYLEX", ":2"},
          {"ZRANGE mixed 0 -1 WITHSCORES", "*4 b 2 c 3"}});
}

TEST_F(SortedSets, CombineWithEachOtherAndWithSets) {
  expect({{"ZADD z inf a 2 b 3 c", ":3"},
          {"SADD s a b d", ":3"},
          {"ZUNION 2 z s WEIGHTS 0 2 WITHSCORES", "*8 c 0 a 2 b 2 d 2"},
          {"ZINTER 2 z z WEIGHTS 1 -1 WITHSCORES", "*6 a 0 b 0 c 0"},
          {"ZINTER 2 z s AGGREGATE MAX WITHSCORES", "*4 b 2 a inf"},
          {"ZINTERCARD 2 z s LIMIT 1", ":1"},
          {"ZDIFF 3 s none z WITHSCORES", "*2 d 1"},
          {"ZUNIONSTORE s 2 s z", ":4"},
          {"ZREVRANGE s 1 -1 WITHSCORES", "*6 c 3 b 3 d 1"},
          {"ZDIFFSTORE s 2 s s", ":0"},
          {"EXISTS s", ":0"},
          {"ZINTER 0 z", "-ERR at least 1 input key is needed for 'zinter' command"}});
}

// The exact square of the weight has more bits than a score can hold.
TEST_F(SortedSets, RoundEachProductBeforeTheSum) {
  expect({{"ZADD z 0x1.00000004p0 m", ":1"},
          {"ZINTER 2 z z WEIGHTS -0x1.00000004p0 0x1.00000004p0 WITHSCORES", "*2 m 0"}});
}

TEST_F(SortedSets, ReplyInResp3) {
  header.protocol = Protocol::Resp3;
  expect({{"ZADD z 1 a 2 b 3 c 4 d 5.5 e", ":5"},
          {"ZRANGE z 0 0 WITHSCORES", "*1 *2 a ,1"},
          {"ZREVRANK z a WITHSCORE", "*2 :4 ,1"},
          {"ZMSCORE z a x", "*2 ,1 _"},
          {"ZPOPMIN z", "*2 a ,1"},
          {"ZPOPMIN z 1", "*1 *2 b ,2"},
          {"BZPOPMIN none z 0", "*3 z c ,3"},
          {"BZMPOP 0 2 none z MIN", "*2 z *1 *2 d ,4"},
          {"ZRANDMEMBER z -2 WITHSCORES", "*2 *2 e ,5.5 *2 e ,5.5"},
          {"ZSCAN z 0", "*2 0 *2 e 5.5"},
          {"BZPOPMAX none 0", "_"}});
}

TEST_F(SortedSets, KeepTheNumbersOfScriptsExact) {
  eval("redis.call('zadd', 'z', 1e15 + 1, 'a', 1798371234567 * 4096 + 4095, 'b', 1 / 3, 'c')");
  EXPECT_EQ(run("ZMSCORE z a b c"), "*3 1000000000000001 7366128576790527 0.3333333333333333");
  EXPECT_EQ(eval("redis.setresp(3) return redis.call('zscore', 'z', 'a').double - 1e15"), ":1");
  EXPECT_EQ(eval("redis.setresp(3) return redis.call('zincrby', 'z', -1 / 0, 'a')"), "$4 -inf");
}

TEST_F(SortedSets, AreNotWrittenByACommandThatChangesNothing) {
  expect({{"ZADD z 1 a 2 b", ":2"}, {"SET s text", "+OK"}});
  const std::uint64_t before = revision();
  for (const std::string_view command :
       partsOf("ZADD z 1 a;ZINCRBY z 0 a;ZADD z XX 1 c;ZREM z c;ZPOPMIN z 0;ZPOPMAX none;"
               "ZREMRANGEBYSCORE z 3 4;ZREMRANGEBYRANK none 0 -1;ZUNIONSTORE none 1 none",
               ';')) {
    EXPECT_FALSE(run(command).starts_with('-')) << command;
  }
  for (const std::string_view command :
       partsOf("ZADD s 1 a;ZREM s a;ZMPOP 2 s z MIN;ZREMRANGEBYLEX s - +;ZRANGESTORE z s 0 -1;"
               "ZINTERSTORE z 2 none s;ZCOUNT s 0 1;GET z;HGET z a;SCARD z",
               ';')) {
    EXPECT_TRUE(run(command).starts_with("-WRONGTYPE ")) << command;
  }
  EXPECT_EQ(revision(), before);
}

TEST_F(SortedSets, KeepMembersWhoseReplyIsTooLarge) {
  say({"ZADD", "z", "1", "a", "2", std::string(2000, 'b')});
  header.limits = {.requestBytes = 250, .replyBytes = 1000};
  for (const std::string_view command : {"ZPOPMIN z 2", "BZPOPMAX z 0", "ZMPOP 1 z MAX"}) {
    EXPECT_TRUE(run(command).starts_with("-ERR the reply would have more")) << command;
  }
  EXPECT_EQ(run("ZCARD z"), ":2");
}

TEST_F(SortedSets, ShrinkWhenMemoryIsFull) {
  run("ZADD z 1 a 2 b 3 c 4 d");
  header.limits.memoryBytes = 1;
  for (const std::string_view command : {"ZADD z 5 e", "ZUNIONSTORE y 1 z", "ZINCRBY z 1 a"}) {
    EXPECT_TRUE(run(command).starts_with("-OOM ")) << command;
  }
  expect({{"ZPOPMIN z", "*2 a 1"}, {"ZREM z b", ":1"}, {"ZREMRANGEBYRANK z 0 -1", ":2"}});
}

TEST_F(SortedSets, ChargeTheMembersThatTheyCombineOrCopy) {
  eval("for i = 1, 1000 do redis.call('zadd', 'z', i, i) end");
  for (const std::string_view command : {"ZINTERCARD 2 z z", "ZRANGESTORE y z 0 -1"}) {
    EXPECT_LE(send(std::vector(20, partsOf(command))).size(), 10U) << command;
  }
  EXPECT_EQ(send(std::vector(20, partsOf("ZCOUNT z -inf inf"))).size(), 20U);
}

// The key z, with scores that are integers.
struct Model {
  using Entries = std::vector<std::pair<int, std::string>>;

  Entries sorted() const {
    Entries entries;
    for (const auto& [member, score] : scores) entries.emplace_back(score, member);
    std::ranges::sort(entries);
    return entries;
  }
  Entries between(int low, int high) const {
    Entries entries = sorted();
    std::erase_if(entries, [&](const auto& one) { return one.first <= low || one.first > high; });
    return entries;
  }
  Entries remove(const Entries& entries) {
    for (const auto& [score, member] : entries) scores.erase(member);
    return entries;
  }
  static Entries slice(const Entries& entries, std::size_t first, std::size_t count) {
    const auto at = [&](std::size_t i) { return entries.data() + std::min(i, entries.size()); };
    return {at(first), at(first + count)};
  }
  static Entries reversed(const Entries& entries) { return {entries.rbegin(), entries.rend()}; }
  static std::string countOf(std::size_t count) { return ":" + std::to_string(count); }
  static std::string textOf(const Entries& entries) {
    std::string text = "*" + std::to_string(2 * entries.size());
    for (const auto& [score, member] : entries) text += " " + member + " " + std::to_string(score);
    return text;
  }

  // Returns a command and its reply.
  std::pair<std::string, std::string> step(Random& random) {
    const std::string member = "m" + std::to_string(random.below(1500));
    const int score = static_cast<int>(random.below(400)) - 200;
    const std::size_t rank = random.below(scores.size() + 1);
    const std::string pair = std::to_string(score) + " " + member;
    const std::string low = " (" + std::to_string(score);
    const std::string high = " " + std::to_string(score + 2);
    const std::string ranks = " " + std::to_string(rank) + " " + std::to_string(rank + 4);
    switch (random.below(100)) {
      case 0: return {"ZPOPMIN z 3", textOf(remove(slice(sorted(), 0, 3)))};
      case 1: return {"ZPOPMAX z 3", textOf(remove(slice(reversed(sorted()), 0, 3)))};
      case 2:
        return {"ZREMRANGEBYRANK z" + ranks, countOf(remove(slice(sorted(), rank, 5)).size())};
      case 3:
        return {"ZREMRANGEBYSCORE z" + low + high,
                countOf(remove(between(score, score + 2)).size())};
      case 4:
        return {"ZRANGE z" + high + low + " BYSCORE REV LIMIT 1 3 WITHSCORES",
                textOf(slice(reversed(between(score, score + 2)), 1, 3))};
      case 5:
        if (rank == scores.size()) return {"ZRANK z none", "$-1"};
        return {"ZRANK z " + sorted()[rank].second, countOf(rank)};
      default: break;
    }
    switch (random.below(6)) {
      case 0: return {"ZREM z " + member, countOf(scores.erase(member))};
      case 1: return {"ZINCRBY z " + pair, std::to_string(scores[member] += score)};
      default: return {"ZADD z " + pair, countOf(scores.insert_or_assign(member, score).second)};
    }
  }

  std::map<std::string, int> scores = {};
};

TEST_F(SortedSets, FollowAModelAcrossSnapshots) {
  seeds_support::forEachSeed(1, [&](std::uint64_t seed) {
    store = {};
    Random random = {.seed = seed};
    Model model;
    for (int round = 0; round < 6; ++round) {
      for (int i = 0; i < 500; ++i) {
        const auto [command, reply] = model.step(random);
        ASSERT_EQ(run(command), reply) << command;
      }
      if (round % 3 == 2) run(round == 2 ? "ZUNIONSTORE z 1 z" : "ZRANGESTORE z z 0 -1");
      Store loaded;
      ASSERT_TRUE(loadBytes(loaded, savedBytes(store)));
      ASSERT_EQ(loaded.digest(), store.digest());
      if (round % 2 == 1) store = loaded;
      ASSERT_EQ(run("ZRANGE z 0 -1 WITHSCORES"), Model::textOf(model.sorted()));
    }
    if (!seeds_support::areSeedsUsual()) return;
    EXPECT_GT(model.scores.size(), 500U);
  });
}

bool loadsAsSortedSet(const std::map<std::string, std::string>& pairs) {
  Elements elements;
  for (const auto& [key, value] : pairs) elements.put(key, value);
  Keyspace keys;
  keys.advance(1, 1);
  keys.set("z", ValueType::SortedSet, elements);
  Keyspace loaded;
  return loadBytes(loaded, savedBytes(keys.freeze()));
}

TEST(SortedSetSnapshot, LoadsOnlyTheStoredFormat) {
  const std::string name = hashed::keyOf("m").bytes();
  // The eight bytes of a score of which only the highest two are not zero.
  const auto value = [](std::string_view high) { return std::string(6, '\0').append(high); };
  const auto order = [](std::string_view high, const char* member = "m") {
    return std::string("\x80").append(high).append(6, '\0').append(member);
  };
  const std::string one = value("\xf0\x3f");
  EXPECT_TRUE(loadsAsSortedSet({{name, one}, {order("\xbf\xf0"), ""}}));
  EXPECT_FALSE(loadsAsSortedSet({{name, one}}));
  EXPECT_FALSE(loadsAsSortedSet({{name, one}, {order("\xbf\xf0"), ""}, {"\x81", ""}}));
  EXPECT_FALSE(loadsAsSortedSet({{name, one}, {order("\xbf\xf0"), "value"}}));
  EXPECT_FALSE(loadsAsSortedSet({{name, one}, {order("\xbf\xf0", "other"), ""}}));
  EXPECT_FALSE(loadsAsSortedSet({{name, one}, {order("\xbf\xf1"), ""}}));
  EXPECT_FALSE(loadsAsSortedSet({{name, one}, {hashed::keyOf("other").bytes(), one}}));
  EXPECT_FALSE(loadsAsSortedSet({{name, "short"}, {order("\xbf\xf0"), ""}}));
  EXPECT_FALSE(loadsAsSortedSet({{"hashm", one}, {order("\xbf\xf0"), ""}}));
  EXPECT_FALSE(loadsAsSortedSet({{name, value("\xf8\x7f")}, {order("\xff\xf8"), ""}})) << "NaN";
  EXPECT_FALSE(loadsAsSortedSet(
      {{name, value(std::string{'\0', '\x80'})}, {order(std::string{'\x80', '\0'}), ""}}))
      << "-0";
}

}  // namespace
}  // namespace raft::redis::sorted_sets_test
