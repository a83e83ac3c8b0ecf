#include "torment/simulator/faults.h"

#include "node/words.h"

namespace raft::torment::simulator {
namespace {

using Fault = void (*)(World&);

// Picks a server, with a bias towards the leader.
SimulatedServer& victim(World& world) {
  const SimulatedMember* leader = world.timeline.oneIn(3) ? world.cluster.leader() : nullptr;
  return leader != nullptr ? world.servers[leader->number() - 1]
                           : world.timeline.oneOf(world.servers);
}

Duration drawDuration(World& world, const char* counter, const std::string& what) {
  const Duration longest = world.timeline.oneIn(16) ? 8s : 1500ms;  // beyond the server's patience
  const Duration duration = world.timeline.upTo(longest);
  ++world.timeline.counters[counter];
  world.timeline.note(node::words(what, " for ", duration / 1ms, " ms"));
  return duration;
}

void crash(World& world, SimulatedServer& server, Crash kind) {
  if (!server.process) return;
  ++world.timeline.counters[kind == Crash::Kill ? "kills" : "power cuts"];
  server.nextCrash = kind;
  server.member.crash(kind);
}

void killOne(World& world) { crash(world, victim(world), Crash::Kill); }
void cutPowerOfOne(World& world) { crash(world, victim(world), Crash::PowerCut); }
void cutPowerOfAll(World& world) {
  for (SimulatedServer& server : world.servers) crash(world, server, Crash::PowerCut);
}

void cutPowerInAWrite(World& world) {
  SimulatedServer& server = victim(world);
  server.nextCrash = Crash::PowerCut;
  server.member.crashAfter(world.timeline.random.below(10), Crash::PowerCut);
}

void stopOne(World& world) {
  if (const auto& process = victim(world).process) process->stop();
}

void pauseOne(World& world) {
  SimulatedMember& member = victim(world).member;
  if (member.isUp()) member.pause(drawDuration(world, "pauses", member.name() + " pauses"));
}

void isolateOne(World& world) {
  const SimulatedMember& member = victim(world).member;
  world.cluster.isolate(member, drawDuration(world, "partitions", member.name() + " is cut off"));
}

void cutOneWay(World& world) {
  const SimulatedMember& from = victim(world).member;
  const SimulatedMember& to = victim(world).member;
  if (&from == &to) return;
  world.cluster.network.hold(
      from.number(), to.number(),
      drawDuration(world, "partitions", to.name() + " does not hear " + from.name()));
}

// What is on its way gets lost, so the member may need a snapshot.
void disconnectOne(World& world) {
  const SimulatedMember& member = victim(world).member;
  world.cluster.network.reset(member.number());
  world.cluster.isolate(
      member, drawDuration(world, "partitions", member.name() + " loses its connections"));
}

void stallDisk(World& world) {
  SimulatedMember& member = victim(world).member;
  const node::Worker worker = world.timeline.oneIn(2) ? node::Worker::Log : node::Worker::Machine;
  if (member.isUp())
    member.stall(worker, drawDuration(world, "stalls", member.name() + "'s disk stalls"));
}

void administer(World& world, const char* verb, const char* counter) {
  world.timeline.note(node::words("the operator sends RAFT ", verb));
  Client& client = world.newClient();
  client.acceptsAnyError = true;
  client.call({{"RAFT", verb}}, [&world, &client, counter](const Answer& answer) {
    if (answer.call.isDone()) ++world.timeline.counters[counter];
    client.leave(Departure::Close);
  });
}

void requestSnapshot(World& world) { administer(world, "SNAPSHOT", "snapshots on request"); }
void transferLead(World& world) { administer(world, "TRANSFER", "transfers"); }

void scheduleFault(World& world, const std::vector<Fault>& kinds, Duration maxGap) {
  world.timeline.after(world.timeline.upTo(maxGap), [&world, kinds, maxGap] {
    if (world.isOver()) return;
    world.timeline.oneOf(kinds)(world);
    scheduleFault(world, kinds, maxGap);
  });
}

}  // namespace

void startFaults(World& world) {
  const auto kinds = world.someOf<Fault>({killOne, cutPowerOfOne, cutPowerOfAll, cutPowerInAWrite,
                                          stopOne, pauseOne, isolateOne, cutOneWay, disconnectOne,
                                          stallDisk, requestSnapshot, transferLead});
  scheduleFault(world, kinds, 500ms * (1 << world.timeline.random.below(3)));
  world.timeline.at(world.end, [&world] {
    for (SimulatedMember& member : world.cluster.members) member.cancelCrash();
  });
}

}  // namespace raft::torment::simulator
