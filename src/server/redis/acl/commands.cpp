// ACL. The store changes the users. The session lists them, since only it knows about `default`.
#include <array>
#include <utility>

#include "redis/acl/command_names.h"
#include "redis/acl/permission.h"
#include "redis/commands/groups.h"
#include "redis/session.h"

namespace raft::redis::acl {
namespace {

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

bool switchesDefault(Args args) {
  return args.size() == 4 && args[2] == defaultUserName &&
         (equalsIgnoreCase(args[3], "on") || equalsIgnoreCase(args[3], "off"));
}

Rejection refusalOfRules(std::string_view error,
                         RejectionCode code = RejectionCode::RefusedSetting) {
  return {.code = code, .reason = std::string(error.substr(error.find(' ') + 1))};
}

std::optional<Rejection> checkChangeOfDefault(const RespSession& session, Args args) {
  if (!switchesDefault(args)) {
    return refusalOfRules(checkUserName(args[2]) + ". Its only rule is 'off' or 'on'");
  }
  const bool keepsWayIn = session.client.isAdmin && !session.server().adminPasswords.empty();
  if (!session.user() && !keepsWayIn && equalsIgnoreCase(args[3], "off")) {
    return refusalOfRules(
        "ERR Nobody could switch 'default' on again: first give each member an "
        "--admin-password-file, and log in with that password");
  }
  return session.server().checkInForce(firstVersionWithLogouts, "ACL SETUSER default");
}

// An invalid word may be a password.
std::optional<Rejection> checkSetUser(const RespSession& session, Args args) {
  if (args[2] == defaultUserName) return checkChangeOfDefault(session, args);
  if (const std::string error = checkUserName(args[2]); !error.empty())
    return refusalOfRules(error);
  const Args rules = args.subspan(3);
  const bool areValid = hashPasswords(rules).has_value();
  if (const auto error = areValid ? findMistypedDenial(rules) : std::nullopt)
    return refusalOfRules(*error);
  const auto words =
      hashPasswords(rules, std::max(session.server().version(), firstVersionWithUsers));
  if (words) return std::nullopt;
  // The member may only lag behind the version that has these rules.
  return refusalOfRules(words.error(),
                        areValid ? RejectionCode::NotInForce : RejectionCode::RefusedSetting);
}

void confirmSetUser(const WriteCall& call) {
  call.request.audit.add(auditTextOfSetUser(call.args));
  tellOfUsers(call);
  call.reply.ok();
}

void setUserCommand(const WriteCall& call) {
  if (call.request.version >= firstVersionWithLogouts && switchesDefault(call.args)) {
    if (!call.request.spend(workPerUserChange, call.reply)) return;
    call.data.users.ofDefault.isOff = equalsIgnoreCase(call.args[3], "off");
    return confirmSetUser(call);
  }
  const std::string_view name = call.args[2];
  if (const std::string error = checkUserName(name); !error.empty()) return call.reply.error(error);
  const std::uint64_t work = workPerUserChange + (4 * workPerLookup * call.args.size());
  if (!call.request.spend(work, call.reply)) return;
  const UserPointer& old = call.data.users.find(name);
  auto rules = applyRules(old ? old->rules : Rules(), call.args.subspan(3), call.request.version);
  if (!rules) return call.reply.error(rules.error());
  if (!call.data.users.set(name, std::move(*rules))) {
    return call.reply.error("ERR a cluster has at most " + std::to_string(maxUsers) +
                            " named users: delete one with ACL DELUSER");
  }
  confirmSetUser(call);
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
        session.server().defaultUser().isOff ? "off" : "on",
        session.server().password.empty() ? "nopass" : "resetpass", "~*", "&*", "+@all"};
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

void refuseArguments(Args args, Reply& reply) {
  reply.error("ERR unknown subcommand or wrong number of arguments for '" + std::string(args[1]) +
              "'. Try ACL HELP.");
}

void categoriesCommand(RespSession&, Args args, Reply& reply) {
  if (args.size() == 2) return replyWithWords(categoryNames, reply);
  if (args.size() > 3) return refuseArguments(args, reply);
  if (const auto names = commandsInCategory(args[2])) return replyWithWords(*names, reply);
  reply.error("ERR Unknown category '" + std::string(args[2].substr(0, maxQuotedBytes)) + "'");
}

std::string dryRunText(const Denial& denial, const std::string& user) {
  const bool isKey = denial.reason == Denial::Reason::Key;
  if (!isKey && denial.reason != Denial::Reason::Channel) return {};
  return "User " + user + " has no permissions to access the '" + std::string(denial.object) +
         (isKey ? "' key" : "' channel");
}

// Judges the command in the caller's database.
void dryRunCommand(RespSession& session, Args args, Reply& reply) {
  const UsersByName users = usersByName(session, reply);
  if (users.empty()) return;
  const auto notFound = [&](const std::string& what, std::string_view name) {
    reply.error("ERR " + what + " '" + std::string(name.substr(0, maxQuotedBytes)) + "' not found");
  };
  if (!users.contains(args[2])) return notFound("User", args[2]);
  const Args words = args.subspan(3);
  const ResolvedCommand command = resolve(words, latestVersion);
  if (!command) {
    return command.error().command.empty() ? notFound("Command", words[0])
                                           : reply.error(errorText(command.error()));
  }
  const User* user = users.at(args[2]);
  if (user == nullptr) return reply.ok();
  std::uint64_t work = 0;
  const Caller caller = {user, session.client.database, session.server().version()};
  const auto rejection = checkCommand(caller, **command, words, work);
  if (!rejection) return reply.ok();
  const std::string text = dryRunText(rejection->denial, user->name);
  reply.bulk(text.empty() ? rejection->reason : text);
}

// Entries name keys, so a named user sees and resets only its own.
void logCommand(RespSession& session, Args args, Reply& reply) {
  if (args.size() > 3) return refuseArguments(args, reply);
  Statistics& statistics = session.server().statistics;
  const auto only = session.user() ? std::optional(session.userName()) : std::nullopt;
  if (args.size() == 3 && equalsIgnoreCase(args[2], "reset")) {
    statistics.denials.clear(only);
    return reply.ok();
  }
  const std::optional<std::int64_t> count = args.size() == 3 ? parseInteger(args[2]) : 10;
  if (!count) return reply.error(notAnInteger);
  statistics.denials.write(only, *count, statistics.slowLog.wallClock(), reply);
}

constexpr int aclChangeFlags = CommandSpec::NoScript | CommandSpec::Audited;
constexpr int aclReportFlags = CommandSpec::NoScript | CommandSpec::Report;

constexpr auto aclRows = std::to_array<CommandSpec>({
    {.name = "acl",
     .arity = -2,
     .needs = {"slow"},
     .summary = "Shows and changes the cluster's users.",
     .since = 5},
    {.name = "acl|setuser",
     .arity = -3,
     .flags = aclChangeFlags,
     .needs = {"admin slow dangerous"},
     .traits = trait::onlyForAdmin,
     .kind = CommandKind::SetUser,
     .check = checkSetUser,
     .handler = setUserCommand,
     .summary = "Adds a user, or applies rules to one, at all members.",
     .syntax = "user "
               "(ON|OFF|NOPASS|RESETPASS|ALLKEYS|RESETKEYS|ALLCHANNELS|RESETCHANNELS|ALLCOMMANDS|"
               "NOCOMMANDS|ALLDBS|RESETDBS|RESET|CLEARSELECTORS|SANITIZE-PAYLOAD|"
               "SKIP-SANITIZE-PAYLOAD|rule)...",
     .since = 5},
    {.name = "acl|deluser",
     .arity = -3,
     .flags = aclChangeFlags,
     .needs = {"admin slow dangerous"},
     .traits = trait::onlyForAdmin,
     .handler = deleteUsersCommand,
     .summary = "Deletes users, and closes their connections.",
     .syntax = "user...",
     .since = 5},
    {.name = "acl|getuser",
     .arity = 3,
     .flags = aclReportFlags,
     .needs = {"admin slow dangerous"},
     .traits = trait::readsUsers,
     .handler = getUserCommand,
     .summary = "Returns the rules of a user.",
     .syntax = "user",
     .since = 5},
    {.name = "acl|list",
     .arity = 2,
     .flags = aclReportFlags,
     .needs = {"admin slow dangerous"},
     .traits = trait::readsUsers,
     .handler = listUsersCommand,
     .summary = "Returns each user with its rules.",
     .since = 5},
    {.name = "acl|users",
     .arity = 2,
     .flags = aclReportFlags,
     .needs = {"admin slow dangerous"},
     .traits = trait::readsUsers,
     .handler = userNamesCommand,
     .summary = "Returns the names of the users.",
     .since = 5},
    {.name = "acl|whoami",
     .arity = 2,
     .flags = aclReportFlags,
     .needs = {"slow"},
     .handler = whoAmICommand,
     .summary = "Returns the name of this connection's user.",
     .since = 5},
    {.name = "acl|cat",
     .arity = -2,
     .flags = aclReportFlags,
     .needs = {"slow"},
     .handler = categoriesCommand,
     .summary = "Lists the categories, or the commands of one.",
     .syntax = "[category]",
     .since = 5},
    {.name = "acl|dryrun",
     .arity = -4,
     .flags = aclReportFlags,
     .needs = {"admin slow dangerous"},
     .traits = trait::readsUsers,
     .handler = dryRunCommand,
     .summary = "Tests whether a user may run a command.",
     .syntax = "user call",
     .since = 6},
    {.name = "acl|log",
     .arity = -2,
     .flags = CommandSpec::NoScript,
     .needs = {"admin slow dangerous"},
     .handler = logCommand,
     .summary = "Lists this member's latest denials; LOG RESET forgets them.",
     .syntax = "[count|RESET]",
     .since = 6},
});

}  // namespace
}  // namespace raft::redis::acl

namespace raft::redis {

std::span<const CommandSpec> aclCommands() { return acl::aclRows; }

void appendSetUser(std::string& request, Args args) {
  const std::vector<std::string> rules = acl::hashPasswords(args.subspan(3)).value();
  std::vector<std::string_view> words(args.begin(), args.begin() + 3);
  words.insert(words.end(), rules.begin(), rules.end());
  appendCommand(request, words);
}

}  // namespace raft::redis
