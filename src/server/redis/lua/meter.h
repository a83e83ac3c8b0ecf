// Counts a script's work and memory, and stops it at its limits.
//
// The unit of work is one plain instruction of Lua. Whatever takes more time counts as several. The
// prices decide which scripts pass, so a changed price changes what stored entries do.
#pragma once
#include <algorithm>
#include <array>
#include <csetjmp>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include <lua.hpp>

#include "redis/limits.h"
#include "redis/lua/heap.h"
#include "redis/lua/layout.h"

namespace raft::redis::lua {

namespace price {
constexpr std::uint64_t copy(std::uint64_t bytes) { return bytes / 64; }
// Reading each byte.
constexpr std::uint64_t scan(std::uint64_t bytes) { return bytes / 8; }
// Moving or skipping values on the stack or in a table.
constexpr std::uint64_t slots(std::uint64_t count) { return count / 4; }
// Lua compares the parts between zero bytes one by one.
constexpr std::uint64_t compare(std::uint64_t bytes) { return bytes / 2; }
constexpr std::uint64_t formatNumber = 32;
constexpr std::uint64_t libraryCall = 3;
constexpr std::uint64_t newState = 200;
// From version 3 on, each lookup in a larger heap costs so much more, since it may miss the caches.
constexpr std::uint64_t cachedHeapBytes = std::uint64_t{1} << 20;
constexpr std::uint64_t cacheMiss = 4;
}  // namespace price

enum class Limit : std::uint8_t { None, Instructions, Memory, OfCommand };

class Meter {
 public:
  // Installs itself as the allocator and the instruction hook of `state`, which lives in `heap`.
  Meter(lua_State* state, Heap& heap, std::uint64_t instructions, std::uint64_t bytes,
        bool pricesCacheMisses);
  Meter(const Meter&) = delete;
  Meter& operator=(const Meter&) = delete;

  static Meter& of(lua_State* state) {
    void* meter = nullptr;
    lua_getallocf(state, &meter);
    return *static_cast<Meter*>(meter);
  }

  // Calls `function` as lua_cpcall() does, and returns its status. At a limit, the meter jumps back
  // here, past every pcall and coroutine, and leaves the state unusable. Lua's errors are jumps as
  // well. So no function below this one may hold an object with a destructor while it calls Lua or
  // the meter.
  int protect(lua_CFunction function, void* argument);

  void charge(std::uint64_t instructions) {
    mayJump_ = true;
    spend(instructions);
  }
  // Stops the script unless so many more bytes fit into its memory limit.
  void requireMemory(std::uint64_t bytes) {
    if (bytes > memoryLeft()) stop(Limit::Memory);
  }
  // Stops the script, since a command has passed a limit of its own.
  void stopForCommand() {
    mayJump_ = true;
    stop(Limit::OfCommand);
  }
  // For a C function that allocates outside the heap, and would leak on a jump. Until the next
  // charge(), an exceeded limit does not jump. It zeroes `input` instead, which makes a parser
  // stop. protect() puts those bytes back, since they may be a cached script's or a library's.
  void deferStop(std::span<char> input) {
    mayJump_ = false;
    input_ = input;
  }

  // Pushes an error's text as a string that costs the same work and memory whatever the text is.
  // The text changes no later address or price either. The string keeps up to fixedErrorBytes.
  void pushAtFixedPrice(lua_State* state, std::string_view text);
  // Pushes the same string, but charges only for its length, and no memory if Lua has it already.
  void pushAtCappedPrice(lua_State* state, std::string_view text);

  // Charges for `#table`.
  void chargeLength(const layout::Table& table);
  // Charges for finding the key. Returns its slot in the order of next(), or table.slots() if it is
  // missing.
  std::uint64_t chargeLookup(const layout::Table& table, layout::Value key);
  // Charges for object[key], with its metatables. A write to a read-only table is an error.
  void chargeIndexing(lua_State* state, layout::Value object, layout::Value key, bool isWrite);
  // Charges for the collisions among the table's keys, now and when it has grown.
  void chargeCollisions(const layout::Table& table);
  // Announces that the table may get a key before the next instruction, so that a rehash is
  // charged.
  void expectGrowth(const layout::Table& table) {
    growing_[0] = &table;
    growingCount_ = 1;
  }

  // As lua_rawset(state, -3), and charges for the lookup and for a rehash.
  void setField(lua_State* state);

  // What the meter remembers between two steps of a run.
  struct Reading {
    std::uint64_t spent = 0;
    std::uint64_t heapBytes = 0;
    std::uint64_t priceMultiplier = 1;
  };
  Reading reading() const { return {spent(), heap_.used(), priceMultiplier_}; }
  // Whether no limit can stop a run on its way to this reading. A block that grows needs room for
  // both of its sizes.
  bool allows(const Reading& later) const {
    return later.spent <= instructionLimit_ && 2 * later.heapBytes <= memoryLimit_;
  }
  // Skips to a reading of an equal run. Requires allows(), and that no string was the last block.
  void skipTo(const Reading& later);
  // Requires that so many are spent.
  void refund(std::uint64_t instructions) { remaining_ += instructions; }

  Limit exceededLimit() const { return exceeded_; }
  std::uint64_t spent() const { return instructionLimit_ - remaining_; }
  std::uint64_t memoryLeft() const { return memoryLimit_ - std::min(memoryLimit_, heap_.used()); }
  Heap& heap() const { return heap_; }

 private:
  static void* allocate(void* meter, void* block, std::size_t oldSize, std::size_t newSize);
  static void beforeInstruction(lua_State* state, lua_Debug*);

  void spend(std::uint64_t instructions) {
    const std::uint64_t cost = std::min(instructions, maxInstructions) * priceMultiplier_;
    if (cost > remaining_) return stop(Limit::Instructions);
    remaining_ -= cost;
  }
  int callUntilStopped(lua_CFunction function, void* argument);
  void stop(Limit limit);
  void recordChainLength(std::uint64_t length) {
    priceMultiplier_ = std::max(priceMultiplier_, 1 + length / 16);
  }
  void chargeNewString();
  void markAsError(void* block);
  void chargeRehash(std::uint64_t bytes);

  lua_State* state_;
  Heap& heap_;
  bool pricesCacheMisses_;
  std::uint64_t instructionLimit_;
  std::uint64_t remaining_;
  std::uint64_t memoryLimit_;
  // Keys with equal hashes slow down every search. The longest chain so far raises all prices.
  std::uint64_t priceMultiplier_ = 1;
  std::array<const layout::Table*, maxMetatableChain> growing_ = {};
  std::uint64_t growingCount_ = 0;
  void* lastBlock_ = nullptr;      // the last allocated block, if it can be a string
  void* reservedBlock_ = nullptr;  // is paid for, and serves the next allocation
  bool mayJump_ = true;
  std::span<char> input_ = {};
  std::string zeroedBytes_ = {};  // what input_ held before it was zeroed
  Limit exceeded_ = Limit::None;
  std::jmp_buf exit_ = {};
};

inline void charge(lua_State* state, std::uint64_t instructions) {
  Meter::of(state).charge(instructions);
}

// The libraries and the globals are read-only. `level` is that of luaL_where().
void raiseIfReadOnly(lua_State* state, const void* table, int level);

// Ends the process if the library does not match layout.h.
void checkLayout(lua_State* state);

}  // namespace raft::redis::lua
