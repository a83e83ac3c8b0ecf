#include "simulator/world.h"

#include <format>
#include <utility>

namespace raft::simulator {
namespace {

constexpr Duration patience = 15s;

node::Settings drawNodeSettings(Random random) {
  return {.snapshotAfterBytes = std::uint64_t{1000} << random.below(7),
          .segmentBytes = std::uint64_t{2048} << random.below(4),
          .blockBytes = std::uint32_t{256} << random.below(4),
          .reserveBytes = 0};
}

serve::ServerSettings drawServerSettings(Random random, const node::simulator::Swarm& swarm) {
  serve::ServerSettings settings;
  settings.member.timeout = 300ms * (1 << random.below(5));
  // Four subscribers keep their places to the end, and so do four caching clients.
  const std::uint64_t kept = swarm.has("tracking workload") ? 8 : 4;
  if (swarm.has("few clients")) settings.maxClients = kept + 1 + random.below(4);
  if (swarm.has("idle timeout")) settings.idleTimeout = 1s;
  if (swarm.has("few open writes"))
    settings.budgets.maxOpenWriteBytes = std::uint64_t{256} << random.below(4);
  settings.history = swarm.cluster.members.front().serviceSettings.history;
  if (!swarm.has("small buffers")) return settings;
  settings.limits.requestBytes = settings.limits.replyBytes = std::uint64_t{4096}
                                                              << random.below(2);
  settings.budgets.minTotalBufferBytes = 0;
  settings.budgets.freeBufferBytes = std::uint64_t{512} << random.below(3);
  return settings;
}

Socket::Path drawPath(Random random) {
  return {.latency = 100us * (1 << random.below(7)),
          .windowBytes = std::uint64_t{256} << random.below(7)};
}

}  // namespace

SimulatedServer::SimulatedServer(Cluster& cluster, SimulatedMember& its,
                                 serve::ServerSettings settings)
    : member(its), cluster_(cluster), settings_(std::move(settings)) {
  settings_.advertised.clients = member.name() + ":7001";
  member.knownVersion = redis::latestVersion;
  member.service = this;
  auto& waitingBytes = member.serviceSettings.budgets.waitingBytes;
  waitingBytes = std::max<std::uint64_t>(waitingBytes, 4000);  // the largest request must fit
}

std::unique_ptr<machine::Machine> SimulatedServer::attach() {
  member.settings.metadata = serve::toMetadata(settings_.advertised, std::nullopt);
  process = std::make_unique<Process>(cluster_, member, settings_);
  return process->attach();
}

void SimulatedServer::detach() {
  process->end(member.hasLostPower());
  process.reset();
}

std::unique_ptr<machine::Machine> SimulatedServer::blankMachine() const {
  return std::make_unique<machine::MachineOf<redis::Store>>();
}

World::World(std::uint64_t seed)
    : cluster(seed, drawFounders(seed, node::simulator::Profile::Server),
              drawNodeSettings(Random::stream(seed, 2, 0))),
      swarm(cluster, seed, node::simulator::Profile::Server),
      settings(drawServerSettings(Random::stream(seed, 3, 0), swarm)),
      path(drawPath(Random::stream(seed, 4, 0))) {
  timeline.note(std::format(
      "--timeout {}ms --max-clients {} --max-reply {}. The judges call m1 A, m2 B, and so on.",
      settings.member.timeout / 1ms, settings.maxClients, settings.limits.replyBytes));
  for (SimulatedMember& member : cluster.members) servers.emplace_back(cluster, member, settings);
  cluster.onNewMember = [this, equip = cluster.onNewMember](SimulatedMember& member) {
    equip(member);
    member.settings.maxVersion = cluster.members.front().settings.maxVersion;
    servers.emplace_back(cluster, member, settings);
  };
}

// A node must end before its service.
World::~World() {
  for (SimulatedMember& member : cluster.members) member.crash(Crash::Kill);
}

// One that waits for an add() stays out if that call has failed.
std::vector<SimulatedServer*> World::staying() {
  std::vector<SimulatedServer*> found;
  for (SimulatedServer& server : servers) {
    const SimulatedMember& member = server.member;
    const bool isAdmitted = !member.mayStop && member.lastId() != ServerId{0};
    if (isAdmitted || node::simulator::Faults::mustBeMember(member)) found.push_back(&server);
  }
  return found;
}

const redis::Store* World::firstStore() {
  const Process* process = staying().front()->process.get();
  return process != nullptr ? process->store() : nullptr;
}

void World::await(const std::function<std::string()>& whyNot) {
  const Time deadline = timeline.now() + patience;
  while (!hasFailed()) {
    const std::string why = whyNot();
    if (why.empty()) return;
    if (timeline.now() > deadline) timeline.fail("long after any fault, " + why);
    timeline.run(20ms);
  }
}

Answer World::insist(const Commands& commands, std::optional<std::size_t> server) {
  Client& client = newClient();
  Answer last;
  await([&]() -> std::string {
    const std::vector<SimulatedServer*> choice = staying();
    client.onlyServer = server.value_or(timeline.oneOf(choice)->index());
    client.call(commands, [&](const Answer& answer) { last = answer; });
    if (!timeline.runUntil([&] { return !client.isCalling(); }, patience))
      timeline.fail(client.whyBusy());
    client.leave(Departure::Close);
    if (last.call.isDone()) return {};
    return std::format("{} fails {}: {}", commands.back().front(), whereAndWhen(last.call),
                       last.reply.text);
  });
  return last;
}

}  // namespace raft::simulator
