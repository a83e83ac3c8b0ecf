// Unsigned numbers of a fixed width, the lowest byte first, as files and frames hold them.
#pragma once
#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>

namespace raft {

// Writes the lowest `width` bytes of the number. Requires as many bytes at `place`.
template <std::size_t width = 8>
  requires(width <= 8)
void storeLittleEndian(char* place, std::uint64_t number) {
  if constexpr (std::endian::native == std::endian::big) number = std::byteswap(number);
  std::memcpy(place, &number, width);
}

// Appends the lowest `width` bytes of the number.
template <std::size_t width = 8>
void appendLittleEndian(std::string& out, std::uint64_t number) {
  char bytes[width];
  storeLittleEndian<width>(bytes, number);
  out.append(bytes, width);
}

// Returns the number in the first `width` bytes. Requires at least as many.
template <std::size_t width = 8>
  requires(width <= 8)
std::uint64_t loadLittleEndian(std::string_view bytes) {
  std::uint64_t number = 0;
  std::memcpy(&number, bytes.data(), width);
  if constexpr (std::endian::native == std::endian::big) number = std::byteswap(number);
  return number;
}

}  // namespace raft
