// The keyspace in a snapshot. This is a stored format. Numbers are little-endian.
//
// | bytes | contents                                                            |
// |-------|---------------------------------------------------------------------|
// | 1     | the version: 1                                                      |
// | 8     | the salt                                                            |
// | 8     | the time                                                            |
// | 8     | the revision                                                        |
// | 8     | the horizon of the tombstones                                       |
// | 8     | the number of buckets of tombstones that are not empty              |
// | 24    | for each, in their order: its hash, its revision, its horizon       |
// | 8     | the number of items, with those that have expired and are not freed |
//
// The items follow, in the order of XXH3(key, salt), and then of the keys:
//
// | 1     | the ValueType (item.h); version 1 of the store has only 0, a string |
// | 8     | the deadline; 2^63 - 1: none                                        |
// | 8     | the revision of its last write                                      |
// | 4     | the size of the key                                                 |
// | 4     | the size of the string; 0 for another type                          |
// |       | the key, then the string                                            |
//
// An item of another type goes on with its elements, in their order:
//
// | 8     | their number                                                        |
// | 4     | for each: the size of its key                                       |
// | 4     | the size of its value                                               |
// |       | its key, then its value                                             |
#include "redis/keyspace/snapshot.h"

#include <algorithm>
#include <optional>
#include <string>
#include <tuple>
#include <utility>

#include "raft/little_endian.h"
#include "redis/keyspace/hash_fields.h"
#include "redis/keyspace/hashed.h"
#include "redis/keyspace/sorted_set.h"
#include "redis/keyspace/stream.h"

namespace raft::redis {
namespace {

constexpr std::uint64_t keyspaceVersion = 1;
// Ten million writes a second take a century to reach it, and another to overflow an item.
constexpr std::uint64_t maxLoadedRevision = Item::maxRevision / 2;

// Buffers small writes, since each call of the sink has a cost.
class KeyspaceWriter {
 public:
  explicit KeyspaceWriter(SnapshotSink& sink) : sink_(sink) {}

