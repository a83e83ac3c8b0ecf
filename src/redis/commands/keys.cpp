// The commands for keys of any type.
#include <algorithm>
#include <array>
#include <charconv>
#include <vector>

#include "redis/commands/command.h"
#include "redis/commands/glob.h"

namespace raft::redis {
namespace {

constexpr std::string_view stringTypeName = "string";
// Of Run::work, for looking at a key.
constexpr std::uint64_t stepsPerKey = 256;
// For the pattern of one command (glob.h).
constexpr std::uint64_t sparePatternSteps = 30'000'000;

void delCommand(const Call& call) {
  std::int64_t deleted = 0;
  for (const std::string_view key : call.args.subspan(1)) deleted += call.data.keys.erase(key);
  call.reply.integer(deleted);
}

void existsCommand(const Query& query) {
  query.reply.integer(std::ranges::count_if(
      query.args.subspan(1), [&](std::string_view key) { return query.find(key) != nullptr; }));
}

void typeCommand(const Query& query) {
  query.reply.status(query.find(query.args[1]) != nullptr ? stringTypeName : "none");
}

void dbsizeCommand(const Query& query) {
  query.run.holdsUntil = std::min(query.run.holdsUntil, query.data.keys.nextLiveDeadline());
  query.reply.integer(static_cast<std::int64_t>(query.data.keys.size()));
}

void randomkeyCommand(const Query& query) {
  // It is costly only while there are expired keys to pass.
  if (query.data.keys.expiredCount() > 0 && !query.run.spend(Run::littleWork + 1, query.reply))
    return;
  std::uint64_t passed = 0;
  const Item* item = query.data.keys.draw(query.run.random, passed);
  query.run.work += stepsPerKey * passed;
  if (item == nullptr) return query.reply.null();
  query.run.holdsUntil = std::min(query.run.holdsUntil, item->deadline());
  query.reply.bulk(item->key());
}

struct KeySearch {
  std::uint64_t cursor = 0;
  std::uint64_t count = 10;
  std::string_view pattern = "*";
  std::string_view type = stringTypeName;
};

struct FoundKeys {
  std::uint64_t cursor = 0;
  std::vector<std::string_view> keys = {};
};

// If it returns nothing, it has replied with an error.
std::optional<FoundKeys> searchKeys(const Query& query, const KeySearch& search) {
  // Its cost is known only afterwards, so it always counts as costly.
  if (!query.run.spend(Run::littleWork + 1, query.reply)) return std::nullopt;
  FoundKeys found;
  bool gaveUp = false;
  std::uint64_t spareSteps = sparePatternSteps;
  const bool wantsStrings = equalsIgnoreCase(search.type, stringTypeName);
  found.cursor = query.data.keys.scan(search.cursor, search.count, [&](const Item& item) {
    query.run.work += stepsPerKey + freeStepsPerByte * item.key().size();
    if (gaveUp || !wantsStrings) return;
    const auto fits = matchWithin(search.pattern, item.key(), spareSteps);
    gaveUp = !fits.has_value();
    if (!fits.value_or(false)) return;
    query.run.holdsUntil = std::min(query.run.holdsUntil, item.deadline());
    found.keys.push_back(item.key());
  });
  query.run.work += stepsPerKey * std::min(search.count, query.data.keys.expiredCount()) +
                    4 * (sparePatternSteps - spareSteps);
  if (!gaveUp) return found;
  query.reply.error(
      "ERR the pattern needs too many steps for these keys: use a simpler one, or SCAN with a "
      "smaller COUNT");
  return std::nullopt;
}

void replyWithKeys(Reply& reply, const FoundKeys& found) {
  reply.array(found.keys.size());
  for (const std::string_view key : found.keys) reply.bulk(key);
}

void keysCommand(const Query& query) {
  const auto found = searchKeys(query, {.count = UINT64_MAX, .pattern = query.args[1]});
  if (!found) return;
  replyWithKeys(query.reply, *found);
}

// Redis takes what strtoul() takes: a sign, leading zeros, and the empty word.
std::optional<std::uint64_t> scanCursorOf(std::string_view word) {
  if (word.empty()) return 0;
  const bool isNegative = word.starts_with('-');
  if (isNegative || word.starts_with('+')) word.remove_prefix(1);
  std::uint64_t cursor = 0;
  const auto [end, error] = std::from_chars(word.begin(), word.end(), cursor);
  if (error != std::errc() || end != word.end()) return std::nullopt;
  return isNegative ? 0 - cursor : cursor;
}

std::expected<KeySearch, std::string_view> keySearchOf(Args args) {
  const std::optional<std::uint64_t> cursor = scanCursorOf(args[1]);
  if (!cursor) return std::unexpected("ERR invalid cursor");
  KeySearch search = {.cursor = *cursor};
  for (Args rest = args.subspan(2); !rest.empty(); rest = rest.subspan(2)) {
    if (rest.size() < 2) return std::unexpected(syntaxError);
    if (equalsIgnoreCase(rest[0], "match")) {
      search.pattern = rest[1];
    } else if (equalsIgnoreCase(rest[0], "type")) {
      search.type = rest[1];
    } else if (equalsIgnoreCase(rest[0], "count")) {
      const std::optional<std::int64_t> count = parseInteger(rest[1]);
      if (!count || *count < 1) return std::unexpected(count ? syntaxError : notAnInteger);
      search.count = static_cast<std::uint64_t>(*count);
    } else {
      return std::unexpected(syntaxError);
    }
  }
  return search;
}

void scanCommand(const Query& query) {
  const auto search = keySearchOf(query.args);
  if (!search) return query.reply.error(search.error());
  const auto found = searchKeys(query, *search);
  if (!found) return;
  query.reply.array(2);
  query.reply.bulk(std::to_string(found->cursor));
  replyWithKeys(query.reply, *found);
}

constexpr std::string_view noSuchKey = "ERR no such key";

// Gives the second key the item's value and deadline, or else replies with an error.
bool copyItem(const Call& call, const Item& item) {
  if (!call.run.spend(item.value().size(), call.reply)) return false;
  call.data.keys.set(call.args[2], item.value(), item.deadline());
  return true;
}

void renameCommand(const Call& call) {
  const Item* item = call.data.keys.find(call.args[1]);
  if (item == nullptr) return call.reply.error(noSuchKey);
  if (call.args[1] == call.args[2]) return call.reply.ok();
  if (!copyItem(call, *item)) return;
  call.data.keys.erase(call.args[1]);
  call.reply.ok();
}

void renamenxCommand(const Call& call) {
  const Item* item = call.data.keys.find(call.args[1]);
  if (item == nullptr) return call.reply.error(noSuchKey);
  if (call.data.keys.find(call.args[2]) != nullptr) return call.reply.integer(0);
  if (!copyItem(call, *item)) return;
  call.data.keys.erase(call.args[1]);
  call.reply.integer(1);
}

// Whether the options of COPY say REPLACE.
std::expected<bool, std::string_view> copyReplaces(Args options) {
  bool replaces = false;
  for (std::size_t i = 0; i < options.size(); ++i) {
    if (equalsIgnoreCase(options[i], "replace")) {
      replaces = true;
      continue;
    }
    if (!equalsIgnoreCase(options[i], "db") || i + 1 == options.size())
      return std::unexpected(syntaxError);
    const std::optional<std::int64_t> database = parseInteger(options[++i]);
    if (!database) return std::unexpected(notAnInteger);
    if (*database < INT32_MIN || *database > INT32_MAX) {
      return std::unexpected(
          "ERR value is out of range, value must between -2147483648 and 2147483647");
    }
    if (*database != 0) return std::unexpected("ERR DB index is out of range");
  }
  return replaces;
}

void copyCommand(const Call& call) {
  const auto replaces = copyReplaces(call.args.subspan(3));
  if (!replaces) return call.reply.error(replaces.error());
  if (call.args[1] == call.args[2]) {
    return call.reply.error("ERR source and destination objects are the same");
  }
  const Keyspace& keys = call.data.keys;
  const Item* item = keys.find(call.args[1]);
  if (item == nullptr || (!*replaces && keys.find(call.args[2]) != nullptr)) {
    return call.reply.integer(0);
  }
  if (copyItem(call, *item)) call.reply.integer(1);
}

void flushCommand(const Call& call) {
  const Args args = call.args;
  if (args.size() > 2 || (args.size() == 2 && !equalsIgnoreCase(args[1], "sync") &&
                          !equalsIgnoreCase(args[1], "async"))) {
    return call.reply.error(syntaxError);
  }
  call.data.keys.clear();
  call.reply.ok();
}

}  // namespace

std::span<const Command> keyCommands() {
  using enum Command::Flag;
  static constexpr auto rows = std::to_array<Command>({
      {"del", -2, Writes, 1, -1, 1, delCommand, "Deletes keys, and counts those that were there."},
      {"unlink", -2, Writes | Fast, 1, -1, 1, delCommand, "Does what DEL does."},
      {"exists", -2, ReadOnly | Fast, 1, -1, 1, existsCommand, "Counts the keys that are there."},
      {"touch", -2, ReadOnly | Fast, 1, -1, 1, existsCommand, "Does what EXISTS does."},
      {"type", 2, ReadOnly | Fast, 1, 1, 1, typeCommand, "Tells what kind of value a key has."},
      {"keys", 2, ReadOnly, 0, 0, 0, keysCommand, "Lists every key that fits a pattern."},
      {"scan", -2, ReadOnly, 0, 0, 0, scanCommand, "Lists the next few keys after a cursor."},
      {"randomkey", 1, ReadOnly, 0, 0, 0, randomkeyCommand, "Draws one of the keys."},
      {"dbsize", 1, ReadOnly | Fast, 0, 0, 0, dbsizeCommand, "Counts all keys."},
      {"rename", 3, Writes, 1, 2, 1, renameCommand,
       "Moves a value and its deadline to another key."},
      {"renamenx", 3, Writes | Fast, 1, 2, 1, renamenxCommand,
       "Moves a value and its deadline to a key that is missing."},
      {"copy", -3, Writes | DenyOom, 1, 2, 1, copyCommand,
       "Gives another key the same value and deadline."},
      {"flushdb", -1, Writes, 0, 0, 0, flushCommand, "Deletes every key."},
      {"flushall", -1, Writes, 0, 0, 0, flushCommand, "Does what FLUSHDB does."},
  });
  return rows;
}

}  // namespace raft::redis
