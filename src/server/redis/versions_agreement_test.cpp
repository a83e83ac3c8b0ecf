// What succeeds under a released version of the store gives the same replies and data under the
// latest, but for the differences that are listed here and in docs/upgrading.md.
#include <algorithm>
#include <iostream>
#include <map>
#include <memory>

#include <gmock/gmock.h>

#include "raft/effort_test_support.h"
#include "redis/laws/generator_test_support.h"
#include "redis/request.h"
#include "redis/seeds_test_support.h"
#include "redis/store.h"

namespace raft::redis::versions_agreement_test {
namespace {

using Command = laws::Texts;
using Words = std::vector<std::string_view>;

// Each follows a write.
constexpr auto scriptEndings = std::to_array<std::string_view>({
    "return cjson.encode(cjson.decode('[1,2.5,\"x\"]'))",
    "return redis.pcall('no such command').err and 'fallback'",
    "return redis.call('rename', 'no', 'key')",
    "return redis.call('info')",
    "return redis.pcall('info').err and 'fallback'",
    "return pcall(redis.call, 'dump', 'l0') or 'fallback'",
    "return redis.pcall('msetex', 1, 's0', 1).err and 'fallback'",
    "return pcall(function() return loadstring('') end) or 'fallback'",
    "return (cjson.new and cjson.new() or cjson).encode({1})",
    "return redis.call('msetex', 1, 's0', 1)",
    "local r = {} for i = 1, 40 do r[i] = redis.pcall('rename', 'no', 'key') end return r",
    "local s = '' for i = 1, 200 do s = s .. i end return s",
    "local t = {} for i = 1, 300 do t['k' .. i] = i end return {next(t)}",
    "local t = {} for i = 1, 9 do t[('k'):rep(40) .. i] = i end return {next(t)}",
    "return redis.pcall('setrange', 'b0', 3000, 'x') and 'done'",
});

struct Step {
  RequestHeader header = {};
  std::vector<Command> commands = {};
  std::uint64_t seed = 0;

