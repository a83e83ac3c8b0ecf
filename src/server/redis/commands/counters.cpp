#include "redis/commands/counters.h"

#include <algorithm>
#include <cstdlib>

namespace raft::redis {

std::uint64_t workOfParsingFloats(std::string_view one, std::string_view other) {
  constexpr std::uint64_t workPerParsedDigit = 16;
  constexpr std::uint64_t freeDigits = 256;
  const std::uint64_t digits = digitsToParse(one) + digitsToParse(other);
  return workPerParsedDigit * (digits - std::min(digits, freeDigits));
}

std::optional<std::string> formatSum(const WriteCall& call, const ExtendedFloat& old,
                                     const ExtendedFloat& increment) {
  const std::optional<ExtendedFloat> sum = finiteSum(old, increment);
  if (!sum) {
    call.reply.error("ERR increment would produce NaN or Infinity");
    return std::nullopt;
  }
  // Three bits make about one digit, before the point or after it.
  const auto digits = static_cast<std::uint64_t>(std::abs(binaryExponent(*sum)) / 3);
  if (!call.request.spend(workPerDigit * digits, call.reply)) return std::nullopt;
  return formatFloat(*sum);
}

}  // namespace raft::redis
