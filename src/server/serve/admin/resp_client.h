// A blocking Redis client, for RESP2.
#pragma once
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "node/result.h"
#include "runtime/options.h"
#include "serve/limits.h"

namespace raft::serve {

struct RespReply {
  enum class Kind : std::uint8_t { Null, Status, Error, Integer, Bulk, Array };
  Kind kind = Kind::Null;
  std::string text = {};  // also the digits of an integer; an error begins with its code
  std::vector<RespReply> elements = {};

  bool isError() const { return kind == Kind::Error; }
  // The first word of an error, such as "ERR" or "NOAUTH". Empty for any other reply.
  std::string errorCode() const { return isError() ? text.substr(0, text.find(' ')) : ""; }
};

struct RespClientOptions {
  std::string address = {};
  std::string password = {};  // empty: none
  // `ca` verifies the server. The other two are needed only if the server asks for a certificate.
  std::optional<Tls> tls = {};
  std::uint64_t maxReplyBytes = maxRespReplyBytes;
  Duration patienceAfterStop = {};  // how long a reply may take once isStopRequested()
};

// One thread at a time uses it. After an Error, the connection is closed, and all calls fail.
class RespClient {
 public:
  using Words = std::vector<std::string>;

  // Connects, and sends the password if there is one. Without one, a failure to connect shows at
  // the first reply, as NotDone.
  static Result<std::unique_ptr<RespClient>> open(const RespClientOptions& target,
                                                  Duration timeout);
  virtual ~RespClient() = default;

  // Queues a command, which the next receive() sends.
  virtual void send(const Words& command) = 0;
  // The next reply, which may be an error of the server. An Error has the code Unreachable: it is
  // NotDone if the connection never opened, else Unknown. It also gives up once isStopRequested().
  virtual Result<RespReply> receive(Duration timeout) = 0;
  // Sends what is queued. Returns whether bytes or the connection's end arrive within that time.
  // Unlike receive(), it leaves the connection open if nothing does.
  virtual bool awaitInput(Duration timeout) = 0;
  // Half-closes the connection, so replies still arrive. Requires that all commands are sent.
  virtual void endSending() = 0;

  Result<RespReply> call(const Words& command, Duration timeout) {
    send(command);
    return receive(timeout);
  }
};

}  // namespace raft::serve
