// Cloned and rolled-back volumes in a seeded run.
//
// While faults last, a copy cannot always be told from its member. So it then runs only with
// another password, and the other cases follow when the cluster has recovered.
#pragma once
#include <vector>

#include "node/simulator/swarm.h"

namespace raft::node::simulator {

class Copies {
 public:
  // Takes copies at random times before `end`.
  Copies(Swarm& swarm, Time end);
  Copies(const Copies&) = delete;

  // Requires healthy members, which nobody else restarts. All are up again afterwards.
  void check(const std::vector<SimulatedMember*>& members);

 private:
  void cloneWithOtherPassword();
  void watch(SimulatedMember& clone, Time until);
  void rollBackDuringBootstrap();
  void checkClone(SimulatedMember& original);
  void checkRollback(bool losesLeader);
  void expectStop(SimulatedMember& copy, Error::Code code);

  Swarm& swarm_;
  Cluster& cluster_;
  Timeline& timeline_;
  SimulatedMember* original_ = nullptr;
  SimulatedMember* oldCopy_ = nullptr;
  std::uint64_t clusterOfCopy_ = 0;
};

}  // namespace raft::node::simulator
