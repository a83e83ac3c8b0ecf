// How old each member's state can be, without trust in a leader or in another member's clock.
//
// A member keeps asking the voters where their logs end. Every majority holds each commit. So once
// it has applied as much as a majority has answered, it has all that was committed before it asked.
#pragma once
#include <deque>
#include <map>
#include <optional>

#include "node/links/links.h"

namespace raft::node {

class StateAge {
 public:
  StateAge(Host& host, const Settings& settings, const Server& server, Links& links)
      : host_(host), settings_(settings), server_(server), links_(links) {}

  // `applied` must be on the disk, too, since the age also tells what a recovery would lose.
  void tick(Index applied);
  void receive(LinkId link, ServerId from, const LogEndRequest& request);
  void receive(LinkId link, ServerId from, const LogEnd& end);

  // That member's state has all that was committed this long ago. Nothing if no such time is known.
  std::optional<Duration> of(ServerId member) const;
  // Those whose state has stayed far older than the leader's. Under too much load, all are old.
  const ServerSet& lagging() const { return lagging_; }

 private:
  // All times are those of Host::bootTime(), which also runs in a suspend.
  struct Member {
    std::deque<LogEnd> ends = {};        // beyond the applied entries; both fields rise
    std::optional<Time> coveredAt = {};  // after this time, its log had only applied entries
    std::optional<Time> currentAt = {};  // its state has all that was committed before
    Duration toldAge = {};               // by its last request, however late that has arrived
    int ticksOfLag = 0;
  };

  void update(Index applied);
  void findLagging();

  Host& host_;
  const Settings& settings_;
  const Server& server_;
  Links& links_;
  std::map<ServerId, Member> members_ = {};
  ServerSet lagging_ = {};
  Time askAt_ = {};
};

}  // namespace raft::node
