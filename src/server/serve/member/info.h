// The contents of INFO and CONFIG GET.
#pragma once
#include <atomic>
#include <cstdint>
#include <deque>
#include <string>
#include <vector>

#include "node/status.h"
#include "redis/session.h"
#include "redis/store.h"
#include "serve/member/settings.h"

namespace raft::serve {

// Forty random hexadecimal digits.
std::string newRunId();

struct ServerStats {
  struct Traffic {
    std::uint64_t commands = 0;
    std::uint64_t receivedBytes = 0;
    std::uint64_t sentBytes = 0;
  };

  std::string runId = newRunId();
  std::uint64_t uptimeSeconds = 0;
  std::uint64_t connections = 0;
  std::uint64_t refusedConnections = 0;
  std::uint64_t peakDataBytes = 0;
  std::uint64_t expiredKeys = 0;
  std::uint64_t evictedKeys = 0;
  // INFO counts from these values. The counters themselves never fall: they give ids and metrics.
  std::uint64_t connectionsAtReset = 0;
  std::uint64_t refusedAtReset = 0;
  std::uint64_t expiredAtReset = 0;
  std::uint64_t evictedAtReset = 0;
  redis::DeniedCounts deniedAtReset = {};
  Traffic trafficAtReset = {};
  std::deque<Traffic> recentTraffic = {};  // at the last ticks
  std::atomic<std::uint64_t> hits = 0;
  std::atomic<std::uint64_t> misses = 0;

  // Any thread may call it.
  void addLookups(redis::Lookups lookups);
  // Call it every tickInterval.
  void sampleRates(const redis::ServerContext& service);
  // For CONFIG RESETSTAT.
  void reset(const redis::ServerContext& service);
};

// `store` is null while the member loads a snapshot.
std::vector<redis::InfoSection> infoSections(const ServerSettings& settings,
                                             const redis::ServerContext& service,
                                             const ServerStats& stats, const Status& status,
                                             const redis::Store* store);

// Under Redis's names, since clients and tools ask for those.
redis::Fields configParameters(const ServerSettings& settings);

// The size of a majority of the voters that this member knows.
std::uint64_t majorityOf(const Status& status);

}  // namespace raft::serve
