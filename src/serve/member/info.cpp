#include "serve/member/info.h"

#include <algorithm>

#include <fmt/core.h>
#include <unistd.h>

#include "raft/quorum.h"
#include "redis/waiting/waiters.h"
#include "serve/admin/status_text.h"

namespace raft::serve {

namespace {

using redis::Fields;
using std::to_string;

std::string portOf(const std::string& address) { return address.substr(address.rfind(':') + 1); }

std::string versionOrUnknown(std::optional<MachineVersion> version) {
  return version ? to_string(version->value) : "unknown";
}

std::string memberField(const MemberStatus& member) {
  return fmt::format(
      "address={},voter={:d},connected={:d},known_version={},allowed_version={},diverged={:d}",
      member.address, member.isVoter, member.isConnected, versionOrUnknown(member.knownVersion),
      versionOrUnknown(member.allowedVersion), member.hasDiverged);
}

Fields raftFields(const Status& status) {
  Fields fields = {{"raft_id", to_string(status.id.value)},
                   {"raft_role", roleName(status.role)},
                   {"raft_term", to_string(status.term.value)},
                   {"raft_leader", to_string(status.leader.value_or(0).value)},
                   {"raft_commit_index", to_string(status.commitIndex.value)},
                   {"raft_last_applied", to_string(status.lastApplied.value)},
                   {"raft_snapshot_index", to_string(status.snapshotIndex.value)},
                   {"raft_members", to_string(status.members.size())},
                   {"raft_problem", status.problem},
                   {"raft_version", to_string(status.version.value)},
                   {"raft_known_version", to_string(status.knownVersion.value)}};
  for (const MemberStatus& member : status.members) {
    fields.emplace_back(fmt::format("raft_member{}", member.id.value), memberField(member));
  }
  return fields;
}

Fields memoryFields(const ServerSettings& settings, const redis::Dataset& data) {
  return {{"used_memory", to_string(data.bytes())},
          {"maxmemory", to_string(settings.limits.memoryBytes)},
          {"maxmemory_policy", "noeviction"},
          {"number_of_cached_scripts", to_string(data.scripts.size())}};
}

Fields keyspaceFields(const redis::Dataset& data) {
  Fields fields;
  for (redis::DatabaseIndex index = 0; index < redis::databaseCount; ++index) {
    const redis::Keyspace& keys = data.database(index);
    if (keys.size() == 0) continue;
    fields.emplace_back("db" + to_string(index), fmt::format("keys={},expires={},avg_ttl=0",
                                                             keys.size(), keys.expiringCount()));
  }
  return fields;
}

}  // namespace

std::vector<redis::InfoSection> infoSections(const ServerSettings& settings,
                                             const redis::ServerContext& service,
                                             const ServerStats& stats, const Status& status,
                                             const redis::Store* store) {
  return {{"Server",
           {{"redis_version", std::string(redis::redisVersion)},
            {"raftlab_version", RAFTLAB_VERSION},
            {"redis_mode", "standalone"},
            {"arch_bits", to_string(8 * sizeof(void*))},
            {"process_id", to_string(::getpid())},
            {"tcp_port", portOf(settings.listen)},
            {"uptime_in_seconds", to_string(stats.uptimeSeconds)}}},
          {"Clients",
           {{"connected_clients", to_string(service.sessions.size())},
            {"maxclients", to_string(settings.maxClients)},
            {"blocked_clients", to_string(service.waiters->blockedCount())},
            {"total_blocking_keys", to_string(service.waiters->keyCount())},
            {"total_blocking_keys_on_nokey", to_string(service.waiters->groupKeyCount())}}},
          {"Memory", store != nullptr ? memoryFields(settings, store->data()) : Fields()},
          {"Persistence", {{"loading", store != nullptr ? "0" : "1"}}},
          {"Stats",
           {{"total_connections_received", to_string(stats.connections)},
            {"total_commands_processed", to_string(service.commandsProcessed)},
            {"rejected_connections", to_string(stats.refusedConnections)},
            {"pubsub_channels", to_string(service.broker.channels().size())},
            {"pubsub_patterns", to_string(service.broker.patternCount())}}},
          // Each member takes writes, so to a client each is a master.
          {"Replication", {{"role", "master"}, {"connected_slaves", "0"}}},
          {"Cluster", {{"cluster_enabled", "0"}}},
          {"Raft", raftFields(status)},
          {"Keyspace", store != nullptr ? keyspaceFields(store->data()) : Fields()}};
}

Fields configParameters(const ServerSettings& settings) {
  return {{"appendfsync", "always"},
          {"appendonly", "yes"},
          {"cluster-enabled", "no"},
          {"databases", to_string(redis::databaseCount)},
          {"maxclients", to_string(settings.maxClients)},
          {"maxmemory", to_string(settings.limits.memoryBytes)},
          {"maxmemory-policy", "noeviction"},
          {"port", portOf(settings.listen)},
          {"proto-max-bulk-len", to_string(settings.limits.requestBytes)},
          {"save", ""},
          {"timeout", "0"}};
}

std::uint64_t majorityOf(const Status& status) {
  const auto voters = std::ranges::count_if(status.members, &MemberStatus::isVoter);
  return majority(static_cast<std::uint32_t>(voters));
}

}  // namespace raft::serve
