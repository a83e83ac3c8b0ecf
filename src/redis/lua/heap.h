// The memory of a Lua state. It makes a script's addresses the same on every member.
//
// Lua hashes a table or a function by the low 32 bits of its address. That decides the order of
// pairs(), the moments at which a table grows, and so even `#`. The heap therefore begins at a
// multiple of 2^32, hands out its bytes in order, and reuses none within a script.
//
// It also keeps an image of the state with its libraries. Copying that back gives each script a new
// state, in a fraction of the time that Lua needs to build one.
#pragma once
#include <cstddef>
#include <cstdint>
#include <string>

namespace raft::redis::lua {

class Heap {
 public:
  // A script must stay below this. The rest is for a function that cannot be stopped at once.
  static constexpr std::uint64_t mostBytes = std::uint64_t{1} << 30;

  Heap();
  ~Heap();
  Heap(const Heap&) = delete;
  Heap& operator=(const Heap&) = delete;

  // As realloc(). It throws std::bad_alloc if the system refuses: an error for the script would be
  // this member's alone.
  void* resize(void* block, std::uint64_t oldSize, std::uint64_t newSize);

  // Makes the present contents the image.
  void saveImage();
  // Forgets all that has happened since.
  void restoreImage();
  bool isInImage(const void* object) const { return offsetOf(object) < image_.size(); }

  // The bytes handed out since the image.
  std::uint64_t used() const { return image_.empty() ? 0 : end_ - imageRoom; }
  std::uint64_t offsetOf(const void* object) const {
    return reinterpret_cast<std::uintptr_t>(object) - reinterpret_cast<std::uintptr_t>(base_);
  }

 private:
  // A script's objects begin here, so they do not move when a release adds a library function.
  static constexpr std::uint64_t imageRoom = std::uint64_t{256} << 10;

  void* mapping_;
  char* base_;
  std::uint64_t end_ = 0;
  std::uint64_t writable_ = 0;
  std::string image_ = {};
};

}  // namespace raft::redis::lua
