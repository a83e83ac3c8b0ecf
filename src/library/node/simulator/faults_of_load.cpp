// Healthy members that seem dead: links with a low rate, large commands, long applies.
#include <format>

#include "node/simulator/faults.h"

namespace raft::node::simulator {

// The large commands do not match, so the state and its snapshots stay small.
void Faults::slowLinks() {
  const std::uint64_t rate = std::uint64_t{10'000} << timeline_.random.below(5);
  cluster_.network.bytesPerSecond = rate;
  timeline_.after(drawDuration(std::format("links carry {} bytes a second", rate)),
                  [this] { cluster_.network.bytesPerSecond = 0; });
  for (std::uint64_t left = timeline_.random.below(3); left > 0; --left) {
    SimulatedMember* member = awakeMember();
    if (member == nullptr || member->service != nullptr) continue;
    const Duration timeout = timeline_.upTo(4s);
    member->call({.kind = ClientRequest::Kind::CompareAndSet,
                  .expected = std::string(1 + timeline_.random.below(rate), '#')},
                 timeout);
  }
}

void Faults::stallCommit() {
  constexpr Duration onLink = maxCommitTime + 2s;
  constexpr std::uint64_t rate = 20'000;
  constexpr std::uint64_t bytes = rate * (onLink / 1s);
  SimulatedMember* leader = cluster_.leader();
  if (leader == nullptr || !leader->isAwake() ||
      leader->serviceSettings.budgets.waitingBytes < bytes || !swarm_.strikes("stalled commit"))
    return;
  timeline_.note("a command is too large for the links");
  timeline_.disturb(onLink);
  cluster_.network.bytesPerSecond = rate;
  leader->call({.kind = ClientRequest::Kind::CompareAndSet, .expected = std::string(bytes, '#')},
               onLink);
  timeline_.run(onLink);
  cluster_.network.bytesPerSecond = 0;
}

void Faults::lengthenTurns() {
  SimulatedMember& member = victim();
  timeline_.note(member.name() + " has long turns");
  member.hasLongTurns = true;
}

void Faults::applyLong() {
  const Duration longest = drawDuration("the next command keeps each member busy");
  for (SimulatedMember& member : cluster_.members)
    member.longApplies = {timeline_.random.between(longest / 3, longest)};
  timeline_.after(longest, [this] {
    for (SimulatedMember& member : cluster_.members) member.longApplies.clear();
  });
}

}  // namespace raft::node::simulator
