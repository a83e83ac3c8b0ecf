// Sends this member's requests to the leader. If it leads itself, they go straight to its inbox.
#pragma once
#include <cstdint>

#include "node/calls/leader_inbox.h"
#include "node/links/links.h"

namespace raft::node {

// The path to the leader. A request on a route arrives, or else the route changes: a connection
// loses nothing until it closes, and within its term a leader drops nothing without closing it.
struct Route {
  Term term = 0;    // 0: there is no route
  LinkId link = 0;  // 0: this member leads
  bool exists() const { return term != Term{0}; }
};

Route routeToLeader(const Server& server, const Links& links);

class Forwarder {
 public:
  Forwarder(const Server& server, Links& links, LeaderInbox& inbox)
      : server_(server), links_(links), inbox_(inbox) {}

  // Returns whether the route has changed. The caller must then resend its pending requests.
  bool updateRoute();
  // As of the last updateRoute().
  const Route& route() const { return route_; }

  // These three return false, and do nothing, without a route.
  bool submit(const machine::Payload& payload);
  bool requestTransfer(ServerId to);
  bool requestSetTime(std::uint64_t requestId);
  // Only for another member that leads.
  void requestPromotion(ServerId learner);
  // Requires a route.
  void requestReadIndex(std::uint64_t requestId);

 private:
  const Server& server_;
  Links& links_;
  LeaderInbox& inbox_;
  Route route_ = {};
  bool wasDropped_ = false;  // by the own inbox, which counts as a change of the route
};

}  // namespace raft::node
