#include <algorithm>
#include <cstring>
#include <new>

#include "raft/assert.h"
#include "raft/random.h"
#include "redis/keyspace/element_node.h"
#include "redis/keyspace/item.h"
#include "redis/limits.h"

namespace raft::redis {
namespace {

std::uint64_t leb128Bytes(std::uint64_t number) {
  std::uint64_t bytes = 1;
  for (; number >= 0x80; number >>= 7) ++bytes;
  return bytes;
}

char* writeLeb128(char* place, std::uint64_t number) {
  for (; number >= 0x80; number >>= 7) *place++ = static_cast<char>(number | 0x80);
  *place++ = static_cast<char>(number);
  return place;
}

std::uint64_t readLeb128(const char*& place) {
  std::uint64_t number = 0;
  for (int shift = 0;; shift += 7) {
    const auto byte = static_cast<std::uint8_t>(*place++);
    number |= std::uint64_t{byte & 0x7FU} << shift;
    if (byte < 0x80) return number;
  }
}

std::uint64_t packedBytes(Element element) {
  return leb128Bytes(element.key.size()) + leb128Bytes(element.value.size()) + element.key.size() +
         element.value.size();
}

void pack(char* place, Element element) {
  place = writeLeb128(writeLeb128(place, element.key.size()), element.value.size());
  std::ranges::copy(element.value, std::ranges::copy(element.key, place).out);
}

}  // namespace

ElementTotals ElementTotals::of(Element element) {
  return {1, elementOverheadBytes + element.key.size() + element.value.size(),
          hashWith(xxh3(element.key, 0), xxh3(element.value, 0))};
}

void ElementTotals::add(const ElementTotals& other) {
  count += other.count;
  bytes += other.bytes;
  digest += other.digest;
}

void ElementTotals::subtract(const ElementTotals& other) {
  count -= other.count;
  bytes -= other.bytes;
  digest -= other.digest;
}

ElementNodePointer ElementLeaf::allocate(std::uint64_t capacity) {
  RAFT_ASSERT(capacity <= maxItemBytes, "A leaf's sizes have 32 bits.");
  auto* leaf = new (::operator new(sizeof(ElementLeaf) + capacity)) ElementLeaf;
  leaf->isLeaf = true;
  leaf->capacity_ = static_cast<std::uint32_t>(capacity);
  return ElementNodePointer(leaf);
}

// Replaces some bytes with a gap, and returns that. It leaves the totals to the caller.
char* ElementLeaf::splice(ElementNodePointer& leaf, std::uint64_t offset, std::uint64_t removed,
                          std::uint64_t added) {
  const ElementLeaf& old = of(leaf);
  const std::uint64_t used = old.used_ - removed + added;
  const std::uint64_t tail = old.used_ - offset - removed;
  ElementNodePointer replaced;
  if (leaf.isShared() || used > old.capacity_ || used < old.capacity_ / 4) {
    // An eighth more, so that a leaf that grows is not copied each time.
    replaced = std::exchange(leaf, allocate(std::max(used, std::min(used + used / 8, maxBytes))));
    leaf->totals = old.totals;
    std::memcpy(of(leaf).packed(), old.packed(), offset);
  }
  char* gap = of(leaf).packed() + offset;
  std::memmove(gap + added, old.packed() + offset + removed, tail);
  of(leaf).used_ = static_cast<std::uint32_t>(used);
  return gap;
}

ElementNodePointer ElementLeaf::make(Element element, const ElementTotals& added) {
  ElementNodePointer leaf = allocate(packedBytes(element));
  insert(leaf, 0, element, added);
  return leaf;
}

void ElementLeaf::insert(ElementNodePointer& leaf, std::uint64_t index, Element element,
                         const ElementTotals& added) {
  const std::uint64_t offset = of(leaf).used_ - of(leaf).from(index).size();
  pack(splice(leaf, offset, 0, packedBytes(element)), element);
  leaf->totals.add(added);
}

ElementTotals ElementLeaf::erase(ElementNodePointer& leaf, std::uint64_t first,
                                 std::uint64_t count) {
  std::string_view rest = of(leaf).from(first);
  const std::uint64_t before = rest.size();
  ElementTotals removed;
  while (removed.count < count) removed.add(ElementTotals::of(take(rest)));
  splice(leaf, of(leaf).used_ - before, before - rest.size(), 0);
  leaf->totals.subtract(removed);
  return removed;
}

ElementNodePointer ElementLeaf::split(ElementNodePointer& leaf, std::uint64_t first) {
  const std::string_view tail = of(leaf).from(first);
  ElementNodePointer upper = allocate(tail.size());
  std::ranges::copy(tail, splice(upper, 0, 0, tail.size()));
  upper->totals = erase(leaf, first, leaf->totals.count - first);
  return upper;
}

void ElementLeaf::append(ElementNodePointer& leaf, const ElementLeaf& next) {
  std::ranges::copy(next.from(0), splice(leaf, of(leaf).used_, 0, next.used_));
  leaf->totals.add(next.totals);
}

bool ElementLeaf::hasRoomFor(Element element) const {
  return totals.count < maxCount && used_ + packedBytes(element) <= maxBytes;
}

bool ElementLeaf::hasRoomFor(const ElementLeaf& other) const {
  return totals.count + other.totals.count <= maxCount &&
         std::uint64_t{used_} + other.used_ <= maxBytes;
}

std::string_view ElementLeaf::from(std::uint64_t index) const {
  if (index == totals.count) return {};
  std::string_view rest(packed(), used_);
  for (; index > 0; --index) take(rest);
  return rest;
}

Element ElementLeaf::take(std::string_view& packed) {
  const char* place = &packed.front();
  const std::uint64_t keySize = readLeb128(place);
  const std::uint64_t valueSize = readLeb128(place);
  packed = {place + keySize + valueSize, packed.end()};
  return {{place, keySize}, {place + keySize, valueSize}};
}

ElementPlace ElementLeaf::seek(std::string_view key) const {
  ElementPlace place;
  for (std::string_view rest = from(0); !rest.empty(); ++place.index) {
    const Element element = take(rest);
    const int order = element.key.compare(key);
    if (order == 0) place.value = element.value;
    if (order >= 0) break;
  }
  return place;
}

}  // namespace raft::redis
