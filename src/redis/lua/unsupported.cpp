#include "redis/lua/unsupported.h"

namespace raft::redis::lua {
namespace {

constexpr auto unsupportedCommands = std::to_array<std::string_view>({"acl help",
                                                                      "command",
                                                                      "dump",
                                                                      "function help",
                                                                      "geoadd",
                                                                      "geodist",
                                                                      "geohash",
                                                                      "geopos",
                                                                      "georadius",
                                                                      "georadius_ro",
                                                                      "georadiusbymember",
                                                                      "georadiusbymember_ro",
                                                                      "geosearch",
                                                                      "geosearchstore",
                                                                      "info",
                                                                      "lastsave",
                                                                      "latency help",
                                                                      "lcs",
                                                                      "lolwut",
                                                                      "memory doctor",
                                                                      "memory malloc-stats",
                                                                      "memory purge",
                                                                      "memory stats",
                                                                      "migrate",
                                                                      "module help",
                                                                      "object freq",
                                                                      "object idletime",
                                                                      "pfdebug",
                                                                      "pfselftest",
                                                                      "pubsub",
                                                                      "restore",
                                                                      "restore-asking",
                                                                      "slowlog",
                                                                      "sort",
                                                                      "sort_ro",
                                                                      "wait",
                                                                      "waitaof"});

constexpr auto unsupportedGlobals =
    std::to_array<std::string_view>({"__redis__err__handler", "collectgarbage", "gcinfo", "getfenv",
                                     "load", "loadstring", "newproxy", "setfenv"});

void stopAt(Sandbox& sandbox, std::string_view name) {
  sandbox.call.request.noteUnsupported(name);
  sandbox.stopIfLimitIsPassed();
}

bool callsCommand(Args words, std::string_view name) {
  const std::size_t blank = name.find(' ');
  return equalsIgnoreCase(words[0], name.substr(0, blank)) &&
         (blank == std::string_view::npos ||
          (words.size() > 1 && equalsIgnoreCase(words[1], name.substr(blank + 1))));
}

int refuseNewJson(lua_State* state) {
  stopAt(Sandbox::of(state), "cjson.new");
  return 0;
}

int refuseDump(lua_State* state) {
  stopAt(Sandbox::of(state), "string.dump");
  return 0;
}

// Scripts test whether this function exists, so it must work. The only user may call everything.
int checkPermission(lua_State* state) {
  const MachineVersion version = Sandbox::of(state).call.request.version;
  lua_pushboolean(state, findCommand(checkString(state, 1), version) != nullptr ? 1 : 0);
  return 1;
}

// Redis ignores the calls of its debugger, too, unless that is active.
int ignoreCall(lua_State*) { return 0; }

}  // namespace

void stopAtUnsupportedCommand(Sandbox& sandbox) {
  for (const std::string_view name : unsupportedCommands) {
    if (callsCommand(sandbox.words, name)) stopAt(sandbox, name);
  }
}

void stopAtUnsupportedGlobal(Sandbox& sandbox, std::string_view name) {
  for (const std::string_view known : unsupportedGlobals) {
    if (name == known) stopAt(sandbox, known);
  }
}

void addRemainingFunctions(lua_State* state) {
  static constexpr auto functions = std::to_array<std::pair<const char*, LibraryFunction>>({
      {"cjson", {"new", refuseNewJson}},
      {"string", {"dump", refuseDump}},
      {"redis", {"acl_check_cmd", checkPermission}},
      {"redis", {"breakpoint", ignoreCall}},
      {"redis", {"debug", ignoreCall}},
  });
  for (const auto& [library, spec] : functions) {
    lua_getfield(state, -1, library);
    addMeteredFunction(state, spec);
    lua_pop(state, 1);
  }
}

}  // namespace raft::redis::lua
