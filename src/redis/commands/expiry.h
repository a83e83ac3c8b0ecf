// The four ways in which a command writes a deadline.
#pragma once
#include <cstdint>
#include <expected>
#include <string>
#include <string_view>

#include "redis/commands/command.h"

namespace raft::redis {

struct TimeForm {
  Millis unit = 1;
  bool isAbsolute = false;  // since 1970, and not from now

  bool operator==(const TimeForm&) const = default;
};
constexpr TimeForm inSeconds = {1000, false};
constexpr TimeForm inMillis = {1, false};
constexpr TimeForm atSeconds = {1000, true};
constexpr TimeForm atMillis = {1, true};

// The deadline that the word names, which is before `never`. Else the command's error: the word is
// no number, is below `least`, or is out of range.
std::expected<Millis, std::string> deadlineOf(const Call& call, std::string_view word,
                                              TimeForm form, std::int64_t least);

// Gives a key that is there its deadline, or deletes it if that is not in the future.
void expireKey(Keyspace& keys, std::string_view key, Millis deadline);

}  // namespace raft::redis
