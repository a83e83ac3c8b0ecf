#include "serve/member/info.h"

#include <algorithm>
#include <format>
#include <random>

#include <unistd.h>

#include "raft/quorum.h"
#include "redis/eviction.h"
#include "redis/waiting/waiters.h"
#include "serve/admin/status_text.h"
#include "serve/limits.h"
#include "serve/member/process_info.h"

namespace raft::serve {

namespace {

using redis::Fields;
using std::to_string;

std::string portOf(const std::string& address) { return address.substr(address.rfind(':') + 1); }

std::string versionOrUnknown(std::optional<MachineVersion> version) {
  return version ? to_string(version->value) : "unknown";
}

std::string memberField(const MemberStatus& member) {
  return std::format(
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
    fields.emplace_back(std::format("raft_member{}", member.id.value), memberField(member));
  }
  return fields;
}

Fields memoryFields(const ServerSettings& settings, const ServerStats& stats,
                    const redis::Store* store, MachineVersion version) {
  if (store == nullptr) return processMemoryFields();
  const redis::Dataset& data = store->data();
  const std::uint64_t used = data.countedBytes(version);
  Fields fields;
  addBytes(fields, "used_memory", used);  // redis-cli takes the first name that begins so
  std::ranges::move(processMemoryFields(), std::back_inserter(fields));
  addBytes(fields, "used_memory_peak", std::max(stats.peakDataBytes, used));
  addBytes(fields, "used_memory_scripts", data.scripts.bytes());
  addBytes(fields, "maxmemory", redis::memoryLimitOf(data, settings.limits));
  fields.emplace_back("maxmemory_policy", data.settings.memory.policy().name);
  fields.emplace_back("maxmemory_source", data.settings.memory.limit ? "cluster" : "flag");
  fields.emplace_back("number_of_cached_scripts", to_string(data.scripts.size()));
  fields.emplace_back("parked_pops", to_string(data.parked.size()));
  return fields;
}

// Each member that serves takes writes, so to a client it is a master.
Fields replicationFields(const redis::ServerContext& service) {
  if (!service.hasGivenUp()) return {{"role", "master"}, {"connected_slaves", "0"}};
  return {{"role", "slave"}, {"master_link_status", "down"}, {"connected_slaves", "0"}};
}

Fields keyspaceFields(const redis::Dataset& data) {
  Fields fields;
  for (redis::DatabaseIndex index = 0; index < redis::databaseCount; ++index) {
    const redis::Keyspace& keys = data.database(index);
    if (keys.size() == 0) continue;
    fields.emplace_back("db" + to_string(index), std::format("keys={},expires={},avg_ttl=0",
                                                             keys.size(), keys.expiringCount()));
    if (const std::uint64_t hashes = keys.countWithFieldDeadlines(); hashes != 0)
      fields.back().second += ",subexpiry=" + to_string(hashes);
  }
  return fields;
}

ServerStats::Traffic trafficOf(const redis::ServerContext& service) {
  return {service.commandsProcessed, service.statistics.receivedBytes,
          service.statistics.sentBytes};
}

Fields statsFields(const redis::ServerContext& service, const ServerStats& stats) {
  using Traffic = ServerStats::Traffic;
  const auto total = [&](std::uint64_t Traffic::* count) {
    return to_string(trafficOf(service).*count - stats.trafficAtReset.*count);
  };
  const auto rate = [&recent = stats.recentTraffic](std::uint64_t Traffic::* count) {
    if (recent.size() < 2) return 0.0;
    const std::chrono::duration<double> time = (recent.size() - 1) * tickInterval;
    return static_cast<double>(recent.back().*count - recent.front().*count) / time.count();
  };
  Fields fields = {
      {"total_connections_received", to_string(stats.connections - stats.connectionsAtReset)},
      {"total_commands_processed", total(&Traffic::commands)},
      {"instantaneous_ops_per_sec", std::format("{:.0f}", rate(&Traffic::commands))},
      {"total_net_input_bytes", total(&Traffic::receivedBytes)},
      {"total_net_output_bytes", total(&Traffic::sentBytes)},
      {"instantaneous_input_kbps", std::format("{:.2f}", rate(&Traffic::receivedBytes) / 1024)},
      {"instantaneous_output_kbps", std::format("{:.2f}", rate(&Traffic::sentBytes) / 1024)},
      {"rejected_connections", to_string(stats.refusedConnections - stats.refusedAtReset)},
      {"expired_keys", to_string(stats.expiredKeys - stats.expiredAtReset)},
      {"evicted_keys", to_string(stats.evictedKeys - stats.evictedAtReset)},
      {"keyspace_hits", to_string(stats.hits)},
      {"keyspace_misses", to_string(stats.misses)},
      {"limit_errors", to_string(service.statistics.limitErrors)},
      {"pubsub_channels", to_string(service.broker.channels().size())},
      {"pubsub_patterns", to_string(service.broker.patternCount())}};
  for (std::size_t i = 0; i < redis::deniedNames.size(); ++i) {
    fields.emplace_back(std::string("acl_access_denied_") + redis::deniedNames.at(i),
                        to_string(service.statistics.denied.at(i) - stats.deniedAtReset.at(i)));
  }
  return fields;
}

}  // namespace

std::string newRunId() {
  std::random_device device;
  std::string id;
  while (id.size() < 40) id += std::format("{:08x}", device());
  return id;
}

void ServerStats::addLookups(redis::Lookups lookups) {
  hits.fetch_add(lookups.hits, std::memory_order_relaxed);
  misses.fetch_add(lookups.misses, std::memory_order_relaxed);
}

void ServerStats::sampleRates(const redis::ServerContext& service) {
  constexpr std::size_t samples = 16;  // as in Redis
  if (recentTraffic.size() > samples) recentTraffic.pop_front();
  recentTraffic.push_back(trafficOf(service));
}

void ServerStats::reset(const redis::ServerContext& service) {
  peakDataBytes = 0;
  connectionsAtReset = connections;
  refusedAtReset = refusedConnections;
  expiredAtReset = expiredKeys;
  evictedAtReset = evictedKeys;
  deniedAtReset = service.statistics.denied;
  trafficAtReset = trafficOf(service);
  hits = misses = 0;
}

std::vector<redis::InfoSection> infoSections(const ServerSettings& settings,
                                             const redis::ServerContext& service,
                                             const ServerStats& stats, const Status& status,
                                             const redis::Store* store) {
  return {{"Server",
           {{"redis_version", std::string(service.reportedRedisVersion())},
            {"raftlab_version", RAFTLAB_VERSION},
            {"raftlab_max_request", to_string(settings.limits.requestBytes)},
            {"redis_mode", settings.clusterEnabled ? "cluster" : "standalone"},
            {"arch_bits", to_string(8 * sizeof(void*))},
            {"process_id", to_string(::getpid())},
            {"run_id", stats.runId},
            {"tcp_port", portOf(settings.listen)},
            {"uptime_in_seconds", to_string(stats.uptimeSeconds)},
            {"uptime_in_days", to_string(stats.uptimeSeconds / 86400)}}},
          {"Clients",
           {{"connected_clients", to_string(service.sessions.size())},
            {"maxclients", to_string(settings.maxClients)},
            {"blocked_clients", to_string(service.waiters->blockedCount())},
            {"total_blocking_keys", to_string(service.waiters->keyCount())},
            {"total_blocking_keys_on_nokey", to_string(service.waiters->groupKeyCount())},
            {"tracking_clients", to_string(service.tracker.clientCount())},
            {"tracking_total_keys", to_string(service.tracker.table().keyCount())},
            {"tracking_total_items", to_string(service.tracker.table().useCount())},
            {"tracking_total_prefixes", to_string(service.tracker.prefixCount())}}},
          {"Memory", memoryFields(settings, stats, store, status.version)},
          {"Persistence", {{"loading", store != nullptr ? "0" : "1"}}},
          {"Stats", statsFields(service, stats)},
          {"Replication", replicationFields(service)},
          {"CPU", cpuFields()},
          {"Cluster", {{"cluster_enabled", settings.clusterEnabled ? "1" : "0"}}},
          {"Raft", raftFields(status)},
          {"Keyspace", store != nullptr ? keyspaceFields(store->data()) : Fields()}};
}

Fields configParameters(const ServerSettings& settings) {
  return {{"appendfsync", "always"},
          {"appendonly", "yes"},
          {"cluster-enabled", settings.clusterEnabled ? "yes" : "no"},
          {"databases", to_string(redis::databaseCount)},
          {"maxclients", to_string(settings.maxClients)},
          {"port", portOf(settings.listen)},
          {"proto-max-bulk-len", to_string(settings.limits.requestBytes)},
          {"save", ""},
          {"slowlog-log-slower-than", to_string(settings.slowLogThreshold.count())},
          {"slowlog-max-len", to_string(redis::maxSlowLogEntries)},
          {"timeout", to_string(settings.idleSeconds().count())}};
}

std::uint64_t majorityOf(const Status& status) {
  const auto voters = std::ranges::count_if(status.members, &MemberStatus::isVoter);
  return majority(static_cast<std::uint32_t>(voters));
}

}  // namespace raft::serve
