// XINFO.
#include <array>

#include "redis/commands/groups.h"
#include "redis/commands/streams.h"

namespace raft::redis {
namespace streams {
namespace {

// The work of describing one group, consumer or pending entry.
constexpr std::uint64_t workPerDescription = 2 * workPerLookup;

// These three write a pair of a map.
void writeText(Reply& reply, std::string_view name, std::string_view text) {
  reply.bulk(name);
  reply.bulk(text);
}

void writeCount(Reply& reply, std::string_view name, std::uint64_t count) {
  reply.bulk(name);
  replyWithCount(reply, count);
}

void writeNumber(Reply& reply, std::string_view name, std::optional<std::int64_t> number) {
  reply.bulk(name);
  number ? reply.integer(*number) : reply.null();
}

// Writes an array, with what `write(Element)` writes for each position.
void writeEach(Reply& reply, const Elements& stream, Positions positions, const auto& write) {
  reply.array(positions.size());
  stream.visit(positions.begin, positions.end, [&](Element element) {
    write(element);
    return !reply.isTruncated();
  });
}

// Writes three pairs.
void writeProgress(Reply& reply, const Progress& progress, const Group& group) {
  writeText(reply, "last-delivered-id", group.lastDeliveredId.text());
  writeNumber(reply, "entries-read",
              group.entriesRead == unknownCount ? std::nullopt : std::optional(group.entriesRead));
  writeNumber(reply, "lag", progress.lagOf(group));
}

// Writes seven pairs. There is no radix tree, so its sizes are a formula of the length.
void writeCounters(Reply& reply, const Elements& stream) {
  const Metadata metadata = metadataOf(stream);
  const std::uint64_t length = lengthOf(stream);
  const std::uint64_t blocks = (length + streamTrimBlock - 1) / streamTrimBlock;
  writeCount(reply, "length", length);
  writeCount(reply, "radix-tree-keys", blocks);
  writeCount(reply, "radix-tree-nodes", blocks + 1);
  writeText(reply, "last-generated-id", metadata.lastId.text());
  writeText(reply, "max-deleted-entry-id", metadata.maxDeletedId.text());
  writeCount(reply, "entries-added", metadata.entriesAdded);
  writeText(reply, "recorded-first-entry-id", Progress(stream).firstId().text());
}

void writeBriefly(Reply& reply, const Elements& stream) {
  const std::uint64_t length = lengthOf(stream);
  reply.map(10);
  writeCounters(reply, stream);
  writeCount(reply, "groups", groupsOf(stream).size());
  reply.bulk("first-entry");
  length > 0 ? replyWithEntry(reply, entryOf(stream.at(0))) : reply.null();
  reply.expectValue(2 * reply.largest().bytes);  // it may be the same entry
  reply.bulk("last-entry");
  length > 0 ? replyWithEntry(reply, entryOf(stream.at(length - 1))) : reply.null();
}

// XINFO STREAM FULL. Each list of entries has at most `count`.
struct FullDescription {
  std::uint64_t work() const {
    const std::uint64_t length = lengthOf(stream);
    std::uint64_t records = stream.size() - length;
    const Positions groups = groupsOf(stream);
    stream.visit(groups.begin, groups.end, [&](Element element) {
      records -= recordsLeftOut(groupFrom(element));
      return true;
    });
    return workPerVisit * std::min(length, count) + workPerDescription * records;
  }

  // At least so many. A pending entry has a record for its group's list and one for its consumer's.
  std::uint64_t recordsLeftOut(const Group& group) const {
    const std::uint64_t pending = pendingOf(stream, group).size();
    const std::uint64_t perList = std::min(pending, count);
    return 2 * pending - perList - std::min(pending, perList * consumersOf(stream, group).size());
  }

  void write() const {
    reply.map(9);
    writeCounters(reply, stream);
    reply.bulk("entries");
    replyWithEntries(reply, stream, entriesIn(stream, {}).first(count));
    reply.bulk("groups");
    const Progress progress(stream);
    writeEach(reply, stream, groupsOf(stream),
              [&](Element element) { writeGroup(groupFrom(element), progress); });
  }

  void writeGroup(const Group& group, const Progress& progress) const {
    reply.map(7);
    writeText(reply, "name", group.name);
    writeProgress(reply, progress, group);
    writePending(group, pendingOf(stream, group), true);
    reply.bulk("consumers");
    writeEach(reply, stream, consumersOf(stream, group), [&](Element element) {
      const Consumer consumer = consumerFrom(element);
      reply.map(5);
      writeText(reply, "name", consumer.name);
      writeNumber(reply, "seen-time", consumer.seenTime);
      writeNumber(reply, "active-time", consumer.activeTime);
      writePending(group, pendingOf(stream, group, consumer), false);
    });
  }

  // Writes two pairs.
  void writePending(const Group& group, Positions all, bool withOwner) const {
    writeCount(reply, "pel-count", all.size());
    reply.bulk("pending");
    writeEach(reply, stream, all.first(count), [&](Element element) {
      const Pending pending = pendingFrom(stream, group, element);
      reply.array(withOwner ? 4 : 3);
      reply.bulk(pending.id.text());
      if (withOwner) reply.bulk(ownerOf(stream, group, pending));
      reply.integer(pending.deliveryTime);
      replyWithCount(reply, pending.deliveryCount);
    });
  }

