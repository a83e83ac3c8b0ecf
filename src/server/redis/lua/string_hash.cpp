#include "redis/lua/string_hash.h"

#include <string_view>

#include "redis/keyspace/item.h"
#include "redis/lua/layout.h"

namespace raft::redis::lua {

// The names are those of the linker's option --wrap (cmake/RaftlabServer.cmake).
layout::String* makeStringInLua(lua_State* state, const char* text,
                                std::size_t size) asm("__real_luaS_newlstr");
const layout::String* makeString(lua_State* state, const char* text,
                                 std::size_t size) asm("__wrap_luaS_newlstr");

namespace {

constexpr std::size_t maxBytesHashedByLua = 31;

thread_local bool hashesWholeStrings = false;

const layout::String*& bucketOf(lua_State* state, std::uint32_t hash) {
  const layout::StringTable& strings = *layout::threadOf(state).strings;
  return const_cast<const layout::String*&>(strings.buckets[hash & (strings.size - 1)]);
}

std::string_view textOf(const layout::String* string) {
  return {reinterpret_cast<const char*>(string + 1), string->size};
}

void moveToBucket(lua_State* state, layout::String* string, std::uint32_t hash) {
  const layout::String** link = &bucketOf(state, string->hash);
  while (*link != string) link = &const_cast<layout::String*>(*link)->next;
  *link = string->next;
  string->hash = hash;
  string->next = bucketOf(state, hash);
  bucketOf(state, hash) = string;
}

}  // namespace

void hashStringsAs(MachineVersion version) { hashesWholeStrings = version.value >= 3; }

void hashStringsAsLua() { hashesWholeStrings = false; }

// Lua keeps each text once. It finds none that was moved, so it is asked only for a new one.
const layout::String* makeString(lua_State* state, const char* text, std::size_t size) {
  if (size <= maxBytesHashedByLua || !hashesWholeStrings) return makeStringInLua(state, text, size);
  const std::string_view wanted(text, size);
  const auto hash = static_cast<std::uint32_t>(xxh3(wanted, 0));
  for (const layout::String* old = bucketOf(state, hash); old != nullptr; old = old->next) {
    if (old->hash == hash && textOf(old) == wanted) return old;
  }
  layout::String* string = makeStringInLua(state, text, size);
  moveToBucket(state, string, hash);
  return string;
}

}  // namespace raft::redis::lua
