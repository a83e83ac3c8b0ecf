// The commands that set up, test and end a connection, such as HELLO, AUTH, PING and QUIT.
#include <array>

#include "redis/commands/client_name.h"
#include "redis/commands/groups.h"
#include "redis/commands/sentinel.h"
#include "redis/session.h"

namespace raft::redis {

namespace {

constexpr std::string_view wrongPassword =
    "WRONGPASS invalid username-password pair or user is disabled.";

void ping(const StatelessCall& call) {
  if (call.args.size() > 2) return call.reply.error(wrongArityText("ping"));
  call.args.size() == 2 ? call.reply.bulk(call.args[1]) : call.reply.status("PONG");
}

void echo(const StatelessCall& call) { call.reply.bulk(call.args[1]); }

void selectDatabase(const StatelessCall& call) {
  const auto database = parseDatabase(call.args[1], call.version);
  if (!database) {
    // Version 1 has one error for all numbers.
    const bool isNumberOfVersion1 = call.version.value < 2 && parseInteger(call.args[1]);
    return call.reply.error(isNumberOfVersion1 ? noSuchDatabase : database.error());
  }
  call.database = *database;
  call.reply.ok();
}

void quit(RespSession& session, Args, Reply& reply) {
  session.close();
  reply.ok();
}

void reset(RespSession& session, Args, Reply& reply) {
  endTransaction(session);
  session.subscriber.unsubscribeAll();
  session.server().tracker.disable(session.client.id);
  setClientName(session, {});
  session.client.database = 0;
  session.client.protocol = Protocol::Resp2;
  session.resetLogin();
  reply.status("RESET");
}

// A constant-time comparison: its duration depends only on the length of the guess.
bool passwordMatches(std::string_view guess, std::string_view password) {
  if (password.empty()) return false;
  std::size_t difference = guess.size() ^ password.size();
  for (std::size_t i = 0; i < guess.size(); ++i) {
    difference |= static_cast<unsigned char>(guess[i] ^ password[i % password.size()]);
  }
  return difference == 0;
}

std::string_view refuseLogin(RespSession& session, std::string_view name) {
  session.logDenial({"auth", "toplevel", "AUTH"}, name);
  session.server().statistics.addDenied(Denied::Auth);
  return wrongPassword;
}

std::string_view acceptLogin(RespSession& session, acl::UserPointer user, bool isAdmin) {
  const bool isOtherUser = user != session.user();
  session.client.isAuthenticated = true;
  session.client.isAdmin = isAdmin;
  session.setUser(std::move(user));
  if (isOtherUser) reportClient(session);
  return {};
}

// Returns the error reply, or an empty one. The password of `default` decides whether the client is
// an admin.
std::string_view authenticate(RespSession& session, std::string_view name, std::string_view guess) {
  const ServerContext& server = session.server();
  if (name == acl::defaultUserName) {
    const bool isAdmin = server.isAdminPassword(guess);
    if (!isAdmin && server.defaultUser().isOff) return refuseLogin(session, name);
    const bool isRight = isAdmin || server.password.empty() ||
                         passwordMatches(guess, server.password) ||
                         passwordMatches(guess, server.secondPassword);
    return isRight ? acceptLogin(session, nullptr, isAdmin) : refuseLogin(session, name);
  }
  const Dataset* data = server.data();
  if (data == nullptr) return loadingError;
  const acl::UserPointer& user = data->users.findByLogin(name, guess);
  return user ? acceptLogin(session, user, false) : refuseLogin(session, name);
}

void auth(RespSession& session, Args args, Reply& reply) {
  if (args.size() > 3) return reply.error(syntaxError);
  const ServerContext& server = session.server();
  if (args.size() == 2 && server.password.empty() && !server.isAdminPassword(args[1])) {
    if (!server.adminPasswords.empty())
      return reply.error(refuseLogin(session, acl::defaultUserName));
    return reply.error(
        "ERR AUTH <password> called without any password configured for the default user. Are you "
        "sure your configuration is correct?");
  }
  const std::string_view user = args.size() == 3 ? args[1] : "default";
  const std::string_view error = authenticate(session, user, args.back());
  error.empty() ? reply.ok() : reply.error(error);
}

// Applies the options after HELLO's version. Returns the error reply, or an empty string.
std::string applyHelloOptions(RespSession& session, Args options) {
  Args login;
  std::optional<std::string_view> name;
  while (!options.empty()) {
    if (equalsIgnoreCase(options[0], "auth") && options.size() >= 3) {
      login = options.subspan(1, 2);
      options = options.subspan(3);
    } else if (equalsIgnoreCase(options[0], "setname") && options.size() >= 2) {
      name = options[1];
      if (std::string error = checkClientName(*name); !error.empty()) return error;
      options = options.subspan(2);
    } else {
      return "ERR Syntax error in HELLO option '" +
             std::string(options[0].substr(0, maxQuotedBytes)) + "'";
    }
  }
  if (!login.empty()) {
    const std::string_view error = authenticate(session, login[0], login[1]);
    if (!error.empty()) return std::string(error);
  }
  if (!session.client.isAuthenticated && !isGuest(session)) {
    return "NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO "
           "<proto> AUTH <user> <pass> option can be used to authenticate the client and select "
           "the RESP protocol version at the same time";
  }
  if (name) setClientName(session, *name);
  return {};
}

void hello(RespSession& session, Args args, Reply& reply) {
  const std::int64_t current = session.client.protocol == Protocol::Resp3 ? 3 : 2;
  const std::optional<std::int64_t> version = args.size() > 1 ? parseInteger(args[1]) : current;
  if (!version) return reply.error("ERR Protocol version is not an integer or out of range");
  if (*version != 2 && *version != 3) return reply.error("NOPROTO unsupported protocol version");
  const std::string error = applyHelloOptions(session, args.size() > 2 ? args.subspan(2) : Args());
  if (!error.empty()) return reply.error(error);
  session.client.protocol = *version == 3 ? Protocol::Resp3 : Protocol::Resp2;

  std::string greeting;
  Reply fields(greeting, session.client.protocol);
  const bool isSentinel = session.subscriber.isAtSentinelPort;
  fields.map(isSentinel ? 6 : 7);
  for (const std::string_view word :
       {{"server"}, {"redis"}, {"version"}, session.server().reportedRedisVersion(), {"proto"}}) {
    fields.bulk(word);
  }
  fields.integer(*version);
  fields.bulk("id");
  fields.integer(static_cast<std::int64_t>(session.client.id));
  if (isSentinel) {
    for (const char* word : {"mode", "sentinel", "modules"}) fields.bulk(word);
  } else {
    const char* mode = session.server().cluster ? "cluster" : "standalone";
    for (const char* word : {"mode", mode, "role", "master", "modules"}) fields.bulk(word);
  }
  fields.array(0);
  reply.raw(greeting);
}

constexpr auto connectionRows = std::to_array<CommandSpec>({
    {.name = "ping",
     .arity = -1,
     .flags = CommandSpec::Fast,
     .needs = {"fast connection"},
     .traits = trait::whileSubscribed | trait::setsUp | trait::atSentinelPort | trait::forGuests,
     .kind = CommandKind::Ping,
     .handler = ping,
     .summary = "Returns PONG or its argument, even without a leader.",
     .syntax = "[value]"},
    {.name = "echo",
     .arity = 2,
     .flags = CommandSpec::Fast,
     .needs = {"fast connection"},
     .traits = trait::setsUp,
     .handler = echo,
     .summary = "Answers with its argument.",
     .syntax = "value"},
    {.name = "select",
     .arity = 2,
     .flags = CommandSpec::Fast,
     .needs = {"fast connection"},
     .operands = Operands::Databases,
     .traits = trait::setsUp,
     .kind = CommandKind::Select,
     .handler = selectDatabase,
     .summary = "Chooses the database of this connection, from 0 to 15.",
     .syntax = "db"},
    {.name = "quit",
     .arity = -1,
     .flags = CommandSpec::NoScript | CommandSpec::Fast | CommandSpec::NoAuth,
     .needs = {"fast connection"},
     .traits = trait::neverQueued | trait::whileSubscribed | trait::atSentinelPort,
     .handler = quit,
     .summary = "Closes this connection."},
    {.name = "reset",
     .arity = 1,
     .flags = CommandSpec::NoScript | CommandSpec::Fast | CommandSpec::NoAuth,
     .needs = {"fast connection"},
     .traits = trait::neverQueued | trait::whileSubscribed | trait::atSentinelPort,
     .handler = reset,
     .summary = "Resets this connection's state."},
    {.name = "auth",
     .arity = -2,
     .flags = CommandSpec::NoScript | CommandSpec::Fast | CommandSpec::NoAuth,
     .needs = {"fast connection"},
     .traits = trait::setsUp | trait::atSentinelPort,
     .kind = CommandKind::Auth,
     .handler = auth,
     .summary = "Authenticates this connection.",
     .syntax = "[user] password"},
    {.name = "hello",
     .arity = -1,
     .flags = CommandSpec::NoScript | CommandSpec::Fast | CommandSpec::NoAuth,
     .needs = {"fast connection"},
     .traits = trait::setsUp | trait::atSentinelPort,
     .kind = CommandKind::Hello,
     .handler = hello,
     .summary = "Chooses RESP2 or RESP3, and optionally authenticates.",
     .syntax = "[(2|3) [AUTH user password] [SETNAME name]]"},
});

}  // namespace

bool ServerContext::isAdminPassword(std::string_view guess) const {
  return std::ranges::any_of(adminPasswords,
                             [&](const std::string& one) { return passwordMatches(guess, one); });
}

std::span<const CommandSpec> connectionCommands() { return connectionRows; }

}  // namespace raft::redis
