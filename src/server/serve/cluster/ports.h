// The ports of members that run on this machine.
#pragma once
#include <cstdint>
#include <string>

namespace raft::serve {

constexpr std::uint64_t highestPort = 65535;

// The port for other members that goes with a port for clients: 8001 for 7001. If that would exceed
// the highest port, it lies as far below.
constexpr std::uint64_t peerPortFor(std::uint64_t port) {
  constexpr std::uint64_t distance = 1000;
  return port + distance <= highestPort ? port + distance : port - distance;
}

// How far a local cluster's ports for HTTP lie above those for clients: 7101 for 7001.
constexpr std::uint64_t httpPortDistance = 100;

inline std::string loopbackAt(std::uint64_t port) { return "127.0.0.1:" + std::to_string(port); }

}  // namespace raft::serve
