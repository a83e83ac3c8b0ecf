// Checks a simulated run: the servers' steps, the applied commands, and the replies to clients. A
// violation fails the timeline.
#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "linear/client_history.h"
#include "node/result.h"
#include "node/simulator/lease_checks.h"
#include "node/simulator/store.h"
#include "node/simulator/time_checks.h"
#include "node/simulator/timeline.h"
#include "properties/properties.h"
#include "properties/safety.h"
#include "raft/invariants.h"

namespace raft::node::simulator {

class Checks {
 public:
  explicit Checks(Timeline& timeline) : time(timeline), leases(timeline), timeline_(timeline) {}

  // `allowed` is the highest version that this process of the member knows and allows.
  void started(const Server& server, bool again, MachineVersion allowed);
  void stepped(const Input& input, const Effects& effects, const Server& server);
  void applied(const Applied& applied);

  // A client calls at this process, which is one start of one member. Returns the call's number.
  std::uint64_t called(std::uint32_t process, const ClientRequest& request);
  void answered(std::uint64_t call, const Result<std::string>& result);
  // Checks that a read which sees so many applied commands is not stale. Unlike the history's
  // check, this covers all keys at once.
  void read(std::uint64_t call, std::uint64_t commands);
  // Checks that the history is linearizable. Call it once, at the end.
  void finish();

  // How many commands the entries up to that one have, of those that any member has applied.
  std::uint64_t commandsUpTo(Index index) const;

  // The highest version to which a leader has proposed to raise.
  MachineVersion highestRaise() const { return highestRaise_; }
  // Runs within the step of a leader that proposes a higher version than any before.
  std::function<void()> onRaise = [] {};
  TimeChecks time;
  LeaseChecks leases;
  std::uint64_t firstState = 0;  // see Contents

 private:
  struct CallRecord {
    std::uint32_t process;
    ClientRequest::Kind kind;
    std::uint64_t observedBefore;
    std::optional<std::uint64_t> position = {};  // in `order_`
    bool isNotDone = false;
    bool isAnswered = false;
    bool isProposed = false;
  };

  void appliedFirst(const Applied& applied);
  void countRepetitions(const Propose& propose);
  void checkRaises(const Propose& propose, const Server& leader);
  void record(std::uint64_t call, const std::string& reply);
  void failIfViolated(const properties::Checker& checker);
  void fail(std::uint64_t call, const std::string& what);

  Timeline& timeline_;
  properties::Safety safety_ = {};
  properties::Membership membership_ = {};
  std::map<ServerId, Vitals> vitals_ = {};
  std::map<ServerId, MachineVersion> everAllowed_ = {};
  MachineVersion highestRaise_ = 1;
  linear::ClientHistory history_{linear::ObjectKind::KeyValue};
  std::uint64_t observedCommands_ = 0;  // the most applied commands that a reply has revealed
  std::vector<CallRecord> calls_ = {};  // as the history's operations
  std::vector<Applied> order_ = {};     // as the first member applied them
  std::map<std::uint32_t, std::uint64_t> lastCall_ = {};  // that was applied, of each process
};

}  // namespace raft::node::simulator
