// Leads clients to a member that serves. It fills in the answers of SENTINEL and CLUSTER, announces
// a master that is lost, and closes the connections of a member that cannot serve: stock clients
// look for another member only when their connection breaks. It lives on the member's loop.
#pragma once
#include <cstdint>
#include <map>

#include "serve/member/client_pool.h"
#include "serve/member/settings.h"

namespace raft::serve {

class Failover {
 public:
  // Fills in Shared::isOutOfService, and what ServerContext takes from the member's standing. The
  // arguments must outlive this object.
  Failover(Host& host, const ServerSettings& settings, ClientConnection::Shared& shared,
           ClientPool& clients);
  Failover(const Failover&) = delete;

  // Call it every tickInterval. A pause of the member's loop does not count as time.
  void tick();
  // Tells clients of the present master. tick() does that, too.
  void announce();

 private:
  // A member is Serving from its first master until it gives up.
  enum class Phase : std::uint8_t { Starting, Serving, GivenUp };

  redis::SentinelView view(const Status& status) const;
  redis::ClusterView clusterView(const Status& status) const;
  bool shouldGiveUp(const Status& status) const;
  void giveUp(const Status& status);
  void announceLostMasters(const Status& status, const redis::SentinelView::Instance& master);
  void announceNewMaster(const redis::SentinelView::Instance& master);
  void dismissCaches();
  void dismissClients();

  Host& host_;
  const ServerSettings& settings_;
  ClientConnection::Shared& shared_;
  ClientPool& clients_;
  // The leaders so far, at which clients may still be, until their loss is announced.
  std::map<ServerId, redis::SentinelView::Instance> masters_ = {};
  std::string lastMaster_ = {};  // host and port, as in an event
  Phase phase_ = Phase::Starting;

  // How many ticks the current outage has lasted.
  std::int64_t ticks_ = 0;
  std::uint64_t lastOldClient_ = 0;  // the connections up to this id predate the outage
};

}  // namespace raft::serve
