#include "redis/keyspace/hashed.h"

#include <bit>

#include "raft/little_endian.h"
#include "redis/keyspace/item.h"

namespace raft::redis::hashed {
namespace {

constexpr std::size_t hashBytes = 4;

std::uint32_t hashOfName(std::string_view name) {
  return static_cast<std::uint32_t>(xxh3(name, 0) >> 33);
}

}  // namespace

std::string keyOf(std::string_view name) { return lowestKey(hashOfName(name)).append(name); }

std::string lowestKey(std::uint32_t hash) {
  std::string key;
  appendLittleEndian<hashBytes>(key, std::byteswap(hash));
  return key;
}

std::string_view nameOf(Element element) { return element.key.substr(hashBytes); }

std::uint32_t hashOf(Element element) {
  return std::byteswap(static_cast<std::uint32_t>(loadLittleEndian<hashBytes>(element.key)));
}

bool hasValidKey(Element element) {
  return element.key.size() >= hashBytes && hashOf(element) == hashOfName(nameOf(element));
}

}  // namespace raft::redis::hashed
