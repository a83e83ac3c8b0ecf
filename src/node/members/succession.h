// How a recovered cluster retires the one that it replaces, so that the two do not both serve.
//
// The recovery notes the old members in a file, which each member passes on to its peers. A member
// that meets the old cluster sends it a RetireNotice. That must name the identity of an old member,
// which strangers lack, and prove the password. A cluster in which the recovered member still runs
// knows that only a copy was recovered, and never obeys that successor.
#pragma once
#include <optional>
#include <set>
#include <string>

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

class Succession {
 public:
  Succession(Host& host, const Directory& directory, const Roster& roster,
             Predecessors predecessors);

  // These are for a member of the successor.
  const Predecessors& predecessors() const { return predecessors_; }
  std::set<std::string> addressesToProbe() const;
  // Takes a peer's list. Returns whether it is news.
  bool learn(const Predecessors& predecessors);
  // Saves what it has learnt, until that succeeds.
  void tick();
  void saveAgain() { needsSave_ = !predecessors_.members.empty(); }
  // The notice for the sender of that Hello, if its cluster is to retire. An identity goes only to
  // its own address, or to a sender that has named it.
  std::optional<RetireNotice> noticeFor(const Hello& hello, const std::string& dialled) const;

  // These are for a member of the old cluster, which obeys a stranger if both hold.
  bool namesOwnCluster(const RetireNotice& notice) const;
  bool provesPassword(const RetireNotice& notice) const;
  // Whether that successor has come from a copy. `running` are the members that answer, with this
  // one. The folder remembers a copy, since its original will be down at times.
  bool isFromCopy(const RetireNotice& notice, const ServerSet& running);

 private:
  Host& host_;
  wal::Folder& folder_;
  const Roster& roster_;
  Predecessors predecessors_;
  bool needsSave_ = false;
  std::set<std::string> copies_ = {};  // the names of their files
};

}  // namespace raft::node
