#include <algorithm>
#include <array>
#include <bit>
#include <cstring>
#include <new>
#include <utility>

#include "raft/assert.h"
#include "raft/little_endian.h"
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
  std::uint64_t number = static_cast<std::uint8_t>(*place++);
  if (number < 0x80) [[likely]]
    return number;
  number -= 0x80;
  for (int shift = 7;; shift += 7) {
    const auto byte = static_cast<std::uint8_t>(*place++);
    number |= std::uint64_t{byte & 0x7FU} << shift;
    if (byte < 0x80) return number;
  }
}

std::uint64_t packedValueBytes(const Element& element) {
  if (!element.key.hasScore()) return element.value.size();
  return 8 - (static_cast<std::uint64_t>(std::countr_zero(element.key.score)) / 8);
}

std::uint64_t tagOf(const Element& element, std::uint64_t valueBytes) {
  const std::uint64_t head = std::to_underlying(element.key.head);
  return (element.key.text.size() << 3) | (head << 1) | (valueBytes != 0 ? 1 : 0);
}

std::uint64_t packedBytes(const Element& element) {
  const std::uint64_t value = packedValueBytes(element);
  return leb128Bytes(tagOf(element, value)) + (value != 0 ? leb128Bytes(value) : 0) +
         element.key.text.size() + value;
}

void pack(char* place, const Element& element) {
  const std::uint64_t value = packedValueBytes(element);
  place = writeLeb128(place, tagOf(element, value));
  if (value != 0) place = writeLeb128(place, value);
  place = std::ranges::copy(element.key.text, place).out;
  if (!element.key.hasScore()) return void(std::ranges::copy(element.value, place));
  for (std::uint64_t i = 0; i < value; ++i)
    place[i] = static_cast<char>(element.key.score >> (56 - (8 * i)));
}

// Returns the place of the next packed element.
const char* skipElement(const char* place) {
  const std::uint64_t tag = readLeb128(place);
  const std::uint64_t value = tag % 2 != 0 ? readLeb128(place) : 0;
  return place + (tag >> 3) + value;
}

}  // namespace

ElementTotals ElementTotals::of(Element element) {
  ElementTotals totals = {1, elementOverheadBytes + element.key.size() + element.value.size(),
                          hashWith(element.key.digest(), xxh3(element.value, 0))};
  if (element.key.head != ElementKey::Head::ScoreAndHash) return totals;
  std::array<char, 8> score = {};
  storeLittleEndian(score.data(), doubleBitsOf(element.key.score));
  totals.add(of({{ElementKey::Head::Hash, element.key.text}, {score.data(), score.size()}}));
  totals.count = 1;
  return totals;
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
  if (leaf.isShared() || used > old.capacity_ || used < old.capacity_ / 8UZ * 5) {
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
  return holds(totals.count + 1, used_ + packedBytes(element));
}

bool ElementLeaf::hasRoomFor(const ElementLeaf& other) const {
  return holds(totals.count + other.totals.count, std::uint64_t{used_} + other.used_);
}

std::string_view ElementLeaf::from(std::uint64_t index) const {
  if (index == totals.count) return {};
  const char* place = packed();
  for (; index > 0; --index) place = skipElement(place);
  return {place, packed() + used_};
}

Element ElementLeaf::take(std::string_view& packed) {
  const char* place = &packed.front();
  const std::uint64_t tag = readLeb128(place);
  const std::uint64_t valueSize = tag % 2 != 0 ? readLeb128(place) : 0;
  const std::uint64_t textSize = tag >> 3;
  packed = {place + textSize + valueSize, packed.end()};
  Element element = {{static_cast<ElementKey::Head>((tag >> 1) % 4), {place, textSize}},
                     {place + textSize, valueSize}};
  if (!element.key.hasScore()) return element;
  for (int shift = 56; const char byte : std::exchange(element.value, {})) {
    element.key.score |= std::uint64_t{static_cast<std::uint8_t>(byte)} << shift;
    shift -= 8;
  }
  return element;
}

// Names often differ only at their end.
std::optional<Element> ElementLeaf::findByText(std::string_view text) const {
  const char* const end = packed() + used_;
  for (const char* next = packed(); next != end;) {
    std::string_view rest(next, end);
    const std::uint64_t tag = readLeb128(next);
    const std::uint64_t valueSize = tag % 2 != 0 ? readLeb128(next) : 0;
    const std::string_view own(next, tag >> 3);
    if (own.size() == text.size() && (own.empty() || own.back() == text.back()) && own == text)
      return take(rest);
    next += own.size() + valueSize;
  }
  return std::nullopt;
}

// A binary search, since a comparison may have to hash. It goes only as far as it must to find
// where the elements begin.
ElementPlace ElementLeaf::seek(const ElementKey& key, std::uint64_t prefix) const {
  std::array<const char*, maxCount> places;
  places[0] = packed();
  std::uint64_t known = 1;
  std::uint64_t low = 0;
  for (std::uint64_t high = totals.count; low < high;) {
    const std::uint64_t middle = (low + high) / 2;
    for (const char* last = places[known - 1]; known <= middle; ++known)
      places[known] = last = skipElement(last);
    std::string_view rest(places[middle], packed() + used_);
    const Element element = take(rest);
    const std::uint64_t own = element.key.prefix();
    const std::strong_ordering order = own != prefix ? own <=> prefix : element.key.compareTie(key);
    if (std::is_eq(order)) return {middle, element.value};
    std::is_lt(order) ? low = middle + 1 : high = middle;
  }
  return {low};
}

}  // namespace raft::redis
