// The commands for strings.
#include "redis/commands/strings.h"

#include <algorithm>
#include <array>

namespace raft::redis {
namespace strings {

void replyWithValue(Reply& reply, const Item* item) {
  item != nullptr ? reply.bulk(item->value()) : reply.null();
}

namespace {

std::int64_t lengthOf(const Item* item) { return item != nullptr ? std::ssize(item->value()) : 0; }

void get(const Query& query) { replyWithValue(query.reply, query.find(query.args[1])); }

void mget(const Query& query) {
  query.reply.array(query.args.size() - 1);
  for (const std::string_view key : query.args.subspan(1)) {
    replyWithValue(query.reply, query.find(key));
  }
}

void length(const Query& query) { query.reply.integer(lengthOf(query.find(query.args[1]))); }

// Both ends are included. A negative place counts from the end.
std::string_view rangeOf(std::string_view value, std::int64_t first, std::int64_t last) {
  if (last < 0 && first < 0 && first > last) return {};
  const auto placeOf = [&](std::int64_t place) {
    if (place < 0) place = std::max<std::int64_t>(place + std::ssize(value), 0);
    return static_cast<std::uint64_t>(place);
  };
  const std::uint64_t begin = placeOf(first);
  const std::uint64_t end = std::min<std::uint64_t>(placeOf(last) + 1, value.size());
  return begin < end ? value.substr(begin, end - begin) : std::string_view();
}

void getrange(const Query& query) {
  const std::optional<std::int64_t> first = parseInteger(query.args[2]);
  const std::optional<std::int64_t> last = parseInteger(query.args[3]);
  if (!first || !last) return query.reply.error(notAnInteger);
  const Item* item = query.find(query.args[1]);
  query.reply.bulk(item != nullptr ? rangeOf(item->value(), *first, *last) : "");
}

void setnx(const Call& call) {
  if (call.data.keys.find(call.args[1]) != nullptr) return call.reply.integer(0);
  call.data.keys.set(call.args[1], call.args[2]);
  call.reply.integer(1);
}

void getset(const Call& call) {
  replyWithValue(call.reply, call.data.keys.find(call.args[1]));
  call.data.keys.set(call.args[1], call.args[2]);
}

void getdel(const Call& call) {
  replyWithValue(call.reply, call.data.keys.find(call.args[1]));
  call.data.keys.erase(call.args[1]);
}

// Many small keys need far more memory than their request has bytes. They may pass the limit by no
// more than one value could.
bool pairsFit(const Call& call) {
  const Limits& limits = call.run.limits;
  std::uint64_t needed = call.args.size() / 2 * Keyspace::bytesPerKey;
  for (const std::string_view word : call.args.subspan(1)) needed += word.size();
  const std::uint64_t room = limits.memoryBytes - std::min(limits.memoryBytes, call.data.bytes());
  return limits.memoryBytes == 0 || needed <= room || needed - room <= limits.requestBytes;
}

// Replies with the error if it returns false.
bool checkPairs(const Call& call) {
  const bool arePairs = call.args.size() % 2 == 1;
  if (arePairs && pairsFit(call)) return true;
  call.reply.error(arePairs ? std::string(outOfMemory) : wrongArity(lowerCase(call.args[0])));
  return false;
}

void setPairs(const Call& call) {
  for (std::size_t i = 1; i < call.args.size(); i += 2) {
    call.data.keys.set(call.args[i], call.args[i + 1]);
  }
}

void mset(const Call& call) {
  if (!checkPairs(call)) return;
  setPairs(call);
  call.reply.ok();
}

void msetnx(const Call& call) {
  if (!checkPairs(call)) return;
  for (std::size_t i = 1; i < call.args.size(); i += 2) {
    if (call.data.keys.find(call.args[i]) != nullptr) return call.reply.integer(0);
  }
  setPairs(call);
  call.reply.integer(1);
}

// `item` is that of the command's key. It replies with the new length.
void writeAt(const Call& call, const Item* item, std::int64_t offset, std::string_view bytes) {
  const std::uint64_t end = static_cast<std::uint64_t>(offset) + bytes.size();
  if (end > std::min(call.run.limits.requestBytes, Item::mostBytes)) {
    return call.reply.error("ERR string exceeds maximum allowed size (proto-max-bulk-len)");
  }
  const std::int64_t gap = std::max<std::int64_t>(offset - lengthOf(item), 0);
  if (!call.run.spend(static_cast<std::uint64_t>(gap), call.reply)) return;
  call.reply.integer(std::max(lengthOf(item), static_cast<std::int64_t>(end)));
  if (item == nullptr) call.data.keys.set(call.args[1], "");
  call.data.keys.write(call.args[1], static_cast<std::uint64_t>(offset), bytes);
}

void append(const Call& call) {
  const Item* item = call.data.keys.find(call.args[1]);
  writeAt(call, item, lengthOf(item), call.args[2]);
}

void setrange(const Call& call) {
  const std::optional<std::int64_t> offset = parseInteger(call.args[2]);
  if (!offset) return call.reply.error(notAnInteger);
  if (*offset < 0) return call.reply.error("ERR offset is out of range");
  const Item* item = call.data.keys.find(call.args[1]);
  if (call.args[3].empty()) return call.reply.integer(lengthOf(item));
  writeAt(call, item, *offset, call.args[3]);
}

using enum Command::Flag;
constexpr int grows = Writes | DenyOom;

constexpr auto rows = std::to_array<Command>({
    {"get", 2, ReadOnly | Fast, 1, 1, 1, get, "Reads a value."},
    {"mget", -2, ReadOnly | Fast, 1, -1, 1, mget, "Reads several values at one moment."},
    {"strlen", 2, ReadOnly | Fast, 1, 1, 1, length, "Counts the bytes of a value."},
    {"getrange", 4, ReadOnly, 1, 1, 1, getrange, "Reads a part of a value."},
    {"substr", 4, ReadOnly, 1, 1, 1, getrange, "Does what GETRANGE does."},
    {"set", -3, grows, 1, 1, 1, set, "Writes a value; options add a condition or a deadline."},
    {"setnx", 3, grows | Fast, 1, 1, 1, setnx, "Writes a value if the key is missing."},
    {"setex", 4, grows, 1, 1, 1, setex, "Writes a value that lasts so many seconds."},
    {"psetex", 4, grows, 1, 1, 1, psetex, "Writes a value that lasts so many milliseconds."},
    {"getset", 3, grows | Fast, 1, 1, 1, getset, "Writes a value, and replies with the old one."},
    {"getdel", 2, Writes | Fast, 1, 1, 1, getdel, "Reads a value, and deletes its key."},
    {"getex", -2, Writes | Fast, 1, 1, 1, getex, "Reads a value, and may change its deadline."},
    {"mset", -3, grows, 1, -1, 2, mset, "Writes several values at one moment."},
    {"msetnx", -3, grows, 1, -1, 2, msetnx, "Writes several values if all their keys are missing."},
    {"append", 3, grows | Fast, 1, 1, 1, append, "Adds bytes to the end of a value."},
    {"setrange", 4, grows, 1, 1, 1, setrange, "Writes bytes into a value at an offset."},
    {"delex", -2, Writes | Fast, 1, 1, 1, delex, "Deletes a key if its value meets a condition."},
    {"delifeq", 3, Writes | Fast, 1, 1, 1, delifeq, "Deletes a key if it has this value."},
    {"incr", 2, grows | Fast, 1, 1, 1, incr, "Adds 1 to a counter."},
    {"decr", 2, grows | Fast, 1, 1, 1, decr, "Takes 1 from a counter."},
    {"incrby", 3, grows | Fast, 1, 1, 1, incrby, "Adds a whole number to a counter."},
    {"decrby", 3, grows | Fast, 1, 1, 1, decrby, "Takes a whole number from a counter."},
    {"incrbyfloat", 3, grows | Fast, 1, 1, 1, incrbyfloat, "Adds a decimal number to a counter."},
});

}  // namespace
}  // namespace strings

std::span<const Command> stringCommands() { return strings::rows; }

}  // namespace raft::redis
