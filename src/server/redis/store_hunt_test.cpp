// The store under the hunter. Servers that have applied the same entries must have the same state
// and must have given the same replies, whether they come from the log or from a snapshot.
#include <array>
#include <chrono>
#include <map>
#include <span>
#include <string>

#include <gtest/gtest.h>

#include "hunt/hunt.h"
#include "raft/effort_test_support.h"
#include "redis/keyspace/keyspace_test_support.h"
#include "redis/request.h"
#include "redis/seeds_test_support.h"
#include "redis/store.h"
#include "sim/rules.h"

namespace raft::redis::store_hunt_test {
namespace {

using keyspace_support::partsOf;

// What happened on servers that had loaded a snapshot.
struct Seen {
  std::uint64_t snapshots = 0;  // with keys and scripts
  std::uint64_t expiries = 0;
  std::uint64_t scripts = 0;  // that ran from the cache
  std::uint64_t commits = 0;
  std::uint64_t aborts = 0;
  std::uint64_t refusals = 0;  // for the limit of memory
  // Counts the values that a snapshot brought.
  std::map<std::string_view, std::uint64_t> types = {};
  std::uint64_t largeValues = 0;  // those values with more than one leaf
  std::uint64_t otherDatabases = 0;
  std::uint64_t fullScriptPools = 0;
  std::uint64_t evictions = 0;  // on any server
  Observer observer = {.onEvicted = [this] { ++evictions; }};
};

// This store takes Redis commands as text, between semicolons. WATCH KEY begins a transaction, as
// if the client had found the key missing a few changes ago.
class SimulatedStore : public Store {
 public:
  // With `hasOwnChance`, a mistake is planted: seeds come from a stream that no snapshot holds.
  SimulatedStore(Seen& seen, bool hasOwnChance)
      : Store(&seen.observer), seen_(&seen), hasOwnChance_(hasOwnChance) {}

  std::string apply(Context context, std::string_view text) {
    if (hasOwnChance_) context.seed = chance_.next();
    context.version = std::min(context.version, maxVersion);
    const bool expires =
        data().database(0).nextLiveDeadline() < context.time / std::chrono::milliseconds(1);
    std::string answer = Store::apply(context, requestOf(text));
    if (isLoaded_) note(text, answer, expires);
    return answer;
  }

  bool load(SnapshotSource& source) {
    isLoaded_ = Store::load(source) && source.left() == 0;
    seen_->snapshots += data().keyCount() > 0 && data().scripts.size() > 0;
    seen_->fullScriptPools += data().scripts.hasDropped();
    for (const Keyspace& keys : data().databasesInUse()) {
      seen_->otherDatabases += &keys != &data().database(0) && keys.size() > 0;
      keys.scan(0, UINT64_MAX, [&](const Item& item) {
        ++seen_->types[nameOf(item.type())];
        seen_->largeValues += item.type() != ValueType::String && item.elements().isLarge();
      });
    }
    return isLoaded_;
  }
  // The store's own digest does not depend on the order of a list.
  std::uint64_t digest() const {
    Frozen frozen = freeze();
    frozen.data.scripts = {};  // saving them takes long, and their digest is complete
    return xxh3(keyspace_support::savedBytes(frozen), hashWith(Store::digest(), data().bytes()));
  }

  std::uint64_t memoryBytes = 600;
  MachineVersion maxVersion = latestVersion;

 private:
  std::string requestOf(std::string_view text) const {
    RequestHeader header = {.limits = {.memoryBytes = memoryBytes}};
    std::vector<std::string_view> commands = partsOf(text, ';');
    if (text.starts_with("WATCH ")) {
      const std::uint64_t revision = std::max<std::uint64_t>(data().database(0).revision(), 9) - 9;
      header.isTransaction = true;
      header.watches = {{std::string(partsOf(commands[0])[1]), revision, false}};
      commands.erase(commands.begin());
    }
    std::string request = beginRequest(header);
    for (const std::string_view command : commands) appendCommand(request, partsOf(command));
    return request;
  }

  void note(std::string_view text, std::string_view answer, bool expires) {
    seen_->expiries += expires;
    seen_->scripts += answer.contains("cached");
    seen_->refusals += answer.contains("OOM");
    if (!text.starts_with("WATCH ")) return;
    const std::string_view first = takeReply(answer);
    seen_->commits += first == "+OK\r\n";
    seen_->aborts += first == "*-1\r\n";
  }

