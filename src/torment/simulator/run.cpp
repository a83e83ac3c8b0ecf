#include "torment/simulator/run.h"

#include "node/words.h"
#include "torment/simulator/faults.h"
#include "torment/simulator/workload.h"

namespace raft::torment::simulator {
namespace {

constexpr Duration loadTime = 3s;

using Workloads = std::vector<std::unique_ptr<Workload>>;

Workloads drawWorkloads(World& world) {
  using Make = std::unique_ptr<Workload> (*)(World&);
  Workloads workloads;
  for (const auto& [row, make] : {std::pair<const char*, Make>{"queue workload", queueWorkload},
                                  {"message workload", messageWorkload},
                                  {"bulk workload", bulkWorkload},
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
  if (world.swarm.has("object workload")) workloads.push_back(objectWorkload(world));
  return workloads;
}

// Waits until all servers are up, and `whyNot` has no complaint about any.
void awaitServers(World& world, const std::function<std::string(const SimulatedServer&)>& whyNot) {
  world.await([&]() -> std::string {
    for (const SimulatedServer& server : world.servers) {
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
  for (std::size_t server = 0; server < world.servers.size(); ++server) {
    world.insist({{"DEL", "none"}}, server);
    world.insist({{"GET", "none"}}, server);
  }
}

void demandWholeBudgets(World& world) {
  for (Client& client : world.clients) client.leave(Departure::Close);
  awaitServers(world, [](const SimulatedServer& server) -> std::string {
    for (const auto& [name, count] : server.process->holdings()) {
      if (count != 0) return node::words("has no client, but ", count, " ", name);
    }
    return {};
  });
}

void demandEqualStores(World& world) {
  awaitServers(world, [&](const SimulatedServer& server) {
    const std::uint64_t first = world.servers.front().process->store()->digest();
    return server.process->store()->digest() == first ? "" : "has another store than m1";
  });
}

void demandCleanStops(World& world) {
  if (world.hasFailed()) return;
  world.restartsServers = false;
  for (const SimulatedServer& server : world.servers) server.process->stop();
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
  world.timeline.note("no further fault begins");
  world.rewinds.check(world.timeline.oneOf(world.servers).member);
  demandProgress(world);
  forEachWorkload(&Workload::finish);
  demandWholeBudgets(world);
  forEachWorkload(&Workload::judge);
  demandEqualStores(world);
  if (world.timeline.oneIn(4)) world.rewinds.checkIdle(world.timeline.oneOf(world.servers).member);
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

}  // namespace raft::torment::simulator
