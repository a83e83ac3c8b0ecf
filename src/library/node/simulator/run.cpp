#include "node/simulator/run.h"

#include <algorithm>
#include <array>
#include <iostream>
#include <ranges>

#include "node/directory/file_kinds.h"
#include "node/simulator/copies.h"
#include "node/simulator/faults.h"
#include "node/simulator/health_check.h"
#include "node/simulator/idle_checks.h"
#include "node/simulator/lock_check.h"
#include "node/simulator/recovery_checks.h"
#include "node/simulator/retries.h"
#include "raft/assert.h"
#include "wal/format.h"

namespace raft::node::simulator {

namespace {

constexpr Time endOfFaults = 6s;
constexpr Duration timeToRecover = 15s;

Settings drawSettings(Random random) {
  return {.snapshotAfterBytes = std::uint64_t{300} << random.below(6),
          .segmentBytes = std::uint64_t{512} << random.below(5),
          .blockBytes = std::uint32_t{32} << random.below(4),
          .reserveBytes = 0};
}

bool isVoter(const SimulatedMember* member) {
  const Status status = member->status();
  const auto own = std::ranges::find(status.members, status.id, &MemberStatus::id);
  return own != status.members.end() && own->isVoter;
}

class Run {
 public:
  explicit Run(std::uint64_t seed)
      : cluster_(seed, drawFounders(seed, Profile::Faults),
                 drawSettings(Random::stream(seed, 2, 0))),
        swarm_(cluster_, seed, Profile::Faults) {}

  void play() {
    const std::uint64_t founders = cluster_.members.size();
    Faults faults(swarm_, [this](SimulatedMember& member) { burst(member); });
    faults.injectUntil(endOfFaults);
    Copies copies(swarm_, endOfFaults);
    const Retries retries(swarm_, endOfFaults);
    keepCalling();
    timeline_.run(endOfFaults.sinceOrigin());
    timeline_.run(
        std::max(timeline_.disturbedUntil().value_or(Time()) - timeline_.now(), Duration()));
    recoverBy_ = timeline_.now() + timeToRecover;
    newestVersion_ = faults.newestVersion();
    injectAlone("broken fetch", [&] { faults.breakFetchHalfway(*timeline_.oneOf(examined_)); });
    injectAlone("stalled commit", [&] { faults.stallCommit(); });
    injectAlone("sick minority", [&] { checkThatOnlyStoringMembersCount(cluster_, examined_); });
    do {
      recover();
      checkThatALockEndsOnTime(cluster_);
      checkIdleMembers();
    } while (timeline_.failure().empty() && hasLatecomer());
    const std::vector<SimulatedMember*> members = listedMembers();
    for (SimulatedMember& member : cluster_.members) {
      const bool belongs = std::ranges::count(members, &member) > 0;
      if (belongs && member.number() > founders) ++timeline_.counters["members added"];
      if (!belongs && member.mayStop) ++timeline_.counters["members removed"];
    }
    faults.endRestarts();
    copies.check(members);
    checkMajority(members);
    stopAll();
    for (SimulatedMember* member : members) {
      if (member->keepsState && timeline_.failure().empty()) member->checkRecovery();
      if (timeline_.failure().empty()) checkRecoveryUnderFaults(*member, timeline_);
    }
    if (timeline_.failure().empty()) cluster_.checks.finish();
  }

  const Timeline& timeline() const { return timeline_; }

 private:
  void keepCalling() {
    timeline_.after(timeline_.upTo(timeline_.oneIn(2) ? 10ms : 200ms), [this] {
      if (timeline_.now() >= endOfFaults) return;
      burst(timeline_.oneOf(cluster_.members));
      // Clients that get answers call more often.
      if (timeline_.oneIn(2) && cluster_.leader()) burst(timeline_.oneOf(cluster_.members));
      keepCalling();
    });
  }

  void burst(SimulatedMember& member) {
    for (std::uint64_t left = 1 + timeline_.random.below(3); left > 0; --left) call(member);
  }

  void call(SimulatedMember& member) {
    if (!member.isAwake() || timeline_.now() >= endOfFaults) return;
    const ClientRequest request = drawRequest(member);
    const Duration timeout = timeline_.upTo(timeline_.oneIn(8) ? 30ms : 4s);
    member.call(request, timeout, [this, &member] {
      if (timeline_.oneIn(5)) call(member);
    });
  }

  ClientRequest drawRequest(const SimulatedMember& member) {
    using enum ClientRequest::Kind;
    constexpr std::array kinds{Write, Append, Append, CompareAndSet, Read, Read};
    ClientRequest request{timeline_.oneOf(kinds), timeline_.random.below(Contents::keys)};
    request.value = std::to_string(++values_) + ",";
    if (timeline_.oneIn(10)) request.value.append(timeline_.random.below(600), '.');
    if (request.kind == CompareAndSet) request.expected = member.contents.values.at(request.key);
    request.isForBackup = timeline_.oneIn(8);
    return request;
  }

