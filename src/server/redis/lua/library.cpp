// The basic functions and the libraries `coroutine` and `table`, as scripts get them.
#include "redis/lua/library.h"

#include <charconv>

#include "redis/lua/unsupported.h"
#include "redis/protocol/version.h"

namespace raft::redis::lua {
namespace {

// The metering wrapper. Its upvalues are the original function's upvalue, the LibraryFunction, and
// the original function.
int callMetered(lua_State* state) {
  const auto& spec =
      *static_cast<const LibraryFunction*>(lua_touserdata(state, lua_upvalueindex(2)));
  const int count = lua_gettop(state);
  std::uint64_t cost = price::libraryCall + atLeastZero(count) / 2;
  for (int i = spec.firstScanned; i <= std::min(spec.lastScanned, count); ++i) {
    const layout::Value value = layout::valueAt(state, i);
    if (value.type == LUA_TSTRING) cost += 4 + price::scan(value.string().size);
  }
  charge(state, cost);
  const int results = spec.function != nullptr ? spec.function(state) : callOriginal(state);
  charge(state, 1 + atLeastZero(results) / 2);
  return results;
}

// Replaces the original function, or nil, on top of the stack with its metering wrapper.
void meterFunction(lua_State* state, const LibraryFunction& spec) {
  if (lua_getupvalue(state, -1, 1) == nullptr) lua_pushnil(state);
  lua_pushlightuserdata(state, const_cast<LibraryFunction*>(&spec));
  lua_pushvalue(state, -3);
  lua_pushcclosure(state, callMetered, 3);
  lua_replace(state, -2);
}

// The basic functions.

// An error is expensive: to name a variable in the message, Lua scans the whole failed function.
void chargeCaughtError(lua_State* state) {
  Sandbox& sandbox = Sandbox::of(state);
  const std::uint64_t bytes = layout::valueAt(state, -1).stringSize();
  sandbox.charge(32 + price::scan(4 * sandbox.script.source.size()) +
                 price::scan(countedErrorBytes(bytes, sandbox.errorSize)));
}

int protectedCall(lua_State* state) {
  luaL_checkany(state, 1);
  const bool hasFailed = lua_pcall(state, lua_gettop(state) - 1, LUA_MULTRET, 0) != 0;
  if (hasFailed) {
    // As in Redis, the caller gets the text of an error reply.
    if (lua_istable(state, 1) && pushField(state, -1, "err") == LUA_TSTRING) lua_replace(state, 1);
    lua_settop(state, 1);
    chargeCaughtError(state);
  }
  luaL_checkstack(state, 1, "too many results");
  lua_pushboolean(state, hasFailed ? 0 : 1);
  lua_insert(state, 1);
  return lua_gettop(state);
}

// The handler runs after the stack is unwound. Lua's xpcall() would run it where the error is
// raised, and within the meter's hook no instruction is counted.
int protectedCallWithHandler(lua_State* state) {
  luaL_checkany(state, 2);
  lua_settop(state, 2);
  lua_insert(state, 1);
  const bool hasFailed = lua_pcall(state, 0, LUA_MULTRET, 0) != 0;
  if (hasFailed) {
    chargeCaughtError(state);
    if (lua_pcall(state, 1, 1, 0) != 0) chargeCaughtError(state);
  } else {
    lua_remove(state, 1);
  }
  luaL_checkstack(state, 1, "too many results");
  lua_pushboolean(state, hasFailed ? 0 : 1);
  lua_insert(state, 1);
  return lua_gettop(state);
}

int resumeCoroutine(lua_State* state) {
  const int results = callOriginal(state);
  if (lua_toboolean(state, -results) == 0) chargeCaughtError(state);
  return results;
}

int raiseError(lua_State* state) {
  const std::uint64_t level = atLeastZero(luaL_optint(state, 2, 1));
  charge(state, price::slots(std::min<std::uint64_t>(level, LUAI_MAXCALLS)));
  return callOriginal(state);
}

int toString(lua_State* state) {
  luaL_checkany(state, 1);
  if (luaL_callmeta(state, 1, "__tostring") == 0) pushAsString(state, 1);
  return 1;
}

// next() also pays for the empty slots that it skips between two keys.
int nextPair(lua_State* state) {
  const layout::Table& table = checkTable(state, 1);
  Meter& meter = Meter::of(state);
  lua_settop(state, 2);
  const auto from = lua_isnil(state, 2) ? 0 : meter.chargeLookup(table, layout::valueAt(state, 2));
  const int results = callOriginal(state);
  const std::uint64_t to = meter.chargeLookup(table, layout::valueAt(state, -results));
  meter.charge(price::slots(to - std::min(from, to)));
  return results;
}

int rawGet(lua_State* state) {
  luaL_checkany(state, 2);
  Meter::of(state).chargeLookup(checkTable(state, 1), layout::valueAt(state, 2));
  return callOriginal(state);
}

int checkWritableAndCall(lua_State* state) {
  const layout::Table& table = checkTable(state, 1);
  raiseIfReadOnly(state, &table, 1);
  Meter::of(state).expectGrowth(table);
  return callOriginal(state);
}

int rawSet(lua_State* state) {
  luaL_checkany(state, 2);
  Meter::of(state).chargeLookup(checkTable(state, 1), layout::valueAt(state, 2));
  return checkWritableAndCall(state);
}

// Returns the length of the table in the first argument, and charges for finding it.
int lengthOfTable(lua_State* state) {
  Meter::of(state).chargeLength(checkTable(state, 1));
  return static_cast<int>(lua_objlen(state, 1));
}

// Lua's unpack() overflows an int when it counts the results.
int unpackTable(lua_State* state) {
  const std::int64_t last = luaL_optint(state, 3, lengthOfTable(state));
  if (last - luaL_optint(state, 2, 1) >= LUAI_MAXCSTACK) {
    return luaL_error(state, "too many results to unpack");
  }
  return callOriginal(state);
}

int raiseMissingGlobal(lua_State* state) {
  const char* name = luaL_checkstring(state, 2);
  noteMissingGlobal(Sandbox::of(state), name);
  return luaL_error(state, "Script attempted to access nonexistent global variable '%s'", name);
}

constexpr LibraryFunction nextFunction = {"next", nextPair, 1, 0};
constexpr auto basicFunctions = std::to_array<LibraryFunction>({
    {"assert", nullptr, 1, 0},
    {"error", raiseError},
    {"getmetatable", nullptr, 1, 0},
    {"ipairs"},
    nextFunction,
    {"pairs"},
    {"pcall", protectedCall, 1, 0},
    {"rawequal", nullptr, 1, 0},
    {"rawget", rawGet, 1, 0},
    {"rawset", rawSet, 1, 0},
    {"select", nullptr, 1, 1},
    {"setmetatable", checkWritableAndCall},
    {"tonumber"},
    {"tostring", toString, 1, 0},
    {"type", nullptr, 1, 0},
    {"unpack", unpackTable},
    {"xpcall", protectedCallWithHandler, 1, 0},
});

constexpr auto coroutineFunctions = std::to_array<LibraryFunction>({
    {"create"},
    {"resume", resumeCoroutine, 1, 0},
    {"running"},
    {"status"},
    {"wrap"},
    {"yield", nullptr, 1, 0},
});

// The library `table`.

int joinTable(lua_State* state) {
  const std::int64_t last = luaL_optint(state, 4, lengthOfTable(state));
  const std::uint64_t separator = stringAt(state, 2).size();
  for (std::int64_t i = luaL_optint(state, 3, 1); i <= last; ++i) {
    lua_rawgeti(state, 1, static_cast<int>(i));
    const layout::Value value = layout::valueAt(state, -1);
    lua_pop(state, 1);
    if (value.type != LUA_TSTRING && value.type != LUA_TNUMBER) break;
    charge(state, (value.type == LUA_TNUMBER ? price::formatNumber : 2) +
                      price::scan(value.stringSize() + separator));
  }
  return callOriginal(state);
}

int insertIntoTable(lua_State* state) {
  const std::int64_t length = lengthOfTable(state);
  if (lua_gettop(state) == 3) {
    const std::int64_t position = luaL_checkint(state, 2);
    // At a position below 1, each moved element creates a new key.
    charge(state, atLeastZero(length - position) + 8 * atLeastZero(-position));
  }
  return checkWritableAndCall(state);
}

int removeFromTable(lua_State* state) {
  const int length = lengthOfTable(state);
  const int position = luaL_optint(state, 2, length);
  if (position >= 1) charge(state, atLeastZero(std::int64_t{length} - position));
  return checkWritableAndCall(state);
}

int isLess(lua_State* state) {
  charge(state,
         price::libraryCall + price::compare(std::min(layout::valueAt(state, 1).stringSize(),
                                                      layout::valueAt(state, 2).stringSize())));
  lua_pushboolean(state, lua_lessthan(state, 1, 2));
  return 1;
}

// Always sorts with a comparison function, so that each comparison is metered.
int sortTable(lua_State* state) {
  lengthOfTable(state);
  if (lua_isnoneornil(state, 2)) {
    lua_settop(state, 1);
    lua_pushcfunction(state, isLess);
  }
  return checkWritableAndCall(state);
}

int chargeSlotsAndCall(lua_State* state) {
  charge(state, checkTable(state, 1).slots());
  return callOriginal(state);
}

int chargeLengthAndCall(lua_State* state) {
  lengthOfTable(state);
  return callOriginal(state);
}

constexpr auto tableFunctions = std::to_array<LibraryFunction>({
    {"concat", joinTable},
    {"foreach", chargeSlotsAndCall},
    {"foreachi", chargeLengthAndCall},
    {"getn", chargeLengthAndCall},
    {"insert", insertIntoTable},
    {"maxn", chargeSlotsAndCall},
    {"remove", removeFromTable},
    {"sort", sortTable},
});

// pairs() and ipairs() return their upvalue. The globals are on top of the stack.
void meterIterator(lua_State* state, const char* name, const LibraryFunction& spec) {
  lua_getfield(state, -1, name);
  lua_getupvalue(state, -1, 1);
  meterFunction(state, spec);
  lua_setupvalue(state, -2, 1);
  lua_pop(state, 1);
}

// A real clock would differ between members. A step of work takes about a nanosecond.
int secondsOfWork(lua_State* state) {
  lua_pushnumber(state, static_cast<double>(Meter::of(state).spent() * workPerInstruction) / 1e9);
  return 1;
}

void addFeaturesOfRedis74(lua_State* state) {
  static constexpr LibraryFunction clockFunction = {"clock", secondsOfWork};
  lua_newtable(state);
  addMeteredFunction(state, clockFunction);
  lua_setfield(state, -2, "os");
  lua_getfield(state, -1, "redis");
  lua_pushlstring(state, redisVersion74.data(), redisVersion74.size());
  lua_setfield(state, -2, "REDIS_VERSION");
  lua_pushinteger(state, redisVersionNumber74);
  lua_setfield(state, -2, "REDIS_VERSION_NUM");
  lua_pop(state, 1);
}

}  // namespace

void keepMeteredFunctions(lua_State* state, std::span<const LibraryFunction> specs) {
  lua_createtable(state, 0, static_cast<int>(specs.size()));
  for (const LibraryFunction& spec : specs) {
    lua_getfield(state, -2, spec.name);
    meterFunction(state, spec);
    lua_setfield(state, -2, spec.name);
  }
  lua_replace(state, -2);
}

void addMeteredFunction(lua_State* state, const LibraryFunction& spec) {
  lua_pushnil(state);
  meterFunction(state, spec);
  lua_setfield(state, -2, spec.name);
}

void pushLibrary(lua_State* state, lua_CFunction open, std::span<const LibraryFunction> specs) {
  lua_pushcfunction(state, open);
  lua_call(state, 0, 1);
  keepMeteredFunctions(state, specs);
}

void pushAsString(lua_State* state, int index) {
  const int type = lua_type(state, index);
  if (type == LUA_TSTRING || type == LUA_TNUMBER) {
    lua_pushvalue(state, index);
    stringAt(state, -1);
  } else if (type == LUA_TNIL) {
    lua_pushstring(state, "nil");
  } else if (type == LUA_TBOOLEAN) {
    lua_pushstring(state, lua_toboolean(state, index) != 0 ? "true" : "false");
  } else if (type == LUA_TLIGHTUSERDATA) {
    lua_pushstring(state, "userdata: (nil)");  // cjson.null is the only one
  } else {
    charge(state, price::formatNumber);
    std::array<char, 20> digits = {};
    const std::uint64_t offset = Meter::of(state).heap().offsetOf(lua_topointer(state, index));
    std::to_chars(digits.data(), &digits.back(), offset, 16);
    lua_pushfstring(state, "%s: 0x%s", lua_typename(state, type), digits.data());
  }
}

void openLibraries(lua_State* state, MachineVersion version) {
  static constexpr LibraryFunction nextIndexFunction = {"ipairs"};
  pushLibrary(state, luaopen_base, basicFunctions);
  meterIterator(state, "pairs", nextFunction);
  meterIterator(state, "ipairs", nextIndexFunction);
  lua_getglobal(state, "coroutine");
  keepMeteredFunctions(state, coroutineFunctions);
  lua_setfield(state, -2, "coroutine");
  pushLibrary(state, luaopen_table, tableFunctions);
  lua_setfield(state, -2, "table");
  pushBitLibrary(state);
  lua_setfield(state, -2, "bit");
  pushMathLibrary(state);
  lua_setfield(state, -2, "math");
  pushStringLibrary(state);
  lua_setfield(state, -2, "string");
  pushJsonLibrary(state);
  lua_setfield(state, -2, "cjson");
  pushRedisLibrary(state);
  lua_setfield(state, -2, "redis");
  if (version.value >= 2) {
    pushMessagePackLibrary(state);
    lua_setfield(state, -2, "cmsgpack");
    pushStructLibrary(state);
    lua_setfield(state, -2, "struct");
  }
  if (undoesUnsupported(version)) addRemainingFunctions(state, version);
  if (followsRedis74(version)) addFeaturesOfRedis74(state);
  lua_pushstring(state, LUA_VERSION);
  lua_setfield(state, -2, "_VERSION");
  lua_pushvalue(state, -1);
  lua_setfield(state, -2, "_G");

  static constexpr auto metaFunctions =
      std::to_array<LibraryFunction>({{"__index", raiseMissingGlobal}});
  lua_newtable(state);
  keepMeteredFunctions(state, metaFunctions);
  lua_setmetatable(state, -2);
  lua_replace(state, LUA_GLOBALSINDEX);
}

}  // namespace raft::redis::lua
