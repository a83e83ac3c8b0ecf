// The library `struct`, as Redis has it on x86-64.
#include <bit>
#include <cctype>
#include <charconv>

#include "redis/lua/binary.h"

namespace raft::redis::lua::structs {
namespace {

constexpr std::string_view integerOptions = "bBhHlLTiI";

// A letter of a format, with its size and the bytes that align it.
struct Field {
  char option = 0;
  std::uint64_t size = 0;
  std::uint64_t padding = 0;

  bool isInteger() const { return integerOptions.contains(option); }
  bool isFloat() const { return option == 'f' || option == 'd'; }
};

// Reads the format in the first argument. It ends at a zero byte.
class Format {
 public:
  explicit Format(lua_State* state) : state_(state), rest_(checkString(state, 1)) {}

  bool isAtEnd() const { return rest_.empty() || rest_[0] == '\0'; }
  std::endian order() const { return order_; }

  // Consumes the field that follows so many bytes of data.
  Field next(std::uint64_t position) {
    charge(state_, 3);
    Field field = {.option = rest_[0]};
    rest_.remove_prefix(1);
    field.size = takeSize(field.option);
    if (field.size > 0 && field.option != 'c') {
      const std::uint64_t unit = std::min(field.size, alignment_);
      field.padding = (unit - (position & (unit - 1))) & (unit - 1);
    }
    return field;
  }

  // Obeys an option that stands for no data, or raises an error.
  void applySetting(char option) {
    if (option == '<' || option == '>') {
      order_ = option == '<' ? std::endian::little : std::endian::big;
    } else if (option == '!') {
      alignment_ = takeNumber(8);
      if (!std::has_single_bit(alignment_)) {
        luaL_error(state_, "alignment %d is not a power of 2", static_cast<int>(alignment_));
      }
    } else if (option != ' ') {
      luaL_argerror(state_, 1, lua_pushfstring(state_, "invalid format option '%c'", option));
    }
  }

 private:
  std::uint64_t takeNumber(std::uint64_t otherwise) {
    if (rest_.empty() || rest_[0] < '0' || rest_[0] > '9') return otherwise;
    std::int32_t number = 0;
    const auto [end, error] = std::from_chars(rest_.begin(), rest_.end(), number);
    const auto digits = static_cast<std::uint64_t>(end - rest_.begin());
    charge(state_, price::compare(digits));
    if (error != std::errc()) luaL_error(state_, "integral size overflow");
    rest_.remove_prefix(digits);
    return atLeastZero(number);
  }

  std::uint64_t takeSize(char option) {
    const auto isOneOf = [&](std::string_view options) { return options.contains(option); };
    if (isOneOf("bBx")) return 1;
    if (isOneOf("hH")) return 2;
    if (isOneOf("f")) return 4;
    if (isOneOf("lLTd")) return 8;
    if (isOneOf("c")) return takeNumber(1);
    if (!isOneOf("iI")) return 0;
    const std::uint64_t size = takeNumber(4);
    if (size > maxStructIntegerBytes) {
      luaL_error(state_, "integral size %d is larger than limit of %d", static_cast<int>(size),
                 static_cast<int>(maxStructIntegerBytes));
    }
    return size;
  }