  Reply& reply;
  const Elements& stream;
  std::uint64_t count = 10;
};

// If it returns null, it has replied with an error.
const Elements* findStreamToDescribe(const ReadCall& call) {
  const Elements* stream = call.findElements(call.args[2], ValueType::Stream);
  if (stream == nullptr || !stream->empty()) return stream;
  call.reply.error(noSuchKey);
  return nullptr;
}

void describeStream(const ReadCall& call) {
  const Elements* stream = findStreamToDescribe(call);
  if (stream == nullptr) return;
  const Args options = call.args.subspan(3);
  if (options.empty()) return writeBriefly(call.reply, *stream);
  const bool hasCount = options.size() == 3 && equalsIgnoreCase(options[1], "count");
  if (!equalsIgnoreCase(options[0], "full") || (options.size() > 1 && !hasCount)) {
    return call.reply.error(subcommandSyntaxText(call.args));
  }
  const std::optional<std::int64_t> count = hasCount ? parseInteger(options[2]) : -1;
  if (!count) return call.reply.error(notAnInteger);
  FullDescription full = {.reply = call.reply, .stream = *stream};
  if (*count >= 0) full.count = *count == 0 ? UINT64_MAX : static_cast<std::uint64_t>(*count);
  // Finding the price visits each group, so a call that is then refused pays for that.
  const std::uint64_t workOfGroups = workPerDescription * groupsOf(*stream).size();
  if (!call.request.allows(workOfGroups, call.reply)) return;
  if (call.request.spend(full.work(), call.reply)) return full.write();
  call.request.work += workOfGroups;
}

void describeGroups(const ReadCall& call) {
  const Elements* stream = findStreamToDescribe(call);
  if (stream == nullptr) return;
  const Positions groups = groupsOf(*stream);
  if (!call.request.spend(workPerDescription * groups.size(), call.reply)) return;
  const Progress progress(*stream);
  writeEach(call.reply, *stream, groups, [&](Element element) {
    const Group group = groupFrom(element);
    call.reply.map(6);
    writeText(call.reply, "name", group.name);
    writeCount(call.reply, "consumers", consumersOf(*stream, group).size());
    writeCount(call.reply, "pending", pendingOf(*stream, group).size());
    writeProgress(call.reply, progress, group);
  });
}

void describeConsumers(const ReadCall& call) {
  const Elements* stream = findStreamToDescribe(call);
  if (stream == nullptr) return;
  const std::optional<Group> found = findGroup(*stream, call.args[3]);
  if (!found) return call.reply.error(noGroupText(call.args[2], call.args[3]));
  const Group& group = *found;
  const Positions consumers = consumersOf(*stream, group);
  if (!call.request.spend(workPerDescription * consumers.size(), call.reply)) return;
  writeEach(call.reply, *stream, consumers, [&](Element element) {
    const Consumer consumer = consumerFrom(element);
    const Millis active = consumer.activeTime;
    call.reply.map(4);
    writeText(call.reply, "name", consumer.name);
    writeCount(call.reply, "pending", pendingOf(*stream, group, consumer).size());
    writeNumber(call.reply, "idle", elapsed(consumer.seenTime, call.now()));
    writeNumber(call.reply, "inactive", active == neverActive ? -1 : elapsed(active, call.now()));
  });
}

std::uint64_t bytesOfStreamInfo(Args args, const Keyspace& keys) {
  return bytesOfElements(keys, args[2], args.size() == 3 ? 2 : UINT64_MAX);
}

std::uint64_t bytesOfGroupsInfo(Args args, const Keyspace& keys) {
  return workPerDescription * groupsOf(streamOrNone(keys, args[2])).size();
}

std::uint64_t bytesOfConsumersInfo(Args args, const Keyspace& keys) {
  const Elements& stream = streamOrNone(keys, args[2]);
  const std::optional<Group> group = findGroup(stream, args[3]);
  return group ? workPerDescription * consumersOf(stream, *group).size() : 0;
}

constexpr auto infoRows = std::to_array<CommandSpec>({
    {.name = "xinfo",
     .arity = -2,
     .needs = {.categories = "slow", .ofHelp = "stream slow"},
     .summary = "Inspects a stream.",
     .since = 2},
    {.name = "xinfo|stream",
     .arity = -3,
     .flags = CommandSpec::ReadOnly,
     .keys = keyAfterSubcommand,
     .needs = {"read stream slow", Access::Read},
     .handler = describeStream,
     .summary = "Tells a stream's length, ids and counters.",
     .syntax = "stream [FULL [COUNT count]]",
     .since = 2,
     .visitedBytes = bytesOfStreamInfo},
    {.name = "xinfo|groups",
     .arity = 3,
     .flags = CommandSpec::ReadOnly,
     .keys = keyAfterSubcommand,
     .needs = {"read stream slow", Access::Read},
     .handler = describeGroups,
     .summary = "Lists a stream's groups.",
     .syntax = "stream",
     .since = 2,
     .visitedBytes = bytesOfGroupsInfo},
    {.name = "xinfo|consumers",
     .arity = 4,
     .flags = CommandSpec::ReadOnly,
     .keys = keyAfterSubcommand,
     .needs = {"read stream slow", Access::Read},
     .handler = describeConsumers,
     .summary = "Lists a group's consumers.",
     .syntax = "stream group",
     .since = 2,
     .visitedBytes = bytesOfConsumersInfo},
});

}  // namespace
}  // namespace streams

std::span<const CommandSpec> streamInfoCommands() { return streams::infoRows; }

}  // namespace raft::redis
