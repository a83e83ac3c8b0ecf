#include "redis/keyspace/keyspace.h"

#include <algorithm>
#include <utility>

namespace raft::redis {
namespace {

// The requests of an entry share its time. So the first one frees many keys, and the others few.
constexpr std::uint64_t keysFreedAtNewTime = 1024;
constexpr std::uint64_t keysFreedAtSameTime = 16;
// About as many as ItemTree::freeSome() frees.
constexpr std::uint64_t keysPerLeaf = 16;
// clear() records each deletion if there are no more keys than this.
constexpr std::uint64_t mostKeysRecorded = 1024;
// A cursor is the upper 53 bits of a hash, since some clients keep it in a double.
constexpr int cursorShift = 11;

std::uint64_t rankOfTime(Millis time) {
  return static_cast<std::uint64_t>(std::max<Millis>(time, 0));
}

std::uint64_t bytesOfItem(const Item& item) {
  return Keyspace::bytesPerKey + item.key().size() + item.value().size();
}

std::uint64_t digestOfBucket(const Deletions::Bucket& bucket) {
  if (bucket.revision == 0) return 0;
  return hashWith(hashWith(bucket.hash, bucket.revision), bucket.horizon);
}

}  // namespace

void Deletions::add(std::uint64_t hash, std::uint64_t revision) {
  const Bucket old = buckets.empty() ? Bucket{} : buckets[hash % bucketCount];
  put({hash, revision, old.hash == hash ? old.horizon : std::max(old.horizon, old.revision)});
}

void Deletions::put(const Bucket& bucket) {
  buckets.resize(bucketCount);
  digest += digestOfBucket(bucket);
  digest -= digestOfBucket(std::exchange(buckets[bucket.hash % bucketCount], bucket));
}

bool Deletions::mayBeWrittenAfter(std::uint64_t hash, std::uint64_t revision) const {
  if (horizon > revision) return true;
  if (buckets.empty()) return false;
  const Bucket& bucket = buckets[hash % bucketCount];
  return bucket.horizon > revision || (bucket.hash == hash && bucket.revision > revision);
}

void Keyspace::advance(Millis now, std::uint64_t seed) {
  if (stored_.salt == 0 && revision() == 0) stored_.salt = mixBits(seed) | 1;
  const std::uint64_t most = now > stored_.now ? keysFreedAtNewTime : keysFreedAtSameTime;
  stored_.now = std::max(stored_.now, now);
  for (std::uint64_t i = 0; i < most && nextDeadline() < stored_.now; ++i) {
    remove(placeOf(byDeadline_.at(0).key()));
  }
  for (std::uint64_t i = 0; i < most && !garbage_.empty(); i += keysPerLeaf) {
    ItemTree::freeSome(garbage_);
  }
}

Millis Keyspace::nextDeadline() const {
  return byDeadline_.size() == 0 ? never : byDeadline_.at(0).deadline();
}

Millis Keyspace::nextLiveDeadline() const {
  return expiringCount() == 0 ? never : byDeadline_.at(expiredCount()).deadline();
}

const Item* Keyspace::find(std::string_view key) const {
  const Item* item = stored_.items.find(placeOf(key));
  return item != nullptr && isLive(*item) ? item : nullptr;
}

const Item* Keyspace::draw(Random& random, std::uint64_t& passed) const {
  if (size() == 0) return nullptr;
  for (std::uint64_t index = random.below(stored_.items.size());; ++index, ++passed) {
    const Item& item = stored_.items.at(index % stored_.items.size());
    if (isLive(item)) return &item;
  }
}

std::uint64_t Keyspace::scan(std::uint64_t cursor, std::uint64_t count,
                             const std::function<void(const Item&)>& visit) const {
  if (cursor > UINT64_MAX >> cursorShift) return 0;
  std::uint64_t seen = 0;
  std::uint64_t next = 0;
  stored_.items.visitFrom(cursor << cursorShift, [&](std::uint64_t hash, const Item& item) {
    // Keys that share a cursor come together.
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
  put(placeOf(key), Item::make(key, value), deadline);
}

// The item leaves the trees first, so that it can change in place unless a copy of them holds it.
void Keyspace::write(std::string_view key, std::uint64_t offset, std::string_view bytes) {
  const ItemTree::Place place = placeOf(key);
  ItemPointer item = exchange(place, {});
  Item::write(item, offset, bytes);
  const Millis deadline = item->deadline();
  put(place, std::move(item), deadline);
}

void Keyspace::setDeadline(std::string_view key, Millis deadline) {
  const ItemTree::Place place = placeOf(key);
  put(place, exchange(place, {}), deadline);
}

bool Keyspace::erase(std::string_view key) {
  const ItemTree::Place place = placeOf(key);
  const Item* item = stored_.items.find(place);
  if (item == nullptr || !isLive(*item)) return false;
  remove(place);
  ++stored_.revision;
  return true;
}

void Keyspace::clear() {
  if (stored_.items.size() == 0) return;
  if (stored_.items.size() > mostKeysRecorded) {
    stored_.deletions.horizon = revision();
  } else {
    stored_.items.visitFrom(0, [&](std::uint64_t hash, const Item& item) {
      stored_.deletions.add(hash, item.revision());
      return true;
    });
  }
  garbage_.push_back(std::exchange(stored_.items, {}));
  garbage_.push_back(std::exchange(byDeadline_, {}));
  bytes_ = 0;
  itemsDigest_ = 0;
  ++stored_.revision;
}

bool Keyspace::hasChanged(std::string_view key, std::uint64_t revision, bool existed) const {
  const ItemTree::Place place = placeOf(key);
  const Item* item = stored_.items.find(place);
  if (item != nullptr) return item->revision() > revision || isLive(*item) != existed;
  return existed || stored_.deletions.mayBeWrittenAfter(place.rank, revision);
}

std::uint64_t Keyspace::digest() const {
  std::uint64_t digest = itemsDigest_;
  for (const std::uint64_t part : {stored_.salt, rankOfTime(now()), revision(),
                                   stored_.deletions.horizon, stored_.deletions.digest}) {
    digest = hashWith(digest, part);
  }
  return digest;
}

std::uint64_t Keyspace::expiredCount() const { return byDeadline_.countBelow(rankOfTime(now())); }

// The one place where an item comes or goes.
ItemPointer Keyspace::exchange(ItemTree::Place place, const ItemPointer& item) {
  ItemPointer old = stored_.items.exchange(place, item);
  if (old) {
    bytes_ -= bytesOfItem(*old);
    itemsDigest_ -= hashWith(place.rank, old->digest());
    if (old->deadline() != never)
      byDeadline_.exchange({rankOfTime(old->deadline()), place.key}, {});
  }
  if (item) {
    bytes_ += bytesOfItem(*item);
    itemsDigest_ += hashWith(place.rank, item->digest());
    if (item->deadline() != never) {
      byDeadline_.exchange({rankOfTime(item->deadline()), place.key}, item);
    }
  }
  return old;
}

void Keyspace::put(ItemTree::Place place, ItemPointer item, Millis deadline) {
  Item::stamp(item, std::max<Millis>(deadline, 0), ++stored_.revision);
  exchange({place.rank, item->key()}, item);
  // A write adds to two trees at most, so garbage goes faster than it comes.
  for (int i = 0; i < 2 && !garbage_.empty(); ++i) ItemTree::freeSome(garbage_);
}

// The record has the key's last write, and not the deletion. So freeing a key that had expired
// before a WATCH is no change.
void Keyspace::remove(ItemTree::Place place) {
  stored_.deletions.add(place.rank, exchange(place, {})->revision());
}

}  // namespace raft::redis
