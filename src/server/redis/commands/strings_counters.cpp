// INCR and its relatives. A missing key counts as 0, and an existing key keeps its deadline.
#include "redis/commands/counters.h"
#include "redis/commands/strings.h"

namespace raft::redis::strings {
namespace {

void addInteger(const WriteCall& call, std::optional<std::int64_t> increment) {
  if (!increment) return call.reply.error(notAnInteger);
  const auto found = call.findString(call.args[1]);
  if (!found) return;
  const Item* item = *found;
  const std::optional<std::int64_t> old = item != nullptr ? parseInteger(item->value()) : 0;
  if (!old) return call.reply.error(notAnInteger);
  std::int64_t sum = 0;
  if (__builtin_add_overflow(*old, *increment, &sum)) return call.reply.error(incrementOverflows);
  call.keys().set(call.args[1], std::to_string(sum), item != nullptr ? item->deadline() : never);
  notify(call, EventClass::String, "incrby", call.args[1]);
  call.reply.integer(sum);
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
  const auto found = call.findString(call.args[1]);
  if (!found) return;
  const Item* item = *found;
  const std::string_view oldText = item != nullptr ? item->value() : "0";
  std::uint64_t steps =
      item != nullptr ? workPerDigit * std::min(oldText.size(), maxFloatBytes) : 0;
  if (call.request.version.value >= 2) steps += workOfParsingFloats(oldText, call.args[2]);
  if (!call.request.spend(steps, call.reply)) return;
  const std::optional<ExtendedFloat> old = parseFloat(oldText);
  const std::optional<ExtendedFloat> increment = parseFloat(call.args[2]);
  if (!old || !increment) return call.reply.error(notAFloat);
  const std::optional<std::string> sum = formatSum(call, *old, *increment);
  if (!sum) return;
  call.keys().set(call.args[1], *sum, item != nullptr ? item->deadline() : never);
  notify(call, EventClass::String, "incrbyfloat", call.args[1]);
  call.reply.bulk(*sum);
}

}  // namespace raft::redis::strings
