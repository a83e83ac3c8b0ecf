#include "redis/acl/permission.h"

namespace raft::redis::acl {
namespace {

Rejection rejectionOf(const Denial& denial, const User& user) {
  const std::string text = denial.text(user.name);
  return {
      .code = RejectionCode::Denied, .reason = text.substr(text.find(' ') + 1), .denial = denial};
}

// A setting holds for the data of all users. Only further classes of events harm nobody.
bool mayRulesGrant(const CommandSpec& command, Args args, MachineVersion version) {
  if (!command.is(CommandKind::SetConfig)) return !command.hasTrait(trait::onlyForAdmin);
  return letsUsersAddEvents(version) && args.size() == 4 &&
         equalsIgnoreCase(args[2], "notify-keyspace-events");
}

}  // namespace

std::optional<Rejection> checkCommand(const Caller& caller, const CommandSpec& command, Args args,
                                      std::uint64_t& work) {
  const auto refuse = [&](std::string reason) {
    return Rejection{.code = RejectionCode::Denied,
                     .reason = std::move(reason),
                     .denial = {.command = command.name}};
  };
  if (caller.user == nullptr) return refuse("The user of this connection is deleted or off");
  if (const auto denial =
          check(caller.user->rules, command, args, caller.database, work, caller.version)) {
    return rejectionOf(*denial, *caller.user);
  }
  if (mayRulesGrant(command, args, caller.version)) return std::nullopt;
  return refuse("No rule grants '" + std::string(command.name) +
                "' to a named user: log in as the admin");
}

bool needsNoLogin(const RequestPart& part) {
  if (part.header().limits.memoryBytes == exemptMemoryBytes) return true;  // it puts jobs back
  for (std::size_t i = 0; i < part.size(); ++i) {
    const Args args = part.command(i);
    const std::string_view own = args[0].empty() && args.size() > 1 ? args[1] : "";
    if (own != "census" && own != "release" && own != "redeliver" &&
        kindOf(args) != CommandKind::Ping)
      return false;
  }
  return true;
}

std::optional<Rejection> checkTransaction(const RequestPart& part, RequestState& request) {
  Caller caller = callerOf(request);
  const auto checkNext = [&](Args args) -> std::optional<Rejection> {
    const ResolvedCommand command = resolve(args, request.version);
    if (!command) return std::nullopt;  // it will not run
    auto rejection = checkCommand(caller, **command, args, request.work);
    if (args.size() > 1 && (*command)->is(CommandKind::Select)) {
      caller.database = parseDatabase(args[1], request.version).value_or(caller.database);
    }
    return rejection;
  };
  for (const std::string_view name : {"exec", "multi"}) {
    if (auto rejection = checkNext({&name, 1})) return rejection;
  }
  for (std::size_t i = 0; i < part.size(); ++i) {
    if (auto rejection = checkNext(part.command(i))) return rejection;
  }
  return std::nullopt;
}

}  // namespace raft::redis::acl
