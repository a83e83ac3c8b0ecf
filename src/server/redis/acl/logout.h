// How CLIENT KILL USER reaches every member: by a command that only members send, in version 6.
//
//   "" logout USER SPARED-CLIENT
//
// In a transaction it has no reply, since the session answers the CLIENT KILL.
#pragma once
#include <cstdint>
#include <string>
#include <string_view>

#include "redis/commands/command.h"

namespace raft::redis::acl {

void appendLogout(std::string& request, std::string_view user, std::uint64_t sparedClient);
inline bool isLogout(Args args, MachineVersion version) {
  return args[0].empty() && version >= firstVersionWithLogouts && args.size() == 4 &&
         args[1] == "logout";
}
void logOut(const WriteCall& call);

}  // namespace raft::redis::acl
