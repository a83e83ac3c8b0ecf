// The library `cmsgpack`: MessagePack as Redis has it, without binaries and extensions.
#include <bit>
#include <cmath>

#include "redis/lua/binary.h"

namespace raft::redis::lua::msgpack {
namespace {

// The first byte of a value. The Fix types hold a small size in their low bits. A type that ends in
// a number of bits is followed by those of twice, four times and eight times the width.
enum Tag : std::uint8_t {
  FixMap = 0x80,
  FixArray = 0x90,
  FixString = 0xa0,
  Nil = 0xc0,
  False = 0xc2,
  True = 0xc3,
  Float32 = 0xca,
  Unsigned8 = 0xcc,
  Signed8 = 0xd0,
  String8 = 0xd9,
  Array16 = 0xdc,
  Map16 = 0xde,
  NegativeFixInteger = 0xe0,
};

class Packer {
 public:
  explicit Packer(lua_State* state) : state_(state), output_(state) {}

  // Writes the value on top of the stack, and pops it.
  void pop(int depth) {
    charge(state_, 3);
    const int type = lua_type(state_, -1);
    if (type == LUA_TSTRING) {
      const std::string_view text = stringAt(state_, -1);
      text.size() < 32 ? writeTag(FixString + text.size()) : writeSized(String8, 1, text.size());
      output_.append(text);
    } else if (type == LUA_TNUMBER) {
      writeNumber(lua_tonumber(state_, -1));
    } else if (type == LUA_TBOOLEAN) {
      writeTag(lua_toboolean(state_, -1) != 0 ? True : False);
    } else if (type == LUA_TTABLE && depth < maxPackDepth) {
      writeTable(depth + 1);
    } else {
      writeTag(Nil);
    }
    lua_pop(state_, 1);
  }

  void pushResult() { output_.push(); }

 private:
  void writeTag(std::uint64_t tag) { output_.appendInteger(tag, 1, std::endian::big); }
  void writeTagged(std::uint64_t tag, std::uint64_t bits, std::size_t width) {
    writeTag(tag);
    output_.appendInteger(bits, width, std::endian::big);
  }

  // Takes the narrowest type that holds the number. `tag` is the one of `width` bytes.
  void writeSized(std::uint64_t tag, std::size_t width, std::uint64_t number) {
    for (; width < 8 && number >> (8 * width) != 0; width *= 2) ++tag;
    writeTagged(tag, number, width);
  }

  void writeInteger(std::int64_t number) {
    const auto bits = static_cast<std::uint64_t>(number);
    if (number >= -32 && number < 128) return writeTag(bits);
    if (number > 0) return writeSized(Unsigned8, 1, bits);
    std::uint64_t tag = Signed8;
    std::size_t width = 1;
    for (; signExtended(bits, width) != number; width *= 2) ++tag;
    writeTagged(tag, bits, width);
  }

  void writeNumber(double number) {
    if (static_cast<double>(truncated(number)) == number) return writeInteger(truncated(number));
    const bool isFloat32 = static_cast<double>(static_cast<float>(number)) == number;
    const std::size_t width = isFloat32 ? 4 : 8;
    writeTagged(isFloat32 ? Float32 : Float32 + 1, bitsOfFloat(number, width), width);
  }

  // A table is an array if its keys are exactly 1 to n.
  void writeTable(int depth) {
    luaL_checkstack(state_, 4, "MessagePack");
    charge(state_, 2 * layout::valueAt(state_, -1).table().slots());
    int count = 0;
    double last = 0;
    for (lua_pushnil(state_); lua_next(state_, -2) != 0; lua_pop(state_, 1)) {
      const double key = lua_type(state_, -2) == LUA_TNUMBER ? lua_tonumber(state_, -2) : 0;
      last = std::max(last, key >= 1 && key == std::floor(key) ? key : HUGE_VAL);
      ++count;
    }
    const bool isArray = last == count;
    const std::uint64_t size = atLeastZero(count);
    size < 16 ? writeTag((isArray ? FixArray : FixMap) + size)
              : writeSized(isArray ? Array16 : Map16, 2, size);
    if (isArray) {
      for (int i = 1; i <= count; ++i) {
        lua_rawgeti(state_, -1, i);
        pop(depth);
      }
      return;
    }
    for (lua_pushnil(state_); lua_next(state_, -2) != 0;) {
      lua_pushvalue(state_, -2);
      pop(depth);
      pop(depth);
    }
  }

  lua_State* state_;
  Output output_;
};

class Unpacker {
 public:
  Unpacker(lua_State* state, std::string_view bytes) : state_(state), rest_(bytes) {}

  std::size_t remaining() const { return rest_.size(); }

