#include "redis/lua/meter.h"

#include <limits>
#include <string_view>
#include <utility>
#include <vector>

#include "raft/assert.h"

namespace raft::redis::lua {
namespace {

using layout::Instruction;
using layout::OpCode;
using layout::Value;

// The field `keyword` of a string from pushAtFixedPrice(). Only the compiler reads that field, and
// it has finished by then.
constexpr std::uint8_t fixedPriceMark = 0xff;

// The node at which the key's collision chain begins, in a hash part of so many nodes.
std::uint64_t mainPosition(Value key, std::uint64_t nodes) {
  if (key.type == LUA_TSTRING) return key.string().hash & (nodes - 1);
  if (key.type == LUA_TBOOLEAN) return key.lowBits() & (nodes - 1);
  std::uint32_t hash = key.lowBits();
  if (key.type == LUA_TNUMBER) {
    const auto high = static_cast<std::uint32_t>(std::bit_cast<std::uint64_t>(key.bits) >> 32);
    hash = key.number() == 0 ? 0 : hash + high;
  }
  return hash % static_cast<std::uint32_t>((nodes - 1) | 1);
}

// The number of collisions when Lua rehashes the table into so many nodes.
std::uint64_t rehashCollisions(const layout::Table& table, std::uint64_t nodes) {
  if (nodes <= 16) return 0;
  std::vector<std::uint32_t> lengths(nodes);
  std::uint64_t collisions = 0;
  for (const layout::Node& node : std::span(table.nodes, table.nodeCount())) {
    if (node.value.type != LUA_TNIL) collisions += lengths[mainPosition(node.key(), nodes)]++;
  }
  return collisions;
}

bool isSameKey(Value a, Value b) {
  if (a.type != b.type) return false;
  if (a.type == LUA_TNUMBER) return a.number() == b.number();
  return a.type == LUA_TBOOLEAN ? a.lowBits() == b.lowBits() : a.bits == b.bits;
}

// `slot` is one that chargeLookup() has returned.
bool holdsValueAt(const layout::Table& table, std::uint64_t slot) {
  const auto arraySize = static_cast<std::uint64_t>(table.arraySize);
  if (slot < arraySize) return table.array[slot].type != LUA_TNIL;
  return slot < table.slots() && table.nodes[slot - arraySize].value.type != LUA_TNIL;
}

// A string in arithmetic is parsed first.
std::uint64_t priceAsNumber(Value value) {
  return value.type == LUA_TSTRING ? 12 + price::scan(2 * value.string().size) : 0;
}

std::uint64_t priceOfConcat(std::span<const Value> values) {
  std::uint64_t sum = 0;
  for (const Value value : values) {
    sum += value.type == LUA_TNUMBER ? price::formatNumber : 2 + price::copy(value.stringSize());
  }
  return sum;
}

// An instruction follows for each upvalue, which is searched among those of the registers.
std::uint64_t priceOfClosure(const layout::Thread& thread) {
  std::uint64_t upvalues = 0;
  while (upvalues < LUAI_MAXUPVALUES && (thread.next[upvalues].opcode() == OpCode::Move ||
                                         thread.next[upvalues].opcode() == OpCode::GetUpvalue)) {
    ++upvalues;
  }
  return upvalues * (1 + static_cast<std::uint64_t>(thread.top - thread.registers) / 16);
}

// What the instruction costs beyond 1, unless it works on a table.
std::uint64_t extraPrice(const layout::Thread& thread, Instruction instruction) {
  const Value* a = &thread.registers[instruction.a()];
  const std::uint32_t b = instruction.b();
  const std::uint32_t c = instruction.c();
  const auto slots = [](std::int64_t count) {
    return price::slots(static_cast<std::uint64_t>(count));
  };
  switch (instruction.opcode()) {
    case OpCode::Power:
      return 3 + priceAsNumber(thread.operand(b)) + priceAsNumber(thread.operand(c));
    case OpCode::Add:
    case OpCode::Subtract:
    case OpCode::Multiply:
    case OpCode::Divide:
    case OpCode::Modulo: return priceAsNumber(thread.operand(b)) + priceAsNumber(thread.operand(c));
    case OpCode::Negate: return priceAsNumber(thread.registers[b]);
    case OpCode::BeginFor: return priceAsNumber(a[0]) + priceAsNumber(a[1]) + priceAsNumber(a[2]);
    case OpCode::Concatenate: return priceOfConcat({&thread.registers[b], c - b + 1});
    case OpCode::Less:
    case OpCode::LessOrEqual:
      return price::compare(
          std::min(thread.operand(b).stringSize(), thread.operand(c).stringSize()));
    case OpCode::LoadNil: return slots(b - instruction.a());
    case OpCode::Call:
    case OpCode::TailCall:
    case OpCode::SetList: return 1 + slots(b == 0 ? thread.top - a : b + c);
    case OpCode::Return:  // the call has cleared all registers
      return slots(thread.top - thread.registers);
    case OpCode::Varargs:
      return slots(b == 0 ? thread.frame->registers - thread.frame->function : b);
    case OpCode::Closure: return priceOfClosure(thread);
    default: return 0;
  }
}

// The field __index or __newindex of a metatable.
Value metafieldOf(lua_State* state, Meter& meter, const layout::Table& metatable, bool isWrite) {
  lua_pushstring(state, isWrite ? "__newindex" : "__index");
  const std::uint64_t slot = meter.chargeLookup(metatable, layout::valueAt(state, -1));
  lua_pop(state, 1);
  if (slot == metatable.slots()) return {nullptr, LUA_TNIL};
  return metatable.nodes[slot - static_cast<std::uint64_t>(metatable.arraySize)].value;
}

}  // namespace

Meter::Meter(lua_State* state, Heap& heap, std::uint64_t instructions, std::uint64_t bytes,
             bool pricesCacheMisses)
    : state_(state),
      heap_(heap),
      pricesCacheMisses_(pricesCacheMisses),
      instructionLimit_(std::min(instructions, maxInstructions - 1)),
      remaining_(instructionLimit_),
      memoryLimit_(std::min(bytes, maxHeapBytes)) {
  lua_setallocf(state, allocate, this);
  lua_sethook(state, beforeInstruction, LUA_MASKCOUNT, 1);
}

int Meter::protect(lua_CFunction function, void* argument) {
  const int status = callUntilStopped(function, argument);
  std::ranges::copy(zeroedBytes_, input_.begin());
  return status;
}

int Meter::callUntilStopped(lua_CFunction function, void* argument) {
  if (setjmp(exit_) != 0) return LUA_ERRRUN;
  return lua_cpcall(state_, function, argument);
}

void Meter::stop(Limit limit) {
  if (exceeded_ == Limit::None) {
    exceeded_ = limit;
    if (!mayJump_) {
      zeroedBytes_.assign(input_.begin(), input_.end());
      std::ranges::fill(input_, '\0');
    }
  }
  remaining_ = 0;  // so the next charge jumps, if this one may not
  if (mayJump_) std::longjmp(exit_, 1);
}

void Meter::skipTo(const Reading& later) {
  heap_.resize(nullptr, 0, later.heapBytes - heap_.used());
  remaining_ = instructionLimit_ - later.spent;
  priceMultiplier_ = later.priceMultiplier;
  lastBlock_ = nullptr;
}

void* Meter::allocate(void* meter, void* block, std::size_t oldSize, std::size_t newSize) {
  if (newSize <= oldSize) return newSize == 0 ? nullptr : block;
  Meter& self = *static_cast<Meter*>(meter);
  if (self.reservedBlock_ != nullptr) return std::exchange(self.reservedBlock_, nullptr);
  self.chargeNewString();
  self.requireMemory(newSize);
  // Memory that is touched for the first time is slow.
  self.spend(1 + 2 * price::copy(newSize));
  if (block == nullptr && self.growingCount_ > 0) self.chargeRehash(newSize);
  void* resized = self.heap_.resize(block, oldSize, newSize);
  self.lastBlock_ = newSize > sizeof(layout::String) ? resized : nullptr;
  return resized;
}

// If the new block has the size of a hash part, Lua is rehashing: it counts all slots of a table,
// and moves each key.
void Meter::chargeRehash(std::uint64_t bytes) {
  const std::uint64_t nodes = bytes / sizeof(layout::Node);
  if (bytes % sizeof(layout::Node) != 0 || !std::has_single_bit(nodes)) return;
  for (const layout::Table* table : std::span(growing_).first(growingCount_)) {
    spend(price::slots(table->slots() + nodes) + table->nodeCount());
    spend(rehashCollisions(*table, nodes));
  }
}

void Meter::chargeCollisions(const layout::Table& table) {
  const std::uint64_t nodes = table.nodeCount();
  charge(nodes / 2 + rehashCollisions(table, nodes) + rehashCollisions(table, 2 * nodes));
}

// Lua hashes at most 32 bytes of a string, so similar ones can fill one bucket. The last block is a
// new string exactly if it heads the bucket that its hash field selects.
void Meter::chargeNewString() {
  if (lastBlock_ == nullptr) return;
  const auto* string = static_cast<const layout::String*>(lastBlock_);
  const layout::StringTable& strings = *layout::threadOf(state_).strings;
  if (strings.buckets[string->hash & (strings.size - 1)] != string) return;
  std::uint64_t length = 0;
  for (; string != nullptr; string = string->next) length += string->keyword != fixedPriceMark;
  recordChainLength(length);
  spend(length);
}

void Meter::pushAtFixedPrice(lua_State* state, std::string_view text) {
  charge(1 + price::copy(fixedErrorBytes));
  void* block = allocate(this, nullptr, 0, sizeof(layout::String) + fixedErrorBytes + 1);
  lastBlock_ = nullptr;
  // Lua allocates nothing for a text that it has already. Either way this counts as one more
  // string, and only a later one makes the table of strings grow.
  auto& strings = const_cast<layout::StringTable&>(*layout::threadOf(state).strings);
  const std::uint32_t count = std::exchange(strings.count, 0);
  reservedBlock_ = block;
  const std::string_view kept = text.substr(0, fixedErrorBytes);
  lua_pushlstring(state, kept.data(), kept.size());
  strings.count = count + 1;
  if (std::exchange(reservedBlock_, nullptr) == nullptr) markAsError(block);
}

void Meter::pushAtCappedPrice(lua_State* state, std::string_view text) {
  const std::string_view kept = text.substr(0, fixedErrorBytes);
  charge(1 + price::copy(kept.size()));
  auto& strings = const_cast<layout::StringTable&>(*layout::threadOf(state).strings);
  const std::uint32_t count = std::exchange(strings.count, 0);  // so that the table does not grow
  lua_pushlstring(state, kept.data(), kept.size());
  if (strings.count != 0) markAsError(std::exchange(lastBlock_, nullptr));
  strings.count += count;
}

void Meter::markAsError(void* block) {
  auto* string = static_cast<layout::String*>(block);
  // NOLINTNEXTLINE(clang-analyzer-core.NullDereference): allocate() throws if it has no memory
  string->keyword = fixedPriceMark;
  // An error may quote a script's words. So a script that makes many errors collide pays for that.
  std::uint64_t length = 0;
  for (const layout::String* each = string; each != nullptr; each = each->next) {
    length += each->keyword == fixedPriceMark;
  }
  recordChainLength(length);
}

std::uint64_t Meter::chargeLookup(const layout::Table& table, Value key) {
  if (key.type == LUA_TNIL) return table.slots();
  if (pricesCacheMisses_ && heap_.used() > price::cachedHeapBytes) charge(price::cacheMiss);
  if (key.type == LUA_TNUMBER && key.number() >= 1 && key.number() <= table.arraySize) {
    const auto index = static_cast<std::uint64_t>(key.number());
    if (static_cast<double>(index) == key.number()) return index - 1;
  }
  std::uint64_t length = 0;
  const layout::Node* node = &table.nodes[mainPosition(key, table.nodeCount())];
  for (; node != nullptr && !isSameKey(node->key(), key); node = node->next) ++length;
  recordChainLength(length);
  charge((table.logOfNodes < 14 ? 1 : 4) * (1 + length));  // large tables miss the caches
  if (node == nullptr) return table.slots();
  return static_cast<std::uint64_t>(table.arraySize + (node - table.nodes));
}

// Lua uses a binary search. Beyond a full array part it first doubles an index until that has no
// value. If the index overflows, it falls back to a linear search.
void Meter::chargeLength(const layout::Table& table) {
  charge(1);
  if (table.arraySize > 0 && table.array[table.arraySize - 1].type == LUA_TNIL) return;
  for (std::int64_t index = table.arraySize + 1;
       holdsValueAt(table, chargeLookup(table, Value::of(static_cast<double>(index))));
       index *= 2) {
    if (2 * index > std::numeric_limits<int>::max() - 2) return charge(table.slots());
    charge(1);
  }
}

void Meter::setField(lua_State* state) {
  const layout::Table& table = layout::valueAt(state, -3).table();
  chargeLookup(table, layout::valueAt(state, -2));
  expectGrowth(table);
  lua_rawset(state, -3);
  growingCount_ = 0;
}

// Follows __index or __newindex from table to table, as Lua is about to.
void Meter::chargeIndexing(lua_State* state, Value object, Value key, bool isWrite) {
  for (std::uint64_t i = 0; i < maxMetatableChain && object.type == LUA_TTABLE; ++i) {
    const layout::Table& table = object.table();
    const std::uint64_t slot = chargeLookup(table, key);
    if (isWrite) {
      raiseIfReadOnly(state, &table, 0);
      growing_[i] = &table;
      growingCount_ = i + 1;
    }
    if (table.metatable == nullptr || holdsValueAt(table, slot)) return;
    charge(2);
    object = metafieldOf(state, *this, *table.metatable, isWrite);
  }
}

void Meter::beforeInstruction(lua_State* state, lua_Debug*) {
  Meter& meter = of(state);
  const layout::Thread& thread = layout::threadOf(state);
  const Instruction instruction = thread.next[-1];
  meter.growingCount_ = 0;
  meter.charge(1 + extraPrice(thread, instruction));
  switch (instruction.opcode()) {
    case OpCode::GetTable:
    case OpCode::Self:
      return meter.chargeIndexing(state, thread.registers[instruction.b()],
                                  thread.operand(instruction.c()), false);
    case OpCode::SetTable:
      return meter.chargeIndexing(state, thread.registers[instruction.a()],
                                  thread.operand(instruction.b()), true);
    case OpCode::SetGlobal:
      return raiseIfReadOnly(state, lua_topointer(state, LUA_GLOBALSINDEX), 0);
    case OpCode::Length:
      if (const Value value = thread.registers[instruction.b()]; value.type == LUA_TTABLE) {
        meter.chargeLength(value.table());
      }
      return;
    default: return;
  }
}

void raiseIfReadOnly(lua_State* state, const void* table, int level) {
  if (!Meter::of(state).heap().isInImage(table)) return;
  luaL_where(state, level);
  lua_pushstring(state, "Attempt to modify a readonly table");
  lua_concat(state, 2);
  lua_error(state);
}

void checkLayout(lua_State* state) {
  constexpr std::string_view sample = "return 'five!'";
  const int top = lua_gettop(state);
  luaL_loadbuffer(state, sample.data(), sample.size(), "");
  lua_createtable(state, 3, 4);
  lua_pushnumber(state, 7);
  lua_setfield(state, -2, "five!");
  const layout::Thread& thread = layout::threadOf(state);
  static constexpr const char* expectation = "the Lua library is a plain Lua 5.1";
  RAFT_ASSERT(thread.top - thread.registers == top + 2, expectation);
  RAFT_ASSERT(thread.frame->registers == thread.registers, expectation);
  RAFT_ASSERT(std::has_single_bit(thread.strings->size), expectation);
  const auto* function = static_cast<const layout::Function*>(lua_topointer(state, -2));
  const Value key = function->prototype->constants[0];
  const layout::Table& table = layout::valueAt(state, -1).table();
  RAFT_ASSERT(key.stringSize() == 5 && table.slots() == 7, expectation);
  RAFT_ASSERT(table.nodes[mainPosition(key, 4)].value.number() == 7, expectation);
  lua_settop(state, top);
}

}  // namespace raft::redis::lua
