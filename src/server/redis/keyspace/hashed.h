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

std::string keyOf(std::string_view name);
// The lowest key with this hash.
std::string lowestKey(std::uint32_t hash);
std::string_view nameOf(Element element);
std::uint32_t hashOf(Element element);

// For the elements of a snapshot: whether the key is keyOf() some name.
bool hasValidKey(Element element);

}  // namespace raft::redis::hashed
