// JSON as slices of its text. A body or a stored value must return to its program as it was
// written, and a parser that builds values refuses or changes some: "\ud800", 1e999, 2^64.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace raft::autograder {

// The offset of the first syntax error, or nothing if `text` is one JSON value. A string may
// contain any bytes but control characters.
std::optional<std::size_t> findJsonSyntaxError(std::string_view text);

// One value of a valid JSON text. It does not own the text.
class JsonSlice {
 public:
  JsonSlice() = default;  // the value of a missing key
  explicit JsonSlice(std::string_view text) : text_(text) {}

  std::string_view text() const { return text_; }
  bool isMissing() const { return text_.empty(); }
  bool isMissingOrNull() const { return text_.empty() || text_ == "null"; }
  bool isObject() const { return text_.starts_with('{'); }
  bool isArray() const { return text_.starts_with('['); }
  bool isString() const { return text_.starts_with('"'); }

  // The decoded string, or the raw one if an escape is no valid Unicode. Empty for other types.
  std::string string() const;
  // A number, also in quotes, as some libraries write those of 64 bits. It may be infinite.
  std::optional<double> number() const;
  // A number that is an integer and fits: 2, 2.0, 2e0.
  std::optional<std::int64_t> integer() const;
  // The elements of an array, or the keys and values of an object in turn. Else empty.
  std::vector<JsonSlice> parts() const;

 private:
  std::string_view text_;
};

// A whole number from 0.
inline std::optional<std::uint64_t> countIn(JsonSlice value) {
  const std::optional<std::int64_t> integer = value.integer();
  if (!integer || *integer < 0) return std::nullopt;
  return static_cast<std::uint64_t>(*integer);
}

// The members of an object. Any other value has none.
class JsonMembers {
 public:
  explicit JsonMembers(JsonSlice object);
  // The last value of this key.
  JsonSlice operator[](std::string_view key) const;

 private:
  std::vector<JsonSlice> parts_;
};

}  // namespace raft::autograder
