#include "node/simulator/faults.h"

#include <algorithm>
#include <utility>

#include "wal/format.h"

namespace raft::node::simulator {

namespace {
constexpr std::int64_t maxMembers = 5;
}

Faults::Faults(Swarm& swarm, std::function<void(SimulatedMember&)> burst)
    : Nemesis(swarm, std::move(burst)), newestVersion_(cluster_.members.front().knownVersion) {
  for (SimulatedMember& member : cluster_.members) manage(member);
}

void Faults::injectUntil(Time end, const Actions& more) {
  Actions steps = swarm_.actionsOf(*this);
  steps.insert(steps.end(), more.begin(), more.end());
  timeline_.at(end, [this] { endFaults(); });
  begin(end, timeline_.random.between(250ms, 1250ms), steps);
  if (isOver()) return;
  // The worst moment for a return to an older program.
  cluster_.checks.onRaise = [this] {
    if (swarm_.has("rollback")) timeline_.after(timeline_.upTo(1ms), [this] { rollBackOne(); });
    if (swarm_.has("stores on disk") && swarm_.has("several crashes") &&
        timeline_.now() + 1s < end_)
      timeline_.after(timeline_.upTo(1s), [this] { crashSeveral(); });
  };
  if (swarm_.has("wipe in a bootstrap"))
    timeline_.after(1s + timeline_.upTo(1s), [this] { wipeDuringBootstrap(); });
  if (swarm_.has("crash after setTime")) crashAfterSetTime();
}

bool Faults::mustBeMember(const SimulatedMember& member) {
  return !member.mayStop && !(member.settings.cluster.empty() && member.settings.join.empty() &&
                              member.settings.bootstrap.empty());
}

void Faults::endFaults() {
  timeline_.note("the faults end");
  for (SimulatedMember& member : cluster_.members) endFaultsOf(member);
  if (swarm_.has("flipped bit") && !swarm_.has("no random fault") && timeline_.oneIn(2))
    flipStoredBit();  // for a scrub to find
}

void Faults::endFaultsOf(SimulatedMember& member) {
  member.cancelCrash();
  member.hasLongTurns = false;
  member.syncTime = {};  // with small budgets, the backlog would outlast the deadline
  // A member that is not admitted yet may know only outdated addresses. A restart gives it new
  // ones.
  const bool asks = !member.settings.join.empty() && member.status().id == ServerId{0};
  if (asks && !freeAddresses_.empty()) member.crash(Crash::Kill);
  if (!swarm_.has("versions")) return;
  const bool isHeld = std::exchange(member.settings.maxVersion, {}).has_value();
  member.knownVersion = newestVersion_;
  if (isHeld || member.status().knownVersion != newestVersion_) member.crash(Crash::Kill);
}

// The operator.

void Faults::manage(SimulatedMember& member) {
  states_[member.number()] = {};
  drawProgram(member);
  member.onEvent = [this, &member](const Event& event) {
    if (std::holds_alternative<event::SnapshotFetchStarted>(event)) onFetchStarted(member);
  };
  member.onDown = [this, &member] { restartLater(member); };
  timeline_.after(timeline_.upTo(100ms), [this, &member] { start(member); });
}

void Faults::restartLater(SimulatedMember& member) {
  timeline_.after(timeline_.upTo(timeline_.oneIn(2) ? 50ms : 1500ms), [this, &member] {
    if (mayMove() && timeline_.oneIn(6) && swarm_.strikes("new address")) move(member);
    start(member);
  });
}

void Faults::start(SimulatedMember& member) {
  MemberState& state = states_[member.number()];
  if (member.isUp() || !restarts_ || state.isLost) return;
  if (!member.settings.join.empty()) {
    member.settings.join = cluster_.addresses();
    std::erase(member.settings.join, member.settings.address);
  } else if (state.hasOpened && !freeAddresses_.empty() && member.status().id != ServerId{0}) {
    // A joiner may have lost its id with the power, and then needs a list that stays current.
    const bool wasAdded = member.settings.cluster.empty() && member.settings.bootstrap.empty();
    (wasAdded ? member.settings.join : member.settings.cluster) = cluster_.addresses();
    std::erase(member.settings.join, member.settings.address);
  }
  if (member.status().problemCode == Error::Code::NeedsUpgrade) upgrade(member);
  const bool isCopied = !isOver() && member.folder.flippedFiles().empty() && timeline_.oneIn(3) &&
                        swarm_.strikes("copy to a new disk");
  const Result<> started = isCopied ? startFromCopy(member) : startUnderFaults(member);
  if (!started) return onRefusal(member, started.error());
  state.hasOpened = true;
  // It has yet to apply the entries that it has evicted.
  if (swarm_.has("flipped bit") && !isOver() && timeline_.oneIn(5))
    flipBitIn(member, wal::segmentPrefix);
}

Result<> Faults::startUnderFaults(SimulatedMember& member) {
  if (!isOver() && timeline_.oneIn(5) && swarm_.strikes("crash in a start")) {
    const Crash crash = anyCrash();
    member.crashAfter(1 + timeline_.random.below(40), crash);
  }
  harmStart(member);
  return member.start();
}

// Only a start that succeeds can make the copy durable. After another, the operator runs sync.
Result<> Faults::startFromCopy(SimulatedMember& member) {
  timeline_.note(member.name() + "'s directory is copied to a new disk");
  member.cancelCrash();
  member.folder.cancelFailures();
  for (const auto& [name, bytes] : member.folder.files()) member.folder.putUnsynced(name, bytes);
  Result<> started = member.start();
  if (started) return started;
  for (const auto& [name, bytes] : member.folder.files()) member.folder.put(name, bytes);
  std::ignore = member.folder.sync();  // or a power cut would bring removed files back, empty
  return started;
}

// The next start shows whether a refusal has harmed anything.
void Faults::onRefusal(SimulatedMember& member, const Error& error) {
  if (error.code == Error::Code::NeedsUpgrade) upgrade(member);
  if (error.code == Error::Code::Damaged) member.folder.undoFlips();
}

// Members with an empty folder must be given the founders' first addresses.
bool Faults::mayMove() const {
  const auto awaitsBootstrap = [](const SimulatedMember& each) {
    return !each.settings.bootstrap.empty() && !each.isEstablished();
  };
  return !isOver() && !hasLosses_ && std::ranges::none_of(cluster_.members, awaitsBootstrap) &&
         std::ranges::all_of(states_, [](const auto& each) { return each.second.hasOpened; });
}

void Faults::move(SimulatedMember& member) {
  if (member.isUp()) return;
  ++timeline_.counters["members moved"];
  swarm_.causes.onMixUp();
  if (!freeAddresses_.empty() && timeline_.oneIn(3)) {
    return std::swap(member.settings.address, timeline_.oneOf(freeAddresses_));
  }
  freeAddresses_.push_back(std::exchange(member.settings.address, cluster_.newAddress()));
}

void Faults::moveAll() {
  if (!mayMove()) return;
  for (SimulatedMember& member : cluster_.members) member.crash(anyCrash());
  for (SimulatedMember& member : cluster_.members) move(member);
}

void Faults::addMember() {
  SimulatedMember* contact = awakeMember();
  if (!contact ||
      std::ranges::count(cluster_.members, false, &SimulatedMember::mayStop) >= maxMembers)
    return;
  const std::vector<std::string> others = cluster_.addresses();
  SimulatedMember& member = cluster_.newMember();
  timeline_.note(member.name() + " is new");
  manage(member);
  if (timeline_.oneIn(2)) {
    member.settings.join = others;
  } else {
    contact->add(member.settings.address, timeline_.upTo(4s));
    timeline_.at(end_, [this, &member, address = member.settings.address] {
      if (member.settings.address != address) undoAddition(member, address);
    });
  }
}

// A newcomer that moves before its admission leaves a learner that stays away, which keeps the
// first standby out. Another newcomer at that address may still take its place.
void Faults::undoAddition(SimulatedMember& newcomer, const std::string& address) {
  keepRemoving([this, &newcomer, address](const MemberStatus& listed) {
    const auto mayBeIt = [&](const SimulatedMember& member) {
      const ServerId id = member.lastId();
      return id == ServerId{0} ? member.settings.address == address : id == listed.id;
    };
    if (listed.address != address || std::ranges::any_of(cluster_.members, mayBeIt)) return false;
    newcomer.mayStop = true;  // the cluster may know its directory by that ID
    swarm_.excuses.onRemoval(listed.id);
    return true;
  });
}

void Faults::removeMember() {
  SimulatedMember* contact = awakeMember();
  SimulatedMember& member = victim();
  const ServerId id = member.status().id;
  const auto othersStay = std::ranges::any_of(cluster_.members, [&](const SimulatedMember& other) {
    return &other != &member && !other.mayStop && other.status().id != ServerId{0} &&
           !swarm_.standbys.hasJoinedAsStandby(other);
  });
  if (!contact || id == ServerId{0} || !othersStay || hasCorrupted_ || hasLosses_) return;
  member.mayStop = true;
  swarm_.excuses.onRemoval(id);
  contact->remove(id, timeline_.upTo(4s));
}

void Faults::transfer() {
  std::optional<ServerId> to;
  if (timeline_.oneIn(2)) to = timeline_.oneOf(cluster_.members).status().id;
  if (SimulatedMember* contact = awakeMember()) contact->transfer(to, timeline_.upTo(2s));
}

void Faults::requestSnapshot() {
  if (SimulatedMember* member = awakeMember()) member->snapshot(timeline_.upTo(4s));
}

void Faults::stopOne() {
  SimulatedMember& member = victim();
  if (!member.isAwake()) return;
  ++timeline_.counters["clean stops"];
  burst_(member);
  timeline_.note(member.name() + " gets SIGTERM");
  member.terminate();
}

}  // namespace raft::node::simulator
