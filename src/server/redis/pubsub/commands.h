// What a session needs to know of the commands for publish/subscribe.
#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "redis/commands/command.h"
#include "redis/pubsub/broker.h"

namespace raft::redis::pubsub {

// Whether it is SUBSCRIBE, PSUBSCRIBE or SSUBSCRIBE.
bool subscribes(const CommandSpec& command);
// Whether it is one of those, or PUBSUB. The session runs these after a read index.
bool needsReadIndex(const CommandSpec& command);
// Whether the subscriptions of these commands fit its limits. Other commands count for nothing.
bool hasRoomFor(const Subscriber& subscriber, std::span<const std::vector<std::string>> commands);
// Whether it is PUBLISH or SPUBLISH.
bool publishes(const CommandSpec& command);
// Whether it may publish. Its client gets such a message after the reply.
bool mayPublish(const CommandSpec& command);

// For some commands in a request, the session writes the reply: only it knows the member's
// subscriptions. Returns the words that completeCommand() needs for that, and none for the others.
std::vector<std::string> wordsToKeep(const CommandSpec& command, Args args);
// `stored` is the store's reply. Call it in the turn in which the store has given it.
void completeCommand(RespSession& session, const CommandSpec& command,
                     const std::vector<std::string>& kept, std::string_view stored, Reply& reply);

// Answers a valid PING of a client that is Subscriber::isRestricted().
void pingWhileSubscribed(Args args, Reply& reply);

}  // namespace raft::redis::pubsub
