// The commands that count, read and delete a stream's entries by their ids, and XSETID.
#include <array>

#include "redis/commands/groups.h"
#include "redis/commands/streams.h"

namespace raft::redis {
namespace streams {
namespace {

void xlen(const ReadCall& call) {
  const Elements* stream = call.findElements(call.args[1], ValueType::Stream);
  if (stream != nullptr) replyWithCount(call.reply, lengthOf(*stream));
}

struct RangeWords {
  IdRange ids = {};
  std::uint64_t count = UINT64_MAX;
};

Parsed<RangeWords> parseRangeWords(Args args, bool isBackward) {
  const auto ids = isBackward ? parseIdRange(args[3], args[2]) : parseIdRange(args[2], args[3]);
  if (!ids) return std::unexpected(ids.error());
  RangeWords words = {.ids = *ids};
  for (Args rest = args.subspan(4); !rest.empty(); rest = rest.subspan(2)) {
    if (rest.size() < 2 || !equalsIgnoreCase(rest[0], "count")) return std::unexpected(syntaxError);
    const std::optional<std::int64_t> count = parseInteger(rest[1]);
    if (!count) return std::unexpected(notAnInteger);
    words.count = static_cast<std::uint64_t>(std::max<std::int64_t>(*count, 0));
  }
  return words;
}

void readRange(const ReadCall& call, bool isBackward) {
  const Parsed<RangeWords> words = parseRangeWords(call.args, isBackward);
  if (!words) return call.reply.error(words.error());
  const Elements* stream = call.findElements(call.args[1], ValueType::Stream);
  if (stream == nullptr) return;
  if (words->count == 0 && !stream->empty()) return call.reply.nullArray();
  const Positions all = entriesIn(*stream, words->ids);
  const Positions entries = isBackward ? all.last(words->count) : all.first(words->count);
  if (!spendOnVisits(call, entries.size())) return;
  replyWithEntries(call.reply, *stream, entries, isBackward);
}

void xrange(const ReadCall& call) { readRange(call, false); }
void xrevrange(const ReadCall& call) { readRange(call, true); }

template <bool isBackward>
std::uint64_t bytesOfIdRange(Args args, const Keyspace& keys) {
  const Parsed<RangeWords> words = parseRangeWords(args, isBackward);
  if (!words) return 0;
  const Positions entries = entriesIn(streamOrNone(keys, args[1]), words->ids);
  return bytesOfElements(keys, args[1], entries.first(words->count).size());
}

void xdel(const WriteCall& call) {
  const Elements* old = call.findElements(call.args[1], ValueType::Stream);
  if (old == nullptr) return;
  if (old->empty()) return call.reply.integer(0);
  const std::optional<std::vector<Id>> ids = parseIds(call.args.subspan(2));
  if (!ids) return call.reply.error(invalidId);
  std::uint64_t deleted = 0;
  call.keys().edit(call.args[1], ValueType::Stream, [&deleted, &all = *ids](Elements& stream) {
    for (const Id id : all) deleted += deleteEntry(stream, id) ? 1U : 0U;
    return deleted > 0;
  });
  replyWithCount(call.reply, deleted);
  if (deleted > 0) notify(call, EventClass::Stream, "xdel", call.args[1]);
}

struct SetIdWords {
  Id lastId = minId;
  Id maxDeletedId = minId;  // minId: it stays
  std::optional<std::uint64_t> entriesAdded = {};
};

Parsed<SetIdWords> parseSetId(Args args) {
  const std::optional<Id> lastId = parseId(args[2]);
  if (!lastId) return std::unexpected(invalidId);
  SetIdWords words = {.lastId = *lastId};
  for (Args rest = args.subspan(3); !rest.empty(); rest = rest.subspan(2)) {
    if (rest.size() > 1 && equalsIgnoreCase(rest[0], "entriesadded")) {
      const std::optional<std::int64_t> count = parseInteger(rest[1]);
      if (!count) return std::unexpected(notAnInteger);
      if (*count < 0) return std::unexpected("ERR entries_added must be positive");
      words.entriesAdded = static_cast<std::uint64_t>(*count);
    } else if (rest.size() > 1 && equalsIgnoreCase(rest[0], "maxdeletedid")) {
      const std::optional<Id> id = parseId(rest[1]);
      if (!id) return std::unexpected(invalidId);
      if (*id > words.lastId) {
        return std::unexpected(
            "ERR The ID specified in XSETID is smaller than the provided max_deleted_entry_id");
      }
      words.maxDeletedId = *id;
    } else {
      return std::unexpected(syntaxError);
    }
  }
  return words;
}

Parsed<Metadata> metadataAfter(const SetIdWords& words, const Elements& stream) {
  if (stream.empty()) return std::unexpected(noSuchKey);
  Metadata metadata = metadataOf(stream);
  if (words.lastId < metadata.maxDeletedId) {
    return std::unexpected(
        "ERR The ID specified in XSETID is smaller than current max_deleted_entry_id");
  }
  if (entriesIn(stream, idsAfter(words.lastId)).size() > 0) {
    return std::unexpected(
        "ERR The ID specified in XSETID is smaller than the target stream top item");
  }
  if (words.entriesAdded && *words.entriesAdded < lengthOf(stream)) {
    return std::unexpected(
        "ERR The entries_added specified in XSETID is smaller than the target stream length");
  }
  metadata.lastId = words.lastId;
  metadata.entriesAdded = words.entriesAdded.value_or(metadata.entriesAdded);
  if (words.maxDeletedId != minId) metadata.maxDeletedId = words.maxDeletedId;
  return metadata;
}

void xsetid(const WriteCall& call) {
  const Parsed<SetIdWords> words = parseSetId(call.args);
  if (!words) return call.reply.error(words.error());
  const Elements* old = call.findElements(call.args[1], ValueType::Stream);
  if (old == nullptr) return;
  const Parsed<Metadata> metadata = metadataAfter(*words, *old);
  if (!metadata) return call.reply.error(metadata.error());
  editUnwatched(call, call.args[1], [&](Elements& stream) { putMetadata(stream, *metadata); });
  notify(call, EventClass::Stream, "xsetid", call.args[1]);
  call.reply.ok();
}

constexpr auto entryRows = std::to_array<CommandSpec>({
    {.name = "xlen",
     .arity = 2,
     .flags = CommandSpec::ReadOnly | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"read stream fast"},
     .handler = xlen,
     .summary = "Counts a stream's entries.",
     .syntax = "stream",
     .since = 2},
    {.name = "xrange",
     .arity = -4,
     .flags = CommandSpec::ReadOnly,
     .keys = oneKey,
     .needs = {"read stream slow", Access::Read},
     .handler = xrange,
     .summary = "Returns the entries between two IDs.",
     .syntax = "stream edge edge [COUNT count]",
     .since = 2,
     .visitedBytes = bytesOfIdRange<false>},
    {.name = "xrevrange",
     .arity = -4,
     .flags = CommandSpec::ReadOnly,
     .keys = oneKey,
     .needs = {"read stream slow", Access::Read},
     .handler = xrevrange,
     .summary = "Returns the entries between two IDs, the newest first.",
     .syntax = "stream edge edge [COUNT count]",
     .since = 2,
     .visitedBytes = bytesOfIdRange<true>},
    {.name = "xdel",
     .arity = -3,
     .flags = CommandSpec::Write | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"write stream fast", Access::Write},
     .handler = xdel,
     .summary = "Deletes entries of a stream.",
     .syntax = "stream id...",
     .since = 2},
    {.name = "xsetid",
     .arity = -3,
     .flags = CommandSpec::Write | CommandSpec::DenyOom | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"write stream fast", Access::Write},
     .handler = xsetid,
     .summary = "Sets a stream's last ID and its counters.",
     .syntax = "stream id [ENTRIESADDED count] [MAXDELETEDID id]",
     .since = 2},
});

}  // namespace
}  // namespace streams

std::span<const CommandSpec> streamEntryCommands() { return streams::entryRows; }

}  // namespace raft::redis
