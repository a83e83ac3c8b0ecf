// The state machine of a simulated member, and what a crash does to its store.
#include <format>

#include "node/directory/file_kinds.h"
#include "node/offline/rescue.h"
#include "node/simulator/member.h"

namespace raft::node::simulator {

namespace {

// The node tries a snapshot on a second object, which must not touch the member's contents.
template <class Class>
std::unique_ptr<machine::Machine> machineOf(MachineVersion known, Contents& contents,
                                            const auto&... more) {
  const auto make = [=, &contents, first = std::weak_ptr<void>()] mutable {
    const auto own = std::make_shared<Contents>(Contents{.style = contents.style});
    Class made(known, first.expired() ? contents : *own, more...);
    made.claim = own;
    if (first.expired()) first = own;
    return made;
  };
  return std::make_unique<machine::MachineOf<Class>>(make);
}

}  // namespace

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
  return keepsState ? machineOf<OnDisk<M>>(knownVersion, contents, observer, std::ref(store))
                    : machineOf<M>(knownVersion, contents, observer);
}

std::unique_ptr<machine::Machine> SimulatedMember::blankMachine(MachineVersion known) const {
  if (service != nullptr) return service->blankMachine();
  return std::make_unique<machine::MachineOf<Store>>([known, own = std::make_shared<Contents>()] {
    return Store(known, *own, [](const Applied&) {});
  });
}

std::uint64_t SimulatedMember::digest() const {
  return service != nullptr ? process_->machine->digest().value_or(0) : contents.digest();
}

std::unique_ptr<machine::Machine> SimulatedMember::newMachine() {
  if (makeMachine) return makeMachine();
  store.onCall = [this](StoreCall call) {
    if (call != fatalCall_ || storeAtKill_ || !isUp()) return;
    timeline_.note(name() + " dies in a call of its store");
    ++timeline_.counters["kills in a store"];
    storeAtKill_ = store;
    crashAfter(0, call == StoreCall::Sync || timeline_.oneIn(3) ? Crash::Kill : Crash::PowerCut);
  };
  if (!hasDigest) return newMachineOf<PlainStore>();
  return timeline_.oneIn(2) ? newMachineOf<Store>() : newMachineOf<FreezingStore>();
}

bool SimulatedMember::survives(const std::function<void()>& work) {
  const bool mayFail = store.failsNextSync;
  const std::string why = machine::failureOf(work);
  if (why.empty()) return true;
  if (!mayFail || store.failsNextSync) timeline_.fail(name() + " stops without cause: " + why);
  timeline_.note(name() + ": " + why);
  // No program can record a failure if it is killed at once, so such a crash empties the cache.
  if (folder.isPowerCut()) {
    ++timeline_.counters["exempt: a crash before a failed sync's record"];
  } else if (!folder.files().contains(fileName(FileKind::StoreFailed))) {
    timeline_.fail(name() + " leaves no record of a failed sync");
  }
  crash(folder.isPowerCut() ? Crash::PowerCut : Crash::Kill);
  return false;
}

void SimulatedMember::loseCommits() {
  if (!losesCommits || timeline_.oneIn(2)) return;
  const Contents last = store.commits.back();
  const std::uint64_t all = store.commits.size();
  const std::uint64_t reach = timeline_.oneIn(2) ? all : std::min<std::uint64_t>(all, 5);
  store.commits.resize(all - timeline_.random.below(reach));
  const Contents& kept = store.commits.back();
  timeline_.note(
      std::format("{}'s store falls back from '{}' to '{}'", name(), last.mark, kept.mark));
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
    const Store::ApplyObserver nobody = [](const Applied&) {};
    const auto machine = machineOf<OnDisk<Store>>(knownVersion, found, nobody, std::ref(file));
    const auto survivor = readSurvivor(folder, *machine);
    if (!survivor && !(mayBeRefused && survivor.error().message.contains("it had synced")))
      timeline_.fail(name() + " cannot be recovered: " + survivor.error().message);
    const std::tuple state(found.commands, found.values, hasDigest ? found.timeSets : 0,
                           found.firstState);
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
