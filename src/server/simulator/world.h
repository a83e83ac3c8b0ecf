// The servers and clients of one run, with the settings that its seed draws.
#pragma once
#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <vector>

#include "node/simulator/faults.h"
#include "simulator/client.h"
#include "simulator/process.h"

namespace raft::simulator {

using node::simulator::Crash;

// A server outlives its processes.
class SimulatedServer final : private node::simulator::Service {
 public:
  SimulatedServer(Cluster& cluster, SimulatedMember& its, serve::ServerSettings settings);
  SimulatedServer(const SimulatedServer&) = delete;

  // Its place in World::servers.
  std::size_t index() const { return member.number() - 1; }
  // It holds from the next start.
  void setAdminPasswords(Words lines) { settings_.adminPassword.lines = std::move(lines); }

  SimulatedMember& member;
  std::unique_ptr<Process> process = {};  // null while it is down

 private:
  std::unique_ptr<machine::Machine> attach() override;
  void onStarted() override { process->onStarted(); }
  void beforeTurn() override { process->beforeTurn(); }
  void afterTurn() override { process->afterTurn(); }
  void onEvent(const node::Event& event) override { process->onEvent(event); }
  void stop() override { process->stop(); }
  void detach() override;
  std::unique_ptr<machine::Machine> blankMachine() const override;

  Cluster& cluster_;
  serve::ServerSettings settings_;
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

  // The servers that must serve after the faults. There is at least one.
  std::vector<SimulatedServer*> staying();
  // The store of the first of those. Null while it is down or loads.
  const redis::Store* firstStore();

  // One command of a family: the first, or any in a run with rare commands.
  Words anyOf(const Commands& family) {
    return swarm.has("rare commands") ? timeline.oneOf(family) : family.front();
  }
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
  const serve::ServerSettings settings;
  const Socket::Path path;
  std::deque<SimulatedServer> servers = {};
  std::deque<Client> clients = {};
  Time end = Time::max();  // of the faults and the load
  node::simulator::Faults faults{swarm};

 private:
  std::uint64_t values_ = 0;
};

}  // namespace raft::simulator
