// Seeded runs in an environment that stays slow, with default timers. Besides safety, they judge
// progress: no election without a fault, a leader soon after one, and a member that catches up.
#include <algorithm>
#include <format>
#include <vector>

#include "node/directory/file_kinds.h"
#include "node/simulator/environment.h"
#include "node/simulator/run.h"
#include "node/simulator/swarm.h"
#include "raft/drawn_term.h"
#include "wal/format.h"

namespace raft::node::simulator {

namespace {

// Each order of magnitude is about as likely as the others.
std::uint64_t anyMagnitude(Random& random, std::uint64_t least, std::uint64_t most) {
  std::uint64_t doublings = 1;
  while (least << doublings < most) ++doublings;
  const std::uint64_t floor = least << random.below(doublings);
  return std::min(floor + random.below(floor), most);
}

Environment drawEnvironment(Random random) {
  Environment drawn;
  drawn.syncTime = Duration(anyMagnitude(random, 100, 500'000));
  if (random.below(4) == 0) drawn.syncTime = random.between(100ms, 500ms);
  drawn.diskBytesPerSecond = anyMagnitude(random, 20'000'000, 1'000'000'000);
  if (random.below(2) == 0) drawn.roundTrip = random.between(0ms, 200ms);
  drawn.linkBytesPerSecond = anyMagnitude(random, 62'500, 100'000'000);
  if (random.below(8) == 0) drawn.linkBytesPerSecond = 62'500 + random.below(62'500);
  if (random.below(4) == 0) drawn.lookupTime = random.between(0s, 2s);
  return drawn;
}

Settings drawSlowSettings(Random random) {
  return {.snapshotAfterBytes = std::uint64_t{1000} << random.below(3),
          .segmentBytes = std::uint64_t{4096} << random.below(5),
          .reserveBytes = 0};
}

class SlowRun {
 public:
  explicit SlowRun(std::uint64_t seed)
      : cluster_(seed, drawFounders(seed, Profile::Slow),
                 drawSlowSettings(Random::stream(seed, 2, 0))),
        swarm_(cluster_, seed, Profile::Slow),
        environment_(drawEnvironment(Random::stream(seed, 3, 0))) {
    environment_.applyTo(cluster_);
    timeline_.note(environment_.text());
    timeline_.disturb(environment_.lookupTime);  // founders wait for each other
  }

  void play() {
    const bool areAlike = timeline_.oneIn(2);
    for (SimulatedMember& member : cluster_.members) {
      if (!areAlike) member.syncTime = timeline_.upTo(environment_.syncTime);
      member.onStep = [this](const Effects&, const Server& server) { judgeTerm(server); };
      member.onEvent = [this, &member](const Event& event) { noteTransfer(member, event); };
      start(member);
    }
    awaitService("the start");
    keepCalling();
    using Trial = std::pair<const char*, void (SlowRun::*)()>;
    std::vector<Trial> trials{{"crash", &SlowRun::loseLeader},
                              {"fetch", &SlowRun::leaveBehind},
                              {"new IP addresses", &SlowRun::changeAllIps},
                              {"outage without names", &SlowRun::loseNamesAndNetwork}};
    std::erase_if(trials, [this](const Trial& it) { return !swarm_.has(it.first); });
    do {
      const auto [row, trial] = timeline_.oneOf(trials);
      if (isGoing() && swarm_.strikes(row)) (this->*trial)();
    } while (timeline_.oneIn(4));
    if (isGoing()) cluster_.checks.finish();
  }

  const Timeline& timeline() const { return timeline_; }

 private:
  // Trials. Each begins and ends with all members in service.

  void loseLeader() {
    SimulatedMember& lost = leader();
    timeline_.run(timeline_.upTo(300ms));
    crash(lost, timeline_.oneIn(2) ? Crash::Kill : Crash::PowerCut);
    awaitService("the loss of the leader");
    start(lost);
    awaitCatchingUp(lost);
  }

  // Meanwhile the others compact their logs, and the leader may need each of them.
  void leaveBehind() {
    SimulatedMember& laggard = cluster_.members[leader().number() % cluster_.members.size()];
    crash(laggard, Crash::Kill);
    const Index end = leader().status().commitIndex;
    const auto hasApplied = [&](const SimulatedMember& member) {
      return !member.isUp() || member.status().lastApplied > end + 10;
    };
    await([&] { return std::ranges::all_of(cluster_.members, hasApplied); }, patience(),
          "nothing is applied");
    ballastBytes_ = timeline_.random.below(800'000);
    leader().contents.ballastBytes = ballastBytes_;
    for (SimulatedMember& member : cluster_.members) {
      if (member.isUp()) member.snapshot(patience());
    }
    const auto hasCompacted = [&](const SimulatedMember& member) {
      return !member.isUp() || member.status().snapshotIndex > end;
    };
    await([&] { return std::ranges::all_of(cluster_.members, hasCompacted); }, patience(),
          "not all members have saved a snapshot");
    start(laggard);
    if (timeline_.oneIn(2)) keepResetting(laggard, timeline_.upTo(6s));
    awaitCatchingUp(laggard);
    isResetting_ = false;
    leader().contents.ballastBytes = ballastBytes_ = 0;
  }

  // As in a rolling restart of pods, whose names follow late.
  void changeAllIps() {
    timeline_.run(4s);  // until then, a connection may still lead to a machine without power
    awaitAllLinks();
    for (SimulatedMember& member : cluster_.members) {
      if (!isGoing()) return;
      crash(member, Crash::Kill);
      member.ip = std::format("10.0.1.{}", ++newIps_);
      cluster_.network.staleNames.insert(member.settings.address);
      start(member);
      awaitService("a new IP address");
      awaitAllLinks();
    }
    cluster_.network.staleNames.clear();
  }

  void loseNamesAndNetwork() {
    const std::vector<std::string> all = cluster_.addresses();
    timeline_.note("no name resolves, and the network is down");
    cluster_.network.unknownNames = {all.begin(), all.end()};
    calmTerm_.reset();
    for (const SimulatedMember& member : cluster_.members) cluster_.isolate(member, 4s);
    timeline_.run(4s);
    awaitService("an outage without names");
    cluster_.network.unknownNames.clear();
  }

  // Steps of the trials.

  void start(SimulatedMember& member) {
    if (const Result<> started = member.start(); !started) timeline_.fail(started.error().message);
  }

  void crash(SimulatedMember& member, Crash how) {
    if (&member == &leader()) calmTerm_.reset();
    member.crash(how);
    if (how == Crash::PowerCut) cluster_.network.staleNames.insert(member.settings.address);
  }

  void keepCalling() {
    timeline_.after(timeline_.upTo(100ms), [this] {
      SimulatedMember& member = timeline_.oneOf(cluster_.members);
      const ClientRequest write{.key = timeline_.random.below(Contents::keys),
                                .value = std::format("{}{}", ++values_, std::string(50, '.'))};
      if (member.isUp() && calmTerm_) member.call(write, 5s);
      keepCalling();
    });
  }

  void keepResetting(SimulatedMember& member, Duration pause) {
    isResetting_ = true;
    timeline_.after(pause, [this, &member] {
      if (!isResetting_) return;
      timeline_.note("the connections of " + member.name() + " are reset");
      cluster_.network.reset(member.number());
      keepResetting(member, 6s);
    });
  }

  // The judge.

  // For an election, also after a split vote, or for a write and a snapshot.
  Duration patience() const {
    return 5s + environment_.lookupTime + (40 * (environment_.syncTime + environment_.roundTrip));
  }

  // Each explains the elections until one is won, and the priorities of the leaders rise with it.
  void noteTransfer(const SimulatedMember& leader, const Event& event) {
    const auto* transfer = std::get_if<event::PriorityTransfer>(&event);
    if (transfer && transfer->priority > leader.settings.priority)
      transferredTerm_ = leader.status().term + 1;
  }

  void judgeTerm(const Server& server) {
    const Term term = numberOf(server.currentTerm);
    if (transferredTerm_ > wonTerm_) transferredTerm_ = std::max(transferredTerm_, term);
    if (server.isLeader()) wonTerm_ = std::max(wonTerm_, term);
    if (!calmTerm_ || term <= std::max(*calmTerm_, transferredTerm_)) return;
    timeline_.fail(
        std::format("member {} begins term {}, although the leader is healthy", server.id, term));
  }

  // Asking for a status takes long, so it does not ask after each event.
  void await(const std::function<bool()>& holds, Duration limit, const std::string& otherwise) {
    const Time end = timeline_.now() + limit;
    while (isGoing() && !holds()) {
      if (timeline_.now() > end)
        timeline_.fail(std::format("after {} ms, {}", limit / 1ms, otherwise));
      timeline_.run(50ms);
    }
  }

  // All members that run have applied an entry of one leader.
  void awaitService(const std::string& cause) {
    Term term = 0;
    Index before = 0;
    const auto follows = [&](const SimulatedMember& member) {
      const Status status = member.status();
      return !member.isUp() ||
             (status.term == term && status.leader && status.lastApplied > before);
    };
    const auto serves = [&] {
      SimulatedMember* found = cluster_.leader();
      if (!found) return false;
      const Status status = found->status();
      if (std::exchange(term, status.term) != status.term) {
        before = status.commitIndex;
        found->call({}, patience());
      }
      return std::ranges::all_of(cluster_.members, follows);
    };
    await(serves, patience(), "no leader serves all members since " + cause);
    calmTerm_ = term;
  }

  // Afterwards each member has stored the IP addresses of all others.
  void awaitAllLinks() {
    const auto isLinked = [](const SimulatedMember& member) {
      return std::ranges::all_of(member.status().members, &MemberStatus::answers);
    };
    await([&] { return std::ranges::all_of(cluster_.members, isLinked); }, patience(),
          "not all members are connected");
    const auto hasStoredAll = [this](const SimulatedMember& member) {
      const std::string text = member.folder.files()[fileName(FileKind::Addresses)];
      return std::ranges::all_of(cluster_.members, [&](const SimulatedMember& other) {
        return &other == &member || text.contains(other.ip + ":");
      });
    };
    await([&] { return std::ranges::all_of(cluster_.members, hasStoredAll); }, patience(),
          "not all members have stored the addresses of their peers");
    timeline_.run(100ms + (4 * environment_.syncTime));
  }

  void awaitCatchingUp(SimulatedMember& member) {
    cluster_.network.staleNames.erase(member.settings.address);
    const Index end = leader().status().commitIndex;
    const Duration onLink = timeFor(ballastBytes_, environment_.linkBytesPerSecond);
    await([&] { return member.status().lastApplied >= end; }, (2 * onLink) + patience(),
          member.name() + " has not caught up");
  }

  SimulatedMember& leader() { return cluster_.leader() ? *cluster_.leader() : cluster_.members[0]; }
  bool isGoing() const { return timeline_.failure().empty(); }

  Cluster cluster_;
  Timeline& timeline_ = cluster_.timeline;
  Swarm swarm_;
  const Environment environment_;
  std::optional<Term> calmTerm_ = {};  // while no fault excuses an election
  Term transferredTerm_ = 0;
  Term wonTerm_ = 0;
  std::uint64_t ballastBytes_ = 0;
  std::uint64_t values_ = 0;
  std::uint32_t newIps_ = 0;
  bool isResetting_ = false;
};

}  // namespace

Outcome runSlowly(std::uint64_t seed) {
  SlowRun run(seed);
  return outcomeOf(run.timeline(), [&] { run.play(); });
}

}  // namespace raft::node::simulator
