// The clients of one member that are in a blocking command, and all decisions about them.
//
// They wait outside the log: the replicated waiters of a dead member would swallow elements. If the
// member's own data has an element for one, the member sends its command to the store, where it
// does not block. That is an attempt. A waiter whose attempt finds nothing waits on in its place.
// Any other waits after a read index, so a null at its timeout was true at some time of its call.
#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "redis/session.h"
#include "redis/waiting/blocking_command.h"
#include "redis/waiting/wait_queues.h"

namespace raft::redis {

class Waiters {
 public:
  using ClientId = std::uint64_t;

  // Only finish() and fail() may call back at once.
  class Host {
   public:
    virtual ~Host() = default;
    // By a monotonic clock.
    virtual Millis now() const = 0;
    // The cluster's time at which a request that begins now has run out of time.
    virtual Millis requestDeadline() const = 0;
    // The member's data, which may be stale. Null while it loads a snapshot.
    virtual const Dataset* data() const = 0;
    // The version of that data.
    virtual MachineVersion version() const = 0;
    // Whether the client has closed its side, or its connection has been closed.
    virtual bool hasLeft(ClientId client) const = 0;

    // Asks for a call of advance(), when the store is between entries and their answers are told.
    virtual void requestAdvance() = 0;
    // Gets a read index, and applies the log up to it. Then calls onRead() or onReadFailed().
    virtual void read(Ticket ticket) = 0;
    // Runs the request. Then calls onAnswer() or onFailure().
    virtual void attempt(ClientId client, PendingRequest request) = 0;
    // Proposes the request without a timeout. Then calls onPutBack().
    virtual void putBack(std::string request) = 0;

    // The client's next command has come, and has acknowledged its earlier replies.
    virtual void checkDeliveries(ClientId client) = 0;
    // For redelivery.h: the receipt for a pop, which an attempt() brings next.
    virtual Receipt openReceipt() = 0;
    // One of these follows for each pop that may have parked anything. After the first, finish()
    // sends a reply of this size.
    virtual void deliver(ClientId client, const Receipt& receipt, std::size_t replyBytes) = 0;
    virtual void abandon(const Receipt& receipt) = 0;
    virtual void release(const Receipt& receipt) = 0;  // the elements must never return

    // One of these ends each wait. They are as RespSession::complete() and RespSession::fail(). The
    // answer for a client that has left is empty.
    virtual void finish(ClientId client, std::string_view answer) = 0;
    virtual void fail(ClientId client, bool mayHappen, std::string_view reason) = 0;
  };

  // Why a wait ends, unless an open attempt brings a reply. A later one overrides an earlier one.
  enum class Ending : std::uint8_t { None, Timeout, Unblocked, Left };

  explicit Waiters(Host& host) : host_(host) {}
  Waiters(const Waiters&) = delete;

  // Takes a request that PendingRequest::mayBlock. Requires that the client does not wait yet.
  // It may finish the wait at once.
  void add(ClientId client, std::string_view request);
  // Returns false if the client does not wait.
  bool end(ClientId client, Ending ending);

  // A session first tries a blocking command among the others of its pipeline, unless that would
  // overtake a waiter. If the reply is null, the command comes to add().
  bool mayTry(Args keys) const;
  // Call it for the first in a request. Returns the deadline of that.
  Millis beginTries(ClientId client);
  // The next three are for such a command that removes its elements. Requires mayTry().
  TriedPop beginTry();
  // Call it just before the pop's reply, which has this size, is added to the client's.
  void handOver(ClientId client, const TriedPop& pop, std::size_t replyBytes);
  // Ends the tries of one request, of which so many were handed over.
  void endTries(std::span<const TriedPop> pops, std::size_t delivered, bool mayHaveTaken);
  bool hasLeft(ClientId client) const { return host_.hasLeft(client); }

  // As in Observer. Call the second after a snapshot is loaded, too.
  void onKeyChanged(std::string_view key);
  void onAllKeysChanged();
  // If this client waits, and has lost the right to its command, it gets an error.
  void onUserChanged(ClientId client) { end(client, Ending::None); }

  void onRead(Ticket ticket);
  void onReadFailed(Ticket ticket, std::string_view reason);
  void onAnswer(ClientId client, std::string_view answer);
  enum class Failure : std::uint8_t { Refused, RefusedForGood, Unknown };
  void onFailure(ClientId client, Failure failure, std::string_view reason);
  // Without `isDone`, the request has not happened, and is sent again.
  void onPutBack(bool isDone);

  // Call it on request, and at nextDeadline(), which may be `never`.
  void advance();
  Millis nextDeadline() const;

  // A client counts as blocked from the moment at which it can miss no later write.
  bool isBlocked(ClientId client) const;
  // Whether it is blocked, and has no open attempt.
  bool isIdle(ClientId client) const {
    return isBlocked(client) && !waiters_.at(tickets_.at(client)).isAttempting;
  }
  std::uint64_t blockedCount() const { return blockedCount_; }
  // The keys for which clients wait, and those among them whose deletion ends a wait.
  std::uint64_t keyCount() const { return queues_.keyCount(false); }
  std::uint64_t groupKeyCount() const { return queues_.keyCount(true); }
  // About the memory for the client's wait.
  std::uint64_t bytesOf(ClientId client) const;
  bool hasOpenPops() const { return openPops_ != 0; }

 private:
  struct Waiter {
    Ticket ticket;
    ClientId client;
    BlockingCommand command;
    std::uint64_t bytes = 0;
    Millis timeoutAt = never;
    std::optional<Receipt> receipt = {};  // from the last attempt, if that parks
    bool redelivers = false;              // the setting, at that attempt
    Ending ending = Ending::None;
    bool isReading = false;
    bool isAttempting = false;
    bool isCurrent = false;     // the member's data has all writes from before its arrival
    bool hasSeenEmpty = false;  // since then, so null is a linearizable reply
    bool isBlocked = false;
  };

  void settle(Waiter& waiter, const Dataset* data);
  void look(Waiter& waiter, const Dataset& data);
  void attempt(Waiter& waiter, const Dataset* data);
  Waiter& endAttempt(ClientId client);
  void waitOn(Waiter& waiter);
  bool isPuttingBack() const { return !toPutBack_.empty() || !puttingBack_.empty(); }
  void putBackNext();
  void review(const Waiter& waiter);
  void finish(const Waiter& waiter, std::string_view answer);
  void fail(const Waiter& waiter, bool mayHappen, std::string_view reason);
  ClientId remove(const Waiter& waiter);

  Host& host_;
  std::map<Ticket, Waiter> waiters_ = {};
  std::map<ClientId, Ticket> tickets_ = {};
  Ticket lastTicket_ = 0;
  WaitQueues queues_ = {};
  std::set<std::pair<Millis, Ticket>> timeouts_ = {};
  std::set<Ticket> unsettled_ = {};  // advance() looks at each of these
  std::uint64_t blockedCount_ = 0;
  std::uint64_t openPops_ = 0;  // attempts that consume
  Millis retryAt_ = never;      // after a refused request; nothing is sent before

  // Elements go back in the opposite order of their pops, and before any further pop.
  std::vector<std::string> toPutBack_ = {};  // a stack of requests
  std::string puttingBack_ = {};             // the one that is open
};

}  // namespace raft::redis
