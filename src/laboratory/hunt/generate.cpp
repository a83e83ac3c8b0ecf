#include "hunt/generate.h"

#include <algorithm>

#include "hunt/plan.h"
#include "raft/quorum.h"
#include "scenario/language/form.h"
#include "scenario/language/words.h"

namespace raft::hunt {

namespace {

using namespace scenario;
using std::chrono::milliseconds;

constexpr std::uint64_t huntPurpose = 0x68756e74;  // of the streams that worlds are drawn from
enum Part : std::uint64_t { ofCluster, ofClients, ofFaults, ofProgress, ofHandicaps, ofHints };
constexpr std::uint64_t proposals = 0x70726f706f73616c;  // and commands under somebody's own rules

constexpr Duration quiet = std::chrono::seconds(4);       // the second phase
constexpr Duration longQuiet = std::chrono::seconds(12);  // if progress must be due in it

class Generator {
 public:
  explicit Generator(std::uint64_t seed)
      : cluster_{Random::stream(seed, huntPurpose, ofCluster)},
        clients_{Random::stream(seed, huntPurpose, ofClients)},
        faults_{Random::stream(seed, huntPurpose, ofFaults)} {
    constexpr std::uint32_t sizes[] = {3, 3, 3, 3, 3, 5, 5, 5, 4, 2, 1, 7};
    setServers(world_, cluster_.oneOf(sizes));
    world_.seed = seed;
    out_.names = usualNames(world_.servers);
    changesMembers_ = world_.servers > 1 && cluster_.percent(30);
  }

  Scenario generate() {
    if (changesMembers_) world_.members = cluster_.someServers(world_.servers);
    timing();
    elections();
    replication();
    storage();
    clients();
    Cluster cluster{.servers = world_.servers,
                    .changesMembers = changesMembers_,
                    .leases = world_.hosts[0].raft.beyond.leases};
    cluster.hasLatecomer = cluster.leases && cluster.servers >= 3 && cluster_.percent(10);
    awaitProgress(cluster);
    Draws draws{Random::stream(world_.seed, huntPurpose, ofHandicaps)};
    cluster.hasRaces = draws.percent(10);
    if (draws.percent(cluster.awaitsProgress ? 25 : 8)) forbidLeading(draws, cluster.heir);
    if (cluster.servers >= 3 && !cluster.isBusy && draws.percent(4)) handicap(draws, cluster);
    if (draws.percent(15)) setAll(&Extension::maxBacklogBytes, draws.below(1000));
    out_.steps = drawFaults(faults_, cluster);
    Draws hints{Random::stream(world_.seed, huntPurpose, ofHints)};
    if (hints.percent(20)) out_.steps = withHints(std::move(out_.steps), hints, cluster);
    out_.until = *out_.steps.back().time + (cluster.awaitsProgress ? longQuiet : quiet);
    return std::move(out_);
  }

 private:
  using Extension = SettingsExtensions;

  // Another value for each server; or one for all.
  void setEach(auto setting, bool each, auto draw) {
    auto value = draw();
    for (sim::HostSettings& its : world_.hosts) {
      if (each && &its != world_.hosts.data()) value = draw();
      ofRaft(setting)(its) = value;
    }
  }
  template <class Value, class Group>
  void setAll(Value Group::* setting, Value value) {
    for (sim::HostSettings& each : world_.hosts) ofRaft(setting)(each) = value;
  }
  void setDisks(const sim::Disk& disk) {
    for (sim::HostSettings& each : world_.hosts) each.disk = disk;
  }

  void timing() {
    if (cluster_.percent(30)) {
      timesDiffer_ = true;
      const bool each = cluster_.percent(30);
      for (std::size_t i = 0; i < world_.servers; ++i) {
        Settings& its = world_.hosts[i].raft;
        if (i != 0 && !each) {
          its = world_.hosts[0].raft;
          continue;
        }
        its.electionTimeoutMin = cluster_.ms(60, 250);
        its.electionTimeoutMax = its.electionTimeoutMin + cluster_.ms(10, 200);
      }
    }
    if (cluster_.percent(20)) setAll(&Settings::heartbeatInterval, cluster_.ms(15, 60));
    if (cluster_.percent(25)) {
      timesDiffer_ = true;
      for (sim::HostSettings& each : world_.hosts) {
        const bool fast = cluster_.percent(50);
        const auto drift = static_cast<std::int32_t>(cluster_.share(1, 10));
        each.clock.driftPerMillion = fast ? drift : -drift;
      }
    }
    cluster_.network().applyTo(world_.link);
  }

