// The one definition of a member's health: a member counts only if it can store.
//
// Each member judges its own disk, and tells the others. A disk that breaks while the cluster is
// idle shows nothing, so a removal also demands a proof: a new entry that the member has stored.
#pragma once
#include <map>

#include "node/links/links.h"
#include "node/storage/log_queue.h"

namespace raft::node {

// An entry that changes nothing in any release, since no member has the id 0. It tests the disks.
constexpr machine::FinishRemoval diskProbe{};

class ClusterHealth {
 public:
  ClusterHealth(const Settings& settings, const Server& server, Links& links, const LogQueue& log,
                const ServerSet& diverged)
      : settings_(settings), server_(server), links_(links), log_(log), diverged_(diverged) {}

  // Tells the peers of this member's log. `full` are the members with a full disk.
  void tick(Time now, bool isLogStalled, bool lacksEntries, const ServerSet& full);
  void onReport(LinkId link, ServerId from, const HealthReport& report);

  MemberHealth of(ServerId member) const { return of(member, links_.answering()); }
  // The members of the configuration with that health.
  ServerSet with(MemberHealth health) const;
  ServerSet healthy() const { return with(MemberHealth::Healthy); }
  // The healthy members. If they are no majority, also the others that store: deletions and backups
  // need them.
  ServerSet usable() const;
  // The usable voters that may take over that member's duties. No full one replaces a healthy one,
  // and none that has lost files replaces one that has them.
  ServerSet substitutesFor(ServerId member) const;
  // The members that have stored an entry after that one. Only a leader learns that of an earlier
  // release, so a follower includes such members.
  ServerSet storedAfter(Index index) const;
  // Fills in the fields about health. A lag steers only clients, so no other function knows it.
  void describe(Status& status, const ServerSet& lagging) const;

 private:
  struct Received {
    LinkId link = 0;
    HealthReport report = {};
  };
  MemberHealth of(ServerId member, const ServerSet& answering) const;
  HealthReport reportOf(ServerId member) const;

  const Settings& settings_;
  const Server& server_;
  Links& links_;
  const LogQueue& log_;
  const ServerSet& diverged_;
  ServerSet full_ = {};
  bool isLogStalled_ = false;
  bool lacksEntries_ = false;
  std::map<ServerId, Received> received_ = {};
  HealthReport told_ = {};
  Time repeatAt_ = {};
};

}  // namespace raft::node
