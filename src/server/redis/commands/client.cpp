// CLIENT: the connections of this member, and the named ones of the others.
#include <array>

#include "redis/commands/client_name.h"
#include "redis/commands/groups.h"
#include "redis/session.h"
#include "redis/waiting/waiters.h"

namespace raft::redis {

namespace {

void clientId(RespSession& session, Args, Reply& reply) {
  reply.integer(static_cast<std::int64_t>(session.client.id));
}

void getName(RespSession& session, Args, Reply& reply) {
  session.client.name.empty() ? reply.null() : reply.bulk(session.client.name);
}

void setName(RespSession& session, Args args, Reply& reply) {
  const std::string error = checkClientName(args[2]);
  if (!error.empty()) return reply.error(error);
  setClientName(session, args[2]);
  reply.ok();
}

void setInfo(RespSession& session, Args args, Reply& reply) {
  const std::string attribute(args[2].substr(0, maxQuotedBytes));
  const bool isName = equalsIgnoreCase(attribute, "lib-name");
  if (!isName && !equalsIgnoreCase(attribute, "lib-ver")) {
    return reply.error("ERR Unrecognized option '" + attribute + "'");
  }
  const std::string error = checkClientName(args[3], attribute);
  if (!error.empty()) return reply.error(error);
  (isName ? session.client.library : session.client.libraryVersion) = args[3];
  reply.ok();
}

std::string flagsOf(RespSession& session) {
  const Waiters* waiters = session.server().waiters;
  std::string flags;
  if (session.subscriber.count() != 0) flags += 'P';
  if (session.transaction) flags += 'x';
  if (waiters != nullptr && waiters->isBlocked(session.client.id)) flags += 'b';
  if (session.server().tracker.optionsOf(session.client.id) != nullptr) flags += 't';
  return flags.empty() ? "N" : flags;
}

// A guest's name is not listed, since queues count their workers by the names in CLIENT LIST.
std::string listedName(const ClientInfo& client) {
  return client.isAuthenticated ? client.name : "";
}

void clientInfo(RespSession& session, Args, Reply& reply) {
  reply.verbatim("txt", describeClient(session));
}

// `filter` is in lower case, and checkFilter() has accepted it.
bool matchesFilter(RespSession& session, std::string_view filter, std::string_view value) {
  const ClientInfo& client = session.client;
  if (filter == "id") return value == std::to_string(client.id);
  if (filter == "addr") return value == client.address;
  if (filter == "laddr") return value == session.server().describe(client.id).localAddress;
  if (filter == "maxage")
    return session.server().describe(client.id).ageSeconds >= parseInteger(value);
  if (filter == "user") return value == session.userName();
  return equalsIgnoreCase(value, session.subscriber.count() != 0 ? "pubsub" : "normal");
}

// Returns the error reply for a filter of CLIENT KILL, or an empty string.
std::string checkFilter(std::string_view filter, std::string_view value) {
  const auto isOneOf = [value](std::initializer_list<std::string_view> words) {
    return std::ranges::any_of(words, [value](auto word) { return equalsIgnoreCase(value, word); });
  };
  const std::string quoted = "'" + std::string(value.substr(0, maxQuotedBytes)) + "'";
  if (filter == "maxage")
    return parseInteger(value) > 0 ? "" : "ERR maxage should be greater than 0";
  if (filter == "id") {
    return parseInteger(value).value_or(0) > 0 ? "" : "ERR client-id should be greater than 0";
  }
  if (filter == "type") {
    const bool isType = isOneOf({"normal", "pubsub", "master", "replica", "slave"});
    return isType ? "" : "ERR Unknown client type " + quoted;
  }
  const bool isValid =
      filter == "addr" || filter == "laddr" || (filter == "skipme" && isOneOf({"yes", "no"}));
  return isValid ? "" : std::string(syntaxError);
}

std::string checkUserFilter(const ServerContext& server, std::string_view name) {
  const Dataset* data = server.data();
  if (name == acl::defaultUserName || (data != nullptr && data->users.find(name))) return {};
  return "ERR No such user '" + std::string(name.substr(0, maxQuotedBytes)) + "'";
}

// Checks the words after CLIENT LIST.
std::string checkListFilter(Args words) {
  if (words.empty()) return {};
  if (words.size() == 2 && equalsIgnoreCase(words[0], "type")) return checkFilter("type", words[1]);
  if (words.size() < 2 || !equalsIgnoreCase(words[0], "id")) return std::string(syntaxError);
  const auto isId = [](std::string_view word) { return parseInteger(word).has_value(); };
  return std::ranges::all_of(words.subspan(1), isId) ? "" : "ERR Invalid client ID";
}

void clientList(RespSession& session, Args args, Reply& reply) {
  const std::string error = checkListFilter(args.subspan(2));
  if (!error.empty()) return reply.error(error);
  const std::string filter = args.size() > 2 ? lowerCase(args[2]) : "";
  const Args values = args.subspan(std::min<std::size_t>(args.size(), 3));
  std::vector<std::uint64_t> ids;
  ids.reserve(values.size());
  for (const std::string_view value : values) ids.push_back(parseInteger(value).value_or(0));
  std::ranges::sort(ids);
  const auto isListed = [&](std::uint64_t id, bool isSubscriber) {
    if (filter == "id") return std::ranges::binary_search(ids, id);
    return filter.empty() || equalsIgnoreCase(values[0], isSubscriber ? "pubsub" : "normal");
  };
  std::string lines;
  for (const auto& [id, other] : session.server().sessions) {
    if (other->isClosed() || !isListed(id, other->subscriber.count() != 0)) continue;
    lines += describeClient(*other);
  }
  for (const auto& [id, line] : session.server().census.clientLines()) {
    if (isListed(id, line.contains(" flags=P"))) lines += line;
  }
  reply.verbatim("txt", lines);
}

// CLIENT LIST shows such a client, so a count of 0 would wrongly say that it has left.
bool refusesForeignClient(RespSession& session, std::string_view filter, std::string_view value,
                          Reply& reply) {
  if (filter != "id" && filter != "addr") return false;
  const std::string field = (filter == "id" ? "id=" : " addr=") + std::string(value) + ' ';
  const auto hasField = [&](const auto& each) { return each.second.contains(field); };
  if (std::ranges::none_of(session.server().census.clientLines(), hasField)) return false;
  reply.error("ERR that client is connected to another member: send this to its laddr");
  return true;
}

using KillFilters = std::map<std::string, std::string_view>;

// Closes the sessions that match all filters, and counts them.
std::int64_t closeSessions(RespSession& caller, const KillFilters& filters, bool skipsCaller) {
  std::int64_t closed = 0;
  for (const auto& entry : caller.server().sessions) {
    RespSession& other = *entry.second;
    const auto isMatch = [&](const auto& one) {
      return matchesFilter(other, one.first, one.second);
    };
    const bool isSkipped = other.isClosed() || (&other == &caller && skipsCaller);
    if (isSkipped || !std::ranges::all_of(filters, isMatch)) continue;
    other.close();
    if (&other != &caller) caller.server().closed(entry.first);
    ++closed;
  }
  return closed;
}

void clientKill(RespSession& session, Args args, Reply& reply) {
  if (args.size() == 3) {
    if (refusesForeignClient(session, "addr", args[2], reply)) return;
    const std::int64_t closed = closeSessions(session, {{"addr", args[2]}}, false);
    return closed > 0 ? reply.ok() : reply.error("ERR No such client");
  }
  if (args.size() % 2 != 0) return reply.error(syntaxError);
  KillFilters filters = {{"skipme", "yes"}};
  for (Args pair = args.subspan(2); !pair.empty(); pair = pair.subspan(2)) {
    const std::string filter = lowerCase(pair[0]);
    const std::string error = filter == "user" ? checkUserFilter(session.server(), pair[1])
                                               : checkFilter(filter, pair[1]);
    if (!error.empty()) return reply.error(error);
    filters[filter] = pair[1];
  }
  for (const auto& [filter, value] : filters) {
    if (refusesForeignClient(session, filter, value, reply)) return;
  }
  const bool skipsCaller = equalsIgnoreCase(filters.extract("skipme").mapped(), "yes");
  const bool isLogout = filters.size() == 1 && filters.contains("user");
  const std::int64_t before =
      isLogout ? std::exchange(session.killedClients[std::string(filters["user"])], 0) : 0;
  reply.integer(before + closeSessions(session, filters, skipsCaller));
}

void clientUnblock(RespSession& session, Args args, Reply& reply) {
  if (args.size() > 4) {
    return reply.error("ERR unknown subcommand or wrong number of arguments for '" +
                       std::string(args[1]) + "'. Try CLIENT HELP.");
  }
  const bool withError = args.size() == 4 && equalsIgnoreCase(args[3], "error");
  if (args.size() == 4 && !withError && !equalsIgnoreCase(args[3], "timeout")) {
    return reply.error("ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR");
  }
  const std::optional<std::int64_t> id = parseInteger(args[2]);
  if (!id) return reply.error(notAnInteger);
  if (refusesForeignClient(session, "id", args[2], reply)) return;
  Waiters* waiters = session.server().waiters;
  const auto ending = withError ? Waiters::Ending::Unblocked : Waiters::Ending::Timeout;
  reply.integer(waiters != nullptr && waiters->end(static_cast<std::uint64_t>(*id), ending) ? 1
                                                                                            : 0);
}

void acceptOnOrOff(RespSession&, Args args, Reply& reply) {
  equalsIgnoreCase(args[2], "on") || equalsIgnoreCase(args[2], "off") ? reply.ok()
                                                                      : reply.error(syntaxError);
}

constexpr auto clientRows = std::to_array<CommandSpec>({
    {.name = "client",
     .arity = -2,
     .needs = {.categories = "slow", .ofHelp = "slow connection"},
     .summary = "Inspects and manages client connections."},
    {.name = "client|id",
     .arity = 2,
     .flags = CommandSpec::NoScript,
     .needs = {"slow connection"},
     .traits = trait::setsUp | trait::atSentinelPort,
     .handler = clientId,
     .summary = "Returns this connection's ID."},
    {.name = "client|getname",
     .arity = 2,
     .flags = CommandSpec::NoScript | CommandSpec::Report,
     .needs = {"slow connection"},
     .traits = trait::atSentinelPort | trait::forGuests,
     .handler = getName,
     .summary = "Tells this connection's name."},
    {.name = "client|setname",
     .arity = 3,
     .flags = CommandSpec::NoScript,
     .needs = {"slow connection"},
     .traits = trait::setsUp | trait::atSentinelPort | trait::forGuests,
     .handler = setName,
     .summary = "Names this connection.",
     .syntax = "name"},
    {.name = "client|setinfo",
     .arity = 4,
     .flags = CommandSpec::NoScript,
     .needs = {"slow connection"},
     .traits = trait::setsUp | trait::atSentinelPort | trait::forGuests,
     .handler = setInfo,
     .summary = "Notes the client's LIB-NAME or LIB-VER.",
     .syntax = "(LIB-NAME|LIB-VER) name"},
    {.name = "client|info",
     .arity = 2,
     .flags = CommandSpec::NoScript | CommandSpec::Report,
     .needs = {"slow connection"},
     .traits = trait::atSentinelPort,
     .handler = clientInfo,
     .summary = "Describes this connection."},
    {.name = "client|list",
     .arity = -2,
     .flags = CommandSpec::NoScript | CommandSpec::Report,
     .needs = {"admin slow dangerous connection"},
     .handler = clientList,
     .summary = "Describes this member's connections, and the named ones of the others.",
     .syntax = "[TYPE (NORMAL|PUBSUB|MASTER|REPLICA|SLAVE)|ID client...]"},
    {.name = "client|kill",
     .arity = -3,
     .flags = CommandSpec::NoScript,
     .needs = {"admin slow dangerous connection"},
     .kind = CommandKind::KillClients,
     .handler = clientKill,
     .summary = "Closes connections by ID, ADDR or TYPE.",
     .syntax =
         "address|(ID client|ADDR address|LADDR address|"
         "TYPE (NORMAL|PUBSUB|MASTER|REPLICA|SLAVE)|USER user|MAXAGE count) [SKIPME (YES|NO)]"},
    {.name = "client|unblock",
     .arity = -3,
     .flags = CommandSpec::NoScript,
     .needs = {"admin slow dangerous connection"},
     .handler = clientUnblock,
     .summary = "Ends a connection's blocking command, with TIMEOUT or ERROR.",
     .syntax = "client [TIMEOUT|ERROR]",
     .since = 2},
    {.name = "client|no-evict",
     .arity = 3,
     .flags = CommandSpec::NoScript,
     .needs = {"admin slow dangerous connection"},
     .traits = trait::setsUp,
     .handler = acceptOnOrOff,
     .summary = "Has no effect; accepted for compatibility.",
     .syntax = "ON|OFF"},
    {.name = "client|no-touch",
     .arity = 3,
     .flags = CommandSpec::NoScript,
     .needs = {"slow connection"},
     .traits = trait::setsUp,
     .handler = acceptOnOrOff,
     .summary = "Has no effect; accepted for compatibility.",
     .syntax = "ON|OFF"},
});

}  // namespace

// The fields of Redis 7.2, in its order. Those for what does not exist here are 0.
std::string describeClient(RespSession& session) {
  using std::to_string;
  const ClientInfo& client = session.client;
  const ConnectionInfo connection = session.server().describe(client.id);
  const std::optional<Transaction>& multi = session.transaction;
  return "id=" + to_string(client.id) + " addr=" + client.address +
         " laddr=" + connection.localAddress + " fd=" + to_string(connection.descriptor) +
         " name=" + listedName(client) + " age=" + to_string(connection.ageSeconds) +
         " idle=" + to_string(connection.idleSeconds) + " flags=" + flagsOf(session) +
         " db=" + to_string(client.database) +
         " sub=" + to_string(session.subscriber.names(pubsub::Kind::Channel).size()) +
         " psub=" + to_string(session.subscriber.names(pubsub::Kind::Pattern).size()) +
         " ssub=" + to_string(session.subscriber.names(pubsub::Kind::ShardChannel).size()) +
         " multi=" + (multi ? to_string(multi->queued.size()) : "-1") +
         " qbuf=" + to_string(session.unansweredBytes()) +
         " qbuf-free=0 argv-mem=0 multi-mem=" + to_string(multi ? multi->bytes : 0) +
         " rbs=0 rbp=0 obl=0 oll=0 omem=" + to_string(connection.unsentBytes) +
         " tot-mem=" + to_string(connection.bufferBytes) +
         " events=" + (connection.unsentBytes != 0 ? "rw" : "r") +
         " cmd=" + std::string(client.lastCommand) + " user=" + std::string(session.userName()) +
         " redir=" + to_string(session.server().tracker.redirectOf(client.id)) +
         " resp=" + (client.protocol == Protocol::Resp3 ? "3" : "2") +
         " lib-name=" + client.library + " lib-ver=" + client.libraryVersion + "\n";
}

void setClientName(RespSession& session, std::string_view name) {
  session.client.name = name;
  name.empty() ? session.server().census.setClient(session.client.id, {}) : reportClient(session);
}

std::optional<std::string_view> beginLogout(RespSession& session, Args args) {
  if (args.size() % 2 != 0) return std::nullopt;
  std::optional<std::string_view> user;
  for (Args pair = args.subspan(2); !pair.empty(); pair = pair.subspan(2)) {
    if (equalsIgnoreCase(pair[0], "user")) {
      user = pair[1];
    } else if (!equalsIgnoreCase(pair[0], "skipme") || !checkFilter("skipme", pair[1]).empty()) {
      return std::nullopt;
    }
  }
  if (!user || user->size() > maxUserNameBytes) return std::nullopt;
  std::int64_t& count = session.killedClients[std::string(*user)];
  if (session.transaction) {
    count = std::ranges::count_if(session.server().sessions, [&](const auto& each) {
      const RespSession& other = *each.second;
      return &other != &session && !other.isClosed() && other.client.isAuthenticated &&
             other.userName() == user;
    });
  } else {
    count += closeSessions(session, {{"user", *user}}, true);
  }
  return user;
}

void reportClient(RespSession& session) {
  if (listedName(session.client).empty()) return;
  session.server().census.setClient(session.client.id, describeClient(session));
}

std::span<const CommandSpec> clientCommands() { return clientRows; }

}  // namespace raft::redis
