// A careful operator, who restarts, upgrades, moves, adds and removes members, and the faults that
// need that operator or the simulator's own state machine.
#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "node/simulator/nemesis.h"

namespace raft::node::simulator {

class Faults : private Nemesis {
 public:
  // Starts the founders, and each member that goes down. `burst` has clients call at a member.
  explicit Faults(
      Swarm& swarm, std::function<void(SimulatedMember&)> burst = [](SimulatedMember&) {});

  // Injects the swarm's faults and `more` until `end`.
  void injectUntil(Time end, const Actions& more = {});
  // After the faults, all members know this version and allow it.
  MachineVersion newestVersion() const { return newestVersion_; }
  void endRestarts() { restarts_ = false; }
  // Replaces a member that has `bootstrap` with an empty one at its address.
  void restartEmpty(SimulatedMember& old);
  // One more fault, for a cluster that has recovered: among other faults, a fetch seldom meets one
  // at a given block. It runs the timeline, and does nothing if that member leads.
  void breakFetchHalfway(SimulatedMember& member);
  // The same for a command that takes seconds on the links.
  void stallCommit();
  // Whether it must be a member at the end: it is a founder or has asked to join, and nobody has
  // tried to remove it.
  static bool mustBeMember(const SimulatedMember& member);

 private:
  friend struct Rows;
  using Fault = void (Faults::*)();
  struct MemberState {
    bool hasOpened = false;
    bool isLost = false;  // the member never starts again
  };

  void manage(SimulatedMember& member);
  void restartLater(SimulatedMember& member);
  void start(SimulatedMember& member);
  Result<> startUnderFaults(SimulatedMember& member);
  Result<> startFromCopy(SimulatedMember& member);
  void onRefusal(SimulatedMember& member, const Error& error);
  void move(SimulatedMember& member);
  void endFaults();
  void endFaultsOf(SimulatedMember& member);

  void stopOne();
  void moveAll();
  void addMember();
  void undoAddition(SimulatedMember& newcomer, const std::string& address);
  void removeMember();
  void transfer();
  void requestSnapshot();

  // faults_of_fetches.cpp
  void causeFetch();
  void saveEverywhereAfter(Duration delay);
  void onFetchStarted(SimulatedMember& member);
  void harmFetch(SimulatedMember& member);
  void interruptFetch(const SimulatedMember& member);

  // faults_of_hosts.cpp
  void flood();
  void sendSignsOfLife();
  void expireCalls();
  void raiseAlarm();
  void askTheImpossible();

  // faults_of_members.cpp
  void addLearner();
  void addStandby();
  void leaveLeaderWith(const SimulatedMember& leader, const SimulatedMember& learner);
  void wipeDisk();
  void wipeDuringBootstrap();
  void emptyStrandedFounders();
  void addVanishingSpares();
  void addVanishingSpare(std::uint32_t left);
  bool mayLoseMembers(std::uint64_t fewest) const;
  void retry(Fault fault);
  void lose(SimulatedMember& member);
  void keepRemoving(const std::function<bool(const MemberStatus&)>& isLost);

  // faults_of_programs.cpp
  void drawProgram(SimulatedMember& member);
  void upgradeOne();
  void upgradeAll();
  void rollBackOne();
  void corruptOne();
  void crashAfterSetTime();
  void upgrade(SimulatedMember& member);
  void restart(SimulatedMember& member);

  // faults_of_load.cpp
  void slowLinks();
  void applyLong();
  void lengthenTurns();

  bool mayMove() const;

  MachineVersion newestVersion_;
  bool hasDigest_ = !swarm_.has("plain class");
  bool hasCorrupted_ = false;
  bool hasLosses_ = false;
  std::set<std::string> spares_ = {};  // their addresses
  bool restarts_ = true;
  std::map<std::uint32_t, MemberState> states_ = {};  // by member
  std::vector<std::string> freeAddresses_ = {};
};

}  // namespace raft::node::simulator
