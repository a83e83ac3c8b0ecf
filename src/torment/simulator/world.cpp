#include "torment/simulator/world.h"

#include <array>
#include <utility>

#include "node/words.h"

namespace raft::torment::simulator {
namespace {

constexpr Duration patience = 15s;

std::uint32_t drawFounders(Random random) {
  constexpr std::array sizes{1U, 2U, 3U, 3U, 3U, 3U, 3U, 5U};
  return sizes[random.below(sizes.size())];
}

node::Settings drawNodeSettings(Random random) {
  return {.snapshotAfterBytes = std::uint64_t{1000} << random.below(7),
          .segmentBytes = std::uint64_t{2048} << random.below(4),
          .blockBytes = std::uint32_t{256} << random.below(4),
          .commandsPerEntry = std::uint32_t{1} << random.below(6),
          .reserveBytes = 0};
}

serve::ServerSettings drawServerSettings(Random random, Duration history) {
  serve::ServerSettings settings;
  settings.member.timeout = 300ms * (1 << random.below(5));
  if (random.below(4) == 0) settings.maxClients = 5 + random.below(4);  // subscribers keep four
  if (random.below(4) == 0) settings.idleTimeout = 1s;
  if (random.below(2) == 0)
    settings.budgets.maxOpenWriteBytes = std::uint64_t{256} << random.below(4);
  settings.history = history;
  if (random.below(3) == 0) return settings;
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

World::World(std::uint64_t seed)
    : cluster(seed, drawFounders(Random::stream(seed, 1, 0)),
              drawNodeSettings(Random::stream(seed, 2, 0))),
      swarm(cluster, seed, node::simulator::Profile::Server),
      settings(drawServerSettings(Random::stream(seed, 3, 0),
                                  cluster.members.front().serviceSettings.history)),
      path(drawPath(Random::stream(seed, 4, 0))) {
  constexpr std::array latencies{300us, 3000us, 15'000us};
  cluster.network.latency = timeline.oneOf(latencies);
  swarm.excuses.makeMachine = [] { return std::make_unique<machine::MachineOf<redis::Store>>(); };
  timeline.note(node::words("--timeout ", settings.member.timeout / 1ms, "ms --max-clients ",
                            settings.maxClients, " --max-reply ", settings.limits.replyBytes,
                            ". The judges call m1 A, m2 B, and so on."));
  for (SimulatedMember& member : cluster.members) {
    servers.push_back({member});
    SimulatedServer& server = servers.back();
    member.knownVersion = redis::latestVersion;
    member.judges.push_back(&rewinds);
    member.onDown = [this, &server] { onDown(server); };
    timeline.after(0s, [this, &server] { start(server); });
  }
}

// A node must end before its service.
World::~World() {
  for (SimulatedMember& member : cluster.members) member.crash(Crash::Kill);
}

void World::start(SimulatedServer& server) {
  if (!restartsServers) return;
  serve::ServerSettings own = settings;
  own.advertised.clients = server.member.name() + ":7001";
  server.member.settings.metadata = serve::toMetadata(own.advertised, std::nullopt);
  server.process = std::make_unique<Process>(cluster, server.member, std::move(own));
  server.member.afterTurn = [this, &server, finish = server.member.afterTurn] {
    finish();
    if (const redis::Store* store = server.process->store())
      rewinds.observe(server.member, server.member.status().lastApplied, *store);
  };
  if (nemesis) nemesis->harmStart(server.member);
  if (server.member.start()) server.process->onStarted();
}

void World::onDown(SimulatedServer& server) {
  if (!isOver() && server.member.status().isStopped) ++timeline.counters["clean stops under load"];
  server.process->end(server.member.hasLostPower());
  server.process.reset();
  if (end != Time::max()) rewinds.check(server.member);
  const Duration longest = timeline.oneIn(2) ? 50ms : 1500ms;
  timeline.after(timeline.upTo(longest), [this, &server] { start(server); });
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
  client.onlyServer = server;
  Answer last;
  await([&]() -> std::string {
    client.call(commands, [&](const Answer& answer) { last = answer; });
    if (!timeline.runUntil([&] { return !client.isCalling(); }, patience))
      timeline.fail(client.whyBusy());
    client.leave(Departure::Close);
    if (last.call.isDone()) return {};
    return node::words(commands.back().front(), " fails ", whereAndWhen(last.call), ": ",
                       last.reply.text);
  });
  return last;
}

}  // namespace raft::torment::simulator
