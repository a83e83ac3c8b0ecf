// XREAD and XREADGROUP. In the store they do what they do in a transaction: they reply with null if
// they have nothing to give.
#include "redis/commands/streams_read.h"

#include <array>
#include <map>

#include "redis/commands/groups.h"
#include "redis/commands/streams.h"

namespace raft::redis {
namespace streams {
namespace {

// What the command reads from one of its keys.
struct Source {
  std::string_view key = {};
  const Elements* stream = nullptr;
  Id after = minId;
  Group group = {};        // only for XREADGROUP
  bool isHistory = false;  // reads the consumer's pending entries again

  Positions entries() const { return entriesIn(*stream, idsAfter(after)); }
};

Parsed<Id> parseReadId(std::string_view word, bool isGroup, const Elements& stream,
                       MachineVersion version) {
  if (word == "+" && followsRedis74(version)) {
    if (!isGroup) return idBeforeLastEntry(stream);
    return std::unexpected(
        "ERR The + ID is meaningless in the context of XREADGROUP: give an ID, or > for new "
        "entries");
  }
  if (word == "$") {
    if (!isGroup) return metadataOf(stream).lastId;
    return std::unexpected(
        "ERR The $ ID is meaningless in the context of XREADGROUP: you want to read the history of "
        "this consumer by specifying a proper ID, or use the > ID to get new messages. The $ ID "
        "would just return an empty result set.");
  }
  if (word == ">") {
    if (isGroup) return maxId;  // as in Redis, that id means the same
    return std::unexpected(
        "ERR The > ID can be specified only when calling XREADGROUP using the GROUP <group> "
        "<consumer> option.");
  }
  if (const std::optional<Id> id = parseId(word)) return *id;
  return std::unexpected(invalidId);
}

// Returns a source for each key, or the error reply.
std::expected<std::vector<Source>, std::string> findSources(const ReadWords& words,
                                                            const Keyspace& keys,
                                                            MachineVersion version) {
  std::vector<Source> sources;
  for (std::size_t i = 0; i < words.keys.size(); ++i) {
    Source source = {.key = words.keys[i], .stream = &streamOrNone(keys, words.keys[i])};
    if (source.stream->empty() && keys.find(source.key) != nullptr) {
      return std::unexpected(std::string(wrongType));
    }
    if (words.isGroup) {
      const std::optional<Group> group = findGroup(*source.stream, words.group);
      if (!group) {
        return std::unexpected(noKeyOrGroupText(source.key, words.group) +
                               " in XREADGROUP with GROUP option");
      }
      source.group = *group;
    }
    const Parsed<Id> id = parseReadId(words.ids[i], words.isGroup, *source.stream, version);
    if (!id) return std::unexpected(std::string(id.error()));
    source.isHistory = words.isGroup && *id != maxId;
    source.after = words.isGroup && !source.isHistory ? source.group.lastDeliveredId : *id;
    sources.push_back(source);
  }
  return sources;
}

void beginStreams(Reply& reply, std::uint64_t count) {
  if (count == 0) return reply.nullArray();
  reply.protocol() == Protocol::Resp3 ? reply.map(count) : reply.array(count);
}

// The array of its entries must follow.
void beginStream(Reply& reply, std::string_view key) {
  if (reply.protocol() == Protocol::Resp2) reply.array(2);
  reply.bulk(key);
}

void xread(const ReadCall& call) {
  const Parsed<ReadWords> words = parseRead(call.args);
  if (!words) return call.reply.error(words.error());
  for (const std::string_view key : words->keys) call.find(key);  // notes when each expires
  auto sources = findSources(*words, call.keys(), call.request.version);
  if (!sources) return call.reply.error(sources.error());
  std::erase_if(*sources, [](const Source& source) { return source.entries().size() == 0; });
  std::uint64_t visits = 0;
  for (const Source& source : *sources) visits += source.entries().first(words->count).size();
  if (!spendOnVisits(call, visits)) return;
  beginStreams(call.reply, sources->size());
  for (const Source& source : *sources) {
    beginStream(call.reply, source.key);
    replyWithEntries(call.reply, *source.stream, source.entries().first(words->count));
  }
}

std::uint64_t bytesOfRead(Args args, const Keyspace& keys) {
  const Parsed<ReadWords> words = parseRead(args);
  if (!words) return 0;
  std::uint64_t bytes = 0;
  for (const Source& source :
       findSources(*words, keys, latestVersion).value_or(std::vector<Source>())) {
    bytes += bytesOfElements(keys, source.key, source.entries().first(words->count).size());
  }
  return bytes;
}

// What XREADGROUP is about to do. A key may occur more than once.
struct DeliveryPlan {
  std::uint64_t streams = 0;  // in the reply
  std::uint64_t entries = 0;  // at most
  std::uint64_t newConsumers = 0;
  std::uint64_t newPending = 0;
};

DeliveryPlan planDelivery(const ReadWords& words, const std::vector<Source>& sources) {
  DeliveryPlan plan;
  std::map<std::string_view, std::uint64_t> deliveredByKey;
  for (const Source& source : sources) {
    const auto consumer = findConsumer(*source.stream, source.group, words.consumer);
    std::uint64_t& delivered = deliveredByKey[source.key];
    std::uint64_t count = 0;
    if (source.isHistory) {
      const IdRange ids = idsAfter(source.after);
      if (consumer) count = pendingOf(*source.stream, source.group, *consumer, ids).size();
      count = std::min(words.count, count + delivered);
    } else {
      count = std::min(words.count, source.entries().size() - delivered);
      delivered += count;
      plan.newPending += words.isNoAck ? 0 : count;
    }
    plan.streams += source.isHistory || count > 0 ? 1U : 0U;
    plan.entries += count;
    plan.newConsumers += consumer ? 0U : 1U;
  }
  return plan;
}

// Delivers from a copy of one stream, so that the command can still drop all changes.
class Delivery {
 public:
  Delivery(const Source& source, const ReadWords& words, Millis now)
      : words_(words),
        now_(now),
        stream_(*source.stream),
        group_(source.group),
        consumer_(openConsumer(stream_, group_, words.consumer, now)) {}

