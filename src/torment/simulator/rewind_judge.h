// Checks that a backup as of an index or a time has the state that the servers had there.
#pragma once
#include <cstdint>
#include <map>

#include "node/storage/rewind.h"
#include "torment/simulator/process.h"

namespace raft::torment::simulator {

class RewindJudge {
 public:
  // `history` is the servers' setting.
  RewindJudge(Cluster& cluster, Duration history) : cluster_(cluster), history_(history) {}

  // Call it after each turn in which the server has its store.
  void observe(const SimulatedMember& member, Index applied, const redis::Store& store);
  // Rewinds a copy of its folder, whether it runs or not.
  void check(const SimulatedMember& member);

 private:
  struct State {
    std::uint64_t digest;
    redis::Millis time;
  };

  Index checkAt(const SimulatedMember& member, wal::Folder& copy, const node::RewindTarget& target,
                bool mustReach);
  bool mustHave(const SimulatedMember& member, Index index) const;

  Cluster& cluster_;
  Timeline& timeline_ = cluster_.timeline;
  const Duration history_;
  std::map<Index, State> states_ = {};
};

}  // namespace raft::torment::simulator
