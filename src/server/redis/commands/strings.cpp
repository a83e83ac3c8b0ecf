// The commands for strings.
#include "redis/commands/strings.h"

#include <algorithm>
#include <array>

#include "redis/commands/groups.h"

namespace raft::redis {
namespace strings {

void replyWithValue(Reply& reply, const Item* item) {
  item != nullptr ? reply.bulk(item->value()) : reply.null();
}

namespace {

std::int64_t lengthOf(const Item* item) { return item != nullptr ? std::ssize(item->value()) : 0; }

void get(const ReadCall& call) {
  if (const auto item = call.findString(call.args[1])) replyWithValue(call.reply, *item);
}

void mget(const ReadCall& call) {
  call.reply.array(call.args.size() - 1);
  for (const std::string_view key : call.args.subspan(1)) {
    const Item* item = call.find(key);
    replyWithValue(call.reply,
                   item != nullptr && item->type() == ValueType::String ? item : nullptr);
  }
}

void length(const ReadCall& call) {
  if (const auto item = call.findString(call.args[1])) call.reply.integer(lengthOf(*item));
}

// Both ends are inclusive. A negative index counts from the end.
std::string_view rangeOf(std::string_view value, std::int64_t first, std::int64_t last) {
  if (last < 0 && first < 0 && first > last) return {};
  const auto offsetOf = [&](std::int64_t index) {
    if (index < 0) index = std::max<std::int64_t>(index + std::ssize(value), 0);
    return static_cast<std::uint64_t>(index);
  };
  const std::uint64_t begin = offsetOf(first);
  const std::uint64_t end = std::min<std::uint64_t>(offsetOf(last) + 1, value.size());
  return begin < end ? value.substr(begin, end - begin) : std::string_view();
}

void getrange(const ReadCall& call) {
  const std::optional<std::int64_t> first = parseInteger(call.args[2]);
  const std::optional<std::int64_t> last = parseInteger(call.args[3]);
  if (!first || !last) return call.reply.error(notAnInteger);
  const auto item = call.findString(call.args[1]);
  if (item) call.reply.bulk(*item != nullptr ? rangeOf((*item)->value(), *first, *last) : "");
}

void setnx(const WriteCall& call) {
  if (call.keys().find(call.args[1]) != nullptr) return call.reply.integer(0);
  call.keys().set(call.args[1], call.args[2]);
  notify(call, EventClass::String, "set", call.args[1]);
  call.reply.integer(1);
}

void getset(const WriteCall& call) {
  const auto item = call.findString(call.args[1]);
  if (!item) return;
  replyWithValue(call.reply, *item);
  call.keys().set(call.args[1], call.args[2]);
  notify(call, EventClass::String, "set", call.args[1]);
}

void getdel(const WriteCall& call) {
  const auto item = call.findString(call.args[1]);
  if (!item) return;
  replyWithValue(call.reply, *item);
  deleteKey(call, call.args[1]);
}

// Many small keys need far more memory than their request has bytes.
bool pairsFit(const WriteCall& call) {
  std::uint64_t needed = call.args.size() / 2 * keyOverheadBytes;
  for (const std::string_view word : call.args.subspan(1)) needed += word.size();
  return fitsInMemory(call, needed);
}

// Checks the arguments of MSET and MSETNX. If it returns false, it has replied with an error.
bool checkPairs(const WriteCall& call) {
  const bool arePairs = call.args.size() % 2 == 1;
  if (arePairs && pairsFit(call)) return true;
  arePairs ? refuseAtMemoryLimit(call) : call.reply.error(wrongArityText(lowerCase(call.args[0])));
  return false;
}

void setPairs(const WriteCall& call) {
  for (std::size_t i = 1; i < call.args.size(); i += 2) {
    call.keys().set(call.args[i], call.args[i + 1]);
    notify(call, EventClass::String, "set", call.args[i]);
  }
}

void mset(const WriteCall& call) {
  if (!checkPairs(call)) return;
  setPairs(call);
  call.reply.ok();
}

void msetnx(const WriteCall& call) {
  if (!checkPairs(call)) return;
  for (std::size_t i = 1; i < call.args.size(); i += 2) {
    if (call.keys().find(call.args[i]) != nullptr) return call.reply.integer(0);
  }
  setPairs(call);
  call.reply.integer(1);
}

// Writes into the value and replies with its new length. `item` is null if the key is missing.
void writeAt(const WriteCall& call, const Item* item, std::int64_t offset, std::string_view bytes) {
  const std::uint64_t end = static_cast<std::uint64_t>(offset) + bytes.size();
  if (end > std::min(call.request.limits.requestBytes, maxItemBytes)) {
    if (end <= maxRedisStringBytes) call.request.notePassed(PassedLimit::Request);
    return call.reply.error("ERR string exceeds maximum allowed size (proto-max-bulk-len)");
  }
  const std::int64_t gap = std::max<std::int64_t>(offset - lengthOf(item), 0);
  if (!call.request.spend(static_cast<std::uint64_t>(gap), call.reply)) return;
  call.reply.integer(std::max(lengthOf(item), static_cast<std::int64_t>(end)));
  if (item == nullptr) call.keys().set(call.args[1], "");
  call.keys().write(call.args[1], static_cast<std::uint64_t>(offset), bytes);
  notify(call, EventClass::String, call.args[0], call.args[1]);
}

void append(const WriteCall& call) {
  const auto item = call.findString(call.args[1]);
  if (item) writeAt(call, *item, lengthOf(*item), call.args[2]);
}

void setrange(const WriteCall& call) {
  const std::optional<std::int64_t> offset = parseInteger(call.args[2]);
  if (!offset) return call.reply.error(notAnInteger);
  if (*offset < 0) return call.reply.error("ERR offset is out of range");
  const auto item = call.findString(call.args[1]);
  if (!item) return;
  if (call.args[3].empty()) return call.reply.integer(lengthOf(*item));
  writeAt(call, *item, *offset, call.args[3]);
}

constexpr auto rows = std::to_array<CommandSpec>({
    {.name = "get",
     .arity = 2,
     .flags = CommandSpec::ReadOnly | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"read string fast", Access::Read},
     .handler = get,
     .summary = "Reads a value.",
     .syntax = "string"},
    {.name = "mget",
     .arity = -2,
     .flags = CommandSpec::ReadOnly | CommandSpec::Fast,
     .keys = allKeys,
     .needs = {"read string fast", Access::Read},
     .handler = mget,
     .summary = "Reads several values atomically.",
     .syntax = "string..."},
    {.name = "strlen",
     .arity = 2,
     .flags = CommandSpec::ReadOnly | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"read string fast"},
     .handler = length,
     .summary = "Counts the bytes of a value.",
     .syntax = "string"},
    {.name = "getrange",
     .arity = 4,
     .flags = CommandSpec::ReadOnly,
     .keys = oneKey,
     .needs = {"read string slow", Access::Read},
     .handler = getrange,
     .summary = "Reads a part of a value.",
     .syntax = "string index index"},
    {.name = "substr",
     .arity = 4,
     .flags = CommandSpec::ReadOnly,
     .keys = oneKey,
     .needs = {"read string slow", Access::Read},
     .handler = getrange,
     .summary = "Does what GETRANGE does.",
     .syntax = "string index index"},
    {.name = "set",
     .arity = -3,
     .flags = CommandSpec::Write | CommandSpec::DenyOom,
     .keys = oneKey,
     .needs = {"write string slow", Access::Write},
     .operands = Operands::Set,
     .traits = trait::quick,
     .handler = set,
     .summary = "Writes a value; options add a condition or a TTL.",
     .syntax = "string value [NX|XX|IFEQ value|IFNE value|IFDEQ digest|IFDNE digest] [GET] [EX "
               "seconds|PX millis|EXAT unixtime|PXAT unixmillis|KEEPTTL]",
     .showsValue = setComparesValue},
    {.name = "setnx",
     .arity = 3,
     .flags = CommandSpec::Write | CommandSpec::DenyOom | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"write string fast", Access::Write},
     .traits = trait::quick,
     .handler = setnx,
     .summary = "Writes a value if the key is missing.",
     .syntax = "string value"},
    {.name = "setex",
     .arity = 4,
     .flags = CommandSpec::Write | CommandSpec::DenyOom,
     .keys = oneKey,
     .needs = {"write string slow", Access::Write},
     .traits = trait::quick,
     .handler = setex,
     .summary = "Writes a value with a TTL in seconds.",
     .syntax = "string seconds value"},
    {.name = "psetex",
     .arity = 4,
     .flags = CommandSpec::Write | CommandSpec::DenyOom,
     .keys = oneKey,
     .needs = {"write string slow", Access::Write},
     .traits = trait::quick,
     .handler = psetex,
     .summary = "Writes a value with a TTL in milliseconds.",
     .syntax = "string millis value"},
    {.name = "getset",
     .arity = 3,
     .flags = CommandSpec::Write | CommandSpec::DenyOom | CommandSpec::Fast | CommandSpec::Undoable,
     .keys = oneKey,
     .needs = {"write string fast", Access::ReadWrite},
     .handler = getset,
     .summary = "Writes a value, and replies with the old one.",
     .syntax = "string value"},
    {.name = "getdel",
     .arity = 2,
     .flags = CommandSpec::Write | CommandSpec::Fast | CommandSpec::Undoable,
     .keys = oneKey,
     .needs = {"write string fast", Access::ReadWrite},
     .handler = getdel,
     .summary = "Reads a value, and deletes its key.",
     .syntax = "string"},
    {.name = "getex",
     .arity = -2,
     .flags = CommandSpec::Write | CommandSpec::Fast | CommandSpec::Undoable,
     .keys = oneKey,
     .needs = {"write string fast", Access::ReadWrite},
     .handler = getex,
     .summary = "Reads a value, and may change its TTL.",
     .syntax = "string [EX seconds|PX millis|EXAT unixtime|PXAT unixmillis|PERSIST]"},
    {.name = "mset",
     .arity = -3,
     .flags = CommandSpec::Write | CommandSpec::DenyOom,
     .keys = keyValuePairs,
     .needs = {"write string slow", Access::Write},
     .traits = trait::quick,
     .handler = mset,
     .summary = "Writes several values atomically.",
     .syntax = "(string value)..."},
    {.name = "msetnx",
     .arity = -3,
     .flags = CommandSpec::Write | CommandSpec::DenyOom,
     .keys = keyValuePairs,
     .needs = {"write string slow", Access::Write},
     .handler = msetnx,
     .summary = "Writes several values if all their keys are missing.",
     .syntax = "(string value)..."},
    {.name = "append",
     .arity = 3,
     .flags = CommandSpec::Write | CommandSpec::DenyOom | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"write string fast", Access::Write},
     .handler = append,
     .summary = "Adds bytes to the end of a value.",
     .syntax = "string value"},
    {.name = "setrange",
     .arity = 4,
     .flags = CommandSpec::Write | CommandSpec::DenyOom,
     .keys = oneKey,
     .needs = {"write string slow", Access::Write},
     .handler = setrange,
     .summary = "Writes bytes into a value at an offset.",
     .syntax = "string offset value"},
    {.name = "delex",
     .arity = -2,
     .flags = CommandSpec::Write | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"write string fast", Access::Write},
     .kind = CommandKind::Delete,
     .handler = delex,
     .summary = "Deletes a key if its value meets a condition.",
     .syntax = "string [IFEQ value|IFNE value|IFDEQ digest|IFDNE digest]",
     .showsValue = [](Args args) { return args.size() > 2; }},
    {.name = "delifeq",
     .arity = 3,
     .flags = CommandSpec::Write | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"write string fast", Access::Write},
     .handler = delifeq,
     .summary = "Deletes a key if it has this value.",
     .syntax = "string value",
     .showsValue = inEachCall},
    {.name = "incr",
     .arity = 2,
     .flags = CommandSpec::Write | CommandSpec::DenyOom | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"write string fast", Access::ReadWrite},
     .traits = trait::quick,
     .handler = incr,
     .summary = "Adds 1 to a counter.",
     .syntax = "counter"},
    {.name = "decr",
     .arity = 2,
     .flags = CommandSpec::Write | CommandSpec::DenyOom | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"write string fast", Access::ReadWrite},
     .traits = trait::quick,
     .handler = decr,
     .summary = "Subtracts 1 from a counter.",
     .syntax = "counter"},
    {.name = "incrby",
     .arity = 3,
     .flags = CommandSpec::Write | CommandSpec::DenyOom | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"write string fast", Access::ReadWrite},
     .traits = trait::quick,
     .handler = incrby,
     .summary = "Adds an integer to a counter.",
     .syntax = "counter integer"},
    {.name = "decrby",
     .arity = 3,
     .flags = CommandSpec::Write | CommandSpec::DenyOom | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"write string fast", Access::ReadWrite},
     .traits = trait::quick,
     .handler = decrby,
     .summary = "Subtracts an integer from a counter.",
     .syntax = "counter integer"},
    {.name = "incrbyfloat",
     .arity = 3,
     .flags = CommandSpec::Write | CommandSpec::DenyOom | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"write string fast", Access::ReadWrite},
     .handler = incrbyfloat,
     .summary = "Adds a decimal number to a counter.",
     .syntax = "counter float"},
});

}  // namespace
}  // namespace strings

std::span<const CommandSpec> stringCommands() { return strings::rows; }

}  // namespace raft::redis
