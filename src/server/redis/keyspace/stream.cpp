#include "redis/keyspace/stream.h"

#include "redis/keyspace/stream_records.h"

namespace raft::redis::streams {

using namespace records;

Metadata metadataOf(const Elements& stream) {
  const std::optional<std::string_view> value = stream.find(pack(Tag::Metadata));
  if (!value) return {};
  Unpacker fields = {*value};
  return {fields.id(), fields.id(), fields.number(), fields.number()};
}

void putMetadata(Elements& stream, const Metadata& metadata) {
  const auto& [lastId, maxDeletedId, entriesAdded, nextNumber] = metadata;
  stream.put(pack(Tag::Metadata), pack(lastId, maxDeletedId, entriesAdded, nextNumber));
}

std::string packFields(std::span<const std::string_view> words) {
  std::string fields;
  for (const std::string_view word : words) {
    fields += static_cast<char>(std::min<std::size_t>(word.size(), longSizeMark));
    if (word.size() >= longSizeMark) append(fields, std::uint64_t{word.size()});
    fields += word;
  }
  return fields;
}

std::optional<std::string_view> takeField(std::string_view& fields) {
  if (fields.empty()) return std::nullopt;
  std::uint64_t size = static_cast<unsigned char>(fields[0]);
  Unpacker after = {fields.substr(1)};
  if (size == longSizeMark) {
    if (after.rest.size() < numberBytes) return std::nullopt;
    size = after.number();
  }
  if (size > after.rest.size()) return std::nullopt;
  fields = after.rest.substr(size);
  return after.rest.substr(0, size);
}

std::uint64_t lengthOf(const Elements& stream) { return stream.countBelow(pack(Tag::Metadata)); }

Positions entriesIn(const Elements& stream, IdRange ids) {
  return withIds(stream, pack(Tag::Entry), ids);
}

Entry entryOf(Element element) { return {idAtEndOf(element.key.text), element.value}; }

std::optional<Entry> findEntry(const Elements& stream, Id id) {
  const std::optional<std::string_view> fields = stream.find(pack(Tag::Entry, id));
  if (!fields) return std::nullopt;
  return Entry{id, *fields};
}

void appendEntry(Elements& stream, Entry entry) {
  Metadata metadata = metadataOf(stream);
  metadata.lastId = entry.id;
  ++metadata.entriesAdded;
  putMetadata(stream, metadata);
  stream.put(pack(Tag::Entry, entry.id), entry.fields);
}

bool deleteEntry(Elements& stream, Id id) {
  if (!stream.remove(pack(Tag::Entry, id))) return false;
  Metadata metadata = metadataOf(stream);
  metadata.maxDeletedId = std::max(metadata.maxDeletedId, id);
  putMetadata(stream, metadata);
  return true;
}

Id idBeforeLastEntry(const Elements& stream) {
  const Positions all = entriesIn(stream, {});
  return all.size() == 0 ? minId : entryOf(stream.at(all.end - 1)).id.previous().value_or(minId);
}

}  // namespace raft::redis::streams
