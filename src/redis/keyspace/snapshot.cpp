// The keyspace in a snapshot. This is a stored format. Numbers have their lowest byte first.
//
// | bytes | contents                                                            |
// |-------|---------------------------------------------------------------------|
// | 1     | the version: 1                                                      |
// | 8     | the salt                                                            |
// | 8     | the time                                                            |
// | 8     | the revision                                                        |
// | 8     | the horizon of all deletions                                        |
// | 8     | the number of buckets of deletions that are not empty               |
// | 24    | for each, in their order: its hash, its revision, its horizon       |
// | 8     | the number of items, with those that have expired and are not freed |
//
// The items follow, in the order of XXH3(key, salt), and then of the keys:
//
// | 1     | the type: 0 is a string; a new type takes the next number           |
// | 8     | the deadline; 2^63 - 1: none                                        |
// | 8     | the revision of its last write                                      |
// | 4     | the size of the key                                                 |
// | 4     | the size of the value                                               |
// |       | the key, then the value                                             |
#include <algorithm>
#include <string>
#include <tuple>

#include "redis/keyspace/keyspace.h"

namespace raft::redis {
namespace {

constexpr std::uint64_t keyspaceVersion = 1;
constexpr std::uint64_t stringItemType = 0;

// Gathers small parts, since each call of the sink has a cost.
class KeyspaceWriter {
 public:
  explicit KeyspaceWriter(SnapshotSink& sink) : sink_(sink) {}

  void number(std::uint64_t value, int bytes = 8) {
    for (int i = 0; i < bytes; ++i) buffer_ += static_cast<char>(value >> (8 * i));
  }
  void text(std::string_view bytes) {
    if (buffer_.size() + bytes.size() > bufferBytes) flush();
    if (bytes.size() > bufferBytes) return sink_.write(bytes);
    buffer_ += bytes;
  }
  void flush() {
    sink_.write(buffer_);
    buffer_.clear();
  }

 private:
  static constexpr std::size_t bufferBytes = std::size_t{64} << 10;

  SnapshotSink& sink_;
  std::string buffer_ = {};
};

// The next bytes of a snapshot, as numbers.
class FixedFields {
 public:
  FixedFields(SnapshotSource& source, std::uint64_t size)
      : rest_(source.read(size)), isWhole_(rest_.size() == size) {}

  bool isWhole() const { return isWhole_; }
  // Requires isWhole().
  std::uint64_t number(std::size_t bytes = 8) {
    std::uint64_t value = 0;
    for (std::size_t i = 0; i < bytes; ++i) {
      value |= std::uint64_t{static_cast<unsigned char>(rest_[i])} << (8 * i);
    }
    rest_.remove_prefix(bytes);
    return value;
  }

 private:
  std::string_view rest_;
  bool isWhole_;
};

void saveDeletions(KeyspaceWriter& out, const Deletions& deletions) {
  const auto isUsed = [](const Deletions::Bucket& bucket) { return bucket.revision != 0; };
  out.number(deletions.horizon);
  out.number(static_cast<std::uint64_t>(std::ranges::count_if(deletions.buckets, isUsed)));
  for (const Deletions::Bucket& bucket : deletions.buckets) {
    if (!isUsed(bucket)) continue;
    for (const std::uint64_t field : {bucket.hash, bucket.revision, bucket.horizon}) {
      out.number(field);
    }
  }
}

bool loadDeletions(SnapshotSource& source, std::uint64_t revision, Deletions& deletions) {
  FixedFields head(source, 8 + 8);
  if (!head.isWhole()) return false;
  deletions.horizon = head.number();
  std::uint64_t nextBucket = 0;
  for (std::uint64_t left = head.number(); left > 0; --left) {
    FixedFields fields(source, 8 + 8 + 8);
    if (!fields.isWhole()) return false;
    const Deletions::Bucket bucket = {fields.number(), fields.number(), fields.number()};
    const std::uint64_t index = bucket.hash % Deletions::bucketCount;
    if (index < nextBucket || bucket.revision == 0) return false;
    if (std::max(bucket.revision, bucket.horizon) > revision) return false;
    deletions.put(bucket);
    nextBucket = index + 1;
  }
  return deletions.horizon <= revision;
}

// Null for other bytes.
ItemPointer loadItem(SnapshotSource& source, std::uint64_t lastRevision) {
  FixedFields head(source, 1 + 8 + 8 + 4 + 4);
  if (!head.isWhole() || head.number(1) != stringItemType) return {};
  const auto deadline = static_cast<Millis>(head.number());
  const std::uint64_t revision = head.number();
  const std::uint64_t keySize = head.number(4);
  const std::uint64_t size = keySize + head.number(4);
  if (deadline < 0 || revision == 0 || revision > lastRevision || size > source.left()) return {};
  const std::string_view text = source.read(size);
  if (text.size() != size) return {};
  ItemPointer item = Item::make(text.substr(0, keySize), text.substr(keySize));
  Item::stamp(item, deadline, revision);
  return item;
}

}  // namespace

void Keyspace::Frozen::save(SnapshotSink& sink) const {
  KeyspaceWriter out(sink);
  out.number(keyspaceVersion, 1);
  out.number(salt);
  out.number(static_cast<std::uint64_t>(now));
  out.number(revision);
  saveDeletions(out, deletions);
  out.number(items.size());
  items.visitFrom(0, [&](std::uint64_t, const Item& item) {
    out.number(stringItemType, 1);
    out.number(static_cast<std::uint64_t>(item.deadline()));
    out.number(item.revision());
    out.number(item.key().size(), 4);
    out.number(item.value().size(), 4);
    out.text(item.key());
    out.text(item.value());
    return true;
  });
  out.flush();
}

bool Keyspace::load(SnapshotSource& source) {
  FixedFields head(source, 1 + 8 + 8 + 8);
  if (!head.isWhole() || head.number(1) != keyspaceVersion) return false;
  stored_.salt = head.number();
  stored_.now = static_cast<Millis>(head.number());
  stored_.revision = head.number();
  return now() >= 0 && loadDeletions(source, revision(), stored_.deletions) && loadItems(source);
}

bool Keyspace::loadItems(SnapshotSource& source) {
  FixedFields head(source, 8);
  if (!head.isWhole()) return false;
  const std::uint64_t count = head.number();
  ItemTree::Place last;
  for (std::uint64_t i = 0; i < count; ++i) {
    const ItemPointer item = loadItem(source, revision());
    if (!item) return false;
    const ItemTree::Place place = placeOf(item->key());
    if (i > 0 && std::tie(place.rank, place.key) <= std::tie(last.rank, last.key)) return false;
    exchange(place, item);
    last = place;
  }
  return true;
}

}  // namespace raft::redis
