// INCR and its relatives. A missing key counts as 0, and an existing key keeps its deadline.
#include <array>
#include <cerrno>
#include <charconv>
#include <cmath>
#include <cstdlib>

#include "redis/commands/strings.h"

namespace raft::redis::strings {
namespace {

void addInteger(const WriteCall& call, std::optional<std::int64_t> increment) {
  const Item* item = call.data.keys.find(call.args[1]);
  const std::optional<std::int64_t> old = item != nullptr ? parseInteger(item->value()) : 0;
  if (!increment || !old) return call.reply.error(notAnInteger);
  std::int64_t sum = 0;
  if (__builtin_add_overflow(*old, *increment, &sum)) {
    return call.reply.error("ERR increment or decrement would overflow");
  }
  call.data.keys.set(call.args[1], std::to_string(sum), item != nullptr ? item->deadline() : never);
  call.reply.integer(sum);
}

// The work of parsing or formatting one digit.
constexpr std::uint64_t stepsPerDigit = 256;

// Redis computes with a long double. That has 64 bits of precision on x86-64, and more on other
// processors. Rounding to 64 bits lets members on both reply alike.
long double roundedTo64Bits(long double number) {
  int exponent = 0;
  const long double fraction = std::frexp(number, &exponent);
  return std::ldexp(std::nearbyint(std::ldexp(fraction, 64)), exponent - 64);
}

std::optional<long double> parseFloat(std::string_view word) {
  if (word.empty() || word.size() > maxFloatBytes || word[0] <= ' ') return std::nullopt;
  const std::string text(word);
  char* end = nullptr;
  errno = 0;
  const long double number = std::strtold(text.c_str(), &end);
  const bool isOutOfRange = errno == ERANGE && (std::isinf(number) || number == 0);
  if (end != text.c_str() + text.size() || isOutOfRange || std::isnan(number)) return std::nullopt;
  return number;
}

// Writes at most 17 places after the point, and without an exponent.
std::string formatFloat(long double number) {
  std::array<char, maxFloatBytes> digits = {};
  char* end = std::to_chars(digits.begin(), digits.end(), number, std::chars_format::fixed, 17).ptr;
  std::string text(digits.begin(), end);
  text.erase(text.find_last_not_of('0') + 1);
  if (text.ends_with('.')) text.pop_back();
  return text == "-0" ? "0" : text;
}

}  // namespace

void incr(const WriteCall& call) { addInteger(call, 1); }
void decr(const WriteCall& call) { addInteger(call, -1); }
void incrby(const WriteCall& call) { addInteger(call, parseInteger(call.args[2])); }

void decrby(const WriteCall& call) {
  const std::optional<std::int64_t> increment = parseInteger(call.args[2]);
  if (!increment) return call.reply.error(notAnInteger);
  if (*increment == INT64_MIN) return call.reply.error("ERR decrement would overflow");
  addInteger(call, -*increment);
}

void incrbyfloat(const WriteCall& call) {
  const Item* item = call.data.keys.find(call.args[1]);
  const std::size_t oldDigits = item != nullptr ? std::min(item->value().size(), maxFloatBytes) : 0;
  if (!call.request.spend(stepsPerDigit * oldDigits, call.reply)) return;
  const std::optional<long double> old = item != nullptr ? parseFloat(item->value()) : 0;
  const std::optional<long double> increment = parseFloat(call.args[2]);
  if (!old || !increment) return call.reply.error("ERR value is not a valid float");
  const long double sum = roundedTo64Bits(*old) + roundedTo64Bits(*increment);
  if (!std::isfinite(sum)) return call.reply.error("ERR increment would produce NaN or Infinity");
  // Three bits make about one digit, before the point or after it.
  const auto newDigits = static_cast<std::uint64_t>(sum == 0 ? 0 : std::abs(std::ilogb(sum)) / 3);
  if (!call.request.spend(stepsPerDigit * newDigits, call.reply)) return;
  const std::string text = formatFloat(roundedTo64Bits(sum));
  call.data.keys.set(call.args[1], text, item != nullptr ? item->deadline() : never);
  call.reply.bulk(text);
}

}  // namespace raft::redis::strings
