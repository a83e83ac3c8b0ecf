// The command table, and what a command's handler gets. Sessions, the store, scripts and COMMAND
// all use the table.
#pragma once
#include <cstdint>
#include <expected>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "raft/random.h"
#include "redis/commands/rejection.h"
#include "redis/keyspace/database.h"
#include "redis/limits.h"
#include "redis/protocol/reply.h"
#include "redis/protocol/words.h"
#include "redis/versions.h"

namespace raft::redis {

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
  // Set by replyOutOfMemory(). A script clears it before each command that it calls.
  bool wasOutOfMemory = false;

  // Charges the steps that a command is about to take. If it returns false, it has replied with an
  // error, and the command must do nothing.
  bool spend(std::uint64_t steps, Reply& reply) {
    if (steps > maxCheapWork && work >= maxWork) {
      reply.error(
          "ERR this transaction or script has passed its limit of 1000000000 steps for copying "
          "values and searching keys: split it");
      return false;
    }
    work += steps;
    return true;
  }
};

// One call of a command that needs no data.
struct StatelessCall {
  Args args;
  Reply& reply;
  MachineVersion version;
};

// One call of a command that only reads. Its arity is already checked.
struct ReadCall {
  Args args;
  Reply& reply;
  const Database& data;
  RequestState& request;

  // Returns the key's item, or null. The reply is valid only until the item expires.
  const Item* find(std::string_view key) const {
    const Item* item = data.keys.find(key);
    if (item != nullptr) request.validUntil = std::min(request.validUntil, item->deadline());
    return item;
  }
  // Returns the time, for a reply that depends on it. The request then has to go through the log.
  Millis now() const {
    request.validUntil = 0;
    return data.keys.now();
  }
};

// One call of a command that may write. The handler checks all arguments before it changes
// anything.
struct WriteCall {
  Args args;
  Reply& reply;
  Database& data;
  RequestState& request;
};

// The positions of a command's keys among its words, as COMMAND INFO reports them.
struct KeyRange {
  int first = 0;  // 0: there are no keys
  int last = 0;   // -1: the last word
  int step = 0;
};
constexpr KeyRange oneKey = {.first = 1, .last = 1, .step = 1};
constexpr KeyRange twoKeys = {.first = 1, .last = 2, .step = 1};
constexpr KeyRange allKeys = {.first = 1, .last = -1, .step = 1};
constexpr KeyRange keyValuePairs = {.first = 1, .last = -1, .step = 2};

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
  enum Flag : std::uint8_t {
    Write = 1,
    ReadOnly = 2,
    DenyOom = 4,  // it may need more memory
    Fast = 8,
    NoScript = 16,
    NoAuth = 32,
    MovableKeys = 64,  // its second argument is the number of keys that follow
  };

  std::string_view name = {};  // in lower case; a subcommand is `script|load`
  int arity = 0;               // the number of words; -N: N or more
  int flags = 0;
  KeyRange keys = {};
  // A container of subcommands, such as SCRIPT, may have no handler.
  std::variant<std::monostate, StatelessHandler, ReadHandler, WriteHandler, SessionHandler,
               AdminHandler>
      handler = {};
  // One sentence, for COMMAND DOCS. That of a subcommand is stored data: the store answers HELP.
  std::string_view summary = {};
  // The version that brought it. The store does not know it under an earlier one. A command with a
  // SessionHandler or an AdminHandler never goes there, so a session takes it under any version.
  MachineVersion since = 1;
  // For a read whose time grows with the data: about how many bytes of it the call visits, as
  // Database::bytes() counts them. It only decides where the read runs, so it is not stored data.
  std::uint64_t (*visitedBytes)(Args, const Database&) = nullptr;

  bool has(Flag flag) const { return (flags & flag) != 0; }
};

// The parts of the table. A new data type is a new file with such a function. Each stands beside
// its handlers: scriptCommands() in lua/eval.cpp, and the others in this folder.
std::span<const CommandSpec> stringCommands();
std::span<const CommandSpec> bitmapCommands();
std::span<const CommandSpec> keyCommands();
std::span<const CommandSpec> expiryCommands();
std::span<const CommandSpec> scriptCommands();
std::span<const CommandSpec> transactionCommands();
std::span<const CommandSpec> connectionCommands();
std::span<const CommandSpec> clientCommands();
std::span<const CommandSpec> serverCommands();
std::span<const CommandSpec> introspectionCommands();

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

// Runs a resolved command that has a stateless, read or write handler. It rejects a DenyOom command
// while isOverMemoryLimit().
void execute(const CommandSpec& command, const WriteCall& call, bool mayOverdraw = false);
// Runs a resolved command that has a stateless or read handler.
void execute(const CommandSpec& command, const ReadCall& call);

// Whether the data exceeds Limits::memoryBytes. `mayOverdraw` raises that limit by
// memoryOverdraftFactor, so that a transaction or a script does not fail halfway.
bool isOverMemoryLimit(const Database& data, const Limits& limits, bool mayOverdraw = false);

// Replies with the OOM error, and sets RequestState::wasOutOfMemory.
void replyOutOfMemory(const WriteCall& call);

}  // namespace raft::redis
