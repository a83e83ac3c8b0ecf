// The settings that CONFIG SET changes. They are replicated, so they hold for the whole cluster.
#pragma once
#include <array>
#include <cstdint>
#include <optional>
#include <string_view>

namespace raft::redis {

struct EvictionPolicy {
  enum class Victim : std::uint8_t { None, OldestWrite, Random, NearestDeadline };

  std::string_view name;
  Victim victim;
  bool isVolatile = false;  // the policy evicts only keys with a deadline
};

// Reads are not in the log, so LRU and LFU can go only by writes. The order is stored data.
constexpr auto evictionPolicies = std::to_array<EvictionPolicy>({
    {"noeviction", EvictionPolicy::Victim::None},
    {"allkeys-lru", EvictionPolicy::Victim::OldestWrite},
    {"allkeys-lfu", EvictionPolicy::Victim::OldestWrite},
    {"allkeys-lrm", EvictionPolicy::Victim::OldestWrite},
    {"allkeys-random", EvictionPolicy::Victim::Random},
    {"volatile-lru", EvictionPolicy::Victim::OldestWrite, true},
    {"volatile-lfu", EvictionPolicy::Victim::OldestWrite, true},
    {"volatile-lrm", EvictionPolicy::Victim::OldestWrite, true},
    {"volatile-random", EvictionPolicy::Victim::Random, true},
    {"volatile-ttl", EvictionPolicy::Victim::NearestDeadline, true},
});

struct MemorySettings {
  std::optional<std::uint64_t> limit = {};  // overrides Limits::memoryBytes
  std::uint8_t policyIndex = 0;             // in evictionPolicies
  std::uint16_t databases = 0;              // a bit for each database that may lose keys

  const EvictionPolicy& policy() const { return evictionPolicies.at(policyIndex); }
  bool evicts() const { return policyIndex != 0; }
  bool lists(std::size_t database) const { return ((databases >> database) & 1) != 0; }
  bool operator==(const MemorySettings&) const = default;
};

struct ClusterSettings {
  bool redelivery = false;
  std::uint32_t keyspaceEvents = 0;  // a set of bits, which are stored data
  MemorySettings memory = {};

  bool operator==(const ClusterSettings&) const = default;
};

}  // namespace raft::redis
