// How a session keeps and resends the scripts of refused_scripts.h.
#include <algorithm>
#include <utility>

#include "redis/commands/absent.h"
#include "redis/commands/groups.h"
#include "redis/session.h"

namespace raft::redis {
namespace {

// The command that can take the place of one that calls a script by its SHA-1.
const CommandSpec& byText(const CommandSpec& command) {
  return *findCommand(command.has(CommandSpec::ReadOnly) ? "eval_ro" : "eval", latestVersion);
}

bool hasScript(const ServerContext& server, const std::string& sha) {
  const Dataset* data = server.data();
  return data != nullptr && data->scripts.find(sha) != nullptr;
}

// Whether the store has refused for a reason that Redis does not have.
bool isOwnRefusal(std::string_view reply) {
  return isErrorReply(reply) && (reply.contains(nothingHasChanged) || reply.contains(disksAreFull));
}

// `answer` has the reply to one command, or all replies to a transaction.
bool hasOwnRefusal(std::string_view answer) {
  while (!answer.empty()) {
    if (isOwnRefusal(takeReply(answer))) return true;
  }
  return false;
}

bool mayRunAtRedis(RejectionCode code, Args args) {
  using enum RejectionCode;
  if (code == UnknownCommand || code == UnknownSubcommand)
    return findAbsentCommand(args) != nullptr;
  return code == NoRoom || code == NotInForce || code == NeedsAdmin || code == RefusedSetting ||
         code == SentinelRule || code == Denied;
}

}  // namespace

// Also true of an EXEC with arguments, which ends its transaction as well.
bool RespSession::namesExec() const {
  return kindOf(parser_.words().first(1)) == CommandKind::Exec;
}

void RespSession::keepScriptOf(Args args) {
  const std::optional<std::string_view> text = scriptTextOf(kindOf(args), args);
  if (!text) return;
  const std::string sha = sha1Hex(*text);
  if (hasScript(server_, sha)) return;
  refusedScripts_.add(sha, *text, std::min(server_.limits.requestBytes, maxRefusedScriptBytes));
}

void RespSession::keepScriptsOf(const Transaction& multi) {
  const std::string request = beginRequest({}) + multi.commands;
  RequestReader reader = RequestReader::open(request).value_or(RequestReader());
  for (Args args = reader.next(); !args.empty(); args = reader.next()) keepScriptOf(args);
}

// Call it before the session itself answers the command that was just parsed.
void RespSession::keepRejectedScripts(const std::optional<Rejection>& rejection) {
  if (rejection && mayRunAtRedis(rejection->code, parser_.words())) {
    keepScriptOf(parser_.words());
    if (transaction) transaction->mayRunAtRedis = true;
  }
  if (!transaction || !namesExec()) return;
  const Transaction& multi = *transaction;
  if (multi.mayRunAtRedis || multi.passedLimit != PassedLimit::None || hasFailedWatch) {
    keepScriptsOf(multi);
  }
}

// Call it with the answer to the pending request, or with nothing if that has failed.
void RespSession::keepPendingScripts(std::optional<std::string_view> answer) {
  if (!batch_.hasScriptText && refusedScripts_.isUnused() && answer && !transaction) return;
  std::uint64_t next = answered_;
  for (const PendingCommand& pending : pending_) {
    const std::string_view input =
        std::string_view(input_).substr(std::exchange(next, pending.end));
    std::string_view own = answer ? takeAnswerTo(pending, *answer) : "";
    if (answer && pending.command->is(CommandKind::ScriptFlush)) {
      if (isStatusReply(takeReply(own))) refusedScripts_ = {};
      continue;
    }
    if (answer && !hasOwnRefusal(own)) continue;
    if (transaction) transaction->mayRunAtRedis = true;
    if (transaction && pending.command->is(CommandKind::Exec)) return keepScriptsOf(*transaction);
    if (pending.multi) {
      keepScriptsOf(*pending.multi);
      continue;
    }
    Parser parser;
    if (parser.parse(input, maxItemBytes, true) == Parser::Outcome::Complete) {
      keepScriptOf(parser.words());
    }
  }
}

// The store would judge the EVAL that takes the place of this EVALSHA, so the user needs both.
bool RespSession::mayResendScript(const CommandSpec& command) const {
  return !checkUser(command) && !checkUser(byText(command));
}

// The store may undo an EVAL, so a call that depends on it waits for the answer.
bool RespSession::awaitsScript(const CommandSpec& command) const {
  if (pending_.back().command->is(CommandKind::ScriptFlush))
    return true;  // it outdates hasScript()
  return batch_.hasScriptText && command.is(CommandKind::ScriptBySha) &&
         !hasScript(server_, lowerCase(parser_.words()[1]));
}

// Returns the text that must go with the command that was just parsed, or null. A transaction gets
// each text once, and fails as a whole if it may need one that was dropped.
const std::string* RespSession::prepareScript(const CommandSpec& command) {
  if (refusedScripts_.isUnused()) return nullptr;
  if (const auto sent = scriptTextOf(command.kind, parser_.words()); sent && transaction) {
    if (!transaction->hasFailed) transaction->sentScripts.insert(sha1Hex(*sent));
  }
  if (!command.is(CommandKind::ScriptBySha) || !mayResendScript(command)) return nullptr;
  const std::string sha = lowerCase(parser_.words()[1]);
  if (hasScript(server_, sha)) {
    refusedScripts_.erase(sha);
    return nullptr;
  }
  const std::string* text = refusedScripts_.find(sha);
  if (!transaction) {
    const bool fits =
        text != nullptr && text->size() + parser_.length() <= server_.limits.requestBytes;
    return fits ? text : nullptr;
  }
  if (transaction->hasFailed || !transaction->sentScripts.insert(sha).second) return nullptr;
  if (text == nullptr && refusedScripts_.hasDropped()) {
    transaction->hasFailed = true;
    transaction->passedLimit = PassedLimit::ScriptCache;
  }
  return text;
}

// Appends the command that was just parsed. With the text of a script, an EVALSHA becomes an EVAL.
void RespSession::appendParsed(const CommandSpec& command, std::string& request,
                               const std::string* script) {
  const Args args = parser_.words();
  if (command.is(CommandKind::SetUser)) return appendSetUser(request, args);
  if (!transaction && (script != nullptr || scriptTextOf(command.kind, args)))
    batch_.hasScriptText = true;
  if (script == nullptr) return appendCommand(request, args);
  std::vector<std::string_view> words(args.begin(), args.end());
  words[0] = byText(command).name;
  words[1] = *script;
  appendCommand(request, words);
}

}  // namespace raft::redis