  // The members that the leader lists.
  std::vector<SimulatedMember*> listedMembers() {
    std::vector<SimulatedMember*> found;
    const SimulatedMember* leader = cluster_.leader();
    if (!leader) return found;
    const std::vector<MemberStatus> listed = leader->status().members;
    for (SimulatedMember& member : cluster_.members) {
      const ServerId id = member.status().id;
      if (member.isChecked && std::ranges::count(listed, id, &MemberStatus::id) > 0)
        found.push_back(&member);
    }
    return found;
  }

  // The last checks require that each member has served, but one may be admitted at any time.
  bool hasLatecomer() {
    return std::ranges::any_of(listedMembers(), [this](const SimulatedMember* member) {
      return std::ranges::count(examined_, member) == 0;
    });
  }

  // One more fault, once the cluster has recovered.
  void injectAlone(std::string_view row, const std::function<void()>& fault) {
    if (!swarm_.has(row)) return;
    recover();
    if (!timeline_.failure().empty()) return;
    fault();
    recoverBy_ = timeline_.now() + timeToRecover;
  }

  void checkIdleMembers() {
    const Time began = timeline_.now();
    checkScrubs(cluster_, examined_);
    checkThatBudgetsAreWhole(cluster_, examined_);
    if (timeline_.oneIn(4) && !hasLatecomer()) checkLongRead(cluster_, examined_);
    recoverBy_ += timeline_.now() - began;
  }

  void recover() {
    std::string problem;
    do {
      timeline_.run(300ms);
      problem = whyUnhealthy();
    } while (!problem.empty() && timeline_.failure().empty() && timeline_.now() < recoverBy_);
    if (problem.empty()) return;
    for (const SimulatedMember& member : cluster_.members) noteStatus(member);
    timeline_.fail("long after the faults, " + problem);
  }

  // Empty if each member whose state differs from a majority's knows it, and none other does.
  // Without a majority, all must report a difference.
  static std::string whyMisjudged(const std::vector<SimulatedMember*>& members) {
    std::vector<SimulatedMember*> voters = members;
    std::erase_if(voters, std::not_fn(isVoter));
    std::vector<SimulatedMember*> witnesses = voters;
    std::erase_if(witnesses, [](const SimulatedMember* one) {
      return one->folder.files().contains(fileName(FileKind::Unconfirmed));
    });
    for (const SimulatedMember* member : members) {
      const auto sameAs = [](const SimulatedMember* one,
                             const std::vector<SimulatedMember*>& among) {
        return std::ranges::count_if(among, [&](const SimulatedMember* other) {
          return other->contents.flaw == one->contents.flaw;
        });
      };
      const auto isInMajority = [&](const SimulatedMember* one) {
        return 2 * sameAs(one, witnesses) > std::ssize(voters);
      };
      const Status status = member->status();
      const bool allAgree = sameAs(member, members) == std::ssize(members);
      if (allAgree == (status.problemCode == Error::Code::Diverged)) {
        return member->name() + (allAgree ? " keeps its alarm" : " reports no difference");
      }
      if (std::ranges::any_of(members, isInMajority) &&
          isInMajority(member) == member->knowsItIsWrong()) {
        return member->name() + " misjudges whether it is wrong";
      }
      if (member->knowsItIsWrong() && status.role == RoleName::Leader) {
        return member->name() + " leads, although it is wrong";
      }
    }
    return {};
  }

  // Without a majority of equal states, nobody serves until an operator acts. A copy that joins
  // one side afterwards decides nothing.
  void mendSplit(const std::vector<SimulatedMember*>& members) {
    std::uint32_t voters = 0;
    std::array<std::uint32_t, 2> confirmed = {};  // the sound voters, and the flawed ones
    for (const SimulatedMember* member : members | std::views::filter(isVoter)) {
      ++voters;
      if (!member->folder.files().contains(fileName(FileKind::Unconfirmed)))
        ++confirmed.at(member->contents.flaw == 0 ? 0 : 1);
    }
    if (2 * std::ranges::max(confirmed) > voters) return;
    ++timeline_.counters["splits mended"];
    for (SimulatedMember* member : members) member->contents.flaw = 0;
  }

