// The command table, and what a command's handler gets. Sessions, the store, scripts and COMMAND
// all use the table.
#pragma once
#include <cstdint>
#include <expected>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "raft/random.h"
#include "redis/commands/rejection.h"
#include "redis/commands/traits.h"
#include "redis/keyspace/dataset.h"
#include "redis/limits.h"
#include "redis/observer.h"
#include "redis/passed_limit.h"
#include "redis/protocol/reply.h"
#include "redis/protocol/words.h"
#include "redis/versions.h"

namespace raft::redis {

// The error for work beyond maxWork.
std::string_view tooMuchWorkText(MachineVersion version);

// The state that the commands of one request share while the store runs it.
struct RequestState {
  MachineVersion version = 1;  // in force
  Limits limits = {};
  Random random = {};
  // The keyspace's time advances only with log entries. This is the time from which the replies so
  // far may be stale. A read whose member's clock has reached it must go through the log.
  Millis validUntil = never;
  // Counted against Limits::scriptInstructions. The scripts of a transaction share that limit.
  std::uint64_t scriptInstructions = 0;
  // The work so far, in steps (limits.h).
  std::uint64_t work = 0;
  // Set by replyOverMemoryLimit(). A script clears it before each command that it calls.
  bool wasOutOfMemory = false;
  // Set by noteUnchanged(). The store clears it after each command.
  bool wasUnchanged = false;
  DatabaseIndex database = 0;          // the selected one
  const Observer* observer = nullptr;  // set by Store::apply(); may be null
  std::uint64_t heldMessageBytes = 0;  // published since the Savepoint began
  Lookups lookups = {};
  PassedLimit passedLimit = PassedLimit::None;  // by this command; the store clears it
  // A transaction of version 3 has begun below the memory limit. That admits its scripts.
  bool mayOverdraw = false;
  bool isRunningInOverdraft = false;  // execute() has got `mayOverdraw` for this command
  bool isDiskFull = false;            // RequestHeader::isDiskFull
  bool isTransaction = false;
  bool isTimeAhead = false;      // RequestHeader::isTimeAhead
  std::string unsupported = {};  // for PassedLimit::Unsupported
  // Hashes of the scripts that have run, as far as a member can keep them compiled, and their size.
  std::vector<std::uint64_t> distinctScripts = {};
  std::uint64_t distinctScriptBytes = 0;
  // Work that other clients' scripts cause. It counts only against entryWorkBudget, so no reply
  // depends on it.
  std::uint64_t sharedWork = 0;
  // The cache's memory as the command began, from Evictor::admit(). Evictable keys hold no command
  // back. Pinned keys, which a volatile policy spares, hold back only those in listed databases.
  std::uint64_t evictableBytes = 0;
  std::uint64_t pinnedBytes = 0;
  // A named user cannot change rules, so those of `user` last for the request.
  bool hasNamedUser = false;
  const acl::User* user = nullptr;  // null for `default`, and for one that is deleted or off
  AuditTrail audit = {};
  std::vector<acl::DeniedAttempt> deniedCalls = {};  // the first ones of its scripts

  // Call it with the error for a limit. A script or a transaction then ends, and is undone.
  void notePassed(PassedLimit limit) {
    if (undoesAtLimits(version) && passedLimit == PassedLimit::None) passedLimit = limit;
  }
  // As notePassed(), for a call that Redis would have allowed a script.
  void noteUnsupported(std::string_view name) {
    if (!undoesUnsupported(version)) return;
    unsupported = name;
    notePassed(PassedLimit::Unsupported);
  }
  // The most steps that the next command may take.
  std::uint64_t mostWork() const { return work < maxWork ? maxWorkAtOnce : maxCheapWork; }
  // Whether a command may take so many steps. If it returns false, it has replied with an error,
  // and the command must do nothing.
  bool allows(std::uint64_t steps, Reply& reply) {
    if (steps <= mostWork()) return true;
    reply.error(tooMuchWorkText(version));
    notePassed(PassedLimit::Work);
    return false;
  }
  // Like allows(), but also charges the steps.
  bool spend(std::uint64_t steps, Reply& reply) {
    if (!allows(steps, reply)) return false;
    work += steps;
    return true;
  }
};

// One call of a command that needs no data.
struct StatelessCall {
  Args args;
  Reply& reply;
  MachineVersion version;
  DatabaseIndex& database;  // the selected one
};

constexpr std::string_view wrongType =
    "WRONGTYPE Operation against a key holding the wrong kind of value";
constexpr std::string_view noSuchKey = "ERR no such key";
constexpr std::string_view noSuchDatabase = "ERR DB index is out of range";

// One call of a command that only reads. Its arity is already checked.
struct ReadCall {
  Args args;
  Reply& reply;
  const Dataset& data;
  RequestState& request;

