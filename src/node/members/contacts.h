// What a member has found at the addresses of its options `bootstrap`, `cluster` and `join`.
//
// The folder says who a member is, so these options cannot merge clusters. An operator who has
// started each machine alone first has several clusters, and each would grant the same lock.
#pragma once
#include <optional>
#include <set>
#include <string>

#include "node/members/roster.h"

namespace raft::node {

// The addresses of those options, without this member's own.
std::set<std::string> contactsOf(const Settings& settings);

class Contacts {
 public:
  Contacts(const Settings& settings, const Roster& roster);

  const std::set<std::string>& addresses() const { return addresses_; }
  // These two ignore other addresses.
  void onAnswer(const std::string& address, bool isOtherCluster);
  void onNoAnswer(const std::string& address);
  // A peer that is not trusted knows another folder in this member's place.
  void onDispute(const std::string& address) { disputedBy_ = address; }
  void endDispute() { disputedBy_.reset(); }

  bool hasTriedAll() const { return untried_.empty(); }
  bool hasMetOtherCluster() const { return disputedBy_ || !ofOtherClusters_.empty(); }
  // Whether it is alone, and may be a second cluster beside the real one.
  bool mustNotServe() const {
    return hasAlwaysBeenAlone(roster_) ? hasMetOtherCluster()
                                       : disputedBy_ && roster_.members.size() == 1;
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
