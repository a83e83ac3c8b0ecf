// Reads a point in time as operators write it, and as the member's log has it.
#pragma once
#include <optional>
#include <string>

#include "raft/types.h"

namespace raft::serve {

// Returns the time since 1970 of a text such as "2030-01-31T14:05:00.25Z" or
// "2030-01-31 15:05 +01:00". It needs the zone, since a wrong guess would choose a wrong state.
std::optional<Duration> parseTimestamp(std::string text);

}  // namespace raft::serve
