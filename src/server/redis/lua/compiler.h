// Lua's compiler, metered.
#pragma once
#include <lua.hpp>

namespace raft::redis::lua {

// The name of a script in Lua's errors.
constexpr const char* chunkName = "@user_script";

// Pushes the script of the Sandbox as a function, or raises the compiler's error.
void compile(lua_State* state);

}  // namespace raft::redis::lua
