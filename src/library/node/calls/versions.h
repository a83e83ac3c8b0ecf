// When the version of the state machine rises.
//
// Each member announces the highest version that it knows, in its handshake. When all know a higher
// one, the leader commits a RaiseVersion. A member may still return to an older program just then.
// Such a program stops at that entry. If it is too old for that, the members that hold the entry
// shut it out, and it cannot open their folders (Roster::hasRaise).
#pragma once
#include <optional>

#include "node/links/links.h"

namespace raft::node {

// The entry that a leader should propose. Nothing unless all members, learners too, are connected
// and allow a version above the one in force.
std::optional<machine::RaiseVersion> nextRaise(const Roster& roster, const Server& server,
                                               const Links& links);

// Whether a release before versionedProtocol would skip this entry.
bool needsVersionedRelease(const Entry& entry);

}  // namespace raft::node
