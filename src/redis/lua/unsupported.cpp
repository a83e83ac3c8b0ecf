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

// Those of Redis 7.4 and 8, from version 5 on. A star stands for any rest.
constexpr auto laterCommands = std::to_array<std::string_view>(
    {"bf.*",        "cf.*",    "cms.*",       "digest",   "ft.*",     "hexpire",    "hexpireat",
     "hexpiretime", "hgetdel", "hgetex",      "hpersist", "hpexpire", "hpexpireat", "hpexpiretime",
     "hpttl",       "hsetex",  "httl",        "json.*",   "msetex",   "tdigest.*",  "topk.*",
     "ts.*",        "vadd",    "vcard",       "vdim",     "vemb",     "vgetattr",   "vinfo",
     "vismember",   "vlinks",  "vrandmember", "vrange",   "vrem",     "vsetattr",   "vsim",
     "xackdel",     "xcfgset", "xdelex"});

// From version 5 on these are nil, since scripts test for them. Lua has these words for a call.
constexpr auto missingFunctions = std::to_array<std::pair<std::string_view, std::string_view>>(
    {{"cjson.new", "'new' (a nil value)"}, {"string.dump", "'dump' (a nil value)"}});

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

bool mayCatch(const Sandbox& sandbox) { return catchesUnsupported(sandbox.call.request.version); }

// Leaves out the error's code and the end of its line.
std::string wordsOfError(std::string_view error) {
  error.remove_prefix(error.find(' ') + 1);
  return std::string(error.substr(0, error.find('\r')));
}

int refuseNewJson(lua_State* state) {
  stopAt(Sandbox::of(state), "cjson.new");
  return 0;
}

int refuseDump(lua_State* state) {
  stopAt(Sandbox::of(state), "string.dump");
  return 0;
}

// Scripts test whether this function exists, so it must work. `default` may call everything.
int checkPermission(lua_State* state) {
  if (Sandbox::of(state).call.request.hasNamedUser) return checkCommandOfUser(state);
  const MachineVersion version = Sandbox::of(state).call.request.version;
  lua_pushboolean(state, findCommand(checkString(state, 1), version) != nullptr ? 1 : 0);
  return 1;
}

// Redis ignores the calls of its debugger, too, unless that is active.
int ignoreCall(lua_State*) { return 0; }

}  // namespace

std::string_view findUnsupportedCommand(Args words, MachineVersion version) {
  for (const std::string_view name : unsupportedCommands) {
    if (callsCommand(words, name)) return name;
  }
  const std::string_view called = words[0];
  if (!catchesUnsupported(version) || findCommand(called, version) != nullptr) return {};
  for (const std::string_view name : laterCommands) {
    const std::size_t star = name.find('*');
    if (equalsIgnoreCase(called.substr(0, star), name.substr(0, star))) return name;
  }
  return {};
}

void noteRefusedCommand(Sandbox& sandbox, std::string_view error) {
  const std::string_view name = findUnsupportedCommand(sandbox.words, sandbox.call.request.version);
  if (name.empty()) {
    sandbox.unsupportedErrors.erase(wordsOfError(error));  // these words are the script's fault now
  } else if (mayCatch(sandbox)) {
    sandbox.unsupportedErrors[wordsOfError(error)] = name;
  } else {
    stopAt(sandbox, name);
  }
}

void noteMissingGlobal(Sandbox& sandbox, std::string_view name) {
  for (const std::string_view known : unsupportedGlobals) {
    if (name != known) continue;
    if (!mayCatch(sandbox)) return stopAt(sandbox, known);
    sandbox.unsupportedErrors[std::string("global variable '").append(known).append("'")] = known;
  }
}

void makeUnsupportedCatchable(Sandbox& sandbox) {
  RequestState& request = sandbox.call.request;
  if (request.passedLimit != PassedLimit::Unsupported || !mayCatch(sandbox)) return;
  request.passedLimit = PassedLimit::None;
  sandbox.unsupportedErrors[wordsOfError(sandbox.text)] = request.unsupported;
}

// A script may raise a caught error again, return it, or wrap it. Only the words survive all that.
void stopIfUnsupportedLeaves(Sandbox& sandbox) {
  if (!isErrorReply(sandbox.text) || !mayCatch(sandbox)) return;
  for (const auto& [words, name] : sandbox.unsupportedErrors) {
    if (sandbox.text.contains(words)) stopAt(sandbox, name);
  }
  for (const auto& [name, words] : missingFunctions) {
    if (!sandbox.text.contains(words)) continue;
    sandbox.charge(price::scan(sandbox.script.source.size()));
    if (sandbox.script.source.contains(name)) stopAt(sandbox, name);
  }
}

void addRemainingFunctions(lua_State* state, MachineVersion version) {
  static constexpr auto functions = std::to_array<std::pair<const char*, LibraryFunction>>({
      {"cjson", {"new", refuseNewJson}},
      {"string", {"dump", refuseDump}},
      {"redis", {"acl_check_cmd", checkPermission}},
      {"redis", {"breakpoint", ignoreCall}},
      {"redis", {"debug", ignoreCall}},
  });
  for (const auto& [library, spec] : functions) {
    const bool refuses = spec.function == refuseNewJson || spec.function == refuseDump;
    if (refuses && catchesUnsupported(version)) continue;
    lua_getfield(state, -1, library);
    addMeteredFunction(state, spec);
    lua_pop(state, 1);
  }
}

}  // namespace raft::redis::lua
