// What a leader does with the requests of all members, its own included: proposals, read indexes,
// transfers of the leadership, and corrections of the time.
#pragma once
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "machine/entry.h"
#include "node/calls/clock.h"
#include "node/elections/handover.h"
#include "node/links/links.h"

namespace raft::node {

class LeaderInbox {
 public:
  struct Callbacks {
    std::function<const Effects&(const Input&)> step;  // steps the Raft server
    std::function<void(std::uint64_t requestId, Index)> ownReadConfirmed;
    std::function<bool()> confirmByLease = [] { return false; };  // see Lease::confirmRead()
  };

  LeaderInbox(const Settings& settings, const Budgets& budgets, const ClusterClock& clock,
              const Server& server, Links& links, const ClusterHealth& health, Handover& handover,
              Random& random, Callbacks callbacks)
      : settings_(settings),
        budgets_(budgets),
        clock_(clock),
        server_(server),
        links_(links),
        health_(health),
        handover_(handover),
        random_(random),
        callbacks_(std::move(callbacks)) {}

  // Whether this member leads that term. The next five functions require it.
  bool leads(Term term) const { return server_.isLeader() && server_.currentTerm == term; }

  // Stamps an encoded machine::Payload, and queues it for proposeQueued(). Returns false if it
  // has dropped all payloads of that member instead, which must then resend the pending ones.
  bool enqueue(ServerId from, std::string_view payload);
  // The same for a payload of this member, which it encodes.
  bool enqueueOwn(const machine::Payload& payload);
  // Has the server confirm its leadership. `link` is 0 for this member's own request.
  void requestReadIndex(ServerId from, LinkId link, std::uint64_t requestId);
  // `to` is 0 for the best successor. Does nothing during a transfer, or if that member cannot
  // lead.
  void transferLeadership(ServerId to, Handover::Initiator initiator = Handover::Initiator::Leader);
  // Appends a SetTime entry at once, or drops the request.
  void setTime(std::uint64_t requestId);

  // Proposes all queued payloads in one step, or drops them if this member no longer leads. They
  // stay queued during a transfer, and while too much is uncommitted.
  void proposeQueued();
  // Responds to the requests that a step has confirmed, and drops those that it has lost.
  void answerReads(const Effects& effects);
  bool empty() const { return queued_.empty() && reads_.empty(); }
  void assertInvariants() const;

 private:
  bool stampAndQueue(ServerId from, std::uint64_t expectedBytes, const auto& writePayload);
  void dropQueuedOf(ServerId sender);
  void dropQueued();

  struct PendingReadIndex {
    ReadId id;
    ServerId from;
    LinkId link;
    std::uint64_t requestId;
  };

  const Settings& settings_;
  const Budgets& budgets_;
  const ClusterClock& clock_;
  const Server& server_;
  Links& links_;
  const ClusterHealth& health_;
  Handover& handover_;
  Random& random_;
  Callbacks callbacks_;
  std::string stamped_ = {};  // reused, to save allocations
  std::vector<Command> queued_ = {};
  std::vector<ServerId> senders_ = {};  // of each of `queued_`
  std::uint64_t queuedBytes_ = 0;
  std::map<ServerId, std::uint64_t> excessBytes_ = {};  // that each has added to the full queue
  std::deque<PendingReadIndex> reads_ = {};
};

}  // namespace raft::node
