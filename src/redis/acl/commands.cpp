// ACL. The store changes the users. The session lists them, since only it knows about `default`.
#include <array>
#include <utility>

#include "redis/commands/groups.h"
#include "redis/session.h"

namespace raft::redis::acl {
namespace {

// A change copies the list of users, and reads and hashes the rules of one.
constexpr std::uint64_t workPerUserChange = 256 * workPerLookup;

void tellOfUsers(const WriteCall& call) {
  if (call.request.observer != nullptr) call.request.observer->onUsersChanged(call.data.users);
}

// A hash would let the log's readers test guesses.
std::string auditTextOfSetUser(Args args) {
  std::string text = "ACL SETUSER " + std::string(args[2]);
  for (const std::string_view word : args.subspan(3)) {
    const bool isSecret = word.find_first_of("#!><") == 0;
    text.append(" ").append(isSecret ? word.substr(0, 1) : word).append(isSecret ? "(hidden)" : "");
  }
  return text;
}

void setUserCommand(const WriteCall& call) {
  const std::string_view name = call.args[2];
  if (const std::string error = checkUserName(name); !error.empty()) return call.reply.error(error);
  const std::uint64_t work = workPerUserChange + (4 * workPerLookup * call.args.size());
  if (!call.request.spend(work, call.reply)) return;
  const UserPointer& old = call.data.users.find(name);
  auto rules = applyRules(old ? old->rules : Rules(), call.args.subspan(3));
  if (!rules) return call.reply.error(rules.error());
  if (!call.data.users.set(name, std::move(*rules))) {
    return call.reply.error("ERR a cluster has at most " + std::to_string(maxUsers) +
                            " named users: delete one with ACL DELUSER");
  }
  call.request.audit.add(auditTextOfSetUser(call.args));
  tellOfUsers(call);
  call.reply.ok();
}

void deleteUsersCommand(const WriteCall& call) {
  const Args names = call.args.subspan(2);
  if (std::ranges::count(names, defaultUserName) != 0) {
    return call.reply.error("ERR The 'default' user cannot be removed");
  }
  if (!call.request.spend(workPerUserChange * names.size(), call.reply)) return;
  std::int64_t deleted = 0;
  for (const std::string_view name : names) {
    if (!call.data.users.remove(name)) continue;
    call.request.audit.add("ACL DELUSER " + std::string(name));
    ++deleted;
  }
  if (deleted != 0) tellOfUsers(call);
  call.reply.integer(deleted);
}

// Null stands for `default`.
using UsersByName = std::map<std::string_view, const User*>;

// If it returns none, it has replied with an error.
UsersByName usersByName(const RespSession& session, Reply& reply) {
  const Dataset* data = session.server().data();
  if (data == nullptr) {
    reply.error(loadingError);
    return {};
  }
  UsersByName users = {{defaultUserName, nullptr}};
  for (const UserPointer& user : data->users.all()) users.emplace(user->name, user.get());
  return users;
}

// Nobody sees a hash of the password files, and a named user sees only its own hashes.
Rules rulesShownTo(const RespSession& session, const User* user) {
  if (user == nullptr) {
    const std::array<std::string_view, 5> words = {
        "on", session.server().password.empty() ? "nopass" : "resetpass", "~*", "&*", "+@all"};
    return applyRules({}, words).value_or(Rules());
  }
  Rules rules = user->rules;
  if (session.user() && session.userId() != user->id) rules.passwordHashes.clear();
  return rules;
}

void replyWithWords(const auto& words, Reply& reply) {
  reply.array(words.size());
  for (const auto& word : words) reply.bulk(word);
}

void getUserCommand(RespSession& session, Args args, Reply& reply) {
  const UsersByName users = usersByName(session, reply);
  if (users.empty()) return;
  if (!users.contains(args[2])) return reply.null();
  const Rules rules = rulesShownTo(session, users.at(args[2]));
  const Description description = describe(rules);
  const auto field = [&](std::string_view name, std::string_view value) {
    reply.bulk(name);
    reply.bulk(value);
  };
  reply.map(rules.databases.all() ? 6 : 7);
  reply.bulk("flags");
  reply.set(description.flags.size());
  for (const std::string_view flag : description.flags) reply.bulk(flag);
  reply.bulk("passwords");
  replyWithWords(rules.passwordHashes, reply);
  field("commands", description.commands);
  field("keys", description.keys);
  field("channels", description.channels);
  reply.bulk("selectors");
  reply.array(0);
  // It comes last, since some clients read Redis's fields by their position.
  if (!rules.databases.all()) field("databases", description.databases);
}

void listUsersCommand(RespSession& session, Args, Reply& reply) {
  const UsersByName users = usersByName(session, reply);
  if (!users.empty()) reply.array(users.size());
  for (const auto& [name, user] : users) {
    std::string line = "user " + std::string(name);
    for (const std::string& word : canonicalWords(rulesShownTo(session, user))) {
      line.append(" ").append(word);
    }
    reply.bulk(line);
  }
}

void userNamesCommand(RespSession& session, Args, Reply& reply) {
  const UsersByName users = usersByName(session, reply);
  if (!users.empty()) reply.array(users.size());
  for (const auto& [name, user] : users) reply.bulk(name);
}

void whoAmICommand(RespSession& session, Args, Reply& reply) { reply.bulk(session.userName()); }

void categoriesCommand(RespSession&, Args args, Reply& reply) {
  if (args.size() == 2) return replyWithWords(categoryNames(), reply);
  if (args.size() > 3) {
    return reply.error("ERR unknown subcommand or wrong number of arguments for '" +
                       std::string(args[1]) + "'. Try ACL HELP.");
  }
  if (const auto names = commandsInCategory(args[2])) return replyWithWords(*names, reply);
  reply.error("ERR Unknown category '" + std::string(args[2].substr(0, maxQuotedBytes)) + "'");
}

constexpr int aclChangeFlags = CommandSpec::NoScript | CommandSpec::Audited;
constexpr int aclReportFlags = CommandSpec::NoScript | CommandSpec::Report;

constexpr auto aclRows = std::to_array<CommandSpec>({
    {.name = "acl", .arity = -2, .summary = "Shows and changes the cluster's users.", .since = 5},
    {.name = "acl|setuser",
     .arity = -3,
     .flags = aclChangeFlags,
     .handler = setUserCommand,
     .summary = "Adds a user, or applies rules to one, at all members.",
     .since = 5},
    {.name = "acl|deluser",
     .arity = -3,
     .flags = aclChangeFlags,
     .handler = deleteUsersCommand,
     .summary = "Deletes users, and closes their connections.",
     .since = 5},
    {.name = "acl|getuser",
     .arity = 3,
     .flags = aclReportFlags,
     .handler = getUserCommand,
     .summary = "Returns the rules of a user.",
     .since = 5},
    {.name = "acl|list",
     .arity = 2,
     .flags = aclReportFlags,
     .handler = listUsersCommand,
     .summary = "Returns each user with its rules.",
     .since = 5},
    {.name = "acl|users",
     .arity = 2,
     .flags = aclReportFlags,
     .handler = userNamesCommand,
     .summary = "Returns the names of the users.",
     .since = 5},
    {.name = "acl|whoami",
     .arity = 2,
     .flags = aclReportFlags,
     .handler = whoAmICommand,
     .summary = "Returns the name of this connection's user.",
     .since = 5},
    {.name = "acl|cat",
     .arity = -2,
     .flags = aclReportFlags,
     .handler = categoriesCommand,
     .summary = "Lists the categories, or the commands of one.",
     .since = 5},
});

}  // namespace
}  // namespace raft::redis::acl

namespace raft::redis {

std::span<const CommandSpec> aclCommands() { return acl::aclRows; }

std::optional<Rejection> checkSetUser(Args args) {
  std::string error = acl::checkUserName(args[2]);
  if (const auto words = acl::hashPasswords(args.subspan(3)); !words && error.empty()) {
    error = words.error();
  }
  if (error.empty()) return std::nullopt;
  return Rejection{.code = RejectionCode::RefusedSetting,
                   .reason = error.substr(error.find(' ') + 1)};
}

void appendSetUser(std::string& request, Args args) {
  const std::vector<std::string> rules = acl::hashPasswords(args.subspan(3)).value();
  std::vector<std::string_view> words(args.begin(), args.begin() + 3);
  words.insert(words.end(), rules.begin(), rules.end());
  appendCommand(request, words);
}

}  // namespace raft::redis
