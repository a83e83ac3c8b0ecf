#include "redis/session.h"

namespace raft::redis {

namespace {

// How much processInput() does at a time.
constexpr std::size_t enoughRequestBytes = std::size_t{128} << 10;
constexpr std::size_t enoughReplyBytes = std::size_t{128} << 10;

constexpr std::size_t mostIdleInputBytes = std::size_t{64} << 10;  // a larger buffer is freed
constexpr std::uint64_t bytesOfAQueuedCommand = 64;                // besides its own

bool needsStore(const Command& command) {
  return std::holds_alternative<Command::Read>(command.handler) ||
         std::holds_alternative<Command::Write>(command.handler);
}

bool runsAtOnceInMulti(const Command& command) {
  const std::string_view name = command.name;
  return name == "exec" || name == "discard" || name == "multi" || name == "watch" ||
         name == "quit" || name == "reset";
}

// A web page can make a browser send a request to loopback, with commands in its body.
bool looksLikeHttp(Args args) {
  return equalsIgnoreCase(args[0], "post") || equalsIgnoreCase(args[0], "host:") ||
         (args.size() == 3 && args[2].starts_with("HTTP/"));
}

}  // namespace

RespSession::RespSession(ServerContext& service, std::uint64_t id, std::string address)
    : service_(service) {
  client = {.id = id, .address = std::move(address), .isAuthenticated = service.password.empty()};
  service_.sessions[id] = this;
}

void RespSession::receive(std::string_view bytes) {
  if (isClosed_) return;
  input_ += bytes;
  needsInput_ = false;
}

std::optional<PendingRequest> RespSession::processInput(std::string& out) {
  if (!canProcessInput()) return std::nullopt;
  PendingRequest request = {.isReadOnly = true};
  const std::size_t enough = out.size() + enoughReplyBytes;
  while (!isClosed_ && out.size() < enough && request.bytes.size() < enoughRequestBytes) {
    const std::size_t at = isWaiting() ? open_.back().end : answered_;
    const Parser::Outcome outcome = parser_.parse(
        std::string_view(input_).substr(at), service_.limits.requestBytes, client.isAuthenticated);
    needsInput_ = outcome == Parser::Outcome::Incomplete;
    if (outcome != Parser::Outcome::Complete || parser_.words().empty()) {
      if (needsInput_ || isWaiting()) break;
      isClosed_ = outcome == Parser::Outcome::Failed;
      isClosed_ ? Reply(out, client.protocol).error(parser_.error())
                : noteAnswered(at + parser_.length());
      continue;
    }
    const auto command = resolve(parser_.words());
    if (command && gather(**command, request)) {
      open_.push_back({*command, at + parser_.length()});
    } else if (isWaiting()) {
      break;  // it is read again after the request
    } else if (auto alone = command ? beginAlone(**command) : std::nullopt) {
      open_.push_back({*command, at + parser_.length()});
      return alone;
    } else {
      answer(command, out);
      noteAnswered(at + parser_.length());
    }
  }
  if (!isWaiting()) return std::nullopt;
  return request;
}

// Adds the command that was just read to the request, if it belongs there.
bool RespSession::gather(const Command& command, PendingRequest& request) {
  // Within a pipeline, a PING travels along. That saves a request for each.
  const bool joins = isWaiting() && std::holds_alternative<Command::Answer>(command.handler);
  if (!(needsStore(command) || joins) || transaction || !refusalOf(command).empty()) return false;
  if (!isWaiting()) {
    request.bytes = beginRequest({.protocol = client.protocol, .limits = service_.limits});
    request.bytes.reserve(request.bytes.size() + std::min(unansweredBytes(), enoughRequestBytes));
  }
  appendCommand(request.bytes, parser_.words());
  if (std::holds_alternative<Command::Write>(command.handler)) request.isReadOnly = false;
  return true;
}

// Answers the command that was just read, without the store.
void RespSession::answer(const std::expected<const Command*, std::string>& command,
                         std::string& out) {
  const Args args = parser_.words();
  if (!command && looksLikeHttp(args)) return close();
  ++service_.commandsProcessed;
  Reply reply(out, client.protocol);
  const std::string refusal = command ? refusalOf(**command) : command.error();
  if (!refusal.empty() && equalsIgnoreCase(args[0], "exec")) {
    endTransaction(*this);
    const std::string why = refusal.starts_with("ERR ") ? refusal.substr(4) : refusal;
    reply.error("EXECABORT Transaction discarded because of: " + why);
  } else if (!refusal.empty()) {
    if (transaction) transaction->hasFailed = true;
    reply.error(refusal);
  } else if (transaction && (*command)->name == "watch") {
    reply.error("ERR WATCH inside MULTI is not allowed");
  } else if (transaction && !runsAtOnceInMulti(**command)) {
    queue(**command, *transaction, reply);
  } else if (const auto* serve = std::get_if<Command::Serve>(&(*command)->handler)) {
    (*serve)(*this, args, reply);
  } else {
    std::get<Command::Answer>((*command)->handler)(args, reply);
  }
}

// Empty if this client may use the command.
std::string RespSession::refusalOf(const Command& command) const {
  if (!client.isAuthenticated && !command.has(Command::NoAuth)) {
    return "NOAUTH Authentication required.";
  }
  if (transaction && std::holds_alternative<Command::Operate>(command.handler)) {
    return "ERR Command not allowed inside a transaction";
  }
  if (!service_.scripts &&
      (command.name.starts_with("eval") || command.name.starts_with("script"))) {
    return "ERR scripts are turned off at this member (--no-scripts)";
  }
  return {};
}

void RespSession::queue(const Command& command, Transaction& open, Reply& reply) const {
  const Args args = parser_.words();
  open.bytes += parser_.length() + bytesOfAQueuedCommand;
  if (open.bytes > service_.limits.requestBytes) {
    open.hasFailed = true;
    return reply.error("ERR a transaction has at most " +
                       std::to_string(service_.limits.requestBytes) + " bytes (--max-request)");
  }
  if (std::holds_alternative<Command::Serve>(command.handler)) {
    open.queued.emplace_back(args.begin(), args.end());
  } else {
    open.queued.emplace_back();
    appendCommand(open.commands, args);
  }
  reply.status("QUEUED");
}

// The request for the command that was just read, if it needs one of its own.
std::optional<PendingRequest> RespSession::beginAlone(const Command& command) {
  if (!refusalOf(command).empty()) return std::nullopt;
  if (std::holds_alternative<Command::Operate>(command.handler)) {
    PendingRequest request = {.adminCommand = {parser_.words().begin(), parser_.words().end()}};
    request.adminCommand[1] = lowerCase(request.adminCommand[1]);
    return request;
  }
  if (command.name != "exec" || !transaction || transaction->hasFailed || hasLostWatch) {
    return std::nullopt;
  }
  const RequestHeader header = {client.protocol, service_.limits, true, watches};
  return PendingRequest{.bytes = beginRequest(header) + transaction->commands};
}

void RespSession::complete(std::string_view answer, std::string& out) {
  std::size_t done = 0;
  for (; done < open_.size() && !answer.empty(); ++done) {
    const std::string_view name = open_[done].command->name;
    if (name == "exec") {
      completeExec(answer, out);
    } else if (name == "watch") {
      Reply reply(out, client.protocol);
      noteWatched(*this, takeReply(answer), reply);
    } else {
      out += takeReply(answer);
    }
  }
  service_.commandsProcessed += done;
  if (done < open_.size()) {
    parser_ = {};  // it has read ahead
    needsInput_ = false;
  }
  const std::size_t end = done == 0 ? answered_ : open_[done - 1].end;
  open_.clear();
  noteAnswered(end);
}

void RespSession::completeExec(std::string_view answer, std::string& out) {
  const auto queued = std::move(transaction).value_or(Transaction()).queued;
  endTransaction(*this);
  const std::string_view first = takeReply(answer);
  if (first != "+OK\r\n") return Reply(out, client.protocol).raw(first);
  Reply(out, client.protocol).array(queued.size());
  const std::size_t enough = out.size() + service_.limits.replyBytes;
  for (const std::vector<std::string>& words : queued) {
    Reply reply(out, client.protocol);
    const std::vector<std::string_view> args(words.begin(), words.end());
    if (args.empty()) {
      reply.raw(takeReply(answer));
    } else if (out.size() > enough) {
      reply.error("ERR the replies of this transaction are too long (--max-reply)");
    } else {
      std::get<Command::Serve>(resolve(args).value()->handler)(*this, args, reply);
    }
  }
}

void RespSession::fail(bool mayHappen, std::string_view why, std::string& out) {
  Reply reply(out, client.protocol);
  for (const Open& open : open_) {
    const Command& command = *open.command;
    const bool isExec = command.name == "exec";
    const bool writes = isExec || std::holds_alternative<Command::Write>(command.handler);
    if (isExec) endTransaction(*this);
    if (command.name == "watch") hasLostWatch = true;
    reply.error((mayHappen && writes ? "UNKNOWN " : "CLUSTERDOWN ") + std::string(why));
  }
  service_.commandsProcessed += open_.size();
  const std::size_t end = open_.back().end;
  open_.clear();
  noteAnswered(end);
}

void RespSession::noteAnswered(std::size_t end) {
  answered_ = end;
  if (answered_ < input_.size()) {
    // A client that never pauses would otherwise make the input grow for ever.
    if (answered_ > std::max(unansweredBytes(), mostIdleInputBytes)) {
      input_.erase(0, std::exchange(answered_, 0));
    }
    return;
  }
  input_.clear();
  answered_ = 0;
  needsInput_ = true;
  if (input_.capacity() > mostIdleInputBytes) input_.shrink_to_fit();
}

}  // namespace raft::redis
