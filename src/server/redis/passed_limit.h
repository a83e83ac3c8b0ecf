// The limits that Redis does not have. From version 3 of the store on, a command, a script or a
// transaction that reaches one has no effect at all.
#pragma once
#include <cstdint>
#include <string>
#include <string_view>

#include "redis/limits.h"
#include "redis/versions.h"

namespace raft::redis {

enum class PassedLimit : std::uint8_t {
  None,
  Instructions,
  ScriptMemory,
  Work,
  Pattern,
  Nesting,  // in a Lua pattern, a script's reply, or the input of cmsgpack
  Request,  // by a string, or by a command of a script
  Reply,
  Memory,          // after a start that Redis would have allowed
  GroupNames,      // the names in XREADGROUP are too long
  Unsupported,     // a script calls what only Redis has
  UnknownCommand,  // the same, from version 6 on, with the words of Redis that clients match
  ScriptCache,     // a transaction calls a script that may have been dropped
  // A session refuses a transaction at these two, before it sends it.
  Transaction,
  Subscriptions,
};

// Each error of limitErrorText() ends so.
constexpr std::string_view nothingHasChanged = " Nothing has changed.";

// The error reply, which names the limit and its flag. These words are stored data.
// `unsupported` is the name of the command or function for PassedLimit::Unsupported.
std::string limitErrorText(PassedLimit limit, const Limits& limits, bool isTransaction,
                           MachineVersion version = latestVersion,
                           std::string_view unsupported = {});

}  // namespace raft::redis
