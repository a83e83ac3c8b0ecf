// SENTINEL, by which stock clients find a member that serves. It needs no leader.
#include "redis/commands/sentinel.h"

#include <algorithm>
#include <array>

#include "redis/commands/groups.h"

namespace raft::redis {

namespace {

using SentinelInstance = SentinelView::Instance;

// As in Redis, each value is a string.
void writeInstance(const std::string& name, const SentinelInstance& instance,
                   const std::string& role, const Fields& more, Reply& reply) {
  Fields fields = {{"name", name},
                   {"ip", instance.host},
                   {"port", std::to_string(instance.port)},
                   {"flags", instance.isDown ? "s_down," + role + ",disconnected" : role}};
  fields.insert(fields.end(), more.begin(), more.end());
  reply.map(fields.size());
  for (const auto& [field, value] : fields) {
    reply.bulk(field);
    reply.bulk(value);
  }
}

void writeMaster(const SentinelView& view, Reply& reply) {
  writeInstance(view.name, view.master, "master",
                {{"role-reported", "master"},
                 {"config-epoch", std::to_string(view.epoch)},
                 {"num-slaves", "0"},
                 {"num-other-sentinels", std::to_string(view.otherSentinels.size())},
                 {"quorum", std::to_string(view.quorum)}},
                reply);
}

// A client adds the other Sentinels to its list, so they must be of the kind that it has chosen.
SentinelView viewFor(RespSession& session) {
  SentinelView view = session.server().sentinel();
  if (session.subscriber.isAtSentinelPort) view.otherSentinels = view.otherSentinelPorts;
  return view;
}

Rejection noSuchMaster(const SentinelView& view) {
  return {.code = RejectionCode::SentinelRule,
          .reason = "No such master with that name: this member knows only '" + view.name +
                    "' (--sentinel-name)"};
}

// If it returns nothing, the client has asked for another name, and it has written an error.
std::optional<SentinelView> viewNamedBy(RespSession& session, Args args, Reply& reply) {
  SentinelView view = viewFor(session);
  if (args[2] == view.name) return view;
  reply.error(errorText(noSuchMaster(view)));
  return std::nullopt;
}

void sentinelMasters(RespSession& session, Args, Reply& reply) {
  reply.array(1);
  writeMaster(viewFor(session), reply);
}

// npm's redis asks the same Sentinel again and again, unless the connection breaks.
void sentinelMaster(RespSession& session, Args args, Reply& reply) {
  const std::optional<SentinelView> view = viewNamedBy(session, args, reply);
  if (!view) return;
  writeMaster(*view, reply);
  if (view->isStranded) session.close();
}

void sentinelMasterAddress(RespSession& session, Args args, Reply& reply) {
  const SentinelView view = session.server().sentinel();
  // After a nil, Lettuce and Redisson would ask no other Sentinel.
  if (view.master.isDown && session.subscriber.isAtSentinelPort) return session.close();
  if (args[2] != view.name || view.master.isDown) return reply.nullArray();
  reply.array(2);
  reply.bulk(view.master.host);
  reply.bulk(std::to_string(view.master.port));
}

// Older versions of go-redis dial a Sentinel's name.
void sentinelSentinels(RespSession& session, Args args, Reply& reply) {
  const std::optional<SentinelView> view = viewNamedBy(session, args, reply);
  if (!view) return;
  reply.array(view->otherSentinels.size());
  for (const SentinelInstance& other : view->otherSentinels) {
    const std::string host = other.host.contains(':') ? "[" + other.host + "]" : other.host;
    writeInstance(host + ":" + std::to_string(other.port), other, "sentinel", {}, reply);
  }
}

// Each member says that it is a master, and clients would refuse such a replica.
void sentinelReplicas(RespSession& session, Args args, Reply& reply) {
  if (viewNamedBy(session, args, reply)) reply.array(0);
}

// Operators' scripts compare the words of the success with those of Redis.
void sentinelCheckQuorum(RespSession& session, Args args, Reply& reply) {
  const std::optional<SentinelView> view = viewNamedBy(session, args, reply);
  if (!view) return;
  const std::string usable = std::to_string(view->usableVoters) + " usable Sentinels. ";
  if (view->usableVoters >= view->quorum) {
    return reply.status("OK " + usable + "Quorum and failover authorization can be reached");
  }
  reply.error("NOQUORUM " + usable + "A majority is " + std::to_string(view->quorum) +
              ". `admin status` shows which members are not healthy.");
}

std::optional<Rejection> checkFailover(const RespSession& session, Args args) {
  const SentinelView view = session.server().sentinel();
  return args[2] == view.name ? std::nullopt : std::optional(noSuchMaster(view));
}

// Clients find the leader with these, so `-@dangerous` must not take them away.
constexpr CommandSpec sentinelRow(std::string_view name, int arity,
                                  CommandSpec::SessionHandler handler, std::string_view summary) {
  return {.name = name,
          .arity = arity,
          .flags = CommandSpec::NoScript,
          .needs = {"slow connection"},
          .traits = trait::setsUp | trait::atSentinelPort | trait::forGuests,
          .handler = handler,
          .summary = summary,
          .syntax = arity == 3 ? "master" : "",
          .since = 2};
}

constexpr auto sentinelRows = std::to_array<CommandSpec>({
    {.name = "sentinel",
     .arity = -2,
     .needs = {"slow"},
     .summary = "Lets Sentinel clients discover the leader.",
     .since = 2},
    sentinelRow("sentinel|masters", 2, sentinelMasters, "Lists the leader as the only master."),
    sentinelRow("sentinel|master", 3, sentinelMaster, "Describes the leader."),
    sentinelRow("sentinel|get-master-addr-by-name", 3, sentinelMasterAddress,
                "Tells the leader's host and port, or nil."),
    sentinelRow("sentinel|sentinels", 3, sentinelSentinels, "Lists the other members."),
    sentinelRow("sentinel|replicas", 3, sentinelReplicas,
                "Returns an empty list: every member accepts writes."),
    sentinelRow("sentinel|slaves", 3, sentinelReplicas, "Is the same as REPLICAS."),
    {.name = "sentinel|ckquorum",
     .arity = 3,
     .flags = CommandSpec::NoScript,
     .needs = {"slow connection"},
     .traits = trait::atSentinelPort,
     .handler = sentinelCheckQuorum,
     .summary = "Tells whether enough members answer to elect a leader.",
     .syntax = "master",
     .since = 3},
    {.name = "sentinel|failover",
     .arity = 3,
     .flags = CommandSpec::NoScript,
     .needs = {"admin slow dangerous"},
     .traits = trait::atSentinelPort | trait::onlyForAdmin,
     .check = checkFailover,
     .handler = CommandSpec::AdminHandler{},
     .summary = "Hands the leadership to another member.",
     .syntax = "master",
     .since = 3},
});

}  // namespace

Rejection rejectionAtSentinelPort(const CommandSpec& command) {
  return {.code = RejectionCode::SentinelRule,
          .reason = "unknown command '" + std::string(command.name) +
                    "': this port is only a Sentinel. Use the port of --listen."};
}

bool isGuest(const RespSession& session) {
  return session.server().admitsGuests && session.subscriber.isAtSentinelPort &&
         !session.client.isAuthenticated;
}

// All subscribers share budgets for names and for matching, so a guest chooses from a fixed list.
// Clients ask for more events than a member publishes.
bool isOpenToGuests(const CommandSpec& command, Args args) {
  static constexpr auto events = std::to_array<std::string_view>(
      {"+switch-master", "+sdown", "-sdown", "+odown", "-odown", "+reboot", "+sentinel", "+slave",
       "+slave-reconf-done", "+replica-reconf-done"});
  const auto isEvent = [](std::string_view name) { return std::ranges::count(events, name) != 0; };
  const auto isPattern = [&](std::string_view name) {
    if (name == "*" || isEvent(name)) return true;
    if (name.starts_with("[-+]") || name.starts_with("[+-]")) name.remove_prefix(4);
    return isEvent(std::string("+").append(name));
  };
  if (command.is(CommandKind::Subscribe)) return std::ranges::all_of(args.subspan(1), isEvent);
  if (command.is(CommandKind::PatternSubscribe))
    return std::ranges::all_of(args.subspan(1), isPattern);
  return command.hasTrait(trait::forGuests);
}

// The port for clients must not have the section Sentinel: by it, Ray tells the two kinds apart.
std::vector<InfoSection> sentinelInfo(RespSession& session) {
  const SentinelView view = viewFor(session);
  std::vector<InfoSection> sections = session.server().info();
  std::erase_if(sections, [](const InfoSection& each) {
    return each.name != "Server" && each.name != "Clients" && each.name != "Stats" &&
           each.name != "CPU";
  });
  for (InfoSection& section : sections) {
    for (auto& [field, value] : section.fields) {
      if (field == "redis_mode") value = "sentinel";
      if (field == "tcp_port") value = std::to_string(view.sentinelPort);
    }
  }
  const std::string master =
      "name=" + view.name + ",status=" + (view.master.isDown ? "sdown" : "ok") +
      ",address=" + view.master.host + ":" + std::to_string(view.master.port) +
      ",slaves=0,sentinels=" + std::to_string(view.otherSentinels.size() + 1);
  sections.push_back(
      {"Sentinel", {{"sentinel_masters", "1"}, {"sentinel_tilt", "0"}, {"master0", master}}});
  return sections;
}

std::span<const CommandSpec> sentinelCommands() { return sentinelRows; }

}  // namespace raft::redis
