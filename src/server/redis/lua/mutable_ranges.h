// Finds the parts of the heap's image that a script can change. A reset that restores only them is
// quicker.
//
// No garbage is ever collected, and the libraries are read-only. So the strings, the functions and
// the keys and values of the libraries stay as they are, with two exceptions. When Lua's table
// of strings grows, it links all strings anew. And Meter::deferStop() may clear a string, which the
// meter itself puts back.
#pragma once
#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

#include <lua.hpp>

#include "redis/lua/heap.h"

namespace raft::redis::lua {

// The allocator of a state while its libraries are opened. It knows which blocks are in use.
class BlockTracker {
 public:
  explicit BlockTracker(Heap& heap) : heap_(heap) {}

  static void* allocate(void* tracker, void* block, std::size_t oldSize, std::size_t newSize);

  // Call it once, just after Heap::saveImage(). The whole image must be restored afterwards.
  std::vector<Heap::Range> findMutableRanges(lua_State* state);

 private:
  void forgetStrings(lua_State* state);
  void forgetLibraries(lua_State* state);

  Heap& heap_;
  std::map<const void*, std::uint64_t> blocks_ = {};  // each with its size
};

}  // namespace raft::redis::lua
