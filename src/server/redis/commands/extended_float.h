// The numbers of INCRBYFLOAT. Redis computes with a long double, which differs between processors.
// These are those of x86-64, the x87's extended precision, in exact arithmetic on integers. Each
// result is rounded to the nearest number, and a tie to the even one. The results are stored data.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace raft::redis {

// The number significand * 2^exponent, or an infinity.
struct ExtendedFloat {
  std::uint64_t significand = 0;
  int exponent = 0;
  bool isNegative = false;
  bool isInfinite = false;
};

// Takes what strtold() takes as a whole in the C locale, without blanks. Returns nothing for other
// words, for a NaN, and for a number that would become infinite or zero.
std::optional<ExtendedFloat> parseFloat(std::string_view word);
// About how many digits parseFloat() works on: those of the word, and those that its exponent adds.
std::uint64_t digitsToParse(std::string_view word);

// Returns nothing if the sum is not finite.
std::optional<ExtendedFloat> finiteSum(const ExtendedFloat& left, const ExtendedFloat& right);

// These two require a finite number.

// The place of the highest bit, as ilogb() gives it. It is 0 for zero.
int binaryExponent(const ExtendedFloat& number);
// Writes at most 17 places after the point, and no exponent.
std::string formatFloat(const ExtendedFloat& number);

}  // namespace raft::redis
