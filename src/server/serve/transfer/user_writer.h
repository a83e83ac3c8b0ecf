// Creates the users of a backup at the target of an export.
#pragma once
#include <cstdint>

#include "redis/acl/users.h"
#include "serve/transfer/progress.h"
#include "serve/transfer/remote.h"

namespace raft::serve::transfer {

// Each user arrives with all its rules, or not at all, and one that the target has already stays as
// it is. Adds each name to `created` before its command. Returns how many the target has refused.
std::uint64_t writeUsers(Remote& remote, const redis::acl::Users& users, Words& created,
                         Progress& progress);

}  // namespace raft::serve::transfer
