// Checks the records of a stream from a snapshot. It takes them in their order, so a check may
// decode a record of an earlier kind.
#include <set>

#include "redis/keyspace/stream_groups.h"
#include "redis/keyspace/stream_records.h"

namespace raft::redis::streams {

using namespace records;

namespace {

// No stream gets there, and from there its numbers never wrap.
constexpr std::uint64_t maxNextNumber = std::uint64_t{3} << 61;

bool hasSizes(Element record, std::size_t keyBytes, std::size_t valueBytes) {
  return record.key.text.size() == keyBytes && record.value.size() == valueBytes;
}

class RecordChecker {
 public:
  // Requires that the record of the metadata has its size.
  explicit RecordChecker(const Elements& stream) : stream_(stream), metadata_(metadataOf(stream)) {}

  bool accepts(Element record) {
    if (record.key.text.empty()) return false;
    switch (static_cast<Tag>(record.key.text[0])) {
      case Tag::Entry: return isEntry(record);
      case Tag::Metadata:
        return record.key.text.size() == 1 && metadata_.nextNumber <= maxNextNumber;
      case Tag::Group: return isNewGroup(record);
      case Tag::OfGroup: return belongsToGroup(record);
    }
    return false;
  }

 private:
  bool isEntry(Element record) const {
    if (record.key.text.size() != 1 + idBytes) return false;
    Entry entry = entryOf(record);
    std::uint64_t words = 0;
    while (takeField(entry.fields)) ++words;
    return entry.fields.empty() && words > 0 && words % 2 == 0 && entry.id > minId &&
           entry.id <= metadata_.lastId;
  }

  bool isNewGroup(Element record) {
    if (record.value.size() != 2 * numberBytes + idBytes) return false;
    const std::uint64_t number = groupFrom(record).number;
    return number < metadata_.nextNumber && groups_.insert(number).second;
  }

  bool belongsToGroup(Element record) const {
    if (record.key.text.size() < partPrefixBytes) return false;
    const Group group = {.number = Unpacker{record.key.text.substr(1)}.number()};
    if (!groups_.contains(group.number)) return false;
    switch (static_cast<Part>(record.key.text[partPrefixBytes - 1])) {
      case Part::Consumer: return isConsumer(group, record);
      case Part::Name: return isName(group, record);
      case Part::Pending: return isPending(group, record);
      case Part::Owned: return isOwned(group, record);
    }
    return false;
  }

  bool isConsumer(const Group& group, Element record) const {
    if (record.value.size() != 3 * numberBytes) return false;
    const Consumer consumer = consumerFrom(record);
    return consumer.number < metadata_.nextNumber && consumer.seenTime >= 0 &&
           consumer.activeTime >= neverActive &&
           stream_.find(keyIn(group.number, Part::Name, consumer.number)) == consumer.name;
  }

  bool isName(const Group& group, Element record) const {
    const std::optional<Consumer> consumer = findConsumer(stream_, group, record.value);
    return consumer && record.key.text == keyIn(group.number, Part::Name, consumer->number);
  }

  bool isPending(const Group& group, Element record) const {
    if (!hasSizes(record, partPrefixBytes + idBytes, 3 * numberBytes)) return false;
    const Pending pending = pendingFrom(stream_, group, record);
    return pending.deliveryTime >= 0 &&
           stream_.find(keyIn(group.number, Part::Name, pending.consumer)) &&
           stream_.find(keyIn(group.number, Part::Owned, pending.consumer, pending.id));
  }

  bool isOwned(const Group& group, Element record) const {
    if (!hasSizes(record, partPrefixBytes + numberBytes + idBytes, 0)) return false;
    const std::optional<Pending> pending = findPending(stream_, group, idAtEndOf(record.key.text));
    return pending &&
           pending->consumer == Unpacker{record.key.text.substr(partPrefixBytes)}.number();
  }

  const Elements& stream_;
  Metadata metadata_;
  std::set<std::uint64_t> groups_ = {};  // their numbers
};

}  // namespace

bool isWellFormed(const Elements& stream) {
  const std::string_view metadata = stream.find(pack(Tag::Metadata)).value_or("");
  if (metadata.size() != 2 * (idBytes + numberBytes)) return false;
  RecordChecker checker(stream);
  return stream.visit([&](Element record) { return checker.accepts(record); });
}

}  // namespace raft::redis::streams
