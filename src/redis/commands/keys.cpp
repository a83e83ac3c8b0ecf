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
// The work of visiting one key.
constexpr std::uint64_t stepsPerKey = 256;

void delCommand(const WriteCall& call) {
  std::int64_t deleted = 0;
  for (const std::string_view key : call.args.subspan(1)) deleted += call.data.keys.erase(key);
  call.reply.integer(deleted);
}

void existsCommand(const ReadCall& call) {
  call.reply.integer(std::ranges::count_if(
      call.args.subspan(1), [&](std::string_view key) { return call.find(key) != nullptr; }));
}

void typeCommand(const ReadCall& call) {
  call.reply.status(call.find(call.args[1]) != nullptr ? stringTypeName : "none");
}

void dbsizeCommand(const ReadCall& call) {
  call.request.validUntil = std::min(call.request.validUntil, call.data.keys.nextLiveDeadline());
  call.reply.integer(static_cast<std::int64_t>(call.data.keys.size()));
}

void randomkeyCommand(const ReadCall& call) {
  // RANDOMKEY is expensive only if there are expired keys to skip.
  if (call.data.keys.expiredCount() > 0 && !call.request.spend(maxCheapWork + 1, call.reply)) {
    return;
  }
  std::uint64_t skipped = 0;
  const Item* item = call.data.keys.randomItem(call.request.random, skipped);
  call.request.work += stepsPerKey * skipped;
  if (item == nullptr) return call.reply.null();
  call.request.validUntil = std::min(call.request.validUntil, item->deadline());
  call.reply.bulk(item->key());
}

struct ScanOptions {
  std::uint64_t cursor = 0;
  std::uint64_t count = 10;
  std::string_view pattern = "*";
  std::string_view type = stringTypeName;
};

struct ScanResult {
  std::uint64_t cursor = 0;
  std::vector<std::string_view> keys = {};
};

// If it returns nothing, it has replied with an error.
std::optional<ScanResult> searchKeys(const ReadCall& call, const ScanOptions& search) {
  // The cost is known only afterwards, so a search always counts as expensive.
  if (!call.request.spend(maxCheapWork + 1, call.reply)) return std::nullopt;
  ScanResult found;
  bool isOverBudget = false;
  std::uint64_t stepBudget = globStepBudget;
  const bool wantsStrings = equalsIgnoreCase(search.type, stringTypeName);
  found.cursor = call.data.keys.scan(search.cursor, search.count, [&](const Item& item) {
    call.request.work += stepsPerKey + freeGlobStepsPerByte * item.key().size();
    if (isOverBudget || !wantsStrings) return;
    const auto isMatch = globMatchesWithin(search.pattern, item.key(), stepBudget);
    isOverBudget = !isMatch.has_value();
    if (!isMatch.value_or(false)) return;
    call.request.validUntil = std::min(call.request.validUntil, item.deadline());
    found.keys.push_back(item.key());
  });
  call.request.work += stepsPerKey * std::min(search.count, call.data.keys.expiredCount()) +
                       4 * (globStepBudget - stepBudget);
  if (!isOverBudget) return found;
  call.reply.error(
      "ERR the pattern needs too many steps for these keys: use a simpler one, or SCAN with a "
      "smaller COUNT");
  return std::nullopt;
}

void replyWithKeys(Reply& reply, const ScanResult& found) {
  reply.array(found.keys.size());
  for (const std::string_view key : found.keys) reply.bulk(key);
}

void keysCommand(const ReadCall& call) {
  const auto found = searchKeys(call, {.count = UINT64_MAX, .pattern = call.args[1]});
  if (!found) return;
  replyWithKeys(call.reply, *found);
}

// Redis accepts what strtoul() accepts: a sign, leading zeros, and the empty string.
std::optional<std::uint64_t> parseScanCursor(std::string_view word) {
  if (word.empty()) return 0;
  const bool isNegative = word.starts_with('-');
  if (isNegative || word.starts_with('+')) word.remove_prefix(1);
  std::uint64_t cursor = 0;
  const auto [end, error] = std::from_chars(word.begin(), word.end(), cursor);
  if (error != std::errc() || end != word.end()) return std::nullopt;
  return isNegative ? 0 - cursor : cursor;
}

