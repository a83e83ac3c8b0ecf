#include "redis/keyspace/stream_groups.h"

#include "raft/assert.h"
#include "redis/keyspace/stream_records.h"

namespace raft::redis::streams {

using namespace records;

namespace {

std::uint64_t takeNumber(Elements& stream) {
  Metadata metadata = metadataOf(stream);
  const std::uint64_t number = metadata.nextNumber++;
  putMetadata(stream, metadata);
  return number;
}

Group unpackGroup(std::string_view name, std::string_view value) {
  Unpacker fields = {value};
  return {name, fields.number(), fields.id(), fields.signedNumber()};
}

Consumer unpackConsumer(std::string_view name, std::string_view value) {
  Unpacker fields = {value};
  return {name, fields.number(), fields.signedNumber(), fields.signedNumber()};
}

Pending unpackPending(Id id, std::string_view value) {
  Unpacker fields = {value};
  return {id, fields.number(), fields.signedNumber(), fields.number()};
}

std::string_view valueOf(const Elements& stream, std::string_view key) {
  const std::optional<std::string_view> value = stream.find(key);
  RAFT_ASSERT(value.has_value(), "A record that another refers to exists.");
  return value.value_or("");
}

}  // namespace

Positions groupsOf(const Elements& stream) { return withPrefix(stream, pack(Tag::Group)); }

Group groupFrom(Element element) { return unpackGroup(element.key.text.substr(1), element.value); }

std::optional<Group> findGroup(const Elements& stream, std::string_view name) {
  const std::optional<std::string_view> value = stream.find(pack(Tag::Group, name));
  if (!value) return std::nullopt;
  return unpackGroup(name, *value);
}

void addGroup(Elements& stream, Group group) {
  group.number = takeNumber(stream);
  putGroup(stream, group);
}

void putGroup(Elements& stream, const Group& group) {
  stream.put(pack(Tag::Group, group.name),
             pack(group.number, group.lastDeliveredId, group.entriesRead));
}

Positions contentsOf(const Elements& stream, const Group& group) {
  return withPrefix(stream, pack(Tag::OfGroup, group.number));
}

void removeGroup(Elements& stream, const Group& group) {
  const Positions contents = contentsOf(stream, group);
  stream.erase(contents.begin, contents.size());
  stream.remove(pack(Tag::Group, group.name));
}

Positions consumersOf(const Elements& stream, const Group& group) {
  return withPrefix(stream, keyIn(group.number, Part::Consumer));
}

Consumer consumerFrom(Element element) {
  return unpackConsumer(element.key.text.substr(partPrefixBytes), element.value);
}

std::optional<Consumer> findConsumer(const Elements& stream, const Group& group,
                                     std::string_view name) {
  const auto value = stream.find(keyIn(group.number, Part::Consumer, name));
  if (!value) return std::nullopt;
  return unpackConsumer(name, *value);
}

Consumer openConsumer(Elements& stream, const Group& group, std::string_view name, Millis now) {
  if (const std::optional<Consumer> known = findConsumer(stream, group, name)) {
    return {name, known->number, now, known->activeTime};
  }
  const Consumer consumer = {.name = name, .number = takeNumber(stream), .seenTime = now};
  stream.put(keyIn(group.number, Part::Name, consumer.number), name);
  return consumer;
}

void putConsumer(Elements& stream, const Group& group, const Consumer& consumer) {
  stream.put(keyIn(group.number, Part::Consumer, consumer.name),
             pack(consumer.number, consumer.seenTime, consumer.activeTime));
}

void removeConsumer(Elements& stream, const Group& group, const Consumer& consumer) {
  // The index comes after the pending entries, so each removal moves it down by one.
  const Positions owned = pendingOf(stream, group, consumer);
  for (std::uint64_t left = owned.size(); left > 0; --left) {
    stream.remove(keyIn(group.number, Part::Pending, idAtEndOf(stream.at(owned.begin).key.text)));
  }
  stream.erase(owned.begin - owned.size(), owned.size());
  stream.remove(keyIn(group.number, Part::Name, consumer.number));
  stream.remove(keyIn(group.number, Part::Consumer, consumer.name));
}

Positions pendingOf(const Elements& stream, const Group& group, IdRange ids) {
  return withIds(stream, keyIn(group.number, Part::Pending), ids);
}

Positions pendingOf(const Elements& stream, const Group& group, const Consumer& consumer,
                    IdRange ids) {
  return withIds(stream, keyIn(group.number, Part::Owned, consumer.number), ids);
}

Pending pendingFrom(const Elements& stream, const Group& group, Element element) {
  const Id id = idAtEndOf(element.key.text);
  if (!element.value.empty()) return unpackPending(id, element.value);
  return unpackPending(id, valueOf(stream, keyIn(group.number, Part::Pending, id)));
}

std::optional<Pending> findPending(const Elements& stream, const Group& group, Id id) {
  const auto value = stream.find(keyIn(group.number, Part::Pending, id));
  if (!value) return std::nullopt;
  return unpackPending(id, *value);
}

std::string_view ownerOf(const Elements& stream, const Group& group, const Pending& pending) {
  return valueOf(stream, keyIn(group.number, Part::Name, pending.consumer));
}

void putPending(Elements& stream, const Group& group, const Pending& pending) {
  const std::optional<Pending> old = findPending(stream, group, pending.id);
  stream.put(keyIn(group.number, Part::Pending, pending.id),
             pack(pending.consumer, pending.deliveryTime, pending.deliveryCount));
  if (old && old->consumer == pending.consumer) return;
  if (old) stream.remove(keyIn(group.number, Part::Owned, old->consumer, pending.id));
  stream.put(keyIn(group.number, Part::Owned, pending.consumer, pending.id), {});
}

bool removePending(Elements& stream, const Group& group, Id id) {
  const std::optional<Pending> pending = findPending(stream, group, id);
  if (!pending) return false;
  stream.remove(keyIn(group.number, Part::Pending, id));
  stream.remove(keyIn(group.number, Part::Owned, pending->consumer, id));
  return true;
}

void moveTimes(Elements& stream, Millis from, Millis to) {
  const auto moved = [&](Millis time) { return std::max<Millis>(to - elapsed(time, from), 0); };
  const Elements before = stream;
  const auto forEach = [&](Positions positions, const auto& change) {
    before.visit(positions.begin, positions.end, [&](Element element) {
      change(element);
      return true;
    });
  };
  forEach(groupsOf(before), [&](Element ofGroup) {
    const Group group = groupFrom(ofGroup);
    forEach(consumersOf(before, group), [&](Element element) {
      Consumer consumer = consumerFrom(element);
      consumer.seenTime = moved(consumer.seenTime);
      if (consumer.activeTime != neverActive) consumer.activeTime = moved(consumer.activeTime);
      putConsumer(stream, group, consumer);
    });
    forEach(pendingOf(before, group), [&](Element element) {
      Pending pending = pendingFrom(before, group, element);
      pending.deliveryTime = moved(pending.deliveryTime);
      putPending(stream, group, pending);
    });
  });
}

// Clients can set the counters to any value, so their arithmetic is unsigned, and may wrap.

Progress::Progress(const Elements& stream)
    : metadata_(metadataOf(stream)),
      length_(lengthOf(stream)),
      firstId_(length_ > 0 ? entryOf(stream.at(0)).id : minId) {}

void Progress::advance(Group& group, Id id) const {
  const bool canCountOn = group.entriesRead != unknownCount && group.lastDeliveredId >= firstId_ &&
                          !hasGapFrom(group.lastDeliveredId);
  const std::uint64_t countedOn = static_cast<std::uint64_t>(group.entriesRead) + 1;
  group.entriesRead = canCountOn ? static_cast<std::int64_t>(countedOn) : entriesUpTo(id);
  group.lastDeliveredId = id;
}

std::optional<std::int64_t> Progress::lagOf(const Group& group) const {
  if (length_ == 0) return 0;
  if (std::max(group.lastDeliveredId, metadata_.maxDeletedId) < firstId_) {
    return static_cast<std::int64_t>(length_);
  }
  const std::int64_t read = group.entriesRead == unknownCount || hasGapFrom(group.lastDeliveredId)
                                ? entriesUpTo(group.lastDeliveredId)
                                : group.entriesRead;
  if (read == unknownCount) return std::nullopt;
  return static_cast<std::int64_t>(metadata_.entriesAdded - static_cast<std::uint64_t>(read));
}

// These two require an entry.
//
// Whether an entry was deleted that comes after the first, and not before this id.
bool Progress::hasGapFrom(Id id) const { return metadata_.maxDeletedId >= std::max(firstId_, id); }

// The number of entries ever added with this id or a lower one, or unknownCount.
std::int64_t Progress::entriesUpTo(Id id) const {
  if (id > metadata_.lastId) return unknownCount;
  const std::uint64_t added = metadata_.entriesAdded;
  if (id == metadata_.lastId) return static_cast<std::int64_t>(added);
  if (id > firstId_ || hasGapFrom(firstId_)) return unknownCount;
  return static_cast<std::int64_t>(added - length_ + (id == firstId_ ? 1 : 0));
}

}  // namespace raft::redis::streams
