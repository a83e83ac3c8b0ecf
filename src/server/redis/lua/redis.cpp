// The library `redis`.
#include <utility>

#include "redis/acl/permission.h"
#include "redis/commands/doubles.h"
#include "redis/commands/streams_read.h"
#include "redis/lua/library.h"
#include "redis/lua/unsupported.h"
#include "redis/protocol/version.h"

namespace raft::redis::lua {
namespace {

int raiseReply(lua_State* state, std::string_view error) {
  pushError(state, error);
  return lua_error(state);
}

// Fills Sandbox::words with the arguments. Returns the error reply, or an empty string.
std::string_view collectArguments(lua_State* state) {
  Sandbox& sandbox = Sandbox::of(state);
  sandbox.words.clear();
  const int count = lua_gettop(state);
  if (count == 0) return "ERR Please specify at least one argument for this redis lib call";
  std::uint64_t bytes = 0;
  for (int i = 1; i <= count; ++i) {
    if (lua_type(state, i) == LUA_TNUMBER) {
      std::array<char, 40> buffer = {};
      sandbox.charge(4);
      pushString(state, formatNumber(lua_tonumber(state, i), buffer));
      lua_replace(state, i);
    } else if (lua_type(state, i) != LUA_TSTRING) {
      return "ERR Lua redis lib command arguments must be strings or integers";
    }
    bytes += sandbox.words.emplace_back(stringAt(state, i)).size();
  }
  sandbox.charge(8 + 8 * sandbox.words.size() + 4 * price::copy(bytes));
  if (bytes <= sandbox.call.request.limits.requestBytes) return {};
  sandbox.notePassed(PassedLimit::Request);
  return "ERR the script's command is larger than --max-request: use smaller values";
}

// Whether the script's user may call Sandbox::words. If not, Sandbox::text has the error reply.
bool userMayCall(Sandbox& sandbox, const CommandSpec& command, bool isOnlyTest = false) {
  RequestState& request = sandbox.call.request;
  if (!request.hasNamedUser) return true;
  std::uint64_t work = 0;
  sandbox.text.clear();
  if (const auto denied = acl::checkCommand(acl::callerOf(request), command, sandbox.words, work)) {
    sandbox.text.append(acl::deniedInScript).append(denied->reason);
    if (!isOnlyTest && request.deniedCalls.size() < acl::maxLoggedCallsPerRequest)
      request.deniedCalls.push_back(acl::attemptOf(denied->denial, "lua"));
  }
  sandbox.charge(1 + (work / workPerInstruction));  // it may leave without running destructors
  return sandbox.text.empty();
}

// Returns the command that Sandbox::words names, or the error reply if a script may not call it.
std::expected<const CommandSpec*, std::string_view> allowedCommand(Sandbox& sandbox) {
  const MachineVersion version = sandbox.call.request.version;
  const CommandSpec* command = resolve(sandbox.words, version).value_or(nullptr);
  if (command == nullptr) {
    const RejectionCode code = resolve(sandbox.words, version).error().code;
    const bool isUnknown =
        code == RejectionCode::UnknownCommand || code == RejectionCode::UnknownSubcommand;
    return std::unexpected(isUnknown
                               ? "ERR Unknown Redis command called from script"
                               : "ERR Wrong number of args calling Redis command from script");
  }
  const CommandSpec& spec = *command;
  if (spec.has(CommandSpec::NoScript) ||
      std::holds_alternative<CommandSpec::SessionHandler>(spec.handler)) {
    return std::unexpected("ERR This Redis command is not allowed from script");
  }
  if (!userMayCall(sandbox, spec)) return std::unexpected<std::string_view>(sandbox.text);
  if (spec.has(CommandSpec::Write) && sandbox.script.isReadOnly) {
    return std::unexpected("ERR Write commands are not allowed from read-only scripts.");
  }
  const std::string_view error = streams::errorInScript(spec, sandbox.words);
  if (!error.empty()) return std::unexpected(error);
  return &spec;
}

void noteReads(const Observer* observer, const CommandSpec& command, Args words) {
  if (observer == nullptr || !observer->wantsChanges() || !command.has(CommandSpec::ReadOnly))
    return;
  for (const std::string_view key :
       keysAmong(words, command).value_or(std::vector<std::string_view>()))
    observer->changes->addScriptRead(key);
}

// Whether a script with this command needs the log. A long read would stall the member.
bool needsLog(const Call& call, const CommandSpec& command, Args words) {
  if (std::holds_alternative<CommandSpec::WriteHandler>(command.handler)) return true;
  return call.writable == nullptr && command.visitedBytes != nullptr &&
         command.visitedBytes(words, call.keys()) > maxShortReadVisitedBytes;
}

// Runs the command, and leaves its reply in Sandbox::text.
void runCommand(Sandbox& sandbox, const CommandSpec& command) {
  const Call& call = sandbox.call;
  if (needsLog(call, command, sandbox.words)) {
    call.request.validUntil = 0;
    if (call.writable == nullptr) sandbox.notePassed(PassedLimit::Work);
  }
  sandbox.text.clear();
  Reply reply(sandbox.text, sandbox.protocol, sandbox.memoryLeft(), sandbox.errorSize);
  const std::uint64_t workBefore = call.request.work;
  call.request.wasOutOfMemory = false;
  noteReads(call.request.observer, command, sandbox.words);
  if (call.writable != nullptr) {
    execute(command, WriteCall{sandbox.words, reply, *call.writable, call.request, true},
            sandbox.script.mayOverdraw);
  } else {
    execute(command, ReadCall{sandbox.words, reply, call.data, call.request});
  }
  // A script may return a value twice, as Laravel's pop does.
  call.reply.expectValue(2 * reply.largest().bytes);
  makeUnsupportedCatchable(sandbox);
  sandbox.stopIfLimitIsPassed();
  if (call.request.heldMessageBytes > call.request.limits.scriptBytes) {
    sandbox.notePassed(PassedLimit::ScriptMemory);
  }
  if (reply.isTruncated()) sandbox.requireMemory(sandbox.memoryLeft() + 1);
  sandbox.charge(1 + price::copy(call.request.work - workBefore + 2 * reply.countedBytes()));
  // A script that has begun to write must not fail halfway for the memory limit.
  if (command.has(CommandSpec::Write) && !call.request.wasOutOfMemory) {
    sandbox.script.mayOverdraw = true;
  }
}

template <bool raises>
int callCommand(lua_State* state) {
  Sandbox& sandbox = Sandbox::of(state);
  const std::string_view error = collectArguments(state);
  const auto command = error.empty() ? allowedCommand(sandbox) : std::unexpected(error);
  bool hasFailed = true;
  if (command) {
    runCommand(sandbox, **command);
    std::string_view reply = sandbox.text;
    hasFailed = isErrorReply(reply);
    lua_settop(state, 0);
    pushReply(state, reply);
  } else {
    if (error.empty()) noteRefusedCommand(sandbox, command.error());
    sandbox.charge(32);
    pushError(state, command.error());
  }
  return raises && hasFailed ? lua_error(state) : 1;
}

int sha1HexFunction(lua_State* state) {
  if (lua_gettop(state) != 1) return raiseReply(state, "ERR wrong number of arguments");
  charge(state, 64);
  const std::string_view text = stringAt(state, 1);
  std::string& hash = Sandbox::of(state).text;
  hash = sha1Hex(text);
  pushString(state, hash);
  return 1;
}

bool pushErrorUnlessOneString(lua_State* state) {
  if (lua_gettop(state) == 1 && lua_type(state, 1) == LUA_TSTRING) return false;
  pushError(state, "ERR wrong number or type of arguments");
  return true;
}

int makeStatusReply(lua_State* state) {
  if (!pushErrorUnlessOneString(state)) pushTagged(state, "ok", stringAt(state, 1));
  return 1;
}

// redis.error_reply(). As in Redis, a text of a single word gets the prefix ERR.
int makeErrorReply(lua_State* state) {
  if (pushErrorUnlessOneString(state)) return 1;
  std::string_view text = lua_tostring(state, 1);
  if (text.starts_with('-')) text.remove_prefix(1);
  while (text.ends_with('\n') || text.ends_with('\r')) text.remove_suffix(1);
  std::string& error = Sandbox::of(state).text;
  error.assign(text.contains(' ') ? "" : "ERR ").append(text);
  pushTagged(state, "err", error);
  return 1;
}

int setProtocol(lua_State* state) {
  if (lua_gettop(state) != 1) {
    return raiseReply(state, "ERR redis.setresp() requires one argument.");
  }
  const lua_Integer version = lua_tointeger(state, 1);
  if (version != 2 && version != 3) return raiseReply(state, "ERR RESP version must be 2 or 3.");
  Sandbox::of(state).protocol = version == 2 ? Protocol::Resp2 : Protocol::Resp3;
  return 0;
}

// redis.log() only checks its arguments. Every member would log the text, and again on each replay.
int logFunction(lua_State* state) {
  if (lua_gettop(state) < 2) {
    return raiseReply(state, "ERR redis.log() requires two arguments or more.");
  }
  if (lua_isnumber(state, 1) == 0) {
    return raiseReply(state, "ERR First argument must be a number (log level).");
  }
  const lua_Integer level = lua_tointeger(state, 1);
  return level < 0 || level > 3 ? raiseReply(state, "ERR Invalid debug level.") : 0;
}

// redis.replicate_commands() and redis.set_repl() have no effect, since every member runs the
// script.
int replicateCommands(lua_State* state) {
  lua_pushboolean(state, 1);
  return 1;
}

int setReplication(lua_State* state) {
  if (lua_gettop(state) != 1) {
    return raiseReply(state, "ERR redis.set_repl() requires one argument.");
  }
  const lua_Integer flags = lua_tointeger(state, 1);
  if (flags >= 0 && flags <= 3) return 0;
  return raiseReply(
      state, "ERR Invalid replication flags. Use REPL_AOF, REPL_REPLICA, REPL_ALL or REPL_NONE.");
}

constexpr auto redisFunctions = std::to_array<LibraryFunction>({
    {"call", callCommand<true>, 1, 0},
    {"error_reply", makeErrorReply},
    {"log", logFunction, 1, 1},
    {"pcall", callCommand<false>, 1, 0},
    {"replicate_commands", replicateCommands},
    {"set_repl", setReplication},
    {"setresp", setProtocol},
    {"sha1hex", sha1HexFunction},
    {"status_reply", makeStatusReply},
});

constexpr auto redisConstants = std::to_array<std::pair<const char*, int>>({
    {"LOG_DEBUG", 0},
    {"LOG_VERBOSE", 1},
    {"LOG_NOTICE", 2},
    {"LOG_WARNING", 3},
    {"REPL_NONE", 0},
    {"REPL_AOF", 1},
    {"REPL_SLAVE", 2},
    {"REPL_REPLICA", 2},
    {"REPL_ALL", 3},
    {"REDIS_VERSION_NUM", 0x070206},
});

}  // namespace

int checkCommandOfUser(lua_State* state) {
  Sandbox& sandbox = Sandbox::of(state);
  const std::string_view error = collectArguments(state);
  if (!error.empty()) return raiseReply(state, error);
  const CommandSpec* command =
      resolve(sandbox.words, sandbox.call.request.version).value_or(nullptr);
  lua_pushboolean(state, command != nullptr && userMayCall(sandbox, *command, true) ? 1 : 0);
  return 1;
}

void pushRedisLibrary(lua_State* state) {
  lua_newtable(state);
  keepMeteredFunctions(state, redisFunctions);
  for (const auto& [name, value] : redisConstants) {
    lua_pushinteger(state, value);
    lua_setfield(state, -2, name);
  }
  static_assert(redisVersion == "7.2.6");
  lua_pushlstring(state, redisVersion.data(), redisVersion.size());
  lua_setfield(state, -2, "REDIS_VERSION");
}

}  // namespace raft::redis::lua
