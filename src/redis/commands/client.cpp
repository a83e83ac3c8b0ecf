// CLIENT: the connections of this member.
#include "redis/commands/client.h"

#include <array>

#include "redis/session.h"

namespace raft::redis {

namespace {

void clientId(RespSession& session, Args, Reply& reply) {
  reply.integer(static_cast<std::int64_t>(session.client.id));
}

void getName(RespSession& session, Args, Reply& reply) {
  session.client.name.empty() ? reply.null() : reply.bulk(session.client.name);
}

void setName(RespSession& session, Args args, Reply& reply) {
  if (!isPlainName(args[2])) return reply.error(badClientName);
  session.client.name = args[2];
  reply.ok();
}

void setInfo(RespSession& session, Args args, Reply& reply) {
  const std::string what(args[2].substr(0, 128));
  const bool isName = equalsIgnoreCase(what, "lib-name");
  if (!isName && !equalsIgnoreCase(what, "lib-ver"))
    return reply.error("ERR Unrecognized option '" + what + "'");
  if (!isPlainName(args[3])) {
    return reply.error("ERR " + what + " cannot contain spaces, newlines or special characters.");
  }
  (isName ? session.client.library : session.client.libraryVersion) = args[3];
  reply.ok();
}

std::string lineOf(const RespSession& session) {
  const ClientInfo& client = session.client;
  const std::int64_t queued = session.transaction ? std::ssize(session.transaction->queued) : -1;
  return "id=" + std::to_string(client.id) + " addr=" + client.address + " name=" + client.name +
         " flags=" + (session.transaction ? "x" : "N") +
         " db=0 sub=0 psub=0 multi=" + std::to_string(queued) +
         " qbuf=" + std::to_string(session.unansweredBytes()) +
         " user=default resp=" + (client.protocol == Protocol::Resp3 ? "3" : "2") +
         " lib-name=" + client.library + " lib-ver=" + client.libraryVersion + "\n";
}

void clientInfo(RespSession& session, Args, Reply& reply) {
  reply.verbatim("txt", lineOf(session));
}

// All clients have the type `normal`.
bool fitsFilter(const RespSession& session, std::string_view filter, std::string_view value) {
  if (equalsIgnoreCase(filter, "id")) return value == std::to_string(session.client.id);
  return equalsIgnoreCase(filter, "addr") ? value == session.client.address
                                          : equalsIgnoreCase(value, "normal");
}

void clientList(RespSession& session, Args args, Reply& reply) {
  const bool isFiltered = args.size() > 2;
  if (isFiltered && !(args.size() == 4 && equalsIgnoreCase(args[2], "type")) &&
      !(args.size() >= 4 && equalsIgnoreCase(args[2], "id"))) {
    return reply.error(syntaxError);
  }
  std::string lines;
  for (const auto& entry : session.service().sessions) {
    const RespSession& other = *entry.second;
    const auto fits = [&](std::string_view value) { return fitsFilter(other, args[2], value); };
    if (other.isClosed() || (isFiltered && !std::ranges::any_of(args.subspan(3), fits))) continue;
    lines += lineOf(other);
  }
  reply.verbatim("txt", lines);
}

// Closes the sessions that fit all filters, and counts them. Nothing if a filter is unknown.
std::optional<std::int64_t> closeSessions(RespSession& own, Args filters) {
  std::map<std::string, std::string_view> wanted = {{"skipme", "yes"}};
  for (; filters.size() >= 2; filters = filters.subspan(2)) {
    const std::string filter = lowerCase(filters[0]);
    if (filter != "id" && filter != "addr" && filter != "type" && filter != "skipme") break;
    wanted[filter] = filters[1];
  }
  const std::string_view skipMe = wanted.extract("skipme").mapped();
  if (!filters.empty() || !(equalsIgnoreCase(skipMe, "yes") || equalsIgnoreCase(skipMe, "no")))
    return std::nullopt;
  std::int64_t closed = 0;
  for (const auto& entry : own.service().sessions) {
    RespSession& other = *entry.second;
    const auto fits = [&](const auto& one) { return fitsFilter(other, one.first, one.second); };
    const bool isSkipped = other.isClosed() || (&other == &own && equalsIgnoreCase(skipMe, "yes"));
    if (isSkipped || !std::ranges::all_of(wanted, fits)) continue;
    other.close();
    if (&other != &own) own.service().closed(entry.first);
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

void acceptOnOrOff(RespSession&, Args args, Reply& reply) {
  equalsIgnoreCase(args[2], "on") || equalsIgnoreCase(args[2], "off") ? reply.ok()
                                                                      : reply.error(syntaxError);
}

}  // namespace

std::span<const Command> clientCommands() {
  constexpr int own = Command::NoScript;
  static constexpr std::array<Command, 10> rows = {{
      {"client", -2, 0, 0, 0, 0, {}, "Tells of this member's connections."},
      {"client|id", 2, own, 0, 0, 0, clientId, "Tells this connection's number."},
      {"client|getname", 2, own, 0, 0, 0, getName, "Tells this connection's name."},
      {"client|setname", 3, own, 0, 0, 0, setName, "Names this connection."},
      {"client|setinfo", 4, own, 0, 0, 0, setInfo, "Notes the client's LIB-NAME or LIB-VER."},
      {"client|info", 2, own, 0, 0, 0, clientInfo, "Describes this connection."},
      {"client|list", -2, own, 0, 0, 0, clientList, "Describes this member's connections."},
      {"client|kill", -3, own, 0, 0, 0, clientKill, "Closes connections by ID, ADDR or TYPE."},
      {"client|no-evict", 3, own, 0, 0, 0, acceptOnOrOff, "Has no effect: nothing is evicted."},
      {"client|no-touch", 3, own, 0, 0, 0, acceptOnOrOff, "Has no effect: no use is recorded."},
  }};
  return rows;
}

}  // namespace raft::redis
