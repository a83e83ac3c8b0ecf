#include "node/simulator/faults.h"

#include <algorithm>
#include <array>
#include <utility>

namespace raft::node::simulator {

namespace {
constexpr std::int64_t maxMembers = 5;
}

Faults::Faults(Cluster& cluster, Time end, std::function<void(Member&)> burst)
    : cluster_(cluster),
      timeline_(cluster.timeline),
      end_(end),
      burst_(std::move(burst)),
      gap_(timeline_.random.between(300ms, 1500ms)) {
  // Each run leaves out some kinds, so that the others meet more often.
  for (const Fault kind :
       {&Faults::crashOne, &Faults::crashSeveral, &Faults::crashInJob, &Faults::crashAllInJobs,
        &Faults::crashTwice, &Faults::stopOne, &Faults::moveAll, &Faults::pause, &Faults::isolate,
        &Faults::partition, &Faults::breakConnections, &Faults::failDisk, &Faults::fillDisk,
        &Faults::slowDisk, &Faults::jumpClock, &Faults::addMember, &Faults::removeMember,
        &Faults::transfer}) {
    if (timeline_.oneIn(2)) kinds_.insert(kinds_.end(), 1 + timeline_.random.below(3), kind);
  }
  for (Member& member : cluster_.members) adopt(member);
  timeline_.at(end_, [this] { calmDown(); });
  if (!kinds_.empty()) next();
}

bool Faults::mustBelong(const Member& member) {
  return !member.mayStop && !(member.settings.cluster.empty() && member.settings.join.empty());
}

void Faults::next() {
  timeline_.after(timeline_.upTo(timeline_.oneIn(4) ? 30ms : gap_), [this] {
    if (isOver()) return;
    (this->*timeline_.oneOf(kinds_))();
    next();
  });
}

void Faults::calmDown() {
  timeline_.note("the faults end");
  for (Member& member : cluster_.members) {
    member.cancelCrash();
    member.hasLongTurns = false;
    // The cluster does not know it yet, and may have left all addresses at which it asks.
    const bool asks = !member.settings.join.empty() && member.status().id == ServerId{0};
    if (asks && !freeAddresses_.empty()) member.crash(Crash::Kill);
  }
}

// The operator.

void Faults::adopt(Member& member) {
  constexpr std::array jobTimes{200us, 2000us, 10'000us};
  constexpr std::array sectors{1U, 16U, 512U};
  notes_[member.number()] = {};
  member.jobTime = timeline_.oneOf(jobTimes);
  member.folder.setSectorBytes(timeline_.oneOf(sectors));
  member.hasLongTurns = timeline_.oneIn(6);
  member.onDown = [this, &member] { restartLater(member); };
  timeline_.after(timeline_.upTo(100ms), [this, &member] { start(member); });
}

void Faults::restartLater(Member& member) {
  timeline_.after(timeline_.upTo(timeline_.oneIn(2) ? 50ms : 1500ms), [this, &member] {
    if (mayMove() && timeline_.oneIn(12)) move(member);
    start(member);
  });
}

void Faults::start(Member& member) {
  if (member.isUp() || !restarts_) return;
  Notes& notes = notes_[member.number()];
  if (!member.settings.join.empty()) {
    member.settings.join = cluster_.addresses();
    std::erase(member.settings.join, member.settings.address);
  } else if (notes.hasOpened && !freeAddresses_.empty() && member.status().id != ServerId{0}) {
    member.settings.cluster = cluster_.addresses();
  }
  const bool crashes = !isOver() && timeline_.oneIn(8);
  if (crashes) member.crashAfter(1 + timeline_.random.below(40), anyCrash());
  const Result<> started = member.start();
  if (started) notes.hasOpened = true;
  if (started || notes.hasDiskTrouble) return;
  if (started.error().message == Member::hasCrashed) return;
  if (member.mayStop && started.error().message.contains("removed")) return;
  timeline_.fail(member.name() + " refuses an undamaged folder: " + started.error().message);
}

// Members with an empty folder must be given the founders' first addresses.
bool Faults::mayMove() const {
  return !isOver() &&
         std::ranges::all_of(notes_, [](const auto& each) { return each.second.hasOpened; });
}

void Faults::move(Member& member) {
  if (member.isUp()) return;
  ++timeline_.tally["members moved"];
  if (!freeAddresses_.empty() && timeline_.oneIn(3)) {
    return std::swap(member.settings.address, timeline_.oneOf(freeAddresses_));
  }
  freeAddresses_.push_back(std::exchange(member.settings.address, cluster_.newAddress()));
}

void Faults::moveAll() {
  if (!mayMove()) return;
  for (Member& member : cluster_.members) member.crash(anyCrash());
  for (Member& member : cluster_.members) move(member);
}

void Faults::addMember() {
  Member* asked = awakeMember();
  if (!asked || std::ranges::count(cluster_.members, false, &Member::mayStop) >= maxMembers) return;
  const std::vector<std::string> others = cluster_.addresses();
  Member& member = cluster_.newMember();
  adopt(member);
  if (timeline_.oneIn(2)) {
    member.settings.join = others;
  } else {
    asked->add(member.settings.address, timeline_.upTo(4s));
  }
}

void Faults::removeMember() {
  Member* asked = awakeMember();
  Member& member = victim();
  const ServerId id = member.status().id;
  const auto othersStay = std::ranges::any_of(cluster_.members, [&](const Member& other) {
    return &other != &member && !other.mayStop && other.status().id != ServerId{0};
  });
  if (!asked || id == ServerId{0} || !othersStay) return;
  member.mayStop = true;
  asked->remove(id, timeline_.upTo(4s));
}

void Faults::transfer() {
  std::optional<ServerId> to;
  if (timeline_.oneIn(2)) to = timeline_.oneOf(cluster_.members).status().id;
  if (Member* asked = awakeMember()) asked->transfer(to, timeline_.upTo(2s));
}

void Faults::stopOne() {
  Member& member = victim();
  if (!member.isAwake()) return;
  ++timeline_.tally["clean stops"];
  burst_(member);
  member.stop();
}

// Crashes.

void Faults::crashOne() { victim().crash(anyCrash()); }

void Faults::crashSeveral() {
  const bool all = timeline_.oneIn(2);
  for (Member& member : cluster_.members) {
    if (all || timeline_.oneIn(2)) member.crash(anyCrash());
  }
}

void Faults::crashInJob() {
  constexpr std::array lanes{Lane::Log, Lane::Machine, Lane::Transfer};
  const Lane lane = timeline_.oneOf(lanes);
  Member& member = lane == Lane::Transfer ? timeline_.oneOf(cluster_.members) : victim();
  timeline_.note(member.name() + " will crash in a job");
  member.crashAfter(1 + timeline_.random.below(timeline_.oneIn(2) ? 4 : 20), anyCrash(), lane);
  // It falls behind, and needs a snapshot.
  if (lane == Lane::Transfer) cluster_.isolate(member, lasting(member.name() + " is isolated"));
}

// All lose power at about the same write.
void Faults::crashAllInJobs() {
  timeline_.note("all will lose power in a job");
  for (Member& member : cluster_.members) {
    member.crashAfter(1 + timeline_.random.below(4), Crash::PowerCut, Lane::Log);
  }
}

// The second process reads what the first has not synced.
void Faults::crashTwice() {
  Member& member = victim();
  timeline_.note(member.name() + " will be killed in a job, and later lose power");
  member.crashAfter(1 + timeline_.random.below(3), Crash::Kill, Lane::Log);
  timeline_.after(timeline_.upTo(500ms), [this, &member] {
    if (!isOver()) member.crash(Crash::PowerCut);
  });
}

// Time and the network.

void Faults::pause() {
  Member& member = victim();
  if (!member.isUp()) return;
  const Duration duration = lasting(member.name() + " is paused");
  member.pause(duration);
  // Clients reach it before the news does.
  if (timeline_.oneIn(2)) cluster_.isolate(member, duration + 50ms);
  timeline_.after(duration, [this, &member] { burst_(member); });
}

void Faults::jumpClock() {
  Member& member = victim();
  timeline_.note(member.name() + "'s wall clock jumps");
  member.wallOffset = timeline_.upTo(2h) - 1h;
}

void Faults::isolate() {
  Member& member = victim();
  cluster_.isolate(member, lasting(member.name() + " is isolated"));
}

void Faults::partition() {
  std::vector<std::uint32_t> left, right;
  std::string names;
  for (const Member& member : cluster_.members) {
    const bool isLeft = timeline_.oneIn(2);
    (isLeft ? left : right).push_back(member.number());
    if (isLeft) names += member.name() + " ";
  }
  const bool isOneWay = timeline_.oneIn(3);
  const Duration duration = lasting(names + (isOneWay ? "cannot send" : "are cut off"));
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
    if (Member* member = awakeMember()) burst_(*member);
    timeline_.after(timeline_.upTo(10ms), [this] { cluster_.network.breakOne(); });
  }
}

// Disks.

void Faults::failDisk() {
  Member& member = victim();
  const bool isSync = !timeline_.oneIn(3);
  if (isSync) {
    member.folder.failNextSync(timeline_.random.below(6));
  } else {
    member.folder.failNextWrite(timeline_.random.below(6));
  }
  troubleDisk(member, isSync ? " may fail a sync" : " may fail a write");
}

void Faults::fillDisk() {
  Member& member = victim();
  member.folder.setCapacity(timeline_.oneIn(2) ? 0 : member.folder.usedBytes());
  ++timeline_.tally["full disks"];
  troubleDisk(member, " has a full disk");
}

void Faults::troubleDisk(Member& member, const std::string& what) {
  const Time until = timeline_.now() + lasting(member.name() + what);
  notes_[member.number()].hasDiskTrouble = true;
  timeline_.at(until, [this, &member] {
    member.folder.cancelFailures();
    member.folder.setCapacity(UINT64_MAX);
    notes_[member.number()].hasDiskTrouble = false;
  });
}

void Faults::slowDisk() {
  Member& member = victim();
  member.jobTime = 100ms;
  timeline_.after(lasting(member.name() + " has a slow disk"), [&member] { member.jobTime = 1ms; });
}

// Draws.

Member& Faults::victim() {
  Member* leader = timeline_.oneIn(2) ? cluster_.leader() : nullptr;
  return leader ? *leader : timeline_.oneOf(cluster_.members);
}

Member* Faults::awakeMember() {
  Member& member = timeline_.oneOf(cluster_.members);
  return member.isAwake() ? &member : nullptr;
}

Duration Faults::lasting(const std::string& what) {
  const Duration duration = std::min(timeline_.upTo(2s), end_ - timeline_.now());
  timeline_.note(what + " for " + std::to_string(duration / 1ms) + " ms");
  return duration;
}

}  // namespace raft::node::simulator
