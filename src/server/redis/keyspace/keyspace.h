// The keys of one database, and their values. Every result depends only on the state that a
// snapshot holds.
#pragma once
#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "machine/state_machine.h"
#include "raft/random.h"
#include "redis/keyspace/changes.h"
#include "redis/keyspace/garbage.h"
#include "redis/keyspace/item.h"
#include "redis/keyspace/keyspace_events.h"
#include "redis/keyspace/tree.h"
#include "redis/limits.h"

namespace raft::redis {

// The revisions at which deleted keys were last written, for WATCH. The table has a fixed size, so
// a new tombstone may evict an older one. That can cause false positives, but no false negatives.
struct Tombstones {
  struct Bucket {
    std::uint64_t hash = 0;      // the hash of the key that was deleted last
    std::uint64_t revision = 0;  // that key's last write; 0: the bucket is empty
    std::uint64_t horizon = 0;   // the highest revision that this bucket has evicted
  };

  void add(std::uint64_t hash, std::uint64_t revision);
  // Overwrites the bucket that `bucket.hash` maps to.
  void put(const Bucket& bucket);
  bool mayBeWrittenAfter(std::uint64_t hash, std::uint64_t revision) const;
  // Whether the buckets still give `digest`.
  bool isIntact() const;

  std::vector<Bucket> buckets = {};  // none before the first deletion
  std::uint64_t horizon = 0;         // the revision of the last change to all keys that left none
  std::uint64_t digest = 0;          // covers the buckets
};

// Copies are cheap, since they share their trees. The keys are ordered by a salted hash.
class Keyspace {
 public:
  // Tells it of later changes, but not of a load(). It must outlive them.
  void setObserver(const Observer* observer) { observer_ = observer; }
  // The keyspace itself publishes `new`, and `expired` when it frees or replaces an expired key.
  // The commands publish all other events, by notify().
  void setEventSource(EventSource events) { events_ = events; }
  void notify(EventClass kind, std::string_view event, std::string_view key) const {
    if (events_.has(kind) && observer_ != nullptr) events_.publish(*observer_, event, key);
  }
  bool publishes(EventClass kind) const { return events_.has(kind); }

  // The store calls this before each request. It moves the time forward, never back, and frees a
  // bounded number of expired keys. The first seed becomes the salt of the keys' hash.
  void advance(Millis now, std::uint64_t seed);
  // Moves the time forward to `from`, and then back to `to`, with all deadlines and the times of
  // streams' groups. It visits each key. It does nothing unless `from` or now() is after `to`.
  // Unless it `keepsAges`, each moved deadline counts as a write, for eviction and for WATCH.
  void setTimeBack(Millis from, Millis to, bool keepsAges = true);
  // The same for a later time.
  void setTimeAhead(Millis from, Millis to);
  // Frees all keys that have expired, however many they are.
  void freeExpired();
  // Frees an expired key, or else some expired fields of a hash, and returns how many. Requires
  // that nextDeadline() is before now().
  std::uint64_t expireFirst();
  Millis now() const { return state_.now; }
  std::uint64_t salt() const { return state_.salt; }
  // The earliest deadline of a key or a field that is not freed yet, or `never`.
  Millis nextDeadline() const;
  // The earliest deadline among the keys that have not expired.
  Millis nextLiveDeadline() const;

  // Returns null if the key is missing or has expired. The item is valid until the next change.
  const Item* find(std::string_view key) const;
  // A hint that these keys are used next. Requires at most maxPrefetchedKeys.
  void prefetch(std::span<const std::string_view> keys) const;
  // Returns null if there is no key. Adds the number of expired keys that it skips to `skipped`.
  const Item* randomItem(Random& random, std::uint64_t& skipped) const;
  // Looks at about `count` keys from the cursor on, and visits those that have not expired. Returns
  // the next cursor, which is below 2^53. Cursor 0 is the beginning and the end.
  std::uint64_t scan(std::uint64_t cursor, std::uint64_t count,
                     const std::function<void(const Item&)>& visit) const;

  // For sampling: all items, or those with a deadline in its order. Expired ones are among them.
  const ItemTree& items(bool withDeadline) const {
    return withDeadline ? deadlines_.ofKeys : state_.items;
  }

