// Tells the followers of a commit before the leader applies it.
//
// Nobody knows beforehand whether an entry takes long to apply. If the leader applied it first, the
// followers would be idle while it is silent, and elect another. This way all are busy at about the
// same time, and each knows how long the others may need (liveness.h).
#pragma once
#include <map>
#include <optional>

#include "node/host.h"
#include "node/links/links.h"
#include "node/settings.h"

namespace raft::node {

class CommitAnnouncer {
 public:
  CommitAnnouncer(Host& host, const Settings& settings, const Server& server, Links& links)
      : host_(host), settings_(settings), server_(server), links_(links) {}

  // Sends the news of the commit index. While news waits behind large entries, it returns the last
  // entry that may be applied.
  std::optional<Index> announce();

 private:
  void send(const Leader& leader);
  bool isDelayed(const Leader& leader) const;

  Host& host_;
  const Settings& settings_;
  const Server& server_;
  Links& links_;
  Index announced_ = 0;
  Index announcedBefore_ = 0;
  // The followers whose news may wait behind entries, each with the last of those.
  std::map<ServerId, Index> sentAfter_ = {};
  Time waitUntil_ = {};
};

}  // namespace raft::node
