// A read changes nothing, and a refused or rolled-back command leaves no trace. No command passes a
// limit by more than docs/server/configuration.md says.
#include <algorithm>
#include <array>
#include <map>

#include <gmock/gmock.h>

#include "raft/effort_test_support.h"
#include "redis/eviction.h"
#include "redis/keyspace/keyspace_test_support.h"
#include "redis/laws/member_test_support.h"
#include "redis/seeds_test_support.h"

namespace raft::redis::laws::traces_test {
namespace {

using keyspace_support::savedBytes;
using Counts = std::map<std::string, int>;

// Each of these limits must roll requests back, and its error has these words.
constexpr auto wordsOfLimits =
    std::to_array<const char*>({"--script-instructions", "--script-memory", "--max-request",
                                "--max-reply", "far beyond", "does not support in scripts"});

constexpr const char* growsFar =
    "for i = 1, 30 do redis.call('append', KEYS[1] .. i, ('x'):rep(200)) end";

std::vector<const CommandSpec*> rowsOf(const RequestReader& request) {
  std::vector<const CommandSpec*> rows;
  for (std::size_t i = 0; i < request.size(); ++i) {
    if (const auto row = resolve(request.command(i), latestVersion)) rows.push_back(*row);
  }
  return rows;
}

// Why a request of one command or one transaction must leave no trace. Empty if it may.
std::string whyHarmless(const RequestReader& request, std::string_view answer) {
  const std::vector<const CommandSpec*> rows = rowsOf(request);
  const std::string_view first = takeReply(answer);
  if (rows.empty()) return {};
  if (first.contains(nothingHasChanged)) return "rolled back";
  if (request.header().isTransaction && !isStatusReply(first)) return "aborted";
  // As in Redis, a script keeps what it has written before an error.
  const bool isRefused = !rows[0]->runsScript() || first.starts_with("-NOPERM No perm");
  if (isErrorReply(first) && isRefused) return "refused";
  const auto reads = [](const CommandSpec* row) {
    return row->has(CommandSpec::ReadOnly) && !row->runsScript();
  };
  return std::ranges::all_of(rows, reads) ? "read" : "";
}

// The commands with which workers take jobs go on at full memory.
bool isOfWorker(const CommandSpec* row) {
  const std::string_view group = groupOf(*row);
  return !row->has(CommandSpec::DenyOom) && (group == "list" || group == "set" ||
                                             group == "stream" || row->name.starts_with("rename"));
}

// Up to store version 6, these take memory without a limit: a field's deadline, and a longer name.
bool ignoresTheLimit(const CommandSpec* row) {
  return std::ranges::contains(
      keyspace_support::partsOf("hexpire hpexpire hexpireat hpexpireat hgetex rename renamenx"),
      row->name);
}

std::uint64_t mostMemoryAfter(const RequestReader& request, std::uint64_t limit, bool isFull,
                              MachineVersion version) {
  const std::vector<const CommandSpec*> rows = rowsOf(request);
  const std::uint64_t one = request.header().limits.requestBytes;
  if (limit == 0 || rows.empty()) return UINT64_MAX;
  if (!limitsAllGrowth(version) && std::ranges::any_of(rows, ignoresTheLimit)) return UINT64_MAX;
  const bool isCompound = request.header().isTransaction || rows[0]->runsScript();
  if (isCompound || isOfWorker(rows[0]))
    return (workerMemoryFactor * limit) + ((memoryOverdraftFactor + 2) * one);
  return isFull ? 0 : limit + (memoryOverdraftFactor * one);
}

// Gets the member's entries, but an idle one in place of each that must leave no trace.
class Spared {
 public:
  Spared(Member& member, Counts& counts) : member_(member), counts_(counts) {
    own_.load(savedBytes(member.replica.store));
    member.logsReads = true;
    member.onEntry = std::bind_front(&Spared::follow, this);
  }

 private:
  void follow(Entry entry, std::string_view answer) {
    const std::string bytes = entry.request;
    const std::optional<RequestReader> request = RequestReader::open(bytes);
    const std::string why = request ? whyHarmless(*request, answer) : "";
    count(why, answer);
    const Dataset& before = own_.store.data();
    const std::uint64_t counted = before.countedBytes(entry.context.version);
    const std::uint64_t limit = request ? memoryLimitOf(before, request->header().limits) : 0;
    const bool isFull = counted > limit && before.nextDeadline() >= member_.now.clock;
    const bool evicts = before.settings.memory.evicts();
    if (!why.empty()) entry.request = beginRequest({.limits = {.memoryBytes = exemptMemoryBytes}});
    EXPECT_EQ(own_.apply(entry), why.empty() ? answer : "");
    EXPECT_EQ(std::exchange(own_.heard, {}), std::exchange(member_.replica.heard, {})) << why;
    EXPECT_EQ(summaryOf(own_.store), summaryOf(member_.replica.store)) << why << answer;
    // The digest ignores the order of a collection's elements.
    if (why == "rolled back") {
      EXPECT_EQ(hashOf(savedBytes(own_.store)), hashOf(savedBytes(member_.replica.store)));
    }
    if (!request) return;
    checkSizes(request->header(), answer);
    // A cache may take more while a command runs, and tidy() ends only once it is within the limit.
    if (evicts) return;
    EXPECT_LE(member_.data().countedBytes(entry.context.version),
              std::max(counted, mostMemoryAfter(*request, limit, isFull, entry.context.version)));
  }

