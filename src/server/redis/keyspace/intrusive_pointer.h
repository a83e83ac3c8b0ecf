// The pointer that lets copies of the keyspace share their nodes and items.
#pragma once
#include <utility>

#include "raft/reference_count.h"

namespace raft::redis {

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

}  // namespace raft::redis
