// No standby votes without a promotion, or counts for the failure tolerance. Commits and leases are
// judged by the voters of the configuration (checks.h, grant_judge.h), so it counts for neither.
#pragma once
#include <set>

#include "node/simulator/cluster.h"
#include "raft/quorum.h"

namespace raft::node::simulator {

class StandbyJudge final : public Judge {
 public:
  explicit StandbyJudge(Cluster& cluster) : cluster_(cluster) {}

  void onPromotion(ServerId id) { promoted_.insert(id); }
  bool hasJoinedAsStandby(const SimulatedMember& member) const { return joined_.contains(&member); }

  void beforeStart(SimulatedMember& member) override {
    if (member.settings.standby) joined_.insert(&member);
  }

  void stepped(const SimulatedMember& member, const Effects&, const Server& server) override {
    for (const SimulatedMember* standby : joined_) {
      const ServerId id = standby->lastId();
      if (member.isChecked && server.configuration.isVoter(id) && !promoted_.contains(id))
        cluster_.timeline.fail(member.name() + " gives a standby a vote");
    }
  }

  void sent(const SimulatedMember& member, const Packet& packet) override {
    if (joined_.empty() || !std::holds_alternative<StatusReport>(packet)) return;
    const Status status = member.status();
    std::uint32_t voters = 0;
    std::uint32_t answering = 0;
    for (const MemberStatus& each : status.members) {
      voters += each.isVoter ? 1 : 0;
      answering += each.isVoter && each.answers ? 1 : 0;
    }
    if (status.failureTolerance != 0 && status.failureTolerance + majority(voters) > answering)
      cluster_.timeline.fail(member.name() + " tolerates more failures than its voters allow");
  }

 private:
  Cluster& cluster_;
  std::set<const SimulatedMember*> joined_ = {};
  ServerSet promoted_ = {};
};

}  // namespace raft::node::simulator
