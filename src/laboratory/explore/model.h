// The states of a cluster, and the successors of each.
//
// Millions of states consist of a few thousand different hosts and messages. So a state has only
// their numbers, and the core computes each step of a host once.
#pragma once
#include <array>
#include <cstdint>
#include <functional>
#include <optional>
#include <unordered_map>
#include <vector>

#include "explore/figure3.h"
#include "explore/host.h"
#include "explore/reductions.h"
#include "explore/tables.h"

namespace raft::explore {

// The simulator reports one in the same way.
inline constexpr Property failedAssertion = Property::Own;

struct State {
  struct Used {
    std::uint8_t commands = 0;
    std::uint8_t crashes = 0;
    std::uint8_t heartbeats = 0;
  };
  struct Cluster {
    std::array<Id, clusterSize> hosts = {};
    Id history = 0;
    Used used = {};  // how much of each bound is spent
  };
  Cluster cluster = {};
  // The messages in flight, sorted. None has to arrive, so a loss needs no state of its own.
  std::vector<Id> network = {};
};

// A step of a run.
struct Move {
  ServerId server;
  Choice choice;
  std::vector<Envelope> sent;
};

class Model {
 public:
  // A step of one host.
  struct Transition {
    Id before;
    Action action;
    Id argument;  // the number of the command or the message
    Id after = 0;
    std::vector<Id> sent = {};
    std::vector<Apply> applied = {};
    bool changesLog = false;
    bool concernsHistory = false;
    std::optional<Property> violated = {};  // whatever the state of the others
  };
  struct Successor {
    State state = {};
    const Transition* by = nullptr;
    std::optional<Property> violated = {};
  };
  using Visit = std::function<void(const Successor&)>;

  Model(const Bounds& bounds, properties::Judges judges, Reductions reductions);
  Model(const Model&) = delete;

  State initial();
  // Visits them in the same order each time. Leaves out choices that change and send nothing.
  void eachSuccessor(const State& state, const Visit& visit);
  std::uint64_t fingerprint(const State& state) const;
  // Returns the reductions that have hidden nothing so far.
  Reductions audit();

  const Server& server(Id host) const { return hosts_[host].server; }
  Move moveOf(const Transition& transition) const;
  std::uint64_t bytes() const;  // an estimate of its memory

 private:
  using Hashes = std::array<std::uint64_t, renamings.size()>;  // under each renaming
  // What each successor needs, close together.
  struct HostSummary {
    Hashes hashes;
    Stage stage;
  };
  struct MessageSummary {
    Hashes hashes;
    Expiry expiry;
    std::uint32_t from, to;  // places in State::Cluster::hosts
  };
  struct HistoryStep {
    Id after = 0;
    std::optional<Property> violated = {};
  };
  struct CachedTransition {
    Transition transition;
    std::unordered_map<Id, HistoryStep> byHistory = {};
  };

  Id intern(const Host& host);
  Id intern(const Envelope& message);
  Choice choiceOf(const Transition& transition) const;
  Transition compute(Id host, Action action, Id argument);
  void take(const State& state, std::uint32_t place, Action action, Id argument,
            const Visit& visit);
  std::optional<Property> checkFigure3(CachedTransition& cached, State::Cluster& next);
  void updateNetwork(const Transition& transition, State& next) const;
  void loseExcess(std::size_t first, const Visit& visit);
  void auditPair(Id host, Id message);

  const Bounds bounds_;
  const properties::Judges judges_;
  const Reductions reductions_;
  Reductions sound_;
  Interned<Host> hosts_ = {};
  Interned<Envelope> messages_ = {};
  Interned<History> histories_ = {};
  std::vector<HostSummary> hostSummaries_ = {};
  std::vector<MessageSummary> messageSummaries_ = {};
  std::unordered_map<std::uint64_t, CachedTransition> transitions_ = {};
  std::uint64_t historySteps_ = 0;
  Id auditedHosts_ = 0;
  Id auditedMessages_ = 0;
  Successor next_ = {};
};

}  // namespace raft::explore
