#include "redis/commands/command.h"

#include <array>
#include <functional>

namespace raft::redis {

namespace {

bool isContainer(const CommandSpec& command) {
  return std::holds_alternative<std::monostate>(command.handler) || command.name == "command";
}

void help(const StatelessCall& call) {
  const auto& [args, reply, version] = call;
  const std::vector<const CommandSpec*> rows =
      subcommandsOf(*findCommand(args[0], version), version);
  reply.array(1 + 2 * rows.size());
  reply.status(upperCase(args[0]) + " <subcommand> [<arg> ...]. Subcommands are:");
  for (const CommandSpec* row : rows) {
    reply.status(upperCase(row->name.substr(args[0].size() + 1)));
    reply.status("    " + std::string(row->summary));
  }
}

constexpr CommandSpec helpSpec = {.name = "help", .arity = 2, .handler = help};

}  // namespace

std::span<const CommandGroup> commandGroups() {
  static const std::array groups = {CommandGroup{"string", stringCommands()},
                                    CommandGroup{"bitmap", bitmapCommands()},
                                    CommandGroup{"generic", keyCommands()},
                                    CommandGroup{"generic", expiryCommands()},
                                    CommandGroup{"transactions", transactionCommands()},
                                    CommandGroup{scriptingGroup, scriptCommands()},
                                    CommandGroup{"connection", connectionCommands()},
                                    CommandGroup{"connection", clientCommands()},
                                    CommandGroup{"server", serverCommands()},
                                    CommandGroup{"server", introspectionCommands()}};
  return groups;
}

std::string_view groupOf(const CommandSpec& command) {
  constexpr std::less<> isBefore;
  for (const auto& [name, rows] : commandGroups()) {
    if (!isBefore(&command, &rows.front()) && !isBefore(&rows.back(), &command)) return name;
  }
  return {};
}

const CommandSpec* findCommand(std::string_view name, MachineVersion version) {
  static const auto byLength = [] {
    std::array<std::vector<const CommandSpec*>, maxCommandNameBytes + 1> all;
    for (const CommandGroup& group : commandGroups()) {
      for (const CommandSpec& command : group.commands)
        all.at(command.name.size()).push_back(&command);
    }
    return all;
  }();
  if (name.size() > maxCommandNameBytes) return nullptr;
  for (const CommandSpec* command : byLength.at(name.size())) {
    if (equalsIgnoreCase(name, command->name) && command->since <= version) return command;
  }
  return nullptr;
}

std::vector<const CommandSpec*> subcommandsOf(const CommandSpec& container,
                                              MachineVersion version) {
  const std::string prefix = std::string(container.name) + '|';
  std::vector<const CommandSpec*> rows;
  for (const CommandGroup& group : commandGroups()) {
    for (const CommandSpec& command : group.commands) {
      if (command.name.starts_with(prefix) && command.since <= version) rows.push_back(&command);
    }
  }
  return rows;
}

ResolvedCommand resolve(Args args, MachineVersion version) {
  const auto reject = [](RejectionCode code, std::string_view name = {}) {
    return std::unexpected(Rejection{code, name});
  };
  const CommandSpec* command = args[0].contains('|') ? nullptr : findCommand(args[0], version);
  if (command == nullptr) return reject(RejectionCode::UnknownCommand);
  if (isContainer(*command) && args.size() > 1) {
    if (equalsIgnoreCase(args[1], "help")) {
      if (args.size() > 2) return reject(RejectionCode::WrongHelpArity, command->name);
      return &helpSpec;
    }
    command = findCommand(
        std::string(command->name) + '|' + std::string(args[1].substr(0, maxCommandNameBytes)),
        version);
    if (command == nullptr) return reject(RejectionCode::UnknownSubcommand);
  }
  const std::int64_t words = std::ssize(args);
  const bool hasValidArity =
      command->arity < 0 ? words >= -command->arity : words == command->arity;
  if (!hasValidArity || std::holds_alternative<std::monostate>(command->handler)) {
    return reject(RejectionCode::WrongArity, command->name);
  }
  return command;
}

bool isOverMemoryLimit(const Database& data, const Limits& limits, bool mayOverdraw) {
  const std::uint64_t excess = mayOverdraw ? memoryOverdraftFactor * limits.requestBytes : 0;
  return limits.memoryBytes != 0 && data.bytes() > limits.memoryBytes + excess;
}

void replyOutOfMemory(const WriteCall& call) {
  call.request.wasOutOfMemory = true;
  call.reply.error(errorText({RejectionCode::OutOfMemory}));
}

void execute(const CommandSpec& command, const WriteCall& call, bool mayOverdraw) {
  const auto* write = std::get_if<CommandSpec::WriteHandler>(&command.handler);
  if (write == nullptr) {
    return execute(command, ReadCall{call.args, call.reply, call.data, call.request});
  }
  if (command.has(CommandSpec::DenyOom) &&
      isOverMemoryLimit(call.data, call.request.limits, mayOverdraw)) {
    return replyOutOfMemory(call);
  }
  (*write)(call);
}

void execute(const CommandSpec& command, const ReadCall& call) {
  if (const auto* read = std::get_if<CommandSpec::ReadHandler>(&command.handler)) {
    return (*read)(call);
  }
  if (const auto* stateless = std::get_if<CommandSpec::StatelessHandler>(&command.handler)) {
    return (*stateless)({call.args, call.reply, call.request.version});
  }
  call.reply.error("ERR '" + std::string(command.name) + "' cannot run here");
}

}  // namespace raft::redis
