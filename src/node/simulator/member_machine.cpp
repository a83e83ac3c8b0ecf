// The state machine of a simulated member, and what a crash does to its store.
#include "node/simulator/member.h"
#include "node/storage/rescue.h"

namespace raft::node::simulator {

template <class M>
std::unique_ptr<machine::Machine> SimulatedMember::newMachineOf() {
  const Store::ApplyObserver observer = [this, known = knownVersion](const Applied& applied) {
    if (applied.context.version > known) timeline_.fail(name() + " applies an unknown version");
    if (isChecked) checks_.applied(applied);
    timeline_.skip(applyTime);
    linger();
    if (longApplies.empty()) return;
    beBusy(longApplies.front());
    longApplies.pop_front();
  };
  if (keepsState && !store.tellsOfData) {
    return std::make_unique<machine::MachineOf<WithoutHasData<M>>>(
        [this, observer, known = knownVersion] {
          return WithoutHasData<M>(known, contents, observer, store);
        });
  }
  if (keepsState && store.syncs) {
    return std::make_unique<machine::MachineOf<Syncing<M>>>([this, observer, known = knownVersion] {
      return Syncing<M>(known, contents, observer, store);
    });
  }
  if (keepsState) {
    return std::make_unique<machine::MachineOf<OnDisk<M>>>([this, observer, known = knownVersion] {
      return OnDisk<M>(known, contents, observer, store);
    });
  }
  return std::make_unique<machine::MachineOf<M>>(
      [this, observer, known = knownVersion] { return M(known, contents, observer); });
}

std::unique_ptr<machine::Machine> SimulatedMember::newMachine() {
  store.onCall = [this](StoreCall call) {
    if (call != fatalCall_ || storeAtKill_ || !isUp()) return;
    timeline_.note(name() + " dies in a call of its store");
    ++timeline_.counters["kills in a store"];
    storeAtKill_ = store;
    crashAfter(0, Crash::Kill);
  };
  if (!hasDigest) return newMachineOf<StoreWithoutDigest>();
  return timeline_.oneIn(2) ? newMachineOf<Store>() : newMachineOf<FreezingStore>();
}

// The process ends at once, so it cannot record the failure.
bool SimulatedMember::survives(const std::function<void()>& work) {
  const bool mayFail = store.failsNextSync;
  const std::string why = machine::failureOf(work);
  if (why.empty()) return true;
  if (!mayFail || store.failsNextSync) timeline_.fail(name() + " stops without cause: " + why);
  timeline_.note(name() + ": " + why);
  crash(Crash::Kill);
  return false;
}

void SimulatedMember::loseCommits() {
  if (!losesCommits || timeline_.oneIn(2)) return;
  const Contents last = store.commits.back();
  const std::uint64_t all = store.commits.size();
  const std::uint64_t reach = timeline_.oneIn(2) ? all : std::min<std::uint64_t>(all, 5);
  store.commits.resize(all - timeline_.random.below(reach));
  const Contents& kept = store.commits.back();
  timeline_.note(words(name(), "'s store falls back from '", last.mark, "' to '", kept.mark, "'"));
  if (kept.commands != last.commands) ++timeline_.counters["stores set back"];
  if (kept.timeSets != last.timeSets) ++timeline_.counters["stores set back across a setTime"];
  if (kept.commands != 0 && kept.lastVersion != last.lastVersion)
    ++timeline_.counters["stores set back across a version"];
}

// A store that has lost all is refilled from the snapshot and the log. If it had synced, it may be
// refused instead.
void SimulatedMember::checkRecovery() {
  const auto recoveredWith = [&](StoreFile file, bool mayBeRefused) {
    Contents found;
    machine::MachineOf<OnDisk<Store>> machine(
        [&] { return OnDisk<Store>(knownVersion, found, [](const Applied&) {}, file); });
    const auto survivor = readSurvivor(folder, machine);
    if (!survivor && !(mayBeRefused && survivor.error().message.contains("it had synced")))
      timeline_.fail(name() + " cannot be recovered: " + survivor.error().message);
    const std::tuple state(found.commands, found.values, found.timeSets, found.firstState);
    return survivor ? std::optional(state) : std::nullopt;
  };
  const auto whole = recoveredWith(store, false);
  loseCommits();
  ++timeline_.counters["recoveries from a store"];
  const auto refilled = recoveredWith({}, store.hasSynced);
  if (!refilled) ++timeline_.counters["lost stores refused"];
  if (recoveredWith(store, false) != whole || (refilled && refilled != whole))
    timeline_.fail(name() + " recovers another state with its store than without");
}

}  // namespace raft::node::simulator
