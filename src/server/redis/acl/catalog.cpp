#include "redis/acl/catalog.h"

#include <algorithm>
#include <map>
#include <set>
#include <vector>

#include "raft/assert.h"
#include "redis/commands/absent.h"
#include "redis/commands/command.h"

namespace raft::redis::acl {
namespace {

struct Catalog {
  Catalog() {
    for (const CommandGroup& group : commandGroups()) {
      for (const CommandSpec& row : group.commands) {
        const std::string name(row.name);
        indexes[&row] = entries.size();
        entries.push_back({name, entries.size(), row.needs.categories.bits, row.since});
        if (row.isContainer())
          entries.push_back({name + "|help", entries.size(), row.needs.ofHelp.bits, row.since});
      }
    }
    RAFT_ASSERT(entries.size() <= CommandSet().size(), "There are too many names.");
  }

  std::vector<CatalogEntry> entries;
  std::map<const CommandSpec*, std::uint64_t> indexes;
};

const Catalog& wholeCatalog() {
  static const Catalog catalog;
  return catalog;
}

}  // namespace

std::span<const CatalogEntry> catalog() { return wholeCatalog().entries; }

// Only HELP has no row. It follows its container.
const CatalogEntry& entryOf(const CommandSpec& command, Args args) {
  const auto& [entries, indexes] = wholeCatalog();
  if (const auto found = indexes.find(&command); found != indexes.end())
    return entries[found->second];
  return entries[indexes.at(findCommand(args[0], latestVersion)) + 1];
}

std::size_t countNamesWithin(std::string_view command, MachineVersion version) {
  std::set<std::string_view> names;
  for (const CatalogEntry& entry : catalog()) {
    if (entry.since <= version && isWithinCommand(entry.name, command)) names.insert(entry.name);
  }
  for (const AbsentCommand& absent : absentCommands()) {
    if (absent.isNamedInRules && isWithinCommand(absent.name, command)) names.insert(absent.name);
  }
  return names.size();
}

std::vector<std::string_view> categoriesOf(const CommandSpec& command) {
  std::vector<std::string_view> names;
  for (const std::string_view name : categoryNames) {
    if ((command.needs.categories.bits & categoryBit(name)) != 0) names.push_back(name);
  }
  return names;
}

std::optional<std::vector<std::string_view>> commandsInCategory(std::string_view category) {
  const std::uint32_t bit = categoryBit(lowerCase(category));
  if (bit == 0) return std::nullopt;
  std::vector<std::string_view> names;
  for (const CommandGroup& group : commandGroups()) {
    for (const CommandSpec& row : group.commands) {
      if ((row.needs.categories.bits & bit) != 0) names.push_back(row.name);
    }
  }
  return names;
}

}  // namespace raft::redis::acl
