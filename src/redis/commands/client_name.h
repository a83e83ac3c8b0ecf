// The names that a client gives itself.
#pragma once
#include <algorithm>
#include <string_view>

#include "redis/limits.h"

namespace raft::redis {

constexpr std::string_view badClientName =
    "ERR Client names cannot contain spaces, newlines or special characters.";

// Whether the name is short and printable, so that it cannot break a line of CLIENT LIST.
inline bool isValidClientName(std::string_view name) {
  return name.size() <= maxClientNameBytes &&
         std::ranges::all_of(name, [](char c) { return c > ' ' && c < 127; });
}

}  // namespace raft::redis
