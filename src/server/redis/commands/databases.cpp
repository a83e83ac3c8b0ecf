// The commands that move keys, or act on whole databases.
#include <array>
#include <utility>

#include "redis/commands/collections.h"
#include "redis/commands/groups.h"
#include "redis/waiting/parking.h"

namespace raft::redis {
namespace {

constexpr std::string_view sameObjects = "ERR source and destination objects are the same";

// If it returns false, it has replied with an error.
bool copyItem(const WriteCall& call, const Item& item, Keyspace& target, std::string_view key) {
  if (!call.request.spend(item.value().size(), call.reply)) return false;
  target.copy(key, item);
  return true;
}

// The same, for an item whose old key goes. No later change has to copy the value then.
bool moveItem(const WriteCall& call, const Item& item, Keyspace& target, std::string_view key) {
  if (pricesByAnswer(call.request.version)) {
    target.copy(key, item);
  } else if (!copyItem(call, item, target, key)) {
    return false;
  }
  call.keys().erase(call.args[1]);
  return true;
}

void notifyRename(const WriteCall& call) {
  notify(call, EventClass::Generic, "rename_from", call.args[1]);
  notify(call, EventClass::Generic, "rename_to", call.args[2]);
}

// A longer name takes memory, unless it replaces enough. Workers take a whole queue by RENAME, so a
// name as short as a consumer's has their limit. If it returns false, it has replied.
bool admitName(const WriteCall& call, std::string_view from, std::string_view to) {
  if (!limitsAllGrowth(call.request.version) || to.size() <= from.size()) return true;
  const std::uint64_t growth = to.size() - from.size();
  const Item* old = call.keys().find(to);
  if (old != nullptr && old->bytes() >= growth) return true;
  return to.size() <= maxShortConsumerBytes ? checkRoomForWorker(call, growth)
                                            : checkRoomToGrow(call);
}

void renameCommand(const WriteCall& call) {
  const Item* item = call.keys().find(call.args[1]);
  if (item == nullptr) return call.reply.error(noSuchKey);
  if (call.args[1] == call.args[2]) return call.reply.ok();
  if (!admitName(call, call.args[1], call.args[2])) return;
  if (!moveItem(call, *item, call.keys(), call.args[2])) return;
  notifyRename(call);
  call.reply.ok();
}

// Replies with 1 if it has moved the item of the first key, and with 0 if `key` is taken.
void moveIfMissing(const WriteCall& call, const Item& item, Keyspace& target,
                   std::string_view key) {
  if (target.find(key) != nullptr) return call.reply.integer(0);
  if (!admitName(call, call.args[1], key) || !moveItem(call, item, target, key)) return;
  call.reply.integer(1);
  if (&target == &call.keys()) return notifyRename(call);
  notify(call, EventClass::Generic, "move_from", call.args[1]);
  notifyIn(target, call, EventClass::Generic, "move_to", key);
}

void renamenxCommand(const WriteCall& call) {
  const Item* item = call.keys().find(call.args[1]);
  if (item == nullptr) return call.reply.error(noSuchKey);
  moveIfMissing(call, *item, call.keys(), call.args[2]);
}

void moveCommand(const WriteCall& call) {
  const auto database = parseDatabase(call.args[2], call.request.version);
  if (!database) return call.reply.error(database.error());
  if (*database == call.request.database) return call.reply.error(sameObjects);
  const Item* item = call.keys().find(call.args[1]);
  if (item == nullptr) return call.reply.integer(0);
  moveIfMissing(call, *item, call.data.open(*database), call.args[1]);
}

struct CopyOptions {
  DatabaseIndex database = 0;
  bool replaces = false;
};

Parsed<CopyOptions> parseCopyOptions(Args words, const RequestState& request) {
  CopyOptions options = {.database = request.database};
  for (std::size_t i = 0; i < words.size(); ++i) {
    if (equalsIgnoreCase(words[i], "replace")) {
      options.replaces = true;
      continue;
    }
    if (!equalsIgnoreCase(words[i], "db") || i + 1 == words.size()) {
      return std::unexpected(syntaxError);
    }
    const auto database = parseDatabase(words[++i], request.version);
    if (!database) return std::unexpected(database.error());
    options.database = *database;
  }
  return options;
}

void copyCommand(const WriteCall& call) {
  const auto options = parseCopyOptions(call.args.subspan(3), call.request);
  if (!options) return call.reply.error(options.error());
  if (call.args[1] == call.args[2] && options->database == call.request.database) {
    return call.reply.error(sameObjects);
  }
  const Item* item = call.keys().find(call.args[1]);
  Keyspace& target = call.data.open(options->database);
  const Item* old = target.find(call.args[2]);
  if (item == nullptr || (!options->replaces && old != nullptr)) {
    return call.reply.integer(0);
  }
  if (item->type() != ValueType::String && !fitsInPlaceOf(call, old, item->bytes())) {
    return refuseAtMemoryLimit(call);
  }
  if (!copyItem(call, *item, target, call.args[2])) return;
  notifyIn(target, call, EventClass::Generic, "copy_to", call.args[2]);
  call.reply.integer(1);
}

bool isInt32(std::string_view word) {
  const std::optional<std::int64_t> number = parseInteger(word);
  return number && std::in_range<std::int32_t>(*number);
}

void swapdbCommand(const WriteCall& call) {
  const auto one = parseDatabase(call.args[1], call.request.version);
  const auto other = parseDatabase(call.args[2], call.request.version);
  if (!isInt32(call.args[1])) return call.reply.error("ERR invalid first DB index");
  if (!isInt32(call.args[2])) return call.reply.error("ERR invalid second DB index");
  if (!one || !other) return call.reply.error(noSuchDatabase);
  for (const DatabaseIndex index : {*one, *other}) {
    if (!notifyAllExpired(call, call.data.open(index))) return;
  }
  Keyspace::swap(call.data.open(*one), call.data.open(*other));
  parking::swapPops(call, *one, *other);
  call.request.audit.add("SWAPDB " + std::to_string(*one) + " " + std::to_string(*other));
  call.reply.ok();
}

void flush(const WriteCall& call, std::optional<DatabaseIndex> only, std::string action) {
  const Args args = call.args;
  const std::span<Keyspace> databases =
      only ? std::span(&call.data.open(*only), 1) : call.data.databasesInUse();
  if (args.size() > 2 || (args.size() == 2 && !equalsIgnoreCase(args[1], "sync") &&
                          !equalsIgnoreCase(args[1], "async"))) {
    return call.reply.error(syntaxError);
  }
  for (Keyspace& keys : databases) {
    if (!notifyAllExpired(call, keys)) return;
  }
  for (Keyspace& keys : databases) keys.clear();
  parking::dropPops(call, only);
  call.request.audit.add(std::move(action));
  call.reply.ok();
}

void flushdbCommand(const WriteCall& call) {
  flush(call, call.request.database,
        "FLUSHDB in database " + std::to_string(call.request.database));
}
void flushallCommand(const WriteCall& call) { flush(call, std::nullopt, "FLUSHALL"); }

constexpr auto databaseRows = std::to_array<CommandSpec>({
    {.name = "rename",
     .arity = 3,
     .flags = CommandSpec::Write,
     .keys = twoKeys,
     .needs = {"keyspace write slow", Access::ReadWrite, Access::Write},
     .handler = renameCommand,
     .summary = "Renames a key, and keeps its TTL.",
     .syntax = "key key"},
    {.name = "renamenx",
     .arity = 3,
     .flags = CommandSpec::Write | CommandSpec::Fast,
     .keys = twoKeys,
     .needs = {"keyspace write fast", Access::ReadWrite, Access::Write},
     .handler = renamenxCommand,
     .summary = "Renames a key, unless the new name exists.",
     .syntax = "key key"},
    {.name = "copy",
     .arity = -3,
     .flags = CommandSpec::Write | CommandSpec::DenyOom,
     .keys = twoKeys,
     .needs = {"keyspace write slow", Access::Read, Access::Write},
     .operands = Operands::Copy,
     .handler = copyCommand,
     .summary = "Copies a value and its TTL to another key.",
     .syntax = "key key [DB db] [REPLACE]"},
    {.name = "flushdb",
     .arity = -1,
     .flags = CommandSpec::Write | CommandSpec::Audited,
     .needs = {"keyspace write slow dangerous"},
     .operands = Operands::WholeDatabase,
     .kind = CommandKind::Flush,
     .handler = flushdbCommand,
     .summary = "Deletes every key of the selected database.",
     .syntax = "[SYNC|ASYNC]",
     .needsOfAllKeys = Access::Write},
    {.name = "flushall",
     .arity = -1,
     .flags = CommandSpec::Write | CommandSpec::Audited,
     .needs = {"keyspace write slow dangerous"},
     .operands = Operands::AllDatabases,
     .kind = CommandKind::Flush,
     .handler = flushallCommand,
     .summary = "Deletes every key of all databases.",
     .syntax = "[SYNC|ASYNC]",
     .needsOfAllKeys = Access::Write},
    {.name = "move",
     .arity = 3,
     .flags = CommandSpec::Write | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"keyspace write fast", Access::ReadWrite, Access::Write},
     .operands = Operands::Move,
     .handler = moveCommand,
     .summary = "Moves a key to another database, unless it exists there.",
     .syntax = "key db",
     .since = 2},
    {.name = "swapdb",
     .arity = 3,
     .flags = CommandSpec::Write | CommandSpec::Fast | CommandSpec::Audited,
     .needs = {"keyspace write fast dangerous"},
     .operands = Operands::Databases,
     .handler = swapdbCommand,
     .summary = "Exchanges all keys of two databases.",
     .syntax = "db db",
     .since = 2,
     .needsOfAllKeys = Access::ReadWrite},
});

}  // namespace

std::span<const CommandSpec> databaseCommands() { return databaseRows; }

}  // namespace raft::redis