  Seen* seen_;
  bool hasOwnChance_;
  bool isLoaded_ = false;
  Random chance_ = {};
};

// Each % becomes a key, and each # a number.
constexpr auto patternsOfStrings = std::to_array<std::string_view>({
    "SET % #",
    "SET % # PX #",
    "SET % # NX GET PX #",
    "MSET % # % #",
    "INCRBYFLOAT % 0.#",
    "APPEND % #",
    "GETEX % PX #",
    "PEXPIRE % # LT",
    "PTTL %",
    "DEL % %",
    "RENAME % %",
    "COPY % % REPLACE",
    "RANDOMKEY",
    "KEYS *",
    "SCAN 0 COUNT 2",
    "DBSIZE",
    "SCRIPT LOAD return'cached'",
    "EVALSHA a3efa2d3dfce4ca855507e5ddb8c6e12f54ed4af 0",
    "EVAL return(redis.call('set',KEYS[1],math.random(1e6),'px',ARGV[1])) 1 % #",
    "EVAL return{redis.call('time'),redis.call('randomkey'),tostring({})} 0",
    "EVAL return(cjson.encode({a=redis.call('keys','*'),b=redis.pcall('incr',KEYS[1])})) 1 %",
});

// Each ? becomes a number below 4. Keys such as l0 mostly have the type of their letter.
constexpr auto patternsOfAllTypes = std::to_array<std::string_view>({
    "LPUSH l? # #;RPOP l? ?",
    "LINSERT l? AFTER # #;LREM l? -? #;LSET l? # #;LPOS l? # COUNT 0",
    "BLMOVE l? l? LEFT RIGHT 0;LMPOP 2 l? l? RIGHT COUNT ?;LTRIM l? ? -?",
    "RPUSH l? @;LRANGE l? -9 -1",
    "HSET h? # # # #;HINCRBY h? # #;HINCRBYFLOAT h? # 0.#;HDEL h? #",
    "HSET h? @;HRANDFIELD h? -? WITHVALUES;HSCAN h? 0 COUNT #",
    "SADD s? @;SSCAN s? 0 COUNT # MATCH 1*",
    "SPOP s? ?;SRANDMEMBER s? ?;SMOVE s? s? #",
    "SUNIONSTORE s? s? s?;SDIFF s? s?;SINTERCARD 2 s? s?",
    "ZADD z? @;ZSCAN z? 0 COUNT #",
    "ZINCRBY z? 0.# #;BZPOPMIN z? z? 0;ZRANDMEMBER z? ? WITHSCORES;ZRANK z? #",
    "ZINTERSTORE z? 2 z? s? WEIGHTS 0.# ?;ZREMRANGEBYSCORE z? # #;ZRANGE z? # + BYLEX LIMIT 0 ?",
    "XADD x? MAXLEN ~ ? * f #;XADD x? * @;XGROUP CREATE x? g 0",
    "XREADGROUP GROUP g c? COUNT ? STREAMS x? >;XAUTOCLAIM x? g c? # 0 COUNT ?;XPENDING x? g",
    "XTRIM x? MAXLEN ?;XGROUP DELCONSUMER x? g c?;XINFO STREAM x? FULL",
    "SETBIT k? # 1;BITOP XOR k? k? k?;BITFIELD k? INCRBY u7 # #;BITPOS k? 1",
    "PEXPIRE l? #;PEXPIRE z? ##;RENAME h? h?;COPY x? x? REPLACE;COPY z? s? DB ?",
    "MOVE l? ?;SELECT ?;DEL s? x?;MEMORY USAGE z?;OBJECT ENCODING h?",
    "SWAPDB 0 ?;PUBLISH c #",
    "EVAL return(redis.call('lpush',KEYS[1],cmsgpack.pack(redis.call('spop',KEYS[2])))) 2 l? s?",
});

constexpr auto patternsOfFullMemory = std::to_array<std::string_view>({
    "CONFIG SET maxmemory-databases ?,? maxmemory-policy allkeys-lru",
    "CONFIG SET maxmemory-databases ?,? maxmemory-policy volatile-random maxmemory #0",
    "CONFIG SET maxmemory-databases ? maxmemory-policy volatile-ttl maxmemory default",
    "SELECT ?;MSET ## # ## # ## #;SET ## # PX ##;KEYS *",
    "SELECT ?;RPUSH l? @;PEXPIRE l? ##;MOVE l? ?",
    "EVAL return(redis.call('set',##,1)) 0;SCRIPT LOAD return(#)",
    "!",
});

// Returns the text for one character of a pattern. An @ becomes 140 numbers, and a ! 200 scripts.
std::string expand(char c, Random& chance) {
  if (c == '%') return 'k' + std::to_string(1 + chance.below(12));
  if (c == '#') return std::to_string(1 + chance.below(200));
  if (c == '?') return std::to_string(chance.below(4));
  if (c == '!') {
    std::string calls = "PING";
    for (int i = 0; i < 200; ++i) calls += ";EVAL --" + std::to_string(chance.below(2000)) + " 0";
    return calls;
  }
  if (c != '@') return {c};
  std::string numbers = expand('#', chance);
  for (int i = 1; i < 140; ++i) numbers += ' ' + expand('#', chance);
  return numbers;
}

class StoreRules : public sim::Rules {
 public:
  explicit StoreRules(SimulatedStore first,
                      std::span<const std::string_view> patterns = patternsOfStrings)
      : first_(std::move(first)), patterns_(patterns) {}

