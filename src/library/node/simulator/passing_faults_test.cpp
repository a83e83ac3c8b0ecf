// A call outlives a fault that passes. The seeded runs accept a timeout as an answer, so they miss
// a request that nobody sends again. Here the deadline is an hour away, and no other call helps.
#include <array>
#include <cstdint>
#include <format>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <gmock/gmock.h>

#include "node/simulator/cluster.h"
#include "raft/effort_test_support.h"

namespace raft::node::simulator::passing_faults_test {
namespace {

constexpr Duration faultTime = 2s;
constexpr Duration recoveryTime = 10s;
constexpr Duration timeout = 1h;

enum class Call : std::uint8_t { Write, Read, Add, Remove, Transfer, TransferToAny, Save, SetTime };
constexpr std::array callNames = {"propose",         "read",     "add",    "remove", "transfer",
                                  "transfer to any", "snapshot", "setTime"};

// What a member is before the fault.
enum class Part : std::uint8_t { Leader, Follower, OtherFollower, Leaver };
constexpr std::array partNames = {"the leader", "a follower", "the other follower"};

enum class Onset : std::uint8_t { Before, JustBefore, AtOnce, Midway };
constexpr std::array onsetNames = {"before", "just before", "with", "during"};

struct Case {
  Call call;
  Part caller;
  Part victim;
  Onset onset;

  std::string text() const {
    return std::format(
        "{} at {}; the fault strikes {} {} the call", callNames.at(std::to_underlying(call)),
        partNames.at(std::to_underlying(caller)), partNames.at(std::to_underlying(victim)),
        onsetNames.at(std::to_underlying(onset)));
  }
};

std::vector<Case> allCases() {
  std::vector<Case> cases;
  for (std::size_t call = 0; call < callNames.size(); ++call) {
    for (const Part caller : {Part::Leader, Part::Follower}) {
      for (const Part victim : {Part::Leader, Part::Follower, Part::OtherFollower}) {
        for (const Onset onset : {Onset::Before, Onset::JustBefore, Onset::AtOnce, Onset::Midway})
          cases.push_back({static_cast<Call>(call), caller, victim, onset});
      }
    }
  }
  return cases;
}

// What a fault takes from its victim.
enum class Loss : std::uint8_t { Time, Links, Disk, Process };
// Begins a fault, which is over after `faultTime`.
using Fault = std::function<void(Cluster&, SimulatedMember&)>;

class Trial {
 public:
  Trial(const Case& what, Loss loss, std::uint64_t seed)
      : case_(what), loss_(loss), cluster_(seed, what.call == Call::Remove ? 4 : 3) {}

  // Returns the story if the trial fails, and else an empty text.
  std::string run(const Fault& fault) {
    if (!prepare()) return "The cluster does not serve.\n" + timeline_.story();
    if (case_.onset >= Onset::AtOnce) call();
    if (case_.onset == Onset::Midway) timeline_.run(timeline_.upTo(4ms));
    timeline_.note("the fault strikes " + member(case_.victim).name());
    fault(cluster_, member(case_.victim));
    if (case_.onset < Onset::AtOnce) {
      timeline_.run(case_.onset == Onset::Before ? timeline_.upTo(faultTime / 2) : 5ms);
      timeline_.runUntil([&] { return member(case_.caller).isAwake(); }, faultTime);
      call();
    }
    Result<> result = await();
    if (!result && isDueRefusal(result.error())) {
      timeline_.run(faultTime + recoveryTime);
      call();
      result = await();
    }
    if (!result) timeline_.fail("the call fails: " + result.error().message);
    cluster_.checks.finish();
    return timeline_.failure().empty() ? "" : timeline_.story();
  }

 private:
  bool prepare() {
    for (SimulatedMember& each : cluster_.members) {
      each.settings.snapshotAfterBytes = 1'000'000;  // a snapshot may replace a reply
      if (!each.start()) return false;
    }
    for (SimulatedMember& each : cluster_.members) {
      if (!cluster_.await(each.call({}, recoveryTime))) return false;
    }
    timeline_.run(200ms + timeline_.upTo(200ms));
    const SimulatedMember* leader = cluster_.leader();
    if (leader == nullptr) return false;
    const std::size_t size = cluster_.members.size();
    for (std::size_t i = 0; i < size; ++i)
      parts_.push_back(&cluster_.members[(leader->number() - 1 + i) % size]);
    if (case_.call == Call::Remove) member(Part::Leaver).mayStop = true;
    return case_.call != Call::Add || cluster_.newMember().start();
  }

