#include "redis/keyspace/keyspace.h"

#include <algorithm>
#include <string>
#include <utility>

namespace raft::redis {
namespace {

// About the number of keys that one call of ItemTree::freeSome() frees.
constexpr std::uint64_t keysPerLeaf = 16;
// A cursor is the upper 53 bits of a hash, since some clients keep it in a double.
constexpr int cursorShift = 11;

std::uint64_t timeRank(Millis time) {
  return static_cast<std::uint64_t>(std::max<Millis>(time, 0));
}

std::uint64_t bytesOfItem(const Item& item) {
  return keyOverheadBytes + item.key().size() + item.value().size();
}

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

bool Tombstones::mayBeWrittenAfter(std::uint64_t hash, std::uint64_t revision) const {
  if (horizon > revision) return true;
  if (buckets.empty()) return false;
  const Bucket& bucket = buckets[hash % tombstoneBuckets];
  return bucket.horizon > revision || (bucket.hash == hash && bucket.revision > revision);
}

void Keyspace::advance(Millis now, std::uint64_t seed) {
  if (state_.salt == 0 && revision() == 0) state_.salt = mixBits(seed) | 1;
  const std::uint64_t maxFreed = now > state_.now ? maxKeysFreedAtNewTime : maxKeysFreedAtSameTime;
  state_.now = std::max(state_.now, now);
  for (std::uint64_t i = 0; i < maxFreed && nextDeadline() < state_.now; ++i) {
    remove(sortKeyOf(byDeadline_.at(0).key()));
  }
  for (std::uint64_t i = 0; i < maxFreed && !garbage_.empty(); i += keysPerLeaf) {
    ItemTree::freeSome(garbage_);
  }
}

// A key that moves does not pass those before it, so the next one is always at the same place.
void Keyspace::setTimeBack(Millis from, Millis to) {
  from = std::max(from, now());
  if (from <= to) return;
  while (nextDeadline() < from) remove(sortKeyOf(byDeadline_.at(0).key()));
  state_.now = to;
  for (std::uint64_t place = 0; place < byDeadline_.size(); ++place) {
    const Item& item = byDeadline_.at(place);
    setDeadline(std::string(item.key()), item.deadline() - (from - to));
  }
}

Millis Keyspace::nextDeadline() const {
  return byDeadline_.size() == 0 ? never : byDeadline_.at(0).deadline();
}

Millis Keyspace::nextLiveDeadline() const {
  return expiringCount() == 0 ? never : byDeadline_.at(expiredCount()).deadline();
}

const Item* Keyspace::find(std::string_view key) const {
  const Item* item = state_.items.find(sortKeyOf(key));
  return item != nullptr && isLive(*item) ? item : nullptr;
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

void Keyspace::set(std::string_view key, std::string_view value, Millis deadline) {
  put(sortKeyOf(key), Item::make(key, value), deadline);
}

// The item leaves the trees first, so that it can change in place unless a copy of them holds it.
void Keyspace::write(std::string_view key, std::uint64_t offset, std::string_view bytes) {
  const ItemTree::SortKey sortKey = sortKeyOf(key);
  ItemPointer item = exchange(sortKey, {});
  Item::write(item, offset, bytes);
  const Millis deadline = item->deadline();
  put(sortKey, std::move(item), deadline);
}

void Keyspace::setDeadline(std::string_view key, Millis deadline) {
  const ItemTree::SortKey sortKey = sortKeyOf(key);
  put(sortKey, exchange(sortKey, {}), deadline);
}

bool Keyspace::erase(std::string_view key) {
  const ItemTree::SortKey sortKey = sortKeyOf(key);
  const Item* item = state_.items.find(sortKey);
  if (item == nullptr || !isLive(*item)) return false;
  remove(sortKey);
  ++state_.revision;
  return true;
}

void Keyspace::clear() {
  if (state_.items.size() == 0) return;
  if (state_.items.size() > maxTombstonesPerClear) {
    state_.tombstones.horizon = revision();
  } else {
    state_.items.visitFrom(0, [&](std::uint64_t hash, const Item& item) {
      state_.tombstones.add(hash, item.revision());
      return true;
    });
  }
  garbage_.push_back(std::exchange(state_.items, {}));
  garbage_.push_back(std::exchange(byDeadline_, {}));
  bytes_ = 0;
  itemsDigest_ = 0;
  ++state_.revision;
}

bool Keyspace::hasChanged(std::string_view key, std::uint64_t revision, bool existed) const {
  const ItemTree::SortKey sortKey = sortKeyOf(key);
  const Item* item = state_.items.find(sortKey);
  if (item != nullptr) return item->revision() > revision || isLive(*item) != existed;
  return existed || state_.tombstones.mayBeWrittenAfter(sortKey.rank, revision);
}

std::uint64_t Keyspace::digest() const {
  std::uint64_t digest = itemsDigest_;
  for (const std::uint64_t part : {state_.salt, timeRank(now()), revision(),
                                   state_.tombstones.horizon, state_.tombstones.digest}) {
    digest = hashWith(digest, part);
  }
  return digest;
}

std::uint64_t Keyspace::expiredCount() const { return byDeadline_.countBelow(timeRank(now())); }

// Inserts, replaces or removes an item, and updates all that is derived from the items.
ItemPointer Keyspace::exchange(ItemTree::SortKey sortKey, const ItemPointer& item) {
  ItemPointer old = state_.items.exchange(sortKey, item);
  if (old) {
    bytes_ -= bytesOfItem(*old);
    itemsDigest_ -= hashWith(sortKey.rank, old->digest());
    if (old->deadline() != never) {
      byDeadline_.exchange({timeRank(old->deadline()), sortKey.key}, {});
    }
  }
  if (item) {
    bytes_ += bytesOfItem(*item);
    itemsDigest_ += hashWith(sortKey.rank, item->digest());
    if (item->deadline() != never) {
      byDeadline_.exchange({timeRank(item->deadline()), sortKey.key}, item);
    }
  }
  return old;
}

void Keyspace::put(ItemTree::SortKey sortKey, ItemPointer item, Millis deadline) {
  Item::setMetadata(item, std::max<Millis>(deadline, 0), ++state_.revision);
  exchange({sortKey.rank, item->key()}, item);
  // A write adds to at most two trees, so two steps free garbage faster than writes can create it.
  for (int i = 0; i < 2 && !garbage_.empty(); ++i) ItemTree::freeSome(garbage_);
}

// The tombstone has the revision of the key's last write, not of its deletion. So freeing a key
// that had expired before a WATCH does not abort the transaction.
void Keyspace::remove(ItemTree::SortKey sortKey) {
  state_.tombstones.add(sortKey.rank, exchange(sortKey, {})->revision());
}

}  // namespace raft::redis
