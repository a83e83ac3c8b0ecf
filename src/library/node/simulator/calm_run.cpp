// Seeded runs whose faults strike only standbys and learners. The voters serve their clients, hand
// over, and restart cleanly one at a time. calm_judge.h says what they must keep up.
#include <algorithm>
#include <format>
#include <functional>
#include <string>
#include <vector>

#include "node/simulator/calm_judge.h"
#include "node/simulator/nemesis.h"
#include "node/simulator/run.h"

namespace raft::node::simulator {

namespace {

Settings drawCalmSettings(Random random) {
  return {.snapshotAfterBytes = std::uint64_t{1000} << random.below(3),
          .segmentBytes = std::uint64_t{2048} << random.below(3),
          .blockBytes = 512,
          .reserveBytes = 0};
}

class CalmRun {
 public:
  explicit CalmRun(std::uint64_t seed)
      : cluster_(seed, drawFounders(seed, Profile::Calm),
                 drawCalmSettings(Random::stream(seed, 2, 0))),
        swarm_(cluster_, seed, Profile::Calm) {}

  const Timeline& timeline() const { return timeline_; }
  void play() {
    found();
    if (!isGoing()) return;
    judge_.watch(voters_);
    end_ = timeline_.now() + 5s;
    timeline_.disturb(5s);  // a slow standby is no calm one
    for (SimulatedMember* voter : voters_) keepCallingAt(*voter);
    for (int left = timeline_.oneIn(3) ? 2 : 1; left > 0 && swarm_.strikes("standby"); --left)
      addNonVoter().settings.standby = true;
    if (swarm_.strikes("long learner")) addNonVoter().syncTime = timeline_.upTo(2s);
    nemesis_.begin(end_, 1s);
    while (isGoing()) {
      timeline_.runUntil([this] { return judge_.isOver(); }, timeline_.upTo(1500ms));
      if (isGoing()) administer();
    }
    cluster_.checks.finish();
  }

 private:
  static constexpr std::uint64_t keys = 4;
  static constexpr std::uint64_t valueBytes = 300;
  static constexpr std::uint64_t stateBytes = (keys * valueBytes) + 1000;

  bool isGoing() const {
    return timeline_.failure().empty() && !judge_.isOver() && timeline_.now() < end_;
  }

