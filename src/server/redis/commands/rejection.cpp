#include "redis/commands/rejection.h"

#include <utility>

#include "redis/limits.h"

namespace raft::redis {
namespace {

// Redis prints the word with printf, which stops at a zero byte.
std::string quotedPart(std::string_view word, std::size_t maxBytes = maxQuotedBytes) {
  return std::string(word.substr(0, std::min(maxBytes, word.find('\0'))));
}

std::string unknownCommandMessage(Args args) {
  std::string rest;
  for (const std::string_view word : args.subspan(1)) {
    if (rest.size() >= maxQuotedBytes) break;
    rest += "'" + quotedPart(word, maxQuotedBytes - rest.size()) + "' ";
  }
  return "unknown command '" + quotedPart(args[0]) + "', with args beginning with: " + rest;
}

std::string wrongArityMessage(std::string_view command) {
  return "wrong number of arguments for '" + std::string(command) + "' command";
}

// The error's text after its prefix.
std::string messageOf(const Rejection& rejection, Args args) {
  using enum RejectionCode;
  switch (rejection.code) {
    case UnknownCommand: return unknownCommandMessage(args);
    case UnknownSubcommand:
      return "unknown subcommand '" + quotedPart(args[1]) + "'. Try " + upperCase(args[0]) +
             " HELP.";
    case WrongArity: return wrongArityMessage(rejection.command);
    case WrongHelpArity: return wrongArityMessage(std::string(rejection.command) + "|help");
    case NotAuthenticated: return "Authentication required.";
    case NeedsAdmin:
      return "'" + std::string(rejection.command) +
             "' needs the admin's password (--admin-password-file), and this connection has not "
             "logged in with it.";
    case NotAllowedInTransaction: return "Command not allowed inside a transaction";
    case NotAllowedWhileSubscribed:
      return "Can't execute '" + std::string(rejection.command) +
             "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this "
             "context";
    case ScriptsDisabled:
      return "scripts are turned off at this member (--no-scripts), or its ulimit -v is too low";
    case OutOfMemory: return "command not allowed when used memory > 'maxmemory'.";
    case NoRoom: return std::string(disksAreFull) + rejection.reason;
    case Denied:
    case RefusedSetting:
    case SentinelRule: return rejection.reason;
    case NotInForce:
      if (rejection.command.empty()) return rejection.reason;
      return "'" + std::string(rejection.command) + "' needs version " +
             std::to_string(rejection.version) + " of the store, which is not in force yet. " +
             rejection.reason;
  }
  std::unreachable();
}

// Returns nothing for the codes that have the generic prefix ERR.
std::optional<std::string> specificPrefixOf(RejectionCode code) {
  if (code == RejectionCode::NotAuthenticated) return "NOAUTH ";
  if (code == RejectionCode::NeedsAdmin || code == RejectionCode::Denied) return "NOPERM ";
  if (code == RejectionCode::OutOfMemory || code == RejectionCode::NoRoom) return "OOM ";
  return std::nullopt;
}

}  // namespace

std::string errorText(const Rejection& rejection, Args args) {
  return specificPrefixOf(rejection.code).value_or("ERR ") + messageOf(rejection, args);
}

// As in Redis, the reason keeps its prefix unless that is ERR.
std::string execAbortText(const Rejection& rejection, Args args) {
  return "EXECABORT Transaction discarded because of: " +
         specificPrefixOf(rejection.code).value_or("") + messageOf(rejection, args);
}

std::string wrongArityText(std::string_view command) {
  return errorText({RejectionCode::WrongArity, command});
}

}  // namespace raft::redis
