// The elements of a hash or a set. This is a stored format.
//
// An element's key is the upper 31 bits of XXH3(name, 0), in four bytes with the highest first, and
// then the name of the field or member. Its value is the field's, and empty in a set. That hash is
// the cursor of HSCAN and SSCAN, so a cursor stays valid whatever is added or removed.
#pragma once
#include <cstdint>
#include <string>
#include <string_view>

#include "redis/keyspace/elements.h"

namespace raft::redis::hashed {

constexpr std::uint32_t maxHash = 0x7FFF'FFFF;

// The key points into the name.
inline ElementKey keyOf(std::string_view name) { return {ElementKey::Head::Hash, name}; }
// The lowest key with this hash.
std::string lowestKey(std::uint32_t hash);
inline std::string_view nameOf(const Element& element) { return element.key.text; }
inline std::uint32_t hashOf(const Element& element) { return hashOfName(nameOf(element)); }

// For the elements of a snapshot: keyOf() some name if it has these bytes, or else the bytes.
ElementKey parseKey(std::string_view bytes);
inline bool hasValidKey(const Element& element) {
  return element.key.head == ElementKey::Head::Hash;
}

}  // namespace raft::redis::hashed
