#include "redis/lua/compiler.h"

#include "redis/lua/library.h"

namespace raft::redis::lua {
namespace {

// The compiler walks a list of jumps for each jump that it adds to it.
std::uint64_t priceOfJumps(std::string_view source) {
  std::uint64_t jumps = 0;
  std::size_t begin = 0;
  for (std::size_t end = 0; end <= source.size(); ++end) {
    if (end < source.size() && source[end] >= 'a' && source[end] <= 'z') continue;
    const std::string_view word = source.substr(begin, end - begin);
    if (word == "or" || word == "and" || word == "elseif" || word == "break") ++jumps;
    begin = end + 1;
  }
  return jumps * jumps / 8;
}

// Feeds the compiler in small pieces, and charges for each.
struct SourceReader {
  std::string_view rest = {};
  int top = 0;  // the top of the stack before compiling
  std::uint64_t pieces = 0;

  static const char* read(lua_State* state, void* reader, std::size_t* size) {
    SourceReader& self = *static_cast<SourceReader*>(reader);
    // Lua recognizes bytecode by its first byte, so a leading space rules that out.
    const std::string_view piece = self.pieces > 0 ? self.rest.substr(0, 64) : " ";
    if (self.pieces > 0) self.rest.remove_prefix(piece.size());
    // The compiler looks up a name in each enclosing function, and each has two slots on the stack.
    charge(state, piece.size() * static_cast<std::uint64_t>(1 + lua_gettop(state) - self.top));
    // One of those slots is the function's table of constants, in which keys may collide.
    if (++self.pieces % 64 == 0) {
      for (int i = self.top + 1; i <= lua_gettop(state); ++i) {
        if (lua_istable(state, i)) Meter::of(state).chargeCollisions(checkTable(state, i));
      }
    }
    *size = piece.size();
    return piece.data();
  }
};

}  // namespace

void compile(lua_State* state) {
  Sandbox& sandbox = Sandbox::of(state);
  sandbox.charge(price::newState + price::scan(sandbox.script.source.size()));
  sandbox.charge(priceOfJumps(sandbox.script.source));
  SourceReader reader = {.rest = sandbox.script.source, .top = lua_gettop(state)};
  if (lua_load(state, SourceReader::read, &reader, chunkName) != 0) lua_error(state);
  sandbox.hasCompiled = true;
}

}  // namespace raft::redis::lua
