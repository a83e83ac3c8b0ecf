// What sessions and other commands need to know of Sentinel.
#pragma once
#include <optional>
#include <vector>

#include "redis/session.h"

namespace raft::redis {

// For a command without trait::atSentinelPort.
Rejection rejectionAtSentinelPort(const CommandSpec& command);
// A guest is a client of the Sentinel port that has given no password, and needs none for discovery
// and events (--sentinel-no-password).
bool isGuest(const RespSession& session);
bool isOpenToGuests(const CommandSpec& command, Args args);
// The sections of INFO at the Sentinel port.
std::vector<InfoSection> sentinelInfo(RespSession& session);

}  // namespace raft::redis
