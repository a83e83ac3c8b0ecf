#include "serve/transfer/item_writer.h"

#include <algorithm>
#include <array>
#include <format>
#include <optional>
#include <utility>

#include "redis/commands/doubles.h"
#include "redis/keyspace/hash_fields.h"
#include "redis/keyspace/hashed.h"
#include "redis/keyspace/sorted_set.h"
#include "serve/transfer/failure.h"
#include "serve/transfer/limits.h"
#include "serve/transfer/progress.h"

namespace raft::serve::transfer {
namespace {

namespace streams = redis::streams;

void forEachAt(const redis::Elements& elements, streams::Positions positions, const auto& visit) {
  elements.visit(positions.begin, positions.end, [&](redis::Element element) {
    visit(element);
    return true;
  });
}

void forEachGroup(const redis::Elements& stream, const auto& visit) {
  forEachAt(stream, streams::groupsOf(stream),
            [&](redis::Element element) { visit(streams::groupFrom(element)); });
}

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

void ItemWriter::write(redis::DatabaseIndex database, const redis::Item& item, redis::Millis now) {
  select(database);
  key_ = item.key();
  switch (item.type()) {
    case redis::ValueType::String: send({"SET", key_, std::string(item.value())}); break;
    case redis::ValueType::Stream: writeStream(item.elements()); break;
    case redis::ValueType::Hash: writeHash(item.elements(), now); break;
    default: writeCollection(item.type(), item.elements());
  }
  if (item.deadline() != redis::never) send({"PEXPIREAT", key_, std::to_string(item.deadline())});
}

bool ItemWriter::putBack(const redis::parking::Undo& undo) {
  select(undo.database);
  flush();
  const Words command(undo.words.begin(), undo.words.end());
  remote_.send(command);
  const RespReply reply = remote_.receive();
  if (reply.errorCode() == "WRONGTYPE") return false;
  check({command[0], command[1]}, reply);
  return true;
}

std::uint64_t ItemWriter::countKeys(redis::DatabaseIndex database) {
  select(database);
  flush();
  return static_cast<std::uint64_t>(integerIn(remote_.call({"DBSIZE"})));
}

void ItemWriter::flush() {
  for (const Sent& command : std::exchange(sent_, {})) check(command, remote_.receive());
  sentBytes_ = 0;
}

void ItemWriter::check(const Sent& command, const RespReply& reply) const {
  if (!reply.isError()) return;
  throw Failure(std::format("{} refuses {} for the {}: \"{}\".{}", remote_.address(), command.verb,
                            describeKey(database_, command.key), reply.text,
                            command.verb == "HPEXPIREAT" ? " TTLs of fields need Redis 7.4." : ""));
}

// Not in the pipeline: after a refusal, the next keys would reach the wrong database.
void ItemWriter::select(redis::DatabaseIndex database) {
  if (database == database_) return;
  flush();
  remote_.send({"SELECT", std::to_string(database)});
  if (const RespReply reply = remote_.receive(); reply.isError()) {
    throw Failure(std::format("{} refuses database {}, which the export needs: \"{}\".",
                              remote_.address(), database, reply.text));
  }
  database_ = database;
}

void ItemWriter::send(const Words& command) {
  remote_.send(command);
  sent_.push_back({command[0], key_.substr(0, maxShownKeyBytes + 1)});
  for (const std::string& word : command) sentBytes_ += word.size();
  if (sent_.size() >= commandsPerPipeline || sentBytes_ >= bytesPerPipeline) flush();
}

void ItemWriter::add(const char* verb, std::initializer_list<std::string_view> words) {
  if (added_.empty()) added_ = {verb, key_};
  for (const std::string_view word : words) addedBytes_ += added_.emplace_back(word).size();
  if (added_.size() >= wordsPerCommand || addedBytes_ >= bytesPerCommand) sendAdded();
}

void ItemWriter::sendAdded() {
  if (!added_.empty()) send(std::exchange(added_, {}));
  addedBytes_ = 0;
}

void ItemWriter::writeHash(redis::Elements hash, redis::Millis now) {
  redis::fields::removeEarliest(hash, redis::fields::countExpired(hash, now));
  forEachAt(hash, {0, redis::fields::count(hash)}, [&](redis::Element element) {
    add("HSET", {redis::hashed::nameOf(element), element.value});
  });
  sendAdded();
  redis::fields::visitDeadlines(hash, [&](std::string_view name, redis::Millis deadline) {
    send({"HPEXPIREAT", key_, std::to_string(deadline), "FIELDS", "1", std::string(name)});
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
    add("ZADD", {redis::formatNumber(redis::sorted_set::scoreIn(element.value), digits), name});
  });
  sendAdded();
}

// XCLAIM makes an entry pending only if it exists. So a placeholder stands in for each deleted one
// until the groups are written. Those before the first entry are trimmed: XDEL would raise the
// highest deleted id, which XSETID cannot set back to 0-0.
void ItemWriter::writeStream(const redis::Elements& stream) {
  const std::uint64_t length = streams::lengthOf(stream);
  const std::vector<streams::Id> deleted = deletedPendingIds(stream);
  if (length == 0 && deleted.empty()) send({"XADD", key_, "MAXLEN", "0", "0-1", "", ""});
  writeEntries(stream, deleted);
  forEachGroup(stream, [&](const streams::Group& group) { writeGroup(stream, group); });
  for (const streams::Id id : deleted) {
    if (length > 0 && id > streams::entryOf(stream.at(0)).id) add("XDEL", {id.text()});
  }
  sendAdded();
  if (!deleted.empty()) send({"XTRIM", key_, "MAXLEN", std::to_string(length)});
  writeCounters(stream);
}

void ItemWriter::writeEntries(const redis::Elements& stream,
                              const std::vector<streams::Id>& deleted) {
  auto next = deleted.begin();
  const auto addPlaceholdersUpTo = [&](streams::Id id) {
    for (; next != deleted.end() && *next <= id; ++next) send({"XADD", key_, next->text(), "", ""});
  };
  forEachAt(stream, {0, streams::lengthOf(stream)}, [&](redis::Element element) {
    streams::Entry entry = streams::entryOf(element);
    addPlaceholdersUpTo(entry.id);
    Words command = {"XADD", key_, entry.id.text()};
    while (const auto word = streams::takeField(entry.fields)) command.emplace_back(*word);
    send(command);
  });
  addPlaceholdersUpTo(streams::maxId);
}

void ItemWriter::writeGroup(const redis::Elements& stream, const streams::Group& group) {
  const std::string name(group.name);
  send({"XGROUP", "CREATE", key_, name, group.lastDeliveredId.text()});
  forEachAt(stream, streams::consumersOf(stream, group), [&](redis::Element element) {
    send(
        {"XGROUP", "CREATECONSUMER", key_, name, std::string(streams::consumerFrom(element).name)});
  });
  forEachAt(stream, streams::pendingOf(stream, group), [&](redis::Element element) {
    const streams::Pending pending = streams::pendingFrom(stream, group, element);
    send({"XCLAIM", key_, name, std::string(streams::ownerOf(stream, group, pending)), "0",
          pending.id.text(), "TIME", std::to_string(pending.deliveryTime), "RETRYCOUNT",
          std::to_string(pending.deliveryCount), "FORCE", "JUSTID"});
  });
}

// The groups come last, since later versions of Redis let none read more entries than were added.
void ItemWriter::writeCounters(const redis::Elements& stream) {
  const streams::Metadata metadata = streams::metadataOf(stream);
  if (!hasStreamCounters_) return send({"XSETID", key_, metadata.lastId.text()});
  send({"XSETID", key_, metadata.lastId.text(), "ENTRIESADDED",
        std::to_string(metadata.entriesAdded), "MAXDELETEDID", metadata.maxDeletedId.text()});
  forEachGroup(stream, [&](const streams::Group& group) {
    if (group.entriesRead < 0) return;
    send({"XGROUP", "SETID", key_, std::string(group.name), group.lastDeliveredId.text(),
          "ENTRIESREAD", std::to_string(group.entriesRead)});
  });
}

}  // namespace raft::serve::transfer
