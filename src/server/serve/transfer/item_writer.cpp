#include "serve/transfer/item_writer.h"

#include <algorithm>
#include <array>
#include <utility>

#include "redis/commands/doubles.h"
#include "redis/keyspace/hash_fields.h"
#include "redis/keyspace/hashed.h"
#include "redis/keyspace/sorted_set.h"
#include "serve/transfer/elements.h"
#include "serve/transfer/limits.h"

namespace raft::serve::transfer {
namespace {

namespace streams = redis::streams;

// The ids that are pending although the stream has lost their entries, in their order.
std::vector<streams::Id> deletedPendingIds(const redis::Elements& stream) {
  std::vector<streams::Id> ids;
  forEachGroup(stream, [&](const streams::Group& group) {
    forEachAt(stream, streams::pendingOf(stream, group), [&](redis::Element element) {
      const streams::Id id = streams::pendingFrom(stream, group, element).id;
      if (!streams::findEntry(stream, id)) ids.push_back(id);
    });
  });
  std::ranges::sort(ids);
  ids.erase(std::ranges::unique(ids).begin(), ids.end());
  return ids;
}

}  // namespace

// The size of the whole value spares most a visit. A stream's commands have two names or many
// words, so they can be several times as large as its elements.
bool ItemWriter::isNearLimit(const redis::Item& item) const {
  const std::uint64_t limit = std::min(options_.limits.commandBytes, options_.limits.wordBytes);
  const std::uint64_t factor = item.type() == redis::ValueType::Stream ? framingPerWordBytes : 1;
  if ((factor * item.bytes()) + commandOverheadBytes <= limit) return false;
  const std::uint64_t part = item.value().size() + (factor * largestElementOf(item));
  return item.key().size() + part + commandOverheadBytes > limit;
}

void ItemWriter::write(const redis::Item& item) {
  const std::string key(item.key());
  key_ = needsShortName(item) ? options_.scratchKey : key;
  switch (item.type()) {
    case redis::ValueType::String: writeString(item.value()); break;
    case redis::ValueType::Stream: writeStream(item.elements()); break;
    case redis::ValueType::Hash: writeHash(item.elements()); break;
    default: writeCollection(item.type(), item.elements());
  }
  if (key_ != key) send_({"RENAME", key_, key});
  if (item.deadline() != redis::never) send_({"PEXPIREAT", key, std::to_string(item.deadline())});
}

// The user may lack the right to a scratch key, so only a value that needs one gets one. A string
// goes in pieces, for which half of a command is plenty.
bool ItemWriter::needsShortName(const redis::Item& item) const {
  if (item.key().size() <= options_.scratchKey.size() || !isNearLimit(item)) return false;
  if (item.type() == redis::ValueType::String) {
    return item.key().size() > options_.limits.commandBytes / 2;
  }
  bool isTooLarge = false;
  ItemWriter trial(options_,
                   [&](const Words& each) { isTooLarge |= !options_.limits.admit(each); });
  trial.options_.scratchKey = item.key();
  trial.write(item);
  return isTooLarge;
}

std::uint64_t ItemWriter::roomInCommand() const {
  const std::uint64_t limit = options_.limits.commandBytes;
  const std::uint64_t room = limit - std::min(limit, key_.size() + commandOverheadBytes);
  return std::min<std::uint64_t>(room, bytesPerCommand);
}

void ItemWriter::add(const char* verb, std::initializer_list<std::string_view> words) {
  std::uint64_t bytes = 0;
  for (const std::string_view word : words) bytes += word.size() + framingPerWordBytes;
  if (added_.size() >= wordsPerCommand || addedBytes_ + bytes > roomInCommand()) sendAdded();
  if (added_.empty()) added_ = {verb, key_};
  for (const std::string_view word : words) added_.emplace_back(word);
  addedBytes_ += bytes;
}

void ItemWriter::sendAdded() {
  if (!added_.empty()) send_(std::exchange(added_, {}));
  addedBytes_ = 0;
}

// SETBIT and APPEND make strings that no SET can carry.
void ItemWriter::writeString(std::string_view value) {
  if (const Words whole = {"SET", key_, std::string(value)}; options_.limits.admit(whole)) {
    return send_(whole);
  }
  const std::uint64_t piece = roomInCommand();
  for (std::uint64_t at = 0; at < value.size(); at += piece) {
    send_({at == 0 ? "SET" : "APPEND", key_, std::string(value.substr(at, piece))});
  }
}

void ItemWriter::writeHash(const redis::Elements& hash) {
  redis::fields::visit(hash, [&](const redis::Element& element) {
    add("HSET", {redis::hashed::nameOf(element), element.value});
    return true;
  });
  sendAdded();
  redis::fields::visitDeadlines(hash, [&](std::string_view name, redis::Millis deadline) {
    send_({"HPEXPIREAT", key_, std::to_string(deadline), "FIELDS", "1", std::string(name)});
  });
}

void ItemWriter::writeCollection(redis::ValueType type, const redis::Elements& elements) {
  using enum redis::ValueType;
  const std::uint64_t size =
      type == SortedSet ? redis::sorted_set::sizeOf(elements) : elements.size();
  forEachAt(elements, {0, size}, [&](redis::Element element) {
    if (type == List) return add("RPUSH", {element.value});
    const std::string_view name = redis::hashed::nameOf(element);
    if (type == Set) return add("SADD", {name});
    std::array<char, 40> digits = {};
    add("ZADD", {redis::formatNumber(redis::sorted_set::scoreIn(element), digits), name});
  });
  sendAdded();
}

// XCLAIM makes an entry pending only if it exists. So a placeholder stands in for each deleted one
// until the groups are written. Those before the first entry are trimmed: XDEL would raise the
// highest deleted id, which XSETID cannot set back to 0-0.
void ItemWriter::writeStream(const redis::Elements& stream) {
  const std::uint64_t length = streams::lengthOf(stream);
  const std::vector<streams::Id> deleted = deletedPendingIds(stream);
  if (length == 0 && deleted.empty()) send_({"XADD", key_, "MAXLEN", "0", "0-1", "", ""});
  writeEntries(stream, deleted);
  forEachGroup(stream, [&](const streams::Group& group) { writeGroup(stream, group); });
  for (const streams::Id id : deleted) {
    if (length > 0 && id > streams::entryOf(stream.at(0)).id) add("XDEL", {id.text()});
  }
  sendAdded();
  if (!deleted.empty()) send_({"XTRIM", key_, "MAXLEN", std::to_string(length)});
  writeCounters(stream);
}

void ItemWriter::writeEntries(const redis::Elements& stream,
                              const std::vector<streams::Id>& deleted) {
  auto next = deleted.begin();
  const auto addPlaceholdersUpTo = [&](streams::Id id) {
    for (; next != deleted.end() && *next <= id; ++next)
      send_({"XADD", key_, next->text(), "", ""});
  };
  forEachAt(stream, {0, streams::lengthOf(stream)}, [&](redis::Element element) {
    streams::Entry entry = streams::entryOf(element);
    addPlaceholdersUpTo(entry.id);
    Words command = {"XADD", key_, entry.id.text()};
    while (const auto word = streams::takeField(entry.fields)) command.emplace_back(*word);
    send_(command);
  });
  addPlaceholdersUpTo(streams::maxId);
}

void ItemWriter::writeGroup(const redis::Elements& stream, const streams::Group& group) {
  const std::string name(group.name);
  send_({"XGROUP", "CREATE", key_, name, group.lastDeliveredId.text()});
  forEachAt(stream, streams::consumersOf(stream, group), [&](redis::Element element) {
    send_(
        {"XGROUP", "CREATECONSUMER", key_, name, std::string(streams::consumerFrom(element).name)});
  });
  forEachAt(stream, streams::pendingOf(stream, group), [&](redis::Element element) {
    const streams::Pending pending = streams::pendingFrom(stream, group, element);
    send_({"XCLAIM", key_, name, std::string(streams::ownerOf(stream, group, pending)), "0",
           pending.id.text(), "TIME", std::to_string(pending.deliveryTime), "RETRYCOUNT",
           counterText(pending.deliveryCount), "FORCE", "JUSTID"});
  });
}

// The groups come last, since later versions of Redis let none read more entries than were added.
void ItemWriter::writeCounters(const redis::Elements& stream) {
  const streams::Metadata metadata = streams::metadataOf(stream);
  if (!options_.hasStreamCounters) return send_({"XSETID", key_, metadata.lastId.text()});
  send_({"XSETID", key_, metadata.lastId.text(), "ENTRIESADDED", counterText(metadata.entriesAdded),
         "MAXDELETEDID", metadata.maxDeletedId.text()});
  forEachGroup(stream, [&](const streams::Group& group) {
    if (group.entriesRead < 0) return;
    send_({"XGROUP", "SETID", key_, std::string(group.name), group.lastDeliveredId.text(),
           "ENTRIESREAD", std::to_string(group.entriesRead)});
  });
}

}  // namespace raft::serve::transfer
