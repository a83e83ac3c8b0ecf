// What members tell each other: where clients and browsers reach them, and how much data fits.
#pragma once
#include <cstdint>
#include <optional>
#include <string>

#include "node/status.h"

namespace raft::serve {

// Each is HOST:PORT, or empty if it is unknown or the member has none.
struct AdvertisedAddresses {
  std::string clients = {};
  std::string http = {};
  std::string sentinel = {};
};

// For Options::metadata.
std::string toMetadata(const AdvertisedAddresses& addresses,
                       std::optional<std::uint64_t> memoryCeiling);
// What that member has told last, even if it is silent now. An invalid address counts as unknown.
AdvertisedAddresses advertisedBy(const MemberStatus& member);
// The highest `maxmemory` that the member's cgroup allows. Nothing if it has told of no limit.
std::optional<std::uint64_t> memoryCeilingOf(const MemberStatus& member);

}  // namespace raft::serve
