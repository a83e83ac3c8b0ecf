// A member's status, for people and for programs.
#pragma once
#include <cstdint>
#include <string>

#include <nlohmann/json_fwd.hpp>

#include "node/status.h"

namespace raft::serve {

// A sentence on the leader, a table of the members, the version in force, and the members'
// problems. It is safe for a terminal.
std::string statusAsText(const Status& status);
// docs/server/operating.md names its keys.
nlohmann::ordered_json statusAsJson(const Status& status);

// Why the version in force is below the highest that this member knows. Empty if it is not, or
// if no member is known to be behind.
std::string whyVersionIsLower(const Status& status);
// The leader, unless it does not answer. A follower names a dead one until its election timeout.
std::optional<ServerId> answeringLeader(const Status& status);

// "leader", "follower" or "candidate".
const char* roleName(RoleName role);
// "12.3 MiB".
std::string formatBytes(std::uint64_t bytes);

}  // namespace raft::serve
