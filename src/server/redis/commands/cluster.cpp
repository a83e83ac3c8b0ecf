// CLUSTER, by which cluster clients find a member that serves. It needs no leader.
#include "redis/commands/cluster.h"

#include <algorithm>
#include <array>

#include "redis/commands/groups.h"

namespace raft::redis {

namespace {

using ClusterNode = ClusterView::Node;

constexpr int hashSlotCount = 16384;
// After this error, clients ask their next node. After an empty list, ioredis would forget them.
constexpr std::string_view noTopology =
    "CLUSTERDOWN This member cannot serve now: ask another one. RAFT STATUS shows the reason.";

// See trait::setsUp.
void refuseTopology(RespSession& session, Reply& reply) {
  session.transaction || session.isWaiting() ? reply.error(noTopology) : session.close();
}

// The variant XMODEM, as the specification of Redis Cluster demands.
std::uint16_t crc16Of(std::string_view bytes) {
  std::uint32_t crc = 0;
  for (const char byte : bytes) {
    crc ^= std::uint32_t{static_cast<unsigned char>(byte)} << 8;
    for (int bit = 0; bit < 8; ++bit) crc = (crc << 1) ^ ((crc & 0x8000) != 0 ? 0x1021U : 0U);
  }
  return static_cast<std::uint16_t>(crc);
}

// The text in the first braces, or the whole key if there is none.
std::string_view hashTagOf(std::string_view key) {
  const std::size_t open = key.find('{');
  const std::size_t close = key.find('}', open);
  if (close == std::string_view::npos || close == open + 1) return key;
  return key.substr(open + 1, close - open - 1);
}

void clusterKeySlot(RespSession&, Args args, Reply& reply) {
  reply.integer(crc16Of(hashTagOf(args[2])) % hashSlotCount);
}

// Clients connect to each node of this reply, so it leaves out those that are down.
void clusterSlots(RespSession& session, Args, Reply& reply) {
  ClusterView view = session.server().cluster();
  if (view.isDown()) return refuseTopology(session, reply);
  std::erase_if(view.nodes, [](const ClusterNode& node) { return node.isDown; });
  reply.array(1);
  reply.array(2 + view.nodes.size());
  reply.integer(0);
  reply.integer(hashSlotCount - 1);
  for (const ClusterNode& node : view.nodes) {
    reply.array(4);
    reply.bulk(node.host);
    reply.integer(node.port);
    reply.bulk(node.id);
    reply.map(0);
  }
}

void writeShardNode(const ClusterNode& node, bool isPrimary, Reply& reply) {
  const auto text = [&](std::string_view name, std::string_view value) {
    reply.bulk(name);
    reply.bulk(value);
  };
  reply.map(7);
  text("id", node.id);
  reply.bulk("port");
  reply.integer(node.port);
  text("ip", node.host);
  text("endpoint", node.host);
  text("role", isPrimary ? "master" : "replica");
  reply.bulk("replication-offset");
  reply.integer(static_cast<std::int64_t>(node.offset));
  text("health", node.isDown ? "fail" : "online");
}

void clusterShards(RespSession& session, Args, Reply& reply) {
  const ClusterView view = session.server().cluster();
  if (view.isDown()) return refuseTopology(session, reply);
  reply.array(1);
  reply.map(2);
  reply.bulk("slots");
  reply.array(2);
  reply.integer(0);
  reply.integer(hashSlotCount - 1);
  reply.bulk("nodes");
  reply.array(view.nodes.size());
  for (const ClusterNode& node : view.nodes) {
    writeShardNode(node, &node == &view.nodes.front(), reply);
  }
}

// There is no cluster bus, so its port and the times of its pings are 0.
std::string clusterNodeLine(const ClusterView& view, const ClusterNode& node) {
  const ClusterNode& primary = view.nodes.front();
  const bool isPrimary = &node == &primary;
  return node.id + " " + node.host + ":" + std::to_string(node.port) + "@0 " +
         (node.isMyself ? "myself," : "") + (isPrimary ? "master" : "slave") +
         (node.isDown ? ",fail " : " ") + (isPrimary ? "-" : primary.id) + " 0 0 " +
         std::to_string(view.epoch) + (node.isDown ? " disconnected" : " connected") +
         (isPrimary ? " 0-" + std::to_string(hashSlotCount - 1) : "") + "\n";
}

void clusterNodes(RespSession& session, Args, Reply& reply) {
  const ClusterView view = session.server().cluster();
  if (view.isDown()) return refuseTopology(session, reply);
  std::string lines;
  for (const ClusterNode& node : view.nodes) lines += clusterNodeLine(view, node);
  reply.verbatim("txt", lines);
}

void clusterInfo(RespSession& session, Args, Reply& reply) {
  const ClusterView view = session.server().cluster();
  std::string lines = view.isDown() ? "cluster_state:fail\r\n" : "cluster_state:ok\r\n";
  const auto add = [&](std::string_view name, std::uint64_t value) {
    lines.append(name).append(":").append(std::to_string(value)).append("\r\n");
  };
  add("cluster_slots_assigned", hashSlotCount);
  add("cluster_slots_ok", view.isDown() ? 0 : hashSlotCount);
  add("cluster_slots_pfail", 0);
  add("cluster_slots_fail", view.isDown() ? hashSlotCount : 0);
  add("cluster_known_nodes", view.nodes.size());
  add("cluster_size", 1);
  add("cluster_current_epoch", view.epoch);
  add("cluster_my_epoch", view.epoch);
  reply.verbatim("txt", lines);
}

void clusterMyId(RespSession& session, Args, Reply& reply) {
  const ClusterView view = session.server().cluster();
  const auto myself = std::ranges::find_if(view.nodes, &ClusterNode::isMyself);
  myself != view.nodes.end() ? reply.bulk(myself->id) : reply.error(noTopology);
}

void acceptReadMode(RespSession&, Args, Reply& reply) { reply.status("OK"); }

constexpr auto clusterRows = std::to_array<CommandSpec>({
    {.name = "cluster",
     .arity = -2,
     .needs = {"slow"},
     .traits = trait::needsClusterMode,
     .summary = "Lets cluster clients discover the leader (--cluster-enabled).",
     .since = 5},
    {.name = "cluster|slots",
     .arity = 2,
     .flags = CommandSpec::Report,
     .needs = {"slow"},
     .traits = trait::setsUp,
     .handler = clusterSlots,
     .summary = "Lists the members that serve, with the leader first.",
     .since = 5},
    {.name = "cluster|shards",
     .arity = 2,
     .flags = CommandSpec::Report,
     .needs = {"slow"},
     .traits = trait::setsUp,
     .handler = clusterShards,
     .summary = "Describes the only shard and its members.",
     .since = 5},
    {.name = "cluster|nodes",
     .arity = 2,
     .flags = CommandSpec::Report,
     .needs = {"slow"},
     .traits = trait::setsUp,
     .handler = clusterNodes,
     .summary = "Describes each member in one line.",
     .since = 5},
    {.name = "cluster|info",
     .arity = 2,
     .flags = CommandSpec::Report,
     .needs = {"slow"},
     .traits = trait::setsUp,
     .handler = clusterInfo,
     .summary = "Reports whether this member can serve.",
     .since = 5},
    {.name = "cluster|myid",
     .arity = 2,
     .needs = {"slow"},
     .handler = clusterMyId,
     .summary = "Returns this member's node ID.",
     .since = 5},
    {.name = "cluster|keyslot",
     .arity = 3,
     .needs = {"slow"},
     .handler = clusterKeySlot,
     .summary = "Returns a key's hash slot.",
     .syntax = "key",
     .since = 5},
    {.name = "readonly",
     .arity = 1,
     .flags = CommandSpec::Fast,
     .needs = {"fast connection"},
     .traits = trait::setsUp | trait::needsClusterMode,
     .handler = acceptReadMode,
     .summary = "Has no effect: every member serves linearizable reads.",
     .since = 5},
    {.name = "readwrite",
     .arity = 1,
     .flags = CommandSpec::Fast,
     .needs = {"fast connection"},
     .traits = trait::setsUp | trait::needsClusterMode,
     .handler = acceptReadMode,
     .summary = "Has no effect: every member accepts writes.",
     .since = 5},
});

}  // namespace

ResolvedCommand resolveAt(const ServerContext& server, Args args) {
  ResolvedCommand command = resolve(args, latestVersion);
  if (server.cluster || (command && (*command)->keys.first != 0)) return command;  // saves a lookup
  const CommandSpec* named = findCommand(args[0], latestVersion);
  if (named == nullptr || !named->hasTrait(trait::needsClusterMode)) return command;
  return std::unexpected(Rejection{RejectionCode::UnknownCommand});
}

std::span<const CommandSpec> clusterCommands() { return clusterRows; }

}  // namespace raft::redis
