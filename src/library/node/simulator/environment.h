// The speed of the disks, the links and the names of a simulated cluster. It lasts for a whole run.
#pragma once
#include <cstdint>
#include <format>
#include <string>

#include "node/simulator/cluster.h"

namespace raft::node::simulator {

struct Environment {
  Duration syncTime = {};
  std::uint64_t diskBytesPerSecond = 0;  // 0: no limit
  Duration roundTrip = {};
  std::uint64_t linkBytesPerSecond = 0;  // 0: no limit
  Duration lookupTime = {};

  // Call it before the members start. Each gets an IP address.
  void applyTo(Cluster& cluster) const {
    cluster.network.latency = 300us;
    cluster.network.mayDropDials = false;
    cluster.network.oneWayDelay = roundTrip / 2;
    cluster.network.bytesPerSecond = linkBytesPerSecond;
    cluster.network.lookupTime = lookupTime;
    for (SimulatedMember& member : cluster.members) {
      member.jobTime = 200us;
      member.syncTime = syncTime;
      member.diskBytesPerSecond = diskBytesPerSecond;
      member.ip = std::format("10.0.0.{}", member.number());
    }
  }

  std::string text() const {
    return std::format(
        "syncs of {} µs, disks of {} bytes a second, a round trip of {} ms, links of {} bytes a "
        "second, lookups of {} ms",
        syncTime / 1us, diskBytesPerSecond, roundTrip / 1ms, linkBytesPerSecond, lookupTime / 1ms);
  }
};

}  // namespace raft::node::simulator