  sim::AnyStateMachine machine() const override { return first_; }

  std::string command(Random& chance) const override {
    std::string pattern = chance.below(4) == 0 ? "WATCH %;" : "";
    if (chance.below(40) == 0) pattern += chance.below(2) == 0 ? "FLUSHALL;" : "SCRIPT FLUSH;";
    for (std::uint64_t count = 1 + chance.below(3); count > 0; --count) {
      pattern.append(patterns_[chance.below(patterns_.size())]) += ';';
    }
    std::string text;
    for (const char c : pattern) text += expand(c, chance);
    return text;
  }

 private:
  SimulatedStore first_;
  std::span<const std::string_view> patterns_;
};

void expectNoFinding(const StoreRules& rules, std::uint64_t usualSeeds) {
  const auto [first, last] = seeds_support::seedsOr(usualSeeds);
  const hunt::Tally tally = hunt::hunt({.first = first, .last = last, .rules = &rules});
  for (const hunt::FindingClass& found : tally.findings) {
    ADD_FAILURE() << "seed " << found.seed << ": " << found.finding.sentence;
  }
}

TEST(StoreHunt, FindsNothing) {
  Seen seen;
  const StoreRules rules({seen, false});
  expectNoFinding(rules, 10 + scaled(30));
  if (!seeds_support::areSeedsUsual()) return;
  const std::vector counts = {seen.snapshots, seen.expiries, seen.scripts,
                              seen.commits,   seen.aborts,   seen.refusals};
  RecordProperty("seen", testing::PrintToString(counts));
  EXPECT_GT(std::ranges::min(counts), 0U) << testing::PrintToString(counts);
}

TEST(StoreHunt, FindsNothingInAnyType) {
  Seen seen;
  SimulatedStore store(seen, false);
  store.memoryBytes = 20'000;
  const StoreRules rules(store, patternsOfAllTypes);
  expectNoFinding(rules, 10 + scaled(20));
  if (!seeds_support::areSeedsUsual()) return;
  EXPECT_EQ(seen.types.size(), 6U) << testing::PrintToString(seen.types);
  EXPECT_GT(std::min({seen.largeValues, seen.otherDatabases, seen.refusals}), 0U);
}

TEST(StoreHunt, FindsNothingAtFullMemoryWithEvictionAndNewScripts) {
  Seen seen;
  const StoreRules rules({seen, false}, patternsOfFullMemory);
  expectNoFinding(rules, 4 + scaled(2));
  if (!seeds_support::areSeedsUsual()) return;
  EXPECT_GT(std::min(seen.evictions, seen.refusals), 0U);
}

// Later versions need megabytes to fill a pool; script_room_test.cpp has that case.
TEST(StoreHunt, FindsNothingWithTheFullScriptCacheOfVersion4) {
  Seen seen;
  SimulatedStore store(seen, false);
  store.maxVersion = 4;
  expectNoFinding(StoreRules(store, patternsOfFullMemory), 4 + scaled(2));
  if (!seeds_support::areSeedsUsual()) return;
  EXPECT_GT(std::min({seen.evictions, seen.fullScriptPools, seen.refusals}), 0U);
}

TEST(StoreHunt, FindsRepliesThatDependOnASnapshot) {
  Seen seen;
  const StoreRules rules({seen, true});
  const hunt::Tally tally =
      hunt::hunt({.first = 1, .last = 200, .untilFirstFinding = true, .rules = &rules});
  ASSERT_EQ(tally.findings.size(), 1U);
  EXPECT_EQ(tally.findings[0].finding.kind, "SameState");
}

}  // namespace
}  // namespace raft::redis::store_hunt_test
