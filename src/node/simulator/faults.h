// The faults of a seeded run, and the operator who restarts, moves, adds and removes members.
#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "node/simulator/cluster.h"

namespace raft::node::simulator {

class Faults {
 public:
  // Starts the founders. Faults follow until `end`, and none lasts beyond it. Members that are down
  // are started again, also later. `burst` has clients call at a member.
  Faults(Cluster& cluster, Time end, std::function<void(Member&)> burst);
  Faults(const Faults&) = delete;

  void endRestarts() { restarts_ = false; }
  // Whether the cluster must have it: it has founded or asked to join, and nobody may have removed
  // it.
  static bool mustBelong(const Member& member);

 private:
  using Fault = void (Faults::*)();
  struct Notes {
    bool hasOpened = false;
    bool hasDiskTrouble = false;
  };

  void next();
  void adopt(Member& member);
  void restartLater(Member& member);
  void start(Member& member);
  void move(Member& member);
  void calmDown();

  void crashOne();
  void crashSeveral();
  void crashInJob();
  void crashAllInJobs();
  void crashTwice();
  void stopOne();
  void moveAll();
  void pause();
  void isolate();
  void partition();
  void breakConnections();
  void failDisk();
  void fillDisk();
  void slowDisk();
  void jumpClock();
  void addMember();
  void removeMember();
  void transfer();

  // Often the leader.
  Member& victim();
  // Null if the one that is drawn is down or paused.
  Member* awakeMember();
  Crash anyCrash() { return timeline_.oneIn(3) ? Crash::Kill : Crash::PowerCut; }
  // Notes a fault that lasts, and draws how long.
  Duration lasting(const std::string& what);
  void troubleDisk(Member& member, const std::string& what);
  bool mayMove() const;
  bool isOver() const { return timeline_.now() >= end_; }

  Cluster& cluster_;
  Timeline& timeline_;
  Time end_;
  std::function<void(Member&)> burst_;
  std::vector<Fault> kinds_ = {};
  Duration gap_;  // between faults, at most
  bool restarts_ = true;
  std::map<std::uint32_t, Notes> notes_ = {};  // by member
  std::vector<std::string> freeAddresses_ = {};
};

}  // namespace raft::node::simulator
