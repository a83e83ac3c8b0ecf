// How a session keeps and resends the scripts of refused_scripts.h.
#include <algorithm>
#include <array>
#include <utility>

#include "redis/commands/groups.h"
#include "redis/lua/unsupported.h"
#include "redis/session.h"

namespace raft::redis {
namespace {

bool callsBySha(const CommandSpec& command) { return command.name.starts_with("evalsha"); }

bool hasScript(const ServerContext& server, const std::string& sha) {
  const Dataset* data = server.data();
  return data != nullptr && data->scripts.find(sha) != nullptr;
}

// Whether the store has refused for a reason that Redis does not have.
bool isOwnRefusal(std::string_view reply) {
  return isErrorReply(reply) && (reply.contains(nothingHasChanged) || reply.contains(disksAreFull));
}

// Takes the reply to one command, or all replies to a transaction.
bool takeOwnRefusal(std::string_view& answer, bool isTransaction) {
  bool isRefused = isOwnRefusal(takeReply(answer));
  while (isTransaction && !isRefused && !answer.empty())
    isRefused = isOwnRefusal(takeReply(answer));
  return isRefused;
}

// Redis allows these names in a transaction, though not in a script.
bool isKnownToRedis(Args args) {
  constexpr auto names =
      std::to_array<std::string_view>({"acl", "bgrewriteaof", "bgsave", "client", "config", "debug",
                                       "fcall", "fcall_ro", "function", "latency", "module"});
  return !lua::findUnsupportedCommand(args, latestVersion).empty() ||
         std::ranges::any_of(names, [&](auto name) { return equalsIgnoreCase(args[0], name); });
}

bool mayRunAtRedis(RejectionCode code, Args args) {
  using enum RejectionCode;
  if (code == UnknownCommand || code == UnknownSubcommand) return isKnownToRedis(args);
  return code == NoRoom || code == NotInForce || code == NeedsAdmin || code == RefusedSetting ||
         code == SentinelRule || code == Denied;
}

}  // namespace

void RespSession::keepScriptOf(Args args) {
  const std::optional<std::string_view> text = scriptTextOf(args);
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
  if (!transaction || !equalsIgnoreCase(parser_.words()[0], "exec")) return;
  const Transaction& multi = *transaction;
  if (multi.mayRunAtRedis || multi.passedLimit != PassedLimit::None || hasFailedWatch) {
    keepScriptsOf(multi);
  }
}

// Call it with the answer to the pending request, or with nothing if that has failed.
void RespSession::keepPendingScripts(std::optional<std::string_view> answer) {
  const bool hasScripts = std::exchange(batchHasScriptText_, false) || !refusedScripts_.isUnused();
  if (!hasScripts && answer && !transaction) return;
  std::uint64_t next = answered_;
  for (const PendingCommand& pending : pending_) {
    const std::string_view input =
        std::string_view(input_).substr(std::exchange(next, pending.end));
    if (answer && pending.command->name == "script|flush") {
      if (isStatusReply(takeReply(*answer))) refusedScripts_ = {};
      continue;
    }
    if (answer && !takeOwnRefusal(*answer, transaction.has_value())) continue;
    if (transaction) transaction->mayRunAtRedis = true;
    if (transaction && pending.command->name == "exec") return keepScriptsOf(*transaction);
    Parser parser;
    if (parser.parse(input, maxItemBytes, true) == Parser::Outcome::Complete) {
      keepScriptOf(parser.words());
    }
  }
}

// The store may undo an EVAL, so a call that depends on it waits for the answer.
bool RespSession::awaitsScript(const CommandSpec& command) const {
  if (pending_.back().command->name == "script|flush") return true;  // it outdates hasScript()
  return batchHasScriptText_ && callsBySha(command) &&
         !hasScript(server_, lowerCase(parser_.words()[1]));
}

// Returns the text that must go with the command that was just parsed, or null. A transaction gets
// each text once, and fails as a whole if it may need one that was dropped.
const std::string* RespSession::prepareScript(const CommandSpec& command) {
  if (refusedScripts_.isUnused()) return nullptr;
  if (const auto sent = scriptTextOf(parser_.words()); sent && transaction) {
    if (!transaction->hasFailed) transaction->sentScripts.insert(sha1Hex(*sent));
  }
  if (!callsBySha(command) || !mayResendScript(command)) return nullptr;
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
void RespSession::appendParsed(std::string& request, const std::string* script) {
  const Args args = parser_.words();
  if (equalsIgnoreCase(args[0], "acl") && equalsIgnoreCase(args[1], "setuser")) {
    return appendSetUser(request, args);
  }
  if (!transaction && (script != nullptr || scriptTextOf(args))) batchHasScriptText_ = true;
  if (script == nullptr) return appendCommand(request, args);
  std::vector<std::string_view> words(args.begin(), args.end());
  words[0] = equalsIgnoreCase(args[0], "evalsha") ? "eval" : "eval_ro";
  words[1] = *script;
  appendCommand(request, words);
}

}  // namespace raft::redis
