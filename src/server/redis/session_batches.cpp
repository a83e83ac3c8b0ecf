// Which of a client's pipelined commands and transactions share a request.
#include <algorithm>
#include <array>

#include "redis/commands/cluster.h"
#include "redis/commands/groups.h"
#include "redis/commands/sort.h"
#include "redis/lua/eval.h"
#include "redis/pubsub/commands.h"
#include "redis/session.h"
#include "redis/waiting/parking.h"
#include "redis/waiting/waiters.h"

namespace raft::redis {
namespace {

bool isStateless(const CommandSpec& command) {
  return std::holds_alternative<CommandSpec::StatelessHandler>(command.handler);
}

// Whether a command of the transaction may change how the session treats those after it.
bool changesSession(const Transaction& multi) {
  return multi.storeReplies != multi.rows.size() ||
         std::ranges::contains(multi.rows, CommandKind::ScriptFlush, &CommandSpec::kind);
}

}  // namespace

// The selected database for the next command, if all before it succeed.
DatabaseIndex RespSession::nextDatabase() const {
  const DatabaseIndex database = batch_.selects.value_or(client.database);
  return transaction ? transaction->selects.value_or(database) : database;
}

// Whether a batch may have transactions, SELECT and blocking commands among its commands.
bool RespSession::takesParts() const {
  return server_.whyNoRoom.empty() && server_.version() >= firstVersionWithParts;
}

// Whether any command may follow the last one of the batch.
bool RespSession::takesMore() const {
  const PendingCommand& last = pending_.back();
  if (batch_.tries >= mostTries_) return false;
  if (last.multi && (changesSession(*last.multi) || !takesParts())) return false;
  // A subscription changes what later commands do, and a client's own message follows the reply.
  return !pubsub::subscribes(*last.command) &&
         (subscriber.count() == 0 || !pubsub::mayPublish(*last.command));
}

bool RespSession::fitsBatch(const CommandSpec& command) const {
  if (!isWaiting()) return command.needsStore() || (pubsub::needsReadIndex(command) && !user());
  if (!takesMore())
    return pubsub::subscribes(*pending_.back().command) && pubsub::subscribes(command);
  if (command.is(CommandKind::Select)) {
    return takesParts() && parseDatabase(parser_.words()[1], latestVersion) && !checkUser(command);
  }
  // A stateless command such as PING joins a batch that has begun, so it does not split a pipeline.
  return isStateless(command) || (command.needsStore() && !awaitsScript(command));
}

// The member's data may be stale, so it only gives a hint. Store::read() has the last word.
bool RespSession::mayBeRead(const CommandSpec& command) const {
  if (!std::holds_alternative<CommandSpec::WriteHandler>(command.handler)) return true;
  const Args args = parser_.words();
  if (isSortWithoutStore(command, args)) return true;
  const bool dependsOnData = command.has(CommandSpec::Pop) || command.runsScript();
  const Dataset* data = dependsOnData ? server_.data() : nullptr;
  if (data == nullptr) return false;
  if (!command.runsScript()) return isEmptyPop(command, args, data->database(nextDatabase()));
  // The tracker learns what a script reads only from the log.
  return !server_.tracker.involves(client.id) && refusedScripts_.isUnused() &&
         scriptMayBeRead(command, args, data->scripts, transaction.has_value());
}

// For a command that mayBlock(). A try pays only if it saves a request, and may find something.
RespSession::Try RespSession::tryOf(const CommandSpec& command,
                                    const PendingRequest& request) const {
  const bool isAlone = !isWaiting() && (mustWait_ || unansweredBytes() == parser_.length());
  if (isAlone || server_.waiters == nullptr || !takesParts()) return Try::None;
  const auto [keys, removes] = waitOf(command, parser_.words());
  if (!server_.waiters->mayTry(keys)) return Try::None;
  const Keyspace& known = server_.data()->database(nextDatabase());
  const auto exists = [&](std::string_view key) { return known.find(key) != nullptr; };
  if (request.isReadOnly && std::ranges::none_of(keys, exists)) return Try::None;
  if (batch_.tries == 0 && server_.waiters->hasLeft(client.id)) return Try::None;  // a system call
  return removes ? Try::Parked : Try::Plain;
}

// Adds the command that was just parsed to the batch. Returns false if it cannot be batched.
bool RespSession::addToBatch(const CommandSpec& command, std::size_t at, PendingRequest& request) {
  if (transaction) return false;
  if (command.is(CommandKind::Multi)) return addWholeTransaction(command, at, request);
  if (!fitsBatch(command) || checkAllowed(command)) return false;
  if (!server_.whyNoRoom.empty() && !fitsBatchOnFullDisks(command, request)) return false;
  const Args args = parser_.words();
  const bool blocks = mayBlock(command, args);
  const Try tried = blocks ? tryOf(command, request) : Try::None;
  if (blocks && tried == Try::None) {
    if (isWaiting()) return false;  // the commands before it get their replies first
    request.mayBlock = true;
  }
  beginCommands(needsAddress(command), request);
  if (tried != Try::None && batch_.tries++ == 0) {
    batch_.deadline = server_.waiters->beginTries(client.id);
    rewriteHeader(request.bytes, false);
  }
  if (tried == Try::Parked) {
    const TriedPop& pop = batch_.pops.emplace_back(server_.waiters->beginTry());
    parking::appendPark(request.bytes, pop.receipt, args);
  } else if (pubsub::needsReadIndex(command)) {
    // A subscription needs only the read index, after which no older message can arrive.
    appendCommand(request.bytes, std::array<std::string_view, 1>{"ping"});
  } else {
    appendParsed(command, request.bytes, prepareScript(command));
  }
  request.isReadOnly = request.isReadOnly && tried != Try::Parked && mayBeRead(command);
  if (command.visitedBytes != nullptr || request.bytes.size() > maxShortReadRequestBytes) {
    request.mayBeLongRead = true;
  }
  PendingCommand& added =
      pending_.emplace_back(&command, at + parser_.length(), pubsub::wordsToKeep(command, args));
  added.tried = tried;
  if (command.is(CommandKind::Select))
    batch_.selects = added.selects = parseDatabase(args[1], latestVersion).value_or(0);
  batch_.hasWatch |= command.is(CommandKind::Watch);
  return true;
}

// Call it before each command that runs alone is appended.
void RespSession::beginCommands(bool sendsAddress, PendingRequest& request) {
  if (!isWaiting()) {
    request.bytes = encodeHeader(sendsAddress);
    request.bytes.reserve(request.bytes.size() + std::min(unansweredBytes(), batchBudgetBytes));
    return;
  }
  if (sendsAddress && address_ == Address::NotNeeded) rewriteHeader(request.bytes, true);
  if (pending_.back().multi) beginPart(request.bytes, false);
}

// Takes the transaction that this MULTI begins, if all of it has arrived, and only the store has to
// act on it. Its replies then wait for those of the batch. Any other is queued as it comes.
bool RespSession::addWholeTransaction(const CommandSpec& multi, std::size_t at,
                                      PendingRequest& request) {
  // Only the first part of a request has watches, and its EXEC ends them.
  const bool needsWatches = batch_.hasWatch || (!watches.empty() && !pendingTransaction());
  if (isWaiting() && (needsWatches || !takesMore())) return false;
  if (hasFailedWatch || !refusedScripts_.isUnused() || !takesParts()) return false;
  if (checkAllowed(multi) || checkUser(multi)) return false;
  transaction = {.isAcknowledged = false};
  std::size_t end = at + parser_.length();
  if (const CommandSpec* exec = queueAhead(end)) {
    addTransaction(*exec, end, request);
    return true;
  }
  transaction.reset();
  parser_ = {};
  parseAt(at);
  return false;
}

// Queues the commands from this offset on, and moves it behind their EXEC, which it returns.
// Returns null at a command that needs more than to be queued.
const CommandSpec* RespSession::queueAhead(std::size_t& at) {
  if (!transaction) return nullptr;
  Transaction& multi = *transaction;
  std::string unused;
  Reply reply(unused, client.protocol);
  while (!multi.hasFailed && multi.bytes < batchBudgetBytes) {
    if (parseAt(at) != Parser::Outcome::Complete || parser_.words().empty()) break;
    at += parser_.length();
    const CommandSpec* command = resolveAt(server_, parser_.words()).value_or(nullptr);
    if (command == nullptr || checkAllowed(*command) || checkUser(*command)) break;
    if (command->is(CommandKind::Exec)) return command;
    if (!(command->needsStore() || isStateless(*command)) || command->hasTrait(trait::neverQueued))
      break;
    if (isWaiting() && awaitsScript(*command)) break;
    unused.clear();
    queue(*command, multi, reply);
  }
  return nullptr;
}

// Whether the command is an EXEC that goes to the store.
bool RespSession::mayExecute(const CommandSpec& command) {
  if (!command.is(CommandKind::Exec) || !transaction || transaction->hasFailed) return false;
  if (hasFailedWatch || checkAllowed(command) || checkUser(command)) return false;
  transaction->passedLimit = findSessionLimit(*this, *transaction);
  return transaction->passedLimit == PassedLimit::None;
}

// Moves the session's transaction into the batch.
void RespSession::addTransaction(const CommandSpec& exec, std::size_t end,
                                 PendingRequest& request) {
  auto owned = std::make_unique<Transaction>(std::move(transaction).value_or(Transaction()));
  const Transaction& multi = *owned;
  transaction.reset();
  pending_.push_back({.command = &exec, .end = end, .multi = std::move(owned)});
  if (pending_.size() == 1) {
    request.bytes = encodeHeader(multi.sendsAddress);
  } else {
    if (multi.sendsAddress && address_ == Address::NotNeeded) rewriteHeader(request.bytes, true);
    beginPart(request.bytes, true);
  }
  request.bytes += multi.commands;
  request.isReadOnly = request.isReadOnly && multi.mayBeRead;
  request.mayBeLongRead |= multi.visitsData || request.bytes.size() > maxShortReadRequestBytes;
  if (multi.selects) batch_.selects = multi.selects;
  batch_.hasWatch = false;
  batch_.hasScriptText |=
      !multi.sentScripts.empty() || std::ranges::any_of(multi.rows, [](auto* row) {
        return row->is(CommandKind::ScriptByText) || row->is(CommandKind::ScriptLoad);
      });
}

}  // namespace raft::redis
