// Reads locally at each member, and checks that it sees a committed prefix within the bounds.
#pragma once
#include <map>

#include "node/simulator/cluster.h"

namespace raft::node::simulator {

class LocalReadJudge final : public Judge {
 public:
  explicit LocalReadJudge(Cluster& cluster) : cluster_(cluster) {
    if (const SimulatedMember* leader = cluster.leader())
      commits_[timeline_.now()] = leader->status().commitIndex;
  }

  void beforeStart(SimulatedMember& member) override;
  void stepped(const SimulatedMember& member, const Effects& effects,
               const Server& server) override;

 private:
  void keepReading(SimulatedMember& member, int left);
  void read(SimulatedMember& member, int left);
  void checkState(const SimulatedMember& member, Index least);
  Index committedAt(Time time) const;

  Cluster& cluster_;
  Timeline& timeline_ = cluster_.timeline;
  std::map<const SimulatedMember*, bool> isLeader_ = {};  // after its last step
  std::map<Time, Index> commits_ = {};                    // when the highest commit index has risen
};

}  // namespace raft::node::simulator
