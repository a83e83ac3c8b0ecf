// A mistake in a file: its position, and a sentence about what is there and what was expected.
#pragma once
#include <compare>
#include <cstdint>
#include <string>

namespace raft::check {

// Both count from 1; columns count bytes.
struct Position {
  std::uint32_t line = 1;
  std::uint32_t column = 1;
  auto operator<=>(const Position&) const = default;
};

struct Mistake {
  Position at;
  std::string message;
  bool operator==(const Mistake&) const = default;
};

struct MistakeInLine {
  Mistake mistake;
  std::string line;  // empty: unknown
};

}  // namespace raft::check
