// The id of a stream's entry.
#pragma once
#include <compare>
#include <cstdint>
#include <optional>
#include <string>

namespace raft::redis::streams {

struct Id {
  std::uint64_t millis = 0;
  std::uint64_t sequence = 0;

  auto operator<=>(const Id&) const = default;

  // These two return nothing at the end of the range.
  std::optional<Id> next() const {
    if (sequence < UINT64_MAX) return Id{millis, sequence + 1};
    if (millis < UINT64_MAX) return Id{millis + 1, 0};
    return std::nullopt;
  }
  std::optional<Id> previous() const {
    if (sequence > 0) return Id{millis, sequence - 1};
    if (millis > 0) return Id{millis - 1, UINT64_MAX};
    return std::nullopt;
  }

  std::string text() const { return std::to_string(millis) + '-' + std::to_string(sequence); }
};

constexpr Id minId = {0, 0};  // no entry has it
constexpr Id maxId = {UINT64_MAX, UINT64_MAX};

// Both ends are inclusive.
struct IdRange {
  Id first = minId;
  Id last = maxId;
};

constexpr IdRange noIds = {maxId, minId};

inline IdRange idsAfter(Id id) {
  const std::optional<Id> next = id.next();
  return next ? IdRange{.first = *next} : noIds;
}

}  // namespace raft::redis::streams
