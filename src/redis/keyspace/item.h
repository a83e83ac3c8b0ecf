// A key with its value, in one allocation.
#pragma once
#include <cstdint>
#include <limits>
#include <string_view>
#include <utility>

#include "raft/reference_count.h"

namespace raft::redis {

// Milliseconds since 1970.
using Millis = std::int64_t;
constexpr Millis never = std::numeric_limits<Millis>::max();

// XXH3, 64 bits.
std::uint64_t xxh3(std::string_view bytes, std::uint64_t seed);

// A pointer to a T that has its own reference count. Different threads may point to the same T.
template <class T>
class IntrusivePointer {
 public:
  IntrusivePointer() = default;
  // Takes over the first reference.
  explicit IntrusivePointer(T* object) : object_(object) {}
  IntrusivePointer(const IntrusivePointer& other) : object_(other.object_) {
    if (object_ != nullptr) object_->references.acquire();
  }
  IntrusivePointer(IntrusivePointer&& other) noexcept
      : object_(std::exchange(other.object_, nullptr)) {}
  IntrusivePointer& operator=(IntrusivePointer other) noexcept {
    std::swap(object_, other.object_);
    return *this;
  }
  ~IntrusivePointer() {
    if (object_ != nullptr) object_->references.release([this] { T::destroy(object_); });
  }

  explicit operator bool() const { return object_ != nullptr; }
  T* get() const { return object_; }
  T* operator->() const { return object_; }
  T& operator*() const { return *object_; }
  // A shared object must be copied before it is changed.
  bool isShared() const { return object_->references.shared(); }

 private:
  T* object_ = nullptr;
};

class Item;
using ItemPointer = IntrusivePointer<Item>;

class Item {
 public:
  // The key and the value each have at most maxItemBytes.
  static ItemPointer make(std::string_view key, std::string_view value);
  // These two copy on write: they replace the item with a copy if it is shared or too small.
  static void setMetadata(ItemPointer& item, Millis deadline, std::uint64_t revision);
  // Zeros fill a gap between the value and `offset`.
  static void write(ItemPointer& item, std::uint64_t offset, std::string_view bytes);

  Item(const Item&) = delete;
  Item& operator=(const Item&) = delete;

  std::string_view key() const { return {text(), keySize_}; }
  std::string_view value() const { return {text() + keySize_, valueSize_}; }
  // The expiry time, or `never`. The key exists up to this time, inclusive.
  Millis deadline() const { return deadline_; }
  // The keyspace's revision at the item's last write.
  std::uint64_t revision() const { return revision_; }
  // A hash of the value, the deadline and the revision.
  std::uint64_t digest() const;

 private:
  friend ItemPointer;

  Item() = default;
  static ItemPointer allocate(std::string_view key, std::string_view value, std::uint64_t capacity);
  static void destroy(Item* item);
  static void makeUnique(ItemPointer& item, std::uint64_t valueSize);
  std::uint64_t hashOfBlocks(std::uint64_t begin, std::uint64_t end) const;

  // The key and the value follow the object.
  const char* text() const { return reinterpret_cast<const char*>(this + 1); }
  char* text() { return reinterpret_cast<char*>(this + 1); }

  ReferenceCount references = {};
  std::uint32_t keySize_ = 0;
  std::uint32_t valueSize_ = 0;
  std::uint32_t capacity_ = 0;  // for the value
  Millis deadline_ = never;
  std::uint64_t revision_ = 0;
  std::uint64_t valueHash_ = 0;
};

}  // namespace raft::redis
