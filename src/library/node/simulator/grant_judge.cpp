#include "node/simulator/grant_judge.h"

#include <algorithm>
#include <format>

#include "raft/quorum.h"

namespace raft::node::simulator {

void GrantJudge::beforeStart(SimulatedMember& member) {
  Voter& voter = voters_[member.number()];
  // An unchecked member may have got another directory.
  voter = {.boundUntil = member.isChecked ? voter.boundUntil : Time()};
}

void GrantJudge::afterTurn(const SimulatedMember& member) {
  Voter& voter = voters_[member.number()];
  voter.termAtLastTurn = voter.term;
}

void GrantJudge::sent(const SimulatedMember& member, const Packet& packet) {
  if (const auto* request = std::get_if<LeaseRequest>(&packet))
    askedAt_.try_emplace({request->term, request->sentAt}, timeline_.now());
  if (const auto* grant = std::get_if<LeaseGrant>(&packet)) granted(member, *grant);
}

void GrantJudge::granted(const SimulatedMember& member, const LeaseGrant& grant) {
  Voter& voter = voters_[member.number()];
  if (grant.request.term < voter.termAtLastTurn)
    timeline_.fail(member.name() + " grants a lease for a term that it has left");
  const Time asked = askedAt_.at({grant.request.term, grant.request.sentAt});
  voter.boundUntil = std::max(voter.boundUntil, asked + Duration(grant.microseconds));
  timeline_.at(voter.boundUntil, [this] { checkHolders(); });
}

// Each election but that of a transfer begins with pre-votes.
void GrantJudge::stepped(const SimulatedMember& member, const Effects& effects,
                         const Server& server) {
  Voter& voter = voters_[member.number()];
  voter.configuration = server.configuration;
  voter.term = server.currentTerm;
  if (!server.is<Follower>()) voter.boundUntil = {};  // its leader has told it to stand
  if (timeline_.now() >= voter.boundUntil) return;
  for (const Send& each : effects.send) {
    const Message& message = each.envelope.message;
    const auto* answer = std::get_if<PreVote::Response>(&message);
    if (answer ? answer->voteGranted : std::holds_alternative<PreVote::Request>(message))
      timeline_.fail(std::format("member {} joins an election despite its promise", server.id));
  }
}

void GrantJudge::checkHolders() {
  for (const SimulatedMember& member : cluster_.members) {
    const Node* node = member.runningNode();
    if (node == nullptr || !member.isChecked || !node->holdsLease()) continue;
    ServerSet bound{member.lastId()};
    for (const SimulatedMember& other : cluster_.members) {
      if (timeline_.now() < voters_[other.number()].boundUntil) bound.insert(other.lastId());
    }
    if (!isMajority(bound, voters_[member.number()].configuration))
      timeline_.fail(member.name() + " holds a lease without the promises of a majority");
  }
}

}  // namespace raft::node::simulator
