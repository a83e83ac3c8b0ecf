// Tells the followers of a commit before the leader applies it.
//
// Nobody knows beforehand whether an entry takes long to apply. If the leader applied it first, the
// followers would be idle while it is silent, and elect another. This way all are busy at about the
// same time, and each knows how long the others may need (liveness.h).
//
// Only entries that the host calls quick need no notice: their commit rides on the next message,
// unless clients wait at that follower.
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
  // Clients wait at that follower, for now and probably for a while.
  void onClientsAt(ServerId follower);
  // Tells the leader if this member has calls or watchers.
  void tick(bool hasCalls);
  // As Node::keepAlive().
  void keepAlive();

 private:
  struct Audience {
    Index told = 0;
    Time hasClientsUntil = {};
  };

  bool areQuick(Index first, Index last) const;
  void send(const Leader& leader);
  void notify(ServerId peer, Index known);
  bool isDelayed(const Leader& leader) const;

  Host& host_;
  const Settings& settings_;
  const Server& server_;
  Links& links_;
  Term term_ = 0;
  std::map<ServerId, Audience> audiences_ = {};  // valid for term_
  Index lastSlow_ = 0;
  Index announced_ = 0;
  Index announcedBefore_ = 0;
  // The followers whose news may wait behind entries, each with the last of those.
  std::map<ServerId, Index> sentAfter_ = {};
  Time waitUntil_ = {};
};

}  // namespace raft::node
