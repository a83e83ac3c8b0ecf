// The names that a client gives itself.
#pragma once
#include <algorithm>
#include <string_view>

namespace raft::redis {

constexpr std::string_view badClientName =
    "ERR Client names cannot contain spaces, newlines or special characters.";

// Whether it can stand in a line of CLIENT LIST.
inline bool isPlainName(std::string_view name) {
  return name.size() <= 1024 &&
         std::ranges::all_of(name, [](char c) { return c > ' ' && c < 127; });
}

}  // namespace raft::redis
