// The programs that members run: upgrades, returns to older ones, and a state that goes wrong.
#include <algorithm>

#include "node/simulator/faults.h"

namespace raft::node::simulator {

namespace {

// The member stops at its next save, unless the value is overwritten first, at `end`.
void flipBitInMemory(Timeline& timeline, SimulatedMember& member, Time end) {
  if (!member.isAwake() || timeline.now() >= end) return;
  timeline.note("a bit flips in the memory of " + member.name());
  member.mayRot = member.contents.isRotten = true;
  timeline.at(end, [&member] { member.contents.isRotten = false; });
}

}  // namespace

void Faults::drawProgram(SimulatedMember& member) {
  member.mayDiffer = hasCorrupted_;
  if (!swarm_.has("versions")) return;
  member.knownVersion = 1 + timeline_.random.below(newestVersion_.value);
  if (timeline_.oneIn(10)) member.settings.maxVersion = 1;
}

// The time goes back only after a majority's clocks were ahead, which jumpClock() seldom achieves.
void Faults::crashAfterSetTime() {
  const TimeChecks& time = cluster_.checks.time;
  const bool isLate = timeline_.now() + 1s >= end_;
  const bool isAhead = time.lastStamp() > time.trueTime() + 30min;
  for (SimulatedMember& member : cluster_.members) member.wallOffset = isLate || isAhead ? 0h : 1h;
  if (isLate) return;
  if (!isAhead) return timeline_.after(100ms, [this] { crashAfterSetTime(); });
  swarm_.count("crash after setTime");
  timeline_.after(400ms, [this] {
    if (SimulatedMember* asked = awakeMember()) asked->setTime(2s);
  });
  timeline_.after(450ms + timeline_.upTo(500ms), [this] { crashSeveral(); });
}

void Faults::upgrade(SimulatedMember& member) {
  member.knownVersion = std::min(member.knownVersion + 1, newestVersion_);
}

// The operator starts it again.
void Faults::restart(SimulatedMember& member) {
  member.isAwake() && timeline_.oneIn(2) ? member.stop() : member.crash(anyCrash());
}

void Faults::upgradeOne() {
  SimulatedMember& member = victim();
  if (member.knownVersion == newestVersion_) return;
  upgrade(member);
  restart(member);
}

void Faults::upgradeAll() {
  for (SimulatedMember& member : cluster_.members) {
    if (member.knownVersion == newestVersion_) continue;
    timeline_.after(timeline_.upTo(1s), [this, &member] {
      if (isOver() || !swarm_.strikes("upgrade of all")) return;
      upgrade(member);
      restart(member);
    });
  }
}

void Faults::rollBackOne() {
  SimulatedMember& member = timeline_.oneOf(cluster_.members);
  if (isOver() || member.knownVersion == MachineVersion{1}) return;
  timeline_.note(member.name() + " returns to an older program");
  member.knownVersion = member.knownVersion - 1;
  member.crash(anyCrash());
}

// The corruption lasts until the member loads a clean snapshot. The same run removes no member:
// the cluster that is left might need the wrong member to lead.
void Faults::corruptOne() {
  if (cluster_.members.front().contents.style.isExact) return;
  if (hasDigest_ && timeline_.oneIn(2)) flipBitInMemory(timeline_, victim(), end_);
  SimulatedMember& member = victim();
  const bool isRemoving = std::ranges::any_of(cluster_.members, &SimulatedMember::mayStop);
  if (!hasDigest_ || hasCorrupted_ || isRemoving || !member.isAwake()) return;
  timeline_.note("the state of " + member.name() + " is corrupted");
  hasCorrupted_ = true;
  for (SimulatedMember& each : cluster_.members) each.mayDiffer = true;
  member.contents.flaw = 1;
}

}  // namespace raft::node::simulator
