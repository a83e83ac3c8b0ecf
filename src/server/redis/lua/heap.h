// The memory of a Lua state. It makes a script's addresses the same on every member.
//
// Lua hashes a table or a function by the low 32 bits of its address. That decides the order of
// pairs(), the moments at which a table grows, and so even `#`. The heap is therefore a bump
// allocator that begins at a multiple of 2^32, and reuses no memory within a script.
//
// It also keeps an image of the state with its libraries. Copying that back gives each script a new
// state, in a fraction of the time that Lua needs to build one.
#pragma once
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "redis/limits.h"

namespace raft::redis::lua {

class Heap {
 public:
  Heap();
  ~Heap();
  Heap(const Heap&) = delete;
  Heap& operator=(const Heap&) = delete;

  // As realloc(). It throws std::bad_alloc if the system is out of memory. A Lua error instead
  // would make this member diverge from the others.
  void* resize(void* block, std::uint64_t oldSize, std::uint64_t newSize);

  // Saves the current contents as the image.
  void saveImage();
  // Resets the heap to the image.
  void restoreImage();
  // The overload below suffices if only these ranges of offsets have changed in the image.
  struct Range {
    std::uint64_t begin = 0;
    std::uint64_t end = 0;
  };
  void restoreImage(std::span<const Range> changed);
  bool equalsImage() const { return std::string_view(base_, image_.size()) == image_; }
  // The part of the heap that restoreImage() overwrites.
  std::span<char> imageArea() { return {base_, image_.size()}; }
  bool isInImage(const void* object) const { return offsetOf(object) < image_.size(); }

  // The bytes allocated since the last reset.
  std::uint64_t used() const { return image_.empty() ? 0 : end_ - maxImageBytes; }
  std::uint64_t offsetOf(const void* object) const {
    return reinterpret_cast<std::uintptr_t>(object) - reinterpret_cast<std::uintptr_t>(base_);
  }

 private:
  void* mapping_;
  char* base_;
  std::uint64_t end_ = 0;
  std::uint64_t writable_ = 0;
  std::string image_ = {};
};

}  // namespace raft::redis::lua
