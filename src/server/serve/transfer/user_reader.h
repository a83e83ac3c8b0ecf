// The users of an import's source.
#pragma once
#include <string>

#include "redis/acl/users.h"
#include "serve/transfer/progress.h"
#include "serve/transfer/remote.h"

namespace raft::serve::transfer {

struct SourceUsers {
  redis::acl::Users copied = {};
  std::string leftOut = {};  // such as "2 users"; empty: none
};

// Copies the users that can have all their rules, and notes why each other one cannot. Unless it
// `copies`, it looks only at `default`. A backup has no place for the password or the rules of that
// user, so it is off unless the source certainly lets every client do everything.
SourceUsers readUsers(Remote& remote, bool copies, Progress& progress);
// The first version of the store that has all these rules.
MachineVersion versionFor(const redis::acl::Users& users);

}  // namespace raft::serve::transfer
