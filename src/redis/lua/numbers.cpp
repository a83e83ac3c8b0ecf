// The libraries `math` and `bit`, as scripts get them.
#include <cmath>
#include <numbers>

#include "redis/lua/library.h"

extern "C" {
#include <lua-bitop.h>
}

namespace raft::redis::lua {
namespace {

int drawRandom(lua_State* state) {
  Random& random = Sandbox::of(state).random;
  const int count = lua_gettop(state);
  if (count > 2) return luaL_error(state, "wrong number of arguments");
  if (count == 0) {
    lua_pushnumber(state, std::ldexp(static_cast<double>(random.next() >> 11), -53));
    return 1;
  }
  const std::int64_t least = count == 2 ? luaL_checkint(state, 1) : 1;
  const std::int64_t most = luaL_checkint(state, count);
  luaL_argcheck(state, least <= most, count, "interval is empty");
  const auto drawn = static_cast<std::int64_t>(random.below(atLeastZero(most - least) + 1));
  lua_pushinteger(state, least + drawn);
  return 1;
}

int seedRandom(lua_State* state) {
  Sandbox::of(state).random = {.seed = static_cast<std::uint64_t>(luaL_checkint(state, 1))};
  return 0;
}

// fmod() takes a step for each bit of the quotient.
int takeRemainder(lua_State* state) {
  int dividend = 0;
  int divisor = 0;
  std::frexp(luaL_checknumber(state, 1), &dividend);
  std::frexp(luaL_checknumber(state, 2), &divisor);
  charge(state, atLeastZero(dividend - divisor) / 2);
  return original(state);
}

constexpr auto mathEntries = std::to_array<Entry>({
    {"abs"},
    {"acos"},
    {"asin"},
    {"atan"},
    {"atan2"},
    {"ceil"},
    {"cos"},
    {"cosh"},
    {"deg"},
    {"exp"},
    {"floor"},
    {"fmod", takeRemainder},
    {"frexp"},
    {"ldexp"},
    {"log"},
    {"log10"},
    {"max"},
    {"min"},
    {"mod", takeRemainder},
    {"modf"},
    {"pow"},
    {"rad"},
    {"random", drawRandom},
    {"randomseed", seedRandom},
    {"sin"},
    {"sinh"},
    {"sqrt"},
    {"tan"},
    {"tanh"},
});

// The library's own writes outside its buffer if the number of digits is -2^31.
int toHex(lua_State* state) {
  if (lua_gettop(state) >= 2) {
    lua_getglobal(state, "bit");
    lua_getfield(state, -1, "tobit");
    lua_pushnumber(state, luaL_checknumber(state, 2));
    lua_call(state, 1, 1);
    lua_pushnumber(state, std::max<double>(lua_tonumber(state, -1), -8));
    lua_replace(state, 2);
  }
  return original(state);
}

constexpr auto bitEntries = std::to_array<Entry>({
    {"arshift"},
    {"band"},
    {"bnot"},
    {"bor"},
    {"bswap"},
    {"bxor"},
    {"lshift"},
    {"rol"},
    {"ror"},
    {"rshift"},
    {"tobit"},
    {"tohex", toHex},
});

}  // namespace

void pushMathLibrary(lua_State* state) {
  pushLibrary(state, luaopen_math, mathEntries);
  lua_pushnumber(state, std::numbers::pi);
  lua_setfield(state, -2, "pi");
  lua_pushnumber(state, HUGE_VAL);
  lua_setfield(state, -2, "huge");
}

void pushBitLibrary(lua_State* state) { pushLibrary(state, luaopen_bit, bitEntries); }

}  // namespace raft::redis::lua
