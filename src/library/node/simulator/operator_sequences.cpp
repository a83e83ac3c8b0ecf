// Sequences that lead to the edge of an exemption, and that single steps seldom form.
#include <algorithm>
#include <format>
#include <ranges>

#include "node/offline/rescue.h"
#include "node/simulator/operator.h"
#include "node/state/snapshot_stream.h"

namespace raft::node::simulator {

// Both histories begin with an election, so their terms mostly have the same number.
void Operator::restoreAllButOne() {
  const std::vector<Volume*> all = volumesOf(Side::Production);
  const auto runAllBut = [&](const Volume* absent) {
    for (Volume* volume : all) {
      if (volume != absent) start(*volume);
    }
    wait(1s + timeline_.upTo(1s));
  };
  for (Volume* volume : all) stop(*volume);
  for (Volume* volume : all) copy(*volume);
  runAllBut(nullptr);
  for (Volume* volume : all) stop(*volume);
  const Volume* latecomer = timeline_.oneOf(all);
  for (Volume* volume : all) {
    if (volume != latecomer) putBack(*volume);
  }
  runAllBut(latecomer);
  runAllBut(nullptr);
}

// The member that is not restored remembers one that the others never had.
void Operator::undoAddition() {
  const std::vector<Volume*> all = volumesOf(Side::Production);
  if (all.size() < 3 || !isFree(pool_.back()) || volumes_.size() == maxVolumes) return;
  for (Volume* volume : all) takeCopy(*volume);
  Volume& added = newVolume(Side::Production, pool_.back());
  start(added);
  wait(2s);
  stop(added);
  for (Volume* volume : all) stop(*volume);
  for (Volume* volume : all | std::views::drop(1)) {
    putBack(*volume);
    start(*volume);
  }
  wait(2s);
  start(*all[0]);
  wait(2s);
}

// A bare majority commits. One of it is reverted, and the other returns at once, or much later.
void Operator::revertOneVolume() {
  const std::vector<Volume*> all = volumesOf(Side::Production);
  if (all.size() != 3) return;
  const auto append = [this](const Volume& at, int count) {
    for (; count > 0 && at.member.isUp(); --count) {
      judge_.call(at, ClientRequest::Kind::Append, [](bool) {});
      wait(20ms);
    }
  };
  stop(*all[2]);
  wait(1s);
  const Copy& earlier = takeCopy(*all[1]);
  append(*all[1], 1);
  wait(1200ms);
  all[0]->member.crash(Crash::Kill);
  overwrite(*all[1], earlier);
  start(*all[2]);
  start(*all[1]);
  wait(timeline_.upTo(2s));
  if (timeline_.oneIn(2)) append(*all[1], 50);
  start(*all[0]);
  wait(1s);
}

// A new cluster grows from one member. A copy from before that needs no vote, and may reuse a term.
void Operator::revertOnlyVoter(const std::vector<Volume*>& volumes) {
  Volume& founder = *volumes.front();
  const auto startOthers = [&] {
    for (Volume* volume : volumes | std::views::drop(1)) start(*volume);
  };
  const auto lead = [&] {
    start(founder);
    timeline_.runUntil([&] { return founder.member.status().role == RoleName::Leader; }, 5s);
  };
  for (Volume* volume : volumes) wipe(*volume);
  for (Configuration& each : configurations_) each.list = {founder.member.settings.address};
  lead();
  wait(300ms);
  const std::size_t early = copies_.size();
  takeCopy(founder);
  if (timeline_.oneIn(2)) stop(founder);
  lead();
  startOthers();
  if (probe(volumes).size() != volumes.size()) return;
  wait(timeline_.upTo(500ms));
  for (Volume* volume : volumes) stop(*volume);
  takeCopy(founder);
  overwrite(founder, copies_[early]);
  lead();
  // Until its first commit, it cannot tell that it lacks members.
  if (founder.member.isUp() && timeline_.oneIn(2)) founder.member.stall(Worker::Log, 200ms);
  wait(timeline_.upTo(100ms));
  startOthers();
  timeline_.runUntil([&] { return !founder.member.isUp(); }, 5s);
  if (founder.member.isUp() && !isOver())
    timeline_.fail("a copy of the only voter goes on beside members that have joined later");
  overwrite(founder, copies_.back());
  start(founder);
  wait(1s);
}

// The clones list each other, and still know the addresses of the originals.
void Operator::cloneMajority() {
  const std::vector<Volume*> originals = volumesOf(Side::Production);
  std::vector<std::string> list = pool_;
  std::erase_if(list, [this](const std::string& address) { return !isFree(address); });
  const std::size_t count = (originals.size() / 2) + 1;
  if (count < 2 || list.size() < count || volumes_.size() + count > maxVolumes) return;
  list.resize(count);
  wait(1s);
  for (std::size_t i = 0; i < count; ++i) {
    Volume& clone = newVolume(Side::Production, list[i]);
    overwrite(clone, takeCopy(*originals[i]));
    clone.member.settings.bootstrap = list;
    clone.member.password = originals[i]->member.password;
    launch(clone);
  }
  wait(3s);
}

// Replaces a stopped member by a backup of its state, which retires its cluster.
void Operator::restore(Volume& volume) {
  SimulatedMember& member = volume.member;
  std::unique_ptr<machine::Machine> machine = member.newMachine();
  const wal::Result<Survivor> old = readSurvivor(member.folder, *machine);
  if (!old) return;
  machine->commit({1, 1, 1});
  wal::MemoryFolder backups;
  saveSnapshot(backups, 1, 512, [&](SnapshotSink& sink) { machine->save(sink); }).value();
  const auto backup = wal::openSnapshot(backups, 1).value();
  Restore order{*backup, "backup", member.settings.address, timeline_.random.next(),
                machine->version};
  order.retires = old->roster.cluster;
  wipe(volume);
  const auto cluster = restoreAlone(
      member.folder, [&]() -> auto& { return *(machine = member.newMachine()); }, order);
  if (!cluster)
    return timeline_.fail(member.name() + " is not restored: " + cluster.error().message);
  judge_.retirements().ordered(old->roster, volume.lineage.side, *cluster);
  timeline_.note(member.name() + " is restored, as the successor");
  volume.lineage.entries = {StoredEntry{}};
  volume.lineage.hasGivenId = true;
  volume.lineage.directory = ++directories_;
}

// All members but one are lost, and boot again after its recovery or restore.
void Operator::replaceSite(void (Operator::*rescue)(Volume&)) {
  const std::vector<Volume*> all = volumesOf(Side::Production);
  for (Volume* volume : all) stop(*volume);
  Volume& survivor = *timeline_.oneOf(all);
  (this->*rescue)(survivor);
  const bool rotates = !survivor.member.password.empty() &&
                       configurations_[0].password != configurations_[1].password &&
                       timeline_.oneIn(2);
  if (rotates) {  // the lost members have missed the end of a rotation
    const std::string next = std::format("new{}", ++passwords_);
    for (Volume* volume : all) volume->member.secondPassword = next;
    survivor.member.password = configurationOf(survivor).password = next;
  }
  start(survivor);
  if (!rotates && isFree(pool_.back()) && volumes_.size() < maxVolumes && timeline_.oneIn(2)) {
    // The successor grows, and is down when the old members boot.
    Volume& heir = newVolume(Side::Production, pool_.back());
    start(heir);
    wait(3s);
    stop(survivor);
    for (Volume* volume : all) {
      if (volume != &survivor) start(*volume);
    }
  }
  wait(timeline_.upTo(4s));
  for (Volume* volume : all) rotates ? launch(*volume) : start(*volume);
  wait(2s);
  if (timeline_.oneIn(2)) {  // by then, the two clusters have met
    wait(7s);
    for (Volume* volume : all) {
      if (volume->member.isUp()) judge_.call(*volume, ClientRequest::Kind::Append, [](bool) {});
    }
    wait(100ms);
  }
  for (Volume* volume : all) volume->member.secondPassword.clear();
}

// The operator rehearses a recovery on a copy, while production serves.
void Operator::recoverCopy(bool stopsOriginal) {
  const std::vector<Volume*> all = volumesOf(Side::Production);
  const auto isUp = [](const Volume* it) { return it->member.isUp(); };
  if (all.size() < 3 || !std::ranges::all_of(all, isUp) || !isFree(pool_.back())) return;
  if (volumes_.size() == maxVolumes || oddStarts_ != 0) return;
  wait(4s);  // until a bootstrap is over
  const auto followsFirst = [first = all[0]->member.status()](const Volume* it) {
    const Status own = it->member.status();
    // Two members and their copies are four volumes, but have no quorum without the original.
    return own.leader && own.cluster == first.cluster && own.members.size() >= 3;
  };
  if (!std::ranges::all_of(all, followsFirst)) return;
  const Copy& copy = takeCopy(*all[0]);
  if (stopsOriginal) stop(*all[0]);
  const bool restores = stopsOriginal && timeline_.oneIn(3);  // in place, where production dials
  if (stopsOriginal && !restores && timeline_.oneIn(2)) {
    wipe(*all[0]);
    start(*all[0]);
  }
  wait(timeline_.upTo(3s));
  Volume& rehearsal =
      newVolume(Side::Production, restores ? all[0]->member.settings.address : pool_.back());
  overwrite(rehearsal, copy);
  if (restores) restore(rehearsal);
  if (!restores && !tryToRecover(rehearsal, true)) return;
  rehearsal.member.password = all[0]->member.password;
  // Then it takes production for lost, and only its running original shows that it is a copy.
  const bool isLate = !stopsOriginal && timeline_.oneIn(2);
  if (isLate) cluster_.isolate(rehearsal.member, 6s);
  timeline_.oneIn(2) ? launch(rehearsal) : start(rehearsal);
  if (isLate) wait(8s);
  wait(restores ? 12s : 5s);  // until it has looked for production
  if (timeline_.oneIn(2)) {   // the copy must remember what it has found
    for (Volume* volume : volumesOf(Side::Production)) stop(*volume);
    launch(rehearsal);
    wait(timeline_.upTo(4s));
    for (Volume* volume : all | std::views::drop(1)) start(*volume);
    wait(4s);
  }
  if (!isOver() && !std::all_of(all.begin() + 1, all.end(), isUp))
    timeline_.fail("a drill stops production");
  wipe(rehearsal);
}

}  // namespace raft::node::simulator