  const Keyspace& keys() const { return data.database(request.database); }
  // Returns the key's item, or null. The reply is valid only until the item expires.
  const Item* find(std::string_view key) const {
    const Item* item = findKey(key);
    if (item != nullptr && item->hasFieldDeadlines())
      request.validUntil = std::min(request.validUntil, item->nextDeadlineFrom(keys().now()));
    return item;
  }
  // As find(), for a reply that does not change when just any field of a hash expires.
  const Item* findKey(std::string_view key) const {
    const Item* item = keys().find(key);
    ++(item != nullptr ? request.lookups.hits : request.lookups.misses);
    if (item != nullptr) request.validUntil = std::min(request.validUntil, item->end());
    return item;
  }
  // As find(). If it returns nothing, the key has another type, and it has replied with an error.
  std::optional<const Item*> findString(std::string_view key) const;
  // Returns the key's elements, of which a missing key has none. They are valid until the next
  // change. If it returns null, the key has another type, and it has replied with an error.
  const Elements* findElements(std::string_view key, ValueType type) const;
  // Returns the time, for a reply that depends on it. The request then has to go through the log.
  Millis now() const {
    request.validUntil = 0;
    return data.now();
  }
};

// One call of a command that may write. The handler checks all arguments before it changes
// anything.
struct WriteCall {
  Args args;
  Reply& reply;
  Dataset& data;
  RequestState& request;
  bool isInScript = false;

  Keyspace& keys() const { return data.open(request.database); }
  ReadCall asRead() const { return {args, reply, data, request}; }
  // These two work like those of ReadCall.
  std::optional<const Item*> findString(std::string_view key) const {
    return asRead().findString(key);
  }
  const Elements* findElements(std::string_view key, ValueType type) const {
    return asRead().findElements(key, type);
  }
};

// The positions of a command's keys among its words, as COMMAND INFO reports them.
struct KeyRange {
  int first = 0;  // 0: there are no keys
  int last = 0;   // -1: the last word
  int step = 0;
  int countAt = 0;  // the position of a number of further keys, which follow it; 0: there is none
};
constexpr KeyRange oneKey = {.first = 1, .last = 1, .step = 1};
constexpr KeyRange twoKeys = {.first = 1, .last = 2, .step = 1};
constexpr KeyRange allKeys = {.first = 1, .last = -1, .step = 1};
constexpr KeyRange keyValuePairs = {.first = 1, .last = -1, .step = 2};

constexpr bool inEachCall(Args) { return true; }

class RespSession;

// A row of the command table.
struct CommandSpec {
  // The handler's type says where the command runs. Each handler writes exactly one reply.
  using StatelessHandler = void (*)(const StatelessCall&);      // anywhere
  using ReadHandler = void (*)(const ReadCall&);                // in the store, after a read index
  using WriteHandler = void (*)(const WriteCall&);              // in the store, from a log entry
  using SessionHandler = void (*)(RespSession&, Args, Reply&);  // in the session, never in a script
  struct AdminHandler {};  // in the server, which answers later

  // These are Redis's command flags.
  enum Flag : std::uint16_t {
    Write = 1,
    ReadOnly = 2,
    DenyOom = 4,  // the command may need more memory
    Fast = 8,
    NoScript = 16,
    NoAuth = 32,
    MovableKeys = 64,  // the positions of its keys depend on its words
    Blocking = 128,    // a client may wait for the command; the store never waits
    PubSub = 256,
    // COMMAND does not show those that follow.
    Undoable = 512,  // may write and then reach a limit, so it runs within a Savepoint
    Report = 1024,   // the SessionHandler changes nothing, and may write a long reply
    Pop = 2048,      // changes nothing if its first key, or each of its counted keys, is missing
    Audited = 4096,  // may add to the AuditTrail, so its request carries the client's address
  };

