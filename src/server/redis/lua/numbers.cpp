// The libraries `math` and `bit`, as scripts get them.
#include <cmath>
#include <numbers>

#include "redis/lua/library.h"

extern "C" {
#include <lua-bitop.h>
}

namespace raft::redis::lua {
namespace {

int randomNumber(lua_State* state) {
  Random& random = Sandbox::of(state).random;
  const int count = lua_gettop(state);
  if (count > 2) return luaL_error(state, "wrong number of arguments");
  if (count == 0) {
    lua_pushnumber(state, std::ldexp(static_cast<double>(random.next() >> 11), -53));
    return 1;
  }
  const std::int64_t low = count == 2 ? luaL_checkint(state, 1) : 1;
  const std::int64_t high = luaL_checkint(state, count);
  luaL_argcheck(state, low <= high, count, "interval is empty");
  const auto drawn = static_cast<std::int64_t>(random.below(atLeastZero(high - low) + 1));
  lua_pushinteger(state, low + drawn);
  return 1;
}

int seedRandom(lua_State* state) {
  Sandbox::of(state).random = {.seed = static_cast<std::uint64_t>(luaL_checkint(state, 1))};
  return 0;
}

// fmod() takes a step for each bit of the quotient.
int floatRemainder(lua_State* state) {
  int dividend = 0;
  int divisor = 0;
  std::frexp(luaL_checknumber(state, 1), &dividend);
  std::frexp(luaL_checknumber(state, 2), &divisor);
  charge(state, atLeastZero(dividend - divisor) / 2);
  return callOriginal(state);
}

constexpr auto mathFunctions = std::to_array<LibraryFunction>({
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
    {"fmod", floatRemainder},
    {"frexp"},
    {"ldexp"},
    {"log"},
    {"log10"},
    {"max"},
    {"min"},
    {"mod", floatRemainder},
    {"modf"},
    {"pow"},
    {"rad"},
    {"random", randomNumber},
    {"randomseed", seedRandom},
    {"sin"},
    {"sinh"},
    {"sqrt"},
    {"tan"},
    {"tanh"},
});

// The original function writes outside its buffer if the number of digits is -2^31.
int toHex(lua_State* state) {
  if (lua_gettop(state) >= 2) {
    lua_getglobal(state, "bit");
    lua_getfield(state, -1, "tobit");
    lua_pushnumber(state, luaL_checknumber(state, 2));
    lua_call(state, 1, 1);
    lua_pushnumber(state, std::max<double>(lua_tonumber(state, -1), -8));
    lua_replace(state, 2);
  }
  return callOriginal(state);
}

constexpr auto bitFunctions = std::to_array<LibraryFunction>({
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
  pushLibrary(state, luaopen_math, mathFunctions);
  lua_pushnumber(state, std::numbers::pi);
  lua_setfield(state, -2, "pi");
  lua_pushnumber(state, HUGE_VAL);
  lua_setfield(state, -2, "huge");
}

void pushBitLibrary(lua_State* state) { pushLibrary(state, luaopen_bit, bitFunctions); }

}  // namespace raft::redis::lua
