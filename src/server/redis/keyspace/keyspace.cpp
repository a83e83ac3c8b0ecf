#include "redis/keyspace/keyspace.h"

#include <algorithm>
#include <array>
#include <string>
#include <utility>

#include "raft/assert.h"
#include "redis/observer.h"

namespace raft::redis {
namespace {

// Beyond its key and its string: at least the overhead of a key, and a new leaf of a tree.
constexpr std::uint64_t bytesFreedPerWrite = 1024;
// A cursor is the upper 53 bits of a hash, since some clients keep it in a double.
constexpr int cursorShift = 11;

std::uint64_t digestOfBucket(const Tombstones::Bucket& bucket) {
  if (bucket.revision == 0) return 0;
  return hashWith(hashWith(bucket.hash, bucket.revision), bucket.horizon);
}

}  // namespace

void Tombstones::add(std::uint64_t hash, std::uint64_t revision) {
  const Bucket old = buckets.empty() ? Bucket{} : buckets[hash % tombstoneBuckets];
  put({hash, revision, old.hash == hash ? old.horizon : std::max(old.horizon, old.revision)});
}

void Tombstones::put(const Bucket& bucket) {
  buckets.resize(tombstoneBuckets);
  digest += digestOfBucket(bucket);
  digest -= digestOfBucket(std::exchange(buckets[bucket.hash % tombstoneBuckets], bucket));
}

bool Tombstones::isIntact() const {
  std::uint64_t found = 0;
  for (const Bucket& bucket : buckets) found += digestOfBucket(bucket);
  return found == digest;
}

bool Tombstones::mayBeWrittenAfter(std::uint64_t hash, std::uint64_t revision) const {
  if (buckets.empty()) return false;
  const Bucket& bucket = buckets[hash % tombstoneBuckets];
  return bucket.horizon > revision || (bucket.hash == hash && bucket.revision > revision);
}

const Item* Keyspace::find(std::string_view key) const {
  const Item* item = state_.items.find(sortKeyOf(key));
  return item != nullptr && isLive(*item) ? item : nullptr;
}

void Keyspace::prefetch(std::span<const std::string_view> keys) const {
  std::array<std::uint64_t, maxPrefetchedKeys> ranks = {};
  std::ranges::transform(keys, ranks.begin(), [&](auto key) { return sortKeyOf(key).rank; });
  state_.items.prefetch(std::span(ranks).first(keys.size()));
}

const Item* Keyspace::randomItem(Random& random, std::uint64_t& skipped) const {
  if (size() == 0) return nullptr;
  for (std::uint64_t index = random.below(state_.items.size());; ++index, ++skipped) {
    const Item& item = state_.items.at(index % state_.items.size());
    if (isLive(item)) return &item;
  }
}

std::uint64_t Keyspace::scan(std::uint64_t cursor, std::uint64_t count,
                             const std::function<void(const Item&)>& visit) const {
  if (cursor > UINT64_MAX >> cursorShift) return 0;
  std::uint64_t seen = 0;
  std::uint64_t next = 0;
  state_.items.visitFrom(cursor << cursorShift, [&](std::uint64_t hash, const Item& item) {
    // Keys that share a cursor must be returned by the same call.
    if (seen++ >= count && hash >> cursorShift != cursor) {
      next = hash >> cursorShift;
      return false;
    }
    cursor = hash >> cursorShift;
    if (isLive(item)) visit(item);
    return true;
  });
  return next;
}

// Writes an item that stays in the tree. It leaves deadlines_ first, so that `change(item)` can
// work in place unless a copy of the trees holds it. The caller has logged the undo.
void Keyspace::rewrite(std::uint64_t rank, ItemPointer& item, Millis deadline, const auto& change) {
  const std::uint64_t oldSize = item->value().size();
  removeDerived(rank, *item);
  change(item);
  Item::setMetadata(item, std::max<Millis>(deadline, 0), nextRevision());
  noteChange(*item);
  addDerived(rank, item);
  freeGarbageFor(std::max<std::uint64_t>(item->value().size(), oldSize) - oldSize);
}

void Keyspace::set(std::string_view key, std::string_view value, Millis deadline) {
  const ItemTree::SortKey sortKey = sortKeyOf(key);
  noteNewItem(sortKey);
  ItemPointer* old = state_.items.findToChange(sortKey);
  if (old == nullptr || (*old)->type() != ValueType::String) {
    return put(sortKey, Item::make(key, value), deadline);
  }
  countIfExpired(**old);
  logRewrite(*old);
  rewrite(sortKey.rank, *old, deadline, [&](ItemPointer& item) { Item::assign(item, value); });
}

void Keyspace::set(std::string_view key, ValueType type, Elements elements, Millis deadline) {
  if (elements.empty()) return void(erase(key));
  freeGarbageFor(elements.bytes());
  const ItemTree::SortKey sortKey = sortKeyOf(key);
  noteNewItem(sortKey);
  put(sortKey, Item::make(key, type, std::move(elements)), deadline);
}

void Keyspace::copy(std::string_view key, const Item& item) {
  // The elements of a copy count as new, since a change unshares them.
  if (item.type() != ValueType::String) freeGarbageFor(item.bytes());
  const ItemTree::SortKey sortKey = sortKeyOf(key);
  noteNewItem(sortKey, true);  // as in Redis, also in the place of another
  put(sortKey, Item::make(key, item), item.deadline());
}

Keyspace::Edit Keyspace::beginEdit(std::string_view key, ValueType type) {
  const ItemTree::SortKey sortKey = sortKeyOf(key);
  const Item* old = state_.items.find(sortKey);
  if (old == nullptr || !isLive(*old)) return {sortKey.rank, Item::make(key, type, {})};
  RAFT_ASSERT(old->type() == type, "A command has checked the type.");
  const std::uint64_t bytes = old->bytes();
  return {sortKey.rank, exchange(sortKey, {}), bytes};
}

void Keyspace::endEdit(Edit& edit, bool hasChanged) {
  if (edit.item->hasFieldDeadlines()) Item::noteFieldDeadlines(edit.item);
  const ItemTree::SortKey sortKey = {edit.rank, edit.item->key()};
  freeGarbageFor(std::max(edit.item->bytes(), edit.oldBytes) - edit.oldBytes);
  if (edit.item->elements().empty()) {
    if (edit.oldBytes == 0) return;
    record(sortKey.key);
    addTombstone(edit.rank, edit.item->revision());
    ++state_.revision;
  } else if (hasChanged || edit.oldBytes == 0) {
    if (edit.oldBytes == 0) noteNewItem(sortKey);
    const Millis deadline = edit.item->deadline();
    put(sortKey, std::move(edit.item), deadline);
  } else {
    noteChange(*edit.item);  // a stream's groups may change although WATCH sees nothing
    exchange(sortKey, edit.item);
  }
}

void Keyspace::write(std::string_view key, std::uint64_t offset, std::string_view bytes) {
  const ItemTree::SortKey sortKey = sortKeyOf(key);
  ItemPointer& found = *state_.items.findToChange(sortKey);
  if (!logPatch(*found, offset, bytes.size())) logRewrite(found);
  rewrite(sortKey.rank, found, found->deadline(),
          [&](ItemPointer& item) { Item::write(item, offset, bytes); });
}

void Keyspace::setDeadline(std::string_view key, Millis deadline) {
  const ItemTree::SortKey sortKey = sortKeyOf(key);
  ItemPointer& found = *state_.items.findToChange(sortKey);
  if (!logPatch(*found, 0, 0)) logRewrite(found);
  rewrite(sortKey.rank, found, deadline, [](ItemPointer&) {});
}

bool Keyspace::erase(std::string_view key, Change::Cause cause) {
  const ItemTree::SortKey sortKey = sortKeyOf(key);
  const Item* item = state_.items.find(sortKey);
  if (item == nullptr || !isLive(*item)) return false;
  remove(sortKey, cause);
  ++state_.revision;
  return true;
}

void Keyspace::clear() {
  record(std::nullopt);
  if (state_.items.size() == 0) return;
  const bool isRepeated = undo_ && undo_->contents;
  logContents();
  if (state_.items.size() > maxTombstonesPerClear) {
    state_.tombstones.horizon = revision();
  } else {
    state_.items.visitFrom(0, [&](std::uint64_t hash, const Item& item) {
      state_.tombstones.add(hash, item.revision());
      return true;
    });
  }
  if (isRepeated) {  // the undo log does not hold these, and it delays the freeing of garbage
    state_.items = {};
    deadlines_ = {};
  }
  garbage_.add(std::exchange(state_.items, {}), std::exchange(deadlines_.ofKeys, {}));
  garbage_.addIndex(std::exchange(deadlines_.ofLastFields, {}));
  garbage_.addIndex(std::exchange(deadlines_.ofFirstFields, {}));
  bytes_ = {};
  state_.itemsDigest = 0;
  ++state_.revision;
  if (observer_ != nullptr) observer_->onAllKeysChanged();
}

void Keyspace::swap(Keyspace& one, Keyspace& other) {
  if (&one == &other) return;
  one.record(std::nullopt);
  other.record(std::nullopt);
  one.logContents();
  other.logContents();
  std::swap(one, other);
  std::swap(one.undo_, other.undo_);
  std::swap(one.events_, other.events_);  // each keeps its number
  const std::uint64_t revision = std::max(one.revision(), other.revision()) + 1;
  for (Keyspace* keys : {&one, &other})
    keys->state_.tombstones.horizon = keys->state_.revision = revision;
  if (one.observer_ != nullptr) one.observer_->onAllKeysChanged();
}

bool Keyspace::hasChanged(std::string_view key, std::uint64_t revision, bool existed) const {
  if (state_.tombstones.horizon > revision) return true;
  const ItemTree::SortKey sortKey = sortKeyOf(key);
  const Item* item = state_.items.find(sortKey);
  if (item != nullptr && isLive(*item) && item->nextDeadlineFrom(0) < now())
    return true;  // a field has expired, and is not freed yet
  if (item != nullptr) return item->revision() > revision || isLive(*item) != existed;
  return existed || state_.tombstones.mayBeWrittenAfter(sortKey.rank, revision);
}

std::uint64_t Keyspace::digest() const {
  std::uint64_t digest = state_.itemsDigest;
  for (const std::uint64_t part : {state_.salt, static_cast<std::uint64_t>(now()), revision(),
                                   state_.tombstones.horizon, state_.tombstones.digest}) {
    digest = hashWith(digest, part);
  }
  return digest;
}

// Inserts, replaces or removes an item, and updates all that is derived from the items.
ItemPointer Keyspace::exchange(ItemTree::SortKey sortKey, const ItemPointer& item) {
  ItemPointer old = state_.items.exchange(sortKey, item);
  logOldItem(sortKey.key, old);
  if (old) removeDerived(sortKey.rank, *old);
  if (item) addDerived(sortKey.rank, item);
  return old;
}

void Keyspace::addDerived(std::uint64_t rank, const ItemPointer& item) {
  bytes_.all += item->bytes();
  state_.itemsDigest += hashWith(rank, item->digest());
  if (item->deadline() != never) bytes_.withDeadline += item->bytes();
  if (item->deadline() != never || item->hasFieldDeadlines()) index(*item, item);
}

void Keyspace::removeDerived(std::uint64_t rank, const Item& item) {
  bytes_.all -= item.bytes();
  state_.itemsDigest -= hashWith(rank, item.digest());
  if (item.deadline() != never) bytes_.withDeadline -= item.bytes();
  if (item.deadline() != never || item.hasFieldDeadlines()) index(item, {});
}

void Keyspace::put(ItemTree::SortKey sortKey, ItemPointer item, Millis deadline) {
  Item::setMetadata(item, std::max<Millis>(deadline, 0), nextRevision());
  noteChange(*item);
  if (const ItemPointer old = exchange({sortKey.rank, item->key()}, item)) {
    countIfExpired(*old);
    noteChange(*old);
    garbage_.add(*old);
  }
  freeGarbageFor(bytesFreedPerWrite + item->key().size() + item->value().size());
}

// The tombstone has the revision of the key's last write, not of its deletion. So freeing a key
// that had expired before a WATCH does not abort the transaction.
void Keyspace::remove(ItemTree::SortKey sortKey, Change::Cause cause) {
  const ItemPointer old = exchange(sortKey, {});
  addTombstone(sortKey.rank, old->revision());
  countIfExpired(*old);
  noteChange(*old, cause);
  garbage_.add(*old);
}

void Keyspace::countIfExpired(const Item& old) const {
  if (!isLive(old) && observer_ != nullptr) observer_->onExpired();
}

// Call it before a new item is put. The item that it replaces may have expired.
void Keyspace::noteNewItem(ItemTree::SortKey sortKey, bool isAlwaysNew) const {
  if (events_.classes == 0) return;
  const Item* old = state_.items.find(sortKey);
  const bool hasExpired = old != nullptr && !isLive(*old);
  if (hasExpired) notifyExpired(*old);
  if (old == nullptr || hasExpired || isAlwaysNew) notify(EventClass::NewKey, "new", sortKey.key);
}

void Keyspace::record(std::optional<std::string_view> key, Change::Cause cause) const {
  if (observer_ != nullptr && observer_->wantsChanges())
    observer_->changes->add(events_.database, key, cause);
}

void Keyspace::noteChange(const Item& item, Change::Cause cause) const {
  record(item.key(), cause);
  if (item.type() != ValueType::String && observer_ != nullptr) observer_->onKeyChanged(item.key());
}

}  // namespace raft::redis
