// Numbers of a history, compared by value and not by notation.
#include <algorithm>
#include <charconv>
#include <cstdint>
#include <cstdlib>
#include <format>
#include <numeric>
#include <utility>

#include "check/form.h"

namespace raft::check {
namespace {

// digits × 10^exponent.
struct Decimal {
  std::string digits;
  std::int64_t exponent = 0;
};
constexpr std::int64_t farthest = 1'000'000'000'000;  // exponent; larger ones count as this

// One text for each value, without redundant zeros. It has an exponent only if it would have many
// zeros.
std::string textOf(Decimal value) {
  std::string& digits = value.digits;
  digits.erase(0, std::min(digits.find_first_not_of('0'), digits.size()));
  if (digits.empty()) return "0";
  const std::size_t used = digits.find_last_not_of('0') + 1;
  value.exponent += static_cast<std::int64_t>(digits.size() - used);
  digits.resize(used);
  const std::int64_t point = static_cast<std::int64_t>(used) + value.exponent;  // digits before it
  const auto zeros = [](std::int64_t count) {
    return std::string(static_cast<std::size_t>(count), '0');
  };
  if (value.exponent >= 0 && value.exponent <= 20) return digits + zeros(value.exponent);
  if (value.exponent < 0 && point > -6) {
    if (point <= 0) return "0." + zeros(-point) + digits;
    return digits.insert(static_cast<std::size_t>(point), ".");
  }
  if (used > 1) digits.insert(1, ".");
  return digits + "e" + std::to_string(point - 1);
}

// Each of these takes something off the front of a text, if it is there.
bool take(std::string_view& text, std::string_view anyOf) {
  if (text.empty() || anyOf.find(text[0]) == anyOf.npos) return false;
  text.remove_prefix(1);
  return true;
}

std::string_view takeDigits(std::string_view& text) {
  const std::string_view digits = text.substr(0, text.find_first_not_of("0123456789"));
  text.remove_prefix(digits.size());
  return digits;
}

// "12.5e3".
std::optional<Decimal> takeDecimal(std::string_view& text) {
  Decimal out{std::string(takeDigits(text))};
  if (out.digits.empty()) return std::nullopt;
  if (take(text, ".")) {
    const std::string_view behind = takeDigits(text);
    out.digits += behind;
    out.exponent = -static_cast<std::int64_t>(behind.size());
  }
  if (!take(text, "eE")) return out;
  const bool negative = text.starts_with("-");
  take(text, "+-");
  const std::string_view digits = takeDigits(text);
  if (digits.empty()) return std::nullopt;
  std::int64_t exponent = farthest;
  std::from_chars(digits.data(), digits.data() + digits.size(), exponent);
  out.exponent += std::min(exponent, farthest) * (negative ? -1 : 1);
  return out;
}

// The shortest digits for the nearest double. Nothing if there is none of that size.
std::optional<Decimal> nearestDouble(std::string_view text) {
  double value = 0;
  const auto read = std::from_chars(text.data(), text.data() + text.size(), value);
  if (read.ec != std::errc()) return std::nullopt;
  const std::string shortest = std::format("{}", value);
  std::string_view rest = shortest;
  return takeDecimal(rest);
}

std::uint32_t digitOf(char digit) {
  std::uint32_t value = 99;
  std::from_chars(&digit, &digit + 1, value, 36);
  return value;
}

// The value of digits in another base than 10.
Decimal fromBase(std::string_view digits, std::uint32_t base) {
  std::string decimal = "0";  // the last digit first
  for (const char digit : digits) {
    std::uint32_t carry = digitOf(digit);
    for (char& place : decimal) {
      carry += base * static_cast<std::uint32_t>(place - '0');
      place = static_cast<char>('0' + carry % 10);
      carry /= 10;
    }
    for (; carry > 0; carry /= 10) decimal += static_cast<char>('0' + carry % 10);
  }
  return {std::string(decimal.rbegin(), decimal.rend())};
}

// "1/3", or a decimal if it is finite. Requires at most 18 digits, so that ten times a remainder
// fits 64 bits.
std::string fraction(std::uint64_t numerator, std::uint64_t denominator) {
  Decimal out{std::to_string(numerator / denominator)};
  std::uint64_t left = numerator % denominator;
  // A finite one has fewer digits than this, because the denominator is less than 2^60.
  for (; left != 0 && out.exponent > -60; left %= denominator) {
    left *= 10;
    out.digits += static_cast<char>('0' + left / denominator);
    --out.exponent;
  }
  if (left == 0) return textOf(std::move(out));
  const std::uint64_t common = std::gcd(numerator, denominator);
  return std::to_string(numerator / common) + "/" + std::to_string(denominator / common);
}

// The base of a number that begins with 0x, 0 or 2r, otherwise 10. Takes this prefix off.
std::uint32_t takeBase(std::string_view& digits) {
  const std::size_t r = digits.find_first_of("rR");
  std::uint32_t base = 10;
  if (digits.starts_with("0x") || digits.starts_with("0X")) {
    base = 16;
    digits.remove_prefix(2);
  } else if (r == 1 || r == 2) {
    std::from_chars(digits.data(), digits.data() + r, base);
    digits.remove_prefix(r + 1);
  } else if (digits.size() > 1 && digits[0] == '0' &&
             digits.find_first_not_of("0123456789") == digits.npos) {
    base = 8;
    digits.remove_prefix(1);
  }
  return base;
}

// The canonical text of a number without a sign. Nothing if it is not a number.
std::optional<std::string> canonical(std::string_view text) {
  const std::string asItStands(text);
  std::string_view rest = text;
  const std::string_view above = takeDigits(rest);
  if (!above.empty() && rest.empty() && text.size() <= 18 && text[0] != '0') return asItStands;
  std::string_view whole = text.substr(0, text.size() - (text.ends_with("N") ? 1 : 0));
  if (const std::uint32_t base = takeBase(whole); base != 10) {
    const auto isDigit = [&](char digit) { return digitOf(digit) < base; };
    if (base < 2 || base > 36 || whole.empty() || !std::ranges::all_of(whole, isDigit)) return {};
    return whole.size() > 1000 ? asItStands : textOf(fromBase(whole, base));
  }
  if (take(rest, "/")) {
    const std::string_view below = takeDigits(rest);
    if (above.empty() || below.empty() || !rest.empty()) return {};
    std::uint64_t numbers[2] = {};
    std::from_chars(above.data(), above.data() + above.size(), numbers[0]);
    std::from_chars(below.data(), below.data() + below.size(), numbers[1]);
    const bool fits = above.size() <= 18 && below.size() <= 18 && numbers[1] != 0;
    return fits ? fraction(numbers[0], numbers[1]) : asItStands;
  }
  if (!above.empty() && (rest.empty() || rest == "N")) return textOf({std::string(above)});
  rest = text;
  const std::optional<Decimal> exact = takeDecimal(rest);
  if (!exact || (!rest.empty() && rest != "M")) return {};
  if (std::abs(exact->exponent) > farthest / 2) return asItStands;
  return textOf(rest.empty() ? nearestDouble(text).value_or(*exact) : *exact);
}

}  // namespace

std::optional<std::string> canonicalNumber(std::string_view text) {
  const bool negative = text.starts_with("-");
  take(text, "+-");
  std::optional<std::string> out = canonical(text);
  if (out && negative && out != "0") out->insert(0, "-");
  return out;
}

}  // namespace raft::check