  // Keys and values have at most maxItemBytes. `value` may point into an item.
  void set(std::string_view key, std::string_view value, Millis deadline = never);
  // Replaces the key's value, whatever its type. Without elements, it deletes the key.
  void set(std::string_view key, ValueType type, Elements elements, Millis deadline = never);
  // Gives the key the item's value and deadline. They share the value until one changes.
  void copy(std::string_view key, const Item& item);
  // Calls `change(Elements&)`, which must not use the keyspace. It returns whether WATCH sees
  // a change. Requires that the key is missing or has this type. A missing key has no
  // elements, and a key that is left without any is deleted.
  void edit(std::string_view key, ValueType type, const auto& change) {
    Edit edit = beginEdit(key, type);
    endEdit(edit, change(Item::editElements(edit.item)));
  }
  // As edit(), for a change of a hash that may give its first field a deadline.
  void editFields(std::string_view key, const auto& change) {
    Edit edit = beginEdit(key, ValueType::Hash);
    const bool hasChanged = change(Item::editElements(edit.item));
    Item::noteFieldDeadlines(edit.item);
    endEdit(edit, hasChanged);
  }
  // Requires that find() finds a string. Zeros fill a gap before `offset`.
  void write(std::string_view key, std::uint64_t offset, std::string_view bytes);
  // Requires that find() finds the key.
  void setDeadline(std::string_view key, Millis deadline);
  // Returns whether the key existed.
  bool erase(std::string_view key, Change::Cause cause = Change::Cause::Command);
  // Deletes all keys, without events. Later changes free their memory incrementally.
  void clear();
  // Exchanges all keys of two databases. For WATCH, each key of both has changed then.
  static void swap(Keyspace& one, Keyspace& other);

  // From now on, it logs what undo() needs. The time must not change meanwhile.
  // With `patchesStrings`, write() and setDeadline() do not copy a large string.
  void beginUndoLog(bool patchesStrings);
  // Takes back all changes since then, without events. Only endUndoLog() may follow.
  void undo();
  // Returns the bytes of the strings that it has copied for the log.
  std::uint64_t endUndoLog();

  // A counter that grows with each change.
  std::uint64_t revision() const { return state_.revision; }
  // Requires a revision above the present one. WATCH sees nothing.
  void skipToRevision(std::uint64_t revision) { state_.revision = revision; }
  // Later writes get higher revisions than this. It changes no state, so WATCH sees nothing.
  // Snapshots leave it out: set it before each command.
  void setRevisionFloor(std::uint64_t floor) { revisionFloor_ = floor; }
  std::uint64_t revisionFloor() const { return revisionFloor_; }
  // For WATCH: whether the key was written, was deleted or has expired since that revision. If the
  // key was missing then and is missing now, true may be a false positive (see Tombstones).
  bool hasChanged(std::string_view key, std::uint64_t revision, bool existed) const;

  // The number of keys that have not expired, and of those among them that have a deadline.
  std::uint64_t size() const { return state_.items.size() - expiredCount(); }
  std::uint64_t expiringCount() const {
    return deadlines_.ofKeys.size() - countExpiredIn(deadlines_.ofKeys);
  }
  // The hashes with a deadline of a field, until that is freed.
  std::uint64_t countWithFieldDeadlines() const { return deadlines_.ofFirstFields.size(); }
  // The number of keys that have expired and are not freed yet.
  std::uint64_t expiredCount() const;
  // The memory usage, by a formula that is the same on all members. Expired keys count until freed.
  std::uint64_t bytes() const { return bytes_.all; }
  std::uint64_t bytesWithDeadline() const { return bytes_.withDeadline; }
  std::uint64_t digest() const;

  // Each write frees as many bytes of garbage as it adds, so data and garbage together do not grow
  // while there is garbage. This returns the bytes for which it had none, since the last call.
  std::uint64_t takeDebt() { return std::exchange(debtBytes_, 0); }
  // As Garbage::freeBytes(). No result depends on it, but no other thread may use this object.
  std::uint64_t freeGarbage(std::uint64_t bytes) const { return garbage_.freeBytes(bytes); }

  // A point-in-time copy. Another thread may save and destroy it while the keyspace changes.
  struct Frozen {
    void save(SnapshotSink& sink) const;

    std::uint64_t salt = 0;  // 0 before the first entry
    Millis now = 0;
    std::uint64_t revision = 0;
    Tombstones tombstones = {};
    ItemTree items = {};            // an item's rank is the hash of its key
    std::uint64_t itemsDigest = 0;  // save() checks the items against it
  };
  Frozen freeze() const { return state_; }
  // Reads what save() wrote. Requires an empty keyspace. Returns false if the bytes are invalid.
  bool load(SnapshotSource& source);

