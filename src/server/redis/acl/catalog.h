// Numbers the rows of the command table and their HELP subcommands, so that rules become a set.
#pragma once
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "redis/acl/rules.h"

namespace raft::redis::acl {

struct CatalogEntry {
  std::string name = {};
  std::uint64_t index = 0;       // in catalog() and in a CommandSet; it is not stored
  std::uint32_t categories = 0;  // a categoryBit() for each
  MachineVersion since = 1;
};

std::span<const CatalogEntry> catalog();
// Returns the entry for a resolved command.
const CatalogEntry& entryOf(const CommandSpec& command, Args args);
// How many names this version's rules know for a command: its own, and those of its subcommands.
std::size_t countNamesWithin(std::string_view command, MachineVersion version);

// Whether `name` is `command` or one of its subcommands.
constexpr bool isWithinCommand(std::string_view name, std::string_view command) {
  return name.starts_with(command) &&
         (name.size() == command.size() || name[command.size()] == '|');
}

}  // namespace raft::redis::acl
