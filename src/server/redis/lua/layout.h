// Mirrors of Lua 5.1's internal structs, for the meter. It needs the next instruction, its
// operands, and the sizes of tables. Lua's API exposes none of these, yet one instruction can take
// milliseconds.
//
// Lua 5.1 gets no more releases, so these layouts are fixed. checkLayout() compares them with the
// library. Each struct ends at the last field that is needed.
#pragma once
#include <bit>
#include <cstdint>

#include <lua.hpp>

static_assert(LUA_VERSION_NUM == 501);

namespace raft::redis::lua::layout {

// Lua's GCheader, with which each table, function and coroutine begins.
struct Object {
  const void* next;
  std::uint8_t type;
};

// Lua's TString.
struct String {
  const String* next;  // in its bucket of the string table
  std::uint8_t type, color, keyword;
  std::uint32_t hash;
  std::uint64_t size;
};

struct Table;

// Lua's TValue.
struct Value {
  const void* bits;
  int type;

  const String& string() const { return *static_cast<const String*>(bits); }
  const Table& table() const { return *static_cast<const Table*>(bits); }
  double number() const { return std::bit_cast<double>(bits); }
  std::uint32_t lowBits() const {
    return static_cast<std::uint32_t>(std::bit_cast<std::uint64_t>(bits));
  }
  std::uint64_t stringSize() const { return type == LUA_TSTRING ? string().size : 0; }

  static Value of(double number) { return {std::bit_cast<const void*>(number), LUA_TNUMBER}; }
};

struct Node {
  Value value;
  const void* keyBits;
  int keyType;
  const Node* next;

  Value key() const { return {keyBits, keyType}; }
};

struct Table {
  const void* nextObject;
  std::uint8_t type, color, absentMetamethods, logOfNodes;
  const Table* metatable;
  const Value* array;
  const Node* nodes;
  const void *freeNode, *grayList;
  int arraySize;

  std::uint64_t nodeCount() const { return std::uint64_t{1} << logOfNodes; }
  std::uint64_t slots() const { return static_cast<std::uint64_t>(arraySize) + nodeCount(); }
};

// Lua's Proto.
struct Prototype {
  const void* nextObject;
  std::uint8_t type, color;
  const Value* constants;
};

// Lua's LClosure.
struct Function {
  const void* nextObject;
  std::uint8_t type, color, isC, upvalues;
  const void *grayList, *environment;
  const Prototype* prototype;
};

struct CallInfo {
  const Value *registers, *function;
};

struct StringTable {
  const String* const* buckets;
  std::uint32_t count, size;
};

enum class OpCode : std::uint8_t {
  Move = 0,
  LoadNil = 3,
  GetUpvalue = 4,
  GetTable = 6,
  SetGlobal = 7,
  SetTable = 9,
  Self = 11,
  Add,
  Subtract,
  Multiply,
  Divide,
  Modulo,
  Power,
  Negate,
  Length = 20,
  Concatenate,
  Less = 24,
  LessOrEqual,
  Call = 28,
  TailCall,
  Return,
  BeginFor = 32,
  SetList = 34,
  Closure = 36,
  Varargs,
};

struct Instruction {
  std::uint32_t bits;

  OpCode opcode() const { return static_cast<OpCode>(bits % 64); }
  std::uint32_t a() const { return (bits >> 6) % 256; }
  std::uint32_t c() const { return (bits >> 14) % 512; }
  std::uint32_t b() const { return bits >> 23; }
};

// Lua's lua_State.
struct Thread {
  const void* nextObject;
  std::uint8_t type, color, status;
  const Value *top, *registers;
  const StringTable* strings;
  const CallInfo* frame;
  const Instruction* next;  // savedpc: in a hook, next[-1] is about to run

  // A register or a constant.
  const Value& operand(std::uint32_t number) const {
    if (number < 256) return registers[number];
    return static_cast<const Function*>(frame->function->bits)->prototype->constants[number - 256];
  }
};

inline const Thread& threadOf(lua_State* state) { return *reinterpret_cast<const Thread*>(state); }

// The value at this valid index of the stack.
inline Value valueAt(lua_State* state, int index) {
  const Thread& thread = threadOf(state);
  return index > 0 ? thread.registers[index - 1] : thread.top[index];
}

}  // namespace raft::redis::lua::layout
