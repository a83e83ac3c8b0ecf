// The commands that pop an element from a list, or move it to another. In the store, those that
// block do what they do in a transaction: they reply with null if all their lists are empty.
#include <algorithm>
#include <array>
#include <string>

#include "redis/commands/groups.h"
#include "redis/commands/lists.h"

namespace raft::redis {
namespace lists {
namespace {

std::optional<End> parseEnd(std::string_view word) {
  if (equalsIgnoreCase(word, "left")) return End::Left;
  if (equalsIgnoreCase(word, "right")) return End::Right;
  return std::nullopt;
}

// At most `count` elements at this end.
IndexRange rangeAt(const Elements& list, End end, std::uint64_t count) {
  count = std::min(count, list.size());
  return end == End::Left ? IndexRange{0, count} : IndexRange{list.size() - count, list.size()};
}

std::string_view valueAt(const Elements& list, End end) {
  return list.at(rangeAt(list, end, 1).begin).value;
}

void remove(const WriteCall& call, std::string_view key, End end, std::uint64_t count) {
  call.keys().edit(key, ValueType::List, [&](Elements& list) {
    const IndexRange range = rangeAt(list, end, count);
    list.erase(range.begin, range.size());
    return range.size() > 0;
  });
  if (count > 0) notifyRemoval(call, EventClass::List, end == End::Left ? "lpop" : "rpop", key);
}

// Nobody would get the elements of a reply that is cut off, so they stay.
void removeIfReplied(const WriteCall& call, std::string_view key, End end, std::uint64_t count) {
  call.reply.isTruncated() ? noteUnchanged(call) : remove(call, key, end, count);
}

void pop(const WriteCall& call, End end) {
  if (call.args.size() > 3) return call.reply.error(wrongArityText(lowerCase(call.args[0])));
  const bool hasCount = call.args.size() == 3;
  const auto count = hasCount ? parseCount(call.args[2]) : 1;
  if (!count) return call.reply.error(count.error());
  const Elements* list = call.findElements(call.args[1], ValueType::List);
  if (list == nullptr) return;
  if (list->empty()) return hasCount ? call.reply.nullArray() : call.reply.null();
  const IndexRange range = rangeAt(*list, end, *count);
  if (!spendOnVisits(call.asRead(), range.size())) return;
  hasCount ? replyWithValues(call.reply, *list, range, end) : call.reply.bulk(valueAt(*list, end));
  removeIfReplied(call, call.args[1], end, *count);
}

void lpop(const WriteCall& call) { pop(call, End::Left); }
void rpop(const WriteCall& call) { pop(call, End::Right); }

// Pops from the first key that has elements. With a count, they are an array.
void popFromFirst(const WriteCall& call, Args keys, End end, std::optional<std::uint64_t> count) {
  for (const std::string_view key : keys) {
    const Elements* list = call.findElements(key, ValueType::List);
    if (list == nullptr) return;
    if (list->empty()) continue;
    const IndexRange range = rangeAt(*list, end, count.value_or(1));
    if (!spendOnVisits(call.asRead(), range.size())) return;
    call.reply.array(2);
    call.reply.bulk(key);
    count ? replyWithValues(call.reply, *list, range, end) : call.reply.bulk(valueAt(*list, end));
    return removeIfReplied(call, key, end, range.size());
  }
  call.reply.nullArray();
}

// If it returns false, it has replied with an error.
bool checkTimeout(const WriteCall& call, std::string_view word) {
  const auto timeout = parseTimeout(word);
  if (!timeout) call.reply.error(timeout.error());
  return timeout.has_value();
}

void blockingPop(const WriteCall& call, End end) {
  if (!checkTimeout(call, call.args.back())) return;
  popFromFirst(call, call.args.subspan(1, call.args.size() - 2), end, std::nullopt);
}

void blpop(const WriteCall& call) { blockingPop(call, End::Left); }
void brpop(const WriteCall& call) { blockingPop(call, End::Right); }

void multiPop(const WriteCall& call, bool hasTimeout) {
  const auto words = parseMultiPop(call.args.subspan(hasTimeout ? 2 : 1), "left", "right");
  if (!words) return call.reply.error(words.error());
  if (hasTimeout && !checkTimeout(call, call.args[1])) return;
  popFromFirst(call, words->keys, words->isFirstSide ? End::Left : End::Right, words->count);
}

void lmpop(const WriteCall& call) { multiPop(call, false); }
void blmpop(const WriteCall& call) { multiPop(call, true); }

void move(const WriteCall& call, End from, End to) {
  const Elements* source = call.findElements(call.args[1], ValueType::List);
  if (source == nullptr) return;
  if (source->empty()) return call.reply.null();
  if (!checkDestination(call, ValueType::List)) return;
  if (!call.request.spend(valueAt(*source, from).size(), call.reply)) return;
  const std::string value(valueAt(*source, from));
  call.reply.bulk(value);
  if (call.reply.isTruncated()) return noteUnchanged(call);
  // The push comes first, so that a list of one element that is rotated keeps its deadline.
  call.keys().edit(call.args[2], ValueType::List, [&](Elements& list) {
    push(list, to, value);
    return true;
  });
  notify(call, EventClass::List, to == End::Left ? "lpush" : "rpush", call.args[2]);
  remove(call, call.args[1], from, 1);
}

void rpoplpush(const WriteCall& call) { move(call, End::Right, End::Left); }

void brpoplpush(const WriteCall& call) {
  if (checkTimeout(call, call.args[3])) rpoplpush(call);
}

// Also BLMOVE, which has a timeout as a sixth word.
void lmove(const WriteCall& call) {
  const std::optional<End> from = parseEnd(call.args[3]);
  const std::optional<End> to = parseEnd(call.args[4]);
  if (!from || !to) return call.reply.error(syntaxError);
  if (call.args.size() == 5 || checkTimeout(call, call.args[5])) move(call, *from, *to);
}

constexpr KeyRange keysBeforeTimeout = {.first = 1, .last = -2, .step = 1};

// A move has no DenyOom, so that a worker can use it when memory is full.
constexpr auto popRows = std::to_array<CommandSpec>({
    {.name = "lpop",
     .arity = -2,
     .flags = CommandSpec::Write | CommandSpec::Fast | CommandSpec::Pop,
     .keys = oneKey,
     .needs = {"write list fast", Access::ReadWrite},
     .handler = lpop,
     .summary = "Pops elements from the left end of a list.",
     .syntax = "list [count]",
     .since = 2},
    {.name = "rpop",
     .arity = -2,
     .flags = CommandSpec::Write | CommandSpec::Fast | CommandSpec::Pop,
     .keys = oneKey,
     .needs = {"write list fast", Access::ReadWrite},
     .handler = rpop,
     .summary = "Pops elements from the right end of a list.",
     .syntax = "list [count]",
     .since = 2},
    {.name = "lmpop",
     .arity = -4,
     .flags = CommandSpec::Write | CommandSpec::MovableKeys | CommandSpec::Pop,
     .keys = {.countAt = 1},
     .needs = {"write list slow", Access::ReadWrite},
     .handler = lmpop,
     .summary = "Pops elements from the first list that has any.",
     .syntax = "#list (LEFT|RIGHT) [COUNT count]",
     .since = 2},
    {.name = "lmove",
     .arity = 5,
     .flags = CommandSpec::Write | CommandSpec::Pop,
     .keys = twoKeys,
     .needs = {"write list slow", Access::ReadWrite, Access::Write},
     .handler = lmove,
     .summary = "Moves an element from an end of a list to an end of another.",
     .syntax = "list list (LEFT|RIGHT) (LEFT|RIGHT)",
     .since = 2},
    {.name = "rpoplpush",
     .arity = 3,
     .flags = CommandSpec::Write | CommandSpec::Pop,
     .keys = twoKeys,
     .needs = {"write list slow", Access::ReadWrite, Access::Write},
     .handler = rpoplpush,
     .summary = "Does what LMOVE does from right to left.",
     .syntax = "list list",
     .since = 2},
    {.name = "blpop",
     .arity = -3,
     .flags = CommandSpec::Write | CommandSpec::Blocking,
     .keys = keysBeforeTimeout,
     .needs = {"write list slow blocking", Access::ReadWrite},
     .kind = CommandKind::WaitAtLeft,
     .handler = blpop,
     .summary = "Waits until one of the lists has an element, and pops its leftmost.",
     .syntax = "list... timeout",
     .since = 2},
    {.name = "brpop",
     .arity = -3,
     .flags = CommandSpec::Write | CommandSpec::Blocking,
     .keys = keysBeforeTimeout,
     .needs = {"write list slow blocking", Access::ReadWrite},
     .kind = CommandKind::WaitAtRight,
     .handler = brpop,
     .summary = "Waits until one of the lists has an element, and pops its rightmost.",
     .syntax = "list... timeout",
     .since = 2},
    {.name = "blmpop",
     .arity = -5,
     .flags = CommandSpec::Write | CommandSpec::MovableKeys | CommandSpec::Blocking,
     .keys = {.countAt = 2},
     .needs = {"write list slow blocking", Access::ReadWrite},
     .kind = CommandKind::WaitForLists,
     .handler = blmpop,
     .summary = "Waits until LMPOP can pop elements.",
     .syntax = "timeout #list (LEFT|RIGHT) [COUNT count]",
     .since = 2},
    {.name = "blmove",
     .arity = 6,
     .flags = CommandSpec::Write | CommandSpec::Blocking,
     .keys = twoKeys,
     .needs = {"write list slow blocking", Access::ReadWrite, Access::Write},
     .kind = CommandKind::WaitToMove,
     .handler = lmove,
     .summary = "Waits until LMOVE can move an element.",
     .syntax = "list list (LEFT|RIGHT) (LEFT|RIGHT) timeout",
     .since = 2},
    {.name = "brpoplpush",
     .arity = 4,
     .flags = CommandSpec::Write | CommandSpec::Blocking,
     .keys = twoKeys,
     .needs = {"write list slow blocking", Access::ReadWrite, Access::Write},
     .kind = CommandKind::WaitToMove,
     .handler = brpoplpush,
     .summary = "Waits until RPOPLPUSH can move an element.",
     .syntax = "list list timeout",
     .since = 2},
});

}  // namespace
}  // namespace lists

std::span<const CommandSpec> listPopCommands() { return lists::popRows; }

}  // namespace raft::redis
