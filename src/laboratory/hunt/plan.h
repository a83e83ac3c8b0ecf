// The steps of a generated world while they are drawn.
#pragma once
#include <array>
#include <chrono>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "raft/random.h"
#include "raft/server_set.h"
#include "scenario/language/scenario.h"
#include "scenario/language/words.h"

namespace raft::hunt {

inline constexpr std::uint32_t percentOne = 10'000;  // in parts of a million

// Draws of several kinds, from one stream. Draw only once in an expression: the compiler may choose
// the order of operands and arguments, and a seed must give the same world everywhere.
struct Draws {
  Random chance;

  bool percent(std::uint32_t share) { return chance.chance(share * percentOne); }
  std::uint64_t below(std::uint64_t bound) { return chance.below(bound); }
  std::uint64_t from(std::uint64_t least, std::uint64_t most) {
    return least + below(most - least + 1);
  }
  std::uint32_t share(std::uint64_t least, std::uint64_t most) {
    return static_cast<std::uint32_t>(from(least, most)) * percentOne;
  }
  Duration ms(std::uint64_t least, std::uint64_t most) {
    return std::chrono::milliseconds(from(least, most));
  }
  template <class T, std::size_t n>
  T oneOf(const T (&all)[n]) {
    return all[below(n)];
  }
  scenario::DurationRange range(std::uint64_t least, std::uint64_t most) {
    const std::uint64_t first = from(least, most);
    return {std::chrono::milliseconds(first), ms(first, most)};
  }
  // At least one of the first `servers`.
  ServerSet someServers(std::uint32_t servers) {
    ServerSet out;
    const std::uint64_t one = below(servers) + 1;
    for (ServerId id : ServerSet::firstServers(servers)) {
      if (percent(60) || id.value == one) out.insert(id);
    }
    return out;
  }
  scenario::LinkPatch network() {
    const scenario::DurationRange latency = range(0, percent(70) ? 8 : 60);
    scenario::LinkPatch out{.latencyMin = latency.least, .latencyMax = latency.most};
    if (percent(40)) out.lossPerMillion = share(1, 30);
    if (percent(40)) out.duplicatePerMillion = share(1, 40);
    return out;
  }
};

// What lasts when all other faults have ended, and must not keep a cluster from settling.
enum class Handicap : std::uint8_t {
  None,
  SlowDisk,     // each write of one server exceeds the write timeout
  FailingDisk,  // some writes of one server fail
  CutLinks,     // one server reaches only some others
  SlowLinks,    // one server is far away, and has missed many entries
};

// What the faults of a cluster depend on.
struct Cluster {
  std::uint32_t servers;
  bool changesMembers = false;
  bool leases = false;        // these are safe only if no election timeout ends early
  bool hasLatecomer = false;  // a server misses the first election
  // Whether the run ends so late that progress is due (properties/progress.h).
  bool awaitsProgress = false;
  bool isBusy = false;     // clients always have a command in flight, until the run ends
  std::uint64_t heir = 0;  // of loneHeir(): in some worlds, the last to ask for votes
  bool hasRaces = false;   // its scene is one in which messages come late
  Handicap handicap = Handicap::None;
  std::uint64_t handicapped = 0;  // the number of that server
};

inline const scenario::Target all{.kind = scenario::Target::Kind::All};
inline const scenario::Target leader{.kind = scenario::Target::Kind::Leader};
inline const scenario::Target aFollower{.kind = scenario::Target::Kind::AFollower};
inline const scenario::Target others{.kind = scenario::Target::Kind::Others};

using scenario::ServerAction;

struct Plan {
  Draws draws;
  Cluster cluster;
  std::vector<scenario::Step> steps = {};
  Time now = Time(0);  // of the next step

  void wait(std::uint64_t leastMs, std::uint64_t mostMs) { now += draws.ms(leastMs, mostMs); }
  void add(scenario::Action::What what) {
    scenario::Step& step = steps.emplace_back(scenario::Step{.time = now});
    step.actions.emplace_back().what = std::move(what);
  }
  void add(ServerAction::Verb verb, const scenario::Target& target) {
    add(ServerAction{.verb = verb, .targets = {target}});
  }
  // Lets it ask for votes at once, and gives it time to win.
  void elect(const scenario::Target& server, std::uint64_t leastMs = 5, std::uint64_t mostMs = 30) {
    add(ServerAction::Verb::TimeOut, server);
    wait(leastMs, mostMs);
  }
  void transferTo(const scenario::Target& server, std::uint64_t leastMs, std::uint64_t mostMs) {
    add(scenario::TransferLeadership{.to = server});
    wait(leastMs, mostMs);
  }
  void heal() { add(scenario::Heal{}); }
  void cut(const scenario::Target& from, const scenario::Target& to, bool bothWays = false) {
    add(scenario::Cut{.arrows = {{.from = {from}, .to = {to}, .bothWays = bothWays}}});
  }
  // What happens to the next messages from the one to the other.
  void arrange(const scenario::Target& from, const scenario::Target& to,
               std::vector<sim::Carriage> next) {
    add(scenario::ArrangeMessages{
        .links = {{.arrow = {.from = {from}, .to = {to}}, .next = std::move(next)}}});
  }
  void isolate(const scenario::Target& server) {
    add(scenario::Partition{.groups = {{server}, {others}}});
  }
  void changeDisk(const scenario::Target& server, const scenario::DiskAction& action) {
    add(scenario::ChangeDisks{.disks = {{.targets = {server}, .action = action}}});
  }
  // A command that no other step proposes.
  void propose(const scenario::Target& to) { add(aProposal(to)); }
  scenario::Propose aProposal(const scenario::Target& to) const {
    return {.commands = {"put k1 p" + std::to_string(steps.size())}, .to = to};
  }
  scenario::ChangeMembers aChangeOfMembers();

  std::uint64_t anyNumber() { return draws.below(cluster.servers); }
  // The server with this number, which may lie beyond the last: 0 follows it.
  scenario::Target server(std::uint64_t number) const {
    return scenario::serverAlone(
        ServerId(static_cast<std::uint32_t>(number % cluster.servers) + 1));
  }
  scenario::Target anyServer() { return server(anyNumber()); }
  // Requires a cluster of at least three.
  std::array<scenario::Target, 3> anyThree() {
    const std::uint64_t first = anyNumber();
    return {server(first), server(first + 1), server(first + 2)};
  }
};

// The faults of a world and the requests to its servers (faults.cpp), in both phases (generate.h).
// The last steps end all faults; a minority may stay down.
std::vector<scenario::Step> drawFaults(Draws draws, const Cluster& cluster);

// These steps with hints that servers are down, true and false ones (hints.cpp).
std::vector<scenario::Step> withHints(std::vector<scenario::Step> steps, Draws draws,
                                      const Cluster& cluster);

}  // namespace raft::hunt
