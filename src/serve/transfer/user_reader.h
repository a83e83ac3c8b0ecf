// The users of an import's source.
#pragma once
#include <optional>

#include "redis/acl/users.h"
#include "serve/transfer/progress.h"
#include "serve/transfer/remote.h"

namespace raft::serve::transfer {

// Returns the users that can be copied with all their rules, and notes why each other one cannot.
// `default` is in neither group. Returns nothing if the source refuses ACL LIST.
std::optional<redis::acl::Users> readUsers(Remote& remote, Progress& progress);

}  // namespace raft::serve::transfer
