// The addresses at which clients and browsers reach a member. Members tell them to each other.
#pragma once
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
std::string toMetadata(const AdvertisedAddresses& addresses);
// What that member has told last, even if it is silent now. An invalid address counts as unknown.
AdvertisedAddresses advertisedBy(const MemberStatus& member);

}  // namespace raft::serve