  SimulatedMember& member(Part part) { return *parts_.at(std::to_underlying(part)); }

  void call() {
    SimulatedMember& at = member(case_.caller);
    switch (case_.call) {
      case Call::Write: return watch(at.call({}, timeout));
      case Call::Read: return watch(at.call({.kind = ClientRequest::Kind::Read}, timeout));
      case Call::Add: return watch(at.add(cluster_.members.back().settings.address, timeout));
      case Call::Remove: return watch(at.remove(member(Part::Leaver).status().id, timeout));
      case Call::Transfer:
        return watch(at.transfer(member(Part::OtherFollower).status().id, timeout));
      case Call::TransferToAny: return watch(at.transfer(std::nullopt, timeout));
      case Call::Save: return watch(at.snapshot(timeout));
      case Call::SetTime: return watch(at.setTime(timeout));
    }
  }

  template <class T>
  void watch(const FutureResult<T>& future) {
    outcome_ = [future] {
      return future->transform([](const Result<T>& result) {
        return result ? Result<>() : Result<>(std::unexpected(result.error()));
      });
    };
  }

  Result<> await() {
    timeline_.runUntil([&] { return outcome_().has_value(); }, faultTime + recoveryTime);
    return outcome_().value_or(unknown("It still waits."));
  }

  // A member may refuse what its own fault rules out. The same call must succeed afterwards.
  bool isDueRefusal(const Error& error) const {
    if (case_.caller != case_.victim || error.kind != Error::Kind::NotDone) return false;
    if (loss_ == Loss::Links)
      return case_.call == Call::Remove && error.code == Error::Code::ChangeRefused;
    return loss_ == Loss::Disk && (case_.call == Call::Write || case_.call == Call::Save);
  }