  lua_State* state_;
  std::string_view rest_;
  std::endian order_ = std::endian::little;
  std::uint64_t alignment_ = 1;
};

// A negative number becomes its two's complement, and one from 2^64 on becomes 0.
std::uint64_t bitsOfInteger(double number) {
  if (number >= 0x1p63) return number < 0x1p64 ? static_cast<std::uint64_t>(number) : 0;
  return static_cast<std::uint64_t>(truncated(number));
}

int pack(lua_State* state) {
  Format format(state);
  Output output(state);
  lua_pushnil(state);  // an error calls a missing argument nil, as in Redis
  for (int argument = 2; !format.isAtEnd();) {
    const Field field = format.next(output.size());
    output.appendInteger(0, field.padding, format.order());
    if (field.isInteger() || field.isFloat()) {
      const double number = luaL_checknumber(state, argument++);
      const auto bits = field.isFloat() ? bitsOfFloat(number, field.size) : bitsOfInteger(number);
      output.appendInteger(bits, field.size, format.order());
    } else if (field.option == 'c' || field.option == 's') {
      const std::string_view text = checkString(state, argument++);
      luaL_argcheck(state, text.size() >= field.size, argument, "string too short");
      output.append(field.size == 0 ? text : text.substr(0, field.size));
    } else if (field.option != 'x') {
      format.applySetting(field.option);
    }
    if (field.option == 'x' || field.option == 's') output.appendInteger(0, 1, format.order());
  }
  output.push();
  return 1;
}

double numberOf(const Field& field, std::string_view bytes, std::endian order) {
  const std::uint64_t bits = integerOf(bytes, order);
  if (field.isFloat()) return floatOfBits(bits, field.size);
  const bool isSigned = field.option >= 'a';
  return isSigned ? static_cast<double>(signExtended(bits, field.size)) : static_cast<double>(bits);
}

// The option `c0` takes the previous result as its size. The results lie above `top`.
std::uint64_t popSize(lua_State* state, int top) {
  charge(state, price::scan(4 * layout::valueAt(state, -1).stringSize()));
  if (lua_gettop(state) == top || lua_isnumber(state, -1) == 0) {
    luaL_error(state, "format 'c0' needs a previous size");
  }
  const std::int64_t size = truncated(lua_tonumber(state, -1));
  lua_pop(state, 1);
  return static_cast<std::uint64_t>(size);
}

int unpack(lua_State* state) {
  Format format(state);
  const std::string_view data = checkString(state, 2);
  auto position = static_cast<std::uint64_t>(truncated(luaL_optnumber(state, 3, 1)));
  luaL_argcheck(state, position != 0, 3, "offset must be 1 or greater");
  --position;
  const auto peek = [&](std::uint64_t size) {
    luaL_argcheck(state, size <= data.size() && position <= data.size() - size, 2,
                  "data string too short");
    return data.substr(position, size);
  };
  const int top = lua_gettop(state);
  while (!format.isAtEnd()) {
    const Field field = format.next(position);
    position += field.padding;
    std::string_view bytes = peek(field.size);
    luaL_checkstack(state, 2, "too many results");
    if (field.isInteger() || field.isFloat()) {
      lua_pushnumber(state, numberOf(field, bytes, format.order()));
    } else if (field.option == 'c') {
      if (field.size == 0) bytes = peek(popSize(state, top));
      pushString(state, bytes);
    } else if (field.option == 's') {
      const std::uint64_t end = data.find('\0', position);
      charge(state, price::copy(std::min(end, data.size()) - position));
      if (end == std::string_view::npos) luaL_error(state, "unfinished string in data");
      bytes = peek(end + 1 - position);
      pushString(state, bytes.substr(0, bytes.size() - 1));
    } else if (field.option != 'x') {
      format.applySetting(field.option);
    }
    position += bytes.size();
  }
  lua_pushnumber(state, static_cast<double>(static_cast<std::int64_t>(position + 1)));
  return lua_gettop(state) - top;
}

int size(lua_State* state) {
  Format format(state);
  std::uint64_t bytes = 0;
  while (!format.isAtEnd()) {
    const Field field = format.next(bytes);
    luaL_argcheck(state, field.option != 's', 1, "option 's' has no fixed size");
    luaL_argcheck(state, field.option != 'c' || field.size > 0, 1, "option 'c0' has no fixed size");
    // As in Redis, an unknown letter or digit is no error here.
    if (std::isalnum(static_cast<unsigned char>(field.option)) == 0) {
      format.applySetting(field.option);
    }
    bytes += field.padding + field.size;
  }
  lua_pushnumber(state, static_cast<double>(bytes));
  return 1;
}

constexpr auto functions = std::to_array<LibraryFunction>({
    {"pack", pack, 2},
    {"size", size, 1, 0},
    {"unpack", unpack, 3},
});

}  // namespace
}  // namespace raft::redis::lua::structs

void raft::redis::lua::pushStructLibrary(lua_State* state) {
  lua_newtable(state);
  keepMeteredFunctions(state, structs::functions);
}
