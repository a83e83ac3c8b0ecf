// Encodes a value as a field of bytes within another, without a copy.
#pragma once
#include <cstdint>
#include <string>

#include "raft/wire.h"

namespace raft::node {

// Appends the bytes that `write()` appends to `out`, as wire::Writer would: after their number.
// `expected` is about that number. If it is so wrong that it has another width, they must move.
void appendNested(std::string& out, std::uint64_t expected, const auto& write) {
  const std::uint64_t place = out.size();
  wire::Writer{out, UINT8_MAX}.put(expected);
  const std::uint64_t first = out.size();
  write();
  out.replace(place, first - place, wire::bytesOf(std::uint64_t{out.size() - first}));
}

}  // namespace raft::node