  Case case_;
  Loss loss_;
  Cluster cluster_;
  Timeline& timeline_ = cluster_.timeline;
  std::vector<SimulatedMember*> parts_ = {};
  std::function<std::optional<Result<>>()> outcome_ = {};
};

// The usual effort tries each case once. The stride is a prime, so less effort takes a fair sample.
void expectCallsToOutlive(Loss loss, const Fault& fault,
                          const std::vector<Case>& cases = allCases()) {
  for (std::uint64_t seed = 1; seed <= scaled(cases.size()); ++seed) {
    const Case& each = cases[seed * 31 % cases.size()];
    if (loss == Loss::Process && each.caller == each.victim) continue;
    const std::string failure = Trial(each, loss, seed).run(fault);
    ASSERT_TRUE(failure.empty()) << "Seed " << seed << ": " << each.text() << "\n" << failure;
  }
}

void startLater(Cluster& cluster, SimulatedMember& victim) {
  victim.onDown = [&cluster, &victim] {
    const Duration delay = cluster.timeline.oneIn(2) ? 10ms : faultTime;
    cluster.timeline.after(delay, [&victim] { EXPECT_TRUE(victim.start()); });
  };
}

TEST(ACallOutlives, AResetThatLosesWhatWasSent) {
  expectCallsToOutlive(Loss::Links, [](Cluster& cluster, SimulatedMember& victim) {
    cluster.isolate(victim, 50ms);
    cluster.timeline.after(40ms, [&] { cluster.network.reset(victim.number()); });
  });
}

TEST(ACallOutlives, RefusedConnections) {
  expectCallsToOutlive(Loss::Links, [](Cluster& cluster, SimulatedMember& victim) {
    cluster.network.reset(victim.number(), faultTime);
  });
}

TEST(ACallOutlives, AConnectionThatBreaksUnnoticed) {
  expectCallsToOutlive(Loss::Time,
                       [](Cluster& cluster, SimulatedMember&) { cluster.network.breakOne(); });
}

// If only the leader notices the break and dials again, the caller is never without a connection.
// That takes luck, so one case runs many times.
TEST(ACallOutlives, AConnectionThatIsReplaced) {
  const auto fault = [](Cluster& cluster, SimulatedMember&) {
    for (int i = 0; i < 3; ++i) cluster.network.breakOne();
  };
  expectCallsToOutlive(
      Loss::Time, fault,
      std::vector(150, Case{Call::Write, Part::Follower, Part::Follower, Onset::AtOnce}));
}

TEST(ACallOutlives, APartition) {
  expectCallsToOutlive(Loss::Links, [](Cluster& cluster, SimulatedMember& victim) {
    cluster.isolate(victim, faultTime);
  });
}

TEST(ACallOutlives, AMemberThatIsNotHeard) {
  expectCallsToOutlive(Loss::Links, [](Cluster& cluster, SimulatedMember& victim) {
    cluster.network.holdAllFrom(victim.number(), faultTime);
  });
}

TEST(ACallOutlives, AMemberThatHearsNothing) {
  expectCallsToOutlive(Loss::Links, [](Cluster& cluster, SimulatedMember& victim) {
    for (const SimulatedMember& other : cluster.members)
      cluster.network.hold(other.number(), victim.number(), faultTime);
  });
}

TEST(ACallOutlives, APause) {
  expectCallsToOutlive(Loss::Links,
                       [](Cluster&, SimulatedMember& victim) { victim.pause(faultTime); });
}

TEST(ACallOutlives, AKill) {
  expectCallsToOutlive(Loss::Process, [](Cluster& cluster, SimulatedMember& victim) {
    startLater(cluster, victim);
    victim.crash(Crash::Kill);
  });
}

TEST(ACallOutlives, APowerCut) {
  expectCallsToOutlive(Loss::Process, [](Cluster& cluster, SimulatedMember& victim) {
    startLater(cluster, victim);
    victim.crash(Crash::PowerCut);
  });
}

TEST(ACallOutlives, ACleanRestart) {
  expectCallsToOutlive(Loss::Process, [](Cluster& cluster, SimulatedMember& victim) {
    startLater(cluster, victim);
    victim.stop();
  });
}

TEST(ACallOutlives, ATransferOfTheLeadership) {
  expectCallsToOutlive(Loss::Time, [](Cluster&, SimulatedMember& victim) {
    victim.transfer(std::nullopt, faultTime);
  });
}

// The leader queues commands during the transfer, and keeps its term.
TEST(ACallOutlives, ATransferThatFails) {
  expectCallsToOutlive(Loss::Process, [](Cluster& cluster, SimulatedMember& victim) {
    if (SimulatedMember* leader = cluster.leader()) leader->transfer(victim.status().id, 100ms);
    startLater(cluster, victim);
    victim.crash(Crash::PowerCut);
  });
}

TEST(ACallOutlives, AStalledDisk) {
  expectCallsToOutlive(Loss::Time, [](Cluster&, SimulatedMember& victim) {
    for (const Worker worker : {Worker::Log, Worker::Machine, Worker::Transfer})
      victim.stall(worker, faultTime);
  });
}

TEST(ACallOutlives, AFailedWrite) {
  expectCallsToOutlive(Loss::Disk,
                       [](Cluster&, SimulatedMember& victim) { victim.folder.failNextWrite(); });
}

TEST(ACallOutlives, AFailedSync) {
  expectCallsToOutlive(Loss::Disk,
                       [](Cluster&, SimulatedMember& victim) { victim.folder.failNextSync(); });
}

// The log has allocated its segment, so only a failure makes it ask for room.
TEST(ACallOutlives, AFullDisk) {
  expectCallsToOutlive(Loss::Disk, [](Cluster& cluster, SimulatedMember& victim) {
    victim.folder.setCapacity(victim.folder.usedBytes());
    victim.folder.failNextWrite();
    cluster.timeline.after(faultTime, [&] { victim.folder.setCapacity(UINT64_MAX); });
  });
}

}  // namespace
}  // namespace raft::node::simulator::passing_faults_test