  void count(const std::string& why, std::string_view answer) {
    ++counts_[why];
    counts_["evicted"] += int(std::ranges::count(member_.replica.heard, "evicted  "));
    if (why != "rolled back") return;
    for (const char* limit : wordsOfLimits) counts_[limit] += int(answer.contains(limit));
  }

  static void checkSizes(const RequestHeader& header, std::string_view answer) {
    const Limits& limits = header.limits;
    const std::uint64_t most = limits.replyBytes + (2 * limits.requestBytes) + fixedErrorBytes;
    std::uint64_t size = 0;
    while (!answer.empty()) size += takeReply(answer).size();
    EXPECT_LE(size, most);
  }

  Member& member_;
  Counts& counts_;
  Replica own_ = {};
};

void checkCountedMemory(const Dataset& data) {
  for (const Keyspace& keys : data.databasesInUse()) {
    for (const bool withDeadline : {false, true}) {
      std::uint64_t sum = 0;
      keys.items(withDeadline).visitFrom(0, [&](std::uint64_t, const Item& item) {
        sum += item.bytes();
        return true;
      });
      EXPECT_EQ(sum, withDeadline ? keys.bytesWithDeadline() : keys.bytes());
    }
  }
}

void run(std::uint64_t seed, Counts& counts) {
  Random random = {.seed = seed};
  Moment now;
  if (seed % 5 == 0) now.version = std::uint32_t(3 + random.below(latestVersion.value - 3));
  const auto admits = [](const CommandSpec& row) {
    return runsInStore(row) || row.is(CommandKind::Watch);
  };
  Generator generator(seed, now.clock, {.admits = admits});
  const auto grows = [](const CommandSpec& row) {
    return row.runsScript() || row.name == "append";
  };
  Generator scripts(seed, now.clock, {.admits = grows});
  Member member(now, "~a:* %R~b:* &* +@all db=0,1");
  member.useAllDatabases();
  Spared spared(member, counts);
  Client admin(member, 1);
  Client ann(member, 2, {Client::ann});
  if (seed % 4 == 0) {
    admin.send(
        {{"CONFIG", "SET", "maxmemory-databases", "0,1", "maxmemory-policy", "allkeys-random"}});
  }
  for (int step = 0; step < 300 && !testing::Test::HasFailure(); ++step) {
    now.advanceHarshly(random);
    const bool isNearlyFull = now.limits.memoryBytes != 0 && random.below(4) == 0;
    if (isNearlyFull)
      now.limits.memoryBytes = member.data().countedBytes(now.version) + 1 + random.below(300);
    member.enter(now);
    // Otherwise even a read would evict.
    if (needsEviction(member.data(), now.limits)) member.tidy();
    Client& client = random.below(5) == 0 ? ann : admin;
    if (client.isCutOff()) client.reconnect();
    // Few single commands can pass the limit of a request, or go far beyond that of memory.
    const bool isTight = now.limits.requestBytes < Moment().limits.requestBytes;
    Generator& source = isTight && random.below(4) == 0 ? scripts : generator;
    const std::vector<Texts> words = wordsOf(source.draw(1, random.below(3) == 0 ? 10 : 1));
    if (isNearlyFull && random.below(30) == 0) client.send({{"EVAL", growsFar, "1", "a:grown"}});
    client.send(words.size() == 1 ? words : inTransaction(words));
    checkCountedMemory(member.data());
    if (testing::Test::HasFailure()) ADD_FAILURE() << shown(words);
  }
}

TEST(Seeded, NoReadRefusalOrRollbackLeavesATraceAndNoCommandPassesALimit) {
  Counts counts;
  seeds_support::forEachSeed(2 + scaled(150), [&](std::uint64_t seed) { run(seed, counts); });
  if (HasFailure() || !seeds_support::areSeedsUsual()) return;
  for (const char* why : {"read", "refused", "aborted", "rolled back"})
    EXPECT_GT(counts[why], scaled(100)) << why;
  if (scaled(100) < 100) return;
  EXPECT_GT(counts["evicted"], 100);
  for (const char* limit : wordsOfLimits) EXPECT_GT(counts[limit], 20) << limit;
}

}  // namespace
}  // namespace raft::redis::laws::traces_test
