// How a recovered cluster retires the one that it replaces, so that the two do not both serve.
//
// The recovery notes the old members in a file. Before its first election, the successor looks for
// them. If their cluster has a quorum, nothing was lost: the successor is a copy, as in a drill,
// and never retires that one. Otherwise each member passes the file on to its peers, and one that
// meets the old cluster sends it a RetireNotice. That must name the identity of an old member,
// which strangers lack, and prove a password. A cluster in which the recovered member still runs
// knows a copy, too, and never obeys it.
//
// A backup names no members. So a restored successor looks at its listed addresses, and waits for
// the old members to dial it. Its notice names the identity of a member that dials it. Without one,
// it needs a password.
#pragma once
#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "node/directory/directory.h"
#include "node/host.h"
#include "node/members/roster.h"
#include "wal/folder.h"

namespace raft::node {

// The file holds Predecessors (raft/wire.h), and their checksum.
// Those that `cluster` retires. None if the file is missing or damaged: the peers send them again.
wal::Result<Predecessors> readPredecessors(const Directory& directory, std::uint64_t cluster);
// Replaces the file durably and atomically. It removes the file if there are none.
wal::Result<> writePredecessors(wal::Folder& folder, const Predecessors& predecessors);
// Whether its cluster had a quorum. `successor` is then one more than the successor's id, which is
// even.
inline bool isSpared(const Predecessor& each) { return each.successor % 2 == 1; }

class Succession {
 public:
  Succession(Host& host, const Directory& directory, const Roster& roster,
             Predecessors predecessors, bool hasVoted);

  // These are for a member of the successor. While it is looking, it must not stand for election.
  bool isLooking() const { return stage_ != Stage::Settled; }
  bool awaitsAnswers() const { return stage_ == Stage::Asking; }
  // Whether it comes from a backup, and no member of that backup's cluster has dialled it yet.
  bool awaitsCallers() const;
  // Notes who has dialled it, and whom that one names. Returns the new addresses to ask.
  std::vector<std::string> onCall(const Hello& hello);
  bool isCopy() const { return std::ranges::any_of(predecessors_.members, isSpared); }
  bool spares(std::uint64_t cluster) const;
  // What it has heard at an address that it has dialled.
  void onAnswer(const std::string& address, const QuorumNotice& notice);
  // Each address has answered or failed. Requires awaitsAnswers().
  void endLook();
  const Predecessors& predecessors() const { return predecessors_; }
  std::set<std::string> addressesToProbe() const;
  // Takes a peer's list. Returns whether it is news.
  bool learn(const Predecessors& predecessors);
  // Saves what it has learnt, until that succeeds.
  void tick();
  void saveAgain() { needsSave_ = !predecessors_.members.empty(); }
  // The notices for the sender of that Hello, one for each password, if its cluster is to retire.
  // An empty member at an old member's address gets them, too, and then creates no cluster.
  // An identity goes only to its own address, or to a sender that has named it.
  std::vector<RetireNotice> noticesFor(const Hello& hello, const std::string& dialled) const;

  // These are for a member of the old cluster, which obeys a stranger if both hold.
  bool namesOwnCluster(const RetireNotice& notice) const;
  bool provesPassword(const RetireNotice& notice) const;
  // Whether that successor has come from a copy. `running` are the members that answer, with this
  // one. The folder remembers a copy, since its original will be down at times.
  bool isFromCopy(const RetireNotice& notice, const ServerSet& running);

 private:
  enum class Stage : std::uint8_t { Asking, Recording, Settled };

  Host& host_;
  wal::Folder& folder_;
  const Roster& roster_;
  Predecessors predecessors_;
  Stage stage_ = Stage::Settled;
  std::set<std::string> named_ = {};  // the old members, according to callers
  bool needsSave_ = false;
  std::set<std::string> copies_ = {};  // the names of their files
};

}  // namespace raft::node
