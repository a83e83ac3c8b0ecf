#include "redis/keyspace/hashed.h"

#include <bit>

#include "raft/little_endian.h"

namespace raft::redis::hashed {

constexpr std::size_t hashBytes = 4;

std::string lowestKey(std::uint32_t hash) {
  std::string key;
  appendLittleEndian<hashBytes>(key, std::byteswap(hash));
  return key;
}

ElementKey parseKey(std::string_view bytes) {
  if (bytes.size() < hashBytes) return bytes;
  const std::string_view name = bytes.substr(hashBytes);
  return loadLittleEndian<hashBytes>(bytes) == std::byteswap(hashOfName(name)) ? keyOf(name)
                                                                               : bytes;
}

}  // namespace raft::redis::hashed
