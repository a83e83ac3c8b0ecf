// What a session sends to the store while the disks are full.
#include <algorithm>

#include "redis/session.h"

namespace raft::redis {

bool RespSession::setsDiskFullFlag() const {
  return !server_.whyNoRoom.empty() && !server_.checkInForce(3, "");
}

// Nobody knows what a script does before it is in the log, so only the store can hold it back.
bool RespSession::mayAddData(const CommandSpec& command) const {
  if (command.is(CommandKind::Exec) && transaction) {
    return std::ranges::any_of(transaction->rows,
                               [&](const auto* row) { return mayAddData(*row); });
  }
  const bool isScript = (command.runsScript() && !command.has(CommandSpec::ReadOnly)) ||
                        command.is(CommandKind::ScriptLoad);
  return isScript ? !setsDiskFullFlag() : command.has(CommandSpec::DenyOom);
}

// The server refuses a request that is too large for the disks. No command gets that error because
// of its neighbours in a pipeline.
bool RespSession::fitsBatchOnFullDisks(const CommandSpec& command,
                                       const PendingRequest& request) const {
  const bool writes = std::holds_alternative<CommandSpec::WriteHandler>(command.handler);
  if (!isWaiting()) return true;
  if (request.isReadOnly && !writes && !pending_.back().command->has(CommandSpec::Pop)) return true;
  return pending_.back().command == &command &&
         request.bytes.size() + parser_.length() <= batchBytesOnFullDisks;
}

// A read goes through the log to expire its keys, which is a deletion.
WritePriority RespSession::priority() const {
  using enum WritePriority;
  const Transaction* multi = pendingTransaction();
  if (server_.whyNoRoom.empty() || (multi != nullptr && multi->rows.empty())) return Other;
  const auto of = [](const CommandSpec* command) {
    if (command->is(CommandKind::Flush)) return Flush;
    const bool writes = std::holds_alternative<CommandSpec::WriteHandler>(command->handler);
    return !writes || command->is(CommandKind::Delete) ? Deletion : Other;
  };
  // The commands of a batch are alike then.
  return of(multi != nullptr ? std::ranges::min(multi->rows, {}, of) : pending_.front().command);
}

}  // namespace raft::redis
