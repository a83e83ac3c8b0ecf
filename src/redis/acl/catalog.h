// The names that rules may use, and what each command needs. All of it is stored data of store
// version 5, as are the key positions in the command table. Only the indexes may change.
#pragma once
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include "redis/acl/rules.h"

namespace raft::redis::acl {

// What a command names or needs besides the keys of its KeyRange.
enum class Shape : std::uint8_t {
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
};

struct CatalogEntry {
  std::string_view name = {};
  std::uint64_t index = 0;       // in catalog() and in a CommandSet
  std::uint32_t categories = 0;  // a categoryBit() for each
  Access firstKey = Access::None;
  Access otherKeys = Access::None;
  Shape shape = Shape::Plain;
};

// It includes the commands of Redis 7.2 that the command table lacks.
std::span<const CatalogEntry> catalog();
// Returns the entry for a resolved command, or null. Only HELP needs the words.
const CatalogEntry* entryOf(const CommandSpec& command, Args args = {});
// Ignores the case. Returns nothing for an unknown name, and for `all`.
std::optional<std::uint32_t> categoryBit(std::string_view name);

// Whether `name` is `command` or one of its subcommands.
constexpr bool isWithinCommand(std::string_view name, std::string_view command) {
  return name.starts_with(command) &&
         (name.size() == command.size() || name[command.size()] == '|');
}

}  // namespace raft::redis::acl
