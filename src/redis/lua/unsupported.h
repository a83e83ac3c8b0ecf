// What a script can call at Redis 7.2, but not here. From version 4 of the store on, such a call
// ends the script as a limit does, so that no half of it remains. The lists are stored data.
#pragma once
#include <string_view>

#include "redis/lua/library.h"

namespace raft::redis::lua {

// These return if Redis would refuse the call, too. The command is that of Sandbox::words.
void stopAtUnsupportedCommand(Sandbox& sandbox);
void stopAtUnsupportedGlobal(Sandbox& sandbox, std::string_view name);

// Completes the libraries with the functions that Redis has besides. The globals are on top of the
// stack.
void addRemainingFunctions(lua_State* state);

}  // namespace raft::redis::lua
