// Checks that a backup as of an index or a time has the state that the servers had there.
#pragma once
#include <cstdint>
#include <map>

#include "node/storage/rewind.h"
#include "torment/simulator/process.h"

namespace raft::torment::simulator {

class RewindJudge final : public node::simulator::Judge {
 public:
  // `history` is the servers' setting.
  RewindJudge(Cluster& cluster, Duration history) : cluster_(cluster), history_(history) {}

  // Call it after each turn in which the server has its store.
  void observe(const SimulatedMember& member, Index applied, const redis::Store& store);
  // Rewinds a copy of its folder, whether it runs or not.
  void check(const SimulatedMember& member);
  // After the faults: lets a second pass, in which the folder must learn of all commits so far.
  void checkIdle(const SimulatedMember& member);
  void beforeStart(SimulatedMember& member) override { beforeTurn(member); }
  void beforeTurn(const SimulatedMember& member) override;
  void stepped(const SimulatedMember& member, const Effects& effects,
               const Server& server) override;

 private:
  struct State {
    std::uint64_t digest;
    redis::Millis time;
  };

  // The highest of all of a member's steps, which the judges of Raft have checked.
  struct Commits {
    Index known = 0;
    Index stored = 0;  // known, and durable at that member
  };

  Index checkAt(const SimulatedMember& member, const node::RewindTarget& target, bool mustReach);
  bool mustHave(const SimulatedMember& member, Index index) const;

  Cluster& cluster_;
  Timeline& timeline_ = cluster_.timeline;
  const Duration history_;
  std::map<Index, State> states_ = {};
  std::map<std::uint32_t, Commits> commits_ = {};
  std::map<std::uint32_t, Index> lastOnFullDisk_ = {};  // history up to there may have given way
};

}  // namespace raft::torment::simulator
