// How a session ends its pending request.
#include <algorithm>
#include <utility>

#include "redis/pubsub/commands.h"
#include "redis/session.h"

namespace raft::redis {

void RespSession::complete(std::string_view answer, std::string& out, Duration time) {
  countAnswer(answer, time);
  keepPendingScripts(answer);
  if (catchUp_ == CatchUp::Pending) catchUp_ = CatchUp::Done;
  // The session may be older than the member's data.
  if (answer.empty() && server_.data() != nullptr) followUsers(server_.data()->users);
  if (pending_.empty() || !pubsub::mayPublish(*pending_.back().command) ||
      server_.tracker.involves(client.id)) {
    subscriber.outbox.release(out);
  }
  std::size_t done = 0;
  for (; done < pending_.size() && !answer.empty(); ++done) {
    const CommandSpec& command = *pending_[done].command;
    if (command.is(CommandKind::Exec)) {
      completeExec(answer, out);
      reviewSubscriptions();  // the user may have changed while the request was pending
    } else if (command.is(CommandKind::Watch)) {
      Reply reply(out, client.protocol);
      completeWatch(*this, takeReply(answer), reply);
    } else if (const PendingCommand& pending = pending_[done]; !pending.kept.empty()) {
      Reply reply(out, client.protocol);
      pubsub::completeCommand(*this, command, pending.kept, takeReply(answer), reply);
    } else {
      out += takeReply(answer);
    }
  }
  server_.commandsProcessed += done;
  if (done < pending_.size()) {
    parser_ = {};  // the parser has parsed beyond the commands that must be sent again
    needsInput_ = false;
  }
  endRequest(done == 0 ? answered_ : pending_[done - 1].end);
}

void RespSession::completeExec(std::string_view answer, std::string& out) {
  const Transaction multi = std::move(transaction).value_or(Transaction());
  endTransaction(*this);
  const std::string_view first = takeReply(answer);
  if (!isStatusReply(first)) return Reply(out, client.protocol).raw(first);
  client.database = multi.selects.value_or(client.database);
  Reply(out, client.protocol).array(multi.queued.size());
  // findSessionLimit() has found room, but a reply may have grown since, or another client may have
  // subscribed. Clients ignore an error within EXEC, and all notice a closed connection.
  const std::size_t outputEnd = out.size() + answer.size() + (2 * server_.limits.replyBytes);
  for (const std::vector<std::string>& words : multi.queued) {
    Reply reply(out, client.protocol);
    const std::vector<std::string_view> args(words.begin(), words.end());
    if (args.empty()) {
      reply.raw(takeReply(answer));
    } else if (const CommandSpec& command = *findCommand(args[0], latestVersion);
               pubsub::publishes(command) || command.is(CommandKind::Ping)) {
      pubsub::completeCommand(*this, command, words, takeReply(answer), reply);
    } else if (out.size() > outputEnd || !pubsub::hasRoomFor(subscriber, {&words, 1})) {
      return close();
    } else {
      std::get<CommandSpec::SessionHandler>(resolve(args, latestVersion).value()->handler)(
          *this, args, reply);
    }
  }
}

void RespSession::fail(bool mayHappen, std::string_view reason, std::string& out, Duration time) {
  countFailure(time);
  keepPendingScripts(std::nullopt);
  if (isSettingUp()) {
    pending_.clear();
    return close();
  }
  Reply reply(out, client.protocol);
  if (catchUp_ == CatchUp::Pending) {
    mayHappen = false;  // the command was not sent
    if (transaction) transaction->hasFailed = true;
    unconfirmedBytes_ = input_.size();
    // Its commands would run one by one.
    if (!transaction && pending_[0].command->is(CommandKind::Multi)) close();
  }
  for (const PendingCommand& pending : pending_) {
    const CommandSpec& command = *pending.command;
    const bool isExec = command.is(CommandKind::Exec);
    const bool writes = isExec || command.is(CommandKind::KillClients) ||
                        std::holds_alternative<CommandSpec::WriteHandler>(command.handler);
    // Nobody knows which database such a transaction has left selected.
    if (isExec && mayHappen && transaction && transaction->selects) close();
    if (isExec) endTransaction(*this);
    if (command.is(CommandKind::Watch)) hasFailedWatch = true;
    reply.error((mayHappen && writes ? "UNKNOWN " : "CLUSTERDOWN ") + std::string(reason));
  }
  server_.commandsProcessed += pending_.size();
  endRequest(pending_.back().end);
}

// The commands from `end` on have not run.
void RespSession::endRequest(std::size_t end) {
  if (end != answered_) client.hasCachingChoice = false;
  server_.tracker.endRequest(client.id);
  pending_.clear();
  markAnswered(end);
}

void RespSession::markAnswered(std::size_t end) {
  if (std::exchange(answered_, end) != end) {
    catchUp_ = CatchUp::NotTried;
    if (!transaction) killedClients.clear();
  }
  if (pending_.capacity() * sizeof(PendingCommand) > maxIdleInputBytes / 4)
    pending_.shrink_to_fit();
  needsInput_ |= unansweredBytes() == 0;
  // Drops the answered bytes, or the buffer of a client that never pauses would grow for ever.
  if (unansweredBytes() != 0 && answered_ <= std::max(unansweredBytes(), maxIdleInputBytes)) return;
  input_.erase(0, std::exchange(answered_, 0));
  if (input_.capacity() > std::max(maxIdleInputBytes, 4 * input_.size())) input_.shrink_to_fit();
  if (parser_.bufferBytes() > std::max(maxIdleInputBytes / 2, 8 * input_.size())) parser_ = {};
}

}  // namespace raft::redis
