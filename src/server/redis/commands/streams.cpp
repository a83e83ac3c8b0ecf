#include "redis/commands/streams.h"

#include <charconv>

namespace raft::redis::streams {
namespace {

// Unlike other numbers, those of an id may begin with spaces, a plus and zeros.
std::optional<std::uint64_t> parseHalfOfId(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(" \t\n\v\f\r"), text.size()));
  if (text.starts_with('+')) text.remove_prefix(1);
  std::uint64_t value = 0;
  const auto [end, error] = std::from_chars(text.begin(), text.end(), value);
  if (error != std::errc() || end != text.end()) return std::nullopt;
  return value;
}

Parsed<Id> parseBound(std::string_view word, bool isFirst) {
  const std::uint64_t defaultSequence = isFirst ? 0 : UINT64_MAX;
  const bool isExcluded = word.starts_with('(');
  const std::optional<Id> id =
      isExcluded ? parseId(word.substr(1), defaultSequence) : parseIdOrEnd(word, defaultSequence);
  if (!id) return std::unexpected(invalidId);
  if (!isExcluded) return *id;
  if (const std::optional<Id> inner = isFirst ? id->next() : id->previous()) return *inner;
  return std::unexpected(isFirst ? "ERR invalid start ID for the interval"
                                 : "ERR invalid end ID for the interval");
}

std::string inQuotes(std::string_view word) {
  return '\'' + std::string(word.substr(0, maxQuotedBytes)) + '\'';
}

}  // namespace

std::optional<Id> parseId(std::string_view word, std::uint64_t defaultSequence) {
  if (word.size() > maxStreamIdBytes) return std::nullopt;
  const std::size_t dash = word.find('-');
  const std::optional<std::uint64_t> millis = parseHalfOfId(word.substr(0, dash));
  const std::optional<std::uint64_t> sequence =
      dash == std::string_view::npos ? defaultSequence : parseHalfOfId(word.substr(dash + 1));
  if (!millis || !sequence) return std::nullopt;
  return Id{*millis, *sequence};
}

std::optional<Id> parseIdOrEnd(std::string_view word, std::uint64_t defaultSequence) {
  if (word == "-") return minId;
  if (word == "+") return maxId;
  return parseId(word, defaultSequence);
}

Parsed<IdRange> parseIdRange(std::string_view first, std::string_view last) {
  const Parsed<Id> from = parseBound(first, true);
  if (!from) return std::unexpected(from.error());
  const Parsed<Id> to = parseBound(last, false);
  if (!to) return std::unexpected(to.error());
  return IdRange{*from, *to};
}

std::optional<std::vector<Id>> parseIds(Args words) {
  std::vector<Id> ids;
  for (const std::string_view word : words) {
    const std::optional<Id> id = parseId(word);
    if (!id) return std::nullopt;
    ids.push_back(*id);
  }
  return ids;
}

std::string noKeyOrGroupText(std::string_view key, std::string_view group) {
  return "NOGROUP No such key " + inQuotes(key) + " or consumer group " + inQuotes(group);
}

std::string noGroupText(std::string_view key, std::string_view group) {
  return "NOGROUP No such consumer group " + inQuotes(group) + " for key name " + inQuotes(key);
}

std::string subcommandSyntaxText(Args args) {
  return "ERR unknown subcommand or wrong number of arguments for " + inQuotes(args[1]) + ". Try " +
         upperCase(args[0]) + " HELP.";
}

const Elements& streamOrNone(const Keyspace& keys, std::string_view key) {
  static const Elements none;
  const Item* item = keys.find(key);
  return item != nullptr && item->type() == ValueType::Stream ? item->elements() : none;
}

std::optional<FoundGroup> findKeyAndGroup(const ReadCall& call) {
  const Elements* stream = call.findElements(call.args[1], ValueType::Stream);
  if (stream == nullptr) return std::nullopt;
  if (const auto group = findGroup(*stream, call.args[2])) return FoundGroup{*stream, *group};
  call.reply.error(noKeyOrGroupText(call.args[1], call.args[2]));
  return std::nullopt;
}

bool checkRoomForDelivery(const WriteCall& call, std::string_view consumer,
                          std::uint64_t newConsumers, std::uint64_t newPending) {
  constexpr std::uint64_t recordBytes = 92;  // per pending entry; a consumer takes fewer
  const std::uint64_t nameBytes = 2 * consumer.size() * newConsumers;
  if (newConsumers > 0 && consumer.size() > maxShortConsumerBytes &&
      (isOverMemoryLimit(call.data, call.request) || !fitsInMemory(call, nameBytes))) {
    refuseAtMemoryLimit(call);
    return false;
  }
  return checkRoomForWorker(call, nameBytes + (recordBytes * (newConsumers + newPending)));
}

void notifyIfNewConsumer(const WriteCall& call, std::string_view key, const Group& group,
                         std::string_view consumer) {
  if (!areEventsOn(call) || findConsumer(streamOrNone(call.keys(), key), group, consumer)) return;
  notify(call, EventClass::Stream, "xgroup-createconsumer", key);
}

void replyWithEntry(Reply& reply, Entry entry) {
  reply.expectValue(entry.fields.size());
  // Only the reply's limit bounds this walk, so an entry that cannot fit is skipped.
  if (!reply.hasRoom(entry.fields.size() / 2)) return;
  reply.array(2);
  reply.bulk(entry.id.text());
  std::uint64_t words = 0;
  for (std::string_view rest = entry.fields; takeField(rest);) ++words;
  reply.expectValue(entry.fields.size() + (8 * words));  // with each word's header
  reply.array(words);
  while (const std::optional<std::string_view> word = takeField(entry.fields)) reply.bulk(*word);
}

void replyWithEntries(Reply& reply, const Elements& stream, Positions entries, bool isBackward) {
  reply.array(entries.size());
  const Elements::Visitor write = [&](Element element) {
    replyWithEntry(reply, entryOf(element));
    return !reply.isTruncated();
  };
  isBackward ? stream.visitBackward(entries.begin, entries.end, write)
             : stream.visit(entries.begin, entries.end, write);
}

}  // namespace raft::redis::streams