  void elections() {
    if (cluster_.percent(30)) setAll(&Extension::noopAtElection, false);
    const bool leases = cluster_.percent(20) && !timesDiffer_;
    if (leases) {
      setAll(&Extension::leaderStickiness, true);
      setAll(&Extension::leases, true);
    }
    if (cluster_.percent(50)) {
      const bool mixed = cluster_.percent(30);
      const auto onOrOff = [&] { return cluster_.percent(70); };
      setEach(&Extension::preVote, mixed, onOrOff);
      setEach(&Extension::checkQuorum, mixed, onOrOff);
      if (!leases) setEach(&Extension::leaderStickiness, mixed, onOrOff);
    }
    if (cluster_.percent(15)) {
      setEach(&Extension::priority, true,
              [&] { return static_cast<std::uint32_t>(cluster_.below(3)); });
    }
  }

  void replication() {
    if (cluster_.percent(50)) return;
    setAll(&Extension::maxMessagesInFlight, static_cast<std::uint32_t>(cluster_.from(1, 6)));
    const auto maybe = [&](std::uint32_t share, auto setting, std::uint64_t most) {
      if (cluster_.percent(share)) setAll(setting, cluster_.from(1, most));
    };
    maybe(40, &Extension::maxEntriesPerMessage, 4);
    maybe(20, &Extension::maxBytesPerMessage, 30);
    maybe(20, &Extension::maxBytesInFlight, 60);
    maybe(20, &Extension::maxUncommittedBytes, 80);
    setAll(&Extension::conflictHints, cluster_.percent(50));
    setAll(&Extension::tellFates, cluster_.percent(50));
  }

  void storage() {
    if (cluster_.percent(60)) {
      const DurationRange latency = cluster_.range(0, cluster_.percent(80) ? 6 : 40);
      setDisks({latency.least, latency.most});
    }
    if (cluster_.percent(30)) setAll(&Extension::writeTimeout, cluster_.ms(100, 300));
    if (cluster_.percent(50)) {
      const std::uint64_t after = cluster_.from(1, 30);
      setAll(&Extension::compactAfter, after);
      setAll(&Extension::snapshotChunkBytes, static_cast<std::uint32_t>(cluster_.from(1, 60)));
      const std::uint64_t kept = cluster_.percent(70) ? 0 : cluster_.from(1, 30);
      for (sim::HostSettings& each : world_.hosts) {
        if (kept != after) each.entriesKept = kept;
      }
    }
  }

  void clients() {
    // While a lease lasts, a server that has missed an entry cannot win an election, even if voters
    // make a mistake. So fewer clients write then.
    const std::uint64_t count = clients_.below(world_.hosts[0].raft.beyond.leases ? 2 : 4);
    if (count > 0 && clients_.percent(20)) {
      out_.sessions.sessions = static_cast<std::uint32_t>(clients_.from(1, 2));
    }
    for (std::uint64_t i = 0; i < count; ++i) {
      ClientSettings client;
      client.timeout = clients_.ms(50, 500);
      client.interval = clients_.ms(1, 30);
      client.session = clients_.percent(60);
      if (clients_.percent(80)) client.keys = static_cast<std::uint32_t>(clients_.from(1, 4));
      out_.clients.push_back(client);
    }
  }

  // Progress is due soon only if disks are fast.
  void awaitProgress(Cluster& cluster) {
    Draws draws{Random::stream(world_.seed, huntPurpose, ofProgress)};
    if (!draws.percent(5)) return;
    cluster.awaitsProgress = true;
    cluster.heir = draws.below(world_.servers);
    setDisks({});
    if (!cluster.leases && draws.percent(50)) makeImpatient(draws, cluster.heir);
    // A server alone answers at once.
    const bool pipelines =
        world_.servers > 1 && world_.hosts[0].raft.beyond.maxMessagesInFlight > 1;
    cluster.isBusy = pipelines && draws.percent(20);
    if (cluster.isBusy) return keepBusy(draws);
    // A busy cluster takes long to simulate.
    for (ClientSettings& each : out_.clients) each.requests = 300;
  }

