// COMMAND: the table of commands, as clients read it. It leaves out those that are not in force.
#include <array>

#include "redis/acl/rules.h"
#include "redis/commands/glob.h"
#include "redis/commands/groups.h"
#include "redis/commands/streams_read.h"
#include "redis/session.h"

namespace raft::redis {

namespace {

using Rows = std::vector<const CommandSpec*>;

bool isListed(ServerContext& server, const CommandSpec& row) {
  return groupOf(row) == "cluster" ? server.cluster != nullptr : server.offers(row);
}

Rows allRows(ServerContext& server, bool withSubcommands) {
  Rows rows;
  for (const CommandGroup& group : commandGroups()) {
    for (const CommandSpec& row : group.commands) {
      if ((withSubcommands || !row.name.contains('|')) && isListed(server, row))
        rows.push_back(&row);
    }
  }
  return rows;
}

const CommandSpec* offeredRow(ServerContext& server, std::string_view name) {
  const CommandSpec* row = findCommand(name, latestVersion);
  return row != nullptr && isListed(server, *row) ? row : nullptr;
}

// The rows of these names, with null for an unknown one. Without names, all commands.
Rows rowsNamed(ServerContext& server, Args names) {
  if (names.empty()) return allRows(server, false);
  Rows rows;
  for (const std::string_view name : names) rows.push_back(offeredRow(server, name));
  return rows;
}

Rows offeredSubcommands(ServerContext& server, const CommandSpec& container) {
  Rows rows = subcommandsOf(container, latestVersion);
  std::erase_if(rows, [&](const CommandSpec* row) { return !isListed(server, *row); });
  return rows;
}

void writeFlags(const CommandSpec& row, Reply& reply) {
  // In the order of CommandSpec::Flag.
  constexpr std::array names = {"write",   "readonly",    "denyoom",  "fast",  "noscript",
                                "no_auth", "movablekeys", "blocking", "pubsub"};
  std::vector<std::string_view> present;
  for (std::size_t bit = 0; bit < names.size(); ++bit) {
    if ((row.flags & (1 << bit)) != 0) present.emplace_back(names.at(bit));
  }
  reply.set(present.size());
  for (const std::string_view name : present) reply.status(name);
}

void writeInfo(ServerContext& server, const CommandSpec& row, Reply& reply) {
  reply.array(10);
  reply.bulk(row.name);
  reply.integer(row.arity);
  writeFlags(row, reply);
  for (const int index : {row.keys.first, row.keys.last, row.keys.step}) reply.integer(index);
  const std::vector<std::string_view> categories = acl::categoriesOf(row);
  reply.set(categories.size());
  for (const std::string_view name : categories) reply.status(std::string("@").append(name));
  for (int i = 0; i < 2; ++i) reply.set(0);  // no tips or key specifications
  const Rows subcommands = offeredSubcommands(server, row);
  reply.array(subcommands.size());
  for (const CommandSpec* subcommand : subcommands) writeInfo(server, *subcommand, reply);
}

void writeDocs(ServerContext& server, const Rows& rows, Reply& reply) {
  reply.map(rows.size());
  for (const CommandSpec* row : rows) {
    const Rows subcommands = offeredSubcommands(server, *row);
    reply.bulk(row->name);
    reply.map(subcommands.empty() ? 2 : 3);
    for (const std::string_view word : {{"summary"}, row->summary, {"group"}, groupOf(*row)}) {
      reply.bulk(word);
    }
    if (subcommands.empty()) continue;
    reply.bulk("subcommands");
    writeDocs(server, subcommands, reply);
  }
}

// If it returns true, it has replied with an error.
bool rejectTooManyNames(Args args, Reply& reply) {
  if (args.size() <= 2 + maxDescribedCommands) return false;
  reply.error("ERR at most " + std::to_string(maxDescribedCommands) +
              " commands can be described at once");
  return true;
}

void commandInfo(RespSession& session, Args args, Reply& reply) {
  if (rejectTooManyNames(args, reply)) return;
  const Rows rows = rowsNamed(session.server(), args.size() > 2 ? args.subspan(2) : Args());
  reply.array(rows.size());
  for (const CommandSpec* row : rows) {
    row != nullptr ? writeInfo(session.server(), *row, reply) : reply.null();
  }
}

void commandDocs(RespSession& session, Args args, Reply& reply) {
  if (rejectTooManyNames(args, reply)) return;
  Rows rows = rowsNamed(session.server(), args.subspan(2));
  std::erase(rows, nullptr);
  writeDocs(session.server(), rows, reply);
}

void commandCount(RespSession& session, Args, Reply& reply) {
  reply.integer(std::ssize(allRows(session.server(), false)));
}

void commandList(RespSession& session, Args args, Reply& reply) {
  Rows rows = allRows(session.server(), true);
  if (args.size() == 5 && equalsIgnoreCase(args[2], "filterby") &&
      equalsIgnoreCase(args[3], "pattern")) {
    const std::string pattern = lowerCase(args[4]);
    std::erase_if(rows, [&](const CommandSpec* row) { return !globMatches(pattern, row->name); });
  } else if (args.size() != 2) {
    return reply.error(syntaxError);
  }
  reply.array(rows.size());
  for (const CommandSpec* row : rows) reply.bulk(row->name);
}

void commandGetKeys(RespSession& session, Args args, Reply& reply) {
  const Args words = args.subspan(2);
  if (offeredRow(session.server(), words[0]) == nullptr) {
    return reply.error("ERR Invalid command specified");
  }
  const auto row = resolve(words, latestVersion);
  if (!row) return reply.error("ERR Invalid number of arguments specified for command");
  if ((*row)->keys.first == 0 && !(*row)->has(CommandSpec::MovableKeys)) {
    return reply.error("ERR The command has no key arguments");
  }
  const auto keys = keysAmong(words, **row);
  if (!keys) return reply.error("ERR Invalid arguments specified for command");
  reply.array(keys->size());
  for (const std::string_view key : *keys) reply.bulk(key);
}

constexpr auto introspectionRows = std::to_array<CommandSpec>({
    {.name = "command",
     .arity = -1,
     .flags = CommandSpec::Report,
     .needs = {.categories = "slow connection", .ofHelp = "slow connection"},
     .traits = trait::setsUp | trait::inScriptsAtRedis | trait::hasSubcommands,
     .handler = commandInfo,
     .summary = "Describes all commands."},
    {.name = "command|info",
     .arity = -2,
     .flags = CommandSpec::Report,
     .needs = {"slow connection"},
     .traits = trait::setsUp,
     .handler = commandInfo,
     .summary = "Tells commands' arity, flags and keys.",
     .syntax = "[command...]"},
    {.name = "command|docs",
     .arity = -2,
     .flags = CommandSpec::Report,
     .needs = {"slow connection"},
     .traits = trait::setsUp,
     .handler = commandDocs,
     .summary = "Tells what commands do.",
     .syntax = "[command...]"},
    {.name = "command|count",
     .arity = 2,
     .needs = {"slow connection"},
     .handler = commandCount,
     .summary = "Counts the commands."},
    {.name = "command|list",
     .arity = -2,
     .flags = CommandSpec::Report,
     .needs = {"slow connection"},
     .handler = commandList,
     .summary = "Names the commands.",
     .syntax = "[FILTERBY PATTERN pattern]"},
    {.name = "command|getkeys",
     .arity = -3,
     .needs = {"slow connection"},
     .handler = commandGetKeys,
     .summary = "Picks the keys out of a command.",
     .syntax = "call"},
});

}  // namespace

std::span<const CommandSpec> introspectionCommands() { return introspectionRows; }

}  // namespace raft::redis
