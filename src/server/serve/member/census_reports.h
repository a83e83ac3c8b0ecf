// Gives pubsub::Census its view of the cluster, and its calls to the member. It lives on the
// member's loop.
#pragma once
#include <functional>

#include "redis/session.h"
#include "runtime/member.h"

namespace raft::serve {

class CensusReports {
 public:
  // `post` runs work later, on the loop. No such work, and no callback of the member, may run after
  // the destructor.
  CensusReports(runtime::Member& member, redis::ServerContext& service,
                std::function<void(std::function<void()>)> post);
  CensusReports(const CensusReports&) = delete;
  ~CensusReports();

  // Call it every tickInterval.
  void tick();

 private:
  void propose();

  runtime::Member& member_;
  const redis::ServerContext& service_;
  redis::pubsub::Census& census_;
  bool hasSeenLeader_ = false;
  bool mayReport_ = false;
  bool isPosted_ = false;
};

}  // namespace raft::serve
