// Judges each stop, refused start, report of damage and report of divergence of a checked member.
// It excuses one only if a fault has given that member that cause, and else fails the timeline.
#pragma once
#include <map>
#include <set>
#include <string>

#include "node/simulator/member.h"

namespace raft::node::simulator {

// Whether the message contains one of these.
bool quotesAnyOf(const std::string& message, const std::set<std::string>& causes);

// Whether inspect() says that a start would refuse its folder. It inspects a copy, which meets none
// of the planned faults.
bool looksDamaged(const SimulatedMember& member);

class Excuses final : public Judge {
 public:
  Excuses(Timeline& timeline, const Checks& checks) : timeline_(timeline), checks_(checks) {}

  // The operator has asked to remove that member.
  void onRemoval(ServerId id) { removals_.insert(id); }
  // A fault has damaged the file at that path.
  void onDamage(const std::string& path) { damaged_.insert(path); }
  // The faults of one process excuse nothing in the next. These two also check inspect().
  void beforeStart(SimulatedMember& member) override;
  void afterStart(const SimulatedMember& member, const Result<>& started) override;
  void stepped(const SimulatedMember& member, const Effects& effects,
               const Server& server) override;
  void reported(const SimulatedMember& member, const Event& event) override;

 private:
  bool hasCauseToStop(const SimulatedMember& member, const Status& last) const;
  // Whether its last process may stop with that error, or refuse to start.
  bool explains(const SimulatedMember& member, const Error& error) const;
  void noteFlaw(const SimulatedMember& member);
  bool explains(ServerId reporter, const event::StateDiverged& report);
  bool explains(const SimulatedMember& member, const event::AlarmRaised& alarm) const;

  Timeline& timeline_;
  const Checks& checks_;
  ServerSet removals_ = {};
  ServerSet flawed_ = {};    // these have had the corrupted state, perhaps from a snapshot
  ServerSet outvoted_ = {};  // by a majority of those
  std::map<ServerId, ServerSet> voters_ = {};  // as each member knows them
  std::set<std::string> damaged_ = {};
};

}  // namespace raft::node::simulator
