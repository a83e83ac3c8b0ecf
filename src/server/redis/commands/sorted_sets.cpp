// The commands for single members of sorted sets, and what all commands of that type share.
#include "redis/commands/sorted_sets.h"

#include <array>
#include <cmath>
#include <vector>

#include "redis/commands/counters.h"
#include "redis/commands/doubles.h"
#include "redis/commands/groups.h"
#include "redis/commands/sampling.h"
#include "redis/commands/scan.h"

namespace raft::redis {
namespace zsets {

Shape shapeFor(const Reply& reply, bool hasScores) {
  if (!hasScores) return Shape::Members;
  return reply.protocol() == Protocol::Resp3 ? Shape::Pairs : Shape::Flat;
}

void beginEntries(Reply& reply, Shape shape, std::uint64_t count) {
  reply.array(shape == Shape::Flat ? 2 * count : count);
}

void replyWithEntry(Reply& reply, Shape shape, Entry entry) {
  if (shape == Shape::Pairs) reply.array(2);
  reply.bulk(entry.member);
  if (shape != Shape::Members) replyWithDouble(reply, entry.score);
}

void replyWithRanks(Reply& reply, Shape shape, const Elements& set, IndexRange ranks,
                    bool isReverse) {
  beginEntries(reply, shape, ranks.size());
  sorted_set::visit(set, ranks.begin, ranks.end, isReverse, [&](Entry entry) {
    replyWithEntry(reply, shape, entry);
    return !reply.isTruncated();
  });
}

bool spendOnMembers(const WriteCall& call, const Elements& set, IndexRange ranks) {
  if (!spendOnVisits(call.asRead(), ranks.size())) return false;
  std::uint64_t work = 0;
  sorted_set::visit(set, ranks.begin, ranks.end, false, [&](Entry entry) {
    work += workPerLookup + 2 * entry.member.size();
    return true;
  });
  return call.request.spend(work, call.reply);
}

void removeRanks(const WriteCall& call, std::string_view key, const Elements& set, IndexRange ranks,
                 std::string_view event) {
  if (ranks.size() == 0) return;
  if (ranks.size() == sorted_set::sizeOf(set)) {
    call.keys().erase(key);
  } else {
    call.keys().edit(key, ValueType::SortedSet, [&](Elements& edited) {
      sorted_set::eraseRanks(edited, ranks.begin, ranks.size());
      return true;
    });
  }
  notifyRemoval(call, EventClass::SortedSet, event, key);
}

void storeEntries(const WriteCall& call, std::span<const Entry> entries) {
  storeResult(call, ValueType::SortedSet, sorted_set::make(entries), entries.size());
}

namespace {

// The words of ZADD after its key.
struct Addition {
  bool onlyNew = false;
  bool onlyExisting = false;
  bool onlyGreater = false;
  bool onlyLess = false;
  bool countsChanged = false;
  bool increments = false;
  std::vector<Entry> entries = {};
};

// Returns null if the word is no option.
bool* optionNamed(Addition& addition, std::string_view word) {
  if (equalsIgnoreCase(word, "nx")) return &addition.onlyNew;
  if (equalsIgnoreCase(word, "xx")) return &addition.onlyExisting;
  if (equalsIgnoreCase(word, "gt")) return &addition.onlyGreater;
  if (equalsIgnoreCase(word, "lt")) return &addition.onlyLess;
  if (equalsIgnoreCase(word, "ch")) return &addition.countsChanged;
  return equalsIgnoreCase(word, "incr") ? &addition.increments : nullptr;
}

Parsed<Addition> parseAddition(Args words, bool increments) {
  Addition addition = {.increments = increments};
  for (; !words.empty(); words = words.subspan(1)) {
    bool* option = optionNamed(addition, words[0]);
    if (option == nullptr) break;
    *option = true;
  }
  if (words.empty() || words.size() % 2 == 1) return std::unexpected(syntaxError);
  if (addition.onlyNew && addition.onlyExisting) {
    return std::unexpected("ERR XX and NX options at the same time are not compatible");
  }
  if (int{addition.onlyNew} + int{addition.onlyGreater} + int{addition.onlyLess} > 1) {
    return std::unexpected("ERR GT, LT, and/or NX options at the same time are not compatible");
  }
  if (addition.increments && words.size() > 2) {
    return std::unexpected("ERR INCR option supports a single increment-element pair");
  }
  for (; !words.empty(); words = words.subspan(2)) {
    const std::optional<double> score = parseDouble(words[0]);
    if (!score) return std::unexpected(notAFloat);
    addition.entries.push_back({*score, words[1]});
  }
  return addition;
}

bool zaddReturnsScore(Args args) {
  const Parsed<Addition> addition = parseAddition(args.subspan(2), false);
  return addition && addition->increments;
}

// Returns nothing if the options leave the member alone. An increment may give a NaN.
std::optional<double> newScore(const Addition& addition, double given, std::optional<double> old) {
  if (old ? addition.onlyNew : addition.onlyExisting) return std::nullopt;
  if (!old) return given;
  const double score = addition.increments ? *old + given : given;
  if ((addition.onlyGreater && score <= *old) || (addition.onlyLess && score >= *old)) {
    return std::nullopt;
  }
  return score;
}

void replyWithScore(Reply& reply, std::optional<double> score) {
  score ? replyWithDouble(reply, *score) : reply.null();
}

void add(const WriteCall& call, bool increments) {
  const auto addition = parseAddition(call.args.subspan(2), increments);
  if (!addition) return call.reply.error(addition.error());
  if (call.findElements(call.args[1], ValueType::SortedSet) == nullptr) return;
  std::uint64_t added = 0;
  std::uint64_t changed = 0;
  std::optional<double> score;
  call.keys().edit(call.args[1], ValueType::SortedSet, [&](Elements& set) {
    for (const Entry& entry : addition->entries) {
      const std::optional<double> old = sorted_set::scoreOf(set, entry.member);
      score = newScore(*addition, entry.score, old);
      if (!score || score == old || std::isnan(*score)) continue;
      sorted_set::put(set, {*score, entry.member}, old);
      added += old ? 0U : 1U;
      ++changed;
    }
    return changed > 0;
  });
  const std::string_view event = addition->increments ? "zincr" : "zadd";
  if (changed > 0) notify(call, EventClass::SortedSet, event, call.args[1]);
  if (!addition->increments) {
    return replyWithCount(call.reply, addition->countsChanged ? changed : added);
  }
  if (score && std::isnan(*score)) {
    return call.reply.error("ERR resulting score is not a number (NaN)");
  }
  replyWithScore(call.reply, score);
}

void zadd(const WriteCall& call) { add(call, false); }
void zincrby(const WriteCall& call) { add(call, true); }

void zrem(const WriteCall& call) {
  if (call.findElements(call.args[1], ValueType::SortedSet) == nullptr) return;
  std::uint64_t removed = 0;
  call.keys().edit(call.args[1], ValueType::SortedSet, [&](Elements& set) {
    for (const std::string_view member : call.args.subspan(2)) {
      removed += sorted_set::remove(set, member) ? 1U : 0U;
    }
    return removed > 0;
  });
  replyWithCount(call.reply, removed);
  if (removed > 0) notifyRemoval(call, EventClass::SortedSet, "zrem", call.args[1]);
}

void zcard(const ReadCall& call) {
  const Elements* set = call.findElements(call.args[1], ValueType::SortedSet);
  if (set != nullptr) replyWithCount(call.reply, sorted_set::sizeOf(*set));
}

void zscore(const ReadCall& call) {
  const Elements* set = call.findElements(call.args[1], ValueType::SortedSet);
  if (set != nullptr) replyWithScore(call.reply, sorted_set::scoreOf(*set, call.args[2]));
}

void zmscore(const ReadCall& call) {
  const Elements* set = call.findElements(call.args[1], ValueType::SortedSet);
  if (set == nullptr) return;
  call.reply.array(call.args.size() - 2);
  for (const std::string_view member : call.args.subspan(2)) {
    replyWithScore(call.reply, sorted_set::scoreOf(*set, member));
  }
}

void replyWithRank(const ReadCall& call, bool isReverse) {
  if (call.args.size() > 4) return call.reply.error(wrongArityText(lowerCase(call.args[0])));
  const bool hasScore = call.args.size() == 4;
  if (hasScore && !equalsIgnoreCase(call.args[3], "withscore")) {
    return call.reply.error(syntaxError);
  }
  const Elements* set = call.findElements(call.args[1], ValueType::SortedSet);
  if (set == nullptr) return;
  const std::optional<double> score = sorted_set::scoreOf(*set, call.args[2]);
  if (!score) return hasScore ? call.reply.nullArray() : call.reply.null();
  const std::uint64_t rank = sorted_set::rankOf(*set, {*score, call.args[2]});
  if (hasScore) call.reply.array(2);
  replyWithCount(call.reply, isReverse ? sorted_set::sizeOf(*set) - 1 - rank : rank);
  if (hasScore) replyWithDouble(call.reply, *score);
}

void zrank(const ReadCall& call) { replyWithRank(call, false); }
void zrevrank(const ReadCall& call) { replyWithRank(call, true); }

void zrandmember(const ReadCall& call) {
  const auto writeScore = [](Reply& reply, const Element& member) {
    replyWithDouble(reply, sorted_set::scoreIn(member));
  };
  replyWithRandomMembers(call, {ValueType::SortedSet, "withscores", writeScore});
}

// ZSCAN's scores are strings in RESP3 too.
void zscan(const ReadCall& call) {
  scanElements(call, ValueType::SortedSet, [](Reply& reply, const Element& member) {
    std::array<char, 40> buffer = {};
    reply.bulk(formatNumber(sorted_set::scoreIn(member), buffer));
  });
}

constexpr auto memberRows = std::to_array<CommandSpec>({
    {.name = "zadd",
     .arity = -4,
     .flags = CommandSpec::Write | CommandSpec::DenyOom | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"write sortedset fast", Access::Write},
     .traits = trait::quick,
     .handler = zadd,
     .summary = "Adds members to a sorted set, or changes their scores.",
     .syntax = "zset [NX|XX|[XX] (GT|LT)] [CH] (INCR float member|(float member)...)",
     .since = 2,
     .showsValue = zaddReturnsScore},
    {.name = "zincrby",
     .arity = 4,
     .flags = CommandSpec::Write | CommandSpec::DenyOom | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"write sortedset fast", Access::ReadWrite},
     .handler = zincrby,
     .summary = "Adds a number to a member's score.",
     .syntax = "zset float member",
     .since = 2},
    {.name = "zrem",
     .arity = -3,
     .flags = CommandSpec::Write | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"write sortedset fast", Access::Write},
     .traits = trait::quick,
     .handler = zrem,
     .summary = "Removes members from a sorted set.",
     .syntax = "zset member...",
     .since = 2},
    {.name = "zcard",
     .arity = 2,
     .flags = CommandSpec::ReadOnly | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"read sortedset fast"},
     .handler = zcard,
     .summary = "Counts the members of a sorted set.",
     .syntax = "zset",
     .since = 2},
    {.name = "zscore",
     .arity = 3,
     .flags = CommandSpec::ReadOnly | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"read sortedset fast", Access::Read},
     .handler = zscore,
     .summary = "Returns a member's score.",
     .syntax = "zset member",
     .since = 2},
    {.name = "zmscore",
     .arity = -3,
     .flags = CommandSpec::ReadOnly | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"read sortedset fast", Access::Read},
     .handler = zmscore,
     .summary = "Returns the scores of several members.",
     .syntax = "zset member...",
     .since = 2},
    {.name = "zrank",
     .arity = -3,
     .flags = CommandSpec::ReadOnly | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"read sortedset fast", Access::Read},
     .handler = zrank,
     .summary = "Returns a member's rank, from the lowest score.",
     .syntax = "zset member [WITHSCORE]",
     .since = 2},
    {.name = "zrevrank",
     .arity = -3,
     .flags = CommandSpec::ReadOnly | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"read sortedset fast", Access::Read},
     .handler = zrevrank,
     .summary = "Returns a member's rank, from the highest score.",
     .syntax = "zset member [WITHSCORE]",
     .since = 2},
    {.name = "zrandmember",
     .arity = -2,
     .flags = CommandSpec::ReadOnly,
     .keys = oneKey,
     .needs = {"read sortedset slow", Access::Read},
     .traits = trait::byChance,
     .handler = zrandmember,
     .summary = "Returns random members of a sorted set.",
     .syntax = "zset [integer [WITHSCORES]]",
     .since = 2,
     .visitedBytes = bytesOfRandomMembers},
    {.name = "zscan",
     .arity = -3,
     .flags = CommandSpec::ReadOnly,
     .keys = oneKey,
     .needs = {"read sortedset slow", Access::Read},
     .handler = zscan,
     .summary = "Returns the next few members and scores after a cursor.",
     .syntax = "zset cursor [MATCH pattern] [COUNT count]",
     .since = 2,
     .visitedBytes = bytesOfElementScan},
});

}  // namespace
}  // namespace zsets

std::span<const CommandSpec> sortedSetCommands() { return zsets::memberRows; }

}  // namespace raft::redis
