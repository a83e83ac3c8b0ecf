// Judges the recoveries of an operator's run that retire the old cluster.
//
// - A member retires only if the operator has ordered that for its cluster, on its side.
// - A member that starts beside the successor, and dials it, serves no client.
//
// The recovery of a copy, whose original member or quorum runs on, has no successor.
#pragma once
#include <cstdint>
#include <deque>
#include <vector>

#include "node/members/roster.h"
#include "node/simulator/operator_ledger.h"

namespace raft::node::simulator {

class RetirementJudge {
 public:
  explicit RetirementJudge(Timeline& timeline) : timeline_(timeline) {}

  // The operator has recovered a directory with that roster, and has given the option.
  void ordered(const Roster& old, Side side, std::uint64_t successor);
  // Call it after OperatorJudge::started().
  void started(Volume& volume);
  void served(const Volume& volume);

 private:
  struct Order {
    Roster old;
    Side side;
    std::uint64_t successor;
    Time time;
    bool hasLed = false;  // the successor
    bool mayHaveMetQuorum = false;
  };
  struct Process {
    const Volume& volume;
    Roster roster;  // at its start
    bool isUp = true;
    Time endedAt = Time::max();
    Status last = {};
    const Process* successor = nullptr;  // was up at its start
  };
  void watch(std::size_t number);
  void noteQuorum(Order& order) const;
  bool isOrdered(const ClusterKey& cluster) const;
  bool isOfCopy(const Order& order) const;
  bool retires(const Process& successor, const Process& old) const;

  Timeline& timeline_;
  std::vector<Order> orders_ = {};
  std::deque<Process> processes_ = {};
};

}  // namespace raft::node::simulator
