// What a member has found at the addresses of its options `bootstrap`, `cluster` and `join`.
//
// The folder says who a member is, so these options cannot merge clusters. An operator who has
// started each machine alone first has several clusters, and each would grant the same lock.
#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "node/members/roster.h"
#include "node/members/succession.h"

namespace raft::node {

// The addresses of those options, without this member's own.
std::set<std::string> contactsOf(const Settings& settings);

class Contacts {
 public:
  Contacts(const Settings& settings, const Roster& roster, const Succession& succession);

  const std::set<std::string>& addresses() const { return addresses_; }
  // These four ignore other addresses.
  void onMemberAt(const std::string& address, const Hello& hello);
  void onAnswer(const std::string& address, bool isOtherCluster);
  void onNoAnswer(const std::string& address);
  void onRefused(const std::string& address);  // by its machine: no process listens there
  // A peer that is not trusted knows another folder in this member's place.
  void onDispute(const std::string& address) { disputedBy_ = address; }
  void endDispute() { disputedBy_.reset(); }

  // Whether an empty member may join the sender's cluster. Being dialled is no consent: its address
  // may have been that of a member. Without any list, it waits for an add().
  bool invites(const Hello& hello) const;
  // Whether it may admit a newcomer. That would end mustNotServe(), perhaps in both clusters.
  bool mayAdmit() const;
  // Whether this member is alone, and another cluster at these addresses may be the real one.
  bool yieldsToOthers() const;
  bool hasTriedAll() const { return untried_.empty(); }
  bool hasMetOtherCluster() const { return disputedBy_ || !ofOtherClusters_.empty(); }
  // Whether it is alone, and may be a second cluster beside the real one.
  bool mustNotServe() const;
  // The sentence of the alarm OtherCluster. Empty if it has met no other cluster.
  std::string alarm() const;

 private:
  const Settings& settings_;
  const Roster& roster_;
  const Succession& succession_;
  std::set<std::string> addresses_;
  std::set<std::string> untried_ = {};
  std::set<std::string> ofOtherClusters_ = {};
  std::map<std::string, Hello> found_ = {};  // the last one at each address
  std::optional<std::string> disputedBy_ = {};
};

}  // namespace raft::node
