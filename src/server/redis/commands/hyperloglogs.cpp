// The commands for HyperLogLogs.
#include <array>

#include "redis/commands/collections.h"
#include "redis/commands/groups.h"
#include "redis/keyspace/hyperloglog.h"

namespace raft::redis {
namespace hyperloglogs {
namespace {

// The cost of decoding, counting or encoding one value.
constexpr std::uint64_t workPerValue = HyperLogLog::registerCount;
constexpr std::uint64_t workPerElement = workPerVisit;

constexpr std::size_t maxElementsAddedSparsely = 64;  // each moves the registers after it

// Charges a command that looks at one value, which may be missing. If it returns false, it has
// replied with an error.
bool spendOnValue(const ReadCall& call, const Item* item) {
  const std::uint64_t bytes = item != nullptr ? std::min(item->value().size(), workPerValue) : 0;
  const bool isBySize = pricesByAnswer(call.request.version);
  return call.request.spend(isBySize ? workPerLookup + (2 * bytes) : 2 * workPerValue, call.reply);
}

bool spendOnValues(const ReadCall& call, Args keys) {
  return call.request.spend(workPerValue * (keys.size() + 1), call.reply);
}

// Merges the values of these keys into `all`. If it returns false, it has replied with an error.
bool mergeKeys(const ReadCall& call, Args keys, HyperLogLog& all) {
  for (const std::string_view key : keys) {
    const std::optional<const Item*> item = call.findString(key);
    if (!item) return false;
    if (*item == nullptr) continue;
    const bool hasValidHeader = HyperLogLog::hasValidHeader((*item)->value());
    if (hasValidHeader && all.merge((*item)->value())) continue;
    call.reply.error(hasValidHeader ? "INVALIDOBJ Corrupted HLL object detected"
                                    : "WRONGTYPE Key is not a valid HyperLogLog string value.");
    return false;
  }
  return true;
}

// The first key keeps its deadline.
void write(const WriteCall& call, std::string_view value) {
  const Item* old = call.keys().find(call.args[1]);
  call.keys().set(call.args[1], value, old != nullptr ? old->deadline() : never);
  notify(call, EventClass::String, "pfadd", call.args[1]);
}

void addToDense(const WriteCall& call, std::string_view dense) {
  if (!call.request.spend(workPerElement * call.args.size(), call.reply)) return;
  const std::string changed = HyperLogLog::addToDense(dense, call.args.subspan(2));
  call.request.work += changed.size();
  call.reply.integer(changed.empty() ? 0 : 1);
  if (!changed.empty()) write(call, changed);
}

// The first key's value after PFADD, which is empty if that changes nothing. If it
// returns nothing, it has replied with an error.
std::optional<std::string> withElements(const ReadCall& call, const Item* item) {
  const Args elements = call.args.subspan(2);
  const auto old = item != nullptr ? std::optional(item->value()) : std::nullopt;
  if (elements.size() <= maxElementsAddedSparsely && (!old || HyperLogLog::hasValidHeader(*old))) {
    if (auto sparse = HyperLogLog::addToSparse(old, elements)) return sparse;
  }
  HyperLogLog value;
  if (!mergeKeys(call, call.args.subspan(1, 1), value)) return std::nullopt;
  bool hasChanged = item == nullptr;
  for (const std::string_view element : elements) hasChanged |= value.add(element);
  return hasChanged ? value.encode() : "";
}

void pfadd(const WriteCall& call) {
  const std::optional<const Item*> item = call.findString(call.args[1]);
  if (!item) return;
  if (*item != nullptr && HyperLogLog::isDense((*item)->value()))
    return addToDense(call, (*item)->value());
  if (!spendOnValue(call.asRead(), *item)) return;
  const std::optional<std::string> changed = withElements(call.asRead(), *item);
  if (!changed) return;
  call.request.work += workPerElement * call.args.size();
  call.reply.integer(changed->empty() ? 0 : 1);
  if (!changed->empty()) write(call, *changed);
}

// Returns nothing for a value that is no valid HyperLogLog.
std::optional<std::uint64_t> countOf(const Item& item) {
  if (item.memo()) return item.memo();
  if (item.type() != ValueType::String || !HyperLogLog::hasValidHeader(item.value())) return {};
  const std::optional<std::uint64_t> count = HyperLogLog::countOf(item.value());
  if (count) item.setMemo(*count);
  return count;
}

void pfcount(const ReadCall& call) {
  const Args keys = call.args.subspan(1);
  if (keys.size() == 1) {
    if (!spendOnValue(call, call.keys().find(keys[0]))) return;
    const Item* item = call.find(keys[0]);
    if (const auto count = item != nullptr ? countOf(*item) : 0)
      return replyWithCount(call.reply, *count);
  } else if (!spendOnValues(call, keys)) {
    return;
  }
  HyperLogLog all;
  if (mergeKeys(call, keys, all)) replyWithCount(call.reply, all.count());
}

void pfmerge(const WriteCall& call) {
  HyperLogLog all;
  const Args keys = call.args.subspan(1);
  if (!spendOnValues(call.asRead(), keys) || !mergeKeys(call.asRead(), keys, all)) return;
  call.reply.ok();
  write(call, all.encode());
}

std::uint64_t bytesOfCount(Args args, const Keyspace& keys) {
  if (args.size() > 2) return workPerValue * args.size();
  const Item* item = keys.find(args[1]);
  return item == nullptr || item->memo() ? 0 : item->value().size();
}

constexpr auto rows = std::to_array<CommandSpec>({
    {.name = "pfadd",
     .arity = -2,
     .flags = CommandSpec::Write | CommandSpec::DenyOom | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"write hyperloglog fast", Access::Write},
     .handler = pfadd,
     .summary = "Adds elements to a HyperLogLog, and tells whether it has changed.",
     .syntax = "hll [member...]",
     .since = 3},
    {.name = "pfcount",
     .arity = -2,
     .flags = CommandSpec::ReadOnly,
     .keys = allKeys,
     .needs = {"read hyperloglog slow", Access::Read},
     .handler = pfcount,
     .summary = "Estimates the number of distinct elements in HyperLogLogs.",
     .syntax = "hll...",
     .since = 3,
     .visitedBytes = bytesOfCount},
    {.name = "pfmerge",
     .arity = -2,
     .flags = CommandSpec::Write | CommandSpec::DenyOom,
     .keys = allKeys,
     .needs = {"write hyperloglog slow", Access::ReadWrite, Access::Read},
     .handler = pfmerge,
     .summary = "Adds the elements of HyperLogLogs to the first one.",
     .syntax = "hll...",
     .since = 3},
});

}  // namespace
}  // namespace hyperloglogs

std::span<const CommandSpec> hyperLogLogCommands() { return hyperloglogs::rows; }

}  // namespace raft::redis
