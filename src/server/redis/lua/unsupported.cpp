#include "redis/lua/unsupported.h"

#include "redis/commands/absent.h"

namespace raft::redis::lua {
namespace {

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

// Returns the name of a refused call, or an empty one if the refusal is the script's own fault.
std::string unsupportedNameOf(Args words, MachineVersion version) {
  const CommandSpec* row = findCommand(words[0], version);
  if (row != nullptr && row->hasTrait(trait::inScriptsAtRedis)) return std::string(row->name);
  if (version < firstVersionWithAnyName) {
    const AbsentCommand* absent = findAbsentCommand(words);
    std::string name(absent != nullptr && absent->undoesScriptsSince <= version ? absent->name
                                                                                : "");
    std::ranges::replace(name, '|', ' ');
    return name;
  }
  const ResolvedCommand command = resolve(words, version);
  if (command) return {};
  const auto shown = [](std::string_view word) {
    return word.empty() ? " " : lowerCase(word.substr(0, maxCommandNameBytes));
  };
  switch (command.error().code) {
    case RejectionCode::UnknownCommand: return shown(words[0]);
    case RejectionCode::UnknownSubcommand: return shown(words[0]) + " " + shown(words[1]);
    default: return {};
  }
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

void noteRefusedCommand(Sandbox& sandbox, std::string_view error) {
  std::string& name = sandbox.refusedName;  // stopAt() runs no destructors
  name = unsupportedNameOf(sandbox.words, sandbox.call.request.version);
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
    if (!sandbox.text.contains(words)) continue;
    RequestState& request = sandbox.call.request;
    if (request.version >= firstVersionWithAnyName && words.starts_with("Unknown Redis command"))
      request.notePassed(PassedLimit::UnknownCommand);
    stopAt(sandbox, name);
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
