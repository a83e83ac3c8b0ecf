// The parts of the command table. A new data type is a new file with such a function. Each stands
// beside its handlers: scriptCommands() in lua/eval.cpp, pubSubCommands() in pubsub/commands.cpp,
// aclCommands() in acl/commands.cpp, and the others in this folder.
#pragma once
#include <span>

#include "redis/commands/command.h"

namespace raft::redis {

std::span<const CommandSpec> stringCommands();
std::span<const CommandSpec> bitmapCommands();
std::span<const CommandSpec> hyperLogLogCommands();
std::span<const CommandSpec> listCommands();
std::span<const CommandSpec> listPopCommands();
std::span<const CommandSpec> hashCommands();
std::span<const CommandSpec> hashExpiryCommands();
std::span<const CommandSpec> sortCommands();
std::span<const CommandSpec> trackingCommands();
std::span<const CommandSpec> setCommands();
std::span<const CommandSpec> setAlgebraCommands();
std::span<const CommandSpec> sortedSetCommands();
std::span<const CommandSpec> sortedSetRangeCommands();
std::span<const CommandSpec> sortedSetPopCommands();
std::span<const CommandSpec> sortedSetAlgebraCommands();
std::span<const CommandSpec> streamAddCommands();
std::span<const CommandSpec> streamEntryCommands();
std::span<const CommandSpec> streamReadCommands();
std::span<const CommandSpec> streamGroupCommands();
std::span<const CommandSpec> streamPendingCommands();
std::span<const CommandSpec> streamClaimCommands();
std::span<const CommandSpec> streamInfoCommands();
std::span<const CommandSpec> keyCommands();
std::span<const CommandSpec> databaseCommands();
std::span<const CommandSpec> objectCommands();
std::span<const CommandSpec> expiryCommands();
std::span<const CommandSpec> scriptCommands();
std::span<const CommandSpec> pubSubCommands();
std::span<const CommandSpec> transactionCommands();
std::span<const CommandSpec> connectionCommands();
std::span<const CommandSpec> clientCommands();
std::span<const CommandSpec> sentinelCommands();
std::span<const CommandSpec> clusterCommands();
std::span<const CommandSpec> serverCommands();
std::span<const CommandSpec> configCommands();
std::span<const CommandSpec> aclCommands();
std::span<const CommandSpec> introspectionCommands();
std::span<const CommandSpec> slowlogCommands();

// Appends an ACL SETUSER that has passed its row's check, with hashes in place of its passwords.
void appendSetUser(std::string& request, Args args);

}  // namespace raft::redis
