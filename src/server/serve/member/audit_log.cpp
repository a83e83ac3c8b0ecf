#include "serve/member/audit_log.h"

#include <algorithm>

#include "node/words.h"
#include "redis/protocol/words.h"

namespace raft::serve {

LogEntry auditEntryOf(const redis::AuditRecord& record, Duration startedAt) {
  const LogEntry::Change change = {.user = std::string(record.user),
                                   .client = std::string(record.address),
                                   .index = record.index.value,
                                   .time = logTimeOf(record.time)};
  const std::string message =
      node::words("User ", change.user, change.client.empty() ? "" : " at ", change.client, " ran ",
                  std::string(record.action), " (entry ", change.index, ", ", change.time, ").");
  LogEntry entry = record.time >= startedAt
                       ? LogEntry{"audit", "changeApplied", message}
                       : LogEntry{"audit", "changeReplayed",
                                  "Replayed from before this member's start: " + message};
  entry.change = change;
  return entry;
}

LogEntry senderEntryOf(std::string_view command, std::string_view address) {
  std::string name = redis::upperCase(command);
  std::ranges::replace(name, '|', ' ');
  return {"audit", "changeAcknowledged",
          node::words("This member has acknowledged ", name, " to its client at ",
                      std::string(address), ".")};
}

}  // namespace raft::serve
