// The settings that CONFIG SET changes. They are replicated, so they hold for the whole cluster.
#pragma once
#include <cstdint>

namespace raft::redis {

struct ClusterSettings {
  bool redelivery = false;
  std::uint32_t keyspaceEvents = 0;  // a set of bits, which are stored data

  bool operator==(const ClusterSettings&) const = default;
};

}  // namespace raft::redis
