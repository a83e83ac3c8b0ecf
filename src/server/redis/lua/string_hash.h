// Lua 5.1 hashes at most 32 bytes of a string. Jobs and keys that differ in few places then share a
// hash, and each new one is compared with all before it. Redis has changed its Lua to hash every
// byte. Here the linker leads Lua's calls for a new string through string_hash.cpp, which does so.
#pragma once
#include "machine/state_machine.h"

namespace raft::redis::lua {

// From now on, this thread hashes as that version of the store does: whole strings from 3 on. Call
// it before each use of a Lua state, always with the same version for the same state.
// The state must collect no garbage.
void hashStringsAs(MachineVersion version);
// Call it after that use, so that any other state of Lua is left alone.
void hashStringsAsLua();

}  // namespace raft::redis::lua
