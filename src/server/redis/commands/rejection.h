// Why a command may not run. Code decides by the RejectionCode, and makes the text last.
#pragma once
#include <cstdint>
#include <string>
#include <string_view>

#include "redis/acl/rules.h"
#include "redis/protocol/words.h"

namespace raft::redis {

enum class RejectionCode : std::uint8_t {
  UnknownCommand,
  UnknownSubcommand,
  WrongArity,
  WrongHelpArity,  // a HELP subcommand has arguments
  NotAuthenticated,
  NeedsAdmin,  // the member has an admin's password, and the client has not given it
  NotAllowedInTransaction,
  NotAllowedWhileSubscribed,
  ScriptsDisabled,
  OutOfMemory,
  NotInForce,  // the command is of a later version than the one in force
  NoRoom,      // the command may add data, and the disks are full
  RefusedSetting,
  SentinelRule,
  Denied,  // a named user may not run the command
};

// The words of NoRoom.
constexpr std::string_view disksAreFull = "command not allowed while the disks are full. ";

struct Rejection {
  RejectionCode code;
  std::string_view command = {};  // if the text has it: the name in the command table
  std::uint32_t version = 0;      // for NotInForce: the version that the command needs,
  std::string reason =
      {};  // and a sentence that says why it is not in force; also for the last four
  acl::Denial denial = {};  // for Denied
};

// Returns the error reply. The two Unknown codes require the command's `args`, which they quote.
std::string errorText(const Rejection& rejection, Args args = {});
// Returns the error reply of an EXEC that is rejected for this reason.
std::string execAbortText(const Rejection& rejection, Args args = {});
// Returns the error reply for WrongArity.
std::string wrongArityText(std::string_view command);

}  // namespace raft::redis
