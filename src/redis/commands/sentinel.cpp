// SENTINEL, by which stock clients find a member that serves. It needs no leader.
#include <array>

#include "redis/commands/groups.h"
#include "redis/session.h"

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

// If it returns nothing, the client has asked for another name, and it has written an error.
std::optional<SentinelView> viewNamedBy(RespSession& session, Args args, Reply& reply) {
  SentinelView view = session.server().sentinel();
  if (args[2] == view.name) return view;
  reply.error("ERR No such master with that name: this member knows only '" + view.name +
              "' (--sentinel-name)");
  return std::nullopt;
}

void sentinelMasters(RespSession& session, Args, Reply& reply) {
  reply.array(1);
  writeMaster(session.server().sentinel(), reply);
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

constexpr CommandSpec sentinelRow(std::string_view name, int arity,
                                  CommandSpec::SessionHandler handler, std::string_view summary) {
  return {.name = name,
          .arity = arity,
          .flags = CommandSpec::NoScript,
          .handler = handler,
          .summary = summary,
          .since = 2};
}

constexpr auto sentinelRows = std::to_array<CommandSpec>({
    {.name = "sentinel", .arity = -2, .summary = "Leads clients to the leader.", .since = 2},
    sentinelRow("sentinel|masters", 2, sentinelMasters, "Lists the leader as the only master."),
    sentinelRow("sentinel|master", 3, sentinelMaster, "Tells of the leader."),
    sentinelRow("sentinel|get-master-addr-by-name", 3, sentinelMasterAddress,
                "Tells the leader's host and port, or nil."),
    sentinelRow("sentinel|sentinels", 3, sentinelSentinels, "Lists the other members."),
    sentinelRow("sentinel|replicas", 3, sentinelReplicas, "Lists none, since each takes writes."),
    sentinelRow("sentinel|slaves", 3, sentinelReplicas, "Is the same as REPLICAS."),
});

}  // namespace

std::span<const CommandSpec> sentinelCommands() { return sentinelRows; }

}  // namespace raft::redis
