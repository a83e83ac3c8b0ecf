// A value beside shared data that saves work, and on which no result depends.
#pragma once
#include <atomic>

namespace raft {

// Any thread may get and set it, also in a const object.
template <class T>
class Hint {
 public:
  explicit Hint(T value) : value_(value) {}

  T get() const { return value_.load(std::memory_order_relaxed); }
  void set(T value) const { value_.store(value, std::memory_order_relaxed); }

 private:
  mutable std::atomic<T> value_;
};

}  // namespace raft
