// How a session ends its pending request.
#include <algorithm>
#include <utility>

#include "redis/pubsub/commands.h"
#include "redis/session.h"
#include "redis/waiting/waiters.h"

namespace raft::redis {

// Removes the replies to one pending command from the answer, and returns them as an answer.
std::string_view RespSession::takeAnswerTo(const PendingCommand& pending,
                                           std::string_view& answer) {
  const std::string_view all = answer;
  if (const std::string_view first = takeReply(answer); pending.multi && isStatusReply(first)) {
    for (std::uint64_t i = 0; i < pending.multi->storeReplies; ++i) takeReply(answer);
  }
  return all.substr(0, all.size() - answer.size());
}

// The number of pending commands that have their final reply in this answer.
std::size_t RespSession::countAnswered(std::string_view answer) const {
  std::size_t done = 0;
  for (; done < pending_.size() && !answer.empty(); ++done) {
    std::string_view own = takeAnswerTo(pending_[done], answer);
    if (pending_[done].tried != Try::None && isNullReply(takeReply(own))) break;
  }
  return done;
}

void RespSession::complete(std::string_view answer, std::string& out, Duration time) {
  const std::size_t answered = countAnswered(answer);
  noteAnswer(answer, answered, time);
  keepPendingScripts(answer);
  if (catchUp_ == CatchUp::Pending) catchUp_ = CatchUp::Done;
  // The session may be older than the member's data.
  if (answer.empty() && server_.data() != nullptr) followUsers(server_.data()->users);
  if (pending_.empty() || !pubsub::mayPublish(*pending_.back().command) ||
      server_.tracker.involves(client.id)) {
    subscriber.outbox.release(out);
  }
  const bool hasLeft = !batch_.pops.empty() && server_.waiters->hasLeft(client.id);
  const auto share =
      std::chrono::nanoseconds(time) / static_cast<std::int64_t>(std::max(answered, 1UZ));
  std::size_t done = 0;
  std::size_t delivered = 0;
  for (; done < answered; ++done) {
    const PendingCommand& pending = pending_[done];
    const std::string_view own = takeAnswerTo(pending, answer);
    if (pending.tried == Try::Parked) {
      if (hasLeft) break;  // its elements go back, so neither it nor a later command gets a reply
      const std::size_t bytes = own.size() - sizeof(ReplyLength);
      server_.waiters->handOver(client.id, batch_.pops[delivered++], bytes);
    }
    countAnswer(done, own, share);
    completeCommand(pending, own, out);
  }
  if (done < answered) close();
  if (!batch_.pops.empty()) server_.waiters->endTries(batch_.pops, delivered, done < answered);
  const bool mustWait = done < pending_.size() && !answer.empty();
  if (mustWait) {
    mostTries_ = 1;
  } else if (batch_.tries == mostTries_) {
    mostTries_ *= 2;
  }
  endRequest(done);
  mustWait_ |= mustWait;
}

void RespSession::completeCommand(const PendingCommand& pending, std::string_view answer,
                                  std::string& out) {
  const CommandSpec& command = *pending.command;
  if (command.is(CommandKind::Exec)) {
    endTransaction(*this);
    if (pending.multi) return completeExec(*pending.multi, answer, out);
  }
  const std::string_view stored = takeReply(answer);
  if (pending.selects && isStatusReply(stored)) {
    client.database = *pending.selects;
    reportClient(*this);
  }
  if (!command.is(CommandKind::Watch) && pending.kept.empty()) return void(out += stored);
  Reply reply(out, client.protocol);
  command.is(CommandKind::Watch)
      ? completeWatch(*this, stored, reply)
      : pubsub::completeCommand(*this, command, pending.kept, stored, reply);
}

// Writes the replies to MULTI and to the queued commands, unless the client has had them.
void RespSession::acknowledge(const Transaction& multi, std::string& out) {
  if (multi.isAcknowledged) return;
  static const CommandSpec& row = *findCommand("multi", latestVersion);
  server_.statistics.commands.addCall(row, false, {});
  server_.commandsProcessed += 1 + multi.rows.size();
  out += "+OK\r\n";
  for (std::size_t i = 0; i < multi.rows.size(); ++i) out += "+QUEUED\r\n";
}

void RespSession::completeExec(const Transaction& multi, std::string_view answer,
                               std::string& out) {
  acknowledge(multi, out);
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
  reviewSubscriptions();  // the user may have changed while the request was pending
}

void RespSession::fail(bool mayHappen, std::string_view reason, std::string& out, Duration time) {
  countFailure(time);
  keepPendingScripts(std::nullopt);
  if (isSettingUp()) {
    pending_.clear();
    return close();
  }
  if (catchUp_ == CatchUp::Pending) {
    mayHappen = false;  // the command was not sent
    if (transaction) transaction->hasFailed = true;
    unconfirmedBytes_ = input_.size();
    // Its commands would run one by one.
    if (!transaction && pending_[0].command->is(CommandKind::Multi)) close();
  }
  for (const PendingCommand& pending : pending_) {
    // Only a quorum can tell whether a named user may select. See trait::setsUp.
    if (pending.selects && user()) {
      close();
      break;
    }
    failCommand(pending, mayHappen, reason, out);
  }
  if (!batch_.pops.empty()) server_.waiters->endTries(batch_.pops, 0, mayHappen);
  endRequest(pending_.size());
}

void RespSession::failCommand(const PendingCommand& pending, bool mayHappen,
                              std::string_view reason, std::string& out) {
  const CommandSpec& command = *pending.command;
  Reply reply(out, client.protocol);
  if (pending.selects) {
    client.database = *pending.selects;
    reportClient(*this);
    return reply.ok();
  }
  bool writes = command.is(CommandKind::KillClients) ||
                std::holds_alternative<CommandSpec::WriteHandler>(command.handler);
  if (pending.multi) {
    acknowledge(*pending.multi, out);
    writes = pending.multi->writes;
    // Nobody knows which database such a transaction has left selected.
    if (mayHappen && pending.multi->selects) close();
  }
  if (command.is(CommandKind::Exec)) endTransaction(*this);
  if (command.is(CommandKind::Watch)) hasFailedWatch = true;
  reply.error((mayHappen && writes ? "UNKNOWN " : "CLUSTERDOWN ") + std::string(reason));
}

// The first `done` pending commands have their replies. The others have not run.
void RespSession::endRequest(std::size_t done) {
  server_.commandsProcessed += done;
  if (done < pending_.size()) {
    parser_ = {};  // the parser has parsed beyond the commands that must be sent again
    needsInput_ = false;
  }
  if (done == 0 && pendingTransaction() != nullptr && pendingTransaction()->isAcknowledged)
    transaction = std::move(*pending_[0].multi);
  const std::size_t end = done == 0 ? answered_ : pending_[done - 1].end;
  if (end != answered_) client.hasCachingChoice = false;
  server_.tracker.endRequest(client.id);
  pending_.clear();
  batch_ = {};
  markAnswered(end);
}

void RespSession::markAnswered(std::size_t end) {
  if (std::exchange(answered_, end) != end) {
    catchUp_ = CatchUp::NotTried;
    mustWait_ = false;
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