  template <std::size_t width = 8>
  void number(std::uint64_t value) {
    appendLittleEndian<width>(buffer_, value);
  }
  void text(std::string_view bytes) {
    if (buffer_.size() + bytes.size() > bufferBytes) flush();
    if (bytes.size() > bufferBytes) return sink_.write(bytes);
    buffer_ += bytes;
  }
  void pair(std::string_view key, std::string_view value) {
    number<4>(key.size());
    number<4>(value.size());
    text(key);
    text(value);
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

// Reads a record of fixed size from a snapshot, and decodes its numbers in order.
class RecordReader {
 public:
  RecordReader(SnapshotSource& source, std::uint64_t size)
      : rest_(source.read(size)), isComplete_(rest_.size() == size) {}

  bool isComplete() const { return isComplete_; }
  // Requires isComplete().
  template <std::size_t width = 8>
  std::uint64_t number() {
    const std::uint64_t value = loadLittleEndian<width>(rest_);
    rest_.remove_prefix(width);
    return value;
  }

 private:
  std::string_view rest_;
  bool isComplete_;
};

void saveTombstones(KeyspaceWriter& out, const Tombstones& tombstones) {
  const auto isUsed = [](const Tombstones::Bucket& bucket) { return bucket.revision != 0; };
  out.number(tombstones.horizon);
  out.number(static_cast<std::uint64_t>(std::ranges::count_if(tombstones.buckets, isUsed)));
  for (const Tombstones::Bucket& bucket : tombstones.buckets) {
    if (!isUsed(bucket)) continue;
    for (const std::uint64_t field : {bucket.hash, bucket.revision, bucket.horizon}) {
      out.number(field);
    }
  }
}

bool loadTombstones(SnapshotSource& source, std::uint64_t revision, Tombstones& tombstones) {
  RecordReader head(source, 8 + 8);
  if (!head.isComplete()) return false;
  tombstones.horizon = head.number();
  std::uint64_t nextBucket = 0;
  for (std::uint64_t left = head.number(); left > 0; --left) {
    RecordReader fields(source, 8 + 8 + 8);
    if (!fields.isComplete()) return false;
    const Tombstones::Bucket bucket = {fields.number(), fields.number(), fields.number()};
    const std::uint64_t index = bucket.hash % tombstoneBuckets;
    if (index < nextBucket || bucket.revision == 0) return false;
    if (std::max(bucket.revision, bucket.horizon) > revision) return false;
    tombstones.put(bucket);
    nextBucket = index + 1;
  }
  return tombstones.horizon <= revision;
}

// Reads what KeyspaceWriter::pair() wrote. The result is valid until the source's next read.
std::optional<Element> loadPair(SnapshotSource& source) {
  RecordReader head(source, 4 + 4);
  if (!head.isComplete()) return std::nullopt;
  const std::uint64_t keySize = head.number<4>();
  const std::uint64_t size = keySize + head.number<4>();
  if (size > source.left()) return std::nullopt;
  const std::string_view text = source.read(size);
  if (text.size() != size) return std::nullopt;
  return Element{text.substr(0, keySize), text.substr(keySize)};
}

ElementKey parseKey(ValueType type, const Element& stored) {
  if (type == ValueType::SortedSet) return sorted_set::parseKey(stored.key.text, stored.value);
  const bool hasNames = type == ValueType::Hash || type == ValueType::Set;
  return hasNames ? hashed::parseKey(stored.key.text) : stored.key;
}

// Whether commands could have made these elements. The commands rely on that.
bool isWellFormed(ValueType type, const Elements& elements) {
  if (elements.empty() || (type != ValueType::List && !keysAscend(elements))) return false;
  switch (type) {
    case ValueType::List: return elements.visit([](Element one) { return one.key.text.empty(); });
    case ValueType::Hash: return fields::isWellFormed(elements);
    case ValueType::Set:
      return elements.visit(
          [](Element one) { return hashed::hasValidKey(one) && one.value.empty(); });
    case ValueType::SortedSet: return sorted_set::isWellFormed(elements);
    case ValueType::Stream: return streams::isWellFormed(elements);
    default: return false;
  }
}

void writeElements(KeyspaceWriter& out, const Elements& elements) {
  out.number(elements.size());
  elements.visit([&](const Element& element) {
    const ElementKey& key = element.key;
    key.head == ElementKey::Head::None ? out.pair(key.text, element.value)
                                       : out.pair(key.bytes(), element.value);
    return true;
  });
}

void writeHead(KeyspaceWriter& out, const Keyspace::Frozen& state, std::uint64_t items) {
  out.number<1>(keyspaceVersion);
  out.number(state.salt);
  out.number(static_cast<std::uint64_t>(state.now));
  out.number(state.revision);
  saveTombstones(out, state.tombstones);
  out.number(items);
}

void writeItem(KeyspaceWriter& out, const Item& item) {
  out.number<1>(std::to_underlying(item.type()));
  out.number(static_cast<std::uint64_t>(item.deadline()));
  out.number(item.revision());
  out.pair(item.key(), item.value());
  if (item.type() == ValueType::SortedSet)
    return writeElements(out, sorted_set::unfolded(item.elements()));
  if (item.type() != ValueType::String) writeElements(out, item.elements());
}

}  // namespace

void saveElements(SnapshotSink& sink, const Elements& elements) {
  KeyspaceWriter out(sink);
  writeElements(out, elements);
  out.flush();
}

bool loadElements(SnapshotSource& source, Elements& elements, ValueType type) {
  RecordReader head(source, 8);
  if (!head.isComplete()) return false;
  for (const std::uint64_t count = head.number(); elements.size() < count;) {
    const std::optional<Element> element = loadPair(source);
    if (!element || element->key.size() + element->value.size() > maxElementBytes) return false;
    elements.insert(elements.size(), {parseKey(type, *element), element->value});
  }
  return true;
}

bool keysAscend(const Elements& elements) {
  std::optional<std::pair<std::uint64_t, ElementKey>> last;  // with its prefix
  return elements.visit([&](const Element& element) {
    const std::uint64_t prefix = element.key.prefix();
    const bool ascends =
        !last || last->first < prefix ||
        (last->first == prefix && std::is_lt(last->second.compareTie(element.key)));
    last.emplace(prefix, element.key);
    return ascends;
  });
}

void saveStoreHead(SnapshotSink& sink, const StoreHead& head) {
  std::string bytes;
  if (head.digest) {
    bytes = snapshotMagicOfDigest;
    appendLittleEndian(bytes, *head.digest);
  }
  sink.write(bytes.append(head.hasExtras ? snapshotMagicWithExtras : snapshotMagic));
}

std::optional<StoreHead> loadStoreHead(SnapshotSource& source) {
  StoreHead head;
  std::string_view magic = source.read(snapshotMagic.size());
  if (magic == snapshotMagicOfDigest) {
    RecordReader digest(source, 8);
    if (!digest.isComplete()) return std::nullopt;
    head.digest = digest.number();
    magic = source.read(snapshotMagic.size());
  }
  head.hasExtras = magic == snapshotMagicWithExtras;
  if (!head.hasExtras && magic != snapshotMagic) return std::nullopt;
  return head;
}

void saveKeyspaceHead(SnapshotSink& sink, const Keyspace::Frozen& state, std::uint64_t items) {
  KeyspaceWriter out(sink);
  writeHead(out, state, items);
  out.flush();
}

void saveItem(SnapshotSink& sink, const Item& item) {
  KeyspaceWriter out(sink);
  writeItem(out, item);
  out.flush();
}

std::optional<std::uint64_t> loadKeyspaceHead(SnapshotSource& source, Keyspace::Frozen& state) {
  RecordReader head(source, 1 + 8 + 8 + 8);
  if (!head.isComplete() || head.number<1>() != keyspaceVersion) return std::nullopt;
  state.salt = head.number();
  state.now = static_cast<Millis>(head.number());
  state.revision = head.number();
  if (state.now < 0 || state.revision > maxLoadedRevision) return std::nullopt;
  if (!loadTombstones(source, state.revision, state.tombstones)) return std::nullopt;
  RecordReader items(source, 8);
  if (!items.isComplete()) return std::nullopt;
  return items.number();
}

ItemPointer loadItem(SnapshotSource& source, std::uint64_t lastRevision) {
  RecordReader head(source, 1 + 8 + 8);
  if (!head.isComplete()) return {};
  const auto type = static_cast<ValueType>(head.number<1>());
  const auto deadline = static_cast<Millis>(head.number());
  const std::uint64_t revision = head.number();
  const std::optional<Element> pair = loadPair(source);
  if (type > ValueType::Stream || !pair || deadline < 0 || revision == 0 || revision > lastRevision)
    return {};
  const bool isString = type == ValueType::String;
  if (!isString && !pair->value.empty()) return {};
  const std::string_view key = pair->key.text;
  ItemPointer item = isString ? Item::make(key, pair->value) : Item::make(key, type, {});
  if (!isString) {
    Elements& elements = Item::editElements(item);
    if (!loadElements(source, elements, type) || !isWellFormed(type, elements)) return {};
    if (type == ValueType::SortedSet) sorted_set::fold(elements);
  }
  Item::noteFieldDeadlines(item);
  Item::setMetadata(item, deadline, revision);
  return item;
}

// Each part is checked after it is copied, so that a bit which flips in between is found.
void Keyspace::Frozen::save(SnapshotSink& sink) const {
  KeyspaceWriter out(sink);
  writeHead(out, *this, items.size());
  std::uint64_t found = 0;
  items.visitFrom(0, [&](std::uint64_t, const Item& item) {
    writeItem(out, item);
    found += hashWith(xxh3(item.key(), salt), item.digest());
    if (!item.isIntact()) sink.isCorrupt = true;
    return true;
  });
  if (found != itemsDigest || !tombstones.isIntact()) sink.isCorrupt = true;
  out.flush();
}

bool Keyspace::load(SnapshotSource& source) {
  const std::optional<std::uint64_t> count = loadKeyspaceHead(source, state_);
  if (!count) return false;
  ItemTree::SortKey last;
  for (std::uint64_t i = 0; i < *count; ++i) {
    const ItemPointer item = loadItem(source, revision());
    if (!item) return false;
    const ItemTree::SortKey sortKey = sortKeyOf(item->key());
    if (i > 0 && std::tie(sortKey.rank, sortKey.key) <= std::tie(last.rank, last.key)) return false;
    exchange(sortKey, item);
    last = sortKey;
  }
  return true;
}

}  // namespace raft::redis
