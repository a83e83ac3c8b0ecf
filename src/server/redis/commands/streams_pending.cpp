// XACK and XPENDING.
#include <array>

#include "redis/commands/groups.h"
#include "redis/commands/streams.h"

namespace raft::redis {
namespace streams {
namespace {

void xack(const WriteCall& call) {
  const Elements* old = call.findElements(call.args[1], ValueType::Stream);
  if (old == nullptr) return;
  const std::optional<Group> group = findGroup(*old, call.args[2]);
  if (!group) return call.reply.integer(0);
  const std::optional<std::vector<Id>> ids = parseIds(call.args.subspan(3));
  if (!ids) return call.reply.error(invalidId);
  std::uint64_t count = 0;
  editUnwatched(call, call.args[1], [&count, &from = *group, &all = *ids](Elements& stream) {
    for (const Id id : all) count += removePending(stream, from, id) ? 1U : 0U;
  });
  replyWithCount(call.reply, count);
}

void summarizePending(const ReadCall& call, const Elements& stream, const Group& group) {
  Reply& reply = call.reply;
  const Positions all = pendingOf(stream, group);
  const Positions consumers = all.size() > 0 ? consumersOf(stream, group) : Positions();
  if (!call.request.spend(workPerLookup * consumers.size(), reply)) return;
  reply.array(4);
  replyWithCount(reply, all.size());
  if (all.size() == 0) {
    reply.null();
    reply.null();
    return reply.nullArray();
  }
  for (const std::uint64_t position : {all.begin, all.end - 1}) {
    reply.bulk(pendingFrom(stream, group, stream.at(position)).id.text());
  }
  std::vector<std::pair<std::string_view, std::uint64_t>> owners;
  stream.visit(consumers.begin, consumers.end, [&](Element element) {
    const Consumer consumer = consumerFrom(element);
    const std::uint64_t count = pendingOf(stream, group, consumer).size();
    if (count > 0) owners.emplace_back(consumer.name, count);
    return true;
  });
  reply.array(owners.size());
  for (const auto& [name, count] : owners) {
    reply.array(2);
    reply.bulk(name);
    reply.bulk(std::to_string(count));
  }
}

// The words of XPENDING after the group.
struct PendingQuery {
  Millis minIdle = 0;
  IdRange ids = {};
  std::uint64_t count = 0;
  std::optional<std::string_view> consumer = {};
};

Parsed<PendingQuery> parsePendingQuery(Args words) {
  if (words.size() < 3 || words.size() > 6) return std::unexpected(syntaxError);
  PendingQuery query;
  if (equalsIgnoreCase(words[0], "idle")) {
    const std::optional<std::int64_t> minIdle = parseInteger(words[1]);
    if (!minIdle) return std::unexpected(notAnInteger);
    if (words.size() < 5) return std::unexpected(syntaxError);
    query.minIdle = *minIdle;
    words = words.subspan(2);
  }
  const std::optional<std::int64_t> count = parseInteger(words[2]);
  if (!count) return std::unexpected(notAnInteger);
  query.count = static_cast<std::uint64_t>(std::max<std::int64_t>(*count, 0));
  const Parsed<IdRange> ids = parseIdRange(words[0], words[1]);
  if (!ids) return std::unexpected(ids.error());
  query.ids = *ids;
  if (words.size() > 3) query.consumer = words[3];
  return query;
}

// The pending entries that the query may have to look at.
Positions candidatesOf(const PendingQuery& query, const Elements& stream, const Group& group) {
  Positions all;
  if (!query.consumer) {
    all = pendingOf(stream, group, query.ids);
  } else if (const auto consumer = findConsumer(stream, group, *query.consumer)) {
    all = pendingOf(stream, group, *consumer, query.ids);
  }
  return query.minIdle > 0 && query.count > 0 ? all : all.first(query.count);
}

void listPending(const ReadCall& call, const PendingQuery& query, const Elements& stream,
                 const Group& group) {
  const Positions candidates = candidatesOf(query, stream, group);
  if (candidates.size() == 0) return call.reply.array(0);
  // The search may end early, so it is charged as it goes.
  const std::uint64_t workPerCandidate = query.consumer ? workPerLookup : workPerVisit;
  if (!call.request.allows(workPerCandidate * candidates.size(), call.reply)) return;
  if (!call.request.spend(workPerLookup * candidates.first(query.count).size(), call.reply)) return;
  const Millis now = call.now();
  std::vector<Pending> matches;
  stream.visit(candidates.begin, candidates.end, [&](Element element) {
    call.request.work += workPerCandidate;
    const Pending pending = pendingFrom(stream, group, element);
    if (elapsed(pending.deliveryTime, now) >= query.minIdle) matches.push_back(pending);
    return matches.size() < query.count;
  });
  call.reply.array(matches.size());
  for (const Pending& pending : matches) {
    call.reply.array(4);
    call.reply.bulk(pending.id.text());
    call.reply.bulk(ownerOf(stream, group, pending));
    call.reply.integer(elapsed(pending.deliveryTime, now));
    replyWithCount(call.reply, pending.deliveryCount);
  }
}

void xpending(const ReadCall& call) {
  const bool isSummary = call.args.size() == 3;
  const auto query = isSummary ? PendingQuery() : parsePendingQuery(call.args.subspan(3));
  if (!query) return call.reply.error(query.error());
  const std::optional<FoundGroup> found = findKeyAndGroup(call);
  if (!found) return;
  isSummary ? summarizePending(call, found->stream, found->group)
            : listPending(call, *query, found->stream, found->group);
}

std::uint64_t bytesOfPending(Args args, const Keyspace& keys) {
  const Elements& stream = streamOrNone(keys, args[1]);
  const std::optional<Group> group = findGroup(stream, args[2]);
  if (!group) return 0;
  const Parsed<PendingQuery> query = parsePendingQuery(args.subspan(3));
  return workPerLookup *
         (query ? candidatesOf(*query, stream, *group) : consumersOf(stream, *group)).size();
}

constexpr auto pendingRows = std::to_array<CommandSpec>({
    {.name = "xack",
     .arity = -4,
     .flags = CommandSpec::Write | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"write stream fast", Access::Write},
     .handler = xack,
     .summary = "Acknowledges entries, so that they are no longer pending.",
     .syntax = "stream group id...",
     .since = 2},
    {.name = "xpending",
     .arity = -3,
     .flags = CommandSpec::ReadOnly,
     .keys = oneKey,
     .needs = {"read stream slow", Access::Read},
     .handler = xpending,
     .summary = "Lists or summarizes a group's pending entries.",
     .syntax = "stream group [[IDLE idle] edge edge count [consumer]]",
     .since = 2,
     .visitedBytes = bytesOfPending},
});

}  // namespace
}  // namespace streams

std::span<const CommandSpec> streamPendingCommands() { return streams::pendingRows; }

}  // namespace raft::redis
