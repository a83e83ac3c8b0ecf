#include "simulator/run.h"

#include <format>

#include "simulator/workload.h"

namespace raft::simulator {
namespace {

constexpr Duration loadTime = 3s;

using Workloads = std::vector<std::unique_ptr<Workload>>;

Workloads drawWorkloads(World& world) {
  using Make = std::unique_ptr<Workload> (*)(World&);
  Workloads workloads;
  for (const auto& [row, make] : {std::pair<const char*, Make>{"queue workload", queueWorkload},
                                  {"message workload", messageWorkload},
                                  {"stream workload", streamWorkload},
                                  {"bulk workload", bulkWorkload},
                                  {"tracking workload", trackingWorkload},
                                  {"field workload", fieldWorkload},
                                  {"table workload", tableWorkload},
                                  {"pipeline workload", pipelineWorkload},
                                  {"user workload", userWorkload}}) {
    if (world.swarm.has(row)) workloads.push_back(make(world));
  }
  if (world.swarm.has("object workload") || workloads.empty())
    workloads.insert(workloads.begin(), objectWorkload(world));
  return workloads;
}

Workloads drawCacheWorkloads(World& world) {
  Workloads workloads;
  workloads.push_back(cacheWorkload(world));
  workloads.push_back(queueWorkload(world));
  if (world.swarm.has("message workload")) workloads.push_back(messageWorkload(world));
  for (const char* row : {"stream workload", "bulk workload", "tracking workload", "field workload",
                          "table workload", "pipeline workload", "user workload"})
    world.timeline.counters.erase(row);
  if (world.swarm.has("object workload")) workloads.push_back(objectWorkload(world));
  return workloads;
}

void administer(World& world, const char* verb, const char* counter) {
  world.timeline.note(std::format("the operator sends RAFT {}", verb));
  Client& client = world.newClient();
  const SimulatedServer& server = world.timeline.oneOf(world.servers);
  if (!server.member.isEstablished()) return;  // a snapshot would wait for its admission
  client.onlyServer = server.index();
  client.acceptsAnyError = true;
  client.call({{"RAFT", verb}}, [&world, &client, counter](const Answer& answer) {
    if (answer.call.isDone()) ++world.timeline.counters[counter];
    client.leave(Departure::Close);
  });
}

// Two of the operator's steps also go through the server's own commands.
void startFaults(World& world) {
  node::simulator::Nemesis::Actions steps;
  if (world.swarm.has("snapshot"))
    steps.emplace_back([&world] { administer(world, "SNAPSHOT", "snapshots on request"); });
  if (world.swarm.has("transfer"))
    steps.emplace_back([&world] { administer(world, "TRANSFER", "transfers"); });
  world.faults.injectUntil(world.end, steps);
}

// Waits until all staying servers are up, and `whyNot` has no complaint about any.
void awaitServers(World& world, const std::function<std::string(const SimulatedServer&)>& whyNot) {
  world.await([&]() -> std::string {
    for (const SimulatedServer* each : world.staying()) {
      const SimulatedServer& server = *each;
      const bool isUp =
          server.process && !server.process->isStopping() && server.process->store() != nullptr;
      const std::string why = isUp ? whyNot(server) : "is down, stops or loads";
      if (!why.empty()) return server.member.name() + " " + why;
    }
    return {};
  });
}

void awaitNewestVersion(World& world) {
  awaitServers(world, [](const SimulatedServer& server) {
    const MachineVersion newest = server.member.settings.maxVersion.value_or(redis::latestVersion);
    return server.member.status().version == newest ? "" : "has an old version";
  });
}

// Every call ends, and every server takes a write and a read.
void demandProgress(World& world) {
  for (Client& client : world.clients) {
    world.await([&] { return client.whyBusy(); });
    if (!client.onPush) client.leave(Departure::Close);
  }
  awaitNewestVersion(world);
  for (const SimulatedServer* server : world.staying()) {
    world.insist({{"DEL", "none"}}, server->index());
    world.insist({{"GET", "none"}}, server->index());
  }
}

void demandWholeBudgets(World& world) {
  for (Client& client : world.clients) client.leave(Departure::Close);
  awaitServers(world, [](const SimulatedServer& server) -> std::string {
    for (const auto& [name, count] : server.process->holdings()) {
      if (count != 0) return std::format("has no client, but {} {}", count, name);
    }
    return {};
  });
}

void demandEqualStores(World& world) {
  awaitServers(world, [&](const SimulatedServer& server) {
    const std::uint64_t first = world.firstStore()->digest();
    return server.process->store()->digest() == first ? "" : "has another store than the first";
  });
}

void demandCleanStops(World& world) {
  if (world.hasFailed()) return;
  world.faults.endRestarts();
  for (const SimulatedServer& server : world.servers) {
    if (server.process) server.process->stop();
  }
  for (const SimulatedServer& server : world.servers) {
    world.await([&] { return server.process ? server.member.name() + " does not stop" : ""; });
  }
}

void play(World& world, Workloads (*draw)(World&)) {
  awaitNewestVersion(world);
  const Workloads workloads = draw(world);
  const auto forEachWorkload = [&](void (Workload::*step)()) {
    for (const auto& workload : workloads) {
      if (!world.hasFailed()) std::invoke(step, workload);
    }
  };
  world.end = world.timeline.now() + loadTime;
  forEachWorkload(&Workload::start);
  startFaults(world);
  world.timeline.run(loadTime);
  demandProgress(world);
  forEachWorkload(&Workload::finish);
  demandWholeBudgets(world);
  forEachWorkload(&Workload::judge);
  demandEqualStores(world);
  if (world.timeline.oneIn(4)) world.swarm.rewinds.checkIdle(world.staying().back()->member);
  demandCleanStops(world);
}

}  // namespace

node::simulator::Outcome runServer(std::uint64_t seed) {
  World world(seed);
  const auto draw = world.swarm.has("cache workload") ? drawCacheWorkloads : drawWorkloads;
  return node::simulator::outcomeOf(world.timeline, [&] { play(world, draw); });
}

node::simulator::Outcome runCache(std::uint64_t seed, MachineVersion version) {
  World world(seed);
  for (SimulatedServer& server : world.servers) server.member.settings.maxVersion = version;
  return node::simulator::outcomeOf(world.timeline, [&] { play(world, drawCacheWorkloads); });
}

}  // namespace raft::simulator
