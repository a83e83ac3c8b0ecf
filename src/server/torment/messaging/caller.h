// A connection to one server that times its calls, and what the clients of this folder share.
#pragma once
#include <chrono>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>

#include "torment/client_stats.h"
#include "torment/control.h"
#include "torment/messaging/call.h"

namespace raft::torment {

struct MessagingEnvironment {
  const Testbed& testbed;
  RunState& run;
  ClientStats& stats;
  std::filesystem::path folder;

  // Fails the run, and keeps the history that shows the mistake in a file of this name.
  void fail(const std::string& mistake, const std::string& file, const std::string& history) const;
};

// One thread at a time uses it. A reply that no correct server sends fails the run.
class Caller {
 public:
  struct Answer {
    Call call = {};
    serve::RespReply reply = {};  // if the call is done
  };

  Caller(const MessagingEnvironment& environment, std::size_t server)
      : env_(environment), server_(server) {}

  // Returns whether there is a connection now. No other function opens one, so calls that succeed
  // without a connect() between them have reached the same process.
  bool connect();
  // Sends the commands at once. The reply to the last one decides.
  Answer call(const Commands& commands);
  // For a command that blocks for up to a second. It fails the run if the call hangs.
  Answer callAndWait(const serve::RespClient::Words& command);
  // Like callAndWait(), but closes its side of the connection after `patience`. It still reads, so
  // a reply is never lost on its way. Without a reply, the outcome is unknown.
  Answer callAndLeave(const serve::RespClient::Words& command, Duration patience);
  // Fails the run unless `fits`, which it returns.
  bool expect(bool fits, const std::string& command, const serve::RespReply& reply) const;

  // For a subscriber: whether receive() would return soon, and the next reply. There is none once
  // the connection has ended.
  bool awaitInput(Duration timeout);
  std::optional<serve::RespReply> receive();

 private:
  void awaitEndOfBlocking(const std::string& command, Duration begin);
  Answer finish(const Commands& commands, Duration begin);

  const MessagingEnvironment& env_;
  std::size_t server_;
  std::unique_ptr<serve::RespClient> connection_ = {};
};

}  // namespace raft::torment
