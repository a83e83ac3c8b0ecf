// The faults of machines, disks and networks, which fit any state machine.
#pragma once
#include <functional>
#include <string>
#include <vector>

#include "node/simulator/swarm.h"

namespace raft::node::simulator {

class Nemesis {
 public:
  using Actions = std::vector<std::function<void()>>;

  // `burst` has clients call at a member.
  explicit Nemesis(
      Swarm& swarm, std::function<void(SimulatedMember&)> burst = [](SimulatedMember&) {});
  Nemesis(const Nemesis&) = delete;

  // Injects the swarm's faults and `more` until `end`, at most `maxGap` apart. It restarts no
  // member.
  void begin(Time end, Duration maxGap, const Actions& more = {});
  // Call it before a start. It may plan a fault for that.
  void harmStart(SimulatedMember& member);
  // Picks a member, with a bias towards the leader.
  SimulatedMember& victim();
  // For a run that chooses the moment. The first returns how long the delay lasts.
  Duration delayTransferOf(SimulatedMember& leader);
  void cutOff(SimulatedMember& leader);

  // Unless it is empty, victim() picks one of these.
  std::vector<SimulatedMember*> victims = {};

 protected:
  friend struct Rows;

  void countIfRises(std::string_view counter);
  void crashOne();
  void crashSeveral();
  void crashInJob();
  void crashAllInJobs();
  void tearWrite();
  void crashTwice();
  void killInStore();
  void killInSync();
  void killIn(StoreCall call);
  void leaveBehind(SimulatedMember& member);
  void pause();
  void suspend();
  void isolate();
  void disconnect();
  void cutOneWay();
  void partition();
  void breakConnections();
  void garbleBytes();
  void feignCrash();
  void delayTransfer();
  void cutOffLeader();
  void jumpClock();
  void bootWithClockAhead();

  // faults_of_disks.cpp
  void failDisk();
  void failStoreSync();
  void failStoreCommit();
  void failStore(SimulatedMember& member, bool inCommit);
  void fillDisk();
  void shrinkDisk();
  void useUpInodes();
  void useUpInodesOf(SimulatedMember& member);
  void endDiskFaultLater(SimulatedMember& member, const std::string& what);
  void slowDisk();
  void failRead();
  void failReadAt(SimulatedMember& member);
  void failLookup();
  void failLookupAt(SimulatedMember& member);
  void failNameChange();
  void flipStoredBit();
  void flipBitIn(SimulatedMember& member, std::string_view prefix);
  void failRemoval();
  void stallWorker();

  // Picks a random member. Returns null if that one is down or paused.
  SimulatedMember* awakeMember();
  Crash anyCrash() { return timeline_.oneIn(3) ? Crash::Kill : Crash::PowerCut; }
  // Draws the duration of a fault, and logs the fault.
  Duration drawDuration(const std::string& what);
  bool isOver() const { return timeline_.now() >= end_; }

  Swarm& swarm_;
  Cluster& cluster_ = swarm_.cluster;
  Timeline& timeline_ = cluster_.timeline;
  Time end_ = {};
  std::function<void(SimulatedMember&)> burst_;

 private:
  void next(Duration maxGap);

  Actions faults_ = {};  // each as often as its weight in this run
};

}  // namespace raft::node::simulator
