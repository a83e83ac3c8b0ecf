#include "node/simulator/nemesis.h"

#include <algorithm>
#include <array>
#include <format>
#include <utility>

namespace raft::node::simulator {

Nemesis::Nemesis(Swarm& swarm, std::function<void(SimulatedMember&)> burst)
    : swarm_(swarm), burst_(std::move(burst)) {}

void Nemesis::begin(Time end, Duration maxGap, const Actions& more) {
  if (swarm_.strikes("no random fault")) return;
  end_ = end;
  faults_.clear();
  for (const Actions& some : {swarm_.actionsOf(*this), more}) {
    for (const auto& fault : some)
      faults_.insert(faults_.end(), 1 + timeline_.random.below(3), fault);
  }
  if (!faults_.empty()) next(maxGap);
  timeline_.at(end_, [this] {
    for (SimulatedMember& member : cluster_.members) member.cancelCrash();
  });
}

void Nemesis::next(Duration maxGap) {
  timeline_.after(timeline_.upTo(timeline_.oneIn(4) ? 30ms : maxGap), [this, maxGap] {
    if (isOver()) return;
    timeline_.disturb();
    timeline_.oneOf(faults_)();
    next(maxGap);
  });
}

// Crashes.

void Nemesis::countIfRises(std::string_view counter) {
  swarm_.countIfRises([this, counter] { return timeline_.counters[counter]; });
}

void Nemesis::crashOne() { victim().crash(anyCrash()); }

void Nemesis::crashSeveral() {
  const bool all = timeline_.oneIn(2);
  for (SimulatedMember& member : cluster_.members) {
    if (all || timeline_.oneIn(2)) member.crash(anyCrash());
  }
}

void Nemesis::crashInJob() {
  countIfRises("crashes in a job");
  constexpr std::array workers{Worker::Log, Worker::Machine, Worker::Transfer};
  const Worker worker = timeline_.oneOf(workers);
  const bool isAny = worker == Worker::Transfer && victims.empty();  // a leader fetches nothing
  SimulatedMember& member = isAny ? timeline_.oneOf(cluster_.members) : victim();
  if (worker == Worker::Transfer) leaveBehind(member);
  timeline_.note(member.name() + " will crash in a job");
  const Crash crash = anyCrash();
  member.crashAfter(1 + timeline_.random.below(timeline_.oneIn(2) ? 4 : 20), crash, worker);
}

// While the member is down, the leader compacts its log. So the member needs a snapshot.
void Nemesis::leaveBehind(SimulatedMember& member) {
  member.crash(Crash::Kill);
  if (SimulatedMember* leader = cluster_.leader()) burst_(*leader);
  timeline_.after(100ms, [this] {
    SimulatedMember* leader = cluster_.leader();
    if (leader != nullptr && leader->isAwake()) leader->snapshot(4s);
  });
}

// All lose power at about the same write.
void Nemesis::crashAllInJobs() {
  countIfRises("crashes in a job");
  timeline_.note("all will lose power in a job");
  for (SimulatedMember& member : cluster_.members) {
    member.crashAfter(1 + timeline_.random.below(4), Crash::PowerCut, Worker::Log);
  }
}

// The first operation of most jobs is a write, and the second its sync.
void Nemesis::tearWrite() {
  countIfRises("crashes in a job");
  for (SimulatedMember& member : cluster_.members) {
    if (timeline_.oneIn(3)) continue;
    timeline_.note(member.name() + " will lose power in a write");
    member.crashAfter(1, Crash::PowerCut, Worker::Log);
    burst_(member);
  }
}

// The second process reads what the first has not synced.
void Nemesis::crashTwice() {
  countIfRises("crashes in a job");
  SimulatedMember& member = victim();
  timeline_.note(member.name() + " will be killed in a job, and later lose power");
  member.crashAfter(1 + timeline_.random.below(3), Crash::Kill, Worker::Log);
  timeline_.after(timeline_.upTo(500ms), [this, &member] {
    if (!isOver()) member.crash(Crash::PowerCut);
  });
}

void Nemesis::killInStore() {
  constexpr std::array calls{StoreCall::Apply, StoreCall::Commit, StoreCall::Load};
  killIn(timeline_.oneOf(calls));
}

void Nemesis::killInSync() { killIn(StoreCall::Sync); }

void Nemesis::killIn(StoreCall call) {
  SimulatedMember& member = victim();
  if (!member.keepsState) return;
  timeline_.note(member.name() + " will be killed in a call of its store");
  if (call == StoreCall::Load) leaveBehind(member);
  member.killIn(call);
  countIfRises("kills in a store");
}

// Time and the network.

void Nemesis::pause() {
  SimulatedMember& member = victim();
  if (!member.isUp()) return;
  const Duration duration = drawDuration(member.name() + " is paused");
  member.pause(duration);
  // Then clients reach it before it learns of a new leader.
  if (timeline_.oneIn(2)) cluster_.isolate(member, duration + 50ms);
  timeline_.after(duration, [this, &member] { burst_(member); });
}

void Nemesis::suspend() {
  SimulatedMember& member = victim();
  if (!member.isAwake()) return;
  const Duration duration = drawDuration(member.name() + " is suspended");
  member.suspend(duration);
  cluster_.isolate(member, duration + timeline_.upTo(50ms));
  timeline_.after(duration, [this, &member] { burst_(member); });
}

void Nemesis::jumpClock() {
  SimulatedMember& member = victim();
  const Duration farthest = timeline_.oneIn(2) ? 8h : Duration(3s);
  member.wallOffset = timeline_.upTo(2 * farthest) - farthest;
  timeline_.note(std::format("{}'s wall clock jumps to {} ms from the true time", member.name(),
                             member.wallOffset / 1ms));
  if (timeline_.oneIn(2))
    timeline_.after(timeline_.upTo(1s), [&member] { member.wallOffset = {}; });
  if (timeline_.oneIn(2)) return;
  timeline_.after(timeline_.upTo(2s), [this] {
    SimulatedMember* asked = awakeMember();
    if (asked != nullptr && !isOver()) asked->setTime(2s);
  });
}

void Nemesis::bootWithClockAhead() {
  SimulatedMember& member = cluster_.members.front();
  if (cluster_.members.size() < 3) return;  // the others' clocks must outvote it
  member.crash(Crash::PowerCut);
  member.wallOffset = 48h;
  cluster_.isolate(member, drawDuration(member.name() + " is two days ahead, and offline"));
  timeline_.at(end_, [&member] { member.wallOffset = {}; });
}

// What is on its way gets lost, so the member may need a snapshot.
void Nemesis::disconnect() {
  const SimulatedMember& member = victim();
  cluster_.network.reset(member.number());
  cluster_.isolate(member, drawDuration(member.name() + " loses its connections"));
}

void Nemesis::isolate() {
  SimulatedMember& member = victim();
  cluster_.isolate(member, drawDuration(member.name() + " is isolated"));
}

void Nemesis::cutOneWay() {
  const SimulatedMember& from = victim();
  const SimulatedMember& to = victim();
  if (&from == &to) return;
  cluster_.network.hold(from.number(), to.number(),
                        drawDuration(to.name() + " does not hear " + from.name()));
}

void Nemesis::partition() {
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

void Nemesis::breakConnections() {
  timeline_.note("connections break");
  for (std::uint64_t left = 1 + timeline_.random.below(4); left > 0; --left) {
    if (SimulatedMember* member = awakeMember()) burst_(*member);
    timeline_.after(timeline_.upTo(10ms), [this] { cluster_.network.breakOne(); });
  }
}

void Nemesis::garbleBytes() {
  SimulatedMember& member = victim();
  member.onReceive = [this, &member, isDone = false](LinkId, std::string& bytes) mutable {
    if (std::exchange(isDone, true) || isOver()) return;
    swarm_.count("garbled bytes");
    timeline_.note("a bit flips on the way to " + member.name());
    timeline_.oneOf(bytes) ^= 1;
  };
}

// The others get a false hint, as from a firewall that rejects their packets.
void Nemesis::feignCrash() {
  const SimulatedMember* member = cluster_.leader();
  if (member == nullptr) return;
  const Duration duration = drawDuration(member->name() + " seems to have crashed");
  cluster_.network.reset(member->number(), duration);
  if (timeline_.oneIn(2)) cluster_.network.holdAllFrom(member->number(), duration);
}

void Nemesis::delayTransfer() {
  SimulatedMember* leader = cluster_.leader();
  if (leader != nullptr && leader->isAwake()) delayTransferOf(*leader);
}

// The TimeoutNow may arrive after the leader has aborted the transfer.
Duration Nemesis::delayTransferOf(SimulatedMember& leader) {
  const SimulatedMember& next = timeline_.oneOf(cluster_.members);
  const Duration delay = timeline_.upTo(1500ms);
  cluster_.network.hold(leader.number(), next.number(), delay);
  cluster_.network.hold(next.number(), leader.number(), delay + 100ms);
  leader.transfer(next.lastId(), 100ms);
  return delay;
}

void Nemesis::cutOffLeader() {
  if (SimulatedMember* leader = cluster_.leader()) cutOff(*leader);
}

void Nemesis::cutOff(SimulatedMember& leader) {
  Network& network = cluster_.network;
  const Duration duration = timeline_.upTo(1500ms);
  timeline_.note(std::format("{} is cut off for up to {} ms", leader.name(), duration / 1ms));
  if (leader.isUp() && timeline_.oneIn(2)) leader.pause(duration);
  if (timeline_.oneIn(2)) network.reset(leader.number(), duration);  // a false hint of a crash
  for (const SimulatedMember& other : cluster_.members) {
    if (timeline_.oneIn(4)) continue;
    network.hold(leader.number(), other.number(), timeline_.oneIn(4) ? duration / 2 : duration);
    network.hold(other.number(), leader.number(), timeline_.oneIn(2) ? duration / 4 : duration);
  }
}

// Random choices.

SimulatedMember& Nemesis::victim() {
  if (!victims.empty()) return *timeline_.oneOf(victims);
  SimulatedMember* leader = timeline_.oneIn(2) ? cluster_.leader() : nullptr;
  return leader ? *leader : timeline_.oneOf(cluster_.members);
}

SimulatedMember* Nemesis::awakeMember() {
  SimulatedMember& member = timeline_.oneOf(cluster_.members);
  return member.isAwake() ? &member : nullptr;
}

Duration Nemesis::drawDuration(const std::string& what) {
  const Duration duration = timeline_.oneIn(4) && swarm_.strikes("long fault")
                                ? timeline_.upTo(8s)
                                : std::min(timeline_.upTo(2s), end_ - timeline_.now());
  timeline_.disturb(duration);
  timeline_.note(what + " for " + std::to_string(duration / 1ms) + " ms");
  return duration;
}

}  // namespace raft::node::simulator
