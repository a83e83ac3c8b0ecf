// The commands that pop members from a sorted set. In the store, those that block do what they do
// in a transaction: they reply with null if all their sets are empty.
#include <algorithm>
#include <array>

#include "redis/commands/groups.h"
#include "redis/commands/sorted_sets.h"

namespace raft::redis {
namespace zsets {
namespace {

enum class End : std::uint8_t { Min, Max };

// Takes at most `count` members, after `writeReply(ranks)` has replied with them.
void take(const WriteCall& call, std::string_view key, const Elements& set, End end,
          std::uint64_t count, const auto& writeReply) {
  const std::uint64_t size = sorted_set::sizeOf(set);
  count = std::min(count, size);
  const IndexRange ranks = end == End::Min ? IndexRange{0, count} : IndexRange{size - count, size};
  if (!spendOnMembers(call, set, ranks)) return;
  writeReply(ranks);
  const std::string_view event = end == End::Min ? "zpopmin" : "zpopmax";
  call.reply.isTruncated() ? noteUnchanged(call) : removeRanks(call, key, set, ranks, event);
}

template <End end>
void pop(const WriteCall& call) {
  if (call.args.size() > 3) return call.reply.error(syntaxError);
  const bool hasCount = call.args.size() == 3;
  const auto count = hasCount ? parseCount(call.args[2]) : 1;
  if (!count) return call.reply.error(count.error());
  const Elements* set = call.findElements(call.args[1], ValueType::SortedSet);
  if (set == nullptr) return;
  take(call, call.args[1], *set, end, *count, [&](IndexRange ranks) {
    const Shape shape = hasCount ? shapeFor(call.reply, true) : Shape::Flat;
    replyWithRanks(call.reply, shape, *set, ranks, end == End::Max);
  });
}

// Pops from the first key that has members. With a count, they are an array.
void popFromFirst(const WriteCall& call, Args keys, End end, std::optional<std::uint64_t> count) {
  for (const std::string_view key : keys) {
    const Elements* set = call.findElements(key, ValueType::SortedSet);
    if (set == nullptr) return;
    if (set->empty()) continue;
    return take(call, key, *set, end, count.value_or(1), [&](IndexRange ranks) {
      call.reply.array(count ? 2 : 3);
      call.reply.bulk(key);
      count ? replyWithRanks(call.reply, Shape::Pairs, *set, ranks, end == End::Max)
            : replyWithEntry(call.reply, Shape::Flat, sorted_set::at(*set, ranks.begin));
    });
  }
  call.reply.nullArray();
}

template <End end>
void blockingPop(const WriteCall& call) {
  const auto timeout = parseTimeout(call.args.back());
  if (!timeout) return call.reply.error(timeout.error());
  popFromFirst(call, call.args.subspan(1, call.args.size() - 2), end, std::nullopt);
}

void multiPop(const WriteCall& call, bool hasTimeout) {
  const auto words = parseMultiPop(call.args.subspan(hasTimeout ? 2 : 1), "min", "max");
  if (!words) return call.reply.error(words.error());
  const auto timeout = hasTimeout ? parseTimeout(call.args[1]) : 0;
  if (!timeout) return call.reply.error(timeout.error());
  popFromFirst(call, words->keys, words->isFirstSide ? End::Min : End::Max, words->count);
}

void zmpop(const WriteCall& call) { multiPop(call, false); }
void bzmpop(const WriteCall& call) { multiPop(call, true); }

constexpr auto popRows = std::to_array<CommandSpec>({
    {.name = "zpopmin",
     .arity = -2,
     .flags = CommandSpec::Write | CommandSpec::Fast | CommandSpec::Pop,
     .keys = oneKey,
     .needs = {"write sortedset fast", Access::ReadWrite},
     .handler = pop<End::Min>,
     .summary = "Pops the members with the lowest scores.",
     .syntax = "zset [count]",
     .since = 2},
    {.name = "zpopmax",
     .arity = -2,
     .flags = CommandSpec::Write | CommandSpec::Fast | CommandSpec::Pop,
     .keys = oneKey,
     .needs = {"write sortedset fast", Access::ReadWrite},
     .handler = pop<End::Max>,
     .summary = "Pops the members with the highest scores.",
     .syntax = "zset [count]",
     .since = 2},
    {.name = "zmpop",
     .arity = -4,
     .flags = CommandSpec::Write | CommandSpec::MovableKeys | CommandSpec::Pop,
     .keys = {.countAt = 1},
     .needs = {"write sortedset slow", Access::ReadWrite},
     .handler = zmpop,
     .summary = "Pops members from the first sorted set that has any.",
     .syntax = "#zset (MIN|MAX) [COUNT count]",
     .since = 2},
    {.name = "bzpopmin",
     .arity = -3,
     .flags = CommandSpec::Write | CommandSpec::Fast | CommandSpec::Blocking,
     .keys = {.first = 1, .last = -2, .step = 1},
     .needs = {"write sortedset fast blocking", Access::ReadWrite},
     .kind = CommandKind::WaitForScore,
     .handler = blockingPop<End::Min>,
     .summary = "Waits until one of the sorted sets has a member, and pops its lowest.",
     .syntax = "zset... timeout",
     .since = 2},
    {.name = "bzpopmax",
     .arity = -3,
     .flags = CommandSpec::Write | CommandSpec::Fast | CommandSpec::Blocking,
     .keys = {.first = 1, .last = -2, .step = 1},
     .needs = {"write sortedset fast blocking", Access::ReadWrite},
     .kind = CommandKind::WaitForScore,
     .handler = blockingPop<End::Max>,
     .summary = "Waits until one of the sorted sets has a member, and pops its highest.",
     .syntax = "zset... timeout",
     .since = 2},
    {.name = "bzmpop",
     .arity = -5,
     .flags = CommandSpec::Write | CommandSpec::MovableKeys | CommandSpec::Blocking,
     .keys = {.countAt = 2},
     .needs = {"write sortedset slow blocking", Access::ReadWrite},
     .kind = CommandKind::WaitForScores,
     .handler = bzmpop,
     .summary = "Waits until ZMPOP can pop members.",
     .syntax = "timeout #zset (MIN|MAX) [COUNT count]",
     .since = 2},
});

}  // namespace
}  // namespace zsets

std::span<const CommandSpec> sortedSetPopCommands() { return zsets::popRows; }

}  // namespace raft::redis
