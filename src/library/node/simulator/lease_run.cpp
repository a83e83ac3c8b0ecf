// Seeded runs that depose one leader after another, among members with unequal timeouts. Several
// faults come within one lease, which they seldom do in the other runs.
#include <format>

#include "node/simulator/nemesis.h"
#include "node/simulator/run.h"

namespace raft::node::simulator {

namespace {

class LeaseRun {
 public:
  explicit LeaseRun(std::uint64_t seed)
      : cluster_(seed, drawFounders(seed, Profile::Leases)),
        swarm_(cluster_, seed, Profile::Leases) {
    cluster_.network.mayDropDials = false;
  }

  const Timeline& timeline() const { return timeline_; }
  void play() {
    for (SimulatedMember& member : cluster_.members) start(member);
    nemesis_.begin(endOfFaults, 2s);
    for (int round = 0; round < 3; ++round) {
      timeline_.runUntil([this] { return cluster_.leader() != nullptr; }, 5s);
      callFor(timeline_.upTo(600ms));
      if (SimulatedMember* leader = cluster_.leader()) depose(*leader);
      callFor(timeline_.upTo(longestFault));
    }
    timeline_.run(std::max(longestFault, endOfFaults - timeline_.now()));
    for (SimulatedMember& member : cluster_.members) {
      if (!timeline_.failure().empty()) return;
      const auto reply = cluster_.await(member.call({.kind = ClientRequest::Kind::Read}, 30s));
      if (!reply) timeline_.fail("long after the faults, a read fails: " + reply.error().message);
    }
    cluster_.checks.finish();
  }

 private:
  static constexpr Duration longestFault = 1500ms;
  static constexpr Time endOfFaults = 3s;  // of the swarm

  void start(SimulatedMember& member) {
    if (const Result<> started = member.start(); !started) timeline_.fail(started.error().message);
  }

  void callFor(Duration duration) {
    using enum ClientRequest::Kind;
    const Time end = timeline_.now() + duration;
    while (timeline_.now() < end && timeline_.failure().empty()) {
      SimulatedMember& member = timeline_.oneOf(cluster_.members);
      if (member.isAwake())
        member.call(
            {.kind = timeline_.oneIn(3) ? Write : Read, .value = std::format("{}", ++values_)}, 1s);
      timeline_.run(timeline_.upTo(200ms));
    }
  }

  void depose(SimulatedMember& leader) {
    if (leader.isAwake() && timeline_.oneIn(4)) {
      const Duration delay = nemesis_.delayTransferOf(leader);
      timeline_.run(delay + timeline_.upTo(50ms));
    }
    if (timeline_.oneIn(3)) restartFollowersOf(leader);
    nemesis_.cutOff(leader);
    if (timeline_.oneIn(3)) restartFollowersOf(leader);
  }

  void restartFollowersOf(const SimulatedMember& leader) {
    for (std::uint64_t left = 1 + timeline_.random.below(2); left > 0; --left) {
      for (SimulatedMember& member : cluster_.members) {
        if (&member == &leader || timeline_.oneIn(4)) continue;
        member.crash(timeline_.oneIn(2) ? Crash::Kill : Crash::PowerCut);
        start(member);
      }
      timeline_.run(timeline_.upTo(200ms));
    }
  }

  Cluster cluster_;
  Timeline& timeline_ = cluster_.timeline;
  Swarm swarm_;
  Nemesis nemesis_{swarm_};
  std::uint64_t values_ = 0;
};

}  // namespace

Outcome runWithLeases(std::uint64_t seed) {
  LeaseRun run(seed);
  return outcomeOf(run.timeline(), [&] { run.play(); });
}

}  // namespace raft::node::simulator