  void found() {
    const auto isSlow = [](const SimulatedMember& it) { return it.syncTime != Duration(); };
    for (SimulatedMember& member : cluster_.members) {
      voters_.push_back(&member);
      // Each save ends before the next is due, or the member would fall behind by itself.
      member.settings.snapshotAfterBytes +=
          50 * (((20 * member.jobTime) + (4 * member.syncTime)) / 1ms);
      // The disk has room for all that the member needs, but not for the log of several seconds.
      // A history needs more, and so does the transfer of a store. Without a reserve, a
      // member does not watch its disk. A leader does keep its log for a voter with slow syncs.
      if (swarm_.has("reserve") && !swarm_.has("history") && !swarm_.has("stores on disk") &&
          std::ranges::none_of(cluster_.members, isSlow))
        member.folder.setCapacity(200'000);
      start(member);
    }
    for (SimulatedMember* voter : voters_) {
      if (isGoing() && !cluster_.await(voter->call({}, 15s)))
        timeline_.fail(voter->name() + " does not serve");
    }
  }

  void start(SimulatedMember& voter) {
    if (const Result<> started = voter.start(); !started) timeline_.fail(started.error().message);
  }

  ClientRequest drawCall() {
    if (timeline_.oneIn(4)) return {.kind = ClientRequest::Kind::Read};
    const std::uint64_t key = timeline_.random.below(keys);
    return {.key = key, .value = std::format("{:.<{}}", ++values_, valueBytes)};
  }

  bool isFarAhead(const SimulatedMember& caller) const {
    const auto isFarBehind = [&](const SimulatedMember* it) {
      return it->isUp() && judge_.serves(*it) &&
             it->runningNode()->lastApplied() + 4 < caller.runningNode()->lastApplied();
    };
    return std::ranges::any_of(voters_, isFarBehind);
  }

  // One call at a time, at the pace of the slowest voter, so that the load alone makes none wait.
  void keepCallingAt(SimulatedMember& voter) {
    timeline_.after(timeline_.upTo(100ms), [this, &voter] {
      if (!voter.isUp() || voter.isStopping() || isFarAhead(voter)) return keepCallingAt(voter);
      judge_.call(voter, drawCall(), [this, &voter] { keepCallingAt(voter); });
    });
  }

  // Standbys and learners.

  SimulatedMember& addNonVoter() {
    const std::vector<std::string> others = cluster_.addresses();
    SimulatedMember& member = cluster_.newMember();
    member.settings.join = others;
    if (timeline_.oneIn(3)) member.syncTime = timeline_.upTo(500ms);
    if (timeline_.oneIn(3)) cluster_.network.extraLatency[member.number()] = timeline_.upTo(200ms);
    member.onDown = [this, &member] {
      if (!timeline_.oneIn(5)) startSoon(member);
    };
    nemesis_.victims.push_back(&member);
    startSoon(member);
    keepCallingAtNonVoter(member);
    return member;
  }

  void startSoon(SimulatedMember& member) {
    timeline_.after(timeline_.upTo(500ms), [this, &member] {
      nemesis_.harmStart(member);
      const Result<> started = member.start();
      if (!started && started.error().code == Error::Code::Damaged) member.folder.undoFlips();
    });
  }

  void keepCallingAtNonVoter(SimulatedMember& member) {
    timeline_.after(timeline_.upTo(1s), [this, &member] {
      if (member.isAwake()) member.call(drawCall(), 1s);
      keepCallingAtNonVoter(member);
    });
  }

  // The operator.

  // A stop may meet a transfer, as it may meet one by priority.
  void administer() {
    SimulatedMember* leader = cluster_.leader();
    if (leader == nullptr) return;
    SimulatedMember* chosen = timeline_.oneOf(voters_);
    if (timeline_.oneIn(2) && swarm_.strikes("transfer")) {
      judge_.onTransfer();
      leader->transfer(chosen->lastId(), 100ms);
      timeline_.run(timeline_.upTo(2 * (cluster_.network.latency + chosen->jobTime)));
    } else if (timeline_.oneIn(2)) {
      chosen = leader;
    }
    if (voters_.size() >= 3 && swarm_.strikes("clean stop")) restart(*chosen);
  }

  // As in "Rolling restart" of docs/server/operating.md.
  void restart(SimulatedMember& voter) {
    voter.stop();
    await([&] { return !voter.isUp(); }, voter.name() + " does not stop");
    timeline_.run(timeline_.upTo(300ms));
    if (!isGoing()) return;
    start(voter);
    const auto isMissing = [](const MemberStatus& it) { return it.isVoter && !it.answers; };
    await(
        [&] {
          return judge_.serves(voter) && std::ranges::none_of(voter.status().members, isMissing);
        },
        voter.name() + " does not return");
  }

  void await(const std::function<bool()>& holds, const std::string& otherwise) {
    if (!timeline_.runUntil([&] { return judge_.isOver() || holds(); }, 15s))
      timeline_.fail(otherwise);
  }

  Cluster cluster_;
  Timeline& timeline_ = cluster_.timeline;
  CalmJudge judge_{cluster_, stateBytes};
  Swarm swarm_;
  Nemesis nemesis_{swarm_};
  std::vector<SimulatedMember*> voters_ = {};
  Time end_ = Time::max();
  std::uint64_t values_ = 0;
};

}  // namespace

Outcome runWithCalmVoters(std::uint64_t seed) {
  CalmRun run(seed);
  return outcomeOf(run.timeline(), [&] { run.play(); });
}

}  // namespace raft::node::simulator
