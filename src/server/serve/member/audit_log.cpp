#include "serve/member/audit_log.h"

#include <algorithm>
#include <format>

#include "redis/protocol/words.h"

namespace raft::serve {

LogEntry auditEntryOf(const redis::AuditRecord& record, Duration startedAt) {
  const LogEntry::Change change = {.user = std::string(record.user),
                                   .client = std::string(record.address),
                                   .index = record.index.value,
                                   .time = logTimeOf(record.time)};
  const std::string message = std::format("User {}{}{} ran {} (entry {}, {}).", change.user,
                                          change.client.empty() ? "" : " at ", change.client,
                                          std::string(record.action), change.index, change.time);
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
          std::format("This member has acknowledged {} to its client at {}.", name,
                      std::string(address))};
}

}  // namespace raft::serve