  void deliverNew(std::string_view key, Reply& reply) {
    const Positions entries =
        entriesIn(stream_, idsAfter(group_.lastDeliveredId)).first(words_.count);
    if (entries.size() == 0) return;
    beginStream(reply, key);
    replyWithEntries(reply, stream_, entries);
    if (reply.isTruncated()) return;
    const Progress progress(stream_);
    for (std::uint64_t position = entries.begin; position < entries.end; ++position) {
      const Id id = entryOf(stream_.at(position)).id;
      progress.advance(group_, id);
      if (!words_.isNoAck) putPending(stream_, group_, {id, consumer_.number, now_});
    }
    if (!words_.isNoAck) consumer_.activeTime = now_;
    putGroup(stream_, group_);
  }

  // An entry that the stream has lost appears without its fields.
  void deliverAgain(std::string_view key, Id after, Reply& reply) {
    const Positions owned =
        pendingOf(stream_, group_, consumer_, idsAfter(after)).first(words_.count);
    beginStream(reply, key);
    reply.array(owned.size());
    for (std::uint64_t at = owned.begin; at < owned.end && !reply.isTruncated(); ++at) {
      const Pending pending = pendingFrom(stream_, group_, stream_.at(at));
      if (const std::optional<Entry> entry = findEntry(stream_, pending.id)) {
        replyWithEntry(reply, *entry);
        putPending(stream_, group_,
                   {pending.id, pending.consumer, now_, pending.deliveryCount + 1});
      } else {
        reply.array(2);
        reply.bulk(pending.id.text());
        reply.nullArray();
      }
    }
  }

  void commit(Elements& stream) {
    stream = std::move(stream_);
    putConsumer(stream, group_, consumer_);
  }

 private:
  const ReadWords& words_;
  Millis now_;
  Elements stream_;
  Group group_;
  Consumer consumer_;
};

void xreadgroup(const WriteCall& call) {
  const Parsed<ReadWords> words = parseRead(call.args);
  if (!words && words.error() == namesTooLong) call.request.notePassed(PassedLimit::GroupNames);
  if (!words) return call.reply.error(words.error());
  const std::uint64_t workPerKey = workPerLookup + words->group.size() + words->consumer.size();
  if (!call.request.spend(workPerKey * words->keys.size(), call.reply)) return;
  const auto sources = findSources(*words, call.keys(), call.request.version);
  if (!sources) return call.reply.error(sources.error());
  const DeliveryPlan plan = planDelivery(*words, *sources);
  if (!checkRoomForDelivery(call, words->consumer, plan.newConsumers, plan.newPending)) return;
  if (!call.request.spend(2 * workPerLookup * plan.entries, call.reply)) return;
  beginStreams(call.reply, plan.streams);
  std::map<std::string_view, Delivery> deliveries;
  for (const Source& source : *sources) {
    Delivery& delivery =
        deliveries.try_emplace(source.key, source, *words, call.keys().now()).first->second;
    source.isHistory ? delivery.deliverAgain(source.key, source.after, call.reply)
                     : delivery.deliverNew(source.key, call.reply);
    if (call.reply.isTruncated()) return noteUnchanged(call);
  }
  for (const Source& source : *sources) {
    const auto delivery = deliveries.extract(source.key);
    if (delivery.empty()) continue;  // the key has occurred already
    notifyIfNewConsumer(call, source.key, source.group, words->consumer);
    editUnwatched(call, source.key, [&](Elements& stream) { delivery.mapped().commit(stream); });
  }
}

constexpr auto readRows = std::to_array<CommandSpec>({
    {.name = "xread",
     .arity = -4,
     .flags = CommandSpec::ReadOnly | CommandSpec::MovableKeys | CommandSpec::Blocking,
     .needs = {"read stream slow blocking", Access::Read},
     .operands = Operands::StreamRead,
     .kind = CommandKind::WaitForEntries,
     .handler = xread,
     .summary = "Returns the entries after an ID, or waits for one.",
     .syntax = "[COUNT count] [BLOCK millis] STREAMS stream... (id|$|+){n}",
     .since = 2,
     .visitedBytes = bytesOfRead},
    {.name = "xreadgroup",
     .arity = -7,
     .flags = CommandSpec::Write | CommandSpec::MovableKeys | CommandSpec::Blocking,
     .needs = {"write stream slow blocking", Access::Read},
     .operands = Operands::StreamRead,
     .kind = CommandKind::WaitForEntries,
     .handler = xreadgroup,
     .summary = "Delivers entries to a consumer of a group, or waits for one.",
     .syntax =
         "GROUP group consumer [COUNT count] [BLOCK millis] [NOACK] STREAMS stream... (>|id){n}",
     .since = 2,
     .showsValue = inEachCall},
});

}  // namespace

std::string lastIdText(const Keyspace& keys, std::string_view key) {
  return metadataOf(streamOrNone(keys, key)).lastId.text();
}

}  // namespace streams

std::span<const CommandSpec> streamReadCommands() { return streams::readRows; }

}  // namespace raft::redis
