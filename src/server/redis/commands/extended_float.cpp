#include "redis/commands/extended_float.h"

#include <algorithm>
#include <bit>
#include <cstdlib>
#include <memory>
#include <new>
#include <vector>

#include <openssl/bn.h>
#include <openssl/crypto.h>

#include "redis/limits.h"
#include "redis/protocol/words.h"

namespace raft::redis {
namespace {

constexpr int significandBits = 64;
constexpr int lowestBitPlace = -16445;  // the exponent of the smallest subnormal number
constexpr int highestBitPlace = 16383;
// No number but zero has its first decimal digit farther from the point.
constexpr int farthestDecimalPlace = 4960;
// A larger exponent is out of range, whatever digits stand before it.
constexpr int exponentCap = 100'000;
constexpr std::size_t printedPlaces = 17;
constexpr std::uint64_t printedScale = 100'000'000'000'000'000;

static_assert(sizeof(BN_ULONG) * 8 == significandBits);
static_assert(exponentCap > (4 * maxFloatBytes) - lowestBitPlace + significandBits);

using BigNumber = std::unique_ptr<BIGNUM, decltype(&BN_free)>;

// With these arguments, OpenSSL fails only if memory runs out.
void requireAllocated(bool isAllocated) {
  if (!isAllocated) throw std::bad_alloc();
}

BigNumber bigNumberOf(std::uint64_t value) {
  BigNumber number(BN_new(), BN_free);
  requireAllocated(number && BN_set_word(number.get(), value) == 1);
  return number;
}

BigNumber copyOf(const BIGNUM* number) {
  BigNumber copy(BN_dup(number), BN_free);
  requireAllocated(copy != nullptr);
  return copy;
}

// Multiplies by 2^places, and rounds the magnitude.
void shiftAndRound(BIGNUM* number, int places) {
  if (places >= 0) return requireAllocated(BN_lshift(number, number, places) == 1);
  const int half = -places - 1;
  bool roundsUp = BN_is_bit_set(number, half) == 1;
  if (roundsUp && BN_is_bit_set(number, half + 1) == 0) {
    const BigNumber rest = copyOf(number);
    requireAllocated(BN_mask_bits(rest.get(), half) == 1);
    roundsUp = BN_is_zero(rest.get()) == 0;
  }
  requireAllocated(BN_rshift(number, number, -places) == 1 &&
                   BN_add_word(number, roundsUp ? 1 : 0) == 1);
}

// The number that is nearest to exact * 2^exponent. It uses `exact` up.
ExtendedFloat nearestFloat(BIGNUM* exact, int exponent) {
  const bool isNegative = BN_is_negative(exact) == 1;
  BN_set_negative(exact, 0);
  int lowest =
      std::max({exponent, exponent + BN_num_bits(exact) - significandBits, lowestBitPlace});
  shiftAndRound(exact, exponent - lowest);
  if (BN_is_zero(exact) == 1) return {};
  if (BN_num_bits(exact) > significandBits) {  // rounding has reached a power of two
    shiftAndRound(exact, -1);
    ++lowest;
  }
  return {BN_get_word(exact), lowest, isNegative,
          lowest + BN_num_bits(exact) - 1 > highestBitPlace};
}

// A finite number without its sign: digits * 10^exponent, or hexadecimal digits * 2^exponent.
struct FloatLiteral {
  std::string digits = {};  // without leading zeros
  int exponent = 0;
  bool isHexadecimal = false;
};

// Returns whether it was a minus.
bool takeSign(std::string_view& text) {
  const bool isMinus = text.starts_with('-');
  if (isMinus || text.starts_with('+')) text.remove_prefix(1);
  return isMinus;
}

std::string_view takeDigits(std::string_view& text, bool isHexadecimal) {
  const auto isDigit = [&](char c) {
    return (c >= '0' && c <= '9') ||
           (isHexadecimal && ((c >= 'a' && c <= 'f') || (c >= 'A' && c <= 'F')));
  };
  const std::string_view digits(text.begin(), std::ranges::find_if_not(text, isDigit));
  text.remove_prefix(digits.size());
  return digits;
}

std::optional<FloatLiteral> scanFloat(std::string_view text) {
  if (text.size() > maxFloatBytes) return std::nullopt;
  takeSign(text);
  const bool isHexadecimal = text.starts_with("0x") || text.starts_with("0X");
  if (isHexadecimal) text.remove_prefix(2);
  FloatLiteral literal = {std::string(takeDigits(text, isHexadecimal)), 0, isHexadecimal};
  if (text.starts_with('.')) {
    text.remove_prefix(1);
    const std::string_view fraction = takeDigits(text, isHexadecimal);
    literal.digits += fraction;
    literal.exponent = -static_cast<int>(fraction.size()) * (isHexadecimal ? 4 : 1);
  }
  if (literal.digits.empty()) return std::nullopt;
  literal.digits.erase(0, literal.digits.find_first_not_of('0'));
  if (text.empty()) return literal;
  if (!equalsIgnoreCase(text.substr(0, 1), isHexadecimal ? "p" : "e")) return std::nullopt;
  text.remove_prefix(1);
  const bool isMinus = takeSign(text);
  const std::string_view digits = takeDigits(text, false);
  if (digits.empty() || !text.empty()) return std::nullopt;
  int exponent = 0;
  for (const char digit : digits) exponent = std::min((10 * exponent) + (digit - '0'), exponentCap);
  literal.exponent += isMinus ? -exponent : exponent;
  return literal;
}

ExtendedFloat fromHexadecimal(const FloatLiteral& literal) {
  const BigNumber digits = bigNumberOf(0);
  BIGNUM* number = digits.get();
  requireAllocated(BN_hex2bn(&number, literal.digits.c_str()) != 0);
  // The glibc of Debian 12 overlooks the 65th bit of a subnormal number, and stored entries were
  // applied so. No decimal number is short enough for that to matter.
  const int overlooked = BN_num_bits(number) - significandBits - 1;
  if (overlooked >= 0 && literal.exponent + overlooked + 1 < lowestBitPlace) {
    BN_clear_bit(number, overlooked);
  }
  return nearestFloat(number, literal.exponent);
}

void multiplyByFives(BIGNUM* number, int count) {
  constexpr int fivesPerWord = 27;
  for (; count > 0; count -= fivesPerWord) {
    std::uint64_t factor = 1;
    for (int i = std::min(count, fivesPerWord); i > 0; --i) factor *= 5;
    requireAllocated(BN_mul_word(number, factor) == 1);
  }
}

// A table keeps a short word such as 1e-4940 quick, which version 1 does not charge for.
BigNumber powerOfFive(int exponent) {
  constexpr int stride = 108;
  static const std::vector<BigNumber> table = [] {
    std::vector<BigNumber> powers;
    powers.push_back(bigNumberOf(1));
    while (powers.size() * stride <= farthestDecimalPlace + maxFloatBytes) {
      powers.push_back(copyOf(powers.back().get()));
      multiplyByFives(powers.back().get(), stride);
    }
    return powers;
  }();
  BigNumber power = copyOf(table.at(static_cast<std::size_t>(exponent / stride)).get());
  multiplyByFives(power.get(), exponent % stride);
  return power;
}

// 10^n is 5^n * 2^n.
ExtendedFloat fromDecimal(const FloatLiteral& literal) {
  const int firstPlace = literal.exponent + static_cast<int>(literal.digits.size());
  if (std::abs(firstPlace) > farthestDecimalPlace) return {.isInfinite = firstPlace > 0};
  const BigNumber digits = bigNumberOf(0);
  BIGNUM* number = digits.get();
  requireAllocated(BN_dec2bn(&number, literal.digits.c_str()) != 0);
  if (literal.exponent == 0) return nearestFloat(number, 0);
  const std::unique_ptr<BN_CTX, decltype(&BN_CTX_free)> scratch(BN_CTX_new(), BN_CTX_free);
  requireAllocated(scratch != nullptr);
  const BigNumber power = powerOfFive(std::abs(literal.exponent));
  if (literal.exponent > 0) {
    requireAllocated(BN_mul(number, number, power.get(), scratch.get()) == 1);
    return nearestFloat(number, literal.exponent);
  }
  // The quotient gets spare bits. Its last one tells of a remainder, so that no false tie arises.
  const int shift =
      std::max(0, BN_num_bits(power.get()) - BN_num_bits(number) + significandBits + 3);
  const BigNumber quotient = bigNumberOf(0);
  const BigNumber remainder = bigNumberOf(0);
  shiftAndRound(number, shift);
  requireAllocated(BN_div(quotient.get(), remainder.get(), number, power.get(), scratch.get()) ==
                   1);
  if (BN_is_zero(remainder.get()) == 0) requireAllocated(BN_set_bit(quotient.get(), 0) == 1);
  return nearestFloat(quotient.get(), literal.exponent - shift);
}

// The number in units of 2^exponent.
BigNumber inUnits(const ExtendedFloat& number, int exponent) {
  BigNumber units = bigNumberOf(number.significand);
  shiftAndRound(units.get(), number.exponent - exponent);
  BN_set_negative(units.get(), number.isNegative ? 1 : 0);
  return units;
}

}  // namespace

std::optional<ExtendedFloat> parseFloat(std::string_view word) {
  std::string_view name = word;
  const bool isNegative = takeSign(name);
  if (equalsIgnoreCase(name, "inf") || equalsIgnoreCase(name, "infinity")) {
    return ExtendedFloat{.isNegative = isNegative, .isInfinite = true};
  }
  const std::optional<FloatLiteral> literal = scanFloat(word);
  if (!literal) return std::nullopt;
  if (literal->digits.empty()) return ExtendedFloat();
  ExtendedFloat number = literal->isHexadecimal ? fromHexadecimal(*literal) : fromDecimal(*literal);
  if (number.isInfinite || number.significand == 0) return std::nullopt;
  number.isNegative = isNegative;
  return number;
}

std::uint64_t digitsToParse(std::string_view word) {
  const int added = std::abs(scanFloat(word).value_or(FloatLiteral()).exponent);
  return std::min(word.size(), maxFloatBytes) +
         static_cast<std::uint64_t>(std::min(added, 2 * farthestDecimalPlace));
}

std::optional<ExtendedFloat> finiteSum(const ExtendedFloat& left, const ExtendedFloat& right) {
  if (left.isInfinite || right.isInfinite) return std::nullopt;
  const int exponent = std::min(left.exponent, right.exponent);
  const BigNumber exact = inUnits(left, exponent);
  requireAllocated(BN_add(exact.get(), exact.get(), inUnits(right, exponent).get()) == 1);
  const ExtendedFloat sum = nearestFloat(exact.get(), exponent);
  if (sum.isInfinite) return std::nullopt;
  return sum;
}

int binaryExponent(const ExtendedFloat& number) {
  if (number.significand == 0) return 0;
  return number.exponent + significandBits - 1 - std::countl_zero(number.significand);
}

std::string formatFloat(const ExtendedFloat& number) {
  const BigNumber scaled = bigNumberOf(number.significand);
  requireAllocated(BN_mul_word(scaled.get(), printedScale) == 1);
  shiftAndRound(scaled.get(), number.exponent);
  if (BN_is_zero(scaled.get()) == 1) return "0";
  const auto release = [](char* text) { OPENSSL_free(text); };
  const std::unique_ptr<char, decltype(release)> digits(BN_bn2dec(scaled.get()));
  requireAllocated(digits != nullptr);
  std::string text = digits.get();
  if (text.size() <= printedPlaces) text.insert(0, printedPlaces + 1 - text.size(), '0');
  text.insert(text.size() - printedPlaces, 1, '.');
  text.erase(text.find_last_not_of('0') + 1);
  if (text.ends_with('.')) text.pop_back();
  return number.isNegative ? "-" + text : text;
}

}  // namespace raft::redis
