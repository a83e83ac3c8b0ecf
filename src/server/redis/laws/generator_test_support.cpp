#include "redis/laws/generator_test_support.h"

#include <algorithm>
#include <array>
#include <format>
#include <map>
#include <utility>
#include <variant>

#include "raft/assert.h"
#include "redis/keyspace/keyspace_test_support.h"
#include "redis/keyspace/script_cache.h"

namespace raft::redis::laws {
namespace {

using keyspace_support::partsOf;

constexpr std::string_view kindsOfKeys = "string counter bitmap hll list hash set zset stream";
constexpr std::string_view smallValues = "x y 0 1 7 1.5 '' word";

// The operands that are one of some words. Those that stand twice come twice as often.
const std::map<std::string_view, std::string_view> wordsByKind = {
    {"address", "host:1 host:2 host:3"},
    {"bit", "0 1"},
    {"bytes", "0 3000 9000 9000 40kb"},
    {"category", "read write keyspace stream"},
    {"channel", "a:news a:news b:news __keyspace@0__:a:list0 __keyevent@1__:del"},
    {"client", "1 2 3"},
    {"command", "get client xgroup|create none"},
    {"consumer", "c d"},
    {"cursor", "0 0 0 1 4000000000000000"},
    {"db", "0 0 1 1 2"},
    {"encoding", "u1 u8 i5 i16 u63 i64"},
    {"events", "KEAn KEAn Egx K$lshzt ''"},
    {"float", "0 1 2 3 -1 0.5 2.25 1e10 -0.1 inf"},
    {"group", "g g g h"},
    {"idle", "0 0 10 1000"},
    {"lex", "- - + + [0 (1 [5 (m"},
    {"master", "raftlab"},
    {"name", "worker web"},
    {"password", "secret admin pw"},
    {"pattern", "* * a:* *[01] ?:s* [^a]* __key* max*"},
    {"place", "0 3 9 #1 #20"},
    {"policy",
     "noeviction allkeys-lru allkeys-lfu allkeys-lrm allkeys-random volatile-lru volatile-lfu "
     "volatile-lrm volatile-ttl volatile-random"},
    {"prefix", "a: b: a:s"},
    {"rule", ">pw >pw <pw ~a:* %R~b:* %W~b:* &a:* +@all +@read -@write -set +xgroup|create db=0,1"},
    {"score", "-inf -inf +inf +inf 0 (1 2.25 (3"},
    {"seconds", "1 1 2 1000 0"},
    {"timeout", "0.01 0.1"},
    {"type", "string list hash set zset stream"},
    {"user", "bob bob cy default"},
};

// What else a word of a garbled command may be.
constexpr std::string_view oddWords =
    "'' x -1 0 1e3 nan 70000 4294967296 9223372036854775807 -9223372036854775808 1-2-3 NX COUNT "
    "none";

// A script has its calls' replies in `r`. These end it at a limit, with an error, or with a result
// that could differ between members.
constexpr auto scriptEndings = std::to_array<std::string_view>({
    "while true do end",
    "local s = 'x' while true do s = s .. s end",
    "return redis.call('info')",
    "return redis.call('nothing')",
    "error('mine')",
    "return ('x'):rep(50000)",
    "return {math.random(1000), tostring({}), os.clock() .. ''}",
    "local t, k = {}, {} for i = 1, 9 do t[{}] = i t['k' .. i] = i end "
    "for _, i in pairs(t) do k[#k + 1] = i end return k",
    "return cjson.encode({KEYS, ARGV}) .. cmsgpack.pack(r, 1.5) .. struct.pack('>I2s', 7, 'a')",
    "return {cmsgpack.unpack(cmsgpack.pack(r)), cjson.decode('{\"a\":[1,null]}').a}",
    "table.sort(ARGV) return table.concat(ARGV, ','):gsub('%w+', string.upper):match('[^,]*')",
    "return {redis.acl_check_cmd('get', 'b:string0'), redis.sha1hex(''), bit.tohex(255)}",
    "for i = 1, 30 do redis.call('rpush', KEYS[1] .. '+', ('x'):rep(250)) end",
    "return redis.call('set', KEYS[1] .. '+', ('x'):rep(1500))",
    // More keys expire at once than the next request frees.
    "for i = 1, 1100 do redis.call('set', KEYS[1] .. i, 1, 'px', 1) end",
});
constexpr auto scriptBeginnings = std::to_array<std::string_view>(
    {"#!lua\n", "#!lua flags=allow-oom\n", "#!lua flags=no-writes\n", "redis.setresp(3) "});

const Syntax& syntaxOf(const CommandSpec& row) {
  static std::map<const CommandSpec*, Syntax> all;
  return all.try_emplace(&row, row.syntax).first->second;
}

// Most commands need data, and few should wipe it.
int weightOf(const CommandSpec& row, std::uint64_t seed) {
  const bool isFavoured = hashWith(seed, hashOf(groupOf(row))) % 5 == 0;
  if (row.is(CommandKind::Flush)) return 1;
  const auto forms = 1 + static_cast<int>(syntaxOf(row).options().size() / 3);
  return forms * (isFavoured ? 16 : 1) *
         (row.has(CommandSpec::DenyOom) || row.runsScript() ? 3 : 1);
}

template <typename Item>
void remember(std::vector<Item>& latest, Item item) {
  if (latest.size() == 8) latest.erase(latest.begin());
  latest.push_back(std::move(item));
}

}  // namespace

std::vector<const CommandSpec*> allRows() {
  std::vector<const CommandSpec*> rows;
  for (const CommandGroup& group : commandGroups()) {
    for (const CommandSpec& row : group.commands) rows.push_back(&row);
  }
  return rows;
}

bool runsInStore(const CommandSpec& row) {
  return std::holds_alternative<CommandSpec::ReadHandler>(row.handler) ||
         std::holds_alternative<CommandSpec::WriteHandler>(row.handler) ||
         std::holds_alternative<CommandSpec::StatelessHandler>(row.handler);
}

Generator::Generator(std::uint64_t seed, const Millis& clock, Settings settings)
    : random_{.seed = seed}, clock_(clock), settings_(std::move(settings)) {
  for (const CommandSpec* row : allRows()) {
    if (!settings_.admits(*row)) continue;
    rows_.insert(rows_.end(), weightOf(*row, seed), row);
    if (runsInStore(*row) && !row->has(CommandSpec::NoScript))
      scriptRows_.insert(scriptRows_.end(), weightOf(*row, seed), row);
  }
}

Drawn Generator::draw() { return drawFrom(rows_); }

std::vector<Drawn> Generator::draw(std::uint64_t least, std::uint64_t most) {
  return drawFrom(rows_, least + random_.below(most - least + 1));
}

// Now and then a command comes twice, and so meets what it has just changed.
std::vector<Drawn> Generator::drawFrom(const std::vector<const CommandSpec*>& rows,
                                       std::uint64_t count) {
  std::vector<Drawn> commands;
  while (commands.size() < count)
    commands.push_back(!commands.empty() && oneIn(5) ? commands.back() : drawFrom(rows));
  return commands;
}

Drawn Generator::drawFrom(const std::vector<const CommandSpec*>& rows) {
  Drawn command = {.row = rows[random_.below(rows.size())]};
  for (const std::string_view word : partsOf(command.row->name, '|'))
    command.words.emplace_back(word);
  if (std::holds_alternative<std::monostate>(command.row->handler))
    command.words.emplace_back("HELP");
  syntaxOf(*command.row)
      .expand({random_, [&](std::string_view kind) { addOperand(kind, command); }, command.words,
               command.options});
  if (oneIn(10)) garble(command);
  return command;
}

void Generator::garble(Drawn& command) {
  Texts& words = command.words;
  const std::uint64_t names = command.row->name.contains('|') ? 2 : 1;
  const auto at = words.begin() + std::int64_t(names + random_.below(words.size() - names + 1));
  if (at == words.end() || oneIn(4)) {
    words.emplace(at, oneOf(oddWords));
  } else if (oneIn(4)) {
    words.erase(at);
  } else {
    *at = oneOf(oddWords);
  }
  command.isGarbled = true;
}

void Generator::addOperand(std::string_view kind, Drawn& command) {
  if (kind == "call") return command.words.append_range(drawFrom(scriptRows_).words);
  if (kind != "script" && kind != "sha") return command.words.push_back(drawOperand(kind));
  if (scripts_.empty() || (kind == "script" && !oneIn(4))) {
    Drawn script;
    script.words = {drawScript(script.calls)};
    remember(scripts_, std::move(script));
  }
  const Drawn& script = oneIn(2) ? scripts_.back() : scripts_[random_.below(scripts_.size())];
  command.words.push_back(kind == "sha" ? sha1Hex(script.words[0]) : script.words[0]);
  command.calls = script.calls;
}

std::string Generator::drawOperand(std::string_view kind) {
  if (const auto words = wordsByKind.find(kind); words != wordsByKind.end())
    return std::string(oneOf(words->second));
  if (kind == "value") return drawValue();
  if ((kind == "member" || kind == "field") && oneIn(12))
    return std::string(random_.below(2), '\0');
  if (kind == "member") return oneIn(3) ? drawNumber(0, 900) : std::string(oneOf("0 1 2 m n"));
  if (kind == "field") return "f" + drawNumber(0, oneIn(4) ? 300 : 2);
  if (kind == "count") return drawNumber(1, oneIn(8) ? 300 : 4);
  if (kind == "index" || kind == "integer") return oneIn(3) ? "-1" : drawNumber(-3, 5);
  if (kind == "offset") return drawNumber(0, oneIn(5) ? 3000 : 20);
  if (kind == "millis") return drawNumber(1, oneIn(2) ? 30 : 3000);
  if (kind == "unixtime") return drawNumber(clock_ / 1000, (clock_ / 1000) + 3);
  if (kind == "unixmillis") return drawNumber(clock_ - 10, clock_ + 200);
  if (kind == "digest") return std::format("{:016x}", xxh3(oneOf(smallValues), 0));
  if (kind == "edge" && !oneIn(3)) return std::string(oneOf("- - + + 0"));
  if (kind == "edge" || kind == "id")
    return oneIn(4) ? "0" : streamIds_[random_.below(streamIds_.size())];
  if (kind == "newid") {
    remember(streamIds_, std::format("{}-{}", clock_, oneIn(4) ? 1 : 0));
    return oneIn(6) ? streamIds_.back() : oneIn(6) ? std::format("{}-*", clock_) : "*";
  }
  if (kind != "lookup") return drawKey(kind);
  if (oneIn(4)) return std::string(oneOf("# nosort"));
  return settings_.owners[random_.below(settings_.owners.size())] +
         std::string(oneOf("string* counter* hash*->f0"));
}

// Now and then a key is of another kind, or has just been used.
std::string Generator::drawKey(std::string_view kind) {
  RAFT_ASSERT(kind == "key" || std::ranges::contains(partsOf(kindsOfKeys), kind),
              "The generator knows each kind of operand in a row's syntax.");
  if (kind == "key" ? !oneIn(4) : oneIn(12)) return keys_[random_.below(keys_.size())];
  std::string key = settings_.owners[random_.below(settings_.owners.size())];
  key.append(kind == "key" ? oneOf(kindsOfKeys) : kind).append(oneIn(4) ? "1" : "0");
  remember(keys_, key);
  return key;
}

std::string Generator::drawValue() {
  return oneIn(6) ? std::string(random_.below(900), 'v') : std::string(oneOf(smallValues));
}

std::string Generator::drawScript(std::vector<Drawn>& calls) {
  const bool isPlain = settings_.scriptsArePlain;
  std::string script;
  if (!isPlain && oneIn(5)) script = scriptBeginnings.at(random_.below(scriptBeginnings.size()));
  // A loop lets collections grow.
  script += !isPlain && oneIn(10) ? "local r = {} for i = 1, 150 do " : "local r = {} do ";
  calls = drawFrom(scriptRows_, 1 + random_.below(5));
  for (const Drawn& call : calls) {
    script += isPlain || !oneIn(5) ? "r[#r + 1] = redis.pcall(" : "r[#r + 1] = redis.call(";
    for (const std::string& word : call.words) script.append("'").append(word).append("',");
    script.back() = ')';
    script += ' ';
  }
  script += "end ";
  if (isPlain || oneIn(2)) return script + "return r";
  return script.append(scriptEndings.at(random_.below(scriptEndings.size())));
}

std::string Generator::drawNumber(std::int64_t least, std::int64_t most) {
  return std::to_string(least + std::int64_t(random_.below(std::uint64_t(most - least + 1))));
}

std::string_view Generator::oneOf(std::string_view words) {
  const std::vector<std::string_view> all = partsOf(words);
  return all[random_.below(all.size())];
}

}  // namespace raft::redis::laws