  // Empty if every member that is not wrong serves, and all have one state and the newest version.
  std::string whyUnhealthy() {
    const std::vector<SimulatedMember*> members = listedMembers();
    examined_ = members;
    if (members.empty()) return "there is no leader";
    for (SimulatedMember& member : cluster_.members) {
      const bool belongs = std::ranges::count(members, &member) > 0;
      if (!belongs && Faults::mustBeMember(member)) return member.name() + " is no member";
    }
    for (SimulatedMember* member : members) {
      for (const ClientRequest::Kind kind :
           {ClientRequest::Kind::Write, ClientRequest::Kind::Read}) {
        if (!member->isAwake()) return member->name() + " is down";
        const FutureResult<std::string> answer = member->call({.kind = kind}, 1s);
        timeline_.runUntil([&] { return answer->has_value() || !member->isUp(); }, 2s);
        const Result<std::string> reply = answer->value_or(unknown("It has ended."));
        if (reply || member->knowsItIsWrong()) continue;
        if (reply.error().code == Error::Code::Diverged) mendSplit(members);
        return member->name() + " does not serve: " + reply.error().message;
      }
      if (member->status().version != newestVersion_) return member->name() + " has an old version";
    }
    if (std::string why = whyMisjudged(members); !why.empty()) return why;
    const auto isEqual = [&](const SimulatedMember* one) {
      return one->contents.commands == members[0]->contents.commands &&
             one->contents.values == members[0]->contents.values;
    };
    const auto allEqual = [&] { return std::ranges::all_of(members, isEqual); };
    return timeline_.runUntil(allEqual, 1s) ? "" : "the states differ";
  }

  // The largest minority of the voters fails for good, and all others must serve.
  void checkMajority(std::vector<SimulatedMember*> members) {
    const auto isSound = [](const SimulatedMember* member) {
      const std::vector<MemberStatus> listed = member->status().members;
      // A snapshot may have just repaired it, which only the digests of the others can confirm.
      if (member->knowsItIsWrong()) return false;
      return member->isUp() && !member->mayStop && member->contents.flaw == 0 &&
             std::ranges::all_of(listed, &MemberStatus::isVoter);
    };
    if (!timeline_.failure().empty() || members.size() < 3) return;
    if (!std::ranges::all_of(members, isSound)) return;
    for (std::uint64_t left = (members.size() - 1) / 2; left > 0; --left) {
      SimulatedMember* lost = timeline_.oneOf(members);
      lost->crash(timeline_.oneIn(2) ? Crash::Kill : Crash::PowerCut);
      std::erase(members, lost);
    }
    ++timeline_.counters["bare majorities"];
    for (SimulatedMember* member : members) {
      const Result<std::string> reply = cluster_.await(member->call({}, timeToRecover));
      if (!reply) timeline_.fail("a majority does not serve: " + reply.error().message);
    }
  }

  void noteStatus(const SimulatedMember& member) {
    const Status status = member.status();
    std::string text = member.name() + " has id " + std::to_string(status.id.value) + ", term " +
                       std::to_string(status.term.value) + ", commit index " +
                       std::to_string(status.commitIndex.value) + ", applied " +
                       std::to_string(status.lastApplied.value) + ", members";
    for (const MemberStatus& each : status.members) {
      text += " " + std::to_string(each.id.value) + "@" + each.address +
              (each.isVoter ? "" : " (learner)") + (each.isConnected ? "" : " (away)");
    }
    timeline_.note(text + ". " + status.problem);
  }

  // Only a stop shows that no callback is left.
  void stopAll() {
    for (SimulatedMember& member : cluster_.members) {
      if (member.isUp() && timeline_.failure().empty()) member.stop();
    }
    for (const SimulatedMember& member : cluster_.members) {
      if (!member.isUp() || timeline_.runUntil([&] { return !member.isUp(); }, 5s)) continue;
      timeline_.fail(member.name() + " does not stop");
    }
  }

  Cluster cluster_;
  Timeline& timeline_ = cluster_.timeline;
  Swarm swarm_;
  Time recoverBy_ = {};
  std::uint64_t values_ = 0;
  MachineVersion newestVersion_ = 1;
  std::vector<SimulatedMember*> examined_ = {};  // by the last whyUnhealthy()
};

const Timeline* running = nullptr;

}  // namespace

Outcome outcomeOf(const Timeline& timeline, const std::function<void()>& play) {
  running = &timeline;
  const AssertionHandler before = setAssertionHandler([](const BrokenAssertion& broken) {
    std::cerr << running->story() << "FAILURE: an assertion fails: " << broken.meaning << "\n";
  });
  play();
  setAssertionHandler(before);
  running = nullptr;
  return {timeline.failure(), timeline.story(), timeline.fingerprint(), timeline.counters};
}

Outcome runSeed(std::uint64_t seed) {
  Run run(seed);
  return outcomeOf(run.timeline(), [&] { run.play(); });
}

}  // namespace raft::node::simulator
