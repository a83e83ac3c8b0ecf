// Keeps a cluster and its successor, which comes from a recovery or restore, from both serving.
//
// A successor is a recovered cluster with the same password at the address of a member. It may as
// well be a drill, so it stops nobody unless the operator has ordered that (succession.h). Instead,
// a cluster that can serve says so to a member that dials it, and one of the two refuses clients:
// - the old cluster, if it has had no leader since its start. It then elects none;
// - otherwise the successor.
//
// A member trusts only the addresses that it dials, and its peers. A silence may be a partition, so
// it ends nothing.
#pragma once
#include <set>
#include <string>

#include "node/members/contacts.h"

namespace raft::node {

class Rivals {
 public:
  struct Answer {
    bool claims = false;    // it has sent a QuorumNotice
    bool isProved = false;  // it has this member's password, or both have none
    bool getsRetireNotice = false;
  };

  Rivals(const Settings& settings, const Roster& roster, const Succession& succession,
         const Contacts& contacts)
      : settings_(settings), roster_(roster), succession_(succession), contacts_(contacts) {}

  // This member has a leader, for the first time or again.
  void onLeader();
  bool hasHadLeader() const { return hasHadLeader_; }
  // Whether that dialler of another cluster gets a QuorumNotice. Requires that there is a quorum.
  bool claimsTo(const Hello& dialler) const;
  // A dialler has proved the password. Returns whether its address is a new one to probe.
  bool onCall(const Hello& dialler);
  // Returns whether the peers must yield to that address, too.
  bool onAnswer(const std::string& address, const Hello& hello, const Answer& answer);
  // No process listens there.
  void onRefused(const std::string& address);
  // An old cluster serves there, as this member or a peer has found.
  void yieldTo(const std::string& address);

  std::set<std::string> addressesToProbe() const;
  bool yieldsToSuccessor() const { return !successors_.empty(); }
  bool yields() const { return yieldsToSuccessor() || !predecessors_.empty(); }
  // Empty unless it yields.
  std::string whyYielding() const;

 private:
  bool isPredecessor(const std::string& address, std::uint64_t cluster) const;

  const Settings& settings_;
  const Roster& roster_;
  const Succession& succession_;
  const Contacts& contacts_;
  bool hasHadLeader_ = false;
  bool hasYielded_ = false;  // to an old cluster
  // All by address.
  std::set<std::string> successors_ = {};
  std::set<std::string> predecessors_ = {};  // that serve
  std::set<std::string> callers_ = {};       // that count this address as their member's
  std::set<std::string> retiring_ = {};      // that have had a RetireNotice
};

}  // namespace raft::node
