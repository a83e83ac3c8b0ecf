// A key with its value. A short string shares one allocation with its key.
#pragma once
#include <cstdint>
#include <limits>
#include <optional>
#include <string_view>

#include "raft/hint.h"
#include "redis/keyspace/elements.h"
#include "redis/keyspace/intrusive_pointer.h"

namespace raft::redis {

// Milliseconds since 1970.
using Millis = std::int64_t;
constexpr Millis never = std::numeric_limits<Millis>::max();

// XXH3, 64 bits.
std::uint64_t xxh3(std::string_view bytes, std::uint64_t seed);

// The numbers are stored data. A value that is no string has Elements, of which there is at least
// one. In a list their keys are empty. The other types have a header each in this folder.
enum class ValueType : std::uint8_t { String, List, Hash, Set, SortedSet, Stream };

// The name that TYPE gives.
std::string_view nameOf(ValueType type);

class Item;
using ItemPointer = IntrusivePointer<Item>;

class Item {
 public:
  // The key and the value each have at most maxItemBytes.
  static ItemPointer make(std::string_view key, std::string_view value);
  static ItemPointer make(std::string_view key, ValueType type, Elements elements);
  // The value under another key, without metadata. The time does not grow with the value.
  static ItemPointer make(std::string_view key, const Item& item);
  // These five copy on write: they replace the item with a copy if it is shared or too small.
  static void setMetadata(ItemPointer& item, Millis deadline, std::uint64_t revision);
  // Requires a string. `value` may point into it. Afterwards the item needs new metadata.
  static void assign(ItemPointer& item, std::string_view value);
  // Requires a string. Zeros fill a gap between the value and `offset`.
  static void write(ItemPointer& item, std::uint64_t offset, std::string_view bytes);
  // Requires a string of at least this size.
  static void truncate(ItemPointer& item, std::uint64_t size);
  // Requires another type.
  static Elements& editElements(ItemPointer& item);
  // Call it after an edit that may have changed hasFieldDeadlines(), which takes a search.
  static void noteFieldDeadlines(ItemPointer& item);

  static constexpr std::uint64_t maxRevision = (std::uint64_t{1} << 56) - 1;

  Item(const Item&) = delete;
  Item& operator=(const Item&) = delete;

  std::string_view key() const { return {text(), keySize_}; }
  ValueType type() const { return static_cast<ValueType>(type_); }
  // The value is empty unless the type is String.
  std::string_view value() const { return {const_cast<Item*>(this)->valuePlace(), valueSize_}; }
  // A long string keeps one number that follows from its bytes, until they change. Any thread may
  // use these two, and no result may depend on whether the number is kept.
  std::optional<std::uint64_t> memo() const;
  void setMemo(std::uint64_t number) const;
  // Requires another type.
  const Elements& elements() const { return *const_cast<Item*>(this)->elementsPlace(); }
  // The memory usage, by a formula that is the same on all members.
  std::uint64_t bytes() const;
  // The expiry time, or `never`. The key exists up to this time, inclusive.
  Millis deadline() const { return deadline_; }
  bool hasFieldDeadlines() const { return hasFieldDeadlines_ != 0; }
  // The deadline, or that of the last field if all of them expire earlier.
  Millis end() const { return hasFieldDeadlines() ? endWithFields() : deadline_; }
  // The first deadline from this time on, of the key or of a field.
  Millis nextDeadlineFrom(Millis time) const {
    return hasFieldDeadlines() ? nextWithFields(time) : deadline_;
  }
  // The keyspace's revision at the item's last write.
  std::uint64_t revision() const { return revision_; }
  // A hash of the value, the deadline and the revision.
  std::uint64_t digest() const;
  // Whether the value still has the hash from the time of its write. It reads all of it.
  bool isIntact() const;

 private:
  friend ItemPointer;

  // The bytes of a long string follow this object. Several items may share them.
  struct LongString {
    static constexpr std::uint64_t noMemo = UINT64_MAX;
    static void destroy(LongString* string) { ::operator delete(string); }

    ReferenceCount references = {};
    Hint<std::uint64_t> memo{noMemo};
  };
  using LongStringPointer = IntrusivePointer<LongString>;
  static constexpr std::uint64_t maxShortBytes = 256;

  Item() = default;
  static ItemPointer allocateWithPointer(std::string_view key);
  static ItemPointer allocate(std::string_view key, std::string_view value, std::uint64_t capacity);
  static void replace(ItemPointer& item, ItemPointer copy);
  static void destroy(Item* item);
  static void makeUnique(ItemPointer& item);
  static char* editValue(ItemPointer& item, std::uint64_t valueSize);
  static std::uint64_t hashOfBlocks(std::string_view value, std::uint64_t begin, std::uint64_t end);
  bool isLong() const { return capacity_ > maxShortBytes; }
  char* pointerPlace() { return text() + keySize_ + ((0 - keySize_) % alignof(void*)); }
  Elements* elementsPlace() { return reinterpret_cast<Elements*>(pointerPlace()); }
  LongStringPointer& longString() const {
    return *reinterpret_cast<LongStringPointer*>(const_cast<Item*>(this)->pointerPlace());
  }
  char* valuePlace() {
    return isLong() ? reinterpret_cast<char*>(longString().get() + 1) : text() + keySize_;
  }
  Millis endWithFields() const;
  Millis nextWithFields(Millis time) const;

  // The key follows the object, and then a short string, the pointer to a long one, or Elements.
  const char* text() const { return reinterpret_cast<const char*>(this + 1); }
  char* text() { return reinterpret_cast<char*>(this + 1); }

  ReferenceCount references = {};
  std::uint32_t keySize_ = 0;
  std::uint32_t valueSize_ = 0;
  std::uint32_t capacity_ = 0;  // for the value
  Millis deadline_ = never;
  std::uint64_t revision_ : 56 = 0;
  std::uint64_t type_ : 7 = 0;
  std::uint64_t hasFieldDeadlines_ : 1 = 0;
  std::uint64_t valueHash_ = 0;  // only for a string
};

}  // namespace raft::redis
