#include "redis/acl/catalog.h"

#include <algorithm>
#include <array>
#include <ranges>
#include <utility>
#include <vector>

#include "raft/assert.h"
#include "redis/commands/command.h"

namespace raft::redis::acl {
namespace {

constexpr auto allCategories = std::to_array<std::string_view>(
    {"keyspace", "read",   "write",       "set",       "sortedset",  "list",        "hash",
     "string",   "bitmap", "hyperloglog", "geo",       "stream",     "pubsub",      "admin",
     "fast",     "slow",   "blocking",    "dangerous", "connection", "transaction", "scripting"});

struct CatalogRow {
  std::string_view categories = {};
  std::string_view commands = {};
  Access firstKey = Access::None;
  Access otherKeys = firstKey;
};

// The categories and the access are those that Redis 7.2 reports in COMMAND INFO.
constexpr auto catalogRows = std::to_array<CatalogRow>({
    {"read string fast", "get mget", Access::Read},
    {"read string fast", "strlen"},
    {"read string slow", "getrange substr", Access::Read},
    {"write string fast", "append setnx delex delifeq", Access::Write},
    {"write string fast", "decr decrby getdel getex getset incr incrby incrbyfloat",
     Access::ReadWrite},
    {"write string slow", "set mset msetnx psetex setex setrange", Access::Write},
    {"read bitmap fast", "bitfield_ro getbit", Access::Read},
    {"read bitmap slow", "bitcount bitpos", Access::Read},
    {"write bitmap slow", "setbit bitfield", Access::ReadWrite},
    {"write bitmap slow", "bitop", Access::Write, Access::Read},
    {"read hyperloglog slow", "pfcount", Access::Read},
    {"write hyperloglog fast", "pfadd", Access::Write},
    {"write hyperloglog slow", "pfmerge", Access::ReadWrite, Access::Read},

    {"read list fast", "llen"},
    {"read list slow", "lindex lpos lrange", Access::Read},
    {"write list fast", "lpop rpop", Access::ReadWrite},
    {"write list fast", "lpush lpushx rpush rpushx", Access::Write},
    {"write list slow", "lmpop", Access::ReadWrite},
    {"write list slow", "lmove rpoplpush", Access::ReadWrite, Access::Write},
    {"write list slow", "linsert lrem lset ltrim", Access::Write},
    {"write list slow blocking", "blmpop blpop brpop", Access::ReadWrite},
    {"write list slow blocking", "blmove brpoplpush", Access::ReadWrite, Access::Write},

    {"read hash fast", "hexists hlen hstrlen"},
    {"read hash fast", "hget hmget", Access::Read},
    {"read hash slow", "hgetall hkeys hrandfield hscan hvals", Access::Read},
    {"write hash fast", "hincrby hincrbyfloat", Access::ReadWrite},
    {"write hash fast", "hdel hmset hset hsetnx", Access::Write},

    {"read set fast", "scard sismember"},
    {"read set fast", "smismember", Access::Read},
    {"read set slow", "sdiff sinter sintercard smembers srandmember sscan sunion", Access::Read},
    {"write set fast", "spop", Access::ReadWrite},
    {"write set fast", "smove", Access::ReadWrite, Access::Write},
    {"write set fast", "sadd srem", Access::Write},
    {"write set slow", "sdiffstore sinterstore sunionstore", Access::Write, Access::Read},

    {"read sortedset fast", "zcard"},
    {"read sortedset fast", "zcount zlexcount zmscore zrank zrevrank zscore", Access::Read},
    {"read sortedset slow",
     "zdiff zinter zintercard zrandmember zrange zrangebylex zrangebyscore zrevrange "
     "zrevrangebylex zrevrangebyscore zscan zunion",
     Access::Read},
    {"write sortedset fast", "zincrby zpopmax zpopmin", Access::ReadWrite},
    {"write sortedset fast", "zadd zrem", Access::Write},
    {"write sortedset fast blocking", "bzpopmax bzpopmin", Access::ReadWrite},
    {"write sortedset slow", "zmpop", Access::ReadWrite},
    {"write sortedset slow", "zremrangebylex zremrangebyrank zremrangebyscore", Access::Write},
    {"write sortedset slow", "zdiffstore zinterstore zrangestore zunionstore", Access::Write,
     Access::Read},
    {"write sortedset slow blocking", "bzmpop", Access::ReadWrite},

    {"read stream fast", "xlen"},
    {"read stream slow", "xinfo|consumers xinfo|groups xinfo|stream xpending xrange xrevrange",
     Access::Read},
    {"read stream slow blocking", "xread", Access::Read},
    {"write stream fast", "xack xadd xautoclaim xclaim xdel xsetid", Access::Write},
    {"write stream slow",
     "xgroup|create xgroup|createconsumer xgroup|delconsumer xgroup|destroy xgroup|setid xtrim",
     Access::Write},
    {"write stream slow blocking", "xreadgroup", Access::Read},
    {"stream slow", "xgroup|help xinfo|help"},

    {"keyspace read fast", "dbsize exists touch type"},
    {"keyspace read fast", "expiretime pexpiretime pttl ttl", Access::Read},
    {"keyspace read slow", "randomkey scan object|encoding object|refcount"},
    {"keyspace read slow dangerous", "keys"},
    {"keyspace write fast", "move renamenx", Access::ReadWrite, Access::Write},
    {"keyspace write fast", "expire expireat persist pexpire pexpireat unlink", Access::Write},
    {"keyspace write fast dangerous", "swapdb"},
    {"keyspace write slow", "copy", Access::Read, Access::Write},
    {"keyspace write slow", "rename", Access::ReadWrite, Access::Write},
    {"keyspace write slow", "del", Access::Write},
    {"keyspace write slow dangerous", "flushall flushdb"},
    {"keyspace slow", "object|help"},
    {"read slow", "memory|usage"},

    {"pubsub fast", "publish spublish"},
    {"pubsub slow",
     "subscribe psubscribe ssubscribe unsubscribe punsubscribe sunsubscribe pubsub|channels "
     "pubsub|numpat pubsub|numsub pubsub|shardchannels pubsub|shardnumsub"},
    {"fast transaction", "discard multi unwatch watch"},
    {"slow transaction", "exec"},
    {"slow scripting", "eval evalsha", Access::ReadWrite},
    {"slow scripting", "eval_ro evalsha_ro", Access::Read},
    {"slow scripting", "script|exists script|flush script|help script|kill script|load"},

    {"fast connection", "asking auth echo hello ping quit readonly readwrite reset select"},
    {"slow connection",
     "client|getname client|help client|id client|info client|no-touch client|setinfo "
     "client|setname command command|count command|docs command|getkeys command|help "
     "command|info command|list wait waitaof"},
    // Clients find the leader with these, so `-@dangerous` must not take them away.
    {"slow connection",
     "sentinel|ckquorum sentinel|get-master-addr-by-name sentinel|master sentinel|masters "
     "sentinel|replicas sentinel|sentinels sentinel|slaves"},
    {"fast", "time"},
    {"slow",
     "acl acl|cat acl|genpass acl|help acl|whoami client cluster cluster|countkeysinslot "
     "cluster|getkeysinslot cluster|help cluster|info cluster|keyslot cluster|links "
     "cluster|myid cluster|myshardid cluster|nodes cluster|shards cluster|slots config "
     "config|help memory memory|help pubsub pubsub|help raft raft|help sentinel sentinel|help "
     "slowlog slowlog|help object script xgroup xinfo"},
    {"slow dangerous", "info"},
    {"admin fast dangerous", "role"},
    {"admin slow dangerous connection", "client|kill client|list client|no-evict client|unblock"},
    {"admin slow dangerous",
     "acl|deluser acl|dryrun acl|getuser acl|list acl|load acl|log acl|save acl|setuser "
     "acl|users cluster|addslots cluster|addslotsrange cluster|bumpepoch "
     "cluster|count-failure-reports cluster|delslots cluster|delslotsrange cluster|failover "
     "cluster|flushslots cluster|forget cluster|meet cluster|replicas cluster|replicate "
     "cluster|reset cluster|saveconfig cluster|set-config-epoch cluster|setslot cluster|slaves "
     "config|get config|resetstat config|set raft|add raft|backup raft|remove raft|settime "
     "raft|snapshot raft|status raft|transfer sentinel|failover slowlog|get slowlog|len "
     "slowlog|reset"},

    // Only Redis has these. Rules that were written for it may name them, as in `-debug`.
    {"",
     "bgrewriteaof bgsave client|caching client|getredir client|pause client|reply "
     "client|tracking client|trackinginfo client|unpause command|getkeysandflags "
     "config|rewrite debug dump failover fcall fcall_ro function function|delete function|dump "
     "function|flush function|help function|kill function|list function|load function|restore "
     "function|stats geoadd geodist geohash geopos georadius georadius_ro georadiusbymember "
     "georadiusbymember_ro geosearch geosearchstore lastsave latency latency|doctor "
     "latency|graph latency|help latency|histogram latency|history latency|latest "
     "latency|reset lcs lolwut memory|doctor memory|malloc-stats memory|purge memory|stats "
     "migrate module module|help module|list module|load module|loadex module|unload monitor "
     "object|freq object|idletime pfdebug pfselftest psync replconf replicaof restore "
     "restore-asking save script|debug shutdown slaveof sort sort_ro sync"},
});

constexpr auto commandsByShape = std::to_array<std::pair<Shape, std::string_view>>({
    {Shape::Set, "set"},
    {Shape::Bitfield, "bitfield"},
    {Shape::StreamRead, "xread xreadgroup"},
    {Shape::OneChannel, "publish spublish"},
    {Shape::Channels, "subscribe ssubscribe"},
    {Shape::ChannelPatterns, "psubscribe"},
    {Shape::Databases, "select swapdb"},
    {Shape::WholeDatabase,
     "dbsize flushdb keys randomkey scan cluster|countkeysinslot cluster|getkeysinslot"},
    {Shape::AllDatabases, "flushall"},
    {Shape::Move, "move"},
    {Shape::Copy, "copy"},
});

std::vector<std::string_view> namesIn(std::string_view text) {
  std::vector<std::string_view> names;
  for (const auto name : std::views::split(text, ' ')) names.emplace_back(name.begin(), name.end());
  return names;
}

std::vector<CatalogEntry> makeCatalog() {
  std::vector<CatalogEntry> entries;
  for (const CatalogRow& row : catalogRows) {
    std::uint32_t categories = 0;
    for (const std::string_view name : namesIn(row.categories)) {
      categories |= categoryBit(name).value_or(0);
    }
    for (const std::string_view name : namesIn(row.commands)) {
      entries.push_back({name, entries.size(), categories, row.firstKey, row.otherKeys});
    }
  }
  for (const auto& [shape, names] : commandsByShape) {
    for (const std::string_view name : namesIn(names)) {
      std::ranges::find(entries, name, &CatalogEntry::name)->shape = shape;
    }
  }
  RAFT_ASSERT(entries.size() + allCategories.size() <= maxCommandRules,
              "There are too many names.");
  return entries;
}

struct CatalogLink {
  const CommandSpec* command = nullptr;
  const CatalogEntry* entry = nullptr;
};

// Sorted by address, so that a lookup compares no names.
std::vector<CatalogLink> linkCommandTable() {
  std::vector<CatalogLink> links;
  for (const CatalogEntry& entry : catalog()) {
    if (const CommandSpec* command = findCommand(entry.name, latestVersion)) {
      links.push_back({command, &entry});
    }
  }
  std::ranges::stable_sort(links, {}, &CatalogLink::command);
  return links;
}

const CatalogEntry* helpEntryOf(std::string_view container) {
  for (const CatalogEntry& entry : catalog()) {
    if (entry.name.ends_with("|help") &&
        equalsIgnoreCase(container, entry.name.substr(0, entry.name.find('|')))) {
      return &entry;
    }
  }
  return nullptr;
}

}  // namespace

std::span<const CatalogEntry> catalog() {
  static const std::vector<CatalogEntry> entries = makeCatalog();
  return entries;
}

const CatalogEntry* entryOf(const CommandSpec& command, Args args) {
  static const std::vector<CatalogLink> links = linkCommandTable();
  const auto link = std::ranges::lower_bound(links, &command, {}, &CatalogLink::command);
  if (link != links.end() && link->command == &command) return link->entry;
  return command.name == "help" && !args.empty() ? helpEntryOf(args[0]) : nullptr;
}

std::optional<std::uint32_t> categoryBit(std::string_view name) {
  for (std::size_t i = 0; i < allCategories.size(); ++i) {
    if (equalsIgnoreCase(name, allCategories[i])) return std::uint32_t{1} << i;
  }
  return std::nullopt;
}

std::vector<std::string_view> categoryNames() {
  return {allCategories.begin(), allCategories.end()};
}

std::vector<std::string_view> categoriesOf(const CommandSpec& command) {
  const CatalogEntry* entry = entryOf(command);
  std::vector<std::string_view> names;
  for (std::size_t i = 0; entry != nullptr && i < allCategories.size(); ++i) {
    if (((entry->categories >> i) & 1U) != 0) names.push_back(allCategories[i]);
  }
  return names;
}

std::optional<std::vector<std::string_view>> commandsInCategory(std::string_view category) {
  const std::optional<std::uint32_t> bit = categoryBit(category);
  if (!bit) return std::nullopt;
  std::vector<std::string_view> names;
  for (const CatalogEntry& entry : catalog()) {
    if ((entry.categories & *bit) != 0 && findCommand(entry.name, latestVersion) != nullptr) {
      names.push_back(entry.name);
    }
  }
  return names;
}

}  // namespace raft::redis::acl
