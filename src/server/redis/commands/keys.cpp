// The commands that find, count and delete keys of any type.
#include <algorithm>
#include <array>
#include <vector>

#include "redis/commands/glob.h"
#include "redis/commands/groups.h"
#include "redis/commands/notifications.h"
#include "redis/commands/scan.h"

namespace raft::redis {
namespace {

// The work of visiting one key.
constexpr std::uint64_t stepsPerKey = 256;

void delCommand(const WriteCall& call) {
  std::int64_t deleted = 0;
  for (const std::string_view key : call.args.subspan(1)) deleted += deleteKey(call, key);
  call.reply.integer(deleted);
}

void existsCommand(const ReadCall& call) {
  call.reply.integer(std::ranges::count_if(
      call.args.subspan(1), [&](std::string_view key) { return call.findKey(key) != nullptr; }));
}

void typeCommand(const ReadCall& call) {
  const Item* item = call.findKey(call.args[1]);
  call.reply.status(item != nullptr ? nameOf(item->type()) : "none");
}

void dbsizeCommand(const ReadCall& call) {
  call.request.validUntil = std::min(call.request.validUntil, call.keys().nextLiveDeadline());
  call.reply.integer(static_cast<std::int64_t>(call.keys().size()));
}

void randomkeyCommand(const ReadCall& call) {
  // RANDOMKEY is expensive only if there are expired keys to skip.
  if (call.keys().expiredCount() > 0 && !call.request.spend(maxCheapWork + 1, call.reply)) {
    return;
  }
  std::uint64_t skipped = 0;
  const Item* item = call.keys().randomItem(call.request.random, skipped);
  call.request.work += stepsPerKey * skipped;
  if (item == nullptr) return call.reply.null();
  call.request.validUntil = std::min(call.request.validUntil, item->end());
  call.reply.bulk(item->key());
}

struct ScanResult {
  std::uint64_t cursor = 0;
  std::vector<std::string_view> keys = {};
};

// Adds the matching to the search's `work`. Returns nothing if that has become too much.
std::optional<bool> maySeeName(const RequestState& request, std::string_view key,
                               std::uint64_t& work) {
  if (request.user == nullptr || !guardsAllData(request.version)) return true;
  if (work > acl::maxMatchSteps * acl::workPerMatchStep) return std::nullopt;
  return acl::allowsKey(request.user->rules, key, Access::None, work);
}

// If it returns nothing, it has replied with an error.
std::optional<ScanResult> searchKeys(const ReadCall& call, const ScanOptions& search) {
  // The cost is known only afterwards, so a search always counts as expensive.
  if (!call.request.spend(maxCheapWork + 1, call.reply)) return std::nullopt;
  ScanResult found;
  bool isOverBudget = false;
  std::uint64_t stepBudget = globStepBudget;
  std::uint64_t workForRights = 0;
  found.cursor = call.keys().scan(search.cursor, search.count, [&](const Item& item) {
    call.request.work += stepsPerKey + freeGlobStepsPerByte * item.key().size();
    if (isOverBudget || (search.type && !equalsIgnoreCase(*search.type, nameOf(item.type()))))
      return;
    auto isMatch = globMatchesWithin(search.pattern, item.key(), stepBudget);
    if (isMatch.value_or(false)) isMatch = maySeeName(call.request, item.key(), workForRights);
    isOverBudget = !isMatch.has_value();
    if (!isMatch.value_or(false)) return;
    call.request.validUntil = std::min(call.request.validUntil, item.end());
    found.keys.push_back(item.key());
  });
  call.request.work += stepsPerKey * std::min(search.count, call.keys().expiredCount()) +
                       4 * (globStepBudget - stepBudget) + workForRights;
  if (!isOverBudget) return found;
  call.reply.error(patternTooCostly);
  call.request.notePassed(PassedLimit::Pattern);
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

void scanCommand(const ReadCall& call) {
  const auto search = parseScanOptions(call.args.subspan(1), true);
  if (!search) return call.reply.error(search.error());
  const auto found = searchKeys(call, *search);
  if (!found) return;
  call.reply.array(2);
  call.reply.bulk(std::to_string(found->cursor));
  replyWithKeys(call.reply, *found);
}

// The values of other types than strings are not visited, but a thread does no harm.
std::uint64_t bytesOfAllKeys(Args, const Keyspace& keys) { return keys.bytes(); }

std::uint64_t bytesOfScan(Args args, const Keyspace& keys) {
  const auto search = parseScanOptions(args.subspan(1), true);
  const std::uint64_t count = keys.size() + keys.expiredCount();
  if (!search || count == 0) return 0;
  return std::min(search->count, count) * (keys.bytes() / count);
}

constexpr auto keyRows = std::to_array<CommandSpec>({
    {.name = "del",
     .arity = -2,
     .flags = CommandSpec::Write,
     .keys = allKeys,
     .needs = {"keyspace write slow", Access::Write},
     .traits = trait::quick,
     .kind = CommandKind::Delete,
     .handler = delCommand,
     .summary = "Deletes keys, and counts those that were there.",
     .syntax = "key..."},
    {.name = "unlink",
     .arity = -2,
     .flags = CommandSpec::Write | CommandSpec::Fast,
     .keys = allKeys,
     .needs = {"keyspace write fast", Access::Write},
     .traits = trait::quick,
     .kind = CommandKind::Delete,
     .handler = delCommand,
     .summary = "Does what DEL does.",
     .syntax = "key..."},
    {.name = "exists",
     .arity = -2,
     .flags = CommandSpec::ReadOnly | CommandSpec::Fast,
     .keys = allKeys,
     .needs = {"keyspace read fast"},
     .handler = existsCommand,
     .summary = "Counts how many of the keys exist.",
     .syntax = "key..."},
    {.name = "touch",
     .arity = -2,
     .flags = CommandSpec::ReadOnly | CommandSpec::Fast,
     .keys = allKeys,
     .needs = {"keyspace read fast"},
     .handler = existsCommand,
     .summary = "Does what EXISTS does.",
     .syntax = "key..."},
    {.name = "type",
     .arity = 2,
     .flags = CommandSpec::ReadOnly | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"keyspace read fast"},
     .handler = typeCommand,
     .summary = "Returns the type of a key's value.",
     .syntax = "key"},
    {.name = "keys",
     .arity = 2,
     .flags = CommandSpec::ReadOnly,
     .needs = {"keyspace read slow dangerous"},
     .operands = Operands::WholeDatabase,
     .handler = keysCommand,
     .summary = "Lists every key that matches a pattern.",
     .syntax = "pattern",
     .visitedBytes = bytesOfAllKeys},
    {.name = "scan",
     .arity = -2,
     .flags = CommandSpec::ReadOnly,
     .needs = {"keyspace read slow"},
     .operands = Operands::WholeDatabase,
     .handler = scanCommand,
     .summary = "Lists the next few keys after a cursor.",
     .syntax = "cursor [MATCH pattern] [COUNT count] [TYPE type]",
     .visitedBytes = bytesOfScan},
    {.name = "randomkey",
     .arity = 1,
     .flags = CommandSpec::ReadOnly,
     .needs = {"keyspace read slow"},
     .operands = Operands::WholeDatabase,
     .traits = trait::byChance,
     .handler = randomkeyCommand,
     .summary = "Returns a random key.",
     .needsOfAllKeys = Access::None},
    {.name = "dbsize",
     .arity = 1,
     .flags = CommandSpec::ReadOnly | CommandSpec::Fast,
     .needs = {"keyspace read fast"},
     .operands = Operands::WholeDatabase,
     .handler = dbsizeCommand,
     .summary = "Counts the keys of the selected database."},
});

}  // namespace

std::span<const CommandSpec> keyCommands() { return keyRows; }

}  // namespace raft::redis
