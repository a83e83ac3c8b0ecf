// Gives redis::Redelivery the acknowledgements of the clients' TCP, its view of the cluster, and
// its calls to the member. It lives on the member's loop.
#pragma once
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <utility>

#include "redis/waiting/redelivery.h"
#include "runtime/member.h"
#include "runtime/stream.h"
#include "serve/member/host.h"

namespace raft::serve {

class Deliveries {
 public:
  // No callback of the member may run after the destructor.
  Deliveries(Host& host, runtime::Member& member);
  Deliveries(const Deliveries&) = delete;

  // Returns the receipt for a pop. If that may have parked anything, call one of the next three.
  redis::Receipt open();
  // The pop's reply is among the first `end` bytes that this client's connection sends.
  void track(const redis::Receipt& receipt, std::uint64_t client,
             std::shared_ptr<runtime::Stream> connection, std::uint64_t end);
  // No client gets the pop's reply.
  void abandon(const redis::Receipt& receipt);
  // The pop's elements must never return. The store learns that with the next pop, or tick.
  void release(const redis::Receipt& receipt) {
    redelivery_.settle(receipt, redis::parking::Verdict::Release);
  }

  // Settles the pops of this client whose fate is known.
  void check(std::uint64_t client);
  // Call it every tickInterval. `data` is null while the member loads.
  void tick(const redis::Dataset* data);
  // Settles all pops whose fate is known. Returns whether the store has the verdict of each.
  bool settleAll();

 private:
  struct InTransit {
    std::shared_ptr<runtime::Stream> connection = {};
    std::deque<std::pair<redis::Receipt, std::uint64_t>> ends = {};
  };

  bool settleKnown(InTransit& replies);
  void propose();
  void onAnswer(const Result<std::string>& answer);

  Host& host_;
  runtime::Member& member_;
  redis::Redelivery redelivery_;
  bool knowsMember_ = false;
  std::map<std::uint64_t, InTransit> inTransit_ = {};  // by client
};

}  // namespace raft::serve
