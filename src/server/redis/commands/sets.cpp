// The commands for the members of sets. Those that combine sets are in sets_algebra.cpp.
#include <algorithm>
#include <array>
#include <string>

#include "redis/commands/groups.h"
#include "redis/commands/sampling.h"
#include "redis/commands/scan.h"
#include "redis/keyspace/hashed.h"

namespace raft::redis {
namespace sets {
namespace {

bool contains(const Elements& set, std::string_view member) {
  return set.find(hashed::keyOf(member)).has_value();
}

// Requires that the key has no other type. Returns how many of the members are new.
std::uint64_t addMembers(const WriteCall& call, std::string_view key, Args members) {
  std::uint64_t added = 0;
  call.keys().edit(key, ValueType::Set, [&](Elements& set) {
    for (const std::string_view member : members) {
      const ElementPlace place = set.seek(hashed::keyOf(member));
      if (place.value) continue;
      set.insert(place.index, {hashed::keyOf(member)});
      ++added;
    }
    return added > 0;
  });
  if (added > 0) notify(call, EventClass::Set, "sadd", key);
  return added;
}

void sadd(const WriteCall& call) {
  if (call.findElements(call.args[1], ValueType::Set) == nullptr) return;
  replyWithCount(call.reply, addMembers(call, call.args[1], call.args.subspan(2)));
}

void srem(const WriteCall& call) {
  if (call.findElements(call.args[1], ValueType::Set) == nullptr) return;
  std::uint64_t removed = 0;
  call.keys().edit(call.args[1], ValueType::Set, [&](Elements& elements) {
    for (const std::string_view name : call.args.subspan(2))
      removed += elements.remove(hashed::keyOf(name)) ? 1U : 0U;
    return removed > 0;
  });
  replyWithCount(call.reply, removed);
  if (removed > 0) notifyRemoval(call, EventClass::Set, call.args[0], call.args[1]);
}

void smove(const WriteCall& call) {
  const Elements* source = call.findElements(call.args[1], ValueType::Set);
  if (source == nullptr) return;
  if (source->empty()) return call.reply.integer(0);
  if (!checkDestination(call, ValueType::Set)) return;
  const bool isMember = contains(*source, call.args[3]);
  call.reply.integer(isMember ? 1 : 0);
  if (!isMember || call.args[1] == call.args[2]) return;
  call.keys().edit(call.args[1], ValueType::Set,
                   [&](Elements& set) { return set.remove(hashed::keyOf(call.args[3])); });
  notifyRemoval(call, EventClass::Set, "srem", call.args[1]);
  addMembers(call, call.args[2], call.args.subspan(3));
}

void scard(const ReadCall& call) {
  const Elements* set = call.findElements(call.args[1], ValueType::Set);
  if (set != nullptr) replyWithCount(call.reply, set->size());
}

void sismember(const ReadCall& call) {
  const Elements* set = call.findElements(call.args[1], ValueType::Set);
  if (set != nullptr) call.reply.integer(contains(*set, call.args[2]) ? 1 : 0);
}

void smismember(const ReadCall& call) {
  const Elements* set = call.findElements(call.args[1], ValueType::Set);
  if (set == nullptr) return;
  call.reply.array(call.args.size() - 2);
  for (const std::string_view member : call.args.subspan(2))
    call.reply.integer(contains(*set, member) ? 1 : 0);
}

void smembers(const ReadCall& call) {
  const Elements* set = call.findElements(call.args[1], ValueType::Set);
  if (set != nullptr && spendOnVisits(call, set->size())) replyWithMembers(call, *set);
}

void spop(const WriteCall& call) {
  if (call.args.size() > 3) return call.reply.error(syntaxError);
  const bool hasCount = call.args.size() == 3;
  const auto wanted = hasCount ? parseCount(call.args[2]) : 1;
  if (!wanted) return call.reply.error(wanted.error());
  const Elements* old = call.findElements(call.args[1], ValueType::Set);
  if (old == nullptr) return;
  if (!hasCount && old->empty()) return call.reply.null();
  const std::uint64_t count = std::min(*wanted, old->size());
  if (!call.request.spend(2 * workPerLookup * count, call.reply)) return;
  const std::vector<std::uint64_t> places = sampleIndexes(call.request.random, old->size(), count);
  if (hasCount) call.reply.set(count);
  for (const std::uint64_t place : places) call.reply.bulk(hashed::nameOf(old->at(place)));
  if (call.reply.isTruncated()) return noteUnchanged(call);
  call.keys().edit(call.args[1], ValueType::Set, [&](Elements& set) {
    for (auto place = places.rbegin(); place != places.rend(); ++place) set.erase(*place);
    return count > 0;
  });
  if (count > 0) notifyRemoval(call, EventClass::Set, "spop", call.args[1]);
}

void srandmember(const ReadCall& call) { replyWithRandomMembers(call, {ValueType::Set}); }

void sscan(const ReadCall& call) { scanElements(call, ValueType::Set, nullptr); }

constexpr auto rows = std::to_array<CommandSpec>({
    {.name = "sadd",
     .arity = -3,
     .flags = CommandSpec::Write | CommandSpec::DenyOom | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"write set fast", Access::Write},
     .traits = trait::quick,
     .handler = sadd,
     .summary = "Adds members, and counts the new ones.",
     .syntax = "set member...",
     .since = 2},
    {.name = "srem",
     .arity = -3,
     .flags = CommandSpec::Write | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"write set fast", Access::Write},
     .traits = trait::quick,
     .handler = srem,
     .summary = "Removes members, and counts those that were there.",
     .syntax = "set member...",
     .since = 2},
    {.name = "smove",
     .arity = 4,
     .flags = CommandSpec::Write | CommandSpec::Fast,
     .keys = twoKeys,
     .needs = {"write set fast", Access::ReadWrite, Access::Write},
     .handler = smove,
     .summary = "Moves a member to another set.",
     .syntax = "set set member",
     .since = 2},
    {.name = "scard",
     .arity = 2,
     .flags = CommandSpec::ReadOnly | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"read set fast"},
     .handler = scard,
     .summary = "Counts the members of a set.",
     .syntax = "set",
     .since = 2},
    {.name = "sismember",
     .arity = 3,
     .flags = CommandSpec::ReadOnly | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"read set fast"},
     .handler = sismember,
     .summary = "Tells whether a set has a member.",
     .syntax = "set member",
     .since = 2},
    {.name = "smismember",
     .arity = -3,
     .flags = CommandSpec::ReadOnly | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"read set fast", Access::Read},
     .handler = smismember,
     .summary = "Tells for each of several members whether a set has it.",
     .syntax = "set member...",
     .since = 2},
    {.name = "smembers",
     .arity = 2,
     .flags = CommandSpec::ReadOnly,
     .keys = oneKey,
     .needs = {"read set slow", Access::Read},
     .handler = smembers,
     .summary = "Returns all members.",
     .syntax = "set",
     .since = 2,
     .visitedBytes = bytesOfFirstKey},
    {.name = "spop",
     .arity = -2,
     .flags = CommandSpec::Write | CommandSpec::Fast | CommandSpec::Pop,
     .keys = oneKey,
     .needs = {"write set fast", Access::ReadWrite},
     .traits = trait::byChance,
     .handler = spop,
     .summary = "Pops random members.",
     .syntax = "set [count]",
     .since = 2},
    {.name = "srandmember",
     .arity = -2,
     .flags = CommandSpec::ReadOnly,
     .keys = oneKey,
     .needs = {"read set slow", Access::Read},
     .traits = trait::byChance,
     .handler = srandmember,
     .summary = "Returns random members.",
     .syntax = "set [integer]",
     .since = 2,
     .visitedBytes = bytesOfRandomMembers},
    {.name = "sscan",
     .arity = -3,
     .flags = CommandSpec::ReadOnly,
     .keys = oneKey,
     .needs = {"read set slow", Access::Read},
     .handler = sscan,
     .summary = "Returns the next few members after a cursor.",
     .syntax = "set cursor [MATCH pattern] [COUNT count]",
     .since = 2,
     .visitedBytes = bytesOfElementScan},
});

}  // namespace
}  // namespace sets

std::span<const CommandSpec> setCommands() { return sets::rows; }

}  // namespace raft::redis
