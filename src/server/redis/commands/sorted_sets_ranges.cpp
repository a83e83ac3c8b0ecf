// The commands for ranges of a sorted set. Each kind of range becomes one of ranks first.
#include <algorithm>
#include <array>
#include <bit>
#include <utility>
#include <vector>

#include "redis/commands/doubles.h"
#include "redis/commands/groups.h"
#include "redis/commands/sorted_sets.h"

namespace raft::redis {
namespace zsets {
namespace {

// `Option` means that the command's name leaves the choice to its options.
enum class By : std::uint8_t { Option, Rank, Score, Lex };
enum class Direction : std::uint8_t { Option, Forward, Reverse };

struct RangeQuery {
  std::string_view key = {};
  std::string_view from = {};
  std::string_view to = {};
  By by = By::Option;
  Direction direction = Direction::Forward;
  bool hasScores = false;
  std::int64_t offset = 0;
  std::int64_t count = -1;  // negative: all

  bool isReverse() const { return direction == Direction::Reverse; }
};

Parsed<RangeQuery> checkOptions(RangeQuery query) {
  if (query.by == By::Option) query.by = By::Rank;
  if (query.by == By::Rank && query.count != -1) {
    return std::unexpected(
        "ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX");
  }
  if (query.by == By::Lex && query.hasScores) {
    return std::unexpected("ERR syntax error, WITHSCORES not supported in combination with BYLEX");
  }
  return query;
}

// Reads the words from the key on.
Parsed<RangeQuery> parseRangeQuery(Args words, By by, Direction direction, bool takesScores) {
  RangeQuery query = {words[0], words[1], words[2], by, direction};
  for (Args rest = words.subspan(3); !rest.empty(); rest = rest.subspan(1)) {
    if (takesScores && equalsIgnoreCase(rest[0], "withscores")) {
      query.hasScores = true;
    } else if (rest.size() >= 3 && equalsIgnoreCase(rest[0], "limit")) {
      const std::optional<std::int64_t> offset = parseInteger(rest[1]);
      const std::optional<std::int64_t> count = parseInteger(rest[2]);
      if (!offset || !count) return std::unexpected(notAnInteger);
      query.offset = *offset;
      query.count = *count;
      rest = rest.subspan(2);
    } else if (query.direction == Direction::Option && equalsIgnoreCase(rest[0], "rev")) {
      query.direction = Direction::Reverse;
    } else if (query.by == By::Option && equalsIgnoreCase(rest[0], "byscore")) {
      query.by = By::Score;
    } else if (query.by == By::Option && equalsIgnoreCase(rest[0], "bylex")) {
      query.by = By::Lex;
    } else {
      return std::unexpected(syntaxError);
    }
  }
  return checkOptions(query);
}

// The next two functions return the rank at which a range begins, or before which it ends.

Parsed<std::uint64_t> scoreBoundary(const Elements& set, std::string_view word, bool isEnd) {
  const bool isExclusive = word.starts_with('(');
  const std::optional<double> score = parseLenientDouble(word.substr(isExclusive ? 1 : 0));
  if (!score) return std::unexpected("ERR min or max is not a float");
  return isExclusive == isEnd ? sorted_set::rankOf(set, {*score, {}})
                              : sorted_set::countUpTo(set, *score);
}

// If the scores differ, the members may not ascend, and Redis leaves the result undefined. Here the
// steps of this search define it, so they are stored data, and a library must not choose them.
Parsed<std::uint64_t> lexBoundary(const Elements& set, std::string_view word, bool isEnd) {
  std::uint64_t low = 0;
  std::uint64_t high = sorted_set::sizeOf(set);
  if (word == "-" || word == "+") return word == "-" ? low : high;
  const bool isExclusive = word.starts_with('(');
  if (!isExclusive && !word.starts_with('[')) {
    return std::unexpected("ERR min or max not valid string range item");
  }
  while (low < high) {
    const std::uint64_t middle = low + (high - low) / 2;
    const int order = sorted_set::at(set, middle).member.compare(word.substr(1));
    if (order < 0 || (order == 0 && isExclusive != isEnd)) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low;
}

IndexRange applyLimit(IndexRange ranks, const RangeQuery& query) {
  if (query.offset < 0 || std::cmp_greater_equal(query.offset, ranks.size())) return {};
  const auto offset = static_cast<std::uint64_t>(query.offset);
  std::uint64_t count = ranks.size() - offset;
  if (query.count >= 0) count = std::min(count, static_cast<std::uint64_t>(query.count));
  const std::uint64_t begin = query.isReverse() ? ranks.end - offset - count : ranks.begin + offset;
  return {begin, begin + count};
}

Parsed<IndexRange> ranksOf(const Elements& set, const RangeQuery& query) {
  if (query.by == By::Rank) {
    const std::uint64_t size = sorted_set::sizeOf(set);
    const auto ranks = parseIndexRange(query.from, query.to, size);
    if (!ranks || !query.isReverse()) return ranks;
    return IndexRange{size - ranks->end, size - ranks->begin};
  }
  const auto boundary = query.by == By::Score ? scoreBoundary : lexBoundary;
  const auto begin = boundary(set, query.isReverse() ? query.to : query.from, false);
  const auto end = boundary(set, query.isReverse() ? query.from : query.to, true);
  if (!begin || !end) return std::unexpected(begin ? end.error() : begin.error());
  return applyLimit({*begin, std::max(*begin, *end)}, query);
}

const Elements& sortedSetOrNone(const Item* item) {
  static const Elements none;
  return item != nullptr && item->type() == ValueType::SortedSet ? item->elements() : none;
}

struct Selection {
  const Elements& set;
  IndexRange ranks;
};

// If it returns nothing, it has replied with an error.
std::optional<Selection> selectRange(const ReadCall& call, const RangeQuery& query) {
  const Item* item = call.find(query.key);
  const Elements& set = sortedSetOrNone(item);
  const std::uint64_t searchSteps =
      query.by == By::Lex ? std::bit_width(2 * sorted_set::sizeOf(set)) : 0;
  if (!spendOnVisits(call, 2 * searchSteps)) return std::nullopt;
  const auto ranks = ranksOf(set, query);
  if (ranks && (item == nullptr || !set.empty())) return Selection{set, *ranks};
  call.reply.error(ranks ? wrongType : ranks.error());
  return std::nullopt;
}

template <By by, Direction direction>
void replyWithRange(const ReadCall& call) {
  const auto query = parseRangeQuery(call.args.subspan(1), by, direction, true);
  if (!query) return call.reply.error(query.error());
  const std::optional<Selection> found = selectRange(call, *query);
  if (!found || !spendOnVisits(call, found->ranks.size())) return;
  const Shape shape = shapeFor(call.reply, query->hasScores);
  replyWithRanks(call.reply, shape, found->set, found->ranks, query->isReverse());
}

template <By by, Direction direction>
std::uint64_t bytesOfRange(Args args, const Keyspace& keys) {
  const auto query = parseRangeQuery(args.subspan(1), by, direction, true);
  if (!query) return 0;
  const auto ranks = ranksOf(sortedSetOrNone(keys.find(query->key)), *query);
  return ranks ? bytesOfElements(keys, query->key, ranks->size()) : 0;
}

void zrangestore(const WriteCall& call) {
  const auto query = parseRangeQuery(call.args.subspan(2), By::Option, Direction::Option, false);
  if (!query) return call.reply.error(query.error());
  const std::optional<Selection> found = selectRange(call.asRead(), *query);
  if (!found || !spendOnMembers(call, found->set, found->ranks)) return;
  std::vector<Entry> entries;
  sorted_set::visit(found->set, found->ranks.begin, found->ranks.end, false, [&](Entry entry) {
    entries.push_back(entry);
    return true;
  });
  storeEntries(call, entries);
}

template <By by>
void countRange(const ReadCall& call) {
  const auto found = selectRange(call, {call.args[1], call.args[2], call.args[3], by});
  if (found) replyWithCount(call.reply, found->ranks.size());
}

template <By by>
void removeRange(const WriteCall& call) {
  const auto found = selectRange(call.asRead(), {call.args[1], call.args[2], call.args[3], by});
  if (!found) return;
  const bool isAll = found->ranks.size() == sorted_set::sizeOf(found->set);
  if (!isAll && !spendOnMembers(call, found->set, found->ranks)) return;
  removeRanks(call, call.args[1], found->set, found->ranks, call.args[0]);
  replyWithCount(call.reply, found->ranks.size());
}

constexpr auto rangeRows = std::to_array<CommandSpec>({
    {.name = "zrange",
     .arity = -4,
     .flags = CommandSpec::ReadOnly,
     .keys = oneKey,
     .needs = {"read sortedset slow", Access::Read},
     .handler = replyWithRange<By::Option, Direction::Option>,
     .summary = "Returns the members in a range of ranks, scores or names.",
     .syntax = "zset (index index|(score score BYSCORE|lex lex BYLEX) [LIMIT index index]) [REV] "
               "[WITHSCORES]",
     .since = 2,
     .visitedBytes = bytesOfRange<By::Option, Direction::Option>},
    {.name = "zrevrange",
     .arity = -4,
     .flags = CommandSpec::ReadOnly,
     .keys = oneKey,
     .needs = {"read sortedset slow", Access::Read},
     .handler = replyWithRange<By::Rank, Direction::Reverse>,
     .summary = "Does what ZRANGE does with REV.",
     .syntax = "zset index index [WITHSCORES]",
     .since = 2,
     .visitedBytes = bytesOfRange<By::Rank, Direction::Reverse>},
    {.name = "zrangebyscore",
     .arity = -4,
     .flags = CommandSpec::ReadOnly,
     .keys = oneKey,
     .needs = {"read sortedset slow", Access::Read},
     .handler = replyWithRange<By::Score, Direction::Forward>,
     .summary = "Does what ZRANGE does with BYSCORE.",
     .syntax = "zset score score [WITHSCORES] [LIMIT index index]",
     .since = 2,
     .visitedBytes = bytesOfRange<By::Score, Direction::Forward>},
    {.name = "zrevrangebyscore",
     .arity = -4,
     .flags = CommandSpec::ReadOnly,
     .keys = oneKey,
     .needs = {"read sortedset slow", Access::Read},
     .handler = replyWithRange<By::Score, Direction::Reverse>,
     .summary = "Does what ZRANGE does with BYSCORE and REV.",
     .syntax = "zset score score [WITHSCORES] [LIMIT index index]",
     .since = 2,
     .visitedBytes = bytesOfRange<By::Score, Direction::Reverse>},
    {.name = "zrangebylex",
     .arity = -4,
     .flags = CommandSpec::ReadOnly,
     .keys = oneKey,
     .needs = {"read sortedset slow", Access::Read},
     .handler = replyWithRange<By::Lex, Direction::Forward>,
     .summary = "Does what ZRANGE does with BYLEX.",
     .syntax = "zset lex lex [LIMIT index index]",
     .since = 2,
     .visitedBytes = bytesOfRange<By::Lex, Direction::Forward>},
    {.name = "zrevrangebylex",
     .arity = -4,
     .flags = CommandSpec::ReadOnly,
     .keys = oneKey,
     .needs = {"read sortedset slow", Access::Read},
     .handler = replyWithRange<By::Lex, Direction::Reverse>,
     .summary = "Does what ZRANGE does with BYLEX and REV.",
     .syntax = "zset lex lex [LIMIT index index]",
     .since = 2,
     .visitedBytes = bytesOfRange<By::Lex, Direction::Reverse>},
    {.name = "zrangestore",
     .arity = -5,
     .flags = CommandSpec::Write | CommandSpec::DenyOom,
     .keys = twoKeys,
     .needs = {"write sortedset slow", Access::Write, Access::Read},
     .handler = zrangestore,
     .summary = "Stores what ZRANGE would return.",
     .syntax =
         "zset zset (index index|(score score BYSCORE|lex lex BYLEX) [LIMIT index index]) [REV]",
     .since = 2},
    {.name = "zcount",
     .arity = 4,
     .flags = CommandSpec::ReadOnly | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"read sortedset fast", Access::Read},
     .handler = countRange<By::Score>,
     .summary = "Counts the members in a range of scores.",
     .syntax = "zset score score",
     .since = 2},
    {.name = "zlexcount",
     .arity = 4,
     .flags = CommandSpec::ReadOnly | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"read sortedset fast", Access::Read},
     .handler = countRange<By::Lex>,
     .summary = "Counts the members in a range of names.",
     .syntax = "zset lex lex",
     .since = 2},
    {.name = "zremrangebyrank",
     .arity = 4,
     .flags = CommandSpec::Write,
     .keys = oneKey,
     .needs = {"write sortedset slow", Access::Write},
     .handler = removeRange<By::Rank>,
     .summary = "Removes the members in a range of ranks.",
     .syntax = "zset index index",
     .since = 2},
    {.name = "zremrangebyscore",
     .arity = 4,
     .flags = CommandSpec::Write,
     .keys = oneKey,
     .needs = {"write sortedset slow", Access::Write},
     .handler = removeRange<By::Score>,
     .summary = "Removes the members in a range of scores.",
     .syntax = "zset score score",
     .since = 2},
    {.name = "zremrangebylex",
     .arity = 4,
     .flags = CommandSpec::Write,
     .keys = oneKey,
     .needs = {"write sortedset slow", Access::Write},
     .handler = removeRange<By::Lex>,
     .summary = "Removes the members in a range of names.",
     .syntax = "zset lex lex",
     .since = 2},
});

}  // namespace
}  // namespace zsets

std::span<const CommandSpec> sortedSetRangeCommands() { return zsets::rangeRows; }

}  // namespace raft::redis
