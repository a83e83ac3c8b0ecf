// One run of a program. A test observes the cluster and injects faults. Each action is recorded as
// a step of a scenario, so that the scenario reproduces the run without the test.
#pragma once
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "autograder/cluster.h"
#include "autograder/script.h"
#include "scenario/run/run.h"

namespace raft::autograder {

struct TrialResult {
  Script script;  // what was played, up to the finding
  Record record;
  std::vector<std::size_t> skipped = {};  // the indexes of the steps that were impossible
  bool tookEffect = false;                // the test produced the situation that it aims at
  std::optional<ProcessError::Kind> processError = {};
  std::string formatError = {};  // Judge::formatError()
  bool wasShutOut = false;  // a server with a newer term never joined the leader, which is legal

  // Whether repeating the run may cost seconds of waiting.
  bool hasHung() const {
    return processError == ProcessError::Kind::ProtocolViolation ||
           processError == ProcessError::Kind::Interrupted;
  }
};

class Trial {
 public:
  // Plays the script to its end, and then calls `test`, which returns whether it produced the
  // situation that it aims at. A finding ends `test` by an exception.
  static TrialResult play(Program& program, const Traits& traits, Script script,
                          const std::function<bool(Trial&)>& test = {});

  // Durations scale with the program's election timeout. ms() is exact for one of 300 ms.
  Duration timeouts(std::int64_t count) const { return traits_.timeout * count; }
  Duration ms(std::int64_t count) const { return traits_.timeout * count / 300; }
  Duration latency() const { return script_.scenario.world.link.latencyMax; }  // on a good link
  Time now() const { return now_; }
  Random& random() { return random_; }
  const Cluster& cluster() const { return cluster_; }
  const Record& record() const { return cluster_.record(); }
  const ReportedState& state(ServerId server) const { return cluster_.state(server); }
  ServerSet all() const { return ServerSet::firstServers(record().servers); }
  std::uint32_t majority() const { return record().servers / 2 + 1; }
  ServerSet running() const;
  bool reportsRoles() const;
  bool assumesOrder() const { return traits_.orderedLinks; }
  // The one of `servers` that reports to be leader, unless another of them has a higher term.
  std::optional<ServerId> leaderOf(const ServerSet& servers) const;

  // Advances time until `holds` is true after all events of an instant, for `limit` at most.
  // Returns whether it became true.
  bool runUntil(Duration limit, const std::function<bool()>& holds);
  void wait(Duration span);

  // A command that has not been offered yet. Without `key`, the trial chooses one.
  std::string newCommand(std::string_view key = {});

  // Actions. One that is impossible, such as a crash of a server that is down, is skipped.
  void propose(ServerId server, std::uint32_t commands = 1);
  void offer(ServerId server, std::vector<std::string> commands);
  void read(ServerId server, std::string_view key);
  void retry(ServerId server, const std::string& command);
  void stop(const ServerSet& servers);
  void resume(const ServerSet& servers);
  void crash(const ServerSet& servers);
  void crashInStep(ServerId server, std::size_t lines);  // only the first `lines` take effect
  void restart(const ServerSet& servers);
  void partition(const std::vector<ServerSet>& groups);  // each other server is alone
  void cut(ServerId from, ServerId to) { cutAll({from}, {to}); }
  void cutAll(const ServerSet& from, const ServerSet& to);
  void heal();
  void changeLinks(const scenario::LinkPatch& patch);
  void restoreLinks();
  bool redeliver(const Copies& copies);  // returns whether there were any

  // Checks liveness: runs until the demand is met, proposing commands if it needs them. Returns the
  // likely leader. Without a connected majority on a good network, the run ends without a finding.
  ServerId demand(Demand demand);

 private:
  struct RunEnded {};  // thrown to leave a test

  Trial(Program& program, const Traits& traits, Script script);
  void act(scenario::Action::What what);
  void actOn(scenario::ServerAction::Verb verb, const ServerSet& servers);
  void performSteps();
  void performRedelivery(const Copies& copies);
  void throwIfOver();

  // demands.cpp
  std::optional<Finding> await(Demand demand, const ServerSet& group);
  std::optional<Finding> awaitLastCommand(const ServerSet& group);
  std::optional<Finding> awaitFewMessages(const ServerSet& group);
  std::optional<Finding> awaitSmallStore(const ServerSet& group);
  std::optional<Finding> awaitAnswers(const ServerSet& group);
  std::optional<Finding> awaitClerks(const ServerSet& group);
  bool awaitReply(const ServerSet& group, const std::function<bool(ServerId)>& ask);

  // liveness.cpp
  ServerSet connectedMajority() const;
  ServerId likelyLeader(const ServerSet& group) const;
  bool areShutOut(const ServerSet& group, const ServerSet& waiting, Time since) const;
  std::optional<Finding> awaitLeader(const ServerSet& group);
  std::optional<Finding> awaitStableLeader(const ServerSet& group);
  std::optional<Finding> awaitCommand(const ServerSet& group, bool everywhere);

  Traits traits_;
  Script script_;
  Random random_;
  Cluster cluster_;
  scenario::Run run_;
  Time now_ = {};
  std::uint64_t commands_ = 0;  // numbers the commands that the test proposes
  std::uint64_t copies_ = 0;    // messages redelivered so far
  bool wasShutOut_ = false;
};

}  // namespace raft::autograder
