#include "redis/commands/doubles.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstdint>

#include "redis/commands/extended_float.h"

namespace raft::redis {
namespace doubles {
namespace {

struct Rounded {
  double value = 0;
  bool isOutOfRange = false;  // the value has become infinite or zero
};

// Whether a decimal number that is out of range is too large, and not too small. It has no sign.
bool isHuge(std::string_view text) {
  const std::string_view digits = text.substr(0, text.find_first_of("eE"));
  const std::string_view exponentText = text.substr(digits.size());
  std::int64_t exponent = 0;
  for (const char c : exponentText) {
    if (c < '0' || c > '9') continue;
    exponent = std::min<std::int64_t>(10 * exponent + (c - '0'), INT32_MAX);
  }
  const auto point = static_cast<std::int64_t>(std::min(digits.find('.'), digits.size()));
  const auto first = static_cast<std::int64_t>(digits.find_first_not_of("0."));
  return point - first + (exponentText.contains('-') ? -exponent : exponent) > 0;
}

std::optional<Rounded> parseDecimal(std::string_view text) {
  double value = 0;
  const auto [end, error] = std::from_chars(text.begin(), text.end(), value);
  if (error == std::errc::invalid_argument || end != text.end() || std::isnan(value)) {
    return std::nullopt;
  }
  if (error == std::errc()) return Rounded{value};
  return Rounded{isHuge(text) ? HUGE_VAL : 0, true};
}

std::optional<Rounded> parseHexadecimal(std::string_view text) {
  const std::optional<ExtendedFloat> wide = parseFloat(text);
  if (!wide) return std::nullopt;
  const double value = std::ldexp(static_cast<double>(wide->significand), wide->exponent);
  return Rounded{value, std::isinf(value) || (value == 0 && wide->significand != 0)};
}

std::optional<Rounded> parse(std::string_view text) {
  if (text.size() > maxFloatBytes) return std::nullopt;
  const bool isNegative = text.starts_with('-');
  if (isNegative || text.starts_with('+')) text.remove_prefix(1);
  if (text.empty() || text.starts_with('-')) return std::nullopt;
  const bool isHexadecimal = text.starts_with("0x") || text.starts_with("0X");
  std::optional<Rounded> number = isHexadecimal ? parseHexadecimal(text) : parseDecimal(text);
  if (number && isNegative) number->value = -number->value;
  return number;
}

std::string_view numberIn(std::string_view word) {
  word = word.substr(0, word.find('\0'));
  if (word.empty()) return "0";
  return word.substr(std::min(word.find_first_not_of(" \t\n\v\f\r"), word.size()));
}

}  // namespace
}  // namespace doubles

std::optional<double> parseDouble(std::string_view word) {
  const auto number = doubles::parse(word);
  if (!number || number->isOutOfRange) return std::nullopt;
  return number->value;
}

std::optional<double> parseLenientDouble(std::string_view word) {
  const auto number = doubles::parse(doubles::numberIn(word));
  if (!number) return std::nullopt;
  return number->value;
}

std::optional<double> parseSortWeight(std::string_view word) {
  return parseDouble(doubles::numberIn(word));
}

std::string_view formatNumber(double number, std::array<char, 40>& buffer) {
  char* const begin = buffer.data();
  const auto write = [&](auto... what) {
    return std::string_view(begin, std::to_chars(begin, &buffer.back(), what...).ptr);
  };
  if (std::isnan(number)) return "nan";
  if (std::isinf(number)) return number < 0 ? "-inf" : "inf";
  if (std::abs(number) <= 0x1p62 && number == std::floor(number)) {
    return write(static_cast<std::int64_t>(number));
  }
  const std::string_view text = write(number, std::chars_format::scientific);
  const std::size_t e = text.find('e');
  const auto digits = std::ranges::count_if(text.substr(0, e), [](char c) { return c >= '0'; });
  int magnitude = 0;
  std::from_chars(&text[e + 2], text.end(), magnitude);
  const auto zeros = (text[e + 1] == '-' ? -magnitude : magnitude) + 1 - digits;
  if (zeros < 0 && (zeros > -7 || magnitude < 4)) return write(number, std::chars_format::fixed);
  if (zeros >= 0 && zeros <= 7) {
    return {begin, std::fill_n(std::remove(begin, begin + e, '.'), zeros, '0')};
  }
  return {begin, std::to_chars(begin + e + 2, &buffer.back(), magnitude).ptr};
}

void replyWithDouble(Reply& reply, double number) {
  std::array<char, 40> buffer = {};
  reply.doubleValue(number == 0 && std::signbit(number) ? "-0" : formatNumber(number, buffer));
}

}  // namespace raft::redis
