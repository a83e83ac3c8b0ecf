// All clients of a member: who gets a place, and who loses it. It lives on the member's loop.
#pragma once
#include <cstdint>
#include <map>
#include <memory>

#include "serve/member/buffer_budget.h"
#include "serve/member/client.h"
#include "serve/member/host.h"
#include "serve/member/info.h"

namespace raft::serve {

// A stranger is a connection that has not yet passed the handshake of TLS and given the password.
// Strangers take no client's place. If there are too many, the oldest makes room for a new one, but
// only after its time to log in. Until then, new connections wait in the port's queue. So each has
// its turn, however fast the others come back. A guest of the Sentinel port is a stranger without a
// deadline.
class ClientPool {
 public:
  // Fills in those fields of `shared` by which clients reach the pool.
  ClientPool(Host& host, ClientConnection::Shared& shared, ServerStats& stats,
             const ServerSettings& settings);
  ClientPool(const ClientPool&) = delete;

  // Call it before the destructor. No handler of the loop may run afterwards.
  void disconnectAll();

  // Binds both ports. Call it once, first.
  Result<> listen();
  // The Sentinel port begins closed. It then refuses new connections; those that it has stay.
  void openSentinelPort();
  void closeSentinelPort();
  // Call it every tickInterval. Times are counted in ticks, so that a pause of the member's loop
  // does not count against a client.
  void tick();
  ClientConnection& at(std::uint64_t id) { return clients_.at(id); }
  std::size_t size() const { return clients_.size(); }
  std::uint64_t takenPlaces() const { return admitted_ + strangers_.size(); }

 private:
  enum class PortState : std::uint8_t { Closed, Open, CannotOpen };

  void accept(Host::PortKind port, const ClientConnection::Transport& transport);
  void admit(std::uint64_t id);
  void remove(std::uint64_t id);
  void dropStranger(std::uint64_t id, std::string_view error);
  void dropOldestStranger(std::string_view error);
  void dropLateStrangers();
  bool isFull() const { return takenPlaces() >= maxClients_ + sparePlaces; }
  bool hasOldestStrangerHad(Duration time) const;
  void updateListener();
  void dropSlowClients();
  void noteMemoryLimit();
  void logLimitErrors();
  void resumeWaiting();
  void serveSubscribers();
  void noteLoss(redis::pubsub::Loss loss, std::uint64_t subscribers);

  Host& host_;
  ClientConnection::Shared& shared_;
  ServerStats& stats_;
  const std::uint64_t maxClients_;
  const std::chrono::seconds idleTimeout_;  // 0: none
  std::unique_ptr<Host::Port> listener_;
  std::unique_ptr<Host::Port> sentinelListener_;
  PortState sentinelPort_ = PortState::Closed;
  BufferBudget budget_;
  std::map<std::uint64_t, ClientConnection> clients_;
  std::map<std::uint64_t, std::int64_t> strangers_;  // by id, the tick of the arrival
  std::uint64_t lastLateId_ = 0;                     // the strangers up to it are guests
  // Random, so that CLIENT KILL with an id from another member or an earlier start hits nobody. An
  // id still fits a double.
  const std::uint64_t idOffset_ = shared_.random.below(1'000'000'000) * 1'000'000;
  std::uint64_t admitted_ = 0;
  std::int64_t ticks_ = 0;
  std::uint64_t loggedLimitErrors_ = 0;
  bool hasLoggedMemoryLimit_ = false;
};

}  // namespace raft::serve
