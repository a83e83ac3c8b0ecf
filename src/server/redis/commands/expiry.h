// Expiry times as commands give them: in seconds or milliseconds, relative or absolute.
#pragma once
#include <cstdint>
#include <expected>
#include <string>
#include <string_view>

#include "redis/commands/command.h"

namespace raft::redis {

struct TimeFormat {
  Millis unit = 1;
  bool isAbsolute = false;  // since 1970, and not from now

  bool operator==(const TimeFormat&) const = default;
};
constexpr TimeFormat inSeconds = {1000, false};
constexpr TimeFormat inMillis = {1, false};
constexpr TimeFormat atSeconds = {1000, true};
constexpr TimeFormat atMillis = {1, true};

// The options of EXPIRE and HEXPIRE.
struct ExpireOptions {
  bool nx = false;  // only if the key has no deadline
  bool xx = false;  // only if it has one
  bool gt = false;  // only if the new one is later
  bool lt = false;  // only if the new one is earlier

  bool allows(Millis current, Millis wanted) const {
    return (!nx || current == never) && (!xx || current != never) && (!gt || wanted > current) &&
           (!lt || wanted < current);
  }
};
std::expected<ExpireOptions, std::string> parseExpireOptions(Args words);

// Returns the deadline, which is before `never`. Returns the error reply instead if the word is not
// an integer, is below `minimum`, overflows, or is absolute while the cluster's time is ahead.
std::expected<Millis, std::string> parseDeadline(const WriteCall& call, std::string_view word,
                                                 TimeFormat format, std::int64_t minimum);

// These two require that the command's first key exists. A deadline that is not in the future
// deletes it.
void expireKey(const WriteCall& call, Millis deadline);
void persistKey(const WriteCall& call);

}  // namespace raft::redis
