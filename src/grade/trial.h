// One run of a program. A test looks at the cluster and acts on it, and each action becomes a step
// of the run's scenario. So the scenario repeats the run without the test.
#pragma once
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "grade/cluster.h"
#include "grade/script.h"
#include "scenario/run/run.h"

namespace raft::grade {

struct Played {
  Script script;  // what was played, up to the finding
  Record record;
  std::vector<std::size_t> skipped = {};  // the places of its impossible steps
  bool tookEffect = false;
  std::optional<Trouble::Kind> trouble = {};
  std::string flaw = {};    // Judge::flaw()
  bool wasShutOut = false;  // a server in a newer term never joined the leader, which is excused

  // Whether each such run may cost seconds of waiting.
  bool hasHung() const {
    return trouble == Trouble::Kind::Broke || trouble == Trouble::Kind::Interrupted;
  }
};

class Trial {
 public:
  // Plays the script to its end, and then lets `test` go on. That returns whether its fault took
  // effect. A finding ends it by an exception.
  static Played play(Program& program, const Traits& traits, Script script,
                     const std::function<bool(Trial&)>& test = {});

  // All durations grow with the program's election timeout.
  Duration timeouts(std::int64_t count) const { return traits_.timeout * count; }
  Duration ms(std::int64_t count) const { return traits_.timeout * count / 300; }
  Time now() const { return now_; }
  Random& chance() { return chance_; }
  const Cluster& cluster() const { return cluster_; }
  const Record& record() const { return cluster_.record(); }
  const State& state(ServerId server) const { return cluster_.state(server); }
  ServerSet all() const { return ServerSet::firstServers(record().servers); }
  std::uint32_t majority() const { return record().servers / 2 + 1; }
  ServerSet running() const;
  bool tellsRoles() const;
  bool assumesOrder() const { return traits_.orderedLinks; }
  // The server that says that it leads, if none of these has a higher term.
  std::optional<ServerId> leaderOf(const ServerSet& servers) const;

  // Lets time pass until `holds` at the end of an instant, for `limit` at most.
  bool until(Duration limit, const std::function<bool()>& holds);
  void wait(Duration span);

  // Actions. An impossible one is left out.
  void offer(ServerId server, std::uint32_t commands = 1);
  void stop(const ServerSet& servers);
  void resume(const ServerSet& servers);
  void crash(const ServerSet& servers);
  void crashInStep(ServerId server, std::size_t lines);  // only so many of its lines count
  void restart(const ServerSet& servers);
  void partition(const std::vector<ServerSet>& groups);  // each other server is alone
  void cut(ServerId from, ServerId to);
  void heal();
  void changeLinks(const scenario::LinkPatch& patch);
  void mendLinks();
  bool giveCopies(const Copies& copies);  // returns whether there were any

  // Goes on until the demand is met, and offers commands for that. Returns the leader, as far as it
  // can tell. Without a connected majority on a good network, the run ends without a finding.
  ServerId demand(Demand demand);

 private:
  struct Over {};  // the exception

  Trial(Program& program, const Traits& traits, Script script);
  void act(scenario::Action::What what);
  void actOn(scenario::ServerAction::Verb verb, const ServerSet& servers);
  void performSteps();
  void deliverCopies(const Copies& copies);
  void endIfOver();

  // demands.cpp
  ServerSet connectedMajority() const;
  ServerId likelyLeader(const ServerSet& group) const;
  bool areShutOut(const ServerSet& group, const ServerSet& waiting, Time since) const;
  std::optional<Finding> awaitLeader(const ServerSet& group);
  std::optional<Finding> awaitStableLeader(const ServerSet& group);
  std::optional<Finding> awaitCommand(const ServerSet& group, bool everywhere);

  Traits traits_;
  Script script_;
  Random chance_;
  Cluster cluster_;
  scenario::Run run_;
  Time now_ = {};
  std::uint64_t commands_ = 0;  // the number in the latest that a test has offered
  std::uint64_t copies_ = 0;    // delivered so far
  bool wasShutOut_ = false;
};

}  // namespace raft::grade
