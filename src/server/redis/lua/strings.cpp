// The libraries `string` and `cjson`, as scripts get them.
#include <cmath>
#include <cstring>

#include "redis/lua/library.h"

extern "C" {
#include <lua-cjson.h>
}

namespace raft::redis::lua {
namespace {

// Charges for converting the first argument, which may be a number.
int checkStringAndCall(lua_State* state) {
  checkString(state, 1);
  return callOriginal(state);
}

int substring(lua_State* state) {
  checkStringAndCall(state);
  charge(state, price::copy(stringAt(state, -1).size()));
  return 1;
}

// A number such as 1e308 takes microseconds with %f.
int formatString(lua_State* state) {
  charge(state, price::formatNumber * static_cast<std::uint64_t>(lua_gettop(state) + 1));
  for (int i = 2; i <= lua_gettop(state); ++i) {
    if (!(std::abs(lua_tonumber(state, i)) < 0x1p64)) charge(state, 16 * price::formatNumber);
  }
  callOriginal(state);
  charge(state, price::compare(stringAt(state, -1).size()));
  return 1;
}

// Lua's string.rep() loops even for an empty string, and leaves many times its result as garbage.
int repeatString(lua_State* state) {
  const std::string_view text = checkString(state, 1);
  const auto times = std::clamp<lua_Integer>(luaL_checkinteger(state, 2), 0, maxHeapBytes + 1);
  const std::uint64_t size = text.size() * static_cast<std::uint64_t>(times);
  Meter::of(state).requireMemory(size);
  char* bytes = static_cast<char*>(lua_newuserdata(state, size));
  for (std::uint64_t done = text.copy(bytes, size); done < size; done *= 2) {
    std::memcpy(bytes + done, bytes, std::min(done, size - done));
  }
  pushString(state, {bytes, size});
  return 1;
}

constexpr auto stringFunctions = std::to_array<LibraryFunction>({
    {"byte", checkStringAndCall, 2},
    {"char"},
    {"find", findPattern, 2},
    {"format", formatString},
    {"gfind", matchPatternRepeatedly, 2},
    {"gmatch", matchPatternRepeatedly, 2},
    {"gsub", replacePattern, 2},
    {"len", checkStringAndCall, 2},
    {"lower", checkStringAndCall},
    {"match", matchPattern, 2},
    {"rep", repeatString},
    {"reverse", checkStringAndCall},
    {"sub", substring, 2},
    {"upper", checkStringAndCall},
});

// CJSON writes into memory of its own, and ends the process if that runs out. Tables that share
// their parts can be far larger as JSON. So this walks the value first, and charges for it.
class JsonSize {
 public:
  explicit JsonSize(lua_State* state) : state_(state), meter_(Meter::of(state)) {
    lua_getglobal(state, "cjson");
    lua_getfield(state, -1, "encode_sparse_array");
    lua_call(state, 0, 3);
    sparseRatio_ = lua_tonumber(state, -2);
    sparseSafe_ = lua_tonumber(state, -1);
    lua_pop(state, 4);
  }

  // Adds the size of the value at this negative index.
  void add(int index, int depth) {
    const layout::Value value = layout::valueAt(state_, index);
    meter_.charge(value.type == LUA_TNUMBER ? price::formatNumber
                                            : 3 + price::compare(value.stringSize()));
    addBytes(value.stringSize() + (value.type == LUA_TNUMBER ? 24 : 6));
    if (value.type != LUA_TTABLE) return;
    if (depth > maxJsonDepth) refuseDepth(depth);
    luaL_checkstack(state_, 4, "JSON");
    meter_.charge(3 * price::slots(value.table().slots()));
    double count = 0;
    double last = 0;
    for (lua_pushnil(state_); lua_next(state_, index - 1) != 0; lua_pop(state_, 1)) {
      if (lua_type(state_, -2) == LUA_TNUMBER) last = std::max(last, lua_tonumber(state_, -2));
      // The keys of an array are not written.
      if (++count != last || lua_type(state_, -2) != LUA_TNUMBER) add(-2, depth + 1);
      add(-1, depth + 1);
    }
    // An array that is not too sparse gets a null for each gap.
    if (sparseRatio_ > 0) last = std::min(last, std::max(sparseSafe_, count * sparseRatio_));
    const auto gaps = static_cast<std::uint64_t>(std::clamp<double>(last - count, 0, 0x1p31));
    meter_.charge(gaps);
    addBytes(5 * gaps);
  }

