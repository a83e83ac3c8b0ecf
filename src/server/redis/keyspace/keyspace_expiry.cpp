// The part of the keyspace that keeps its time, and frees expired keys and fields.
#include <algorithm>
#include <string>

#include "redis/keyspace/hash_fields.h"
#include "redis/keyspace/keyspace.h"
#include "redis/keyspace/stream_groups.h"

namespace raft::redis {

namespace {

std::uint64_t timeRank(Millis time) {
  return static_cast<std::uint64_t>(std::max<Millis>(time, 0));
}

Millis endAt(const ItemTree& index, std::uint64_t place) {
  return place < index.size() ? index.at(place).end() : never;
}

Millis firstFieldDeadlineOf(const Item& hash) {
  return fields::firstDeadlineFrom(hash.elements(), 0);
}

}  // namespace

void Keyspace::advance(Millis now, std::uint64_t seed) {
  if (state_.salt == 0 && revision() == 0) state_.salt = mixBits(seed) | 1;
  const std::uint64_t maxFreed = now > state_.now ? maxKeysFreedAtNewTime : maxKeysFreedAtSameTime;
  state_.now = std::max(state_.now, now);
  for (std::uint64_t i = 0; i < maxFreed && nextDeadline() < state_.now;) i += expireFirst();
  freeGarbage(maxFreed * keyOverheadBytes);
}

void Keyspace::freeExpired() {
  while (expiredCount() != 0) expireFirst();
}

void Keyspace::setTimeBack(Millis from, Millis to, bool keepsAges) {
  from = std::max(from, now());
  if (from > to) moveTime(from, to, keepsAges);
}

void Keyspace::setTimeAhead(Millis from, Millis to) {
  from = std::max(from, now());
  if (from < to) moveTime(from, to, true);
}

// It begins at the end to which the keys move, so that none passes one that has yet to move.
void Keyspace::moveTime(Millis from, Millis to, bool keepsAges) {
  state_.now = from;
  while (nextDeadline() < from) expireFirst();
  state_.now = to;
  revisionFloor_ = 0;  // as at a member that has just loaded a snapshot
  const std::uint64_t count = deadlines_.ofKeys.size();
  for (std::uint64_t done = 0; done < count; ++done) {
    const Item& item = deadlines_.ofKeys.at(from > to ? done : count - 1 - done);
    const std::string key(item.key());
    keepsAges ? moveDeadlinesBack(key, from - to) : setDeadline(key, item.deadline() - (from - to));
  }
  std::vector<std::string> streamKeys;
  std::vector<std::string> hashKeys;
  scan(0, UINT64_MAX, [&](const Item& item) {
    if (item.type() == ValueType::Stream) streamKeys.emplace_back(item.key());
    if (item.hasFieldDeadlines() && item.deadline() == never) hashKeys.emplace_back(item.key());
  });
  for (const std::string& key : hashKeys) moveDeadlinesBack(key, from - to);
  for (const std::string& key : streamKeys) {
    edit(key, ValueType::Stream, [&](Elements& stream) {
      streams::moveTimes(stream, from, to);
      return false;
    });
  }
}

// `by` may be negative.
void Keyspace::moveDeadlinesBack(const std::string& key, Millis by) {
  const ItemTree::SortKey sortKey = sortKeyOf(key);
  ItemPointer& item = *state_.items.findToChange(sortKey);
  removeDerived(sortKey.rank, *item);
  if (item->hasFieldDeadlines()) fields::moveDeadlinesBack(Item::editElements(item), by);
  if (item->deadline() != never) {
    const Millis moved = by < 0 ? std::min(item->deadline(), never - 1 + by) - by
                                : std::max<Millis>(item->deadline() - by, 0);
    Item::setMetadata(item, moved, item->revision());
  }
  noteChange(*item);
  addDerived(sortKey.rank, item);
}

Millis Keyspace::nextDeadline() const {
  const ItemTree& hashes = deadlines_.ofFirstFields;
  return std::min(endAt(deadlines_.ofKeys, 0),
                  hashes.size() == 0 ? never : firstFieldDeadlineOf(hashes.at(0)));
}

Millis Keyspace::nextLiveDeadline() const {
  return std::min(endAt(deadlines_.ofKeys, countExpiredIn(deadlines_.ofKeys)),
                  endAt(deadlines_.ofLastFields, countExpiredIn(deadlines_.ofLastFields)));
}

std::uint64_t Keyspace::countExpiredIn(const ItemTree& index) const {
  return index.countBelow(timeRank(now()));
}

std::uint64_t Keyspace::expiredCount() const {
  return countExpiredIn(deadlines_.ofKeys) + countExpiredIn(deadlines_.ofLastFields);
}

void Keyspace::index(const Item& item, const ItemPointer& pointer) {
  ItemTree& ends = item.deadline() != never ? deadlines_.ofKeys : deadlines_.ofLastFields;
  if (const Millis end = item.end(); end != never)
    ends.exchange({timeRank(end), item.key()}, pointer);
  if (!item.hasFieldDeadlines()) return;
  deadlines_.ofFirstFields.exchange({timeRank(firstFieldDeadlineOf(item)), item.key()}, pointer);
}

std::uint64_t Keyspace::expireFirst() {
  for (const ItemTree* ends : {&deadlines_.ofKeys, &deadlines_.ofLastFields}) {
    if (endAt(*ends, 0) >= now()) continue;
    notifyExpired(ends->at(0));
    remove(sortKeyOf(ends->at(0).key()), Change::Cause::Store);
    return 1;
  }
  return expireFieldsOf(deadlines_.ofFirstFields.at(0).key());
}

// Requires that a field stays. The revision ignores the floor, which a snapshot lacks.
std::uint64_t Keyspace::expireFieldsOf(std::string_view key) {
  const ItemTree::SortKey sortKey = sortKeyOf(key);
  ItemPointer item = exchange(sortKey, {});
  Elements& hash = Item::editElements(item);
  const std::uint64_t count = std::min(fields::countExpired(hash, now()), maxFieldsFreedAtOnce);
  fields::removeEarliest(hash, count);
  Item::noteFieldDeadlines(item);
  Item::setMetadata(item, item->deadline(), ++state_.revision);
  exchange({sortKey.rank, item->key()}, item);
  notify(EventClass::Hash, "hexpired", item->key());
  noteChange(*item, Change::Cause::Store);
  return count;
}

void Keyspace::notifyExpired(const Item& item) const {
  if (item.end() == item.deadline()) return notify(EventClass::Expired, "expired", item.key());
  notify(EventClass::Hash, "hexpired", item.key());
  notify(EventClass::Generic, "del", item.key());
}

}  // namespace raft::redis
