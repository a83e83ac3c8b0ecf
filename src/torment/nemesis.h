// Carries out the faults of a schedule, and notes which of them took effect.
#pragma once
#include <cstdint>
#include <map>
#include <mutex>
#include <string>
#include <vector>

#include "torment/chart.h"
#include "torment/control.h"
#include "torment/schedule.h"
#include "torment/tally.h"
#include "torment/testbed.h"

namespace raft::torment {

class Nemesis {
 public:
  struct Count {
    std::uint64_t tried = 0;
    std::uint64_t effective = 0;
  };

  Nemesis(Testbed& testbed, Trial& trial, Tally& tally, MemberNumbers numbers)
      : testbed_(testbed), trial_(trial), tally_(tally), numbers_(std::move(numbers)) {}

  // Runs each lane on a thread until the trial's time is over. Then all is healed.
  void run(std::uint64_t seed, const FaultKinds& kinds);

  // Both after run().
  const std::map<FaultKind, Count>& counts() const { return counts_; }
  const std::vector<Chart::Fault>& marks() const { return marks_; }

 private:
  // A fault while it lasts.
  struct Strike {
    Fault fault = {};
    Random random = {};
    Servers victims = {};
    Servers others = {};   // also the server without a member, which may get one meanwhile
    std::string who = {};  // "A (the leader)"
    Chart::Fault mark = {};
  };

  void runLane(Schedule schedule);
  Strike aim(const Fault& fault) const;
  void announce(Strike& strike, const std::string& what) const;
  bool succeeds(const Result<>& result) const;  // or else the trial is given up

  // Each returns when its fault is healed, and whether that took effect.
  bool carryOut(Strike& strike);
  bool kill(Strike& strike);
  bool pause(Strike& strike);
  bool cut(Strike& strike);
  bool delay(Strike& strike);
  bool reset(Strike& strike);
  bool jumpClock(Strike& strike);
  bool cutPower(Strike& strike);
  bool fillDisk(Strike& strike);
  // nemesis_members.cpp has the rest.
  bool transfer(Strike& strike);
  bool changeMembers(Strike& strike);
  bool flipBit(Strike& strike);

  // Both return false if the run is cut short.
  bool addMember(std::size_t server, Random& random);
  bool removeMember(std::size_t server, Random& random);
  std::size_t anyMemberBut(std::size_t server, Random& random) const;

  Testbed& testbed_;
  Trial& trial_;
  Tally& tally_;
  MemberNumbers numbers_;  // for the lane of the membership alone
  std::mutex mutex_ = {};
  std::map<FaultKind, Count> counts_ = {};
  std::vector<Chart::Fault> marks_ = {};
};

}  // namespace raft::torment
