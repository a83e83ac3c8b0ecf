// The contents of INFO and CONFIG GET.
#pragma once
#include <cstdint>
#include <vector>

#include "node/status.h"
#include "redis/session.h"
#include "redis/store.h"
#include "serve/member/settings.h"

namespace raft::serve {

struct ServerStats {
  std::uint64_t uptimeSeconds = 0;
  std::uint64_t connections = 0;
  std::uint64_t refusedConnections = 0;
  std::uint64_t peakDataBytes = 0;
  // INFO counts from these values. The counters themselves never fall: they give ids and metrics.
  std::uint64_t connectionsAtReset = 0;
  std::uint64_t refusedAtReset = 0;
  std::uint64_t commandsAtReset = 0;

  // `store` may be null.
  void notePeak(const redis::Store* store);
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
