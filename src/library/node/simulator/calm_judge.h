// Judges voters that no fault strikes. A standby or learner, however slow, full or dead, changes
// nothing for them and their clients, and the clean restart of one costs no election timeout.
// - Each call succeeds within a time that follows from the voters' own disks and links.
// - The lead changes only by a handover, for a stop, a priority or an operator.
// - No voter raises an alarm or restricts writes, and its log and backlog keep their bounds.
#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "node/simulator/cluster.h"

namespace raft::node::simulator {

class CalmJudge final : public Judge {
 public:
  // No snapshot is larger than `stateBytes`.
  CalmJudge(Cluster& cluster, std::uint64_t stateBytes)
      : cluster_(cluster), stateBytes_(stateBytes) {}

  // Requires that they serve under one leader.
  void watch(const std::vector<SimulatedMember*>& voters);
  // `then` runs after the answer. Until a call has succeeded, a restarted voter is not judged.
  void call(SimulatedMember& voter, const ClientRequest& request, std::function<void()> then);
  bool serves(const SimulatedMember& voter) const { return voters_.at(&voter).serves; }
  // The operator asks for a transfer.
  void onTransfer() { ++dueHandovers_; }
  // Whether a learner has got its vote, so that its faults count.
  bool isOver() const { return isOver_; }

  void beforeStart(SimulatedMember& member) override { voters_[&member] = {.serves = false}; }
  void stepped(const SimulatedMember& member, const Effects& effects,
               const Server& server) override;
  void reported(const SimulatedMember& member, const Event& event) override;

 private:
  struct Voter {
    bool serves = true;
    Index base = 0;                  // of its log
    std::uint64_t appliedBytes = 0;  // since that has changed
    std::optional<Time> longSince = {};
  };

  void checkElection(const SimulatedMember& member, const Effects& effects, const Server& server);
  void checkLog(const SimulatedMember& member, const Effects& effects, const Server& server);
  void fail(const SimulatedMember& voter, const std::string& what);

  Cluster& cluster_;
  Timeline& timeline_ = cluster_.timeline;
  std::uint64_t stateBytes_;
  std::map<const SimulatedMember*, Voter> voters_ = {};
  Duration patience_ = {};
  Term term_ = 0;
  Term stoppedTerm_ = 0;  // the last whose leader was told to stop
  std::uint64_t dueHandovers_ = 0;
  Time handedOverAt_ = {};
  bool isOver_ = false;
};

}  // namespace raft::node::simulator
