// What a session sends to the store while the disks are full.
#include <algorithm>

#include "redis/session.h"

namespace raft::redis {

bool RespSession::tellsOfFullDisks() const {
  return !server_.whyNoRoom.empty() && !server_.checkInForce(3, "");
}

// Nobody knows what a script does before it is in the log, so only the store can hold it back.
bool RespSession::mayAddData(const CommandSpec& command) const {
  const std::string_view name = command.name;
  if (name == "exec" && transaction) {
    return std::ranges::any_of(transaction->rows,
                               [&](const auto* row) { return mayAddData(*row); });
  }
  const bool isScript = name == "eval" || name == "evalsha" || name == "script|load";
  return isScript ? !tellsOfFullDisks() : command.has(CommandSpec::DenyOom);
}

// The server refuses a request that is too large for the disks. No command gets that error because
// of its neighbours in a pipeline.
bool RespSession::mayShareRefusal(const CommandSpec& command, const PendingRequest& request) const {
  const bool writes = std::holds_alternative<CommandSpec::WriteHandler>(command.handler);
  if (!isWaiting() || (request.isReadOnly && !writes)) return true;
  return pending_.back().command == &command &&
         request.bytes.size() + parser_.length() <= batchBytesOnFullDisks;
}

bool RespSession::onlyDeletes() const {
  return std::ranges::all_of(pending_, [](const PendingCommand& pending) {
    const std::string_view name = pending.command->name;
    return name == "del" || name == "unlink" || name == "delex" || name.starts_with("flush");
  });
}

}  // namespace raft::redis
