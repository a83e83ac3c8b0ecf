// Holds both sides to the leases that were granted on the wire, also where no election follows from
// a breach.
#pragma once
#include <cstdint>
#include <map>
#include <utility>

#include "node/simulator/cluster.h"

namespace raft::node::simulator {

class GrantJudge final : public Judge {
 public:
  explicit GrantJudge(Cluster& cluster) : cluster_(cluster) {}

  void beforeStart(SimulatedMember& member) override;
  void afterTurn(const SimulatedMember& member) override;
  void stepped(const SimulatedMember& member, const Effects& effects,
               const Server& server) override;
  void sent(const SimulatedMember& member, const Packet& packet) override;

 private:
  struct Voter {
    Time boundUntil = {};
    Term term = 0;
    Term termAtLastTurn = 0;
    Configuration configuration = {};
  };

  void granted(const SimulatedMember& member, const LeaseGrant& grant);
  void checkHolders();

  Cluster& cluster_;
  Timeline& timeline_ = cluster_.timeline;
  std::map<std::uint32_t, Voter> voters_ = {};
  std::map<std::pair<Term, std::uint64_t>, Time> askedAt_ = {};
};

}  // namespace raft::node::simulator
