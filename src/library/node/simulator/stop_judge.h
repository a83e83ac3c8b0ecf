// A leader that stops cleanly beside a healthy voter hands over, whatever else has failed. What a
// stop may cost the clients is judged where the voters have no faults (calm_judge.h).
#pragma once
#include <algorithm>
#include <set>

#include "node/simulator/member.h"

namespace raft::node::simulator {

class StopJudge final : public Judge {
 public:
  explicit StopJudge(Timeline& timeline) : timeline_(timeline) {}

  void beforeStart(SimulatedMember& member) override { keepsLead_.erase(&member); }

  void stepped(const SimulatedMember& member, const Effects&, const Server& server) override {
    const Leader* leader = server.as<Leader>();
    if (leader != nullptr && !leader->beyond.transfer) {
      keepsLead_.insert(&member);
    } else {
      keepsLead_.erase(&member);
    }
  }

  void reported(const SimulatedMember& member, const Event& event) override {
    const auto* stop = std::get_if<event::Stopped>(&event);
    if (stop == nullptr || stop->code != Error::Code::Stopped || !keepsLead_.contains(&member))
      return;
    const auto couldLead = [&](const MemberStatus& it) {
      return it.id != member.lastId() && it.isVoter && it.health == MemberHealth::Healthy;
    };
    if (std::ranges::any_of(member.status().members, couldLead))
      timeline_.fail(member.name() + " stops beside a healthy voter, and does not hand over");
  }

 private:
  Timeline& timeline_;
  std::set<const SimulatedMember*> keepsLead_ = {};  // these lead, and have no transfer under way
};

}  // namespace raft::node::simulator
