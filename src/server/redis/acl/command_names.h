// Whether a rule denies something that exists anywhere. A mistyped denial would deny nothing.
//
// The member that takes ACL SETUSER asks this, and the store never does. So the names are no stored
// data, and the list may grow with Redis and Valkey.
#pragma once
#include <optional>
#include <string>

#include "redis/protocol/words.h"

namespace raft::redis::acl {

// Returns the error reply for the first of these valid rules that denies a name which neither this
// server, Redis, Valkey nor a module can have.
std::optional<std::string> findMistypedDenial(Args rules);

}  // namespace raft::redis::acl
