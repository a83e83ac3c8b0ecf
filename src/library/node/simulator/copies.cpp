#include "node/simulator/copies.h"

#include <algorithm>

namespace raft::node::simulator {

Copies::Copies(Swarm& swarm, Time end)
    : swarm_(swarm), cluster_(swarm.cluster), timeline_(cluster_.timeline) {
  timeline_.after(timeline_.upTo(1s), [this] { rollBackDuringBootstrap(); });
  timeline_.after(timeline_.upTo(end.sinceOrigin()), [this] { cloneWithOtherPassword(); });
  timeline_.after(timeline_.upTo(end.sinceOrigin()), [this] {
    SimulatedMember& member = timeline_.oneOf(cluster_.members);
    if (!member.isUp() || !member.folder.flippedFiles().empty()) return;
    original_ = &member;
    clusterOfCopy_ = member.status().cluster;
    oldCopy_ = &cluster_.copyOf(member);
  });
}

void Copies::cloneWithOtherPassword() {
  const SimulatedMember& original = timeline_.oneOf(cluster_.members);
  if (original.password.empty() || !original.isUp()) return;
  if (!original.folder.flippedFiles().empty() || !swarm_.strikes("clone for staging")) return;
  SimulatedMember& clone = cluster_.copyOf(original);
  clone.settings.address = cluster_.newAddress();
  clone.password = "staging";
  swarm_.causes.onCopy(clone);
  // No peer accepts it, so only the original can stop it: by its folder, or as a rival.
  const auto isInherited = [](Error::Code code) {
    return code == Error::Code::Removed || code == Error::Code::NeedsUpgrade;
  };
  clone.hasCauseToStop = [=](const Status& last) {
    return isInherited(last.problemCode) || last.problemCode == Error::Code::Duplicate ||
           last.problemCode == Error::Code::Stale;
  };
  clone.mayDiffer = original.mayDiffer;
  if (const Result<> started = clone.start(); !started) {
    if (!isInherited(started.error().code)) timeline_.fail(clone.name() + " does not start");
    return;
  }
  watch(clone, timeline_.now() + 4s);
}

void Copies::watch(SimulatedMember& clone, Time until) {
  for (const SimulatedMember& member : cluster_.members) {
    const std::vector<MemberStatus> listed = member.status().members;
    if (std::ranges::count(listed, clone.settings.address, &MemberStatus::address) == 0) continue;
    timeline_.fail(member.name() + " has accepted the clone " + clone.name());
  }
  if (timeline_.now() >= until) return clone.crash(Crash::Kill);
  timeline_.after(200ms, [this, &clone, until] { watch(clone, until); });
}

// Before its first term, a member has promised nothing, so it must get over that.
void Copies::rollBackDuringBootstrap() {
  SimulatedMember& member = timeline_.oneOf(cluster_.members);
  if (member.settings.bootstrap.size() < 2 || !member.isUp()) return;
  if (!member.folder.flippedFiles().empty()) return;
  timeline_.after(timeline_.upTo(1500ms), [this, &member, files = member.folder.files()] {
    if (!member.isUp() || member.status().term != Term{0} ||
        !swarm_.strikes("rollback in a bootstrap"))
      return;
    member.crash(Crash::PowerCut);
    for (const auto& [name, bytes] : member.folder.files()) member.folder.erase(name);
    for (const auto& [name, bytes] : files) member.folder.put(name, bytes);
    timeline_.note(member.name() + " is rolled back");
    swarm_.causes.onCopy(member);
  });
}

void Copies::check(const std::vector<SimulatedMember*>& members) {
  const auto isSound = [](const SimulatedMember* each) {
    return each->isUp() && !each->mayStop && !each->mayDiffer;
  };
  if (!timeline_.failure().empty() || members.size() < 2 || !std::ranges::all_of(members, isSound))
    return;
  if (timeline_.oneIn(2)) return checkClone(*timeline_.oneOf(members));
  if (std::ranges::count(members, original_) != 0)
    checkRollback(members.size() > 2 && timeline_.oneIn(2));
}

void Copies::checkClone(SimulatedMember& original) {
  const auto answers = [](const MemberStatus& each) { return each.report.has_value(); };
  if (!timeline_.runUntil([&] { return std::ranges::all_of(original.status().members, answers); },
                          5s) ||
      !swarm_.strikes("clone"))
    return;
  SimulatedMember& clone = cluster_.copyOf(original);
  clone.settings.address = cluster_.newAddress();
  expectStop(clone, Error::Code::Duplicate);
}

// The copy plays the member's machine.
void Copies::checkRollback(bool losesLeader) {
  SimulatedMember* leader = cluster_.leader();
  if (leader == nullptr) return;
  if (clusterOfCopy_ != 0 && clusterOfCopy_ != leader->status().cluster) return;  // an undone one
  if (!swarm_.strikes("stale copy")) return;
  original_->crash(timeline_.oneIn(2) ? Crash::Kill : Crash::PowerCut);
  if (losesLeader) leader->crash(Crash::Kill);
  oldCopy_->settings = original_->settings;
  // A copy from before its admission would find no cluster through an outdated list.
  oldCopy_->settings.bootstrap = oldCopy_->settings.cluster = oldCopy_->settings.join = {};
  oldCopy_->knownVersion = original_->knownVersion;
  expectStop(*oldCopy_, Error::Code::Stale);
  for (SimulatedMember* member : {original_, leader}) {
    if (!member->isUp() && !member->start()) timeline_.fail(member->name() + " does not return");
  }
}

void Copies::expectStop(SimulatedMember& copy, Error::Code code) {
  swarm_.causes.onCopy(copy);
  if (!copy.start()) return timeline_.fail(copy.name() + " does not start");
  timeline_.runUntil([&] { return !copy.isUp(); }, 15s);
  if (copy.status().problemCode != code)
    return timeline_.fail("the copy " + copy.name() + " goes unnoticed");
  if (copy.start()) timeline_.fail("the copy " + copy.name() + " starts again");
}

}  // namespace raft::node::simulator
