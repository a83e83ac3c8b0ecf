#include "redis/session.h"

#include "redis/acl/permission.h"
#include "redis/commands/cluster.h"
#include "redis/commands/groups.h"
#include "redis/commands/sentinel.h"
#include "redis/pubsub/commands.h"

namespace raft::redis {

namespace {

// A web page can make a browser send a request to loopback, with commands in its body.
bool looksLikeHttp(Args args) {
  return equalsIgnoreCase(args[0], "post") || equalsIgnoreCase(args[0], "host:") ||
         (args.size() == 3 && args[2].starts_with("HTTP/"));
}

}  // namespace

RespSession::RespSession(ServerContext& server, std::uint64_t id, std::string address)
    : subscriber(server.broker, id, client.protocol), server_(server) {
  client = {.id = id, .address = std::move(address)};
  resetLogin();
  server_.sessions[id] = this;
}

RespSession::~RespSession() {
  server_.tracker.onLeft(client.id);
  if (!client.name.empty()) server_.census.setClient(client.id, {});
  server_.sessions.erase(client.id);
}

void RespSession::receive(std::string_view bytes) {
  if (isClosed_) return;
  server_.statistics.receivedBytes += bytes.size();
  input_ += bytes;
  unconfirmedBytes_ += bytes.size();
  needsInput_ = false;
}

std::optional<PendingRequest> RespSession::processInput(std::string& out) {
  if (!canProcessInput()) return std::nullopt;
  subscriber.outbox.release(out);
  std::optional<PendingRequest> request = nextRequest(out);
  if (request) server_.tracker.beginRequest(*this, request->bytes);
  return request;
}

std::optional<PendingRequest> RespSession::nextRequest(std::string& out) {
  PendingRequest request = {.isReadOnly = true};
  const std::size_t outputEnd = out.size() + outputBudgetBytes;
  while (!isClosed_ && out.size() < outputEnd && request.bytes.size() < batchBudgetBytes) {
    const std::size_t at = isWaiting() ? pending_.back().end : answered_;
    const Parser::Outcome outcome = parseAt(at);
    needsInput_ = outcome == Parser::Outcome::Incomplete;
    if (outcome != Parser::Outcome::Complete || parser_.words().empty()) {
      if (needsInput_ || isWaiting()) break;
      isClosed_ = outcome == Parser::Outcome::Failed;
      if (isClosed_ && parser_.isTooLarge()) server_.statistics.addLimitError(parser_.error());
      isClosed_ ? Reply(out, client.protocol).error(parser_.error())
                : markAnswered(at + parser_.length());
      continue;
    }
    const auto command = resolveAt(server_, parser_.words());
    if (!isWaiting()) client.lastCommand = command ? (*command)->name : "NULL";
    if (command && addToBatch(**command, at, request)) {
      client.lastCommand = pending_.back().command->name;
      if (request.mayBlock) break;
    } else if (isWaiting()) {
      break;  // the command is parsed again when the request has completed
    } else if (auto single = command ? makeSingleRequest(**command) : std::nullopt) {
      pending_.push_back({*command, at + parser_.length()});
      if ((*command)->is(CommandKind::KillClients))
        pending_[0].kept = {parser_.words().begin(), parser_.words().end()};
      return single;
    } else if (command && mayExecute(**command)) {
      addTransaction(**command, at + parser_.length(), request);
    } else {
      answerLocally(command, out);
      if (!transaction && !client.lastCommand.starts_with("client|"))
        client.hasCachingChoice = false;
      markAnswered(at + parser_.length());
    }
  }
  if (!isWaiting()) return std::nullopt;
  return request;
}

Parser::Outcome RespSession::parseAt(std::size_t at) {
  return parser_.parse(std::string_view(input_).substr(at), server_.limits.requestBytes,
                       client.isAuthenticated);
}

// Answers the command that was just parsed, without the store.
void RespSession::answerLocally(const ResolvedCommand& command, std::string& out) {
  const Args args = parser_.words();
  if (!command && looksLikeHttp(args)) return close();
  ++server_.commandsProcessed;
  const std::size_t start = out.size();
  Reply reply(out, client.protocol);
  std::optional<Rejection> rejection = command ? checkAllowed(**command) : command.error();
  if (!rejection) rejection = checkUser(**command);
  keepRejectedScripts(rejection);
  if (rejection && rejection->code == RejectionCode::NeedsAdmin)
    rejection->denial = {.command = (*command)->name};
  if (rejection && !rejection->denial.command.empty())
    logDenial(acl::attemptOf(rejection->denial, transaction ? "multi" : "toplevel"), userName());
  if (rejection && namesExec()) {
    endTransaction(*this);
    reply.error(execAbortText(*rejection, args));
  } else if (rejection) {
    if (transaction) transaction->hasFailed = true;
    if (!transaction && rejection->code == RejectionCode::Denied &&
        (*command)->is(CommandKind::Multi))
      close();  // or its commands would run one by one
    reply.error(errorText(*rejection, args));
  } else if (transaction && (*command)->is(CommandKind::Watch)) {
    reply.error("ERR WATCH inside MULTI is not allowed");
  } else if (transaction && !(*command)->hasTrait(trait::neverQueued)) {
    return queue(**command, *transaction, reply);
  } else if ((*command)->is(CommandKind::Ping) && server_.isLoading()) {
    reply.error(loadingError);
  } else if (isTurnedAway(**command)) {
    (*command)->is(CommandKind::Hello) ? close() : reply.error(givenUpError);
  } else if ((*command)->is(CommandKind::Ping) && subscriber.isRestricted() && args.size() <= 2) {
    pubsub::pingWhileSubscribed(args, reply);
  } else if (const auto* handler = std::get_if<CommandSpec::SessionHandler>(&(*command)->handler)) {
    (*handler)(*this, args, reply);
  } else {
    std::get<CommandSpec::StatelessHandler>((*command)->handler)(
        {args, reply, latestVersion, client.database});
    if ((*command)->is(CommandKind::Select)) reportClient(*this);
  }
  countLocally(command, rejection.has_value(), std::string_view(out).substr(start));
}

// Returns nothing if this client may use the command now.
std::optional<Rejection> RespSession::checkAllowed(const CommandSpec& command) const {
  if (!client.isAuthenticated && !command.has(CommandSpec::NoAuth) &&
      !(isGuest(*this) && isOpenToGuests(command, parser_.words()))) {
    return Rejection{RejectionCode::NotAuthenticated};
  }
  if (subscriber.isAtSentinelPort && !command.hasTrait(trait::atSentinelPort))
    return rejectionAtSentinelPort(command);
  if (transaction && (std::holds_alternative<CommandSpec::AdminHandler>(command.handler) ||
                      changesUser(command))) {
    return Rejection{RejectionCode::NotAllowedInTransaction};
  }
  // acl::checkCommand() refuses these to a named user.
  if (command.hasTrait(trait::onlyForAdmin) && !user() && !hasRightsOfAdmin()) {
    return Rejection{RejectionCode::NeedsAdmin, command.name};
  }
  if (subscriber.isRestricted() && !command.hasTrait(trait::whileSubscribed)) {
    return Rejection{RejectionCode::NotAllowedWhileSubscribed, command.name};
  }
  if (!server_.scripts && groupOf(command) == scriptingGroup) {
    return Rejection{RejectionCode::ScriptsDisabled};
  }
  if (command.check != nullptr) {
    if (auto rejection = command.check(*this, parser_.words())) return rejection;
  }
  if (!server_.whyNoRoom.empty() && mayAddData(command)) {
    return Rejection{.code = RejectionCode::NoRoom, .reason = server_.whyNoRoom};
  }
  if (server_.seenInForce < 2 && usesOtherDatabase(command)) {
    if (auto rejection = server_.checkInForce(2, "a database other than 0")) return rejection;
  }
  return server_.checkInForce(command);
}

// Some clients go on after a SELECT that was refused, and would then use database 0. So SELECT
// succeeds under any version, and the commands after it are refused.
bool RespSession::usesOtherDatabase(const CommandSpec& command) const {
  if (transaction && command.is(CommandKind::Select)) {
    return parseDatabase(parser_.words()[1], latestVersion).value_or(0) != 0;
  }
  return client.database != 0 &&
         (command.needsStore() || command.is(CommandKind::Exec) || pubsub::subscribes(command));
}

void RespSession::queue(const CommandSpec& command, Transaction& multi, Reply& reply) {
  const Args args = parser_.words();
  const std::string* script = prepareScript(command);
  if (script != nullptr) multi.bytes += script->size();
  if (command.is(CommandKind::SetUser)) multi.bytes += 64 * args.size();  // each may become a hash
  multi.bytes += parser_.length() + queuedCommandOverheadBytes;
  if (multi.bytes > server_.limits.requestBytes) {
    multi.bytes = server_.limits.requestBytes;  // the queue stops growing
    multi.hasFailed = true;
    multi.passedLimit = PassedLimit::Transaction;
    keepScriptOf(args);
    return reply.error("ERR a transaction has at most " +
                       std::to_string(server_.limits.requestBytes) + " bytes (--max-request)");
  }
  if (std::holds_alternative<CommandSpec::SessionHandler>(command.handler)) {
    multi.queued.emplace_back(args.begin(), args.end());
    if (command.is(CommandKind::KillClients)) queueLogout(multi);
  } else {
    multi.queued.push_back(pubsub::wordsToKeep(command, args));
    appendParsed(command, multi.commands, script);
    if (std::holds_alternative<CommandSpec::WriteHandler>(command.handler)) multi.writes = true;
    multi.mayBeRead = multi.mayBeRead && script == nullptr && mayBeRead(command);
    ++multi.storeReplies;
    if (command.visitedBytes != nullptr) multi.visitsData = true;
    if (needsAddress(command)) multi.sendsAddress = true;
    if (command.is(CommandKind::Select)) {
      if (const auto database = parseDatabase(args[1], latestVersion)) multi.selects = *database;
    }
  }
  multi.rows.push_back(&command);
  reply.status("QUEUED");
}

// Returns nothing unless the command needs a request of its own, or one before it.
std::optional<PendingRequest> RespSession::makeSingleRequest(const CommandSpec& command) {
  if (const auto rejection = checkAllowed(command)) return makeCatchUpRequest(*rejection);
  if (auto request = makeUsersRequest(command)) return request;
  if (checkUser(command)) return std::nullopt;
  if (auto request = makeLogoutRequest(command)) return request;
  if (!std::holds_alternative<CommandSpec::AdminHandler>(command.handler)) return std::nullopt;
  PendingRequest request = {.adminCommand = {parser_.words().begin(), parser_.words().end()}};
  request.adminCommand[1] = lowerCase(request.adminCommand[1]);
  return request;
}

// This member may only lag behind the entry that raised the version, as after a start. So before it
// refuses a command, it sends an empty request through the log. The answer is empty, too, so the
// session looks at the command again.
std::optional<PendingRequest> RespSession::makeCatchUpRequest(const Rejection& rejection) {
  if (rejection.code != RejectionCode::NotInForce || catchUp_ == CatchUp::Done) return std::nullopt;
  catchUp_ = CatchUp::Pending;
  return PendingRequest{.bytes = beginRequest({.limits = server_.limits})};
}

}  // namespace raft::redis
