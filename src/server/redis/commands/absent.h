// What versions 4 and 5 of the store know of commands that they lack. This is stored data, and
// closed: a command that gets a row stays here, and later versions need no such list.
#pragma once
#include <span>
#include <string_view>

#include "redis/protocol/words.h"
#include "redis/versions.h"

namespace raft::redis {

struct AbsentCommand {
  std::string_view name = {};  // as in the command table; a star stands for any rest
  bool isNamedInRules = false;
  MachineVersion undoesScriptsSince = firstVersionWithAnyName;
};

std::span<const AbsentCommand> absentCommands();
// Returns the first that these words call, or null.
const AbsentCommand* findAbsentCommand(Args words);

}  // namespace raft::redis
