#include "redis/keyspace/item.h"

#include <algorithm>
#include <array>
#include <cstring>
#include <memory>
#include <new>
#include <utility>

#include <xxhash.h>

#include "raft/assert.h"
#include "raft/fields.h"
#include "raft/random.h"
#include "redis/keyspace/hash_fields.h"
#include "redis/limits.h"

namespace raft::redis {

std::string_view nameOf(ValueType type) {
  constexpr std::array names = {"string", "list", "hash", "set", "zset", "stream"};
  static_assert(std::size(names) == enumeratorCount<ValueType>);
  return names.at(std::to_underlying(type));
}

std::uint64_t xxh3(std::string_view bytes, std::uint64_t seed) {
  return XXH3_64bits_withSeed(bytes.empty() ? "" : bytes.data(), bytes.size(), seed);
}

ItemPointer Item::make(std::string_view key, std::string_view value) {
  ItemPointer item = allocate(key, value, value.size());
  item->valueHash_ = hashOfBlocks(value, 0, value.size());
  return item;
}

ItemPointer Item::make(std::string_view key, ValueType type, Elements elements) {
  ItemPointer item = allocateWithPointer(key);
  item->type_ = std::to_underlying(type) & 0x7FU;
  std::construct_at(item->elementsPlace(), std::move(elements));
  noteFieldDeadlines(item);
  return item;
}

ItemPointer Item::make(std::string_view key, const Item& item) {
  const bool isString = item.type() == ValueType::String;
  ItemPointer copy = isString && !item.isLong() ? allocate(key, item.value(), item.valueSize_)
                                                : allocateWithPointer(key);
  if (!isString) std::construct_at(copy->elementsPlace(), item.elements());
  if (item.isLong()) {
    std::construct_at(&copy->longString(), item.longString());
    copy->capacity_ = item.capacity_;
    copy->valueSize_ = item.valueSize_;
  }
  copy->type_ = item.type_;
  copy->hasFieldDeadlines_ = item.hasFieldDeadlines_;
  copy->valueHash_ = item.valueHash_;
  return copy;
}

std::optional<std::uint64_t> Item::memo() const {
  const auto kept = isLong() ? longString()->memo.get() : LongString::noMemo;
  return kept != LongString::noMemo ? std::optional(kept) : std::nullopt;
}

void Item::setMemo(std::uint64_t number) const {
  if (isLong()) longString()->memo.set(number);
}

void Item::noteFieldDeadlines(ItemPointer& item) {
  item->hasFieldDeadlines_ =
      item->type() == ValueType::Hash && fields::haveDeadlines(item->elements()) ? 1 : 0;
}

Millis Item::endWithFields() const { return std::min(deadline_, fields::end(elements())); }

Millis Item::nextWithFields(Millis time) const {
  return std::min(deadline_, fields::firstDeadlineFrom(elements(), time));
}

Elements& Item::editElements(ItemPointer& item) {
  makeUnique(item);
  return *item->elementsPlace();
}

std::uint64_t Item::bytes() const {
  return keyOverheadBytes + keySize_ +
         (type() == ValueType::String ? valueSize_ : collectionOverheadBytes + elements().bytes());
}

void Item::setMetadata(ItemPointer& item, Millis deadline, std::uint64_t revision) {
  makeUnique(item);
  item->deadline_ = deadline;
  item->revision_ = revision & maxRevision;
}

void Item::assign(ItemPointer& item, std::string_view value) {
  const std::uint64_t size = value.size();
  const bool fits = size <= item->capacity_ && item->capacity_ <= size + (size / 8) + 8;
  if (!fits || item.isShared() || (item->isLong() && item->longString().isShared())) {
    item = make(item->key(), value);
    return;
  }
  // Hashing the copy would wait for the processor to store it.
  item->valueHash_ = hashOfBlocks(value, 0, size);
  if (size != 0) std::memmove(item->valuePlace(), value.data(), size);
  item->setMemo(LongString::noMemo);
  item->valueSize_ = static_cast<std::uint32_t>(size);
}

void Item::write(ItemPointer& item, std::uint64_t offset, std::string_view bytes) {
  const std::uint64_t oldSize = item->valueSize_;
  const std::uint64_t begin = std::min(offset, oldSize);
  const std::uint64_t end = offset + bytes.size();
  const std::uint64_t newSize = std::max(oldSize, end);
  char* value = editValue(item, newSize);
  item->valueHash_ -= hashOfBlocks(item->value(), begin, end);
  std::fill(value + begin, value + offset, '\0');
  std::ranges::copy(bytes, value + offset);
  item->valueSize_ = static_cast<std::uint32_t>(newSize);
  item->valueHash_ += hashOfBlocks(item->value(), begin, end);
}

void Item::truncate(ItemPointer& item, std::uint64_t size) {
  editValue(item, item->valueSize_);
  item->valueHash_ -= hashOfBlocks(item->value(), size, item->valueSize_);
  item->valueSize_ = static_cast<std::uint32_t>(size);
  item->valueHash_ += hashOfBlocks(item->value(), size, size);
  // No limit counts spare capacity.
  if (item->capacity_ > 2 * size) replace(item, allocate(item->key(), item->value(), size));
}

std::uint64_t Item::digest() const {
  const std::uint64_t contents =
      type() == ValueType::String ? valueHash_ : hashWith(elements().digest(), type_);
  return hashWith(hashWith(contents, static_cast<std::uint64_t>(deadline_)), revision_);
}

bool Item::isIntact() const {
  if (type() != ValueType::String) return elements().isIntact();
  return hashOfBlocks(value(), 0, valueSize_) == valueHash_;
}

ItemPointer Item::allocate(std::string_view key, std::string_view value, std::uint64_t capacity) {
  RAFT_ASSERT(key.size() <= maxItemBytes && capacity <= maxItemBytes,
              "An item's sizes have 32 bits.");
  ItemPointer item;
  if (capacity > maxShortBytes) {
    item = allocateWithPointer(key);
    void* place = ::operator new(sizeof(LongString) + capacity);
    std::construct_at(&item->longString(), new (place) LongString);
  } else {
    item = ItemPointer(new (::operator new(sizeof(Item) + key.size() + capacity)) Item);
    item->keySize_ = static_cast<std::uint32_t>(key.size());
    std::ranges::copy(key, item->text());
  }
  item->valueSize_ = static_cast<std::uint32_t>(value.size());
  item->capacity_ = static_cast<std::uint32_t>(capacity);
  std::ranges::copy(value, item->valuePlace());
  return item;
}

// The caller constructs the pointer, or the Elements.
ItemPointer Item::allocateWithPointer(std::string_view key) {
  static_assert(sizeof(Elements) == sizeof(void*) && sizeof(LongStringPointer) == sizeof(void*));
  return allocate(key, {}, ((0 - key.size()) % alignof(void*)) + sizeof(void*));
}

void Item::destroy(Item* item) {
  if (item->type() != ValueType::String) std::destroy_at(item->elementsPlace());
  if (item->isLong()) std::destroy_at(&item->longString());
  ::operator delete(item);
}

// Puts an item with an equal value in the place of this one.
void Item::replace(ItemPointer& item, ItemPointer copy) {
  copy->deadline_ = item->deadline_;
  copy->revision_ = item->revision_;
  copy->valueHash_ = item->valueHash_;
  item = std::move(copy);
}

// A long string stays shared.
void Item::makeUnique(ItemPointer& item) {
  if (item.isShared()) replace(item, make(item->key(), *item));
}

// Returns the bytes of a string, which are unshared then, with capacity for this size.
char* Item::editValue(ItemPointer& item, std::uint64_t valueSize) {
  if (valueSize > item->capacity_ || item.isShared() ||
      (item->isLong() && item->longString().isShared())) {
    // A value that grows gets a quarter more, so that many appends take linear time.
    const std::uint64_t grown = std::min(maxItemBytes, std::uint64_t{item->valueSize_} * 5 / 4);
    const std::uint64_t capacity =
        valueSize > item->valueSize_ ? std::max(valueSize, grown) : valueSize;
    replace(item, allocate(item->key(), item->value(), capacity));
  }
  item->setMemo(LongString::noMemo);
  return item->valuePlace();
}

// The hash of a value is a sum over its blocks, so a write hashes only the blocks that it touches.
std::uint64_t Item::hashOfBlocks(std::string_view value, std::uint64_t begin, std::uint64_t end) {
  constexpr std::uint64_t blockBytes = 1024;
  end = std::min<std::uint64_t>(end, value.size());
  std::uint64_t sum = 0;
  for (std::uint64_t at = begin - begin % blockBytes; at < end; at += blockBytes) {
    sum += hashWith(xxh3(value.substr(at, blockBytes), 0), at);
  }
  return sum;
}

}  // namespace raft::redis
