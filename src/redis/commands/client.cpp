// CLIENT: the connections of this member.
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
  if (!isValidClientName(args[2])) return reply.error(badClientName);
  session.client.name = args[2];
  reply.ok();
}

void setInfo(RespSession& session, Args args, Reply& reply) {
  const std::string attribute(args[2].substr(0, maxQuotedBytes));
  const bool isName = equalsIgnoreCase(attribute, "lib-name");
  if (!isName && !equalsIgnoreCase(attribute, "lib-ver")) {
    return reply.error("ERR Unrecognized option '" + attribute + "'");
  }
  if (!isValidClientName(args[3])) {
    return reply.error("ERR " + attribute +
                       " cannot contain spaces, newlines or special characters.");
  }
  (isName ? session.client.library : session.client.libraryVersion) = args[3];
  reply.ok();
}

std::string flagsOf(RespSession& session) {
  const Waiters* waiters = session.server().waiters;
  std::string flags;
  if (session.subscriber.count() != 0) flags += 'P';
  if (session.transaction) flags += 'x';
  if (waiters != nullptr && waiters->isBlocked(session.client.id)) flags += 'b';
  return flags.empty() ? "N" : flags;
}

// The fields of Redis 7.2, in its order. Those for what does not exist here are 0.
std::string clientListLine(RespSession& session) {
  using std::to_string;
  const ClientInfo& client = session.client;
  const ConnectionInfo connection = session.server().describe(client.id);
  const std::optional<Transaction>& multi = session.transaction;
  return "id=" + to_string(client.id) + " addr=" + client.address +
         " laddr=" + connection.localAddress + " fd=" + to_string(connection.descriptor) +
         " name=" + client.name + " age=" + to_string(connection.ageSeconds) +
         " idle=" + to_string(connection.idleSeconds) + " flags=" + flagsOf(session) +
         " db=" + to_string(client.database) +
         " sub=" + to_string(session.subscriber.names(pubsub::Kind::Channel).size()) +
         " psub=" + to_string(session.subscriber.names(pubsub::Kind::Pattern).size()) +
         " ssub=0 multi=" + (multi ? to_string(multi->queued.size()) : "-1") +
         " qbuf=" + to_string(session.unansweredBytes()) +
         " qbuf-free=0 argv-mem=0 multi-mem=" + to_string(multi ? multi->bytes : 0) +
         " rbs=0 rbp=0 obl=0 oll=0 omem=" + to_string(connection.unsentBytes) +
         " tot-mem=" + to_string(connection.bufferBytes) +
         " events=" + (connection.unsentBytes != 0 ? "rw" : "r") +
         " cmd=" + std::string(client.lastCommand) +
         " user=default redir=-1 resp=" + (client.protocol == Protocol::Resp3 ? "3" : "2") +
         " lib-name=" + client.library + " lib-ver=" + client.libraryVersion + "\n";
}

void clientInfo(RespSession& session, Args, Reply& reply) {
  reply.verbatim("txt", clientListLine(session));
}

bool matchesFilter(const RespSession& session, std::string_view filter, std::string_view value) {
  if (equalsIgnoreCase(filter, "id")) return value == std::to_string(session.client.id);
  if (equalsIgnoreCase(filter, "addr")) return value == session.client.address;
  return equalsIgnoreCase(value, session.subscriber.count() != 0 ? "pubsub" : "normal");
}

void clientList(RespSession& session, Args args, Reply& reply) {
  const bool isFiltered = args.size() > 2;
  if (isFiltered && !(args.size() == 4 && equalsIgnoreCase(args[2], "type")) &&
      !(args.size() >= 4 && equalsIgnoreCase(args[2], "id"))) {
    return reply.error(syntaxError);
  }
  std::string lines;
  for (const auto& entry : session.server().sessions) {
    RespSession& other = *entry.second;
    const auto isMatch = [&](std::string_view value) {
      return matchesFilter(other, args[2], value);
    };
    if (other.isClosed() || (isFiltered && !std::ranges::any_of(args.subspan(3), isMatch))) {
      continue;
    }
    lines += clientListLine(other);
  }
  reply.verbatim("txt", lines);
}

