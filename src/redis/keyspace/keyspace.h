// The keys and their values. All that it tells follows from what a snapshot holds.
#pragma once
#include <cstdint>
#include <functional>
#include <string_view>
#include <vector>

#include "machine/state_machine.h"
#include "raft/random.h"
#include "redis/keyspace/item.h"
#include "redis/keyspace/tree.h"

namespace raft::redis {

// For WATCH: when keys that are gone were last written. It has a fixed size, so it forgets. Then it
// reports a write too many, and never one too few.
struct Deletions {
  static constexpr std::uint64_t bucketCount = 4096;
  struct Bucket {
    std::uint64_t hash = 0;      // of the key that was deleted last
    std::uint64_t revision = 0;  // of that key's last write; 0: the bucket is empty
    std::uint64_t horizon = 0;   // the last write of any key that the bucket has forgotten
  };

  void add(std::uint64_t hash, std::uint64_t revision);
  // Replaces the bucket of its hash.
  void put(const Bucket& bucket);
  bool mayBeWrittenAfter(std::uint64_t hash, std::uint64_t revision) const;

  std::vector<Bucket> buckets = {};  // none before the first deletion
  std::uint64_t horizon = 0;         // the last write of any key that went without a record
  std::uint64_t digest = 0;          // of the buckets
};

// A copy is quick. The keys are in the order of a salted hash.
class Keyspace {
 public:
  // What bytes() counts for a key, beside its name and its value.
  static constexpr std::uint64_t bytesPerKey = 96;

  // Begins an entry. The time never falls. It frees a bounded number of expired keys. The first
  // seed salts the hash of keys.
  void advance(Millis now, std::uint64_t seed);
  Millis now() const { return stored_.now; }
  // The earliest deadline of a key that is not freed yet, or `never`.
  Millis nextDeadline() const;
  // The same among the keys that have not expired.
  Millis nextLiveDeadline() const;

  // Null if the key is missing or has expired. Valid until the next change.
  const Item* find(std::string_view key) const;
  // Null if there is no key. Counts the expired keys that it passes.
  const Item* draw(Random& random, std::uint64_t& passed) const;
  // Looks at about `count` keys from the cursor on, and visits those that have not expired. Returns
  // the next cursor, which is below 2^53. Cursor 0 is the beginning and the end.
  std::uint64_t scan(std::uint64_t cursor, std::uint64_t count,
                     const std::function<void(const Item&)>& visit) const;

  // Keys and values have at most Item::mostBytes. `value` may be that of an item.
  void set(std::string_view key, std::string_view value, Millis deadline = never);
  // These two require that find() finds the key. Zeros fill a gap before `offset`.
  void write(std::string_view key, std::uint64_t offset, std::string_view bytes);
  void setDeadline(std::string_view key, Millis deadline);
  // Returns whether find() found the key.
  bool erase(std::string_view key);
  // Later changes free the memory, little by little.
  void clear();

  // Grows with each change.
  std::uint64_t revision() const { return stored_.revision; }
  // For WATCH: whether the key was written, deleted or has expired since that revision, at which it
  // `existed` or not. For a key that was missing and is missing, true may be wrong (see Deletions).
  bool hasChanged(std::string_view key, std::uint64_t revision, bool existed) const;

  // Of keys that have not expired, and of those among them that have a deadline.
  std::uint64_t size() const { return stored_.items.size() - expiredCount(); }
  std::uint64_t expiringCount() const { return byDeadline_.size() - expiredCount(); }
  // Of keys that have expired and are not freed yet.
  std::uint64_t expiredCount() const;
  // The memory that it needs, by a formula of its contents. An expired key counts until freed.
  std::uint64_t bytes() const { return bytes_; }
  std::uint64_t digest() const;

  // The present contents, which another thread may save and destroy while these change.
  struct Frozen {
    void save(SnapshotSink& sink) const;

    std::uint64_t salt = 0;  // 0 before the first entry
    Millis now = 0;
    std::uint64_t revision = 0;
    Deletions deletions = {};
    ItemTree items = {};  // an item's rank is the hash of its key
  };
  Frozen freeze() const { return stored_; }
  // Reads exactly what save() wrote, into a new object. Returns false for other bytes.
  bool load(SnapshotSource& source);

 private:
  ItemTree::Place placeOf(std::string_view key) const { return {xxh3(key, stored_.salt), key}; }
  bool isLive(const Item& item) const { return item.deadline() >= now(); }
  ItemPointer exchange(ItemTree::Place place, const ItemPointer& item);
  void put(ItemTree::Place place, ItemPointer item, Millis deadline);
  void remove(ItemTree::Place place);
  bool loadItems(SnapshotSource& source);

  Frozen stored_ = {};

  // These follow from the items.
  ItemTree byDeadline_ = {};  // of those that have one
  std::uint64_t bytes_ = 0;
  std::uint64_t itemsDigest_ = 0;

  std::vector<ItemTree> garbage_ = {};  // what clear() has left to free
};

}  // namespace raft::redis