 private:
  // An item that is outside the trees, so that it can change in place unless a copy holds it.
  struct Edit {
    std::uint64_t rank = 0;
    ItemPointer item = {};
    std::uint64_t oldBytes = 0;  // 0: the key was missing
  };
  Edit beginEdit(std::string_view key, ValueType type);
  void endEdit(Edit& edit, bool hasChanged);
  void freeGarbageFor(std::uint64_t newBytes);

  struct Deadlines {
    ItemTree ofKeys = {};         // the items with a deadline, by Item::end()
    ItemTree ofLastFields = {};   // the others that have an end, by that
    ItemTree ofFirstFields = {};  // all with deadlines of fields, by the earliest
  };
  struct Bytes {
    std::uint64_t all = 0;
    std::uint64_t withDeadline = 0;
  };
  // Takes back the changes that a string has had in place.
  struct Patches {
    std::uint64_t size = 0;
    Millis deadline = never;
    std::uint64_t revision = 0;
    std::vector<std::pair<std::uint64_t, std::string>> parts = {};  // offsets and old bytes
    std::uint64_t bytes = 0;                                        // the memory of `parts`
  };
  // What was there before the first change of each part.
  struct UndoLog {
    std::map<std::string, ItemPointer, std::less<>> items = {};   // null: the key was missing
    std::map<std::uint64_t, Tombstones::Bucket> tombstones = {};  // by their place
    std::map<std::string, Patches, std::less<>> patches = {};     // older than the key's item above
    bool patchesStrings = false;
    std::uint64_t revision = 0;
    std::uint64_t tombstoneDigest = 0;
    bool hadTombstones = false;
    // Before clear() or swap(): `state_` and the two members that are derived from it.
    std::optional<std::tuple<Frozen, Deadlines, Bytes>> contents = {};

    std::uint64_t copiedBytes = 0;
    std::uint64_t delayedBytes = 0;  // what freeGarbageFor() has put off
  };
  bool logOldItem(std::string_view key, const ItemPointer& old);
  void logRewrite(const ItemPointer& item);
  bool logPatch(const Item& item, std::uint64_t offset, std::uint64_t size);
  void undoPatches(std::string_view key, const Patches& patches);
  void logContents();
  void addTombstone(std::uint64_t rank, std::uint64_t revision);

  ItemTree::SortKey sortKeyOf(std::string_view key) const { return {xxh3(key, state_.salt), key}; }
  bool isLive(const Item& item) const { return item.end() >= now(); }
  std::uint64_t nextRevision() {
    return state_.revision = std::max(revision(), revisionFloor_) + 1;
  }
  ItemPointer exchange(ItemTree::SortKey sortKey, const ItemPointer& item);
  void addDerived(std::uint64_t rank, const ItemPointer& item);
  void removeDerived(std::uint64_t rank, const Item& item);
  void put(ItemTree::SortKey sortKey, ItemPointer item, Millis deadline);
  void rewrite(std::uint64_t rank, ItemPointer& item, Millis deadline, const auto& change);
  void remove(ItemTree::SortKey sortKey, Change::Cause cause);
  void countIfExpired(const Item& old) const;
  void noteNewItem(ItemTree::SortKey sortKey, bool isAlwaysNew = false) const;
  void noteChange(const Item& item, Change::Cause cause = Change::Cause::Command) const;
  void record(std::optional<std::string_view> key,
              Change::Cause cause = Change::Cause::Command) const;

  // keyspace_expiry.cpp
  // Adds the item to `deadlines_`, or removes it if `pointer` is null.
  void index(const Item& item, const ItemPointer& pointer);
  std::uint64_t countExpiredIn(const ItemTree& index) const;
  std::uint64_t expireFieldsOf(std::string_view key);
  void moveTime(Millis from, Millis to, bool keepsAges);
  void moveDeadlinesBack(const std::string& key, Millis by);
  void notifyExpired(const Item& item) const;

  Frozen state_ = {};

  // Derived from the items, so snapshots leave them out.
  Deadlines deadlines_ = {};
  Bytes bytes_ = {};

  std::uint64_t revisionFloor_ = 0;
  mutable Garbage garbage_ = {};
  std::uint64_t debtBytes_ = 0;  // written, with no garbage freed for them yet
  std::optional<UndoLog> undo_ = {};
  const Observer* observer_ = nullptr;
  EventSource events_ = {};
};

}  // namespace raft::redis
