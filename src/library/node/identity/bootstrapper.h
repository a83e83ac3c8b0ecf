// Decides when an empty member may create a cluster, and keeps a second cluster from serving.
//
// With Settings::bootstrap, one member creates it: the first of the list, once all others have
// answered that they are empty and have the same list. The cluster consists of those very folders,
// so a folder that is wiped later never has a founder's vote.
//
// Copies of directories can form a second majority with the same ID, and no member can tell which
// is the real one. So one that has a leader goes on, and none elects its first beside another.
#pragma once
#include <string>

#include "node/alarms.h"
#include "node/identity/history_check.h"
#include "node/links/links.h"
#include "node/words.h"

namespace raft::node {

class Bootstrapper {
 public:
  Bootstrapper(Host& host, const Settings& settings, Roster& roster, const Server& server,
               const Links& links, const HistoryCheck& histories, Alarms& alarms)
      : host_(host),
        settings_(settings),
        roster_(roster),
        server_(server),
        links_(links),
        histories_(histories),
        alarms_(alarms) {}

  // A tick may give the roster a cluster.
  void tick();
  // Whether this member may stand for an election.
  bool mayStand() const { return mayStand_ && mayVoteIn(server_.currentTerm + 1); }
  // Whether it may answer a request for a vote or a pre-vote in that term.
  bool mayVoteIn(Term term) const;
  // The reason has no text while this member may serve clients.
  const Reason& whyNotServing() const { return whyNotServing_; }
  // Whether the host must create the cluster now, by ServiceSettings::bootstrapsFromBackup.
  bool isRestoreDue() const { return isRestoreDue_; }
  // Whether this folder must give way to another one, which its peers know under its id.
  bool mustYieldId() const;

 private:
  void watchContacts();
  bool needsFirstLeader() const;
  std::string watchOtherQuorum();
  void watchOwnAddress();
  std::string whyAddressesAreOwned() const;
  std::string tryToCreate();

  Host& host_;
  const Settings& settings_;
  Roster& roster_;
  const Server& server_;
  const Links& links_;
  const HistoryCheck& histories_;
  Alarms& alarms_;
  std::int64_t ticksWithoutCluster_ = 0;  // in ticks, so that a pause of this member does not count
  std::string unlistedOwner_ = {};        // see Links; it counts until the next time
  Time ownedUntil_ = {};
  std::int64_t ticksOfObstacle_ = 0;
  std::int64_t ticksBesideQuorum_ = 0;
  std::int64_t ticksBesideOtherLog_ = 0;  // since its start
  Time standNotBefore_ = {};
  bool mayStand_ = false;
  bool isRestoreDue_ = false;
  Reason whyNotServing_ = {};
};

}  // namespace raft::node
