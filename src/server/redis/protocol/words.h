// The words of a command, and helpers that parse them as Redis does.
#pragma once
#include <algorithm>
#include <charconv>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace raft::redis {

// A command's name and its arguments.
using Args = std::span<const std::string_view>;

constexpr std::string_view syntaxError = "ERR syntax error";
constexpr std::string_view notAnInteger = "ERR value is not an integer or out of range";

constexpr char lowerCase(char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; }
inline std::string lowerCase(std::string_view text) {
  std::string lower(text);
  for (char& c : lower) c = lowerCase(c);
  return lower;
}

inline std::string upperCase(std::string_view text) {
  std::string upper(text);
  for (char& c : upper) c = c >= 'a' && c <= 'z' ? static_cast<char>(c - 32) : c;
  return upper;
}

// Requires that `lower` is in lower case.
inline bool equalsIgnoreCase(std::string_view word, std::string_view lower) {
  return std::ranges::equal(word, lower, [](char a, char b) { return lowerCase(a) == b; });
}

// Accepts only the canonical form of a number: no plus, no space, no leading zero.
inline std::optional<std::int64_t> parseInteger(std::string_view text) {
  if (text.size() > 20) return std::nullopt;  // too long for 64 bits
  if (text.starts_with("-0") || (text.starts_with('0') && text.size() > 1)) return std::nullopt;
  std::int64_t value = 0;
  const auto [end, error] = std::from_chars(text.begin(), text.end(), value);
  if (error != std::errc() || end != text.end()) return std::nullopt;
  return value;
}

}  // namespace raft::redis
