// The entries of a stream. stream_groups.h has its groups, and stream_records.h the stored format.
//
// All functions take the elements of a missing key for an empty stream. What they return is valid
// until the next change.
#pragma once
#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "redis/keyspace/elements.h"
#include "redis/keyspace/stream_id.h"

namespace raft::redis::streams {

// A stream's elements from `begin` on, and before `end`.
struct Positions {
  std::uint64_t begin = 0;
  std::uint64_t end = 0;

  std::uint64_t size() const { return end - begin; }
  // At most this many of them.
  Positions first(std::uint64_t count) const { return {begin, begin + std::min(count, size())}; }
  Positions last(std::uint64_t count) const { return {end - std::min(count, size()), end}; }
};

struct Metadata {
  Id lastId = minId;  // no entry has a higher one
  Id maxDeletedId = minId;
  std::uint64_t entriesAdded = 0;
  std::uint64_t nextNumber = 0;  // for a group or a consumer
};

Metadata metadataOf(const Elements& stream);
// This creates the stream, if it is missing.
void putMetadata(Elements& stream, const Metadata& metadata);

struct Entry {
  Id id = minId;
  std::string_view fields = {};  // from packFields()
};

// Packs fields and their values.
std::string packFields(std::span<const std::string_view> words);
// Removes the first field or value, and returns it. Returns nothing if there is no whole one.
std::optional<std::string_view> takeField(std::string_view& fields);

// The entries have the positions below this number.
std::uint64_t lengthOf(const Elements& stream);
Positions entriesIn(const Elements& stream, IdRange ids);
// Requires an element at the position of an entry.
Entry entryOf(Element element);
// Only the last entry, if any, and later ones have a higher id.
Id idBeforeLastEntry(const Elements& stream);
std::optional<Entry> findEntry(const Elements& stream, Id id);

// Requires an id above Metadata::lastId.
void appendEntry(Elements& stream, Entry entry);
// Returns whether it was there. It stays pending, if it is.
bool deleteEntry(Elements& stream, Id id);

// For the elements of a snapshot, whose keys ascend: whether they have all that commands rely on.
bool isWellFormed(const Elements& stream);

}  // namespace raft::redis::streams
