// Numbers as bytes and back, for `cmsgpack` and `struct`. Every machine gives what x86-64 does.
#pragma once
#include <algorithm>
#include <bit>
#include <cmath>
#include <cstdint>
#include <limits>
#include <string>
#include <string_view>

#include "redis/lua/library.h"

namespace raft::redis::lua {

static_assert(std::numeric_limits<float>::is_iec559 && std::numeric_limits<double>::is_iec559);

// Keeps only the eight least significant bytes.
inline std::uint64_t integerOf(std::string_view bytes, std::endian order) {
  std::uint64_t bits = 0;
  for (std::size_t i = 0; i < bytes.size(); ++i) {
    const char byte = bytes[order == std::endian::big ? i : bytes.size() - 1 - i];
    bits = bits << 8 | static_cast<unsigned char>(byte);
  }
  return bits;
}

// Reads the lowest `width` bytes as a two's complement.
constexpr std::int64_t signExtended(std::uint64_t bits, std::size_t width) {
  const std::size_t unused = 64 - (8 * std::clamp<std::size_t>(width, 1, 8));
  return static_cast<std::int64_t>(bits << unused) >> unused;
}

// `width` is 4 or 8. Processors give a NaN different bits, so each becomes the 0/0 of x86-64.
inline std::uint64_t bitsOfFloat(double number, std::size_t width) {
  if (std::isnan(number)) return width == 4 ? 0xffc0'0000 : 0xfff8'0000'0000'0000;
  return width == 4 ? std::bit_cast<std::uint32_t>(static_cast<float>(number))
                    : std::bit_cast<std::uint64_t>(number);
}

inline double floatOfBits(std::uint64_t bits, std::size_t width) {
  return width == 4 ? static_cast<double>(std::bit_cast<float>(static_cast<std::uint32_t>(bits)))
                    : std::bit_cast<double>(bits);
}

// Builds a string in Sandbox::text, within the script's limits. No other function of a library may
// run meanwhile.
class Output {
 public:
  explicit Output(lua_State* state) : state_(state), sandbox_(Sandbox::of(state)) {
    sandbox_.text.clear();
  }

  std::size_t size() const { return sandbox_.text.size(); }

  void append(std::string_view bytes) {
    admit(bytes.size());
    sandbox_.text.append(bytes);
  }
  // Bytes beyond the eight of `bits` are zero.
  void appendInteger(std::uint64_t bits, std::size_t width, std::endian order) {
    admit(width);
    for (std::size_t i = 0; i < width; ++i) {
      const std::size_t byte = order == std::endian::big ? width - 1 - i : i;
      sandbox_.text += static_cast<char>(byte < 8 ? bits >> (8 * byte) : 0);
    }
  }

  void push() { pushString(state_, sandbox_.text); }

 private:
  void admit(std::size_t bytes) {
    sandbox_.charge(2 * price::copy(bytes));
    sandbox_.requireMemory(size() + bytes);
  }

  lua_State* state_;
  Sandbox& sandbox_;
};

}  // namespace raft::redis::lua