  // Consumes one value, and pushes it.
  void push(int depth) {
    charge(state_, 2);
    luaL_checkstack(state_, 1,
                    "too many return values at once; use unpack_one or unpack_limit instead.");
    const std::uint64_t tag = takeInteger(1);
    const auto isAmong = [&](Tag first, std::uint64_t count) { return tag - first < count; };
    // The number behind the tag, if `first` is the type of `width` bytes.
    const auto number = [&](Tag first, std::size_t width) {
      return takeInteger(width << (tag - first));
    };
    if (tag < FixMap || tag >= NegativeFixInteger) return pushInteger(tag, 1);
    if (isAmong(FixMap, 16)) return pushTable(FixMap, tag - FixMap, depth + 1);
    if (isAmong(FixArray, 16)) return pushTable(FixArray, tag - FixArray, depth + 1);
    if (isAmong(FixString, 32)) return pushString(state_, take(tag - FixString));
    if (isAmong(Map16, 2)) return pushTable(FixMap, number(Map16, 2), depth + 1);
    if (isAmong(Array16, 2)) return pushTable(FixArray, number(Array16, 2), depth + 1);
    if (isAmong(String8, 3)) return pushString(state_, take(number(String8, 1)));
    // As in Redis, a number from 2^63 on becomes negative.
    if (isAmong(Unsigned8, 4)) return pushInteger(number(Unsigned8, 1), 8);
    if (isAmong(Signed8, 4)) return pushInteger(number(Signed8, 1), 1U << (tag - Signed8));
    if (isAmong(Float32, 2)) {
      return lua_pushnumber(state_, floatOfBits(number(Float32, 4), tag == Float32 ? 4 : 8));
    }
    if (isAmong(False, 2)) return lua_pushboolean(state_, tag == True ? 1 : 0);
    if (tag != Nil) luaL_error(state_, "Bad data format in input.");
    lua_pushnil(state_);
  }

 private:
  std::string_view take(std::uint64_t size) {
    if (size > rest_.size()) luaL_error(state_, "Missing bytes in input.");
    const std::string_view taken = rest_.substr(0, size);
    rest_.remove_prefix(size);
    return taken;
  }
  std::uint64_t takeInteger(std::size_t width) { return integerOf(take(width), std::endian::big); }

  void pushInteger(std::uint64_t bits, std::size_t width) {
    lua_pushnumber(state_, static_cast<double>(signExtended(bits, width)));
  }

  // The table grows key by key. So a false size allocates nothing, and `#` of an array with nils
  // is that of Redis.
  void pushTable(Tag kind, std::uint64_t size, int depth) {
    if (depth > maxUnpackDepth) {
      Sandbox::of(state_).notePassed(PassedLimit::Nesting);
      luaL_error(state_, "The input nests more than %d tables: flatten it.", maxUnpackDepth);
    }
    lua_newtable(state_);
    luaL_checkstack(state_, 1, "MessagePack");
    for (std::uint64_t i = 1; i <= size; ++i) {
      kind == FixMap ? push(depth) : lua_pushnumber(state_, static_cast<double>(i));
      push(depth);
      Meter::of(state_).setField(state_);
    }
  }

  lua_State* state_;
  std::string_view rest_;
};

int pack(lua_State* state) {
  const int count = lua_gettop(state);
  luaL_argcheck(state, count > 0, 0, "MessagePack pack needs input.");
  Packer packer(state);
  for (int i = 1; i <= count; ++i) {
    lua_pushvalue(state, i);
    packer.pop(0);
  }
  packer.pushResult();
  return 1;
}

// Returns the offset behind the values, or -1 at the end, and then up to `limit` values. If both
// numbers are 0, it returns all values and no offset.
int unpackFrom(lua_State* state, std::int64_t limit, std::int64_t offset) {
  const std::string_view bytes = checkString(state, 1);
  lua_settop(state, 1);
  const auto size = static_cast<int>(bytes.size());
  if (offset < 0 || limit < 0) {
    // Redis names the size as the limit, too.
    return luaL_error(state, "Invalid request to unpack with offset of %d and limit of %d.",
                      static_cast<int>(offset), size);
  }
  if (offset > size) {
    return luaL_error(state, "Start offset %d greater than input length %d.",
                      static_cast<int>(offset), size);
  }
  const bool takesAll = limit == 0 && offset == 0;
  if (!takesAll) lua_pushnil(state);  // the place of the offset
  Unpacker unpacker(state, bytes.substr(atLeastZero(offset)));
  for (std::int64_t i = 0; unpacker.remaining() > 0 && (takesAll || i < limit); ++i) {
    unpacker.push(0);
  }
  if (!takesAll) {
    luaL_checkstack(state, 1, "MessagePack");
    const auto remaining = static_cast<int>(unpacker.remaining());
    lua_pushinteger(state, remaining == 0 ? -1 : size - remaining);
    lua_replace(state, 2);
  }
  return lua_gettop(state) - 1;
}

int unpackAll(lua_State* state) { return unpackFrom(state, 0, 0); }

int unpackOne(lua_State* state) {
  return unpackFrom(state, 1, truncated(luaL_optnumber(state, 2, 0)));
}

int unpackLimit(lua_State* state) {
  const std::int64_t limit = truncated(luaL_checknumber(state, 2));
  return unpackFrom(state, limit, truncated(luaL_optnumber(state, 3, 0)));
}

constexpr auto functions = std::to_array<LibraryFunction>({
    {"pack", pack, 1, 0},
    {"unpack", unpackAll, 1, 0},
    {"unpack_limit", unpackLimit, 2},
    {"unpack_one", unpackOne, 2},
});

}  // namespace
}  // namespace raft::redis::lua::msgpack

void raft::redis::lua::pushMessagePackLibrary(lua_State* state) {
  lua_newtable(state);
  keepMeteredFunctions(state, msgpack::functions);
}
