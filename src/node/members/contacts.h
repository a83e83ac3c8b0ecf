// What a member has found at the addresses of its options `cluster` and `join`.
//
// The folder says who a member is, so these options cannot merge clusters. An operator who has
// started each machine alone first has several clusters, and each would grant the same lock.
#pragma once
#include <optional>
#include <set>
#include <string>

#include "node/members/roster.h"

namespace raft::node {

class Contacts {
 public:
  Contacts(const Settings& settings, const Roster& roster);

  // Without this member's own.
  const std::set<std::string>& addresses() const { return addresses_; }
  // These two ignore other addresses.
  void onAnswer(const std::string& address, bool isOtherCluster);
  void onNoAnswer(const std::string& address);
  // A peer that has not proved the password knows another folder under this member's id.
  void onDispute(const std::string& address) { disputedBy_ = address; }
  void endDispute() { disputedBy_.reset(); }

  // Whether this member has always been alone, and has not tried each address yet.
  bool mustWait() const { return hasAlwaysBeenAlone(roster_) && !untried_.empty(); }
  // Whether it has always been alone, and has met another cluster.
  bool mustNotServe() const {
    return hasAlwaysBeenAlone(roster_) && (disputedBy_ || !ofOtherClusters_.empty());
  }
  // The sentence of the alarm OtherCluster. Empty if it has met no other cluster.
  std::string alarm() const;

 private:
  const Settings& settings_;
  const Roster& roster_;
  std::set<std::string> addresses_;
  std::set<std::string> untried_ = {};
  std::set<std::string> ofOtherClusters_ = {};
  std::optional<std::string> disputedBy_ = {};
};

}  // namespace raft::node
