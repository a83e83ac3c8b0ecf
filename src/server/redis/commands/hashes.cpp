// The commands for hashes.
#include "redis/commands/hashes.h"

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

std::optional<fields::Live> fieldsOf(const Item* item, const ReadCall& call) {
  if (item == nullptr || item->type() == ValueType::Hash)
    return fields::Live(item, call.keys().now(), &call.request.validUntil);
  call.reply.error(wrongType);
  return std::nullopt;
}

}  // namespace

std::optional<fields::Live> findFields(const ReadCall& call) {
  return fieldsOf(call.find(call.args[1]), call);
}

std::optional<fields::Live> findNamedFields(const ReadCall& call) {
  return fieldsOf(call.findKey(call.args[1]), call);
}

std::optional<Elements> withoutExpired(const ReadCall& call, const fields::Live& hash) {
  if (!hash.haveDeadlines()) return hash.elements();
  // It removes a few from a copy, or else collects the others.
  const std::uint64_t count = fields::count(hash.elements());
  const std::uint64_t lookups = std::min(lookupsPerFreedField * hash.expired(), count);
  if (!call.request.spend(workPerLookup * lookups, call.reply)) return std::nullopt;
  Elements live;
  if (lookups < count || fields::haveOrder(hash.elements())) {
    live = hash.elements();
    fields::removeEarliest(live, hash.expired());
    return live;
  }
  hash.elements().visit(0, count, [&](Element field) {
    if (hash.deadlineOf(hashed::nameOf(field)) >= call.keys().now())
      live.put(field.key, field.value);
    return true;
  });
  return live;
}

void replyWithFields(Reply& reply, const fields::Live& hash, Args names) {
  reply.array(names.size());
  for (const std::string_view name : names) {
    const std::optional<std::string_view> value = hash.find(name);
    value ? reply.bulk(*value) : reply.null();
  }
}

std::uint64_t putFields(const WriteCall& call, const fields::Live& hash, Args pairs,
                        OldDeadline old) {
  std::uint64_t added = 0;
  const Millis now = call.keys().now();
  call.keys().edit(call.args[1], ValueType::Hash, [&](Elements& elements) {
    fields::Editor editor(elements, ordersFields(call.request.version));
    for (std::size_t i = 0; i < pairs.size(); i += 2) {
      const Millis deadline = hash.haveDeadlines() ? fields::deadlineOf(elements, pairs[i]) : never;
      if (deadline < (old == OldDeadline::Kept ? now : never))
        fields::setDeadline(elements, pairs[i], never);
      if (deadline < now) editor.remove(pairs[i]);
      added += editor.put(pairs[i], pairs[i + 1]) ? 1U : 0U;
    }
    editor.finish();
    return true;
  });
  return added;
}

std::uint64_t removeFields(const WriteCall& call, const fields::Live& hash, Args names) {
  std::uint64_t removed = 0;
  const Millis now = call.keys().now();
  call.keys().edit(call.args[1], ValueType::Hash, [&](Elements& elements) {
    fields::Editor editor(elements, false);
    for (const std::string_view name : names) {
      if (hash.haveDeadlines() && fields::deadlineOf(elements, name) < now) continue;
      if (hash.haveDeadlines()) fields::setDeadline(elements, name, never);
      removed += editor.remove(name) ? 1U : 0U;
    }
    editor.finish();
    return removed > 0;
  });
  if (removed > 0) notifyRemoval(call, EventClass::Hash, "hdel", call.args[1]);
  return removed;
}

