// Whether a named user may run a command. The store decides that for all that it runs, by the users
// of the same moment, so these results are stored data.
#pragma once
#include <cstdint>
#include <optional>
#include <string_view>

#include "redis/commands/command.h"
#include "redis/request.h"

namespace raft::redis::acl {

// A script's error for a denied call begins so, as in Redis.
constexpr std::string_view deniedInScript = "ERR ACL failure in script: ";

struct Caller {
  const User* user = nullptr;  // null stands for one that is deleted or off
  DatabaseIndex database = 0;  // the selected one
  MachineVersion version = latestVersion;
};
inline Caller callerOf(const RequestState& request) {
  return {request.user, request.database, request.version};
}

// Returns nothing if the caller may run the command. It adds the matching to `work`.
std::optional<Rejection> checkCommand(const Caller& caller, const CommandSpec& command, Args args,
                                      std::uint64_t& work);
// The same for MULTI, all commands of this transaction, and EXEC.
std::optional<Rejection> checkTransaction(const RequestPart& part, RequestState& request);

// Whether a member has made the request for itself, or only to get a read index.
bool needsNoLogin(const RequestPart& part);

// Whether the request's user may run the command. If not, it has replied with an error.
inline bool permits(RequestState& request, const CommandSpec& command, Args args, Reply& reply) {
  if (!request.hasNamedUser) return true;
  const auto rejection = checkCommand(callerOf(request), command, args, request.work);
  if (rejection) reply.error(errorText(*rejection));
  return !rejection;
}

}  // namespace raft::redis::acl
