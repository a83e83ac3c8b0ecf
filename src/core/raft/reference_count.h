// A reference count, which keeps command bytes and log storage alive without copies.
#pragma once
#include <atomic>
#include <cstdint>
#include <memory>

namespace raft {

// Whether the process has one thread. Then it needs no atomic instructions, each of which costs as
// much as twenty others. GCC's std::shared_ptr does the same.
inline bool aloneInProcess() {
#ifdef __GLIBCXX__
  return __gnu_cxx::__is_single_threaded();
#else
  return false;
#endif
}

// Begins with one holder. May be used by several threads at once.
class ReferenceCount {
 public:
  void acquire() {
    if (aloneInProcess()) [[likely]] {
      ++count_;
    } else {
      std::atomic_ref(count_).fetch_add(1, std::memory_order_relaxed);
    }
  }
  // Calls destroy() if that was the last holder.
  template <class Destroy>
  void release(Destroy destroy) {
    if (aloneInProcess()) [[likely]] {
      if (--count_ == 0) destroy();
    } else if (std::atomic_ref(count_).fetch_sub(1, std::memory_order_acq_rel) == 1) {
      destroy();
    }
  }
  bool shared() { return std::atomic_ref(count_).load(std::memory_order_acquire) > 1; }

 private:
  std::uint32_t count_ = 1;
};

}  // namespace raft