namespace {

void writeValue(Reply& reply, const Element& field) { reply.bulk(field.value); }

std::uint64_t setFields(const WriteCall& call, const fields::Live& hash) {
  const std::uint64_t added = putFields(call, hash, call.args.subspan(2), OldDeadline::Dropped);
  notify(call, EventClass::Hash, "hset", call.args[1]);
  return added;
}

void setCounter(const WriteCall& call, const fields::Live& hash, std::string_view value) {
  putFields(call, hash, std::array{call.args[2], value}, OldDeadline::Kept);
  notify(call, EventClass::Hash, call.args[0], call.args[1]);
}

// If it returns nothing, it has replied with an error.
std::optional<std::uint64_t> setPairs(const WriteCall& call) {
  if (call.args.size() % 2 == 1) {
    call.reply.error(wrongArityText(lowerCase(call.args[0])));
    return std::nullopt;
  }
  const auto hash = findNamedFields(call.asRead());
  if (!hash) return std::nullopt;
  return setFields(call, *hash);
}

void hset(const WriteCall& call) {
  if (const auto added = setPairs(call)) replyWithCount(call.reply, *added);
}

void hmset(const WriteCall& call) {
  if (setPairs(call)) call.reply.ok();
}

void hsetnx(const WriteCall& call) {
  if (const auto hash = findNamedFields(call.asRead()))
    replyWithCount(call.reply, hash->find(call.args[2]) ? 0 : setFields(call, *hash));
}

void hget(const ReadCall& call) {
  const auto hash = findNamedFields(call);
  if (!hash) return;
  const std::optional<std::string_view> value = hash->find(call.args[2]);
  value ? call.reply.bulk(*value) : call.reply.null();
}

void hmget(const ReadCall& call) {
  if (const auto hash = findNamedFields(call))
    replyWithFields(call.reply, *hash, call.args.subspan(2));
}

void hlen(const ReadCall& call) {
  if (const auto hash = findFields(call)) replyWithCount(call.reply, hash->size());
}

void hexists(const ReadCall& call) {
  if (const auto hash = findNamedFields(call)) call.reply.integer(hash->find(call.args[2]) ? 1 : 0);
}

void hstrlen(const ReadCall& call) {
  if (const auto hash = findNamedFields(call))
    replyWithCount(call.reply, hash->find(call.args[2]).value_or("").size());
}

void hdel(const WriteCall& call) {
  if (const auto hash = findNamedFields(call.asRead()))
    replyWithCount(call.reply, removeFields(call, *hash, call.args.subspan(2)));
}

void replyWithAll(const ReadCall& call, bool hasFields, bool hasValues) {
  const auto hash = findFields(call);
  if (!hash) return;
  const std::uint64_t size = hash->size();
  if (!spendOnVisits(call, size)) return;
  const std::optional<Elements> live = withoutExpired(call, *hash);
  if (!live) return;
  hasFields&& hasValues ? call.reply.map(size) : call.reply.array(size);
  fields::visit(*live, [&](const Element& element) {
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
  const auto hash = findNamedFields(call.asRead());
  if (!hash) return;
  const std::optional<std::int64_t> old = parseInteger(hash->find(call.args[2]).value_or("0"));
  if (!old) return call.reply.error("ERR hash value is not an integer");
  std::int64_t sum = 0;
  if (__builtin_add_overflow(*old, *increment, &sum)) return call.reply.error(incrementOverflows);
  setCounter(call, *hash, std::to_string(sum));
  call.reply.integer(sum);
}

void hincrbyfloat(const WriteCall& call) {
  if (!call.request.spend(workOfParsingFloats("", call.args[3]), call.reply)) return;
  const std::optional<ExtendedFloat> increment = parseFloat(call.args[3]);
  if (!increment) return call.reply.error(notAFloat);
  if (increment->isInfinite) return call.reply.error("ERR value is NaN or Infinity");
  const auto hash = findNamedFields(call.asRead());
  if (!hash) return;
  const std::string_view oldText = hash->find(call.args[2]).value_or("0");
  if (!call.request.spend(workOfParsingFloats(oldText, ""), call.reply)) return;
  const std::optional<ExtendedFloat> old = parseFloat(oldText);
  if (!old) return call.reply.error("ERR hash value is not a float");
  const std::optional<std::string> sum = formatSum(call, *old, *increment);
  if (!sum) return;
  setCounter(call, *hash, *sum);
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
     .syntax = "hash (field value)...",
     .since = 2},
    {.name = "hmset",
     .arity = -4,
     .flags = CommandSpec::Write | CommandSpec::DenyOom | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"write hash fast", Access::Write},
     .handler = hmset,
     .summary = "Writes fields.",
     .syntax = "hash (field value)...",
     .since = 2},
    {.name = "hsetnx",
     .arity = 4,
     .flags = CommandSpec::Write | CommandSpec::DenyOom | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"write hash fast", Access::Write},
     .handler = hsetnx,
     .summary = "Writes a field if it is missing.",
     .syntax = "hash field value",
     .since = 2},
    {.name = "hget",
     .arity = 3,
     .flags = CommandSpec::ReadOnly | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"read hash fast", Access::Read},
     .handler = hget,
     .summary = "Reads a field.",
     .syntax = "hash field",
     .since = 2},
    {.name = "hmget",
     .arity = -3,
     .flags = CommandSpec::ReadOnly | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"read hash fast", Access::Read},
     .handler = hmget,
     .summary = "Reads several fields.",
     .syntax = "hash field...",
     .since = 2},
    {.name = "hlen",
     .arity = 2,
     .flags = CommandSpec::ReadOnly | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"read hash fast"},
     .handler = hlen,
     .summary = "Counts the fields of a hash.",
     .syntax = "hash",
     .since = 2},
    {.name = "hexists",
     .arity = 3,
     .flags = CommandSpec::ReadOnly | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"read hash fast"},
     .handler = hexists,
     .summary = "Tells whether a field exists.",
     .syntax = "hash field",
     .since = 2},
    {.name = "hstrlen",
     .arity = 3,
     .flags = CommandSpec::ReadOnly | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"read hash fast"},
     .handler = hstrlen,
     .summary = "Counts the bytes of a field's value.",
     .syntax = "hash field",
     .since = 2},
    {.name = "hdel",
     .arity = -3,
     .flags = CommandSpec::Write | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"write hash fast", Access::Write},
     .traits = trait::quick,
     .handler = hdel,
     .summary = "Removes fields, and counts those that were there.",
     .syntax = "hash field...",
     .since = 2},
    {.name = "hkeys",
     .arity = 2,
     .flags = CommandSpec::ReadOnly,
     .keys = oneKey,
     .needs = {"read hash slow", Access::Read},
     .handler = hkeys,
     .summary = "Returns all field names.",
     .syntax = "hash",
     .since = 2,
     .visitedBytes = bytesOfFirstKey},
    {.name = "hvals",
     .arity = 2,
     .flags = CommandSpec::ReadOnly,
     .keys = oneKey,
     .needs = {"read hash slow", Access::Read},
     .handler = hvals,
     .summary = "Reads the values of all fields.",
     .syntax = "hash",
     .since = 2,
     .visitedBytes = bytesOfFirstKey},
    {.name = "hgetall",
     .arity = 2,
     .flags = CommandSpec::ReadOnly,
     .keys = oneKey,
     .needs = {"read hash slow", Access::Read},
     .handler = hgetall,
     .summary = "Reads all fields with their values.",
     .syntax = "hash",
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
     .syntax = "hash field integer",
     .since = 2},
    {.name = "hincrbyfloat",
     .arity = 4,
     .flags = CommandSpec::Write | CommandSpec::DenyOom | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"write hash fast", Access::ReadWrite},
     .handler = hincrbyfloat,
     .summary = "Adds a decimal number to a field.",
     .syntax = "hash field float",
     .since = 2},
    {.name = "hrandfield",
     .arity = -2,
     .flags = CommandSpec::ReadOnly,
     .keys = oneKey,
     .needs = {"read hash slow", Access::Read},
     .traits = trait::byChance,
     .handler = hrandfield,
     .summary = "Returns random fields.",
     .syntax = "hash [integer [WITHVALUES]]",
     .since = 2,
     .visitedBytes = bytesOfRandomMembers},
    {.name = "hscan",
     .arity = -3,
     .flags = CommandSpec::ReadOnly,
     .keys = oneKey,
     .needs = {"read hash slow", Access::Read},
     .handler = hscan,
     .summary = "Reads the next few fields after a cursor.",
     .syntax = "hash cursor [MATCH pattern] [COUNT count] [NOVALUES]",
     .since = 2,
     .visitedBytes = bytesOfElementScan},
});

}  // namespace
}  // namespace hashes

std::span<const CommandSpec> hashCommands() { return hashes::rows; }

}  // namespace raft::redis
