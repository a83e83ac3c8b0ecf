// The names that a client gives itself.
#pragma once
#include <algorithm>
#include <string>
#include <string_view>

#include "redis/limits.h"

namespace raft::redis {

// A name must be short and printable, so that it cannot break a line of CLIENT LIST. Returns the
// error reply about `subject`, or an empty string.
inline std::string checkClientName(std::string_view name,
                                   const std::string& subject = "Client names") {
  if (name.size() > maxClientNameBytes) {
    return "ERR " + subject + " cannot be longer than " + std::to_string(maxClientNameBytes) +
           " bytes.";
  }
  if (std::ranges::all_of(name, [](char c) { return c > ' ' && c < 127; })) return {};
  return "ERR " + subject + " cannot contain spaces, newlines or special characters.";
}

}  // namespace raft::redis
