// XADD and XTRIM.
#include <array>

#include "redis/commands/groups.h"
#include "redis/commands/streams.h"

namespace raft::redis {
namespace streams {
namespace {

// The options of both commands.
struct AddOptions {
  std::optional<std::uint64_t> maxLength = {};
  std::optional<Id> lowestId = {};
  bool isApproximate = false;
  std::optional<std::uint64_t> limit = {};  // 0: none
  bool mayCreate = true;
  Args rest = {};  // from the first word on that is no option

  bool trims() const { return maxLength || lowestId; }
};

Parsed<std::uint64_t> parseNonNegative(std::string_view word, std::string_view errorIfNegative) {
  const std::optional<std::int64_t> number = parseInteger(word);
  if (!number) return std::unexpected(notAnInteger);
  if (*number < 0) return std::unexpected(errorIfNegative);
  return static_cast<std::uint64_t>(*number);
}

// Takes MAXLEN or MINID, with its threshold, from the rest.
Parsed<void> takeThreshold(AddOptions& options) {
  if (options.trims()) {
    return std::unexpected(
        "ERR syntax error, MAXLEN and MINID options at the same time are not compatible");
  }
  const Args words = options.rest;
  const bool hasOperator = words.size() > 2 && (words[1] == "~" || words[1] == "=");
  const std::string_view threshold = words[hasOperator ? 2 : 1];
  options.isApproximate = hasOperator && words[1] == "~";
  options.rest = words.subspan(hasOperator ? 3 : 2);
  if (equalsIgnoreCase(words[0], "minid")) {
    options.lowestId = parseId(threshold);
    if (!options.lowestId) return std::unexpected(invalidId);
    return {};
  }
  const auto length = parseNonNegative(threshold, "ERR The MAXLEN argument must be >= 0.");
  if (!length) return std::unexpected(length.error());
  options.maxLength = *length;
  return {};
}

Parsed<AddOptions> parseAddOptions(Args args, bool isAdd) {
  AddOptions options = {.rest = args.subspan(2)};
  while (!options.rest.empty()) {
    const std::string_view name = options.rest[0];
    const bool hasValue = options.rest.size() > 1;
    if (hasValue && (equalsIgnoreCase(name, "maxlen") || equalsIgnoreCase(name, "minid"))) {
      if (const auto taken = takeThreshold(options); !taken) return std::unexpected(taken.error());
    } else if (hasValue && equalsIgnoreCase(name, "limit")) {
      const auto limit = parseNonNegative(options.rest[1], "ERR The LIMIT argument must be >= 0.");
      if (!limit) return std::unexpected(limit.error());
      options.limit = *limit;
      options.rest = options.rest.subspan(2);
    } else if (isAdd && equalsIgnoreCase(name, "nomkstream")) {
      options.mayCreate = false;
      options.rest = options.rest.subspan(1);
    } else {
      break;
    }
  }
  return options;
}

// Returns the error for options that do not fit together, or an empty string.
std::string_view conflictIn(const AddOptions& options, bool isAdd) {
  if (options.limit.value_or(0) > 0 && !options.trims()) {
    return "ERR syntax error, LIMIT cannot be used without specifying a trimming strategy";
  }
  if (!isAdd && !options.trims()) {
    return "ERR syntax error, XTRIM must be called with a trimming strategy";
  }
  if (options.limit && !options.isApproximate) {
    return "ERR syntax error, LIMIT cannot be used without the special ~ option";
  }
  return {};
}

// The number of entries to remove, once the stream has the `added` one. With `~`, Redis removes
// whole nodes of its tree. Our trees differ between members, so blocks take their place: it
// stops where the number of entries that the stream has ever lost is a multiple of their size.
std::uint64_t countToTrim(const Elements& stream, const AddOptions& options,
                          std::optional<Id> added) {
  if (!options.trims()) return 0;
  const std::uint64_t length = lengthOf(stream) + (added ? 1 : 0);
  std::uint64_t count = length - std::min(length, options.maxLength.value_or(length));
  if (options.lowestId) {
    const bool isAddedTooLow = added && *added < *options.lowestId;
    count = isAddedTooLow ? length : entriesIn(stream, {.first = *options.lowestId}).begin;
  }
  if (!options.isApproximate) return count;
  const std::uint64_t limit = options.limit.value_or(defaultStreamTrimLimit);
  if (limit > 0) count = std::min(count, limit);
  if (count == length) return count;
  const std::uint64_t gone = metadataOf(stream).entriesAdded - lengthOf(stream);
  return count - std::min(count, (gone + count) % streamTrimBlock);
}

// The id that XADD asks for. It leaves a part that is `*` to the store.
struct WantedId {
  Id id = minId;
  bool hasMillis = true;
  bool hasSequence = true;
};

std::optional<WantedId> parseWantedId(std::string_view word) {
  if (word == "*") return WantedId{.hasMillis = false, .hasSequence = false};
  const bool hasSequence = !word.ends_with("-*");
  const std::optional<Id> id =
      hasSequence ? parseId(word) : parseId(std::string(word.substr(0, word.size() - 1)) + '0');
  if (!id) return std::nullopt;
  return WantedId{.id = *id, .hasSequence = hasSequence};
}

Parsed<Id> chooseId(WantedId wanted, Id last, Millis now) {
  const std::optional<Id> next = last.next();
  if (!next) {
    return std::unexpected(
        "ERR The stream has exhausted the last possible ID, unable to add more items");
  }
  if (!wanted.hasMillis) return std::max(*next, Id{static_cast<std::uint64_t>(now), 0});
  if (!wanted.hasSequence && wanted.id.millis == next->millis) return *next;
  if (wanted.id > last) return wanted.id;
  return std::unexpected(
      "ERR The ID specified in XADD is equal or smaller than the target stream top item");
}

void addEntry(const WriteCall& call, const AddOptions& options, WantedId wanted) {
  const Elements* old = call.findElements(call.args[1], ValueType::Stream);
  if (old == nullptr) return;
  if (old->empty() && !options.mayCreate) return call.reply.null();
  const Parsed<Id> id = chooseId(wanted, metadataOf(*old).lastId, call.keys().now());
  if (!id) return call.reply.error(id.error());
  const std::string fields = packFields(options.rest.subspan(1));
  if (fields.size() > maxStreamEntryBytes) {
    return call.reply.error("ERR Elements are too large to be stored");
  }
  const std::uint64_t trimmed = countToTrim(*old, options, *id);
  if (!spendOnVisits(call.asRead(), trimmed)) return;
  call.keys().edit(call.args[1], ValueType::Stream, [&](Elements& stream) {
    appendEntry(stream, {*id, fields});
    stream.erase(0, trimmed);
    return true;
  });
  call.reply.bulk(id->text());
  notify(call, EventClass::Stream, "xadd", call.args[1]);
  if (trimmed > 0) notify(call, EventClass::Stream, "xtrim", call.args[1]);
}

void xadd(const WriteCall& call) {
  const Parsed<AddOptions> options = parseAddOptions(call.args, true);
  if (!options) return call.reply.error(options.error());
  const Args rest = options->rest;
  const std::optional<WantedId> wanted = parseWantedId(rest.empty() ? "*" : rest[0]);
  if (!wanted) return call.reply.error(invalidId);
  if (const auto error = conflictIn(*options, true); !error.empty()) return call.reply.error(error);
  if (rest.size() < 3 || rest.size() % 2 == 0) return call.reply.error(wrongArityText("xadd"));
  if (wanted->hasSequence && wanted->id == minId) {
    return call.reply.error("ERR The ID specified in XADD must be greater than 0-0");
  }
  addEntry(call, *options, *wanted);
}

void xtrim(const WriteCall& call) {
  const Parsed<AddOptions> options = parseAddOptions(call.args, false);
  if (!options) return call.reply.error(options.error());
  const std::string_view error = options->rest.empty() ? conflictIn(*options, false) : syntaxError;
  if (!error.empty()) return call.reply.error(error);
  const Elements* old = call.findElements(call.args[1], ValueType::Stream);
  if (old == nullptr) return;
  const std::uint64_t trimmed = countToTrim(*old, *options, std::nullopt);
  if (!spendOnVisits(call.asRead(), trimmed)) return;
  call.keys().edit(call.args[1], ValueType::Stream, [&](Elements& stream) {
    stream.erase(0, trimmed);
    return trimmed > 0;
  });
  replyWithCount(call.reply, trimmed);
  if (trimmed > 0) notify(call, EventClass::Stream, "xtrim", call.args[1]);
}

constexpr auto addRows = std::to_array<CommandSpec>({
    {.name = "xadd",
     .arity = -5,
     .flags = CommandSpec::Write | CommandSpec::DenyOom | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"write stream fast", Access::Write},
     .handler = xadd,
     .summary = "Appends an entry to a stream.",
     .syntax = "stream [NOMKSTREAM] [MAXLEN [=|~] count [LIMIT count]|MINID [=|~] id] newid (field "
               "value)...",
     .since = 2},
    {.name = "xtrim",
     .arity = -4,
     .flags = CommandSpec::Write,
     .keys = oneKey,
     .needs = {"write stream slow", Access::Write},
     .handler = xtrim,
     .summary = "Removes a stream's oldest entries.",
     .syntax = "stream (MAXLEN [=|~] count|MINID [=|~] id) [LIMIT count]",
     .since = 2},
});

}  // namespace
}  // namespace streams

std::span<const CommandSpec> streamAddCommands() { return streams::addRows; }

}  // namespace raft::redis
