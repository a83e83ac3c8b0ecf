// Keeps a leader from overwriting entries that this member has known as committed.
//
// Raft rules that out, unless a voter runs from an earlier copy of its folder. This member may then
// have the last copy. The core checks it, too, but forgets its commit index at a restart, and
// cannot tell which entries a snapshot has. So the log stores the terms of the committed entries,
// and a leader sends them ahead of its snapshot.
#pragma once
#include <map>
#include <tuple>
#include <vector>

#include "node/links/links.h"
#include "node/storage/log_queue.h"

namespace raft::node {

class KnownCommits {
 public:
  KnownCommits(const Server& server, Links& links, LogQueue& log)
      : server_(server), links_(links), log_(log), history_(log.storedCommits()) {}

  // Call it after each step of the server.
  void onStep(const Effects& effects);
  // Call it just before each message of the server leaves.
  void onSend(const Envelope& envelope);

  const wal::CommitHistory& history() const { return history_; }
  // Whether a log with these entries has others in the place of these commits.
  bool contradict(const std::vector<wal::EntryId>& entries) const;

  // These return false if the sender leads without such an entry. This member must then stop.
  bool accepts(const Message& message) const;
  bool receive(const CommitReport& report);

 private:
  void add(wal::EntryId entry);

  const Server& server_;
  Links& links_;
  LogQueue& log_;
  wal::CommitHistory history_;
  CommitReport leadersReport_ = {};
  std::map<ServerId, std::tuple<LinkId, Term, Index>> reported_ = {};  // with the snapshot's index
};

}  // namespace raft::node
