// EVAL and SCRIPT.
#include "redis/lua/eval.h"

#include <algorithm>
#include <array>
#include <expected>

#include "redis/commands/groups.h"
#include "redis/lua/lua.h"

namespace raft::redis {
namespace {

bool isMemoryFull(const lua::Call& call) {
  return !call.request.mayOverdraw && isOverMemoryLimit(call.data, call.request);
}

// A script's source and the flags of its shebang, such as `#!lua flags=no-writes,allow-oom`.
struct ParsedScript {
  std::string_view source = {};  // keeps the shebang's line break, so lines keep their numbers
  bool hasShebang = false;
  bool noWrites = false;
  bool allowsOom = false;
};

// Consumes and returns the text before the first separator. It consumes the separator too.
std::string_view takeUntil(std::string_view& rest, std::string_view separators) {
  const std::string_view part = rest.substr(0, rest.find_first_of(separators));
  rest.remove_prefix(std::min(rest.size(), part.size() + 1));
  return part;
}

std::expected<ParsedScript, std::string> parseShebang(std::string_view text) {
  if (!text.starts_with("#!")) return ParsedScript{.source = text};
  const auto refuse = [](const char* message, std::string_view word) {
    return std::unexpected(message + std::string(word.substr(0, maxQuotedBytes)));
  };
  const std::size_t end = text.find('\n');
  if (end == std::string_view::npos) return refuse("ERR Invalid script shebang", "");
  ParsedScript script = {.source = text.substr(end), .hasShebang = true};
  constexpr std::string_view spaces = " \t\r";
  std::string_view line = text.substr(0, end);
  if (line.size() > lua::maxShebangBytes) return refuse("ERR Invalid script shebang", "");
  const std::string_view engine = takeUntil(line, spaces);
  if (engine != "#!lua") return refuse("ERR Unexpected engine in script shebang: ", engine);
  while (!line.empty()) {
    std::string_view option = takeUntil(line, spaces);
    if (option.empty()) continue;
    if (!option.starts_with("flags=")) return refuse("ERR Unknown lua shebang option: ", option);
    for (takeUntil(option, "="); !option.empty();) {
      const std::string_view flag = takeUntil(option, ",");
      if (flag == "no-writes") {
        script.noWrites = true;
      } else if (flag == "allow-oom") {
        script.allowsOom = true;
      } else if (flag != "allow-stale" && flag != "no-cluster" && flag != "allow-cross-slot-keys") {
        return refuse("ERR Unexpected flag in script shebang: ", flag);
      }
    }
  }
  return script;
}

// Returns whether the script has compiled.
bool runScript(const lua::Call& call, std::string_view text, lua::Script script) {
  const auto refuse = [&](std::string_view error) {
    call.reply.error(error);
    return false;
  };
  const auto parsed = parseShebang(text);
  if (!parsed) return refuse(parsed.error());
  if (parsed->hasShebang && !parsed->noWrites) {
    if (script.isReadOnly) {
      return refuse("ERR Can not execute a script with write flag using *_ro command.");
    }
    call.request.validUntil = 0;
    if (call.writable == nullptr) return false;
    if (!parsed->allowsOom && (call.request.isDiskFull || isMemoryFull(call))) {
      replyOverMemoryLimit({call.args, call.reply, *call.writable, call.request});
      return false;
    }
  }
  script.source = parsed->source;
  script.isReadOnly = script.isReadOnly || parsed->noWrites;
  script.mayOverdraw = parsed->allowsOom || call.request.mayOverdraw;
  const DatabaseIndex database = call.request.database;
  const bool hasCompiled = lua::run(script, call);
  call.request.database = database;  // a script's SELECT ends with it
  return hasCompiled;
}

bool fitCompiled(std::uint64_t scripts, std::uint64_t bytes) {
  return scripts <= lua::maxCompiledScripts && bytes <= lua::maxCompiledTextBytes;
}

// Counts the script towards its request, and returns whether compiling it is free.
//
// While a member can hold all scripts of a request compiled, it adds each at most twice: once more
// if older scripts fill its cache. With more scripts, each run may have to compile, and so each
// pays. Versions 2 and 3 count all scripts of the store instead.
bool claimRefund(const lua::Call& call, std::string_view sha, std::uint64_t size, bool isKept) {
  RequestState& request = call.request;
  const bool staysCompiled =
      isKept && fitCompiled(call.data.scripts.size(), call.data.scripts.bytes());
  if (!budgetsScripts(request.version)) return request.version.value >= 2 && staysCompiled;
  std::vector<std::uint64_t>& seen = request.distinctScripts;
  const std::uint64_t hash = xxh3(sha, 0);
  if (seen.size() <= lua::maxCompiledScripts && std::ranges::find(seen, hash) == seen.end()) {
    seen.push_back(hash);
    request.distinctScriptBytes += size;
    if (!staysCompiled) request.sharedWork += lua::workPerCompiledByte * size;
  }
  return fitCompiled(seen.size(), request.distinctScriptBytes);
}

bool hasRoomForScript(const lua::Call& call) {
  return budgetsScripts(call.request.version) || !isMemoryFull(call);
}

void keepScript(const lua::Call& call, const std::string& sha, std::string_view text,
                ScriptCache::Pool pool) {
  ScriptCache& scripts = call.writable->scripts;
  const MachineVersion version = call.request.version;
  if (budgetsScripts(version)) return scripts.use(sha, text, pool, version);
  if (scripts.find(sha) == nullptr) scripts.add(text);
}

enum class ScriptBy : std::uint8_t { Text, Sha };

ScriptBy scriptByOf(const CommandSpec& command) {
  return command.is(CommandKind::ScriptBySha) ? ScriptBy::Sha : ScriptBy::Text;
}

std::string shaOf(Args args, ScriptBy by) {
  return by == ScriptBy::Sha ? lowerCase(args[1].substr(0, 41)) : sha1Hex(args[1]);
}

ScriptCache::Pool poolOf(ScriptBy by, bool isInTransaction) {
  using enum ScriptCache::Pool;
  return by == ScriptBy::Sha || isInTransaction ? Reused : Evaluated;
}

// Runs the script as a read, within the budget of one.
void readByScript(const lua::Call& call, std::string_view text, const lua::Script& script) {
  RequestState& request = call.request;
  const std::uint64_t limit = request.limits.scriptInstructions;
  const bool hasWholeBudget = request.scriptInstructions == 0;
  request.limits.scriptInstructions = std::min(limit, maxShortReadInstructions);
  runScript(call, text, script);
  request.limits.scriptInstructions = limit;
  if (request.validUntil == 0 ||
      (hasWholeBudget && request.passedLimit == PassedLimit::Instructions))
    call.data.scripts.noteNeedsLog(script.sha);
  // Only an entry brings a denied call to the ACL LOG.
  if (request.passedLimit != PassedLimit::None || !request.deniedCalls.empty())
    request.validUntil = 0;
}

void evalScript(const lua::Call& call, ScriptBy by, bool isReadOnly) {
  constexpr std::string_view noScript = "NOSCRIPT No matching script. Please use EVAL.";
  if (by == ScriptBy::Sha && call.args[1].size() != 40) return call.reply.error(noScript);
  const std::optional<std::int64_t> count = parseInteger(call.args[2]);
  const Args words = call.args.subspan(3);
  if (!count) return call.reply.error(notAnInteger);
  if (*count < 0) return call.reply.error("ERR Number of keys can't be negative");
  if (*count > std::ssize(words)) {
    return call.reply.error("ERR Number of keys can't be greater than number of args");
  }
  const std::string sha = shaOf(call.args, by);
  const ScriptCache::Pool pool = poolOf(by, call.request.isTransaction);
  if (call.writable == nullptr && !call.data.scripts.mayBeRead(sha, pool))
    return void(call.request.validUntil = 0);
  const std::shared_ptr<const std::string> kept = call.data.scripts.find(sha);
  if (by == ScriptBy::Sha && kept == nullptr) {
    // Other clients' scripts may have displaced it, and that must not leave half a transaction.
    if (call.request.isTransaction && call.data.scripts.hasDropped()) {
      call.request.notePassed(PassedLimit::ScriptCache);
    }
    return call.reply.error(noScript);
  }
  // A script runs even if the cache has no room for it, since it may delete keys.
  const bool mayKeep = hasRoomForScript(call);
  const std::string_view text = kept != nullptr ? *kept : call.args[1];
  const auto keys = static_cast<std::size_t>(*count);
  const lua::Script script = {
      .sha = sha,
      .keys = words.first(keys),
      .arguments = words.subspan(keys),
      .isReadOnly = isReadOnly,
      .keptText = kept,
      .refundsCompiling = claimRefund(call, sha, text.size(), kept != nullptr)};
  const Millis before = std::exchange(call.request.validUntil, never);
  if (call.writable == nullptr) {
    readByScript(call, text, script);
  } else if (runScript(call, text, script) && mayKeep) {
    keepScript(call, sha, text, pool);
    if (call.request.validUntil == 0) call.data.scripts.noteNeedsLog(sha);
  }
  call.request.validUntil = std::min(before, call.request.validUntil);
}

template <ScriptBy by, bool isReadOnly>
void evalScript(const WriteCall& call) {
  evalScript(call, by, isReadOnly);
}

void scriptLoad(const WriteCall& call) {
  const std::string_view text = call.args[2];
  const std::string sha = sha1Hex(text);
  if (call.data.scripts.find(sha) == nullptr) {
    if (!hasRoomForScript(call)) return replyOverMemoryLimit(call);
    const auto parsed = parseShebang(text);
    if (!parsed) return call.reply.error(parsed.error());
    if (const auto error = lua::checkSyntax(parsed->source, call)) return call.reply.error(*error);
  }
  keepScript(call, sha, text, ScriptCache::Pool::Loaded);
  call.reply.bulk(sha);
}

void scriptExists(const ReadCall& call) {
  call.reply.array(call.args.size() - 2);
  for (const std::string_view sha : call.args.subspan(2)) {
    call.reply.integer(call.data.scripts.find(lowerCase(sha)) != nullptr ? 1 : 0);
  }
}

void scriptFlush(const WriteCall& call) {
  const Args mode = call.args.subspan(2);
  if (mode.size() > 1 || (mode.size() == 1 && !equalsIgnoreCase(mode[0], "sync") &&
                          !equalsIgnoreCase(mode[0], "async"))) {
    return call.reply.error("ERR SCRIPT FLUSH only support SYNC|ASYNC option");
  }
  call.data.scripts = {};
  call.reply.ok();
}

// A member handles commands only between scripts, so there is never one to kill.
void scriptKill(const StatelessCall& call) {
  call.reply.error("NOTBUSY No scripts in execution right now.");
}

constexpr auto scriptRows = std::to_array<CommandSpec>({
    {.name = "eval",
     .arity = -3,
     .flags = CommandSpec::NoScript | CommandSpec::MovableKeys | CommandSpec::Undoable |
              CommandSpec::Audited,
     .keys = {.countAt = 2},
     .needs = {"slow scripting", Access::ReadWrite},
     .kind = CommandKind::ScriptByText,
     .handler = evalScript<ScriptBy::Text, false>,
     .summary = "Runs a Lua script atomically.",
     .syntax = "script #key [value...]"},
    {.name = "evalsha",
     .arity = -3,
     .flags = CommandSpec::NoScript | CommandSpec::MovableKeys | CommandSpec::Undoable |
              CommandSpec::Audited,
     .keys = {.countAt = 2},
     .needs = {"slow scripting", Access::ReadWrite},
     .kind = CommandKind::ScriptBySha,
     .handler = evalScript<ScriptBy::Sha, false>,
     .summary = "Runs the loaded script that has this SHA-1.",
     .syntax = "sha #key [value...]"},
    {.name = "eval_ro",
     .arity = -3,
     .flags = CommandSpec::NoScript | CommandSpec::MovableKeys | CommandSpec::ReadOnly |
              CommandSpec::Undoable,
     .keys = {.countAt = 2},
     .needs = {"slow scripting", Access::Read},
     .kind = CommandKind::ScriptByText,
     .handler = evalScript<ScriptBy::Text, true>,
     .summary = "Runs a Lua script, and refuses its writes.",
     .syntax = "script #key [value...]"},
    {.name = "evalsha_ro",
     .arity = -3,
     .flags = CommandSpec::NoScript | CommandSpec::MovableKeys | CommandSpec::ReadOnly |
              CommandSpec::Undoable,
     .keys = {.countAt = 2},
     .needs = {"slow scripting", Access::Read},
     .kind = CommandKind::ScriptBySha,
     .handler = evalScript<ScriptBy::Sha, true>,
     .summary = "Runs the loaded script that has this SHA-1, and refuses its writes.",
     .syntax = "sha #key [value...]"},
    {.name = "script",
     .arity = -2,
     .needs = {.categories = "slow", .ofHelp = "slow scripting"},
     .summary = "Manages the loaded scripts."},
    {.name = "script|load",
     .arity = 3,
     .flags = CommandSpec::NoScript,
     .needs = {"slow scripting"},
     .kind = CommandKind::ScriptLoad,
     .handler = scriptLoad,
     .summary = "Keeps a script on all members, and returns its SHA-1.",
     .syntax = "script"},
    {.name = "script|exists",
     .arity = -3,
     .flags = CommandSpec::NoScript,
     .needs = {"slow scripting"},
     .handler = scriptExists,
     .summary = "Tells for each SHA-1 whether its script is loaded.",
     .syntax = "sha..."},
    {.name = "script|flush",
     .arity = -2,
     .flags = CommandSpec::NoScript,
     .needs = {"slow scripting"},
     .kind = CommandKind::ScriptFlush,
     .handler = scriptFlush,
     .summary = "Forgets all loaded scripts.",
     .syntax = "[SYNC|ASYNC]"},
    {.name = "script|kill",
     .arity = 2,
     .flags = CommandSpec::NoScript,
     .needs = {"slow scripting"},
     .handler = scriptKill,
     .summary = "Answers NOTBUSY, since a script ends at its limits by itself."},
});

}  // namespace

bool scriptMayBeRead(const CommandSpec& command, Args args, const ScriptCache& scripts,
                     bool isInTransaction) {
  const ScriptBy by = scriptByOf(command);
  return scripts.mayBeRead(shaOf(args, by), poolOf(by, isInTransaction));
}

void evalAsRead(const CommandSpec& command, const ReadCall& call) {
  evalScript(lua::Call(call), scriptByOf(command), command.has(CommandSpec::ReadOnly));
}

std::span<const CommandSpec> scriptCommands() { return scriptRows; }

}  // namespace raft::redis
