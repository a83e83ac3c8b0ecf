// The servers and clients of one run, with the settings that its seed draws.
#pragma once
#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <vector>

#include "node/simulator/nemesis.h"
#include "torment/simulator/client.h"
#include "torment/simulator/process.h"
#include "torment/simulator/rewind_judge.h"

namespace raft::torment::simulator {

using node::simulator::Crash;

// A server outlives its processes.
struct SimulatedServer {
  SimulatedMember& member;
  std::unique_ptr<Process> process = {};  // null while it is down
};

class World {
 public:
  // Starts the servers. One that goes down starts again after a while.
  explicit World(std::uint64_t seed);
  World(const World&) = delete;
  ~World();

  Client& newClient() { return clients.emplace_back(*this, "c" + std::to_string(clients.size())); }
  // Repeats the commands on new connections until they are done, and lets time pass meanwhile. It
  // fails the run if that takes long. No event may call it.
  Answer insist(const Commands& commands, std::optional<std::size_t> server = {});
  // Lets time pass until `whyNot` returns nothing, and fails the run with it if that takes long.
  void await(const std::function<std::string()>& whyNot);

  // Keeps each with a chance of a half, and at least one. So some runs have much of a rare thing.
  template <class T>
  std::vector<T> someOf(const std::vector<T>& all) {
    std::vector<T> some;
    for (const T& each : all) {
      if (timeline.oneIn(2)) some.push_back(each);
    }
    if (some.empty()) some.push_back(timeline.oneOf(all));
    return some;
  }
  // No other call returns the same text.
  std::string newValue() { return "v" + std::to_string(++values_); }
  Duration now() const { return timeline.now().sinceOrigin(); }
  bool isOver() const { return timeline.now() >= end; }
  bool hasFailed() const { return !timeline.failure().empty(); }

  Cluster cluster;
  Timeline& timeline = cluster.timeline;
  node::simulator::Swarm swarm;
  std::optional<node::simulator::Nemesis> nemesis = {};  // once the load has begun
  const serve::ServerSettings settings;
  const Socket::Path path;
  RewindJudge rewinds{cluster, settings.history};
  std::deque<SimulatedServer> servers = {};
  std::deque<Client> clients = {};
  Time end = Time::max();  // of the faults and the load
  bool restartsServers = true;

 private:
  void start(SimulatedServer& server);
  void onDown(SimulatedServer& server);

  std::uint64_t values_ = 0;
};

}  // namespace raft::torment::simulator
