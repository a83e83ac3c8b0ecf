// EVAL and SCRIPT.
#include <algorithm>
#include <array>
#include <expected>

#include "redis/commands/command.h"
#include "redis/lua/lua.h"

namespace raft::redis {
namespace {

// A script's text, with its first line read if that is like `#!lua flags=no-writes,allow-oom`.
struct ScriptText {
  std::string_view source = {};  // it keeps the shebang's line break, so lines keep their numbers
  bool hasShebang = false;
  bool noWrites = false;
  bool allowsOom = false;
};

// Takes the text up to the first of these separators off `rest`, and that separator.
std::string_view takeUntil(std::string_view& rest, std::string_view separators) {
  const std::string_view part = rest.substr(0, rest.find_first_of(separators));
  rest.remove_prefix(std::min(rest.size(), part.size() + 1));
  return part;
}

std::expected<ScriptText, std::string> readShebang(std::string_view text) {
  if (!text.starts_with("#!")) return ScriptText{.source = text};
  const auto refuse = [](const char* why, std::string_view word) {
    return std::unexpected(why + std::string(word.substr(0, 128)));
  };
  const std::size_t end = text.find('\n');
  if (end == std::string_view::npos) return refuse("ERR Invalid script shebang", "");
  ScriptText script = {.source = text.substr(end), .hasShebang = true};
  constexpr std::string_view spaces = " \t\r";
  std::string_view line = text.substr(0, end);
  if (line.size() > 1024) return refuse("ERR Invalid script shebang", "");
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
bool runScript(const Call& call, std::string_view text, lua::Script script) {
  const auto refuse = [&](std::string_view error) {
    call.reply.error(error);
    return false;
  };
  const auto read = readShebang(text);
  if (!read) return refuse(read.error());
  if (read->hasShebang && !read->noWrites) {
    if (script.isReadOnly) {
      return refuse("ERR Can not execute a script with write flag using *_ro command.");
    }
    if (!read->allowsOom && isFull(call.data, call.run.limits)) return refuse(outOfMemory);
  }
  script.source = read->source;
  script.isReadOnly = script.isReadOnly || read->noWrites;
  script.mayGrow = read->allowsOom;
  return lua::run(script, call);
}

enum class ScriptBy : std::uint8_t { Text, Sha };

template <ScriptBy by, bool isReadOnly>
void evalScript(const Call& call) {
  constexpr std::string_view noScript = "NOSCRIPT No matching script. Please use EVAL.";
  if (by == ScriptBy::Sha && call.args[1].size() != 40) return call.reply.error(noScript);
  const std::optional<std::int64_t> count = parseInteger(call.args[2]);
  const Args words = call.args.subspan(3);
  if (!count) return call.reply.error(notAnInteger);
  if (*count < 0) return call.reply.error("ERR Number of keys can't be negative");
  if (*count > std::ssize(words)) {
    return call.reply.error("ERR Number of keys can't be greater than number of args");
  }
  const std::string sha = by == ScriptBy::Sha ? lowerCase(call.args[1]) : sha1Hex(call.args[1]);
  const std::string* known = call.data.scripts.find(sha);
  if (by == ScriptBy::Sha && known == nullptr) return call.reply.error(noScript);
  // Without room, a script still runs, for it may delete keys. But it is not kept.
  const bool isToKeep = known == nullptr && !isFull(call.data, call.run.limits);
  const auto keys = static_cast<std::size_t>(*count);
  const lua::Script script = {.sha = sha,
                              .keys = words.first(keys),
                              .arguments = words.subspan(keys),
                              .isReadOnly = isReadOnly};
  const std::string_view text = known != nullptr ? *known : call.args[1];
  if (runScript(call, text, script) && isToKeep) call.data.scripts.add(text);
}

void scriptLoad(const Call& call) {
  const std::string_view text = call.args[2];
  const std::string sha = sha1Hex(text);
  if (call.data.scripts.find(sha) == nullptr) {
    if (isFull(call.data, call.run.limits)) return call.reply.error(outOfMemory);
    const auto read = readShebang(text);
    if (!read) return call.reply.error(read.error());
    if (const auto error = lua::check(read->source, call)) return call.reply.error(*error);
    call.data.scripts.add(text);
  }
  call.reply.bulk(sha);
}

void scriptExists(const Query& query) {
  query.reply.array(query.args.size() - 2);
  for (const std::string_view sha : query.args.subspan(2)) {
    query.reply.integer(query.data.scripts.find(lowerCase(sha)) != nullptr ? 1 : 0);
  }
}

void scriptFlush(const Call& call) {
  const Args mode = call.args.subspan(2);
  if (mode.size() > 1 || (mode.size() == 1 && !equalsIgnoreCase(mode[0], "sync") &&
                          !equalsIgnoreCase(mode[0], "async"))) {
    return call.reply.error("ERR SCRIPT FLUSH only support SYNC|ASYNC option");
  }
  call.data.scripts = {};
  call.reply.ok();
}

// A member answers between scripts only.
void scriptKill(Args, Reply& reply) { reply.error("NOTBUSY No scripts in execution right now."); }

}  // namespace

std::span<const Command> scriptCommands() {
  constexpr int eval = Command::NoScript | Command::MovableKeys;
  constexpr int evalReadOnly = eval | Command::ReadOnly;
  static constexpr auto rows = std::to_array<Command>({
      {"eval", -3, eval, 0, 0, 0, &evalScript<ScriptBy::Text, false>,
       "Runs a Lua script as one step."},
      {"evalsha", -3, eval, 0, 0, 0, &evalScript<ScriptBy::Sha, false>,
       "Runs the loaded script that has this SHA-1."},
      {"eval_ro", -3, evalReadOnly, 0, 0, 0, &evalScript<ScriptBy::Text, true>,
       "Runs a Lua script, and refuses its writes."},
      {"evalsha_ro", -3, evalReadOnly, 0, 0, 0, &evalScript<ScriptBy::Sha, true>,
       "Runs the loaded script that has this SHA-1, and refuses its writes."},
      {"script", -2, 0, 0, 0, 0, {}, "Manages the loaded scripts."},
      {"script|load", 3, Command::NoScript, 0, 0, 0, &scriptLoad,
       "Keeps a script on all members, and returns its SHA-1."},
      {"script|exists", -3, Command::NoScript, 0, 0, 0, &scriptExists,
       "Tells for each SHA-1 whether its script is loaded."},
      {"script|flush", -2, Command::NoScript, 0, 0, 0, &scriptFlush, "Forgets all loaded scripts."},
      {"script|kill", 2, Command::NoScript, 0, 0, 0, &scriptKill,
       "Answers NOTBUSY, since a script ends at its limits by itself."},
  });
  return rows;
}

}  // namespace raft::redis
