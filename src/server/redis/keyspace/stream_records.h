// The elements of a stream. This is a stored format. Only the stream's files in this folder use it.
//
// A stream is an ordered map of records. A number has 8 bytes, with the highest first, and an id is
// two numbers. G and C are the numbers of a group and of a consumer, so that no pending entry
// repeats their names.
//
// | key             | value                                                                     |
// |-----------------|---------------------------------------------------------------------------|
// | 0, id           | an entry's fields and values, each after its size                         |
// | 1               | the last id, the highest deleted id, the entries added, the next G or C   |
// | 2, name         | a group: G, the last delivered id, the entries read (-1: unknown)         |
// | 3, G, 0, name   | a consumer: C, the time it was seen, the time it was active (-1: never)   |
// | 3, G, 1, C      | that consumer's name                                                      |
// | 3, G, 2, id     | a pending entry: C, the time of its last delivery, the number of these    |
// | 3, G, 3, C, id  | nothing; it is the index of the pending entries by consumer               |
//
// A size below 255 has one byte. Another is the byte 255 and a number.
//
// The entries come first, so the position of one is its index in the stream. Record 1 always
// exists. It follows the last entry, so XADD mostly changes one leaf.
#pragma once
#include <algorithm>
#include <bit>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "raft/little_endian.h"
#include "redis/keyspace/stream.h"

namespace raft::redis::streams::records {

enum class Tag : char { Entry, Metadata, Group, OfGroup };
enum class Part : char { Consumer, Name, Pending, Owned };

constexpr std::size_t numberBytes = 8;
constexpr std::size_t idBytes = 2 * numberBytes;
constexpr std::size_t partPrefixBytes = 1 + numberBytes + 1;
constexpr unsigned char longSizeMark = 255;

inline void append(std::string& out, Tag tag) { out += static_cast<char>(tag); }
inline void append(std::string& out, Part part) { out += static_cast<char>(part); }
inline void append(std::string& out, std::string_view bytes) { out += bytes; }
inline void append(std::string& out, std::uint64_t number) {
  appendLittleEndian<numberBytes>(out, std::byteswap(number));
}
inline void append(std::string& out, std::int64_t number) {
  append(out, static_cast<std::uint64_t>(number));
}
inline void append(std::string& out, Id id) {
  append(out, id.millis);
  append(out, id.sequence);
}

// Returns a key or a value.
std::string pack(const auto&... fields) {
  std::string out;
  out.reserve(3 * idBytes);
  (append(out, fields), ...);
  return out;
}

std::string keyIn(std::uint64_t group, Part part, const auto&... fields) {
  return pack(Tag::OfGroup, group, part, fields...);
}

// Decodes fields in their order. Requires that the bytes hold them.
struct Unpacker {
  std::uint64_t number() {
    const std::uint64_t value = std::byteswap(loadLittleEndian<numberBytes>(rest));
    rest.remove_prefix(numberBytes);
    return value;
  }
  std::int64_t signedNumber() { return static_cast<std::int64_t>(number()); }
  Id id() { return {number(), number()}; }

  std::string_view rest;
};

inline Id idAtEndOf(std::string_view key) {
  return Unpacker{key.substr(key.size() - idBytes)}.id();
}

// The records whose keys begin with the prefix, which begins with a tag.
inline Positions withPrefix(const Elements& stream, std::string prefix) {
  const std::uint64_t begin = stream.countBelow(prefix);
  while (prefix.ends_with('\xFF')) prefix.pop_back();
  prefix.back() = static_cast<char>(static_cast<unsigned char>(prefix.back()) + 1);
  return {begin, stream.countBelow(prefix)};
}

// The records whose keys are the prefix and one of the ids.
inline Positions withIds(const Elements& stream, std::string_view prefix, IdRange ids) {
  const std::uint64_t begin = stream.countBelow(pack(prefix, ids.first));
  return {begin, std::max(begin, stream.countBelow(pack(prefix, ids.last) + '\0'))};
}

}  // namespace raft::redis::streams::records
