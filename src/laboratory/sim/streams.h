// The purposes of a world's random numbers. Each server, link or client has a stream for each.
//
// A change of these values changes the run of every seed.
#pragma once
#include <cstdint>

#include "raft/random.h"

namespace raft::sim {

enum class Purpose : std::uint64_t {
  Link = 1,       // by directed link: latency, loss and duplication of each message
  Timer = 2,      // by server and how often it was started
  Disk = 3,       // by server
  Client = 4,     // by client
  Operation = 5,  // by client: its operations
  Machine = 6,    // by server: how long its state machine works
  Context = 7,    // for all servers: the times, seeds and versions of entries
};

inline Random streamOf(std::uint64_t seed, Purpose purpose, std::uint64_t entity) {
  return Random::stream(seed, static_cast<std::uint64_t>(purpose), entity);
}

}  // namespace raft::sim
