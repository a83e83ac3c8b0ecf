#include "redis/lua/mutable_ranges.h"

#include <span>
#include <utility>

#include "redis/lua/layout.h"

namespace raft::redis::lua {

void* BlockTracker::allocate(void* tracker, void* block, std::size_t oldSize, std::size_t newSize) {
  BlockTracker& self = *static_cast<BlockTracker*>(tracker);
  self.blocks_.erase(block);
  if (newSize == 0) return nullptr;
  void* resized = self.heap_.resize(block, oldSize, newSize);
  self.blocks_[resized] = newSize;
  return resized;
}

std::vector<Heap::Range> BlockTracker::findMutableRanges(lua_State* state) {
  // Copying a small gap is quicker than beginning another copy.
  constexpr std::uint64_t maxGap = 64;
  forgetStrings(state);
  forgetLibraries(state);
  std::vector<Heap::Range> ranges;
  for (const auto& [block, size] : std::exchange(blocks_, {})) {
    if (!heap_.isInImage(block)) continue;
    const std::uint64_t offset = heap_.offsetOf(block);
    if (ranges.empty() || offset > ranges.back().end + maxGap) ranges.push_back({.begin = offset});
    ranges.back().end = offset + size;
  }
  return ranges;
}

void BlockTracker::forgetStrings(lua_State* state) {
  const layout::StringTable& strings = *layout::threadOf(state).strings;
  for (const layout::String* string : std::span(strings.buckets, strings.size)) {
    for (; string != nullptr; string = string->next) blocks_.erase(string);
  }
}

// A list leads from the newest object through all tables and functions to the state. The header of
// a table stays, since Lua notes missing metamethods there. The globals get KEYS and ARGV.
void BlockTracker::forgetLibraries(lua_State* state) {
  const void* globals = lua_topointer(state, LUA_GLOBALSINDEX);
  const void* registry = lua_topointer(state, LUA_REGISTRYINDEX);
  lua_newtable(state);
  for (const void* object = lua_topointer(state, -1); object != state;) {
    const auto& header = *static_cast<const layout::Object*>(object);
    if (header.type == LUA_TFUNCTION) blocks_.erase(object);
    if (header.type == LUA_TTABLE && object != globals && object != registry) {
      blocks_.erase(static_cast<const layout::Table*>(object)->nodes);
    }
    object = header.next;
  }
}

}  // namespace raft::redis::lua