 private:
  // Redis has this limit, too, unless the script has raised it.
  void refuseDepth(int depth) {
    Sandbox& sandbox = Sandbox::of(state_);
    if (undoesAtLimits(sandbox.call.request.version)) {
      luaL_checkstack(state_, 2, "JSON");
      lua_getglobal(state_, "cjson");
      lua_getfield(state_, -1, "encode_max_depth");
      lua_call(state_, 0, 1);
      if (lua_tonumber(state_, -1) >= depth) sandbox.notePassed(PassedLimit::Nesting);
    }
    luaL_error(state_, "Cannot serialise, excessive nesting (%d)", depth);
  }

  // An escaped byte takes up to six, and CJSON keeps the total in an int.
  void addBytes(std::uint64_t bytes) {
    bytes_ += bytes;
    meter_.requireMemory(bytes_ > maxHeapBytes / 8 ? maxHeapBytes + 1 : bytes_);
  }

  lua_State* state_;
  Meter& meter_;
  double sparseRatio_ = 0;
  double sparseSafe_ = 0;
  std::uint64_t bytes_ = 0;
};

int encodeJson(lua_State* state) {
  if (lua_gettop(state) == 1) JsonSize(state).add(-1, 1);
  Meter::of(state).deferStop({});
  return callOriginal(state);
}

int decodeJson(lua_State* state) {
  const std::string_view text = stringAt(state, 1);
  Meter& meter = Meter::of(state);
  meter.charge(8 + text.size());
  meter.deferStop({const_cast<char*>(text.data()), text.size()});
  return callOriginal(state);
}

// A buffer that CJSON kept would lie outside the heap, and outlive the script.
int keepNoJsonBuffer(lua_State* state) {
  lua_settop(state, 0);
  return callOriginal(state);
}

// CJSON prepares a message for each number that is set.
int setJsonOption(lua_State* state) {
  charge(state, price::formatNumber * static_cast<std::uint64_t>(lua_gettop(state)));
  return callOriginal(state);
}

constexpr auto jsonFunctions = std::to_array<LibraryFunction>({
    {"decode", decodeJson, 1, 0},
    {"decode_invalid_numbers"},
    {"decode_max_depth", setJsonOption},
    {"encode", encodeJson, 1, 0},
    {"encode_invalid_numbers"},
    {"encode_keep_buffer", keepNoJsonBuffer},
    {"encode_max_depth", setJsonOption},
    {"encode_number_precision", setJsonOption},
    {"encode_sparse_array", setJsonOption},
});

}  // namespace

void pushStringLibrary(lua_State* state) {
  pushLibrary(state, luaopen_string, stringFunctions);
  lua_pushstring(state, "");
  lua_getmetatable(state, -1);
  lua_pushvalue(state, -3);
  lua_setfield(state, -2, "__index");
  lua_pop(state, 2);
}

void pushJsonLibrary(lua_State* state) {
  lua_pushcfunction(state, luaopen_cjson);
  lua_call(state, 0, 1);
  lua_getfield(state, -1, "encode_keep_buffer");
  lua_pushboolean(state, 0);
  lua_call(state, 1, 0);
  keepMeteredFunctions(state, jsonFunctions);
  lua_pushlightuserdata(state, nullptr);
  lua_setfield(state, -2, "null");
}

}  // namespace raft::redis::lua
