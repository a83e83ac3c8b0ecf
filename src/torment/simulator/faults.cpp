#include "torment/simulator/faults.h"

#include "node/words.h"

namespace raft::torment::simulator {
namespace {

void administer(World& world, const char* verb, const char* counter) {
  world.timeline.note(node::words("the operator sends RAFT ", verb));
  Client& client = world.newClient();
  client.acceptsAnyError = true;
  client.call({{"RAFT", verb}}, [&world, &client, counter](const Answer& answer) {
    if (answer.call.isDone()) ++world.timeline.counters[counter];
    client.leave(Departure::Close);
  });
}

}  // namespace

void startFaults(World& world) {
  // The operator's steps go through the server.
  auto& nemesis = world.nemesis.emplace(world.swarm, world.end);
  node::simulator::Nemesis::Actions steps;
  const auto add = [&](const char* row, const std::function<void()>& step) {
    if (!world.swarm.has(row)) return;
    steps.emplace_back([&world, row, step] {
      ++world.timeline.counters[row];
      step();
    });
  };
  add("clean stop", [&world, &nemesis] {
    if (const auto& process = world.servers[nemesis.victim().number() - 1].process) process->stop();
  });
  add("snapshot", [&world] { administer(world, "SNAPSHOT", "snapshots on request"); });
  add("transfer", [&world] { administer(world, "TRANSFER", "transfers"); });
  nemesis.begin(500ms * (1 << world.timeline.random.below(3)), steps);
}

}  // namespace raft::torment::simulator
