// When the version of the state machine rises.
//
// Each member announces the highest version that it knows, in its handshake. When all know a higher
// one, the leader commits a RaiseVersion. A member may still return to an older program just then.
// Such a program stops at that entry.
#pragma once
#include <optional>

#include "node/links/links.h"

namespace raft::node {

// The entry that a leader should propose. Nothing unless all members, learners too, are connected
// and allow a version above the one in force.
std::optional<machine::RaiseVersion> nextRaise(const Roster& roster, const Server& server,
                                               const Links& links);

}  // namespace raft::node
