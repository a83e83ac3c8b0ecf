// Logs when the cluster overrides this member's --max-memory, and when the data nears the limit.
#pragma once
#include <cstdint>
#include <optional>

#include "redis/keyspace/dataset.h"
#include "serve/member/host.h"
#include "serve/member/settings.h"

namespace raft::serve {

class MemoryNotices {
 public:
  // The settings must outlive it.
  MemoryNotices(Host& host, const ServerSettings& settings) : host_(host), settings_(settings) {}

  // Logs what has changed since the last call. `version` is the one in force.
  void update(const redis::Dataset& data, MachineVersion version);

 private:
  void logOverride() const;

  Host& host_;
  const ServerSettings& settings_;
  std::optional<std::uint64_t> override_ = {};
  bool isNearlyFull_ = false;
};

}  // namespace raft::serve
