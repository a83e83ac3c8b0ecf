// No script can tell whether its member had it compiled.
#include <memory>

#include "redis/lua/eval_test_support.h"
#include "redis/lua/lua.h"

namespace raft::redis::compiled_scripts_test {
namespace {

using Text = std::shared_ptr<const std::string>;

Text keep(std::string text) { return std::make_shared<const std::string>(std::move(text)); }

// Each `#` stands for a number. The steps show addresses, make the table of strings grow, and let
// CJSON read a constant, which the meter zeroes at a limit.
constexpr auto steps = std::to_array<std::string_view>({
    "add(tostring({}), tostring(function() return nil, # end))",
    "for k, v in pairs{[{}] = 1, [{}] = 2, [add] = 3, key# = 4, [#.5] = 5} do add(v) end",
    "for i = 1, # do local s = 'made' .. i end",
    "add('constant#' == 'constant' .. #, ({name# = 1})['name' .. #])",
    R"(add(cjson.decode('[[], [], {"a#": [1, 2, "three"]}, [], [], []]')[3].a#[3]))",
    "add(pcall(function() local up# return up#.field end))",
    "add(redis.pcall('none#').err, redis.call('echo', ARGV[1]), math.random(#))",
    "add(coroutine.wrap(function(...) return select(-1, ...) end)(1, nil, #))",
    "add(cmsgpack and #)",  // an error under version 1
    "do local function deep(n) return n > 0 and 1 + deep(n - 1) or 0 end add(deep(#)) end",
    "do local t = {a# = nil, b# = true, c# = #.25, d# = 'e#'} add(t.a# == nil) end",
});

std::string seededScript(Random& random) {
  std::string script =
      "local out = {} local function add(...) for _, v in ipairs{...} do "
      "table.insert(out, tostring(v)) end end\n";
  for (auto count = random.below(random.below(4) == 0 ? 200 : 12); count > 0; --count) {
    const std::string_view step = steps[random.below(steps.size())];
    if (step.contains("cmsgpack") && random.below(10) != 0) continue;
    const std::string number = std::to_string(1 + random.below(400));
    for (const char c : step) script += c == '#' ? number : std::string(1, c);
    script += '\n';
  }
  // Around the depth at which the compiler moves the stack.
  const auto depth = random.below(4) == 0 ? random.below(50) : 0;
  for (auto i = depth; i > 0; --i) script += "local function nested() ";
  for (auto i = depth; i > 0; --i) script += "end ";
  return script + "add(tostring({})) return out";
}

struct Result {
  std::string reply = {};
  std::uint64_t price = 0;
  bool operator==(const Result&) const = default;
};

Result resultOf(const lua::Script& script, RequestState request,
                decltype(lua::run) run = lua::run) {
  Result result;
  Reply reply(result.reply, Protocol::Resp2);
  Dataset data;
  run(script, WriteCall{{}, reply, data, request});
  result.price = request.scriptInstructions;
  return result;
}

// Pushes all other scripts out of the cache of this version.
void evictAll(MachineVersion version) {
  std::vector<Text> texts(lua::maxCompiledScripts);
  for (Text& text : texts) {
    text = keep("");
    resultOf({.source = *text, .keptText = text}, {.version = version});
  }
}

// Each limit lies anywhere up to somewhat more than the script needs, or far beyond.
RequestState seededRequest(Random& random, MachineVersion version, std::uint64_t size) {
  RequestState request = {.version = version, .random = {.seed = random.next()}};
  if (random.below(4) == 0) request.limits.scriptInstructions = 1 + random.below(40 * size);
  if (random.below(3) == 0) request.limits.scriptBytes = random.below(150 * size);
  if (random.below(8) == 0) request.scriptInstructions = random.below(1000);
  return request;
}

void expectSameResults(MachineVersion version) {
  Random random = {.seed = version.value};
  std::vector<Text> texts(16);
  for (Text& text : texts) text = keep(seededScript(random));
  const std::array<std::string_view, 1> arguments = {"argument"};
  int finished = 0;
  for (int round = 1; round <= 300; ++round) {
    if (round % 120 == 0) evictAll(version);
    const Text& text = texts[random.below(texts.size())];
    const RequestState request = seededRequest(random, version, text->size());
    const lua::Script kept = {.source = *text,
                              .arguments = arguments,
                              .keptText = text,
                              .refundsCompiling = version.value >= 2 && random.below(2) == 0};
    const Result result = resultOf(kept, request);
    // A script that pays is as one that is never cached. Any is as one in a cold cache.
    const Result expected = kept.refundsCompiling
                                ? resultOf(kept, request, lua::runInNewInterpreter)
                                : resultOf({.source = *text, .arguments = arguments}, request);
    ASSERT_EQ(result.reply, expected.reply) << round << '\n' << *text;
    ASSERT_EQ(result.price, expected.price) << round << '\n' << *text;
    lua::Script unknown = kept;
    unknown.keptText = nullptr;
    ASSERT_EQ(result, resultOf(unknown, request)) << round << '\n' << *text;
    finished += result.reply.starts_with('*') ? 1 : 0;
  }
  EXPECT_GT(finished, 75);
  EXPECT_LT(finished, 270);
}

TEST(CompiledScripts, ColdWarmAndEvictedGiveTheSameUnderVersion1) { expectSameResults(1); }
TEST(CompiledScripts, ColdWarmAndEvictedGiveTheSameUnderVersion2) { expectSameResults(2); }
TEST(CompiledScripts, ColdWarmAndEvictedGiveTheSameUnderVersion4) { expectSameResults(4); }

TEST(CompiledScripts, ALimitMayStrikeAnywhere) {
  const Text text =
      keep("return cjson.decode('[" + std::string(99, '[') + std::string(99, ']') + ", 7]')[2]");
  for (const auto field : {&Limits::scriptInstructions, &Limits::scriptBytes}) {
    RequestState request = {.version = latestVersion};
    Result result;
    for (request.limits.*field = 1; result.reply != ":7\r\n"; request.limits.*field += 7) {
      result = resultOf({.source = *text, .keptText = text}, request);
      ASSERT_EQ(result, resultOf({.source = *text}, request)) << request.limits.*field;
      ASSERT_EQ(resultOf({.source = *text, .keptText = text}, {.version = latestVersion}).reply,
                ":7\r\n");
    }
  }
}

// A source that is not the text's shows whether the compiler runs.
TEST(CompiledScripts, AScriptCompilesOnceUntilTheCacheIsFull) {
  const Text text = keep("return 1");
  const auto run = [&](std::string_view source) {
    return resultOf({.source = source, .keptText = text}, {.version = latestVersion}).reply;
  };
  EXPECT_EQ(run("return 1"), ":1\r\n");
  for (std::uint64_t i = 0; i < lua::maxCompiledScripts; ++i) {
    resultOf({.keptText = keep("")}, {.version = latestVersion});  // the store has dropped these
  }
  EXPECT_EQ(run("return 2"), ":1\r\n");
  evictAll(latestVersion);
  EXPECT_EQ(run("return 3"), ":3\r\n");
  const Text large = keep(std::string(lua::maxCompiledTextBytes, ' '));
  resultOf({.keptText = large}, {.version = latestVersion});
  EXPECT_EQ(run("return 4"), ":4\r\n");
}

using CompilingPrice = eval_support::ScriptTest;

// The limit of the transaction is enough to compile the script four times.
TEST_F(CompilingPrice, IsNotPaidAgainFromVersion2OnWhileAllScriptsFitTheCache) {
  const std::string script = "return 1 --" + std::string(20'000, 'x');
  const std::string sha = say({"SCRIPT", "LOAD", script}).substr(4);
  const auto lastOfTwenty = [&] {
    header = {.limits = {.scriptInstructions = 280'000}, .isTransaction = true};
    const std::string last = send({20, eval_support::Words{"EVALSHA", sha, "0"}}).back();
    header = {};
    return last;
  };
  context.version = 1;
  EXPECT_TRUE(lastOfTwenty().contains("--script-instructions"));
  context.version = 2;
  EXPECT_EQ(lastOfTwenty(), ":1");
  for (std::uint64_t i = 1; i < lua::maxCompiledScripts; ++i) eval("--" + std::to_string(i));
  EXPECT_EQ(lastOfTwenty(), ":1");
  eval("-- one too many");
  EXPECT_TRUE(lastOfTwenty().contains("--script-instructions"));
  context.version = 4;
  EXPECT_EQ(lastOfTwenty(), ":1");
}

TEST_F(CompilingPrice, IsPaidByARequestWhoseOwnScriptsDoNotFitTheCache) {
  const std::string comment(lua::maxCompiledTextBytes / 2, '-');
  const std::string one = say({"SCRIPT", "LOAD", comment + "1"}).substr(4);
  const std::string two = say({"SCRIPT", "LOAD", comment + "2"}).substr(4);
  header = {.limits = {.scriptInstructions = 5'000'000}, .isTransaction = true};
  std::vector<eval_support::Words> calls(4, {"EVALSHA", one, "0"});
  EXPECT_EQ(send(calls).back(), "$-1");
  calls[1][1] = two;
  EXPECT_TRUE(send(calls).back().contains("--script-instructions"));
}

}  // namespace
}  // namespace raft::redis::compiled_scripts_test
