// The users of an import's source.
#pragma once
#include <optional>

#include "redis/acl/users.h"
#include "serve/transfer/progress.h"
#include "serve/transfer/remote.h"

namespace raft::serve::transfer {

// Returns the users that can be copied with all their rules, and notes why each other one cannot.
// It notes the limits of `default`, which is never copied. Unless it `copies`, it does only that.
// Returns nothing if the source refuses ACL LIST.
std::optional<redis::acl::Users> readUsers(Remote& remote, bool copies, Progress& progress);
// The first version of the store that has all these rules.
MachineVersion versionFor(const redis::acl::Users& users);

}  // namespace raft::serve::transfer
