#include "redis/commands/command.h"

#include <algorithm>
#include <array>
#include <functional>
#include <utility>

#include "redis/commands/groups.h"
#include "redis/commands/sort.h"
#include "redis/commands/streams_read.h"
#include "redis/eviction.h"
#include "redis/lua/eval.h"

namespace raft::redis {

namespace {

constexpr std::size_t nameBuckets = 1024;

// Requires a name that is not empty. It ignores the case.
std::size_t bucketOfName(std::string_view name) {
  const auto letter = [](char c) { return static_cast<std::size_t>(c) % 32; };
  return ((name.size() * 211) + (letter(name.front()) * 29) + letter(name.back())) % nameBuckets;
}

constexpr auto summariesUpToVersion4 =
    std::to_array<std::pair<std::string_view, std::string_view>>({
        {"client|id", "Tells this connection's number."},
        {"client|no-evict", "Has no effect: nothing is evicted."},
        {"client|no-touch", "Has no effect: no use is recorded."},
        {"config|get", "Tells the settings that fit patterns."},
        {"config|resetstat", "Lets the counters of this member's INFO begin again."},
        {"raft|backup", "Begins a backup; NEXT gives its next piece."},
        {"raft|remove", "Takes the member with that number out."},
        {"raft|settime", "Sets the cluster's time back to that of its clocks."},
        {"raft|status", "Tells of each member; with JSON, as that."},
        {"raft|transfer", "Lets that member lead, or any other."},
        {"sentinel|master", "Tells of the leader."},
        {"sentinel|replicas", "Lists none, since each takes writes."},
        {"slowlog|get", "Tells the newest 10 entries, or so many; -1 is all."},
    });

// The store answers HELP, so earlier versions keep their words. Versions 1 and 2 saw one member.
std::string summaryIn(MachineVersion version, const CommandSpec& row) {
  std::string summary(row.summary);
  if (rewordsHelp(version)) return summary;
  for (const auto& [name, earlier] : summariesUpToVersion4) {
    if (name == row.name) return std::string(earlier);
  }
  if (version.value >= 3) return summary;
  if (row.name == "client|list") return "Describes this member's connections.";
  if (row.name.starts_with("pubsub|")) summary.insert(summary.size() - 1, " at this member");
  return summary;
}

void help(const StatelessCall& call) {
  const auto& [args, reply, version, database] = call;
  const std::vector<const CommandSpec*> rows =
      subcommandsOf(*findCommand(args[0], version), version);
  reply.array(1 + 2 * rows.size());
  reply.status(upperCase(args[0]) + " <subcommand> [<arg> ...]. Subcommands are:");
  for (const CommandSpec* row : rows) {
    reply.status(upperCase(row->name.substr(args[0].size() + 1)));
    reply.status("    " + summaryIn(version, *row));
  }
}

constexpr CommandSpec helpSpec = {
    .name = "help", .arity = 2, .traits = trait::atSentinelPort, .handler = help};

// Without its keys, a pop gives the reply or the error that it gives in an empty store.
void popAsRead(const CommandSpec& command, const ReadCall& call) {
  if (!isEmptyPop(command, call.args, call.keys())) {
    call.request.validUntil = 0;
    return;
  }
  Dataset empty;
  execute(command, WriteCall{call.args, call.reply, empty, call.request});
}

bool isFull(const WriteCall& call, bool mayOverdraw) {
  return (call.request.isDiskFull && !mayOverdraw) ||
         isOverMemoryLimit(call.data, call.request, mayOverdraw);
}

// If it returns false, it has replied with an error.
bool checkRoom(const WriteCall& call, bool mayOverdraw) {
  if (!isFull(call, mayOverdraw)) return true;
  mayOverdraw ? refuseAtMemoryLimit(call) : replyOverMemoryLimit(call);
  return false;
}

// Makes revisions a Lamport clock over all databases. It also runs while eviction is off, so that
// a policy that is set later finds the true ages.
void alignRevisions(Dataset& data) {
  std::uint64_t latest = firstSharedRevision;
  for (const Keyspace& keys : data.databasesInUse()) latest = std::max(latest, keys.revision());
  for (Keyspace& keys : data.databasesInUse()) keys.setRevisionFloor(latest);
}

}  // namespace

std::string_view tooMuchWorkText(MachineVersion version) {
  return version == 1
             ? "ERR this transaction or script has passed its limit of 1000000000 steps for "
               "copying values and searching keys: split it"
             : "ERR this command, transaction or script has passed its limit of 1000000000 "
               "steps for copying and searching values, and this command has changed nothing: "
               "split the work";
}

std::optional<const Item*> ReadCall::findString(std::string_view key) const {
  const Item* item = find(key);
  if (item == nullptr || item->type() == ValueType::String) return item;
  reply.error(wrongType);
  return std::nullopt;
}

const Elements* ReadCall::findElements(std::string_view key, ValueType type) const {
  static const Elements none;
  const Item* item = find(key);
  if (item == nullptr) return &none;
  if (item->type() == type) return &item->elements();
  reply.error(wrongType);
  return nullptr;
}

std::span<const CommandGroup> commandGroups() {
  static const std::array groups = {CommandGroup{"string", stringCommands()},
                                    CommandGroup{"bitmap", bitmapCommands()},
                                    CommandGroup{"hyperloglog", hyperLogLogCommands()},
                                    CommandGroup{"list", listCommands()},
                                    CommandGroup{"list", listPopCommands()},
                                    CommandGroup{"hash", hashCommands()},
                                    CommandGroup{"hash", hashExpiryCommands()},
                                    CommandGroup{"set", setCommands()},
                                    CommandGroup{"set", setAlgebraCommands()},
                                    CommandGroup{"sorted-set", sortedSetCommands()},
                                    CommandGroup{"sorted-set", sortedSetRangeCommands()},
                                    CommandGroup{"sorted-set", sortedSetPopCommands()},
                                    CommandGroup{"sorted-set", sortedSetAlgebraCommands()},
                                    CommandGroup{"stream", streamAddCommands()},
                                    CommandGroup{"stream", streamEntryCommands()},
                                    CommandGroup{"stream", streamReadCommands()},
                                    CommandGroup{"stream", streamGroupCommands()},
                                    CommandGroup{"stream", streamPendingCommands()},
                                    CommandGroup{"stream", streamClaimCommands()},
                                    CommandGroup{"stream", streamInfoCommands()},
                                    CommandGroup{"generic", keyCommands()},
                                    CommandGroup{"generic", databaseCommands()},
                                    CommandGroup{"generic", objectCommands()},
                                    CommandGroup{"generic", expiryCommands()},
                                    CommandGroup{"generic", sortCommands()},
                                    CommandGroup{"pubsub", pubSubCommands()},
                                    CommandGroup{"transactions", transactionCommands()},
                                    CommandGroup{scriptingGroup, scriptCommands()},
                                    CommandGroup{"connection", connectionCommands()},
                                    CommandGroup{"connection", clientCommands()},
                                    CommandGroup{"connection", trackingCommands()},
                                    CommandGroup{"sentinel", sentinelCommands()},
                                    CommandGroup{"cluster", clusterCommands()},
                                    CommandGroup{"server", slowlogCommands()},
                                    CommandGroup{"server", serverCommands()},
                                    CommandGroup{"server", aclCommands()},
                                    CommandGroup{"server", configCommands()},
                                    CommandGroup{"server", introspectionCommands()}};
  return groups;
}

std::string_view groupOf(const CommandSpec& command) {
  constexpr std::less<> isBefore;
  for (const auto& [name, rows] : commandGroups()) {
    if (!isBefore(&command, &rows.front()) && !isBefore(&rows.back(), &command)) return name;
  }
  return {};
}

const CommandSpec* findCommand(std::string_view name, MachineVersion version) {
  static const auto buckets = [] {
    std::array<std::vector<const CommandSpec*>, nameBuckets> all;
    for (const CommandGroup& group : commandGroups()) {
      for (const CommandSpec& command : group.commands)
        all.at(bucketOfName(command.name)).push_back(&command);
    }
    return all;
  }();
  if (name.empty() || name.size() > maxCommandNameBytes) return nullptr;
  for (const CommandSpec* command : buckets.at(bucketOfName(name))) {
    if (equalsIgnoreCase(name, command->name) && command->since <= version) return command;
  }
  return nullptr;
}

std::vector<const CommandSpec*> subcommandsOf(const CommandSpec& container,
                                              MachineVersion version) {
  const std::string prefix = std::string(container.name) + '|';
  std::vector<const CommandSpec*> rows;
  for (const CommandGroup& group : commandGroups()) {
    for (const CommandSpec& command : group.commands) {
      if (command.name.starts_with(prefix) && command.since <= version) rows.push_back(&command);
    }
  }
  return rows;
}

ResolvedCommand resolve(Args args, MachineVersion version) {
  const auto reject = [](RejectionCode code, std::string_view name = {}) {
    return std::unexpected(Rejection{code, name});
  };
  const CommandSpec* command = args[0].contains('|') ? nullptr : findCommand(args[0], version);
  if (command == nullptr) return reject(RejectionCode::UnknownCommand);
  if (command->isContainer() && args.size() > 1) {
    if (equalsIgnoreCase(args[1], "help")) {
      if (args.size() > 2) return reject(RejectionCode::WrongHelpArity, command->name);
      return &helpSpec;
    }
    command = findCommand(
        std::string(command->name) + '|' + std::string(args[1].substr(0, maxCommandNameBytes)),
        version);
    if (command == nullptr) return reject(RejectionCode::UnknownSubcommand);
  }
  const std::int64_t words = std::ssize(args);
  const bool hasValidArity =
      command->arity < 0 ? words >= -command->arity : words == command->arity;
  if (!hasValidArity || std::holds_alternative<std::monostate>(command->handler)) {
    return reject(RejectionCode::WrongArity, command->name);
  }
  return command;
}

CommandKind kindOf(Args args) {
  const ResolvedCommand command = resolve(args, latestVersion);
  return command ? (*command)->kind : CommandKind::Plain;
}

bool isOverMemoryLimit(const Dataset& data, const RequestState& request, bool mayOverdraw) {
  const Limits& limits = request.limits;
  const std::uint64_t excess = mayOverdraw ? memoryOverdraftFactor * limits.requestBytes : 0;
  return limits.memoryBytes != 0 && chargedBytes(data, request) > limits.memoryBytes + excess;
}

// No transaction with a DenyOom command begins at full memory. One with this call is undone.
bool checkRoomToGrow(const WriteCall& call) {
  const RequestState& request = call.request;
  if (request.isTransaction && !request.mayOverdraw && isFull(call, false)) {
    refuseAtMemoryLimit(call);
    return false;
  }
  return checkRoom(call, request.isRunningInOverdraft);
}

bool fitsInMemory(const WriteCall& call, std::uint64_t bytes) {
  const Limits& limits = call.request.limits;
  const std::uint64_t available =
      limits.memoryBytes - std::min(limits.memoryBytes, chargedBytes(call.data, call.request));
  return limits.memoryBytes == 0 || bytes <= available || bytes - available <= limits.requestBytes;
}

bool fitsInPlaceOf(const WriteCall& call, const Item* old, std::uint64_t bytes) {
  return fitsInMemory(call, bytes - std::min(bytes, old != nullptr ? old->bytes() : 0));
}

bool checkRoomForWorker(const WriteCall& call, std::uint64_t bytes) {
  const Limits& limits = call.request.limits;
  const std::uint64_t most =
      (workerMemoryFactor * limits.memoryBytes) + (memoryOverdraftFactor * limits.requestBytes);
  const bool hasRoom = bytes == 0 || limits.memoryBytes == 0 ||
                       chargedBytes(call.data, call.request) + bytes <= most;
  if (!hasRoom) refuseAtMemoryLimit(call);
  return hasRoom;
}

std::expected<DatabaseIndex, std::string_view> parseDatabase(std::string_view word,
                                                             MachineVersion version) {
  const std::optional<std::int64_t> index = parseInteger(word);
  if (!index) return std::unexpected(notAnInteger);
  if (*index < INT32_MIN || *index > INT32_MAX) {
    return std::unexpected(
        "ERR value is out of range, value must between -2147483648 and 2147483647");
  }
  const std::int64_t count = version.value >= 2 ? databaseCount : 1;
  if (*index < 0 || *index >= count) return std::unexpected(noSuchDatabase);
  return static_cast<DatabaseIndex>(*index);
}

void replyOverMemoryLimit(const WriteCall& call) {
  call.request.wasOutOfMemory = true;
  call.reply.error(call.request.isDiskFull
                       ? errorText({.code = RejectionCode::NoRoom, .reason = "Free some space."})
                       : errorText({RejectionCode::OutOfMemory}));
}

void refuseAtMemoryLimit(const WriteCall& call) {
  replyOverMemoryLimit(call);
  call.request.notePassed(PassedLimit::Memory);
}

void execute(const CommandSpec& command, const WriteCall& call, bool mayOverdraw) {
  const auto* write = std::get_if<CommandSpec::WriteHandler>(&command.handler);
  if (write == nullptr || isSortWithoutStore(command, call.args)) {
    return execute(command, call.asRead());
  }
  call.request.isRunningInOverdraft = mayOverdraw;
  if (command.has(CommandSpec::DenyOom) && !checkRoom(call, mayOverdraw)) return;
  if (evictsAcrossDatabases(call.request.version)) alignRevisions(call.data);
  const Lookups before = call.request.lookups;  // as in Redis, only reads count
  (*write)(call);
  if (command.has(CommandSpec::Write)) call.request.lookups = before;
}

void execute(const CommandSpec& command, const ReadCall& call) {
  if (const auto* read = std::get_if<CommandSpec::ReadHandler>(&command.handler)) {
    return (*read)(call);
  }
  if (const auto* stateless = std::get_if<CommandSpec::StatelessHandler>(&command.handler)) {
    return (*stateless)({call.args, call.reply, call.request.version, call.request.database});
  }
  if (command.operands == Operands::Sort) return sortAsRead(call);
  if (command.has(CommandSpec::Pop)) return popAsRead(command, call);
  if (command.runsScript()) return evalAsRead(command, call);
  call.reply.error("ERR '" + std::string(command.name) + "' cannot run here");
}

bool isEmptyPop(const CommandSpec& command, Args args, const Keyspace& keys) {
  if (!command.has(CommandSpec::Pop)) return false;
  if (command.keys.countAt == 0) return keys.find(args[1]) == nullptr;
  const std::int64_t count = parseInteger(args[1]).value_or(0);
  return count > 0 && count <= std::ssize(args) - 2 &&
         std::ranges::none_of(args.subspan(2, static_cast<std::size_t>(count)),
                              [&](std::string_view key) { return keys.find(key) != nullptr; });
}

std::optional<std::vector<std::string_view>> keysAmong(Args words, const CommandSpec& command) {
  if (command.operands == Operands::StreamRead) {
    const Args keys = streams::keysOfRead(words);
    if (keys.empty()) return std::nullopt;
    return std::vector(keys.begin(), keys.end());
  }
  std::vector<std::string_view> keys;
  const KeyRange& range = command.keys;
  const std::int64_t last = range.last < 0 ? std::ssize(words) + range.last : range.last;
  for (std::int64_t index = range.first; index > 0 && index <= last; index += range.step) {
    keys.push_back(words[index]);
  }
  if (command.operands == Operands::Sort)
    std::ranges::copy(destinationOfSort(words), std::back_inserter(keys));
  if (range.countAt == 0) return keys;
  const Args rest = words.subspan(range.countAt + 1);
  const std::int64_t count = parseInteger(words[range.countAt]).value_or(-1);
  if (count < 0 || count > std::ssize(rest)) return std::nullopt;
  keys.insert(keys.end(), rest.begin(), rest.begin() + count);
  return keys;
}

}  // namespace raft::redis
