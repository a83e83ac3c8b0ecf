#include "redis/keyspace/element_key.h"

#include <algorithm>
#include <array>
#include <bit>

#include "raft/little_endian.h"
#include "redis/keyspace/item.h"

namespace raft::redis {
namespace {

constexpr std::uint64_t highestBit = std::uint64_t{1} << 63;

std::uint64_t prefixOfText(std::string_view text) {
  if (text.size() >= 8) return std::byteswap(loadLittleEndian(text));
  std::uint64_t prefix = 0;
  for (std::size_t i = 0; i < text.size(); ++i)
    prefix |= std::uint64_t{static_cast<std::uint8_t>(text[i])} << (56 - (8 * i));
  return prefix;
}

}  // namespace

std::uint32_t hashOfName(std::string_view name) {
  return static_cast<std::uint32_t>(xxh3(name, 0) >> 33);
}

std::uint64_t sortableBitsOf(std::uint64_t doubleBits) {
  return doubleBits >= highestBit ? ~doubleBits : doubleBits | highestBit;
}

std::uint64_t doubleBitsOf(std::uint64_t sortableBits) {
  return sortableBits >= highestBit ? sortableBits - highestBit : ~sortableBits;
}

// Requires room for size() bytes.
void ElementKey::write(char* place) const {
  if (head == Head::Hash) storeLittleEndian<4>(place, std::byteswap(hashOfName(text)));
  if (hasScore()) {
    *place = '\x80';
    storeLittleEndian(place + 1, std::byteswap(score));
  }
  std::ranges::copy(text, place + headBytes());
}

std::string ElementKey::bytes() const {
  std::string whole(size(), '\0');
  write(whole.data());
  return whole;
}

std::uint64_t ElementKey::digest() const {
  if (head == Head::None) return xxh3(text, 0);
  std::array<char, 128> whole;
  if (size() > whole.size()) return xxh3(bytes(), 0);
  write(whole.data());
  return xxh3({whole.data(), size()}, 0);
}

std::uint64_t ElementKey::prefix() const {
  if (hasScore()) return highestBit | (score >> 8);
  if (head == Head::None) return prefixOfText(text);
  return (std::uint64_t{hashOfName(text)} << 32) | (prefixOfText(text) >> 32);
}

std::strong_ordering ElementKey::compareTie(const ElementKey& other) const {
  if (headBytes() != other.headBytes()) return bytes() <=> other.bytes();
  return score != other.score ? score <=> other.score : text <=> other.text;
}

}  // namespace raft::redis
