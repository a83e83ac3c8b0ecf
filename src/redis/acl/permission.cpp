#include "redis/acl/permission.h"

namespace raft::redis::acl {
namespace {

Rejection rejectionOf(const Denial& denial, const User& user) {
  const std::string text = denial.text(user.name);
  return {.code = RejectionCode::Denied, .reason = text.substr(text.find(' ') + 1)};
}

}  // namespace

bool isOnlyForAdmin(const CommandSpec& command) {
  const std::string_view name = command.name;
  if (name == "sentinel|failover" || name == "acl|setuser" || name == "acl|deluser") return true;
  return name.starts_with("raft|") && name != "raft|status";
}

std::optional<Rejection> checkCommand(const User* user, const CommandSpec& command, Args args,
                                      DatabaseIndex database, std::uint64_t& work) {
  if (user == nullptr) {
    return Rejection{.code = RejectionCode::Denied,
                     .reason = "The user of this connection is deleted or off"};
  }
  if (const auto denial = check(user->rules, command, args, database, work)) {
    return rejectionOf(*denial, *user);
  }
  // A setting holds for the data of all users.
  if (!isOnlyForAdmin(command) && command.name != "config|set") return std::nullopt;
  return Rejection{.code = RejectionCode::Denied,
                   .reason = "No rule grants '" + std::string(command.name) +
                             "' to a named user: log in as the admin"};
}

std::optional<Rejection> checkTransaction(const RequestReader& reader, RequestState& request) {
  DatabaseIndex database = request.database;
  const auto checkNext = [&](Args args) -> std::optional<Rejection> {
    const ResolvedCommand command = resolve(args, request.version);
    if (!command) return std::nullopt;  // it will not run
    auto rejection = checkCommand(request.user, **command, args, database, request.work);
    if (args.size() > 1 && (*command)->name == "select") {
      database = parseDatabase(args[1], request.version).value_or(database);
    }
    return rejection;
  };
  for (const std::string_view name : {"exec", "multi"}) {
    if (auto rejection = checkNext({&name, 1})) return rejection;
  }
  for (std::size_t i = 0; i < reader.size(); ++i) {
    if (auto rejection = checkNext(reader.command(i))) return rejection;
  }
  return std::nullopt;
}

}  // namespace raft::redis::acl
