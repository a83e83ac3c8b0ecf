#include "node/simulator/faults.h"

#include <algorithm>
#include <array>
#include <utility>

#include "node/words.h"
#include "wal/format.h"

namespace raft::node::simulator {

namespace {
constexpr std::int64_t maxMembers = 5;
}

Faults::Faults(Cluster& cluster, Time end, std::function<void(SimulatedMember&)> burst)
    : cluster_(cluster),
      timeline_(cluster.timeline),
      end_(end),
      burst_(std::move(burst)),
      maxGap_(timeline_.random.between(250ms, 1250ms)),
      newestVersion_(1 + timeline_.random.below(3)),
      hasDigest_(!timeline_.oneIn(5)),
      hasStoresOnDisk_(timeline_.oneIn(3)) {
  // Each run leaves out some kinds, so that the others meet more often.
  for (const Fault kind : {&Faults::crashOne,
                           &Faults::crashSeveral,
                           &Faults::crashInJob,
                           &Faults::crashAllInJobs,
                           &Faults::crashTwice,
                           &Faults::stopOne,
                           &Faults::moveAll,
                           &Faults::pause,
                           &Faults::isolate,
                           &Faults::partition,
                           &Faults::breakConnections,
                           &Faults::failDisk,
                           &Faults::fillDisk,
                           &Faults::slowDisk,
                           &Faults::jumpClock,
                           &Faults::addMember,
                           &Faults::removeMember,
                           &Faults::transfer,
                           &Faults::requestSnapshot,
                           &Faults::upgradeOne,
                           &Faults::upgradeAll,
                           &Faults::rollBackOne,
                           &Faults::corruptOne,
                           &Faults::slowLinks,
                           &Faults::applyLong,
                           &Faults::wipeDisk,
                           &Faults::addVanishingSpares,
                           &Faults::feignCrash,
                           &Faults::failRead,
                           &Faults::flipStoredBit,
                           &Faults::causeFetch,
                           &Faults::failRemoval,
                           &Faults::stallWorker,
                           &Faults::garbleBytes,
                           &Faults::askTheImpossible,
                           &Faults::flood,
                           &Faults::sendSignsOfLife,
                           &Faults::expireCalls,
                           &Faults::raiseAlarm}) {
    if (timeline_.oneIn(2)) kinds_.insert(kinds_.end(), 1 + timeline_.random.below(3), kind);
  }
  for (SimulatedMember& member : cluster_.members) manage(member);
  if (hasStoresOnDisk_ && !cluster_.members[0].settings.cluster.empty() && timeline_.oneIn(2))
    giveFoundersData();
  // The worst moment for a return to an older program.
  cluster_.checks.onRaise = [this] {
    if (timeline_.oneIn(2)) timeline_.after(timeline_.upTo(1ms), [this] { rollBackOne(); });
    if (hasStoresOnDisk_ && timeline_.now() + 1s < end_)
      timeline_.after(timeline_.upTo(1s), [this] { crashSeveral(); });
  };
  if (timeline_.oneIn(3))
    timeline_.after(1s + timeline_.upTo(1s), [this] { wipeDuringBootstrap(); });
  if (hasStoresOnDisk_ && !timeline_.oneIn(3)) crashAfterSetTime();
  if (!timeline_.oneIn(4)) keepChangingLayouts();
  timeline_.at(end_, [this] { endFaults(); });
  if (!kinds_.empty()) next();
}

bool Faults::mustBeMember(const SimulatedMember& member) {
  return !member.mayStop && !(member.settings.cluster.empty() && member.settings.join.empty() &&
                              member.settings.bootstrap.empty());
}

void Faults::next() {
  timeline_.after(timeline_.upTo(timeline_.oneIn(4) ? 30ms : maxGap_), [this] {
    if (isOver()) return;
    (this->*timeline_.oneOf(kinds_))();
    next();
  });
}

void Faults::endFaults() {
  timeline_.note("the faults end");
  for (SimulatedMember& member : cluster_.members) endFaultsOf(member);
  if (has(&Faults::flipStoredBit) && timeline_.oneIn(2)) flipStoredBit();  // for a scrub to find
}

void Faults::endFaultsOf(SimulatedMember& member) {
  member.cancelCrash();
  member.hasLongTurns = false;
  // A member that is not admitted yet may know only outdated addresses. A restart gives it new
  // ones.
  const bool asks = !member.settings.join.empty() && member.status().id == ServerId{0};
  if (asks && !freeAddresses_.empty()) member.crash(Crash::Kill);
  const bool isHeld = std::exchange(member.settings.maxVersion, {}).has_value();
  member.knownVersion = newestVersion_;
  if (isHeld || member.status().knownVersion != newestVersion_) member.crash(Crash::Kill);
}

// The operator.

void Faults::manage(SimulatedMember& member) {
  constexpr std::array jobTimes{200us, 2000us, 10'000us};
  constexpr std::array sectors{1U, 16U, 512U};
  states_[member.number()] = {};
  member.jobTime = timeline_.oneOf(jobTimes);
  member.folder.setSectorBytes(timeline_.oneOf(sectors));
  member.hasLongTurns = timeline_.oneIn(6);
  drawProgram(member);
  member.onEvent = [this, &member](const Event& event) {
    if (std::holds_alternative<event::SnapshotFetchStarted>(event)) onFetchStarted(member);
  };
  excuses_.watch(member);
  promises_.watch(member);
  member.onDown = [this, &member] { restartLater(member); };
  timeline_.after(timeline_.upTo(100ms), [this, &member] { start(member); });
}

void Faults::restartLater(SimulatedMember& member) {
  timeline_.after(timeline_.upTo(timeline_.oneIn(2) ? 50ms : 1500ms), [this, &member] {
    if (mayMove() && timeline_.oneIn(12)) move(member);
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
  const bool crashes = !isOver() && timeline_.oneIn(8);
  if (crashes) {
    const Crash crash = anyCrash();
    member.crashAfter(1 + timeline_.random.below(40), crash);
  }
  harmStart(member);
  excuses_.beforeStart(member);
  const Result<> started = member.start();
  excuses_.afterStart(member, started);
  if (!started) return onRefusal(member, started.error());
  state.hasOpened = true;
  // It has yet to apply the entries that it has evicted.
  if (has(&Faults::flipStoredBit) && !isOver() && timeline_.oneIn(5))
    flipBitIn(member, wal::segmentPrefix);
}

// The next start shows whether a refusal has harmed anything.
void Faults::onRefusal(SimulatedMember& member, const Error& error) {
  if (error.code == Error::Code::NeedsUpgrade) upgrade(member);
  if (error.code == Error::Code::Damaged) member.folder.undoFlips();
}

// Members with an empty folder must be given the founders' first addresses.
bool Faults::mayMove() const {
  const auto awaitsBootstrap = [](const SimulatedMember& each) {
    return !each.settings.bootstrap.empty() && each.contents.commands == 0;
  };
  return !isOver() && !hasLosses_ && std::ranges::none_of(cluster_.members, awaitsBootstrap) &&
         std::ranges::all_of(states_, [](const auto& each) { return each.second.hasOpened; });
}

void Faults::move(SimulatedMember& member) {
  if (member.isUp()) return;
  ++timeline_.counters["members moved"];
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
  manage(member);
  if (timeline_.oneIn(2)) {
    member.settings.join = others;
  } else {
    contact->add(member.settings.address, timeline_.upTo(4s));
  }
}

void Faults::removeMember() {
  SimulatedMember* contact = awakeMember();
  SimulatedMember& member = victim();
  const ServerId id = member.status().id;
  const auto othersStay = std::ranges::any_of(cluster_.members, [&](const SimulatedMember& other) {
    return &other != &member && !other.mayStop && other.status().id != ServerId{0};
  });
  if (!contact || id == ServerId{0} || !othersStay || hasCorrupted_ || hasLosses_) return;
  member.mayStop = true;
  excuses_.onRemoval(id);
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
  member.stop();
}

// Crashes.

void Faults::crashOne() { victim().crash(anyCrash()); }

void Faults::crashSeveral() {
  const bool all = timeline_.oneIn(2);
  for (SimulatedMember& member : cluster_.members) {
    if (all || timeline_.oneIn(2)) member.crash(anyCrash());
  }
}

void Faults::crashInJob() {
  constexpr std::array workers{Worker::Log, Worker::Machine, Worker::Transfer};
  const Worker worker = timeline_.oneOf(workers);
  SimulatedMember& member =
      worker == Worker::Transfer ? timeline_.oneOf(cluster_.members) : victim();
  if (worker == Worker::Transfer) leaveBehind(member);
  timeline_.note(member.name() + " will crash in a job");
  const Crash crash = anyCrash();
  member.crashAfter(1 + timeline_.random.below(timeline_.oneIn(2) ? 4 : 20), crash, worker);
}

// While the member is down, the leader compacts its log. So the member needs a snapshot.
void Faults::leaveBehind(SimulatedMember& member) {
  member.crash(Crash::Kill);
  if (SimulatedMember* leader = cluster_.leader()) burst_(*leader);
  timeline_.after(100ms, [this] {
    SimulatedMember* leader = cluster_.leader();
    if (leader != nullptr && leader->isAwake()) leader->snapshot(4s);
  });
}

// All lose power at about the same write.
void Faults::crashAllInJobs() {
  timeline_.note("all will lose power in a job");
  for (SimulatedMember& member : cluster_.members) {
    member.crashAfter(1 + timeline_.random.below(4), Crash::PowerCut, Worker::Log);
  }
}

// The second process reads what the first has not synced.
void Faults::crashTwice() {
  SimulatedMember& member = victim();
  timeline_.note(member.name() + " will be killed in a job, and later lose power");
  member.crashAfter(1 + timeline_.random.below(3), Crash::Kill, Worker::Log);
  timeline_.after(timeline_.upTo(500ms), [this, &member] {
    if (!isOver()) member.crash(Crash::PowerCut);
  });
}

// Time and the network.

void Faults::pause() {
  SimulatedMember& member = victim();
  if (!member.isUp()) return;
  const Duration duration = drawDuration(member.name() + " is paused");
  member.pause(duration);
  // Then clients reach it before it learns of a new leader.
  if (timeline_.oneIn(2)) cluster_.isolate(member, duration + 50ms);
  timeline_.after(duration, [this, &member] { burst_(member); });
}

void Faults::jumpClock() {
  SimulatedMember& member = victim();
  const Duration farthest = timeline_.oneIn(2) ? 8h : Duration(3s);
  member.wallOffset = timeline_.upTo(2 * farthest) - farthest;
  timeline_.note(words(member.name(), "'s wall clock jumps to ", member.wallOffset / 1ms,
                       " ms from the true time"));
  if (timeline_.oneIn(2))
    timeline_.after(timeline_.upTo(1s), [&member] { member.wallOffset = {}; });
  if (timeline_.oneIn(2)) return;
  timeline_.after(timeline_.upTo(2s), [this] {
    SimulatedMember* asked = awakeMember();
    if (asked != nullptr && !isOver()) asked->setTime(2s);
  });
}

void Faults::isolate() {
  SimulatedMember& member = victim();
  cluster_.isolate(member, drawDuration(member.name() + " is isolated"));
}

void Faults::partition() {
  std::vector<std::uint32_t> left, right;
  std::string names;
  for (const SimulatedMember& member : cluster_.members) {
    const bool isLeft = timeline_.oneIn(2);
    (isLeft ? left : right).push_back(member.number());
    if (isLeft) names += member.name() + " ";
  }
  const bool isOneWay = timeline_.oneIn(3);
  const Duration duration = drawDuration(names + (isOneWay ? "cannot send" : "are cut off"));
  for (const std::uint32_t one : left) {
    for (const std::uint32_t other : right) {
      cluster_.network.hold(one, other, duration);
      if (!isOneWay) cluster_.network.hold(other, one, duration);
    }
  }
}

void Faults::breakConnections() {
  timeline_.note("connections break");
  for (std::uint64_t left = 1 + timeline_.random.below(4); left > 0; --left) {
    if (SimulatedMember* member = awakeMember()) burst_(*member);
    timeline_.after(timeline_.upTo(10ms), [this] { cluster_.network.breakOne(); });
  }
}

void Faults::garbleBytes() {
  SimulatedMember& member = victim();
  member.onReceive = [this, &member, isDone = false](LinkId, std::string& bytes) mutable {
    if (std::exchange(isDone, true) || isOver()) return;
    timeline_.note("a bit flips on the way to " + member.name());
    timeline_.oneOf(bytes) ^= 1;
  };
}

// Random choices.

SimulatedMember& Faults::victim() {
  SimulatedMember* leader = timeline_.oneIn(2) ? cluster_.leader() : nullptr;
  return leader ? *leader : timeline_.oneOf(cluster_.members);
}

SimulatedMember* Faults::awakeMember() {
  SimulatedMember& member = timeline_.oneOf(cluster_.members);
  return member.isAwake() ? &member : nullptr;
}

Duration Faults::drawDuration(const std::string& what) {
  const Duration duration = std::min(timeline_.upTo(2s), end_ - timeline_.now());
  timeline_.note(what + " for " + std::to_string(duration / 1ms) + " ms");
  return duration;
}

}  // namespace raft::node::simulator
