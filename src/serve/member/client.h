// One client: it joins a connection, a session and the member. It lives on the member's loop.
#pragma once
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "redis/session.h"
#include "redis/store.h"
#include "runtime/connection.h"
#include "runtime/member.h"
#include "serve/http/metrics.h"

namespace raft::serve {

class BackupStreams;

// The wall clock.
redis::Millis clockNow();

// Requires the machine of a server.
inline const redis::Store& storeOf(const machine::Machine& machine) {
  return static_cast<const machine::MachineOf<redis::Store>&>(machine).state();
}

class Client {
 public:
  struct Shared {
    redis::ServerContext service = {};
    runtime::Member* member = nullptr;
    BackupStreams* backups = nullptr;
    asio::ssl::context* tls = nullptr;  // null: plain TCP
    Random random = {};
    FailedRequests failed = {};
    // That client may be destroyed, but not within this call.
    std::function<void(std::uint64_t id)> done = {};
  };

  Client(Shared& shared, std::uint64_t id, runtime::Socket socket);
  Client(const Client&) = delete;

  // It must come before the destructor, unless the client is done.
  void disconnect() { connection_->drop(); }
  // Does all that it can do without waiting.
  void proceed();
  // Call it once a second. It gives up on a client that takes no replies.
  void watch();

 private:
  void receive(std::string_view bytes);
  void begin(redis::PendingRequest request);
  void read();
  void propose();
  void end(const Result<std::string>& answer);
  void settle();
  std::uint64_t unsent() const { return isConnected_ ? connection_->unsentBytes() : 0; }
  bool hasRoom() const;

  Shared& shared_;
  redis::RespSession session_;
  std::shared_ptr<runtime::Connection> connection_;
  std::string out_ = {};
  std::string request_ = {};
  std::optional<std::string> readAnswer_ = {};
  int idleSeconds_ = 0;  // in which it was to take replies or to leave, and did not
  bool isProceeding_ = false;
  bool hasEnded_ = false;  // the client sends no more
  bool isConnected_ = true;
  bool isDone_ = false;
};

}  // namespace raft::serve
