// The bounds of a search, which make the states of a cluster finite.
#pragma once
#include <cstdint>
#include <optional>
#include <string>

namespace raft::explore {

inline constexpr std::uint32_t clusterSize = 3;

// The largest bounds. No machine completes them, but the run to a finding may be short.
inline constexpr std::uint32_t maxTerms = 20;
inline constexpr std::uint32_t maxCommands = 20;
inline constexpr std::uint32_t maxCrashes = 20;
inline constexpr std::uint32_t maxInFlight = 20;
// While a replay waits for one leader's heartbeat, other leaders send theirs in vain. That changes
// nothing until the eighth, with which they repeat their entries.
inline constexpr std::uint32_t maxHeartbeats = 5;

// The numbers are for all servers together, in one run.
struct Bounds {
  std::uint32_t terms = 2;
  std::uint32_t commands = 1;
  std::uint32_t crashes = 0;
  std::uint32_t heartbeats = 0;                // besides those of a leader that is just elected
  std::optional<std::uint32_t> inFlight = {};  // the network loses the excess
  bool slowDisks = false;                      // otherwise a write is durable at once
  bool duplicates = false;                     // a message may arrive twice
  bool noop = true;                            // the setting noopAtElection

  std::uint32_t copies() const { return duplicates ? 2 : 1; }
};

// The commands of a run, from 1 on.
inline std::string commandText(std::uint32_t number) { return "SetX=" + std::to_string(number); }

}  // namespace raft::explore
