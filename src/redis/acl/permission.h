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

// Whether the command needs the admin's password at a member that has one.
bool isOnlyForAdmin(const CommandSpec& command);

// Returns nothing if the user may run the command. Null stands for one that is deleted or off.
// It adds the matching to `work`.
std::optional<Rejection> checkCommand(const User* user, const CommandSpec& command, Args args,
                                      DatabaseIndex database, std::uint64_t& work);
// The same for MULTI, all commands of this transaction, and EXEC.
std::optional<Rejection> checkTransaction(const RequestReader& reader, RequestState& request);

// Whether the request's user may run the command. If not, it has replied with an error.
inline bool permits(RequestState& request, const CommandSpec& command, Args args, Reply& reply) {
  if (!request.hasNamedUser) return true;
  const auto rejection = checkCommand(request.user, command, args, request.database, request.work);
  if (rejection) reply.error(errorText(*rejection));
  return !rejection;
}

}  // namespace raft::redis::acl