  bool has(std::string_view part) const {
    return std::ranges::any_of(commands, [&](const Command& command) {
      return std::ranges::any_of(command, [&](const auto& word) { return word.contains(part); });
    });
  }
};

// The store's answer to WATCH is for the session, and a SHA-1 would hide the cause of a difference.
// Version 1 has one database.
bool isComparable(const CommandSpec& row, MachineVersion version) {
  const bool namesDatabase = row.syntax.contains("db");
  return row.since <= version && laws::runsInStore(row) && !row.has(CommandSpec::Audited) &&
         !row.isContainer() && !row.syntax.contains("sha") && !row.is(CommandKind::Watch) &&
         (version > 1 || !namesDatabase);
}

std::string scriptWith(std::string_view ending) {
  return "redis.call('incr', 'runs') " + std::string(ending);
}

Command drawCall(Random& random, laws::Generator& generator) {
  const std::string script = scriptWith(scriptEndings.at(random.below(scriptEndings.size())));
  switch (random.below(10)) {
    case 0: return {"EVAL", script, "0"};
    case 1: return {"SCRIPT", "LOAD", script};
    case 2: return {"EVALSHA", sha1Hex(script), "0"};
    default: return generator.draw().words;
  }
}

Limits drawLimits(Random& random) {
  switch (random.below(10)) {
    case 0: return {.requestBytes = 1024 + random.below(1000)};
    case 1: return {.replyBytes = 1024 + random.below(3000)};
    case 2: return {.memoryBytes = 1 + random.below(8000)};
    case 3: return {.scriptInstructions = 1 + random.below(10'000)};
    case 4: return {.scriptBytes = 1024 + random.below(60'000)};
    default: return {};
  }
}

Step drawStep(Random& random, laws::Generator& generator, MachineVersion version) {
  Step step = {.seed = random.next()};
  step.header.limits = drawLimits(random);
  step.header.protocol = random.below(2) == 0 ? Protocol::Resp2 : Protocol::Resp3;
  step.header.isTransaction = random.below(3) == 0;
  step.commands = {drawCall(random, generator)};
  if (!step.header.isTransaction) return step;
  if (version > 1 && random.below(30) == 0) {
    step.commands = {{"SADD", "integers", "1", "20", "300"}, {"SMEMBERS", "integers"}};
    return step;
  }
  while (random.below(4) != 0) step.commands.push_back(drawCall(random, generator));
  if (random.below(4) == 0) step.commands.insert(step.commands.end(), 40, {"RENAME", "no", "key"});
  return step;
}

// Returns all replies. Those of a transaction that has run begin with +OK.
std::string applyStep(Store& store, const Step& step, std::size_t index, MachineVersion version) {
  std::string request = beginRequest(step.header);
  for (const Command& each : step.commands) appendCommand(request, Words(each.begin(), each.end()));
  const std::string answer = store.apply(
      {index + 1, std::chrono::milliseconds(20 * (index + 1)), step.seed, version}, request);
  std::string replies;
  for (std::string_view rest = answer; !rest.empty();) replies += takeReply(rest);
  return replies;
}

// All keys as a client sees them. A digest would also cover what only eviction knows.
std::string contentsOf(const Store& store) {
  std::string all;
  RequestState request = {.version = latestVersion};
  const auto ask = [&](const Words& words) {
    std::string text;
    Reply reply(text, Protocol::Resp2);
    execute(*resolve(words, latestVersion).value(), ReadCall{words, reply, store.data(), request});
    all += text;
    return text;
  };
  for (; request.database < 4; ++request.database) {
    std::istringstream keys(ask({"KEYS", "*"}));
    for (std::string key; keys >> key;) {
      if (key.starts_with('*') || key.starts_with('$')) continue;
      ask({"PEXPIRETIME", key});
      const std::string type = ask({"TYPE", key});
      if (type == "+string\r\n") ask({"GET", key});
      if (type == "+list\r\n") ask({"LRANGE", key, "0", "-1"});
      if (type == "+hash\r\n") ask({"HRANDFIELD", key, "1000000", "WITHVALUES"});  // in one order
      if (type == "+set\r\n") ask({"SMEMBERS", key});
      if (type == "+zset\r\n") ask({"ZRANGE", key, "0", "-1", "WITHSCORES"});
      if (type == "+stream\r\n") ask({"XINFO", "STREAM", key, "FULL", "COUNT", "0"});
    }
  }
  return all;
}

struct Outcome {
  std::string replies = {};
  std::string contents = {};
  bool operator==(const Outcome&) const = default;
};

// Other errors within a transaction or a script's reply are part of its result.
bool hasSucceeded(const Outcome& outcome) {
  constexpr std::array refusals = {"--max-", "--script-", "-OOM ", "-NOSCRIPT "};
  return !isErrorReply(outcome.replies) &&
         std::ranges::none_of(refusals, [&](auto part) { return outcome.replies.contains(part); });
}

struct Case {
  const Step& step;
  const Outcome& old;
  const Outcome& now;

  bool calls(std::string_view part) const {
    return step.has(part) || std::ranges::any_of(scriptEndings, [&](std::string_view ending) {
             return ending.contains(part) && step.has(sha1Hex(scriptWith(ending)));
           });
  }
  bool hasSameEffect() const {
    return old.contents == now.contents && old.replies.size() == now.replies.size();
  }
  bool isUndoneFor(std::string_view cause) const {
    return now.replies.contains(nothingHasChanged) && now.replies.contains(cause);
  }
};

struct Difference {
  MachineVersion since;
  const char* what;
  bool (*explains)(const Case&);
};

constexpr auto differences = std::to_array<Difference>({
    {7, "PUBLISH gives a script the number of subscribers",
     [](const Case& c) { return c.calls("publish") && c.hasSameEffect(); }},
    {3, "a small set of integers is sorted",
     [](const Case& c) {
       return (c.calls("SMEMBERS") || c.calls(":set")) && c.hasSameEffect() &&
              std::ranges::is_permutation(c.old.replies, c.now.replies);
     }},
    {7, "a small hash keeps its order",
     [](const Case& c) {
       const bool lists =
           c.calls("hgetall") || c.calls("hkeys") || c.calls("hvals") || c.calls("hscan");
       return lists && c.hasSameEffect() &&
              std::ranges::is_permutation(c.old.replies, c.now.replies);
     }},
    {7, "that order takes memory",
     [](const Case& c) {
       return (c.calls("usage") && c.calls(":hash") && c.old.contents == c.now.contents) ||
              (c.now.replies.contains("OOM ") && c.now.contents.contains("+hash"));
     }},
    {7, "a sorted set is sampled by rank",
     [](const Case& c) { return c.calls("zrandmember") && c.old.contents == c.now.contents; }},
    {3, "a Lua table has its long keys in another order",
     [](const Case& c) { return c.calls("rep(40)") && c.hasSameEffect(); }},
    {3, "pcall does not hide a limit that Redis lacks",
     [](const Case& c) { return c.calls("pcall('setrange'") && c.isUndoneFor("--max-request"); }},
    {4, "a script that fails at an unsupported call undoes its transaction",
     [](const Case& c) { return c.calls("redis.call('info')") && c.isUndoneFor("'info'"); }},
    {5, "so does one that fails at a call of Redis 7.4 or 8",
     [](const Case& c) { return c.calls("redis.call('msetex'") && c.isUndoneFor("'msetex'"); }},
    {6, "the options of Redis 7.4 are no errors",
     [](const Case& c) { return c.calls("NOVALUES") || (c.calls("xread") && c.calls("+")); }},
    {7, "a field's first deadline and a longer name need free memory",
     [](const Case& c) {
       return c.now.replies.contains("OOM ") &&
              (c.calls("expire") || c.calls("hgetex") || c.calls("rename"));
     }},
});

class ReleasedVersion : public testing::TestWithParam<std::uint32_t> {
 protected:
  void compare(std::uint64_t seed) {
    Random random = {.seed = seed};
    std::vector<Step> steps;
    const bool evicts = released >= firstEvictingVersion && seed % 4 == 0;
    if (evicts) {
      steps.push_back({.commands = {{"CONFIG", "SET", "maxmemory-policy", "allkeys-lru",
                                     "maxmemory-databases", "0,1"}}});
    }
    const Millis clock = 400;
    const auto isKnown = [this](const CommandSpec& row) { return isComparable(row, released); };
    laws::Generator generator(seed, clock, {.admits = isKnown, .scriptsArePlain = true});
    while (steps.size() < 40) steps.push_back(drawStep(random, generator, released));
    Store reference;
    std::vector<Outcome> expected(steps.size());
    for (std::size_t i = 0; i < steps.size(); ++i) expected[i] = run(reference, steps, i, released);

    auto store = std::make_unique<Store>();
    for (std::size_t i = 0; i < steps.size(); ++i) {
      const Outcome now = run(*store, steps, i, latestVersion);
      if (now == expected[i]) {
        agreed += hasSucceeded(now) ? 1 : 0;
        continue;
      }
      judge({steps[i], expected[i], now}, evicts);
      // The run goes on as after an upgrade at this step.
      store = std::make_unique<Store>();
      for (std::size_t k = 0; k <= i; ++k) applyStep(*store, steps[k], k, released);
    }
  }

  const MachineVersion released = {GetParam()};
  std::uint64_t agreed = 0;
  std::map<std::string, int> explained;

 private:
  static Outcome run(Store& store, const std::vector<Step>& steps, std::size_t index,
                     MachineVersion version) {
    return {applyStep(store, steps[index], index, version), contentsOf(store)};
  }

  void judge(const Case& c, bool evicts) {
    if (!hasSucceeded(c.old)) return;
    const Limits& limits = c.step.header.limits;
    if (evicts && limits.memoryBytes < Limits{}.memoryBytes && c.old.replies == c.now.replies)
      return;
    for (const Difference& each : differences) {
      if (released < each.since && each.explains(c)) return void(++explained[each.what]);
    }
    using testing::PrintToString;
    ADD_FAILURE() << PrintToString(c.step.commands)
                  << "\n  released: " << PrintToString(c.old.replies)
                  << "\n  latest: " << PrintToString(c.now.replies)
                  << (c.old.contents == c.now.contents ? "" : "\n  The data differs.");
  }
};

using Seeded = ReleasedVersion;

TEST_P(Seeded, AReleasedVersionAgreesWithTheLatest) {
  const std::uint64_t seeds = 5 + scaled(45);
  seeds_support::forEachSeed(seeds, [&](std::uint64_t seed) { compare(seed); });
  for (const auto& [what, count] : explained) std::cout << count << " times: " << what << '\n';
  if (HasFailure() || !seeds_support::areSeedsUsual()) return;
  EXPECT_GT(agreed, 20 * seeds);
}

INSTANTIATE_TEST_SUITE_P(Store, Seeded, testing::Range<std::uint32_t>(1, latestVersion.value));

}  // namespace
}  // namespace raft::redis::versions_agreement_test
