// What INFO and CONFIG GET tell.
#pragma once
#include <cstdint>
#include <vector>

#include "node/status.h"
#include "redis/session.h"
#include "redis/store.h"
#include "serve/member/settings.h"

namespace raft::serve {

struct Counts {
  std::uint64_t seconds = 0;  // since the start
  std::uint64_t connections = 0;
  std::uint64_t refusedConnections = 0;
};

// `store` is null while the member loads a snapshot.
std::vector<redis::InfoSection> infoOf(const Settings& settings,
                                       const redis::ServerContext& service, const Counts& counts,
                                       const Status& status, const redis::Store* store);

// Under Redis's names, since clients and tools ask for those.
redis::Fields configurationOf(const Settings& settings);

// Of the voters that this member knows.
std::uint64_t majorityOf(const Status& status);

}  // namespace raft::serve
