// The commands for lists that add, find and remove elements. Those that pop are in lists_pops.cpp.
#include "redis/commands/lists.h"

#include <algorithm>
#include <array>
#include <vector>

#include "redis/commands/groups.h"

namespace raft::redis {
namespace lists {
namespace {

void pushAll(const WriteCall& call, End end, bool needsKey) {
  const Elements* old = call.findElements(call.args[1], ValueType::List);
  if (old == nullptr) return;
  if (needsKey && old->empty()) return call.reply.integer(0);
  call.keys().edit(call.args[1], ValueType::List, [&](Elements& list) {
    for (const std::string_view value : call.args.subspan(2)) push(list, end, value);
    replyWithCount(call.reply, list.size());
    return true;
  });
  notify(call, EventClass::List, end == End::Left ? "lpush" : "rpush", call.args[1]);
}

void lpush(const WriteCall& call) { pushAll(call, End::Left, false); }
void rpush(const WriteCall& call) { pushAll(call, End::Right, false); }
void lpushx(const WriteCall& call) { pushAll(call, End::Left, true); }
void rpushx(const WriteCall& call) { pushAll(call, End::Right, true); }

void llen(const ReadCall& call) {
  const Elements* list = call.findElements(call.args[1], ValueType::List);
  if (list != nullptr) replyWithCount(call.reply, list->size());
}

// A negative index counts from the end. Returns nothing if the list has no such element.
std::optional<std::uint64_t> placeOf(std::int64_t index, const Elements& list) {
  const std::uint64_t place = static_cast<std::uint64_t>(index) + (index < 0 ? list.size() : 0);
  return place < list.size() ? std::optional(place) : std::nullopt;
}

void lindex(const ReadCall& call) {
  const Elements* list = call.findElements(call.args[1], ValueType::List);
  if (list == nullptr) return;
  if (list->empty()) return call.reply.null();
  const std::optional<std::int64_t> index = parseInteger(call.args[2]);
  if (!index) return call.reply.error(notAnInteger);
  const std::optional<std::uint64_t> place = placeOf(*index, *list);
  place ? call.reply.bulk(list->at(*place).value) : call.reply.null();
}

void lset(const WriteCall& call) {
  const Elements* old = call.findElements(call.args[1], ValueType::List);
  if (old == nullptr) return;
  if (old->empty()) return call.reply.error(noSuchKey);
  const std::optional<std::int64_t> index = parseInteger(call.args[2]);
  if (!index) return call.reply.error(notAnInteger);
  const std::optional<std::uint64_t> place = placeOf(*index, *old);
  if (!place) return call.reply.error("ERR index out of range");
  call.keys().edit(call.args[1], ValueType::List, [&, place = *place](Elements& list) {
    list.replace(place, {.value = call.args[3]});
    return true;
  });
  notify(call, EventClass::List, "lset", call.args[1]);
  call.reply.ok();
}

// If it returns nothing, it has replied with an error.
std::optional<IndexRange> findRange(const ReadCall& call) {
  const Item* item = call.find(call.args[1]);
  const bool isList = item != nullptr && item->type() == ValueType::List;
  const auto range =
      parseIndexRange(call.args[2], call.args[3], isList ? item->elements().size() : 0);
  if (range && (isList || item == nullptr)) return *range;
  call.reply.error(range ? wrongType : range.error());
  return std::nullopt;
}

void lrange(const ReadCall& call) {
  const std::optional<IndexRange> range = findRange(call);
  if (!range || !spendOnVisits(call, range->size())) return;
  replyWithValues(call.reply, *call.findElements(call.args[1], ValueType::List), *range, End::Left);
}

std::uint64_t bytesOfLrange(Args args, const Keyspace& keys) {
  const Item* item = keys.find(args[1]);
  if (item == nullptr || item->type() != ValueType::List) return 0;
  const auto range = parseIndexRange(args[2], args[3], item->elements().size());
  return range ? bytesOfElements(keys, args[1], range->size()) : 0;
}

void ltrim(const WriteCall& call) {
  const std::optional<IndexRange> range = findRange(call.asRead());
  if (!range) return;
  call.reply.ok();
  if (range->size() == 0) {
    if (call.keys().erase(call.args[1]))
      notifyRemoval(call, EventClass::List, "ltrim", call.args[1]);
    return;
  }
  // As in Redis, it aborts the transactions that watch the key even if it removes nothing.
  call.keys().edit(call.args[1], ValueType::List, [kept = *range](Elements& list) {
    list.erase(kept.end, list.size() - kept.end);
    list.erase(0, kept.begin);
    return true;
  });
  notifyRemoval(call, EventClass::List, "ltrim", call.args[1]);
}

// What LPOS, LREM and LINSERT look for.
struct Search {
  std::string_view value = {};
  End from = End::Left;
  std::uint64_t skipped = 0;  // matches
  std::uint64_t maxMatches = UINT64_MAX;
  std::uint64_t maxVisits = UINT64_MAX;
};

// Returns the positions in the order in which it found them. If it returns nothing, it has replied
// with an error.
std::optional<std::vector<std::uint64_t>> findAll(const ReadCall& call, const Elements& list,
                                                  Search search) {
  // The cost is known only afterwards, so the search of a long list always counts as expensive.
  if (!call.request.spend(std::min(workOfVisiting(list), maxCheapWork + 1), call.reply))
    return std::nullopt;
  std::vector<std::uint64_t> found;
  std::uint64_t visits = 0;
  const auto look = [&](Element element) {
    call.request.work += workPerVisit + std::min(element.value.size(), search.value.size());
    if (element.value == search.value) {
      const std::uint64_t place = search.from == End::Left ? visits : list.size() - 1 - visits;
      search.skipped > 0 ? void(--search.skipped) : found.push_back(place);
    }
    return ++visits < search.maxVisits && found.size() < search.maxMatches;
  };
  search.from == End::Left ? list.visit(look) : list.visitBackward(0, list.size(), look);
  return found;
}

std::uint64_t magnitudeOf(std::int64_t number) {
  return number < 0 ? 0 - static_cast<std::uint64_t>(number) : static_cast<std::uint64_t>(number);
}

std::uint64_t unlimitedIfZero(std::int64_t limit) {
  return limit == 0 ? UINT64_MAX : magnitudeOf(limit);
}

void linsert(const WriteCall& call) {
  const bool isAfter = equalsIgnoreCase(call.args[2], "after");
  if (!isAfter && !equalsIgnoreCase(call.args[2], "before")) return call.reply.error(syntaxError);
  const Elements* old = call.findElements(call.args[1], ValueType::List);
  if (old == nullptr) return;
  if (old->empty()) return call.reply.integer(0);
  const auto found = findAll(call.asRead(), *old, {.value = call.args[3], .maxMatches = 1});
  if (!found) return;
  if (found->empty()) return call.reply.integer(-1);
  const std::uint64_t place = found->front() + (isAfter ? 1 : 0);
  call.keys().edit(call.args[1], ValueType::List, [&](Elements& list) {
    list.insert(place, {.value = call.args[4]});
    replyWithCount(call.reply, list.size());
    return true;
  });
  notify(call, EventClass::List, "linsert", call.args[1]);
}

void lrem(const WriteCall& call) {
  constexpr std::uint64_t tooManyMatches = (maxWorkAtOnce / workPerLookup) + 1;
  const std::optional<std::int64_t> count = parseInteger(call.args[2]);
  if (!count) return call.reply.error(notAnInteger);
  const Elements* old = call.findElements(call.args[1], ValueType::List);
  if (old == nullptr) return;
  auto found = findAll(call.asRead(), *old,
                       {.value = call.args[3],
                        .from = *count < 0 ? End::Right : End::Left,
                        .maxMatches = std::min(unlimitedIfZero(*count), tooManyMatches)});
  if (!found) return;
  std::vector<std::uint64_t>& places = *found;
  if (!call.request.spend(workPerLookup * places.size(), call.reply)) return;
  if (*count >= 0) std::ranges::reverse(places);  // so that no removal moves a later one
  call.keys().edit(call.args[1], ValueType::List, [&](Elements& list) {
    for (const std::uint64_t place : places) list.erase(place);
    return !places.empty();
  });
  replyWithCount(call.reply, places.size());
  if (!places.empty()) notifyRemoval(call, EventClass::List, "lrem", call.args[1]);
}

struct LposOptions {
  Search search = {.maxMatches = 1};
  bool hasCount = false;
};

Parsed<std::int64_t> parseRank(std::string_view word) {
  const std::optional<std::int64_t> rank = parseInteger(word);
  if (!rank) return std::unexpected(notAnInteger);
  if (*rank == INT64_MIN) return std::unexpected(notNegatable);
  if (*rank != 0) return *rank;
  return std::unexpected(
      "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... or use "
      "negative to start from the end of the list");
}

Parsed<LposOptions> parseLposOptions(Args words) {
  LposOptions options;
  for (; !words.empty(); words = words.subspan(2)) {
    if (words.size() < 2) return std::unexpected(syntaxError);
    const std::int64_t limit = parseInteger(words[1]).value_or(-1);
    if (equalsIgnoreCase(words[0], "rank")) {
      const auto rank = parseRank(words[1]);
      if (!rank) return std::unexpected(rank.error());
      options.search.from = *rank < 0 ? End::Right : End::Left;
      options.search.skipped = magnitudeOf(*rank) - 1;
    } else if (equalsIgnoreCase(words[0], "count")) {
      if (limit < 0) return std::unexpected("ERR COUNT can't be negative");
      options.search.maxMatches = unlimitedIfZero(limit);
      options.hasCount = true;
    } else if (equalsIgnoreCase(words[0], "maxlen")) {
      if (limit < 0) return std::unexpected("ERR MAXLEN can't be negative");
      options.search.maxVisits = unlimitedIfZero(limit);
    } else {
      return std::unexpected(syntaxError);
    }
  }
  return options;
}

void lpos(const ReadCall& call) {
  auto options = parseLposOptions(call.args.subspan(3));
  if (!options) return call.reply.error(options.error());
  const Elements* list = call.findElements(call.args[1], ValueType::List);
  if (list == nullptr) return;
  options->search.value = call.args[2];
  const auto found = findAll(call, *list, options->search);
  if (!found) return;
  if (options->hasCount) call.reply.array(found->size());
  if (!options->hasCount && found->empty()) call.reply.null();
  for (const std::uint64_t place : *found) replyWithCount(call.reply, place);
}

constexpr auto rows = std::to_array<CommandSpec>({
    {.name = "lpush",
     .arity = -3,
     .flags = CommandSpec::Write | CommandSpec::DenyOom | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"write list fast", Access::Write},
     .traits = trait::quick,
     .handler = lpush,
     .summary = "Adds elements at the left end of a list.",
     .syntax = "list value...",
     .since = 2},
    {.name = "rpush",
     .arity = -3,
     .flags = CommandSpec::Write | CommandSpec::DenyOom | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"write list fast", Access::Write},
     .traits = trait::quick,
     .handler = rpush,
     .summary = "Adds elements at the right end of a list.",
     .syntax = "list value...",
     .since = 2},
    {.name = "lpushx",
     .arity = -3,
     .flags = CommandSpec::Write | CommandSpec::DenyOom | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"write list fast", Access::Write},
     .handler = lpushx,
     .summary = "Does what LPUSH does, if the list exists.",
     .syntax = "list value...",
     .since = 2},
    {.name = "rpushx",
     .arity = -3,
     .flags = CommandSpec::Write | CommandSpec::DenyOom | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"write list fast", Access::Write},
     .handler = rpushx,
     .summary = "Does what RPUSH does, if the list exists.",
     .syntax = "list value...",
     .since = 2},
    {.name = "llen",
     .arity = 2,
     .flags = CommandSpec::ReadOnly | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"read list fast"},
     .handler = llen,
     .summary = "Counts the elements of a list.",
     .syntax = "list",
     .since = 2},
    {.name = "lindex",
     .arity = 3,
     .flags = CommandSpec::ReadOnly,
     .keys = oneKey,
     .needs = {"read list slow", Access::Read},
     .handler = lindex,
     .summary = "Reads the element at a position.",
     .syntax = "list index",
     .since = 2},
    {.name = "lset",
     .arity = 4,
     .flags = CommandSpec::Write | CommandSpec::DenyOom,
     .keys = oneKey,
     .needs = {"write list slow", Access::Write},
     .handler = lset,
     .summary = "Replaces the element at a position.",
     .syntax = "list index value",
     .since = 2},
    {.name = "lrange",
     .arity = 4,
     .flags = CommandSpec::ReadOnly,
     .keys = oneKey,
     .needs = {"read list slow", Access::Read},
     .handler = lrange,
     .summary = "Reads the elements between two positions.",
     .syntax = "list index index",
     .since = 2,
     .visitedBytes = bytesOfLrange},
    {.name = "ltrim",
     .arity = 4,
     .flags = CommandSpec::Write,
     .keys = oneKey,
     .needs = {"write list slow", Access::Write},
     .handler = ltrim,
     .summary = "Keeps only the elements between two positions.",
     .syntax = "list index index",
     .since = 2},
    {.name = "linsert",
     .arity = 5,
     .flags = CommandSpec::Write | CommandSpec::DenyOom,
     .keys = oneKey,
     .needs = {"write list slow", Access::Write},
     .handler = linsert,
     .summary = "Adds an element before or after another.",
     .syntax = "list (BEFORE|AFTER) value value",
     .since = 2,
     .showsValue = inEachCall},
    {.name = "lrem",
     .arity = 4,
     .flags = CommandSpec::Write,
     .keys = oneKey,
     .needs = {"write list slow", Access::Write},
     .handler = lrem,
     .summary = "Removes the elements that have a value, or some of them.",
     .syntax = "list integer value",
     .since = 2,
     .showsValue = inEachCall},
    {.name = "lpos",
     .arity = -3,
     .flags = CommandSpec::ReadOnly,
     .keys = oneKey,
     .needs = {"read list slow", Access::Read},
     .handler = lpos,
     .summary = "Finds the positions of a value.",
     .syntax = "list value [RANK integer] [COUNT count] [MAXLEN count]",
     .since = 2,
     .visitedBytes = bytesOfFirstKey},
});

}  // namespace

void push(Elements& list, End end, std::string_view value) {
  list.insert(end == End::Left ? 0 : list.size(), {.value = value});
}

void replyWithValues(Reply& reply, const Elements& list, IndexRange range, End from) {
  reply.array(range.size());
  const auto write = [&](Element element) {
    reply.bulk(element.value);
    return !reply.isTruncated();
  };
  from == End::Left ? list.visit(range.begin, range.end, write)
                    : list.visitBackward(range.begin, range.end, write);
}

}  // namespace lists

std::span<const CommandSpec> listCommands() { return lists::rows; }

}  // namespace raft::redis