  std::string_view name = {};  // in lower case; a subcommand is `script|load`
  int arity = 0;               // the number of words; -N: N or more
  int flags = 0;
  KeyRange keys = {};
  Needs needs = {};
  Operands operands = Operands::Plain;
  int traits = 0;
  CommandKind kind = CommandKind::Plain;
  // Rejects a call for a reason that only its member knows, or one whose words no log may get.
  std::optional<Rejection> (*check)(const RespSession&, Args) = nullptr;
  // A container of subcommands, such as SCRIPT, may have no handler.
  std::variant<std::monostate, StatelessHandler, ReadHandler, WriteHandler, SessionHandler,
               AdminHandler>
      handler = {};
  // One sentence, for COMMAND DOCS. That of a subcommand is stored data: the store answers HELP.
  std::string_view summary = {};
  // The words after its name, with all options. The tests draw their commands from it, and
  // laws/syntax_test_support.h has the notation.
  std::string_view syntax = {};
  // The version that brought it. The store does not know it under an earlier one. A command with a
  // SessionHandler or an AdminHandler never goes there, so a session takes it under any version.
  MachineVersion since = 1;
  // For a read whose time grows with the data: about how many bytes of it the call visits, as
  // Item::bytes() counts them. It only decides where the read runs, so it is not stored data.
  std::uint64_t (*visitedBytes)(Args, const Keyspace&) = nullptr;
  // From version 7 on, these two add to `needs`, beyond Redis. A call that tests or returns a value
  // which it changes needs both rights. A command that reaches any key needs a pattern `*`.
  bool (*showsValue)(Args) = nullptr;
  std::optional<Access> needsOfAllKeys = {};

  bool has(Flag flag) const { return (flags & flag) != 0; }
  bool hasTrait(int trait) const { return (traits & trait) != 0; }
  bool is(CommandKind other) const { return kind == other; }
  bool runsScript() const { return is(CommandKind::ScriptByText) || is(CommandKind::ScriptBySha); }
  bool needsStore() const {
    return std::holds_alternative<ReadHandler>(handler) ||
           std::holds_alternative<WriteHandler>(handler);
  }
  bool isContainer() const {
    return std::holds_alternative<std::monostate>(handler) || hasTrait(trait::hasSubcommands);
  }
};

struct CommandGroup {
  std::string_view name;  // Redis's, such as "string"
  std::span<const CommandSpec> commands;
};
std::span<const CommandGroup> commandGroups();
// Returns the name of the row's group. It is empty for a HELP subcommand.
std::string_view groupOf(const CommandSpec& command);
constexpr std::string_view scriptingGroup = "scripting";

// The next three functions see only the rows that `version` has.

// Looks up a name, ignoring case. Returns null if it is unknown.
const CommandSpec* findCommand(std::string_view name, MachineVersion version);
std::vector<const CommandSpec*> subcommandsOf(const CommandSpec& container, MachineVersion version);

using ResolvedCommand = std::expected<const CommandSpec*, Rejection>;

// Finds the command or subcommand that these words call, and checks its arity. The result has a
// handler. Requires that `args` is not empty.
ResolvedCommand resolve(Args args, MachineVersion version);

// Returns nothing if the words do not say where the keys are.
std::optional<std::vector<std::string_view>> keysAmong(Args words, const CommandSpec& command);

// The kind of the command that these words call in the latest version. Invalid ones are Plain.
CommandKind kindOf(Args args);

// Runs a resolved command that has a stateless, read or write handler. It rejects a DenyOom command
// while isOverMemoryLimit().
void execute(const CommandSpec& command, const WriteCall& call, bool mayOverdraw = false);
// Runs a resolved command that has a stateless or read handler, or is a CommandSpec::Pop or a
// script. A pop that finds a key, and a script that writes, let the request go through the log.
void execute(const CommandSpec& command, const ReadCall& call);
// Whether the command is a CommandSpec::Pop whose keys are missing.
bool isEmptyPop(const CommandSpec& command, Args args, const Keyspace& keys);

// Whether the data exceeds Limits::memoryBytes. `mayOverdraw` raises that limit by
// memoryOverdraftFactor, so that a transaction or a script does not fail halfway.
bool isOverMemoryLimit(const Dataset& data, const RequestState& request, bool mayOverdraw = false);

// For a command without DenyOom, whose call would add data. If it returns false, it has replied
// with the error that a DenyOom command would get.
bool checkRoomToGrow(const WriteCall& call);

// Whether this many new bytes exceed the memory limit by no more than a single large value could.
// A command that may need far more memory than its request has bytes checks that in advance.
bool fitsInMemory(const WriteCall& call, std::uint64_t bytes);

// As fitsInMemory(), for a value that takes the place of this item, which may be null.
bool fitsInPlaceOf(const WriteCall& call, const Item* old, std::uint64_t bytes);
// For the commands with which workers take jobs. They have no DenyOom, but a higher limit. If it
// returns false, it has replied with an error.
bool checkRoomForWorker(const WriteCall& call, std::uint64_t bytes);

// Reads the number of a database that this version has, or returns the error reply.
std::expected<DatabaseIndex, std::string_view> parseDatabase(std::string_view word,
                                                             MachineVersion version);

// Replies with the OOM error where Redis does, and sets RequestState::wasOutOfMemory.
void replyOverMemoryLimit(const WriteCall& call);
// Refuses a command that Redis would run however much memory it takes, and notes a PassedLimit.
void refuseAtMemoryLimit(const WriteCall& call);

}  // namespace raft::redis
