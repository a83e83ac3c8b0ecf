// The libraries that scripts can call. Every function is metered and deterministic.
#pragma once
#include <array>
#include <cmath>
#include <cstdint>
#include <limits>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <lua.hpp>

#include "redis/lua/lua.h"
#include "redis/lua/meter.h"

namespace raft::redis::lua {

// The state of one run of a script. It owns every object that has a destructor, since Lua's errors
// and the meter use longjmp, which would skip the destructors of local variables.
struct Sandbox : Meter {
  Sandbox(lua_State* state, Heap& memory, std::uint64_t instructions, const Script& toRun,
          const Call& from)
      : Meter(state, memory, instructions, from.request.limits.scriptBytes,
              pricesCacheMisses(from.request.version)),
        script(toRun),
        call(from),
        errorSize(errorSizeIn(from.request.version)) {}

  static Sandbox& of(lua_State* state) { return static_cast<Sandbox&>(Meter::of(state)); }

  // From version 3 on, these two end the script, so that no pcall hides what was left out.
  void stopIfLimitIsPassed() {
    if (call.request.passedLimit != PassedLimit::None) stopForCommand();
  }
  void notePassed(PassedLimit limit) {
    call.request.notePassed(limit);
    stopIfLimitIsPassed();
  }

  Script script;
  const Call& call;
  ErrorSize errorSize;
  Random random = {};
  Protocol protocol = Protocol::Resp2;  // for replies of redis.call()
  bool hasCompiled = false;
  int errorLine = 0;
  std::vector<std::string_view> words = {};  // the command in progress
  std::string text = {};                     // that command's reply, and in the end the script's
  std::uint64_t countedBytes = 0;            // the size of the script's reply
  // The errors that calls of unsupported.h have given, each with the name of its last call.
  std::map<std::string, std::string> unsupportedErrors = {};
  std::string refusedName = {};
};

// A function that scripts may call, and how it is metered.
struct LibraryFunction {
  static constexpr int all = std::numeric_limits<int>::max();

  const char* name = nullptr;
  // A replacement or a wrapper, which may use callOriginal(). Null keeps the library's function.
  lua_CFunction function = nullptr;
  // The range of arguments whose strings the function may scan. They are charged by their length.
  int firstScanned = 1;
  int lastScanned = all;
};

// Replaces the table on top of the stack with one that has just these functions. The entries must
// outlive the state.
void keepMeteredFunctions(lua_State* state, std::span<const LibraryFunction> specs);
// Adds a function to the table on top of the stack. The entry must outlive the state.
void addMeteredFunction(lua_State* state, const LibraryFunction& spec);
// Opens a library, and pushes what keepMeteredFunctions() leaves of it.
void pushLibrary(lua_State* state, lua_CFunction open, std::span<const LibraryFunction> specs);

// For use in a wrapper: runs the library's original function on the current stack.
inline int callOriginal(lua_State* state) {
  return lua_tocfunction(state, lua_upvalueindex(3))(state);
}

// Sets the globals of a new state to those of this version of the store.
void openLibraries(lua_State* state, MachineVersion version);
// Each of these pushes a library.
void pushMathLibrary(lua_State* state);
void pushBitLibrary(lua_State* state);
void pushStringLibrary(lua_State* state);
void pushJsonLibrary(lua_State* state);
void pushRedisLibrary(lua_State* state);
// redis.acl_check_cmd() for a named user.
int checkCommandOfUser(lua_State* state);
void pushMessagePackLibrary(lua_State* state);
void pushStructLibrary(lua_State* state);

// string.find, match, gmatch and gsub. Lua's versions cannot be stopped, and overflow the stack.
int findPattern(lua_State* state);
int matchPattern(lua_State* state);
int matchPatternRepeatedly(lua_State* state);
int replacePattern(lua_State* state);

// Consumes one whole reply from `bytes`, and pushes it as Redis converts it.
void pushReply(lua_State* state, std::string_view& bytes);
// Writes the value on top of the stack as Redis converts it, and pops it.
void popAsReply(lua_State* state, Reply& reply);
// Pushes {[name] = text}.
void pushTagged(lua_State* state, const char* name, std::string_view text);
// Pushes {err = text} for an error in the store's own words.
void pushError(lua_State* state, std::string_view text);
// Pushes table[name] without metamethods, and returns its type. `table` is a negative index.
int pushField(lua_State* state, int table, const char* name);

// Pushes what tostring() would, but ignores __tostring, and prints heap offsets for addresses.
void pushAsString(lua_State* state, int index);

constexpr std::uint64_t atLeastZero(std::int64_t number) {
  return static_cast<std::uint64_t>(std::max<std::int64_t>(number, 0));
}

// Drops the fraction. A number out of range becomes the lowest integer, as in Redis on x86.
inline std::int64_t truncated(double number) {
  return std::abs(number) < 0x1p63 ? static_cast<std::int64_t>(number)
                                   : std::numeric_limits<std::int64_t>::min();
}

inline void pushString(lua_State* state, std::string_view text) {
  charge(state, 1 + price::copy(text.size()));
  lua_pushlstring(state, text.empty() ? "" : text.data(), text.size());
}
// Returns the string or number at this index as a string. It is empty for other types.
inline std::string_view stringAt(lua_State* state, int index) {
  if (lua_type(state, index) == LUA_TNUMBER) charge(state, price::formatNumber);
  std::size_t size = 0;
  const char* text = lua_tolstring(state, index, &size);
  return {text, size};
}
inline std::string_view checkString(lua_State* state, int index) {
  if (lua_type(state, index) == LUA_TNUMBER) charge(state, price::formatNumber);
  std::size_t size = 0;
  const char* text = luaL_checklstring(state, index, &size);
  return {text, size};
}
inline const layout::Table& checkTable(lua_State* state, int index) {
  luaL_checktype(state, index, LUA_TTABLE);
  return layout::valueAt(state, index).table();
}

}  // namespace raft::redis::lua
