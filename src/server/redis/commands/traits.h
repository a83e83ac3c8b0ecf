// The words in which a row of the command table describes its command. Code decides by these, and
// not by names. Whatever the store reads of a released row is stored data.
#pragma once
#include <array>
#include <cstdint>
#include <stdexcept>
#include <string_view>

namespace raft::redis {

// What a command does with a key's value, or what a pattern grants. EXISTS needs None.
enum class Access : std::uint8_t { None = 0, Read = 1, Write = 2, ReadWrite = 3 };

constexpr auto categoryNames = std::to_array<std::string_view>(
    {"keyspace", "read",   "write",       "set",       "sortedset",  "list",        "hash",
     "string",   "bitmap", "hyperloglog", "geo",       "stream",     "pubsub",      "admin",
     "fast",     "slow",   "blocking",    "dangerous", "connection", "transaction", "scripting"});

// Takes a name in lower case, without its `@`. Returns 0 for an unknown one, and for `all`.
constexpr std::uint32_t categoryBit(std::string_view name) {
  for (std::size_t i = 0; i < categoryNames.size(); ++i) {
    if (name == categoryNames.at(i)) return std::uint32_t{1} << i;
  }
  return 0;
}

struct Categories {
  // Takes names between spaces. A row with an unknown one does not compile.
  constexpr Categories(const char* names) {
    for (std::string_view rest = names; !rest.empty();) {
      const std::string_view name = rest.substr(0, rest.find(' '));
      if (categoryBit(name) == 0) throw std::invalid_argument("There is no such category.");
      bits |= categoryBit(name);
      rest.remove_prefix(name == rest ? name.size() : name.size() + 1);
    }
  }

  std::uint32_t bits = 0;
};

// What a user's rules must grant, as Redis reports it in COMMAND INFO.
struct Needs {
  Categories categories = "";
  Access firstKey = Access::None;
  Access otherKeys = firstKey;
  Categories ofHelp = "slow";  // for a container's subcommand HELP
};

// What a command names or needs besides the keys of its KeyRange.
enum class Operands : std::uint8_t {
  Plain,
  Set,              // reads only with GET
  Bitfield,         // writes only with SET or INCRBY
  StreamRead,       // has its keys after STREAMS
  OneChannel,       // its first argument
  Channels,         // all its arguments
  ChannelPatterns,  // likewise
  Databases,        // likewise
  WholeDatabase,    // the selected one
  AllDatabases,
  Move,
  Copy,
  Sort,  // writes only with STORE, to the key after it
};

namespace trait {
// Libraries send it on their own, and expect no CLUSTERDOWN. The connection closes instead.
constexpr int setsUp = 1;
constexpr int neverQueued = 2;      // runs at once after MULTI
constexpr int whileSubscribed = 4;  // a client that is Subscriber::isRestricted() may use it
constexpr int atSentinelPort = 8;
constexpr int forGuests = 16;  // see isGuest()
constexpr int onlyForAdmin = 32;
constexpr int readsUsers = 64;         // runs after a read index
constexpr int quick = 128;             // the time to apply it depends only on its size
constexpr int needsClusterMode = 256;  // with its subcommands
constexpr int inScriptsAtRedis = 512;  // with its subcommands; not here, so the script is undone
constexpr int hasSubcommands = 1024;   // although it has a handler
constexpr int byChance = 2048;         // its reply depends on the request's seed
}  // namespace trait

// The part that a command plays for its session or its member. Most play none.
enum class CommandKind : std::uint8_t {
  Plain,
  Multi,
  Exec,
  Watch,
  Select,
  Ping,
  Auth,
  Hello,
  ScriptByText,
  ScriptBySha,
  ScriptLoad,
  ScriptFlush,
  Subscribe,
  PatternSubscribe,
  ShardSubscribe,
  Publish,
  ShardPublish,
  SubscriberCount,
  SetUser,
  SetConfig,
  KillClients,
  Tracking,  // decides which reads are tracked
  // These may take the last room of full disks.
  Flush,
  Delete,
  // These say how a blocking command waits.
  WaitAtLeft,
  WaitAtRight,
  WaitForLists,
  WaitForScore,
  WaitForScores,
  WaitToMove,
  WaitForEntries,
};

}  // namespace raft::redis
