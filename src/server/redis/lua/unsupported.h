// What a script can call at Redis, but not here. Under version 4 of the store, such a call ends
// the script as a limit does, so that no half of it remains. From version 5 on, it gives an error
// that the script may catch. Only an error that leaves it undoes it. All this is stored data.
#pragma once
#include <string_view>

#include "redis/lua/library.h"

namespace raft::redis::lua {

// These do nothing if the refusal is the script's own fault. The command is Sandbox::words.
void noteRefusedCommand(Sandbox& sandbox, std::string_view error);
void noteMissingGlobal(Sandbox& sandbox, std::string_view name);
// Call it after a command, which may have called RequestState::noteUnsupported().
void makeUnsupportedCatchable(Sandbox& sandbox);
// Call it when Sandbox::text has the script's reply.
void stopIfUnsupportedLeaves(Sandbox& sandbox);

// Completes the libraries with the functions that Redis has besides. The globals are on top of the
// stack.
void addRemainingFunctions(lua_State* state, MachineVersion version);

}  // namespace raft::redis::lua
