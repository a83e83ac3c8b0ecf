// The commands for hashes.
#include <array>
#include <string>

#include "redis/commands/counters.h"
#include "redis/commands/groups.h"
#include "redis/commands/sampling.h"
#include "redis/commands/scan.h"
#include "redis/keyspace/hashed.h"

namespace raft::redis {
namespace hashes {
namespace {

std::optional<std::string_view> valueOf(const Elements& hash, std::string_view field) {
  return hash.find(hashed::keyOf(field));
}

void writeValue(Reply& reply, std::string_view value) { reply.bulk(value); }

void replyWithField(Reply& reply, const Elements& hash, std::string_view field) {
  const std::optional<std::string_view> value = valueOf(hash, field);
  value ? reply.bulk(*value) : reply.null();
}

// Requires that the key has no other type. Returns how many of the fields are new.
std::uint64_t setFields(const WriteCall& call, Args pairs, std::string_view event = "hset") {
  std::uint64_t added = 0;
  call.keys().edit(call.args[1], ValueType::Hash, [&](Elements& hash) {
    for (std::size_t i = 0; i < pairs.size(); i += 2) {
      added += hash.put(hashed::keyOf(pairs[i]), pairs[i + 1]) ? 1U : 0U;
    }
    return true;
  });
  notify(call, EventClass::Hash, event, call.args[1]);
  return added;
}

// If it returns nothing, it has replied with an error.
std::optional<std::uint64_t> setPairs(const WriteCall& call) {
  if (call.args.size() % 2 == 1) {
    call.reply.error(wrongArityText(lowerCase(call.args[0])));
    return std::nullopt;
  }
  if (call.findElements(call.args[1], ValueType::Hash) == nullptr) return std::nullopt;
  return setFields(call, call.args.subspan(2));
}

void hset(const WriteCall& call) {
  if (const auto added = setPairs(call)) replyWithCount(call.reply, *added);
}

void hmset(const WriteCall& call) {
  if (setPairs(call)) call.reply.ok();
}

void hsetnx(const WriteCall& call) {
  const Elements* hash = call.findElements(call.args[1], ValueType::Hash);
  if (hash == nullptr) return;
  replyWithCount(call.reply,
                 valueOf(*hash, call.args[2]) ? 0 : setFields(call, call.args.subspan(2)));
}

void hget(const ReadCall& call) {
  const Elements* hash = call.findElements(call.args[1], ValueType::Hash);
  if (hash != nullptr) replyWithField(call.reply, *hash, call.args[2]);
}

void hmget(const ReadCall& call) {
  const Elements* hash = call.findElements(call.args[1], ValueType::Hash);
  if (hash == nullptr) return;
  call.reply.array(call.args.size() - 2);
  for (const std::string_view field : call.args.subspan(2))
    replyWithField(call.reply, *hash, field);
}

void hlen(const ReadCall& call) {
  const Elements* hash = call.findElements(call.args[1], ValueType::Hash);
  if (hash != nullptr) replyWithCount(call.reply, hash->size());
}

void hexists(const ReadCall& call) {
  const Elements* hash = call.findElements(call.args[1], ValueType::Hash);
  if (hash != nullptr) call.reply.integer(valueOf(*hash, call.args[2]) ? 1 : 0);
}

void hstrlen(const ReadCall& call) {
  const Elements* hash = call.findElements(call.args[1], ValueType::Hash);
  if (hash != nullptr) replyWithCount(call.reply, valueOf(*hash, call.args[2]).value_or("").size());
}

void hdel(const WriteCall& call) { removeNames(call, ValueType::Hash); }

void replyWithAll(const ReadCall& call, bool hasFields, bool hasValues) {
  const Elements* hash = call.findElements(call.args[1], ValueType::Hash);
  if (hash == nullptr || !spendOnVisits(call, hash->size())) return;
  hasFields&& hasValues ? call.reply.map(hash->size()) : call.reply.array(hash->size());
  hash->visit([&](Element element) {
    if (hasFields) call.reply.bulk(hashed::nameOf(element));
    if (hasValues) call.reply.bulk(element.value);
    return !call.reply.isTruncated();
  });
}

void hkeys(const ReadCall& call) { replyWithAll(call, true, false); }
void hvals(const ReadCall& call) { replyWithAll(call, false, true); }
void hgetall(const ReadCall& call) { replyWithAll(call, true, true); }

void hincrby(const WriteCall& call) {
  const std::optional<std::int64_t> increment = parseInteger(call.args[3]);
  if (!increment) return call.reply.error(notAnInteger);
  const Elements* hash = call.findElements(call.args[1], ValueType::Hash);
  if (hash == nullptr) return;
  const std::optional<std::int64_t> old = parseInteger(valueOf(*hash, call.args[2]).value_or("0"));
  if (!old) return call.reply.error("ERR hash value is not an integer");
  std::int64_t sum = 0;
  if (__builtin_add_overflow(*old, *increment, &sum)) return call.reply.error(incrementOverflows);
  const std::string text = std::to_string(sum);
  setFields(call, std::to_array<std::string_view>({call.args[2], text}), "hincrby");
  call.reply.integer(sum);
}

void hincrbyfloat(const WriteCall& call) {
  if (!call.request.spend(workOfParsingFloats("", call.args[3]), call.reply)) return;
  const std::optional<ExtendedFloat> increment = parseFloat(call.args[3]);
  if (!increment) return call.reply.error(notAFloat);
  if (increment->isInfinite) return call.reply.error("ERR value is NaN or Infinity");
  const Elements* hash = call.findElements(call.args[1], ValueType::Hash);
  if (hash == nullptr) return;
  const std::string_view oldText = valueOf(*hash, call.args[2]).value_or("0");
  if (!call.request.spend(workOfParsingFloats(oldText, ""), call.reply)) return;
  const std::optional<ExtendedFloat> old = parseFloat(oldText);
  if (!old) return call.reply.error("ERR hash value is not a float");
  const std::optional<std::string> sum = formatSum(call, *old, *increment);
  if (!sum) return;
  setFields(call, std::to_array<std::string_view>({call.args[2], *sum}), "hincrbyfloat");
  call.reply.bulk(*sum);
}

void hrandfield(const ReadCall& call) {
  replyWithRandomMembers(call, {ValueType::Hash, "withvalues", writeValue});
}

void hscan(const ReadCall& call) { scanElements(call, ValueType::Hash, writeValue); }

constexpr auto rows = std::to_array<CommandSpec>({
    {.name = "hset",
     .arity = -4,
     .flags = CommandSpec::Write | CommandSpec::DenyOom | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"write hash fast", Access::Write},
     .traits = trait::quick,
     .handler = hset,
     .summary = "Writes fields, and counts the new ones.",
     .since = 2},
    {.name = "hmset",
     .arity = -4,
     .flags = CommandSpec::Write | CommandSpec::DenyOom | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"write hash fast", Access::Write},
     .handler = hmset,
     .summary = "Writes fields.",
     .since = 2},
    {.name = "hsetnx",
     .arity = 4,
     .flags = CommandSpec::Write | CommandSpec::DenyOom | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"write hash fast", Access::Write},
     .handler = hsetnx,
     .summary = "Writes a field if it is missing.",
     .since = 2},
    {.name = "hget",
     .arity = 3,
     .flags = CommandSpec::ReadOnly | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"read hash fast", Access::Read},
     .handler = hget,
     .summary = "Reads a field.",
     .since = 2},
    {.name = "hmget",
     .arity = -3,
     .flags = CommandSpec::ReadOnly | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"read hash fast", Access::Read},
     .handler = hmget,
     .summary = "Reads several fields.",
     .since = 2},
    {.name = "hlen",
     .arity = 2,
     .flags = CommandSpec::ReadOnly | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"read hash fast"},
     .handler = hlen,
     .summary = "Counts the fields of a hash.",
     .since = 2},
    {.name = "hexists",
     .arity = 3,
     .flags = CommandSpec::ReadOnly | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"read hash fast"},
     .handler = hexists,
     .summary = "Tells whether a field exists.",
     .since = 2},
    {.name = "hstrlen",
     .arity = 3,
     .flags = CommandSpec::ReadOnly | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"read hash fast"},
     .handler = hstrlen,
     .summary = "Counts the bytes of a field's value.",
     .since = 2},
    {.name = "hdel",
     .arity = -3,
     .flags = CommandSpec::Write | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"write hash fast", Access::Write},
     .traits = trait::quick,
     .handler = hdel,
     .summary = "Removes fields, and counts those that were there.",
     .since = 2},
    {.name = "hkeys",
     .arity = 2,
     .flags = CommandSpec::ReadOnly,
     .keys = oneKey,
     .needs = {"read hash slow", Access::Read},
     .handler = hkeys,
     .summary = "Returns all field names.",
     .since = 2,
     .visitedBytes = bytesOfFirstKey},
    {.name = "hvals",
     .arity = 2,
     .flags = CommandSpec::ReadOnly,
     .keys = oneKey,
     .needs = {"read hash slow", Access::Read},
     .handler = hvals,
     .summary = "Reads the values of all fields.",
     .since = 2,
     .visitedBytes = bytesOfFirstKey},
    {.name = "hgetall",
     .arity = 2,
     .flags = CommandSpec::ReadOnly,
     .keys = oneKey,
     .needs = {"read hash slow", Access::Read},
     .handler = hgetall,
     .summary = "Reads all fields with their values.",
     .since = 2,
     .visitedBytes = bytesOfFirstKey},
    {.name = "hincrby",
     .arity = 4,
     .flags = CommandSpec::Write | CommandSpec::DenyOom | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"write hash fast", Access::ReadWrite},
     .traits = trait::quick,
     .handler = hincrby,
     .summary = "Adds an integer to a field.",
     .since = 2},
    {.name = "hincrbyfloat",
     .arity = 4,
     .flags = CommandSpec::Write | CommandSpec::DenyOom | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"write hash fast", Access::ReadWrite},
     .handler = hincrbyfloat,
     .summary = "Adds a decimal number to a field.",
     .since = 2},
    {.name = "hrandfield",
     .arity = -2,
     .flags = CommandSpec::ReadOnly,
     .keys = oneKey,
     .needs = {"read hash slow", Access::Read},
     .handler = hrandfield,
     .summary = "Returns random fields.",
     .since = 2,
     .visitedBytes = bytesOfRandomMembers},
    {.name = "hscan",
     .arity = -3,
     .flags = CommandSpec::ReadOnly,
     .keys = oneKey,
     .needs = {"read hash slow", Access::Read},
     .handler = hscan,
     .summary = "Reads the next few fields after a cursor.",
     .since = 2,
     .visitedBytes = bytesOfElementScan},
});

}  // namespace
}  // namespace hashes

std::span<const CommandSpec> hashCommands() { return hashes::rows; }

}  // namespace raft::redis
