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

// Holds a T that counts its holders. Different threads may hold the same T.
template <class T>
class SharedPointer {
 public:
  SharedPointer() = default;
  // Takes over the first reference.
  explicit SharedPointer(T* object) : object_(object) {}
  SharedPointer(const SharedPointer& other) : object_(other.object_) {
    if (object_ != nullptr) object_->references.acquire();
  }
  SharedPointer(SharedPointer&& other) noexcept : object_(std::exchange(other.object_, nullptr)) {}
  SharedPointer& operator=(SharedPointer other) noexcept {
    std::swap(object_, other.object_);
    return *this;
  }
  ~SharedPointer() {
    if (object_ != nullptr) object_->references.release([this] { T::destroy(object_); });
  }

  explicit operator bool() const { return object_ != nullptr; }
  T* get() const { return object_; }
  T* operator->() const { return object_; }
  T& operator*() const { return *object_; }
  // Only the last holder may change the object.
  bool isShared() const { return object_->references.shared(); }

 private:
  T* object_ = nullptr;
};

class Item;
using ItemPointer = SharedPointer<Item>;

class Item {
 public:
  // Of a key, and of a value.
  static constexpr std::uint64_t mostBytes = std::numeric_limits<std::uint32_t>::max();

  static ItemPointer make(std::string_view key, std::string_view value);
  // These two change the item in place if they can, and else replace it with a copy.
  static void stamp(ItemPointer& item, Millis deadline, std::uint64_t revision);
  // Zeros fill a gap between the value and `offset`.
  static void write(ItemPointer& item, std::uint64_t offset, std::string_view bytes);

  Item(const Item&) = delete;
  Item& operator=(const Item&) = delete;

  std::string_view key() const { return {text(), keySize_}; }
  std::string_view value() const { return {text() + keySize_, valueSize_}; }
  // It is there up to this time, inclusive.
  Millis deadline() const { return deadline_; }
  // Of its last write.
  std::uint64_t revision() const { return revision_; }
  // Of all but the key.
  std::uint64_t digest() const;

 private:
  friend ItemPointer;

  Item() = default;
  static ItemPointer allocate(std::string_view key, std::string_view value, std::uint64_t capacity);
  static void destroy(Item* item);
  static void own(ItemPointer& item, std::uint64_t valueSize);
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
