// PUBLISH runs in the store, so that all members see one order. The others run in the session.
#include "redis/pubsub/commands.h"

#include <array>
#include <ranges>

#include "raft/fields.h"
#include "redis/commands/collections.h"
#include "redis/commands/glob.h"
#include "redis/commands/groups.h"
#include "redis/pubsub/sentinel_channels.h"
#include "redis/session.h"

namespace raft::redis::pubsub {
namespace {

// Only a script gets the store's number, since a session counts for itself. Before version 7 the
// store knows no subscriber, and libraries take 0 for "nobody listens".
std::uint64_t countReceivers(const WriteCall& call, Kind kind, std::string_view channel) {
  RequestState& request = call.request;
  if (!call.isInScript || !countsSubscribers(request.version)) {
    return request.version.value >= 3 ? 1 : 0;
  }
  const SubscriberCounts& counts = call.data.subscribers;
  if (kind == Kind::ShardChannel) return counts.ofName(shardChannelLetter, channel);
  const std::uint64_t budget = request.work < maxWork ? maxStepsPerMatch : acl::maxCheapMatchSteps;
  std::uint64_t steps = budget;
  const std::uint64_t byPatterns = counts.byPatterns(channel, steps);
  request.work += (budget - steps) * acl::workPerMatchStep;
  return counts.ofName(channelLetter, channel) + byPatterns;
}

template <Kind kind>
void publish(const WriteCall& call) {
  const std::string_view channel = call.args[1];
  const std::string_view message = call.args[2];
  if (!call.request.spend(workPerLookup + channel.size() + message.size(), call.reply)) return;
  if (kind == Kind::Channel && call.request.version.value >= 3 && isSentinelChannel(channel)) {
    call.request.noteUnsupported("publish on a channel of Sentinel");
    return call.reply.error("ERR " + std::string(sentinelChannelIsReserved));
  }
  call.request.heldMessageBytes += frameOverheadBytes + channel.size() + message.size();
  if (const Observer* observer = call.request.observer) {
    (kind == Kind::Channel ? observer->onPublish : observer->onShardPublish)(channel, message);
  }
  replyWithCount(call.reply, countReceivers(call, kind, channel));
}

// `verb` is "subscribe" or "unsubscribe". Sharded channels are counted apart.
void confirm(Kind kind, const char* verb, std::optional<std::string_view> name,
             const Subscriber& subscriber, Reply& reply) {
  constexpr std::array letters = {"", "p", "s"};
  static_assert(std::size(letters) == enumeratorCount<Kind>);
  const std::size_t sharded = subscriber.names(Kind::ShardChannel).size();
  reply.push(3);
  reply.bulk(std::string(letters.at(std::to_underlying(kind))) + verb);
  name ? reply.bulk(*name) : reply.null();
  replyWithCount(reply, kind == Kind::ShardChannel ? sharded : subscriber.count() - sharded);
}

template <Kind kind>
void subscribe(RespSession& session, Args args, Reply& reply) {
  Subscriber& subscriber = session.subscriber;
  Subscriber::Wanted wanted;
  for (const std::string_view name : args.subspan(1)) wanted.emplace_back(kind, name);
  if (const auto error = subscriber.checkRoom(wanted)) return reply.error(*error);
  for (const std::string_view name : args.subspan(1)) {
    subscriber.subscribe(kind, name);
    confirm(kind, "subscribe", name, subscriber, reply);
  }
  reportClient(session);
  session.server().census.holdUntilReported(session.client.id);
}

template <Kind kind>
void unsubscribe(RespSession& session, Args args, Reply& reply) {
  Subscriber& subscriber = session.subscriber;
  const Subscriber::Names& own = subscriber.names(kind);
  const std::size_t before = own.size();
  const auto leave = [&](std::string_view name) {
    subscriber.unsubscribe(kind, name);
    confirm(kind, "unsubscribe", name, subscriber, reply);
  };
  for (const std::string_view name : args.subspan(1)) leave(name);
  if (args.size() == 1) {
    if (own.empty()) confirm(kind, "unsubscribe", std::nullopt, subscriber, reply);
    while (!own.empty()) leave(std::string(*own.begin()));
  }
  reportClient(session);
  // A member without a quorum reports nothing, and closes only those that have subscriptions.
  if (own.size() != before) session.server().census.holdUntilReported(session.client.id);
}

std::optional<bool> maySee(const RespSession& session, std::string_view name,
                           std::uint64_t& steps) {
  return session.user() ? acl::maySeeChannel(session.user()->rules, name, steps) : true;
}

template <Kind kind>
void listChannels(RespSession& session, Args args, Reply& reply) {
  if (args.size() > 3) {
    return reply.error("ERR unknown subcommand or wrong number of arguments for '" +
                       std::string(args[1]) + "'. Try PUBSUB HELP.");
  }
  std::vector<std::string_view> names;
  std::uint64_t bytes = 0;
  std::uint64_t steps = globStepBudget;
  for (const std::string_view name : session.server().census.names(kind)) {
    std::optional<bool> isMatch = args.size() == 2 || (name.empty() && args[2].empty());
    if (args.size() == 3 && !name.empty()) isMatch = globMatchesInSteps(args[2], name, steps);
    if (isMatch == true) isMatch = maySee(session, name, steps);
    if (!isMatch) return refuseAtLimit(session, PassedLimit::Pattern, reply);
    if (!*isMatch) continue;
    names.emplace_back(name);
    bytes += name.size();
  }
  if (bytes > session.server().limits.replyBytes) {
    return refuseAtLimit(session, PassedLimit::Reply, reply);
  }
  reply.array(names.size());
  for (const std::string_view name : names) reply.bulk(name);
}

// Counts a channel's subscribers at all members.
std::uint64_t subscribersOf(const ServerContext& server, Kind kind, std::string_view name) {
  const Broker::Topics& own = server.broker.channels(kind);
  const auto found = own.find(name);
  return (found == own.end() ? 0 : found->second.size()) + server.census.subscribersOf(kind, name);
}

template <Kind kind>
void countSubscribers(RespSession& session, Args args, Reply& reply) {
  std::vector<std::uint64_t> counts;
  std::uint64_t steps = globStepBudget;
  for (const std::string_view name : args.subspan(2)) {
    const std::optional<bool> isVisible = maySee(session, name, steps);
    if (!isVisible) return refuseAtLimit(session, PassedLimit::Pattern, reply);
    counts.push_back(*isVisible ? subscribersOf(session.server(), kind, name) : 0);
  }
  reply.array(2 * counts.size());
  for (const auto& [name, count] : std::views::zip(args.subspan(2), counts)) {
    reply.bulk(name);
    replyWithCount(reply, count);
  }
}

void countPatterns(RespSession& session, Args, Reply& reply) {
  replyWithCount(reply, session.server().census.names(Kind::Pattern).size());
}

std::optional<Rejection> checkChannel(const RespSession&, Args args) {
  if (!isSentinelChannel(args[1])) return std::nullopt;
  return Rejection{.code = RejectionCode::SentinelRule,
                   .reason = std::string(sentinelChannelIsReserved)};
}

std::optional<Kind> subscriptionOf(CommandKind command) {
  switch (command) {
    case CommandKind::Subscribe: return Kind::Channel;
    case CommandKind::PatternSubscribe: return Kind::Pattern;
    case CommandKind::ShardSubscribe: return Kind::ShardChannel;
    default: return std::nullopt;
  }
}

constexpr int subscriptionFlags = CommandSpec::PubSub | CommandSpec::NoScript;

constexpr auto rows = std::to_array<CommandSpec>({
    {.name = "publish",
     .arity = 3,
     .flags = CommandSpec::PubSub | CommandSpec::Fast,
     .needs = {"pubsub fast"},
     .operands = Operands::OneChannel,
     .kind = CommandKind::Publish,
     .check = checkChannel,
     .handler = publish<Kind::Channel>,
     .summary = "Sends a message to a channel's subscribers at all members.",
     .syntax = "channel value",
     .since = 2},
    {.name = "subscribe",
     .arity = -2,
     .flags = subscriptionFlags,
     .needs = {"pubsub slow"},
     .operands = Operands::Channels,
     .traits = trait::whileSubscribed | trait::setsUp | trait::atSentinelPort | trait::forGuests,
     .kind = CommandKind::Subscribe,
     .handler = subscribe<Kind::Channel>,
     .summary = "Subscribes to channels.",
     .syntax = "channel...",
     .since = 2},
    {.name = "psubscribe",
     .arity = -2,
     .flags = subscriptionFlags,
     .needs = {"pubsub slow"},
     .operands = Operands::ChannelPatterns,
     .traits = trait::whileSubscribed | trait::setsUp | trait::atSentinelPort | trait::forGuests,
     .kind = CommandKind::PatternSubscribe,
     .handler = subscribe<Kind::Pattern>,
     .summary = "Subscribes to the channels that match patterns.",
     .syntax = "pattern...",
     .since = 2},
    {.name = "unsubscribe",
     .arity = -1,
     .flags = subscriptionFlags,
     .needs = {"pubsub slow"},
     .traits = trait::whileSubscribed | trait::setsUp | trait::atSentinelPort | trait::forGuests,
     .handler = unsubscribe<Kind::Channel>,
     .summary = "Unsubscribes from some channels, or from all.",
     .syntax = "[channel...]",
     .since = 2},
    {.name = "punsubscribe",
     .arity = -1,
     .flags = subscriptionFlags,
     .needs = {"pubsub slow"},
     .traits = trait::whileSubscribed | trait::setsUp | trait::atSentinelPort | trait::forGuests,
     .handler = unsubscribe<Kind::Pattern>,
     .summary = "Unsubscribes from some patterns, or from all.",
     .syntax = "[pattern...]",
     .since = 2},
    {.name = "pubsub",
     .arity = -2,
     .needs = {"slow"},
     .traits = trait::inScriptsAtRedis,
     .summary = "Inspects the subscriptions.",
     .since = 2},
    {.name = "pubsub|channels",
     .arity = -2,
     .flags = subscriptionFlags | CommandSpec::Report,
     .needs = {"pubsub slow"},
     .kind = CommandKind::SubscriberCount,
     .handler = listChannels<Kind::Channel>,
     .summary = "Lists the channels that have subscribers.",
     .syntax = "[pattern]",
     .since = 2},
    {.name = "pubsub|numsub",
     .arity = -2,
     .flags = subscriptionFlags | CommandSpec::Report,
     .needs = {"pubsub slow"},
     .kind = CommandKind::SubscriberCount,
     .handler = countSubscribers<Kind::Channel>,
     .summary = "Counts the subscribers of channels.",
     .syntax = "[channel...]",
     .since = 2},
    {.name = "pubsub|numpat",
     .arity = 2,
     .flags = subscriptionFlags,
     .needs = {"pubsub slow"},
     .kind = CommandKind::SubscriberCount,
     .handler = countPatterns,
     .summary = "Counts the patterns that have subscribers.",
     .since = 2},
    {.name = "spublish",
     .arity = 3,
     .flags = CommandSpec::PubSub | CommandSpec::Fast,
     .needs = {"pubsub fast"},
     .operands = Operands::OneChannel,
     .kind = CommandKind::ShardPublish,
     .handler = publish<Kind::ShardChannel>,
     .summary = "Sends a message to a sharded channel's subscribers at all members.",
     .syntax = "channel value",
     .since = 3},
    {.name = "ssubscribe",
     .arity = -2,
     .flags = subscriptionFlags,
     .needs = {"pubsub slow"},
     .operands = Operands::Channels,
     .traits = trait::whileSubscribed | trait::setsUp,
     .kind = CommandKind::ShardSubscribe,
     .handler = subscribe<Kind::ShardChannel>,
     .summary = "Subscribes to sharded channels.",
     .syntax = "channel...",
     .since = 3},
    {.name = "sunsubscribe",
     .arity = -1,
     .flags = subscriptionFlags,
     .needs = {"pubsub slow"},
     .traits = trait::whileSubscribed | trait::setsUp,
     .handler = unsubscribe<Kind::ShardChannel>,
     .summary = "Unsubscribes from some sharded channels, or from all.",
     .syntax = "[channel...]",
     .since = 3},
    {.name = "pubsub|shardchannels",
     .arity = -2,
     .flags = subscriptionFlags | CommandSpec::Report,
     .needs = {"pubsub slow"},
     .kind = CommandKind::SubscriberCount,
     .handler = listChannels<Kind::ShardChannel>,
     .summary = "Lists the sharded channels that have subscribers.",
     .syntax = "[pattern]",
     .since = 3},
    {.name = "pubsub|shardnumsub",
     .arity = -2,
     .flags = subscriptionFlags | CommandSpec::Report,
     .needs = {"pubsub slow"},
     .kind = CommandKind::SubscriberCount,
     .handler = countSubscribers<Kind::ShardChannel>,
     .summary = "Counts the subscribers of sharded channels.",
     .syntax = "[channel...]",
     .since = 3},
});

}  // namespace

bool subscribes(const CommandSpec& command) { return subscriptionOf(command.kind).has_value(); }

bool needsReadIndex(const CommandSpec& command) {
  return subscribes(command) || command.is(CommandKind::SubscriberCount);
}

bool hasRoomFor(const Subscriber& subscriber, std::span<const std::vector<std::string>> commands) {
  Subscriber::Wanted wanted;
  for (const std::span<const std::string> words : commands) {
    if (words.empty()) continue;
    if (const std::optional<Kind> kind =
            subscriptionOf(findCommand(words[0], latestVersion)->kind)) {
      for (const std::string& name : words.subspan(1)) wanted.emplace_back(*kind, name);
    }
  }
  return !subscriber.checkRoom(wanted);
}

bool publishes(const CommandSpec& command) {
  return command.is(CommandKind::Publish) || command.is(CommandKind::ShardPublish);
}

bool mayPublish(const CommandSpec& command) {
  return publishes(command) || command.is(CommandKind::Exec) || command.runsScript();
}

std::vector<std::string> wordsToKeep(const CommandSpec& command, Args args) {
  if (publishes(command)) return {std::string(args[0]), std::string(args[1])};
  // In a transaction, a PING may follow a SUBSCRIBE.
  if (needsReadIndex(command) || command.is(CommandKind::Ping)) return {args.begin(), args.end()};
  return {};
}

void completeCommand(RespSession& session, const CommandSpec& command,
                     const std::vector<std::string>& kept, std::string_view stored, Reply& reply) {
  if (isErrorReply(stored)) return reply.raw(stored);
  const ServerContext& server = session.server();
  if (command.is(CommandKind::Publish)) {
    return replyWithCount(reply, server.broker.receiversOf(kept[1]) +
                                     server.census.subscribersOf(Kind::Channel, kept[1]) +
                                     server.census.subscribersByPatterns(kept[1]));
  }
  if (command.is(CommandKind::ShardPublish)) {
    return replyWithCount(reply, subscribersOf(server, Kind::ShardChannel, kept[1]));
  }
  const std::vector<std::string_view> args(kept.begin(), kept.end());
  if (const auto* handler = std::get_if<CommandSpec::SessionHandler>(&command.handler)) {
    return (*handler)(session, args, reply);
  }
  session.subscriber.isRestricted() ? pingWhileSubscribed(args, reply) : reply.raw(stored);
}

void pingWhileSubscribed(Args args, Reply& reply) {
  reply.array(2);
  reply.bulk("pong");
  reply.bulk(args.size() == 2 ? args[1] : "");
}

}  // namespace raft::redis::pubsub

namespace raft::redis {

std::span<const CommandSpec> pubSubCommands() { return pubsub::rows; }

}  // namespace raft::redis
