// A client's connection: it passes bytes to a redis::RespSession, and that session's requests to
// the member. It lives on the member's loop.
#pragma once
#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "redis/session.h"
#include "redis/store.h"
#include "runtime/member.h"
#include "runtime/stream.h"
#include "serve/http/metrics.h"

namespace raft::serve {

class BackupStreams;
class BufferBudget;
class LongReads;
class WriteGate;

// The wall clock, since the Unix epoch.
redis::Millis wallClockMillis();

// Requires that the machine is a MachineOf<redis::Store>.
inline const redis::Store& storeOf(const machine::Machine& machine) {
  return static_cast<const machine::MachineOf<redis::Store>&>(machine).state();
}

// The requests to the store that have had their reply, and their time from submission to reply. A
// pipeline is one request. A blocking command's wait does not count.
struct RequestTotals {
  std::uint64_t count = 0;
  Duration time = {};
};

class ClientConnection {
 public:
  using Clock = std::chrono::steady_clock;

  // What all connections of a server share.
  struct Shared {
    redis::ServerContext service = {};
    runtime::Member* member = nullptr;
    WriteGate* writes = nullptr;
    BackupStreams* backups = nullptr;
    LongReads* longReads = nullptr;
    std::function<Clock::time_point()> now = [] { return Clock::now(); };
    std::function<redis::Millis()> clusterTime = {};  // about the time that an entry would get now
    Random random = {};
    FailedRequests failed = {};
    DroppedClients dropped = {};
    RequestTotals requests = {};
    bool isOutOfService = false;  // a request that fails then ends its connection
    BufferBudget* budget = nullptr;
    std::vector<std::uint64_t> waitingForRoom = {};  // each gets a resume() when the budget eases
    // Tells, once, that this connection has passed the handshake of TLS and given the password.
    std::function<void(std::uint64_t id)> loggedIn = {};
    // Tells that this connection has ended. Destroy it later, not within the call.
    std::function<void(std::uint64_t id)> done = {};
  };
  struct Transport {
    std::string address = {};  // the client's address
    redis::ConnectionInfo info = {};
    std::function<std::shared_ptr<runtime::Stream>(runtime::Stream::Handlers)> open = {};
    // In place of `open`: makes one attempt to send the error, unless that needs a handshake.
    std::function<void(std::string_view error)> refuse = {};
  };

  ClientConnection(Shared& shared, std::uint64_t id, const Transport& transport);
  ClientConnection(const ClientConnection&) = delete;

  void start() { connection_->accept(); }
  // Call it before the destructor, unless `done` has been called.
  void disconnect() { connection_->drop(); }
  // Runs commands and sends replies, as far as that is possible without waiting.
  void proceed();
  // Call it once a second. It drops a client that has stalled.
  void checkForStall();
  // Call it once a second. It drops a client that waits for nothing and has been silent for
  // `timeout`.
  void checkForIdleness(std::chrono::seconds timeout);
  // Closes the connection after one attempt to send `lastWords`. No further command runs.
  void drop(std::string_view lastWords);
  // Ends the connection after its replies, unless a request is open: that gets its error first.
  void dismiss();
  // Goes on after a wait for room in the budget.
  void resume();

  // For BlockedClients, which gets the answer to each request until it ends the wait.
  void submit(redis::PendingRequest request);
  void endWait(const Result<std::string>& answer);
  const std::shared_ptr<runtime::Stream>& connection() const { return connection_; }
  // The most bytes that its connection sends before the next reply.
  std::uint64_t bytesBeforeReply() const {
    return connection_->queuedBytes() + session_.subscriber.outbox.bytes() + replies_.size();
  }
  bool hasLeft() const {
    return isInputClosed() || session_.isClosed() || loss() || connection_->hasEnded();
  }

  std::optional<redis::pubsub::Loss> loss() const { return session_.subscriber.loss(); }
  bool hasLoggedIn() const { return hasLoggedIn_; }
  // Whether it has passed the handshake of TLS, and may stay without the password.
  bool isGuest() const;
  // Whether it is the member's doing that the buffers do not empty, and not the client's.
  bool waitsForMember() const;
  bool hasMovedBytesWithin(Duration time) const { return shared_.now() - activeAt_ < time; }
  redis::ConnectionInfo describe() const;

 private:
  // A connection only moves down this list.
  enum class Link : std::uint8_t {
    Open,
    InputClosed,  // the client has closed its side, and still gets its replies
    Broken,       // the commands that have arrived still run
    Dropped,      // by the member: only an open request is awaited
    Done,
  };
  enum class Read : std::uint8_t {
    Plain,      // an ordinary read, or none
    Long,       // LongReads runs the request
    TooLarge,   // the reply did not fit, so the read runs again when there is room
    Postponed,  // until resume()
  };
  // How the budget for all clients' buffers affects this client.
  enum class Pressure : std::uint8_t {
    None,
    Waiting,    // for resume()
    InputHeld,  // as Waiting, and the socket is not read
  };

  bool isInputClosed() const { return link_ >= Link::InputClosed; }
  bool isConnected() const { return link_ < Link::Broken; }
  bool isDropped() const { return link_ >= Link::Dropped; }
  void receive(std::string_view bytes);
  void read();
  void repeatRead();
  void readOnThread();
  void takeReadResult(std::optional<std::string> result);
  void completeRead();
  void propose();
  void complete(const Result<std::string>& answer);
  void countRequest();
  void tellWaiters(const Result<std::string>& answer);
  void leaveWaiters();
  void send();
  void updateConnection();
  void noteLogin();
  void waitForRoom();
  void updateBudget();
  std::uint64_t bufferBytes() const;
  std::uint64_t unsentBytes() const;
  bool hasRoomForReplies() const;
  bool hasRoomForRead() const;

  Shared& shared_;
  redis::RespSession session_;
  std::shared_ptr<runtime::Stream> connection_;
  redis::ConnectionInfo info_ = {};  // the fields that never change
  const Clock::time_point openedAt_ = shared_.now();
  Clock::time_point activeAt_ = openedAt_;
  std::optional<Clock::time_point> submittedAt_ = {};  // when the member got the open request
  Duration requestTime_ = {};  // spent on the session's pending request so far
  std::string replies_ = {};
  redis::PendingRequest request_ = {};
  std::optional<std::string> readResult_ = {};
  std::uint64_t receivedSinceRequest_ = 0;  // in bytes
  int stalledSeconds_ = 0;  // for which the client has neither read its replies nor closed
  int idleSeconds_ = 0;
  Link link_ = Link::Open;
  Read read_ = Read::Plain;
  Pressure pressure_ = Pressure::None;
  bool isInBlockingCommand_ = false;
  bool isProceeding_ = false;
  bool hasLoggedIn_ = false;  // stays true after RESET
};

}  // namespace raft::serve
