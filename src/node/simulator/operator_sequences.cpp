// Sequences that lead to the edge of an exemption, and that single steps seldom form.
#include <algorithm>
#include <ranges>

#include "node/simulator/operator.h"

namespace raft::node::simulator {

// Both histories begin with an election, so they mostly use the same term.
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

// All members but one are lost, and boot again after its recovery.
void Operator::loseSite() {
  const std::vector<Volume*> all = volumesOf(Side::Production);
  for (Volume* volume : all) stop(*volume);
  Volume& survivor = *timeline_.oneOf(all);
  recover(survivor);
  start(survivor);
  wait(timeline_.upTo(2s));
  for (Volume* volume : all) start(*volume);
  wait(2s);
}

// The operator rehearses a recovery on a copy, while production serves.
void Operator::recoverCopy(bool stopsOriginal) {
  const std::vector<Volume*> all = volumesOf(Side::Production);
  const auto isUp = [](const Volume* it) { return it->member.isUp(); };
  if (all.size() < 3 || !std::ranges::all_of(all, isUp) || !isFree(pool_.back())) return;
  if (volumes_.size() == maxVolumes || oddStarts_ != 0) return;
  wait(4s);  // until a bootstrap is over
  if (stopsOriginal) stop(*all[0]);
  wait(2s);
  Volume& rehearsal = newVolume(Side::Production, pool_.back());
  overwrite(rehearsal, takeCopy(*all[0]));
  if (!tryToRecover(rehearsal, true)) return;
  rehearsal.member.password = all[0]->member.password;
  launch(rehearsal);
  wait(5s);
  if (!std::all_of(all.begin() + 1, all.end(), isUp)) timeline_.fail("a drill stops production");
  wipe(rehearsal);
}

}  // namespace raft::node::simulator
