// Checks that this program's Lua is the one on which stored scripts rely.
#pragma once
#include <cstdint>
#include <optional>
#include <string>

namespace raft::redis {

// Runs a fixed script, and compares its result and its price with constants. If they differ, it
// returns sentences with the cause and what to do: this program would replay a log to other data.
std::optional<std::string> checkLua();

// A hash of the results that Lua leaves to the processor, for Options::fingerprint. It is 0 if no
// script can run.
std::uint64_t luaFingerprint();

}  // namespace raft::redis
