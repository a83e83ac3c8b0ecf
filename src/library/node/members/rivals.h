// Keeps a cluster and its successor, which comes from a recovery or restore, from both serving.
//
// A successor is a recovered cluster with the same password at the address of a member. It may as
// well be a drill, so it stops nobody unless the operator has ordered that (succession.h). Instead,
// a cluster that can serve says so to a member that dials it, and one of the two yields:
//
//   the old cluster                    the successor       who refuses clients
//   has had no leader since its start  any                 the old cluster, which elects nobody
//   has had one                        is alone            the successor
//   has had one                        has more members    the old cluster
//
// A member trusts only the addresses that it dials, and its peers. A silence may be a partition, so
// it ends nothing.
#pragma once
#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "node/members/contacts.h"

namespace raft::node {

class Rivals {
 public:
  // What precedes the Hello for a dialler of another cluster.
  enum class Claim : std::uint8_t {
    None,
    Quorum,      // a QuorumNotice
    Succession,  // a RivalNotice, too
  };
  struct Answer {
    Claim claim = Claim::None;
    bool isProved = false;  // it has this member's password, or both have none
    bool getsRetireNotice = false;
  };

  Rivals(const Settings& settings, const Roster& roster, const Succession& succession,
         const Contacts& contacts)
      : settings_(settings), roster_(roster), succession_(succession), contacts_(contacts) {}

  // This member has a leader, for the first time or again.
  void onLeader();
  bool hasHadLeader() const { return hasHadLeader_; }
  // Requires that this member's cluster has a quorum.
  Claim claimTo(const Hello& dialler) const;
  // A dialler has proved the password. Returns whether its address is a new one to probe.
  bool onCall(const Hello& dialler);
  // Returns what the peers must learn of that answer, if anything.
  std::optional<RivalNotice> onAnswer(const std::string& address, const Hello& hello,
                                      const Answer& answer);
  // No process listens there.
  void onRefused(const std::string& address);
  void learn(const RivalNotice& ofPeer);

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
  // All by address.
  std::map<std::string, Claim> successors_ = {};
  std::set<std::string> predecessors_ = {};  // that serve
  std::set<std::string> callers_ = {};       // that count this address as their member's
  std::set<std::string> retiring_ = {};      // that have had a RetireNotice
};

}  // namespace raft::node