std::expected<ScanOptions, std::string_view> parseScanOptions(Args args) {
  const std::optional<std::uint64_t> cursor = parseScanCursor(args[1]);
  if (!cursor) return std::unexpected("ERR invalid cursor");
  ScanOptions search = {.cursor = *cursor};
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

void scanCommand(const ReadCall& call) {
  const auto search = parseScanOptions(call.args);
  if (!search) return call.reply.error(search.error());
  const auto found = searchKeys(call, *search);
  if (!found) return;
  call.reply.array(2);
  call.reply.bulk(std::to_string(found->cursor));
  replyWithKeys(call.reply, *found);
}

std::uint64_t bytesOfAllKeys(Args, const Database& data) { return data.keys.bytes(); }

std::uint64_t bytesOfScan(Args args, const Database& data) {
  const auto search = parseScanOptions(args);
  const std::uint64_t keys = data.keys.size() + data.keys.expiredCount();
  if (!search || keys == 0) return 0;
  return std::min(search->count, keys) * (data.keys.bytes() / keys);
}

constexpr std::string_view noSuchKey = "ERR no such key";

// Copies the item to the destination key. If it returns false, it has replied with an error.
bool copyItem(const WriteCall& call, const Item& item) {
  if (!call.request.spend(item.value().size(), call.reply)) return false;
  call.data.keys.set(call.args[2], item.value(), item.deadline());
  return true;
}

void renameCommand(const WriteCall& call) {
  const Item* item = call.data.keys.find(call.args[1]);
  if (item == nullptr) return call.reply.error(noSuchKey);
  if (call.args[1] == call.args[2]) return call.reply.ok();
  if (!copyItem(call, *item)) return;
  call.data.keys.erase(call.args[1]);
  call.reply.ok();
}

void renamenxCommand(const WriteCall& call) {
  const Item* item = call.data.keys.find(call.args[1]);
  if (item == nullptr) return call.reply.error(noSuchKey);
  if (call.data.keys.find(call.args[2]) != nullptr) return call.reply.integer(0);
  if (!copyItem(call, *item)) return;
  call.data.keys.erase(call.args[1]);
  call.reply.integer(1);
}

// Returns whether REPLACE is among the options, or the error reply.
std::expected<bool, std::string_view> parseCopyOptions(Args options) {
  bool replaces = false;
  for (std::size_t i = 0; i < options.size(); ++i) {
    if (equalsIgnoreCase(options[i], "replace")) {
      replaces = true;
      continue;
    }
    if (!equalsIgnoreCase(options[i], "db") || i + 1 == options.size()) {
      return std::unexpected(syntaxError);
    }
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

void copyCommand(const WriteCall& call) {
  const auto replaces = parseCopyOptions(call.args.subspan(3));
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

void flushCommand(const WriteCall& call) {
  const Args args = call.args;
  if (args.size() > 2 || (args.size() == 2 && !equalsIgnoreCase(args[1], "sync") &&
                          !equalsIgnoreCase(args[1], "async"))) {
    return call.reply.error(syntaxError);
  }
  call.data.keys.clear();
  call.reply.ok();
}

constexpr auto keyRows = std::to_array<CommandSpec>({
    {.name = "del",
     .arity = -2,
     .flags = CommandSpec::Write,
     .keys = allKeys,
     .handler = delCommand,
     .summary = "Deletes keys, and counts those that were there."},
    {.name = "unlink",
     .arity = -2,
     .flags = CommandSpec::Write | CommandSpec::Fast,
     .keys = allKeys,
     .handler = delCommand,
     .summary = "Does what DEL does."},
    {.name = "exists",
     .arity = -2,
     .flags = CommandSpec::ReadOnly | CommandSpec::Fast,
     .keys = allKeys,
     .handler = existsCommand,
     .summary = "Counts the keys that are there."},
    {.name = "touch",
     .arity = -2,
     .flags = CommandSpec::ReadOnly | CommandSpec::Fast,
     .keys = allKeys,
     .handler = existsCommand,
     .summary = "Does what EXISTS does."},
    {.name = "type",
     .arity = 2,
     .flags = CommandSpec::ReadOnly | CommandSpec::Fast,
     .keys = oneKey,
     .handler = typeCommand,
     .summary = "Tells what kind of value a key has."},
    {.name = "keys",
     .arity = 2,
     .flags = CommandSpec::ReadOnly,
     .handler = keysCommand,
     .summary = "Lists every key that fits a pattern.",
     .visitedBytes = bytesOfAllKeys},
    {.name = "scan",
     .arity = -2,
     .flags = CommandSpec::ReadOnly,
     .handler = scanCommand,
     .summary = "Lists the next few keys after a cursor.",
     .visitedBytes = bytesOfScan},
    {.name = "randomkey",
     .arity = 1,
     .flags = CommandSpec::ReadOnly,
     .handler = randomkeyCommand,
     .summary = "Draws one of the keys."},
    {.name = "dbsize",
     .arity = 1,
     .flags = CommandSpec::ReadOnly | CommandSpec::Fast,
     .handler = dbsizeCommand,
     .summary = "Counts all keys."},
    {.name = "rename",
     .arity = 3,
     .flags = CommandSpec::Write,
     .keys = twoKeys,
     .handler = renameCommand,
     .summary = "Moves a value and its deadline to another key."},
    {.name = "renamenx",
     .arity = 3,
     .flags = CommandSpec::Write | CommandSpec::Fast,
     .keys = twoKeys,
     .handler = renamenxCommand,
     .summary = "Moves a value and its deadline to a key that is missing."},
    {.name = "copy",
     .arity = -3,
     .flags = CommandSpec::Write | CommandSpec::DenyOom,
     .keys = twoKeys,
     .handler = copyCommand,
     .summary = "Gives another key the same value and deadline."},
    {.name = "flushdb",
     .arity = -1,
     .flags = CommandSpec::Write,
     .handler = flushCommand,
     .summary = "Deletes every key."},
    {.name = "flushall",
     .arity = -1,
     .flags = CommandSpec::Write,
     .handler = flushCommand,
     .summary = "Does what FLUSHDB does."},
});

}  // namespace

std::span<const CommandSpec> keyCommands() { return keyRows; }

}  // namespace raft::redis
