// Seeded runs that depose one leader after another, among members with unequal timeouts. Several
// faults come within one lease, which they seldom do in the other runs.
#include <algorithm>
#include <array>
#include <map>

#include "node/links/frame.h"
#include "node/links/protocol.h"
#include "node/simulator/cluster.h"
#include "node/simulator/run.h"
#include "raft/wire.h"

namespace raft::node::simulator {

namespace {

// Holds both sides to the grants on the wire, also where no election follows from a breach.
class GrantJudge {
 public:
  explicit GrantJudge(Cluster& cluster) : cluster_(cluster) {
    for (SimulatedMember& member : cluster.members) {
      Voter& voter = voters_[member.number()];
      member.onSend = [this, &member](std::string_view bytes) { sent(member, bytes); };
      member.onStep = [this, &voter](const Effects& effects, const Server& server) {
        stepped(voter, effects, server);
      };
      member.afterTurn = [&voter] { voter.termAtLastTurn = voter.term; };
      member.onDown = [&voter] { voter = {.boundUntil = voter.boundUntil}; };
    }
  }

 private:
  struct Voter {
    Time boundUntil = {};
    Term term = 0;
    Term termAtLastTurn = 0;
  };

  void sent(const SimulatedMember& member, std::string_view bytes) {
    while (const auto body = takeFrame(bytes, maxFrameBytes).value_or(std::nullopt)) {
      const Packet packet = wire::valueOf<Packet>(*body).value_or(Ping{});
      if (const auto* request = std::get_if<LeaseRequest>(&packet))
        askedAt_.try_emplace({request->term, request->sentAt}, timeline_.now());
      if (const auto* grant = std::get_if<LeaseGrant>(&packet)) granted(member, *grant);
    }
  }

  void granted(const SimulatedMember& member, const LeaseGrant& grant) {
    Voter& voter = voters_[member.number()];
    if (grant.request.term < voter.termAtLastTurn)
      timeline_.fail(member.name() + " grants a lease for a term that it has left");
    const Time asked = askedAt_.at({grant.request.term, grant.request.sentAt});
    voter.boundUntil = std::max(voter.boundUntil, asked + Duration(grant.microseconds));
    timeline_.at(voter.boundUntil, [this] { checkHolders(); });
  }

  // Each election but that of a transfer begins with pre-votes.
  void stepped(Voter& voter, const Effects& effects, const Server& server) {
    voter.term = server.currentTerm;
    if (!server.is<Follower>()) voter.boundUntil = {};  // its leader has told it to stand
    if (timeline_.now() >= voter.boundUntil) return;
    for (const Send& each : effects.send) {
      const Message& message = each.envelope.message;
      const auto* answer = std::get_if<PreVote::Response>(&message);
      if (answer ? answer->voteGranted : std::holds_alternative<PreVote::Request>(message))
        timeline_.fail(words("member ", server.id, " joins an election despite its promise"));
    }
  }

  void checkHolders() {
    for (const SimulatedMember& member : cluster_.members) {
      const Node* node = member.runningNode();
      if (node == nullptr || !node->holdsLease()) continue;
      const auto bound = std::ranges::count_if(voters_, [&](const auto& each) {
        return each.first == member.number() || timeline_.now() < each.second.boundUntil;
      });
      if (2 * bound <= std::ssize(voters_))
        timeline_.fail(member.name() + " holds a lease without the promises of a majority");
    }
  }

  Cluster& cluster_;
  Timeline& timeline_ = cluster_.timeline;
  std::map<std::uint32_t, Voter> voters_ = {};
  std::map<std::pair<Term, std::uint64_t>, Time> askedAt_ = {};
};

class LeaseRun {
 public:
  explicit LeaseRun(std::uint64_t seed) : cluster_(seed, seed % 4 == 0 ? 5 : 3) {
    cluster_.drawLeases();
    cluster_.network.mayDropDials = false;
    timeline_.note(words("seed ", seed));
  }

  const Timeline& timeline() const { return timeline_; }
  void play() {
    for (SimulatedMember& member : cluster_.members) start(member);
    for (int round = 0; round < 3; ++round) {
      timeline_.runUntil([this] { return cluster_.leader() != nullptr; }, 5s);
      callFor(timeline_.upTo(600ms));
      if (SimulatedMember* leader = cluster_.leader()) depose(*leader);
      callFor(timeline_.upTo(longestFault));
    }
    timeline_.run(longestFault);
    for (SimulatedMember& member : cluster_.members) {
      if (!timeline_.failure().empty()) return;
      const auto reply = cluster_.await(member.call({.kind = ClientRequest::Kind::Read}, 30s));
      if (!reply) timeline_.fail("long after the faults, a read fails: " + reply.error().message);
    }
    cluster_.checks.finish();
  }

 private:
  static constexpr Duration longestFault = 1500ms;

  void start(SimulatedMember& member) {
    constexpr std::array timeouts{150ms, 300ms, 800ms};
    constexpr std::array syncTimes{0ms, 0ms, 0ms, 40ms};
    member.settings.electionTimeout = timeline_.oneOf(timeouts);
    member.syncTime = timeline_.oneOf(syncTimes);
    if (const Result<> started = member.start(); !started) timeline_.fail(started.error().message);
  }

  void callFor(Duration duration) {
    using enum ClientRequest::Kind;
    const Time end = timeline_.now() + duration;
    while (timeline_.now() < end && timeline_.failure().empty()) {
      SimulatedMember& member = timeline_.oneOf(cluster_.members);
      if (member.isAwake())
        member.call({.kind = timeline_.oneIn(3) ? Write : Read, .value = words(++values_)}, 1s);
      timeline_.run(timeline_.upTo(200ms));
    }
  }

  void depose(SimulatedMember& leader) {
    if (leader.isAwake() && timeline_.oneIn(4)) transferLate(leader);
    if (timeline_.oneIn(3)) restartFollowersOf(leader);
    cutOff(leader);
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

  // The TimeoutNow may arrive after the leader has aborted the transfer.
  void transferLate(SimulatedMember& leader) {
    const SimulatedMember& next = timeline_.oneOf(cluster_.members);
    const Duration delay = timeline_.upTo(longestFault);
    cluster_.network.hold(leader.number(), next.number(), delay);
    cluster_.network.hold(next.number(), leader.number(), delay + 100ms);
    leader.transfer(next.lastId(), 100ms);
    timeline_.run(delay + timeline_.upTo(50ms));
  }

  void cutOff(SimulatedMember& leader) {
    Network& network = cluster_.network;
    const Duration duration = timeline_.upTo(longestFault);
    timeline_.note(words(leader.name(), " is cut off for up to ", duration / 1ms, " ms"));
    if (timeline_.oneIn(2)) leader.pause(duration);
    if (timeline_.oneIn(2)) network.reset(leader.number(), duration);  // a false hint of a crash
    for (const SimulatedMember& other : cluster_.members) {
      if (timeline_.oneIn(4)) continue;
      network.hold(leader.number(), other.number(), timeline_.oneIn(4) ? duration / 2 : duration);
      network.hold(other.number(), leader.number(), timeline_.oneIn(2) ? duration / 4 : duration);
    }
  }

  Cluster cluster_;
  Timeline& timeline_ = cluster_.timeline;
  GrantJudge judge_{cluster_};
  std::uint64_t values_ = 0;
};

}  // namespace

Outcome runWithLeases(std::uint64_t seed) {
  LeaseRun run(seed);
  return outcomeOf(run.timeline(), [&] { run.play(); });
}

}  // namespace raft::node::simulator
