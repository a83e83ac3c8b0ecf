#include "redis/commands/command.h"

#include <array>

namespace raft::redis {

namespace {

constexpr std::size_t longestName = 32;
constexpr std::size_t mostQuoted = 128;  // of a client's words in an error

// As C would print it.
std::string quotable(std::string_view word, std::size_t most = mostQuoted) {
  return std::string(word.substr(0, std::min(most, word.find('\0'))));
}

std::string unknownCommand(Args args) {
  std::string rest;
  for (const std::string_view word : args.subspan(1)) {
    if (rest.size() >= mostQuoted) break;
    rest += "'" + quotable(word, mostQuoted - rest.size()) + "' ";
  }
  return "ERR unknown command '" + quotable(args[0]) + "', with args beginning with: " + rest;
}

bool isContainer(const Command& command) {
  return std::holds_alternative<std::monostate>(command.handler) || command.name == "command";
}

void help(Args args, Reply& reply) {
  const std::vector<const Command*> rows = subcommandsOf(*findCommand(args[0]));
  reply.array(1 + 2 * rows.size());
  reply.status(upperCase(args[0]) + " <subcommand> [<arg> ...]. Subcommands are:");
  for (const Command* row : rows) {
    reply.status(upperCase(row->name.substr(args[0].size() + 1)));
    reply.status("    " + std::string(row->summary));
  }
}

constexpr Command helpRow = {.name = "help", .arity = 2, .handler = help};

}  // namespace

std::span<const Group> commandGroups() {
  static const std::array groups = {
      Group{"string", stringCommands()},       Group{"generic", keyCommands()},
      Group{"generic", expiryCommands()},      Group{"transactions", transactionCommands()},
      Group{"scripting", scriptCommands()},    Group{"connection", connectionCommands()},
      Group{"connection", clientCommands()},   Group{"server", serverCommands()},
      Group{"server", introspectionCommands()}};
  return groups;
}

const Command* findCommand(std::string_view name) {
  static const auto byLength = [] {
    std::array<std::vector<const Command*>, longestName + 1> all;
    for (const Group& group : commandGroups()) {
      for (const Command& command : group.commands) all.at(command.name.size()).push_back(&command);
    }
    return all;
  }();
  if (name.size() > longestName) return nullptr;
  for (const Command* command : byLength.at(name.size())) {
    if (equalsIgnoreCase(name, command->name)) return command;
  }
  return nullptr;
}

std::vector<const Command*> subcommandsOf(const Command& container) {
  const std::string prefix = std::string(container.name) + '|';
  std::vector<const Command*> rows;
  for (const Group& group : commandGroups()) {
    for (const Command& command : group.commands) {
      if (command.name.starts_with(prefix)) rows.push_back(&command);
    }
  }
  return rows;
}

std::expected<const Command*, std::string> resolve(Args args) {
  const Command* command = args[0].contains('|') ? nullptr : findCommand(args[0]);
  if (command == nullptr) return std::unexpected(unknownCommand(args));
  if (isContainer(*command) && args.size() > 1) {
    const std::string prefix = std::string(command->name) + '|';
    if (equalsIgnoreCase(args[1], "help") && args.size() > 2)
      return std::unexpected(wrongArity(prefix + "help"));
    if (equalsIgnoreCase(args[1], "help")) return &helpRow;
    command = findCommand(prefix + std::string(args[1].substr(0, longestName)));
    if (command == nullptr) {
      return std::unexpected("ERR unknown subcommand '" + quotable(args[1]) + "'. Try " +
                             upperCase(args[0]) + " HELP.");
    }
  }
  const std::int64_t words = std::ssize(args);
  const bool fits = command->arity < 0 ? words >= -command->arity : words == command->arity;
  if (!fits || std::holds_alternative<std::monostate>(command->handler)) {
    return std::unexpected(wrongArity(command->name));
  }
  return command;
}

std::string wrongArity(std::string_view name) {
  return "ERR wrong number of arguments for '" + std::string(name) + "' command";
}

bool isFull(const Database& data, const Limits& limits, bool mayGrow) {
  // Enough for all that a transaction brings, but not for copies without end.
  const std::uint64_t excess = mayGrow ? 4 * limits.requestBytes : 0;
  return limits.memoryBytes != 0 && data.bytes() > limits.memoryBytes + excess;
}

void execute(const Command& command, const Call& call, bool mayGrow) {
  const auto* write = std::get_if<Command::Write>(&command.handler);
  if (write == nullptr) return execute(command, Query{call.args, call.reply, call.data, call.run});
  if (command.has(Command::DenyOom) && isFull(call.data, call.run.limits, mayGrow)) {
    return call.reply.error(outOfMemory);
  }
  (*write)(call);
}

void execute(const Command& command, const Query& query) {
  if (const auto* read = std::get_if<Command::Read>(&command.handler)) return (*read)(query);
  if (const auto* answer = std::get_if<Command::Answer>(&command.handler)) {
    return (*answer)(query.args, query.reply);
  }
  query.reply.error("ERR '" + std::string(command.name) + "' cannot run here");
}

}  // namespace raft::redis
