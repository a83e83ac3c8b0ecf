// A lock ends on time if the times of commands are as far apart as the commands really are.
#pragma once
#include <format>

#include "node/simulator/cluster.h"
#include "node/words.h"

namespace raft::node::simulator {

// Has the leader apply two commands, half a second apart, and fails the timeline unless their times
// agree with that. It judges only if one member leads the same voters throughout: among wrong
// clocks, another voter makes another majority.
inline void checkThatALockEndsOnTime(Cluster& cluster) {
  constexpr Duration lock = 500ms;
  Timeline& timeline = cluster.timeline;
  timeline.run(1s);  // the last changes of clocks end, and are reported
  SimulatedMember* leader = cluster.leader();
  const auto write = [&] {
    return leader != nullptr && leader->isAwake() && cluster.await(leader->call({}, 1s));
  };
  const Time began = timeline.now();
  const ServerSet voters = cluster.checks.time.voters();
  if (!write()) return;
  const Term term = leader->status().term;
  const Duration granted = cluster.checks.time.lastTime();
  timeline.run(lock);
  if (!write() || leader->status().term != term || cluster.checks.time.voters() != voters) return;
  const Duration passed = cluster.checks.time.lastTime() - granted;
  const Duration writes = timeline.now() - began - lock;
  ++timeline.counters["locks timed"];
  Duration shown = {};
  leader->useNode([&](const Node& node) { shown = node.time(); });
  const Duration lead = shown - cluster.checks.time.lastTime();
  if (lead < 0s || lead > 2 * writes + cluster.network.latency)
    timeline.fail(std::format("time() is {} µs ahead of the last command", lead / 1us));
  if (lock - lock / 100 <= passed && passed <= lock + 2 * writes + cluster.network.latency) return;
  timeline.fail(std::format("in a lock's {}, the cluster's time moves by {}", spanText(lock),
                            spanText(passed)));
}

}  // namespace raft::node::simulator
