// What a script can call. Each function is metered, and none tells what differs between members.
#pragma once
#include <array>
#include <cstdint>
#include <limits>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <lua.hpp>

#include "redis/lua/lua.h"
#include "redis/lua/meter.h"

namespace raft::redis::lua {

// One run of a script. It owns all that has a destructor, since a jump would skip that.
struct Sandbox : Meter {
  Sandbox(lua_State* state, Heap& memory, std::uint64_t instructions, const Script& toRun,
          const Call& from)
      : Meter(state, memory, instructions, from.run.limits.scriptBytes),
        script(toRun),
        call(from) {}

  static Sandbox& of(lua_State* state) { return static_cast<Sandbox&>(Meter::of(state)); }

  Script script;
  const Call& call;
  Random random = {};
  Protocol protocol = Protocol::Resp2;  // of redis.call()
  bool hasCompiled = false;
  int errorLine = 0;
  std::vector<std::string_view> words = {};  // of the command in progress
  std::string text = {};                     // its reply, and in the end the script's
};

// A function that scripts get, and how it is metered.
struct Entry {
  static constexpr int all = std::numeric_limits<int>::max();

  const char* name = nullptr;
  lua_CFunction function = nullptr;  // null: the library's own. Else this may call original().
  // It may read all bytes of the strings among these arguments. It only passes the others on.
  int firstRead = 1;
  int lastRead = all;
};

// Replaces the table on top of the stack with one that has just these functions. The entries must
// outlive the state.
void keepOnly(lua_State* state, std::span<const Entry> entries);
// Opens a library, and pushes what keepOnly() leaves of it.
void pushLibrary(lua_State* state, lua_CFunction open, std::span<const Entry> entries);

// Within an Entry's function: runs the library's own on the present stack.
inline int original(lua_State* state) { return lua_tocfunction(state, lua_upvalueindex(3))(state); }

// Sets the globals of a new state.
void openLibraries(lua_State* state);
// Each of these pushes a library.
void pushMathLibrary(lua_State* state);
void pushBitLibrary(lua_State* state);
void pushStringLibrary(lua_State* state);
void pushJsonLibrary(lua_State* state);
void pushRedisLibrary(lua_State* state);

// string.find, match, gmatch and gsub. Lua's own cannot be stopped, and overflow the stack.
int findPattern(lua_State* state);
int matchPattern(lua_State* state);
int matchPatternRepeatedly(lua_State* state);
int replacePattern(lua_State* state);

// Takes one whole reply off `bytes`, and pushes it as Redis converts it.
void pushReply(lua_State* state, std::string_view& bytes);
// Writes the value on top of the stack as Redis converts it, and pops it.
void popAsReply(lua_State* state, Reply& reply);
// Pushes {[name] = text}.
void pushTagged(lua_State* state, const char* name, std::string_view text);
// Pushes table[name] without metamethods, and returns its type. `table` is a negative index.
int pushField(lua_State* state, int table, const char* name);

// A number as Redis writes it: in full if it is whole, else with the fewest digits that give it.
std::string_view numberText(double number, std::array<char, 40>& buffer);

// As tostring(), without __tostring and with no address of this process.
void pushDescription(lua_State* state, int index);

constexpr std::uint64_t atLeastZero(std::int64_t number) {
  return static_cast<std::uint64_t>(std::max<std::int64_t>(number, 0));
}

inline void pushText(lua_State* state, std::string_view text) {
  charge(state, 1 + price::copy(text.size()));
  lua_pushlstring(state, text.empty() ? "" : text.data(), text.size());
}
// The string or number there; else empty.
inline std::string_view textAt(lua_State* state, int index) {
  if (lua_type(state, index) == LUA_TNUMBER) charge(state, price::numberAsText);
  std::size_t size = 0;
  const char* text = lua_tolstring(state, index, &size);
  return {text, size};
}
inline std::string_view checkText(lua_State* state, int index) {
  if (lua_type(state, index) == LUA_TNUMBER) charge(state, price::numberAsText);
  std::size_t size = 0;
  const char* text = luaL_checklstring(state, index, &size);
  return {text, size};
}
inline const layout::Table& checkTable(lua_State* state, int index) {
  luaL_checktype(state, index, LUA_TTABLE);
  return layout::valueAt(state, index).table();
}

}  // namespace raft::redis::lua
