// Tells a crashed peer from a broken connection, so that a dead leader is replaced at once.
//
// The kernel closes the connections of a process that dies, and refuses new ones. A network may
// close them, too. So a lost peer is dialled at once, and only a refusal counts.
#pragma once
#include <map>
#include <optional>

#include "node/links/links.h"

namespace raft::node {

class CrashDetector {
 public:
  CrashDetector(Host& host, const Roster& roster, const Server& server, Links& links)
      : host_(host), roster_(roster), server_(server), links_(links) {}

  // Call it before Links::onClosed().
  void onRefused(LinkId link);
  // Returns the hint for the server, if one is due.
  std::optional<Timeout> turn();
  Time deadline() const;

 private:
  struct Loss {
    Time dialAt;
    Time forgetAt;
    Duration pause;
  };

  void redial(Time now, const ServerSet& connected);

  Host& host_;
  const Roster& roster_;
  const Server& server_;
  Links& links_;
  ServerSet connected_ = {};
  ServerSet down_ = {};
  std::map<ServerId, Loss> losses_ = {};
  Term term_ = 0;  // the term of the leader that is down
  Time repeatAt_ = Time::max();
  Time repeatUntil_ = {};
};

}  // namespace raft::node
