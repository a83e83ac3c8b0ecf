// The log's lines about flushes, swaps, and changes of users or settings.
#pragma once
#include <string_view>

#include "redis/acl/audit.h"
#include "serve/member/log.h"

namespace raft::serve {

// `startedAt` is the cluster's time at this member's start. An older entry gets another event, so
// that the replay of the log does not look like a new flush.
LogEntry auditEntryOf(const redis::AuditRecord& record, Duration startedAt);
// Names the client of a command whose request did not carry its address.
LogEntry senderEntryOf(std::string_view command, std::string_view address);

}  // namespace raft::serve
