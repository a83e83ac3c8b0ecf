// Injects the faults of a schedule, and counts those that took effect.
#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <shared_mutex>
#include <string>
#include <vector>

#include "torment/chart.h"
#include "torment/client_stats.h"
#include "torment/control.h"
#include "torment/schedule.h"
#include "torment/testbed.h"

namespace raft::torment {

class Nemesis {
 public:
  struct Count {
    std::uint64_t tried = 0;
    std::uint64_t effective = 0;
  };

  Nemesis(Testbed& testbed, RunState& run, ClientStats& stats, ElectionJudge& judge,
          MemberNumbers numbers)
      : testbed_(testbed), run_(run), stats_(stats), judge_(judge), numbers_(std::move(numbers)) {}

  // Runs each lane on a thread until the fault phase is over. Then all faults are healed.
  void run(std::uint64_t seed, const FaultKinds& kinds, Duration length);

  // Both after run().
  const std::map<FaultKind, Count>& counts() const { return counts_; }
  const std::vector<Chart::Fault>& marks() const { return marks_; }

 private:
  // A fault while it lasts.
  struct ActiveFault {
    Fault fault = {};
    Random random = {};
    Servers victims = {};
    Servers others = {};           // also the server without a member, which may get one meanwhile
    std::string victimNames = {};  // "A (the leader)"
    Chart::Fault mark = {};
  };

  static std::string forHowLong(const Fault& fault);
  void runLane(Schedule schedule, const std::function<Duration()>& truceLeft);
  ActiveFault chooseVictims(const Fault& fault) const;
  void announce(ActiveFault& active, const std::string& what) const;
  bool checkSetup(const Result<>& result) const;  // an error makes the run inconclusive

  // Each returns when its fault is healed, and whether that took effect.
  bool inject(ActiveFault& active);
  bool kill(ActiveFault& active);
  bool pause(ActiveFault& active);
  bool cut(ActiveFault& active);
  bool delay(ActiveFault& active);
  bool reset(ActiveFault& active);
  bool cutPower(ActiveFault& active);
  bool fillDisk(ActiveFault& active);
  bool fillAllDisks(ActiveFault& active);  // nemesis_all_full.cpp
  // nemesis_harmless.cpp has these.
  bool jumpClocks(ActiveFault& active);
  bool slowLinks(ActiveFault& active);
  bool sendLargeCommand(ActiveFault& active);
  // nemesis_members.cpp has the rest.
  bool transfer(ActiveFault& active);
  bool changeMembers(ActiveFault& active);
  bool flipBit(ActiveFault& active);
  bool wipe(ActiveFault& active);
  bool loseSpare(ActiveFault& active);

  std::string serveAsStandby(std::size_t server);
  // Both return false if the run is aborted.
  bool addMember(std::size_t server, Random& random);
  bool removeMember(std::size_t server, Random& random);
  std::size_t anyMemberBut(std::size_t server, Random& random) const;
  std::size_t vacantServer() const;
  std::vector<std::string> flagsToJoin() const;

  Testbed& testbed_;
  RunState& run_;
  ClientStats& stats_;
  ElectionJudge& judge_;
  MemberNumbers numbers_;            // only the Membership lane uses it
  std::uint64_t largeCommands_ = 0;  // only the Load lane uses it
  std::shared_mutex turn_ = {};      // each fault holds it
  std::mutex turnstile_ = {};  // before turn_, so that a fault that acts alone does not starve
  std::mutex mutex_ = {};
  std::map<FaultKind, Count> counts_ = {};
  std::vector<Chart::Fault> marks_ = {};
};

}  // namespace raft::torment
