// The classes and sets of bytes in Lua's patterns, such as %d and [^a-z].
#pragma once
#include <cctype>
#include <string_view>

#include "redis/protocol/words.h"

namespace raft::redis::lua {

// Whether `byte` matches `%name`.
inline bool isInClass(unsigned char byte, char name) {
  bool isMatch = false;
  switch (lowerCase(name)) {
    case 'a': isMatch = std::isalpha(byte) != 0; break;
    case 'c': isMatch = std::iscntrl(byte) != 0; break;
    case 'd': isMatch = std::isdigit(byte) != 0; break;
    case 'l': isMatch = std::islower(byte) != 0; break;
    case 'p': isMatch = std::ispunct(byte) != 0; break;
    case 's': isMatch = std::isspace(byte) != 0; break;
    case 'u': isMatch = std::isupper(byte) != 0; break;
    case 'w': isMatch = std::isalnum(byte) != 0; break;
    case 'x': isMatch = std::isxdigit(byte) != 0; break;
    case 'z': isMatch = byte == 0; break;
    default: return byte == static_cast<unsigned char>(name);
  }
  return isMatch == (name == lowerCase(name));
}

// `set` is the text between the brackets.
inline bool isInSet(unsigned char byte, std::string_view set) {
  const bool isNegated = set.starts_with('^');
  const auto at = [&](std::size_t i) { return static_cast<unsigned char>(set[i]); };
  for (std::size_t i = isNegated ? 1 : 0; i < set.size(); ++i) {
    bool isMatch = at(i) == byte;
    if (set[i] == '%') {
      isMatch = isInClass(byte, ++i < set.size() ? set[i] : ']');
    } else if (i + 2 < set.size() && set[i + 1] == '-') {
      isMatch = at(i) <= byte && byte <= at(i + 2);
      i += 2;
    }
    if (isMatch) return !isNegated;
  }
  return isNegated;
}

}  // namespace raft::redis::lua
