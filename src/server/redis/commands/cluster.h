// The commands for cluster clients exist only at a member with ServerContext::cluster: some clients
// take each server that knows them for a cluster. The store's answers never depend on that.
#pragma once
#include "redis/session.h"

namespace raft::redis {

// As resolve() for the latest version, among the commands that this member's clients see.
ResolvedCommand resolveAt(const ServerContext& server, Args args);

}  // namespace raft::redis
