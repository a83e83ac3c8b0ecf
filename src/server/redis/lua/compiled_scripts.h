// A cache of compiled scripts. It is local to a member, so no script can tell a hit from a miss.
//
// Every run begins with the same heap, so the compiler does the same each time. It makes prototypes
// and strings, adds the strings to Lua's table, and pushes a function. No script sees the address
// of any of these, so the cache keeps them in memory of its own, and a run uses them there. A hit
// only repeats the changes to the heap's image, and skips the compiler's memory and price.
#pragma once
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "redis/lua/library.h"

namespace raft::redis::lua {

// A compiled script has pointers into one heap, and serves only the state that lives there.
class CompiledScript {
 public:
  // Compiles the script again, and pushes it. Requires that compile() has just ended with this
  // reading, and that the heap's image has been put back to `before`.
  CompiledScript(lua_State* state, const Meter::Reading& reading, std::string_view before);
  CompiledScript(const CompiledScript&) = delete;
  CompiledScript& operator=(const CompiledScript&) = delete;

  // The meter's reading after compiling.
  const Meter::Reading& reading() const { return reading_; }
  // Whether the store has dropped the script.
  bool isOrphan() const { return text_.use_count() == 1; }
  // Leaves the state as compile() would.
  void push(lua_State* state);
  // Undoes what a run has changed in the script's objects.
  void endRun(lua_State* state);

 private:
  // Eight bytes, and the place where they belong.
  struct Word {
    void* place;
    std::uint64_t bits;
  };

  static void* allocate(void* script, void* block, std::size_t oldSize, std::size_t newSize);
  void saveChangedWords(std::span<char> image, std::string_view before);
  void saveStringTable(lua_State* state);

  std::shared_ptr<const std::string> text_;  // so that no other text gets its address
  Meter::Reading reading_;
  std::vector<std::uint64_t> objects_;   // what the compiler has allocated
  std::uint64_t usedWords_ = 0;          // in objects_
  std::vector<Word> changedWords_ = {};  // in the heap's image
  // Lua's table of strings. A run adds to its buckets. If it grows, Lua links all strings anew.
  const layout::String** table_ = nullptr;
  std::vector<const layout::String*> buckets_ = {};
  std::vector<Word> links_ = {};
};

class CompiledScripts {
 public:
  // As compile(). It must be the same step of each run. It refunds the price if the Script says so
  // and the cache can hold it.
  void push(lua_State* state);
  // Each run must end with this, before the heap is reset.
  void endRun(lua_State* state);

 private:
  CompiledScript* compileAndAdd(lua_State* state);
  void makeRoom(std::uint64_t textBytes);

  // The key is the text's address and not its SHA-1, which two texts can share.
  std::map<const std::string*, CompiledScript> scripts_ = {};
  std::uint64_t textBytes_ = 0;
  CompiledScript* running_ = nullptr;
  std::string imageBefore_ = {};  // no local variable, since compile() may jump
};

}  // namespace raft::redis::lua
