// COMMAND: the table of commands, as clients read it.
#include <array>

#include "redis/commands/glob.h"
#include "redis/session.h"

namespace raft::redis {

namespace {

using Rows = std::vector<const Command*>;

Rows allRows(bool withSubcommands) {
  Rows rows;
  for (const Group& group : commandGroups()) {
    for (const Command& row : group.commands) {
      if (withSubcommands || !row.name.contains('|')) rows.push_back(&row);
    }
  }
  return rows;
}

// The rows of these names, with null for an unknown one. Without names, all commands.
Rows rowsNamed(Args names) {
  if (names.empty()) return allRows(false);
  Rows rows;
  for (const std::string_view name : names) rows.push_back(findCommand(name));
  return rows;
}

std::string_view groupOf(const Command& row) {
  for (const Group& group : commandGroups()) {
    if (std::ranges::count(group.commands, row.name, &Command::name) != 0) return group.name;
  }
  return {};
}

void describeFlags(const Command& row, Reply& reply) {
  constexpr std::array names = {"write",    "readonly", "denyoom",    "fast",
                                "noscript", "no_auth",  "movablekeys"};  // as Command::Flag
  std::vector<std::string_view> present;
  for (std::size_t bit = 0; bit < names.size(); ++bit) {
    if ((row.flags & (1 << bit)) != 0) present.emplace_back(names.at(bit));
  }
  reply.set(present.size());
  for (const std::string_view name : present) reply.status(name);
}

void describe(const Command& row, Reply& reply) {
  reply.array(10);
  reply.bulk(row.name);
  reply.integer(row.arity);
  describeFlags(row, reply);
  for (const int place : {row.firstKey, row.lastKey, row.keyStep}) reply.integer(place);
  for (int i = 0; i < 3; ++i) reply.set(0);  // no ACL categories, tips or key specifications
  const Rows subcommands = subcommandsOf(row);
  reply.array(subcommands.size());
  for (const Command* subcommand : subcommands) describe(*subcommand, reply);
}

void document(const Rows& rows, Reply& reply) {
  reply.map(rows.size());
  for (const Command* row : rows) {
    const Rows subcommands = subcommandsOf(*row);
    reply.bulk(row->name);
    reply.map(subcommands.empty() ? 2 : 3);
    for (const std::string_view word : {{"summary"}, row->summary, {"group"}, groupOf(*row)}) {
      reply.bulk(word);
    }
    if (subcommands.empty()) continue;
    reply.bulk("subcommands");
    document(subcommands, reply);
  }
}

// Each name makes a long reply.
bool refusesNames(Args args, Reply& reply) {
  if (args.size() > 1002) reply.error("ERR at most 1000 commands can be described at once");
  return args.size() > 1002;
}

void commandInfo(RespSession&, Args args, Reply& reply) {
  if (refusesNames(args, reply)) return;
  const Rows rows = rowsNamed(args.size() > 2 ? args.subspan(2) : Args());
  reply.array(rows.size());
  for (const Command* row : rows) row != nullptr ? describe(*row, reply) : reply.null();
}

void commandDocs(RespSession&, Args args, Reply& reply) {
  if (refusesNames(args, reply)) return;
  Rows rows = rowsNamed(args.subspan(2));
  std::erase(rows, nullptr);
  document(rows, reply);
}

void commandCount(RespSession&, Args, Reply& reply) { reply.integer(std::ssize(allRows(false))); }

void commandList(RespSession&, Args args, Reply& reply) {
  Rows rows = allRows(true);
  if (args.size() == 5 && equalsIgnoreCase(args[2], "filterby") &&
      equalsIgnoreCase(args[3], "pattern")) {
    const std::string pattern = lowerCase(args[4]);
    std::erase_if(rows, [&](const Command* row) { return !matches(pattern, row->name); });
  } else if (args.size() != 2) {
    return reply.error(syntaxError);
  }
  reply.array(rows.size());
  for (const Command* row : rows) reply.bulk(row->name);
}

void commandGetKeys(RespSession&, Args args, Reply& reply) {
  const Args words = args.subspan(2);
  if (findCommand(words[0]) == nullptr) return reply.error("ERR Invalid command specified");
  const auto row = resolve(words);
  if (!row) return reply.error("ERR Invalid number of arguments specified for command");
  std::int64_t first = (*row)->firstKey;
  std::int64_t last = (*row)->lastKey < 0 ? std::ssize(words) + (*row)->lastKey : (*row)->lastKey;
  if ((*row)->has(Command::MovableKeys)) {
    const std::int64_t count = parseInteger(words[2]).value_or(-1);
    if (count < 0 || count > std::ssize(words) - 3) {
      return reply.error("ERR Invalid arguments specified for command");
    }
    first = 3;
    last = 2 + count;
  }
  if (first == 0) return reply.error("ERR The command has no key arguments");
  const std::int64_t step = std::max((*row)->keyStep, 1);
  reply.array((last - first + step) / step);
  for (std::int64_t place = first; place <= last; place += step) reply.bulk(words[place]);
}

}  // namespace

std::span<const Command> introspectionCommands() {
  static constexpr std::array<Command, 6> rows = {{
      {"command", -1, 0, 0, 0, 0, commandInfo, "Describes all commands."},
      {"command|info", -2, 0, 0, 0, 0, commandInfo, "Tells commands' arity, flags and keys."},
      {"command|docs", -2, 0, 0, 0, 0, commandDocs, "Tells what commands do."},
      {"command|count", 2, 0, 0, 0, 0, commandCount, "Counts the commands."},
      {"command|list", -2, 0, 0, 0, 0, commandList, "Names the commands."},
      {"command|getkeys", -3, 0, 0, 0, 0, commandGetKeys, "Picks the keys out of a command."},
  }};
  return rows;
}

}  // namespace raft::redis
