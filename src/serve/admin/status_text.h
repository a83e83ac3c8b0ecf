// A member's status, for people and for programs.
#pragma once
#include <cstdint>
#include <string>

#include "node/status.h"

namespace raft::serve {

// A sentence on the leader, a table of the members, and their problems. It is safe for a terminal.
std::string statusAsText(const Status& status);
// One object in one line. docs/operating.md names its keys.
std::string statusAsJson(const Status& status);

// The leader, unless it does not answer. A follower believes in a lost one until its timeout.
std::optional<ServerId> answeringLeader(const Status& status);

// "leader", "follower" or "candidate".
const char* roleWord(RoleName role);
// "12.3 MiB".
std::string sizeInWords(std::uint64_t bytes);

}  // namespace raft::serve
