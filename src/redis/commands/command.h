// The table of commands. COMMAND, MULTI and scripts all read it.
#pragma once
#include <cstdint>
#include <expected>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "raft/random.h"
#include "redis/keyspace/keyspace.h"
#include "redis/limits.h"
#include "redis/lua/script_cache.h"
#include "redis/protocol/reply.h"
#include "redis/protocol/words.h"

namespace raft::redis {

// The replicated state.
struct Database {
  Keyspace keys = {};
  ScriptCache scripts = {};

  // As Limits::memoryBytes counts it.
  std::uint64_t bytes() const { return keys.bytes() + scripts.bytes(); }
};

// What the commands of one request share.
struct Run {
  Limits limits = {};
  Random random = {};
  // The time of the keys stands still between entries. From this moment on, the replies so far
  // would be different, so a read whose clock has reached it goes through the log.
  Millis holdsUntil = never;
  // What counts against Limits::scriptInstructions so far. A transaction's scripts share it.
  std::uint64_t scriptInstructions = 0;
  // The work so far that is out of proportion to the request and its replies, in steps. Copying a
  // byte is one step. Plain commands stop long before mostWork; the others must not hold up every
  // member for long either.
  std::uint64_t work = 0;

  static constexpr std::uint64_t mostWork = 1'000'000'000;
  static constexpr std::uint64_t littleWork = 4096;  // which is never refused

  // Counts the steps that a command is about to take. If it returns false, it has written the
  // command's reply, and the command must do nothing.
  bool spend(std::uint64_t steps, Reply& reply) {
    if (steps > littleWork && work >= mostWork) {
      reply.error(
          "ERR this transaction or script has passed its limit of 1000000000 steps for copying "
          "values and searching keys: split it");
      return false;
    }
    work += steps;
    return true;
  }
};

// A command that reads. Its arity is checked.
struct Query {
  Args args;
  Reply& reply;
  const Database& data;
  Run& run;

  // The key's item, or null. It notes when that expires.
  const Item* find(std::string_view key) const {
    const Item* item = data.keys.find(key);
    if (item != nullptr) run.holdsUntil = std::min(run.holdsUntil, item->deadline());
    return item;
  }
  // For a reply that tells the time.
  Millis now() const {
    run.holdsUntil = 0;
    return data.keys.now();
  }
};

// A command that may write. Its handler checks all arguments before it changes anything.
struct Call {
  Args args;
  Reply& reply;
  Database& data;
  Run& run;
};

class RespSession;

struct Command {
  // Each handler writes exactly one reply.
  using Answer = void (*)(Args, Reply&);  // needs no state
  using Read = void (*)(const Query&);    // needs a read index
  using Write = void (*)(const Call&);    // needs an entry
  using Serve = void (*)(RespSession&, Args,
                         Reply&);  // needs the connection; no script may call it

  struct Operate {};  // the server carries it out, and answers later

  // The names of these flags are Redis's.
  enum Flag : std::uint8_t {
    Writes = 1,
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
  int firstKey = 0;  // 0: it has none
  int lastKey = 0;   // -1: the last word
  int keyStep = 0;
  // A command with subcommands may have none.
  std::variant<std::monostate, Answer, Read, Write, Serve, Operate> handler = {};
  std::string_view summary = {};  // one sentence, for COMMAND DOCS and the HELP subcommands

  bool has(Flag flag) const { return (flags & flag) != 0; }
};

// The rows of the table. A new data type is a new file with such a function.
std::span<const Command> stringCommands();
std::span<const Command> keyCommands();
std::span<const Command> expiryCommands();
std::span<const Command> scriptCommands();
std::span<const Command> transactionCommands();
std::span<const Command> connectionCommands();
std::span<const Command> clientCommands();
std::span<const Command> serverCommands();
std::span<const Command> introspectionCommands();

struct Group {
  std::string_view name;  // Redis's, such as "string"
  std::span<const Command> commands;
};
std::span<const Group> commandGroups();

// The row of this name in any case, or null.
const Command* findCommand(std::string_view name);
std::vector<const Command*> subcommandsOf(const Command& container);

// The row, with a handler, that takes these words. Else Redis's error for an unknown command or
// subcommand, or for a wrong number of arguments. `args` is not empty.
std::expected<const Command*, std::string> resolve(Args args);

// Redis's error for a wrong number of arguments.
std::string wrongArity(std::string_view name);

// Runs a resolved command whose handler is no Serve. While the data is beyond its limit, one that
// is DenyOom gets outOfMemory, unless `mayGrow`: a transaction or a script that has begun to write
// goes on.
void execute(const Command& command, const Call& call, bool mayGrow = false);
// The same for a handler that is no Write either.
void execute(const Command& command, const Query& query);

// Whether the data is beyond its limit. With `mayGrow`, whether it is far beyond.
bool isFull(const Database& data, const Limits& limits, bool mayGrow = false);

constexpr std::string_view outOfMemory = "OOM command not allowed when used memory > 'maxmemory'.";

}  // namespace raft::redis
