// Gives redis::Waiters, which decides about the clients in blocking commands, its clock, its
// connections and its calls to the member. It lives on the member's loop.
#pragma once
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "redis/waiting/waiters.h"
#include "serve/member/client_pool.h"
#include "serve/member/deliveries.h"

namespace raft::serve {

class BlockedClients final : private redis::Waiters::Host {
 public:
  using GetStore = std::function<const redis::Store*()>;  // null while the member loads

  // Sets `shared.service.waiters`. `timeout` is that of the member's calls. No handler of the
  // loop may run after the destructor.
  BlockedClients(serve::Host& host, ClientConnection::Shared& shared, ClientPool& clients,
                 GetStore store, Duration timeout);
  BlockedClients(const BlockedClients&) = delete;

  // Call it every tickInterval.
  void tick() { deliveries_.tick(data()); }
  // For LoopService::prepareStop(). A job that has arrived must not return at the next start.
  bool prepareStop();

 private:
  using ClientId = redis::Waiters::ClientId;

  redis::Millis now() const override;
  redis::Millis requestDeadline() const override;
  const redis::Dataset* data() const override;
  MachineVersion version() const override { return shared_.service.version(); }
  bool hasLeft(ClientId client) const override;
  void requestAdvance() override;
  void read(redis::Ticket ticket) override;
  void attempt(ClientId client, redis::PendingRequest request) override;
  void putBack(std::string request) override;
  void checkDeliveries(ClientId client) override { deliveries_.check(client); }
  redis::Receipt openReceipt() override { return deliveries_.open(); }
  void deliver(ClientId client, const redis::Receipt& receipt, std::size_t replyBytes) override;
  void abandon(const redis::Receipt& receipt) override { deliveries_.abandon(receipt); }
  void release(const redis::Receipt& receipt) override { deliveries_.release(receipt); }
  void finish(ClientId client, std::string_view answer) override;
  void fail(ClientId client, bool mayHappen, std::string_view reason) override;

  void advance();
  void onPutBack(const Result<std::string>& answer);

  serve::Host& host_;
  ClientConnection::Shared& shared_;
  ClientPool& clients_;
  const GetStore store_;
  const Duration timeout_;
  redis::Waiters waiters_{*this};
  Deliveries deliveries_;
  const std::unique_ptr<serve::Host::Timer> timer_;
  redis::Millis timerAt_ = redis::never;
  redis::Millis stoppingSince_ = redis::never;
  bool isAdvanceRequested_ = false;
};

}  // namespace raft::serve
