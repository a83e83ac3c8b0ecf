// INCR and its relatives. A missing key counts as 0, and an existing key keeps its deadline.
#include <cstdlib>

#include "redis/commands/extended_float.h"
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
// From version 2 on: the work of each digit in digitsToParse(), beyond those of ordinary numbers.
constexpr std::uint64_t stepsPerParsedDigit = 16;
constexpr std::uint64_t freeParsedDigits = 256;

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
  const std::string_view oldText = item != nullptr ? item->value() : "0";
  std::uint64_t steps =
      item != nullptr ? stepsPerDigit * std::min(oldText.size(), maxFloatBytes) : 0;
  if (call.request.version.value >= 2) {
    const std::uint64_t digits = digitsToParse(oldText) + digitsToParse(call.args[2]);
    steps += stepsPerParsedDigit * (digits - std::min(digits, freeParsedDigits));
  }
  if (!call.request.spend(steps, call.reply)) return;
  const std::optional<ExtendedFloat> old = parseFloat(oldText);
  const std::optional<ExtendedFloat> increment = parseFloat(call.args[2]);
  if (!old || !increment) return call.reply.error("ERR value is not a valid float");
  const std::optional<ExtendedFloat> sum = finiteSum(*old, *increment);
  if (!sum) return call.reply.error("ERR increment would produce NaN or Infinity");
  // Three bits make about one digit, before the point or after it.
  const auto newDigits = static_cast<std::uint64_t>(std::abs(binaryExponent(*sum)) / 3);
  if (!call.request.spend(stepsPerDigit * newDigits, call.reply)) return;
  const std::string text = formatFloat(*sum);
  call.data.keys.set(call.args[1], text, item != nullptr ? item->deadline() : never);
  call.reply.bulk(text);
}

}  // namespace raft::redis::strings
