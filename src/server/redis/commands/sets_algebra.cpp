// The unions, intersections and differences of sets.
#include <algorithm>
#include <array>
#include <vector>

#include "redis/commands/collections.h"
#include "redis/commands/groups.h"
#include "redis/commands/intersections.h"
#include "redis/keyspace/hashed.h"

namespace raft::redis {
namespace set_algebra {
namespace {

using Sets = std::vector<const Elements*>;

// An operation returns its result, unless that would take more work than is left. It has then
// replied with an error.
using Operation = std::optional<Elements> (*)(const ReadCall& call, Sets sets);

// If it returns nothing, it has replied with an error.
std::optional<Sets> findSets(const ReadCall& call, Args keys) {
  Sets sets;
  for (const std::string_view key : keys) {
    if (sets.emplace_back(call.findElements(key, ValueType::Set)) == nullptr) return std::nullopt;
  }
  return sets;
}

std::uint64_t workOfLookingUp(const Elements& members) {
  return workPerLookup * members.size() + members.bytes();
}

// A key may be named many times, so each set is charged by itself.
std::optional<Elements> unite(const ReadCall& call, Sets sets) {
  std::iter_swap(sets.begin(), std::ranges::max_element(sets, {}, &Elements::size));
  Elements result = *sets[0];
  for (const Elements* set : std::span(sets).subspan(1)) {
    if (!call.request.spend(workOfLookingUp(*set), call.reply)) return std::nullopt;
    set->visit([&](Element member) {
      const ElementPlace place = result.seek(member.key);
      if (!place.value) result.insert(place.index, member);
      return true;
    });
  }
  return result;
}

// The members that the other set has, or that it lacks.
Elements filtered(const Elements& members, const Elements& other, bool keepsCommon) {
  Elements kept;
  members.visit([&](Element member) {
    if (other.find(member.key).has_value() == keepsCommon) kept.insert(kept.size(), member);
    return true;
  });
  return kept;
}

std::optional<Elements> intersect(const ReadCall& call, Sets sets) {
  std::ranges::stable_sort(sets, {}, &Elements::size);
  Elements result = *sets[0];
  for (const Elements* other : std::span(sets).subspan(1)) {
    if (!call.request.spend(workOfLookingUp(result), call.reply)) return std::nullopt;
    result = filtered(result, *other, true);
  }
  return result;
}

// Each step goes through the smaller of its two sets.
std::optional<Elements> subtract(const ReadCall& call, Sets sets) {
  Elements result = *sets[0];
  for (const Elements* other : std::span(sets).subspan(1)) {
    const bool isSmaller = other->size() < result.size();
    if (!call.request.spend(workOfLookingUp(isSmaller ? *other : result), call.reply))
      return std::nullopt;
    if (!isSmaller) {
      result = filtered(result, *other, false);
      continue;
    }
    other->visit([&](Element member) {
      result.remove(member.key);
      return true;
    });
  }
  return result;
}

std::optional<Elements> combine(const ReadCall& call, Args keys, Operation operation) {
  std::optional<Sets> sets = findSets(call, keys);
  // Even one set may be large.
  if (!sets || !call.request.spend(maxCheapWork + 1, call.reply)) return std::nullopt;
  return operation(call, std::move(*sets));
}

template <Operation operation>
void replyWithResult(const ReadCall& call) {
  const std::optional<Elements> result = combine(call, call.args.subspan(1), operation);
  if (!result) return;
  // A command that has been allowed so much is not refused at its end.
  call.request.work += workPerVisit * result->size();
  replyWithMembers(call, *result);
}

template <Operation operation>
void store(const WriteCall& call) {
  std::optional<Elements> result = combine(call.asRead(), call.args.subspan(2), operation);
  if (!result) return;
  const std::uint64_t count = result->size();
  storeResult(call, ValueType::Set, std::move(*result), count);
}

void sintercard(const ReadCall& call) {
  const std::int64_t keyCount = parseInteger(call.args[1]).value_or(0);
  if (keyCount < 1) return call.reply.error("ERR numkeys should be greater than 0");
  if (keyCount > std::ssize(call.args) - 2) {
    return call.reply.error("ERR Number of keys can't be greater than number of args");
  }
  const Args keys = call.args.subspan(2, static_cast<std::size_t>(keyCount));
  const auto limit = parseCardinalityLimit(call.args.subspan(2 + keys.size()));
  if (!limit) return call.reply.error(limit.error());
  if (pricesByAnswer(call.request.version)) {
    if (findSets(call, keys)) replyWithCommonCount(call, keys, *limit);
    return;
  }
  const std::optional<Elements> result = combine(call, keys, intersect);
  if (result)
    replyWithCount(call.reply, *limit == 0 ? result->size() : std::min(*limit, result->size()));
}

constexpr auto rows = std::to_array<CommandSpec>({
    {.name = "sunion",
     .arity = -2,
     .flags = CommandSpec::ReadOnly,
     .keys = allKeys,
     .needs = {"read set slow", Access::Read},
     .handler = replyWithResult<unite>,
     .summary = "Returns the members that any of the sets has.",
     .syntax = "set...",
     .since = 2,
     .visitedBytes = bytesOfEachKey},
    {.name = "sinter",
     .arity = -2,
     .flags = CommandSpec::ReadOnly,
     .keys = allKeys,
     .needs = {"read set slow", Access::Read},
     .handler = replyWithResult<intersect>,
     .summary = "Returns the members that all of the sets have.",
     .syntax = "set...",
     .since = 2,
     .visitedBytes = bytesOfEachKey},
    {.name = "sdiff",
     .arity = -2,
     .flags = CommandSpec::ReadOnly,
     .keys = allKeys,
     .needs = {"read set slow", Access::Read},
     .handler = replyWithResult<subtract>,
     .summary = "Returns the members that only the first set has.",
     .syntax = "set...",
     .since = 2,
     .visitedBytes = bytesOfEachKey},
    {.name = "sintercard",
     .arity = -3,
     .flags = CommandSpec::ReadOnly | CommandSpec::MovableKeys,
     .keys = {.countAt = 1},
     .needs = {"read set slow", Access::Read},
     .handler = sintercard,
     .summary = "Counts what SINTER would return.",
     .syntax = "#set [LIMIT count]",
     .since = 2,
     .visitedBytes = bytesOfCommonCount},
    {.name = "sunionstore",
     .arity = -3,
     .flags = CommandSpec::Write | CommandSpec::DenyOom,
     .keys = allKeys,
     .needs = {"write set slow", Access::Write, Access::Read},
     .handler = store<unite>,
     .summary = "Stores what SUNION would return.",
     .syntax = "set set...",
     .since = 2},
    {.name = "sinterstore",
     .arity = -3,
     .flags = CommandSpec::Write | CommandSpec::DenyOom,
     .keys = allKeys,
     .needs = {"write set slow", Access::Write, Access::Read},
     .handler = store<intersect>,
     .summary = "Stores what SINTER would return.",
     .syntax = "set set...",
     .since = 2},
    {.name = "sdiffstore",
     .arity = -3,
     .flags = CommandSpec::Write | CommandSpec::DenyOom,
     .keys = allKeys,
     .needs = {"write set slow", Access::Write, Access::Read},
     .handler = store<subtract>,
     .summary = "Stores what SDIFF would return.",
     .syntax = "set set...",
     .since = 2},
});

}  // namespace
}  // namespace set_algebra

std::span<const CommandSpec> setAlgebraCommands() { return set_algebra::rows; }

}  // namespace raft::redis