// Closes the sessions that match all filters, and counts them. Returns nothing for a syntax error.
std::optional<std::int64_t> closeSessions(RespSession& caller, Args filters) {
  std::map<std::string, std::string_view> wanted = {{"skipme", "yes"}};
  for (; filters.size() >= 2; filters = filters.subspan(2)) {
    const std::string filter = lowerCase(filters[0]);
    if (filter != "id" && filter != "addr" && filter != "type" && filter != "skipme") break;
    wanted[filter] = filters[1];
  }
  const std::string_view skipMe = wanted.extract("skipme").mapped();
  if (!filters.empty() || !(equalsIgnoreCase(skipMe, "yes") || equalsIgnoreCase(skipMe, "no"))) {
    return std::nullopt;
  }
  std::int64_t closed = 0;
  for (const auto& entry : caller.server().sessions) {
    RespSession& other = *entry.second;
    const auto isMatch = [&](const auto& one) {
      return matchesFilter(other, one.first, one.second);
    };
    const bool isSkipped =
        other.isClosed() || (&other == &caller && equalsIgnoreCase(skipMe, "yes"));
    if (isSkipped || !std::ranges::all_of(wanted, isMatch)) continue;
    other.close();
    if (&other != &caller) caller.server().closed(entry.first);
    ++closed;
  }
  return closed;
}

void clientKill(RespSession& session, Args args, Reply& reply) {
  if (args.size() == 3) {
    const std::array<std::string_view, 4> filters = {"addr", args[2], "skipme", "no"};
    return closeSessions(session, filters) > 0 ? reply.ok() : reply.error("ERR No such client");
  }
  const std::optional<std::int64_t> closed = closeSessions(session, args.subspan(2));
  closed ? reply.integer(*closed) : reply.error(syntaxError);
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
    {.name = "client", .arity = -2, .summary = "Tells of this member's connections."},
    {.name = "client|id",
     .arity = 2,
     .flags = CommandSpec::NoScript,
     .handler = clientId,
     .summary = "Tells this connection's number."},
    {.name = "client|getname",
     .arity = 2,
     .flags = CommandSpec::NoScript,
     .handler = getName,
     .summary = "Tells this connection's name."},
    {.name = "client|setname",
     .arity = 3,
     .flags = CommandSpec::NoScript,
     .handler = setName,
     .summary = "Names this connection."},
    {.name = "client|setinfo",
     .arity = 4,
     .flags = CommandSpec::NoScript,
     .handler = setInfo,
     .summary = "Notes the client's LIB-NAME or LIB-VER."},
    {.name = "client|info",
     .arity = 2,
     .flags = CommandSpec::NoScript,
     .handler = clientInfo,
     .summary = "Describes this connection."},
    {.name = "client|list",
     .arity = -2,
     .flags = CommandSpec::NoScript,
     .handler = clientList,
     .summary = "Describes this member's connections."},
    {.name = "client|kill",
     .arity = -3,
     .flags = CommandSpec::NoScript,
     .handler = clientKill,
     .summary = "Closes connections by ID, ADDR or TYPE."},
    {.name = "client|unblock",
     .arity = -3,
     .flags = CommandSpec::NoScript,
     .handler = clientUnblock,
     .summary = "Ends a connection's blocking command, with TIMEOUT or ERROR.",
     .since = 2},
    {.name = "client|no-evict",
     .arity = 3,
     .flags = CommandSpec::NoScript,
     .handler = acceptOnOrOff,
     .summary = "Has no effect: nothing is evicted."},
    {.name = "client|no-touch",
     .arity = 3,
     .flags = CommandSpec::NoScript,
     .handler = acceptOnOrOff,
     .summary = "Has no effect: no use is recorded."},
});

}  // namespace

std::span<const CommandSpec> clientCommands() { return clientRows; }

}  // namespace raft::redis
