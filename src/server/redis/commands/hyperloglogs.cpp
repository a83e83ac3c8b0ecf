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

// Merges the values of these keys into `all`. If it returns false, it has replied with an error.
bool mergeKeys(const ReadCall& call, Args keys, HyperLogLog& all) {
  if (!call.request.spend(workPerValue * (keys.size() + 1), call.reply)) return false;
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

void pfadd(const WriteCall& call) {
  const std::optional<const Item*> item = call.findString(call.args[1]);
  if (!item) return;
  if (*item != nullptr && HyperLogLog::isDense((*item)->value()))
    return addToDense(call, (*item)->value());
  HyperLogLog value;
  if (!mergeKeys(call.asRead(), call.args.subspan(1, 1), value)) return;
  call.request.work += workPerElement * call.args.size();
  bool hasChanged = *item == nullptr;
  for (const std::string_view element : call.args.subspan(2)) hasChanged |= value.add(element);
  call.reply.integer(hasChanged ? 1 : 0);
  if (hasChanged) write(call, value.encode());
}

void pfcount(const ReadCall& call) {
  HyperLogLog all;
  if (mergeKeys(call, call.args.subspan(1), all)) replyWithCount(call.reply, all.count());
}

void pfmerge(const WriteCall& call) {
  HyperLogLog all;
  if (!mergeKeys(call.asRead(), call.args.subspan(1), all)) return;
  call.reply.ok();
  write(call, all.encode());
}

std::uint64_t bytesOfCount(Args args, const Keyspace&) { return workPerValue * args.size(); }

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
