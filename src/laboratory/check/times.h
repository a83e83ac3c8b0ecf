// The times in records. Internal.
#pragma once
#include <limits>
#include <optional>
#include <utility>

#include "check/form.h"

namespace raft::check {

// In seconds or any other unit. Rounding can only make operations overlap, which loses no order.
using Timestamp = long double;
inline constexpr Timestamp endless = std::numeric_limits<Timestamp>::infinity();
using Times = std::pair<Timestamp, Timestamp>;  // the call and the return

// Reads a number, or a date with a time.
std::optional<Timestamp> timestampOf(const Form& form);
// Also reads a duration or a time of day, as nanoseconds: 900µs, 1m2.5s, 14:05:00.25.
std::optional<Timestamp> timeOfEvent(const Form& form);
// Reads a number from 0 on, or a date with a time. Throws Unreadable for anything else.
Timestamp timeOfCall(const Form& form);
// Like timeOfCall(), but returns `endless` for null and for recorders' spellings of "never".
Timestamp timeOfReturn(const Form* form);

}  // namespace raft::check
