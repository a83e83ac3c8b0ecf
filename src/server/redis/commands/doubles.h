// The text of scores, and of the numbers that scripts pass on. No locale affects it. The results
// are stored data.
#pragma once
#include <array>
#include <optional>
#include <string_view>

#include "redis/protocol/reply.h"

namespace raft::redis {

// Takes what strtod() takes as a whole in the C locale, without blanks, up to maxFloatBytes.
// Returns nothing for other words, for a NaN, and for a number that would become infinite or zero.
// A hexadecimal number is first rounded to the 64 bits of extended_float.h, and must fit its range.
std::optional<double> parseDouble(std::string_view word);
// Redis is more lenient with the end of a range: it may have blanks before it, it ends at a zero
// byte, an empty one is 0, and it may become infinite or zero.
std::optional<double> parseLenientDouble(std::string_view word);
// The same, but it refuses a number that is out of range.
std::optional<double> parseSortWeight(std::string_view word);

// Formats a number as Redis does: an integer in full, others with the fewest digits that
// round-trip.
std::string_view formatNumber(double number, std::array<char, 40>& buffer);
// Unlike formatNumber(), it keeps the sign of -0.
void replyWithDouble(Reply& reply, double number);

}  // namespace raft::redis
