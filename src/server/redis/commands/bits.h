// What the commands for the bits of a string share. Bit 0 is the highest bit of the first byte.
#pragma once
#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>

#include "redis/commands/command.h"

namespace raft::redis::bits {

constexpr std::string_view badOffset = "ERR bit offset is not an integer or out of range";

// Whether the largest value has this bit. If only that of Redis has, it notes the limit.
inline bool checkOffset(std::uint64_t offset, RequestState& request) {
  if (offset / 8 < std::min(request.limits.requestBytes, maxItemBytes)) return true;
  if (offset / 8 < maxRedisStringBytes) request.notePassed(PassedLimit::Request);
  return false;
}

// Reads an offset that counts in steps of `unit` bits, and returns it in bits. Returns nothing
// unless checkOffset() accepts it.
std::optional<std::uint64_t> parseOffset(std::string_view word, RequestState& request,
                                         std::uint64_t unit = 1);

inline std::string_view valueOrEmpty(const Item* item) {
  return item != nullptr ? item->value() : std::string_view();
}

// A value continues with zeros.
inline std::uint8_t byteAt(std::string_view value, std::uint64_t index) {
  return index < value.size() ? static_cast<std::uint8_t>(value[index]) : 0;
}

inline bool bitAt(std::string_view value, std::uint64_t offset) {
  return (byteAt(value, offset / 8) & (0x80U >> (offset % 8))) != 0;
}

// bits_fields.cpp: commands for single bits, and for integers of any width.
void getbit(const ReadCall& call);
void setbit(const WriteCall& call);
void bitfield(const WriteCall& call);
void bitfieldRo(const ReadCall& call);

// bits_ranges.cpp: commands that search a range.
void bitcount(const ReadCall& call);
void bitpos(const ReadCall& call);
std::uint64_t bytesOfBitcount(Args args, const Keyspace& keys);
std::uint64_t bytesOfBitpos(Args args, const Keyspace& keys);

}  // namespace raft::redis::bits
