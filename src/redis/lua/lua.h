// Runs Lua. What a script does follows from its text and its Call alone (docs/server.md).
#pragma once
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "redis/commands/command.h"

namespace raft::redis::lua {

struct Script {
  std::string_view source = {};  // without a shebang
  std::string_view sha = {};     // its name in errors
  Args keys = {};
  Args arguments = {};
  bool isReadOnly = false;
  bool mayGrow = false;  // as for execute()
};

// Both count their work in Run::scriptInstructions.

// The error reply if the source does not compile within the limits.
std::optional<std::string> check(std::string_view source, const Call& call);

// Writes one reply. Returns whether the source has compiled.
bool run(const Script& script, const Call& call);

}  // namespace raft::redis::lua