  // All servers but one ask for votes before it does, soon after a heartbeat would have come.
  void makeImpatient(Draws& draws, std::uint64_t butOne) {
    const Duration least = draws.ms(60, 100);
    setAll(&Settings::electionTimeoutMin, least);
    setAll(&Settings::electionTimeoutMax, least + draws.ms(15, 50));
    if (draws.percent(50)) setAll(&Settings::heartbeatInterval, least - milliseconds(4));
    Settings& patient = world_.hosts[butOne].raft;
    patient.electionTimeoutMin = draws.ms(150, 200);
    patient.electionTimeoutMax = patient.electionTimeoutMin + draws.ms(50, 100);
  }

  // There is always a command in flight, and room for more. With far more room, a leader repeats
  // thousands of messages each time that one overtakes another, and a run takes over ten minutes.
  void keepBusy(Draws& draws) {
    out_.clients.assign(draws.from(2, 3), {});
    for (ClientSettings& each : out_.clients) each.interval = milliseconds(1);
    setAll(&Extension::maxMessagesInFlight, std::uint32_t{8});
    setAll(&Extension::maxBytesInFlight, std::uint64_t{0});
  }

  // Some servers cannot lead, often also the heir. One of the first members can.
  void forbidLeading(Draws& draws, std::uint64_t heir) {
    for (std::uint64_t i = 0; i < world_.servers; ++i) {
      world_.hosts[i].raft.beyond.canLead = !draws.percent(i == heir ? 70 : 30);
    }
    const ServerSet members = world_.members.value_or(ServerSet::firstServers(world_.servers));
    const auto canLead = [&](ServerId id) {
      return world_.hosts[id.value - 1].raft.beyond.canLead;
    };
    if (those(members, canLead).empty()) {
      world_.hosts[members.last().value - 1].raft.beyond.canLead = true;
    }
  }

  void handicap(Draws& draws, Cluster& cluster) {
    using enum Handicap;
    constexpr Handicap kinds[] = {SlowDisk, FailingDisk, CutLinks, SlowLinks};
    cluster.handicap = draws.oneOf(kinds);
    cluster.handicapped = draws.below(world_.servers);
    if (cluster.handicap == SlowLinks) return snapshotOften(draws);
    cluster.awaitsProgress = true;
    setDisks({});
    sim::HostSettings& its = world_.hosts[cluster.handicapped];
    setEach(&Extension::priority, true, [&] { return static_cast<std::uint32_t>(draws.below(3)); });
    if (draws.percent(80)) its.raft.beyond.priority = 3;
    // Only a server that keeps up with the load is preferred.
    for (ClientSettings& each : out_.clients) {
      each.interval = draws.ms(30, 300);
      each.requests = cluster.handicap == CutLinks ? 10 : 0;
    }
    if (cluster.handicap != SlowDisk) return;
    const Duration timeout = draws.ms(20, 300);
    setAll(&Extension::writeTimeout, timeout);
    its.disk.latencyMax = timeout + draws.ms(1, 100);
    its.disk.latencyMin = draws.percent(70) ? its.disk.latencyMax : Duration(0);
  }

  // Under a steady load, the next snapshot may be due before the last one has been sent.
  void snapshotOften(Draws& draws) {
    setAll(&Extension::compactAfter, draws.from(2, 30));
    setAll(&Extension::snapshotChunkBytes, static_cast<std::uint32_t>(draws.from(4, 40)));
    for (sim::HostSettings& each : world_.hosts) each.entriesKept.reset();
    out_.clients.assign(draws.from(1, 2), {});
    for (ClientSettings& each : out_.clients) {
      each.interval = draws.ms(5, 30);
      each.keys = static_cast<std::uint32_t>(draws.from(1, 4));
    }
  }

  Draws cluster_;
  Draws clients_;
  Draws faults_;
  Scenario out_ = {};
  sim::WorldSettings& world_ = out_.world;
  bool changesMembers_ = false;
  bool timesDiffer_ = false;  // clocks drift, or election timeouts are not the usual ones
};

}  // namespace

Scenario generate(std::uint64_t seed) { return Generator(seed).generate(); }

Scenario under(const sim::Rules* rules, Scenario scenario) {
  scenario.rules = rules;
  if (!rules) return scenario;
  Random chance = Random::stream(scenario.world.seed, proposals, 0);
  for (Step& step : scenario.steps) {
    for (Action& action : step.actions) {
      auto* proposal = action.what.as<scenario::Propose>();
      if (!proposal) continue;
      for (std::string& command : proposal->commands) command = rules->command(chance);
    }
  }
  return scenario;
}

}  // namespace raft::hunt
