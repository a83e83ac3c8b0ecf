// The classes and sets of bytes in Lua's patterns, such as %d and [^a-z].
#pragma once
#include <cctype>
#include <string_view>

#include "redis/protocol/words.h"

namespace raft::redis::lua {

// Whether `byte` fits what follows a %.
inline bool isInClass(unsigned char byte, char name) {
  bool fits = false;
  switch (lowerCase(name)) {
    case 'a': fits = std::isalpha(byte) != 0; break;
    case 'c': fits = std::iscntrl(byte) != 0; break;
    case 'd': fits = std::isdigit(byte) != 0; break;
    case 'l': fits = std::islower(byte) != 0; break;
    case 'p': fits = std::ispunct(byte) != 0; break;
    case 's': fits = std::isspace(byte) != 0; break;
    case 'u': fits = std::isupper(byte) != 0; break;
    case 'w': fits = std::isalnum(byte) != 0; break;
    case 'x': fits = std::isxdigit(byte) != 0; break;
    case 'z': fits = byte == 0; break;
    default: return byte == static_cast<unsigned char>(name);
  }
  return fits == (name == lowerCase(name));
}

// `set` is the text between the brackets.
inline bool isInSet(unsigned char byte, std::string_view set) {
  const bool isNegated = set.starts_with('^');
  const auto at = [&](std::size_t i) { return static_cast<unsigned char>(set[i]); };
  for (std::size_t i = isNegated ? 1 : 0; i < set.size(); ++i) {
    bool fits = at(i) == byte;
    if (set[i] == '%') {
      fits = isInClass(byte, ++i < set.size() ? set[i] : ']');
    } else if (i + 2 < set.size() && set[i + 1] == '-') {
      fits = at(i) <= byte && byte <= at(i + 2);
      i += 2;
    }
    if (fits) return !isNegated;
  }
  return isNegated;
}

}  // namespace raft::redis::lua
