// The undo log of a keyspace. It holds the old item of each key that changes. That makes the item
// shared, so a change copies it, and of a large value only the way to the changed elements. A
// large string changes in place, and the log holds the bytes that it loses.
#include <ranges>

#include "redis/keyspace/keyspace.h"

namespace raft::redis {

void Keyspace::beginUndoLog(bool patchesStrings) {
  const Tombstones& tombstones = state_.tombstones;
  undo_.emplace(UndoLog{.patchesStrings = patchesStrings,
                        .revision = revision(),
                        .tombstoneDigest = tombstones.digest,
                        .hadTombstones = !tombstones.buckets.empty()});
}

void Keyspace::undo() {
  if (!undo_) return;
  UndoLog log = std::move(*undo_);
  undo_.reset();
  if (log.contents) {
    std::tie(state_, deadlines_, bytes_) = std::move(*log.contents);
  }
  for (const auto& [key, item] : log.items) {
    if (const ItemPointer undone = exchange(sortKeyOf(key), item)) garbage_.add(*undone);
  }
  for (const auto& [key, patches] : log.patches) undoPatches(key, patches);
  Tombstones& tombstones = state_.tombstones;
  for (const auto& [place, bucket] : log.tombstones) tombstones.buckets[place] = bucket;
  if (!log.hadTombstones) tombstones.buckets.clear();
  tombstones.digest = log.tombstoneDigest;
  state_.revision = log.revision;
  undo_.emplace(UndoLog{.copiedBytes = log.copiedBytes, .delayedBytes = log.delayedBytes});
}

std::uint64_t Keyspace::endUndoLog() {
  if (!undo_) return 0;
  const std::uint64_t copiedBytes = undo_->copiedBytes;
  const std::uint64_t delayedBytes = undo_->delayedBytes;
  undo_.reset();
  freeGarbageFor(delayedBytes);
  return copiedBytes;
}

// Returns whether this is the key's first change.
bool Keyspace::logOldItem(std::string_view key, const ItemPointer& old) {
  if (!undo_ || undo_->contents) return false;
  const auto place = undo_->items.lower_bound(key);
  if (place != undo_->items.end() && place->first == key) return false;
  undo_->items.emplace_hint(place, key, old);
  return true;
}

void Keyspace::logRewrite(const ItemPointer& item) {
  if (logOldItem(item->key(), item) && undo_) undo_->copiedBytes += item->value().size();
}

// Returns false if the whole item must be logged. So the patches never outgrow their string.
bool Keyspace::logPatch(const Item& item, std::uint64_t offset, std::uint64_t size) {
  const std::string_view value = item.value();
  if (!undo_ || !undo_->patchesStrings || value.size() <= maxCopiedStringBytes) return false;
  if (undo_->contents || undo_->items.contains(item.key())) return false;
  const Patches none = {value.size(), item.deadline(), item.revision()};
  Patches& patches = undo_->patches.try_emplace(std::string(item.key()), none).first->second;
  if (size == 0 || offset >= patches.size) return true;
  patches.bytes += patchOverheadBytes + size;
  if (patches.bytes > patches.size) return false;
  patches.parts.emplace_back(offset, value.substr(offset, size));
  return true;
}

void Keyspace::undoPatches(std::string_view key, const Patches& patches) {
  ItemPointer item = exchange(sortKeyOf(key), {});
  for (const auto& [offset, bytes] : std::views::reverse(patches.parts)) {
    Item::write(item, offset, bytes);
  }
  Item::truncate(item, patches.size);
  Item::setMetadata(item, patches.deadline, patches.revision);
  exchange(sortKeyOf(key), item);
}

// Call it before all keys change. The log then takes no further item.
void Keyspace::logContents() {
  if (undo_ && !undo_->contents) undo_->contents.emplace(state_, deadlines_, bytes_);
}

void Keyspace::addTombstone(std::uint64_t rank, std::uint64_t revision) {
  if (undo_ && !undo_->contents && undo_->hadTombstones) {
    const std::uint64_t place = rank % tombstoneBuckets;
    undo_->tombstones.try_emplace(place, state_.tombstones.buckets[place]);
  }
  state_.tombstones.add(rank, revision);
}

// While the log shares a value, the garbage could only let go of it, and the log would then free it
// all at once. So it waits for the end of the log, unless too much would pile up.
void Keyspace::freeGarbageFor(std::uint64_t newBytes) {
  constexpr std::uint64_t maxDelayedBytes = std::uint64_t{16} << 20;
  if (undo_) {
    undo_->delayedBytes += newBytes;
    if (undo_->delayedBytes <= maxDelayedBytes) return;
    newBytes = std::exchange(undo_->delayedBytes, 0);
  }
  debtBytes_ += freeGarbage(newBytes);
}

}  // namespace raft::redis
