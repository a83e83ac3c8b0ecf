// A member that serves Redis clients.
#pragma once
#include <memory>

#include "node/result.h"
#include "node/status.h"
#include "serve/member/settings.h"

namespace raft::serve {

struct ClientCredentials;

// The server runs on threads of its own, which block all signals. Any thread may call it.
class StoreServer {
 public:
  // Listens for clients and members, and loads the data. It does not wait for a leader. An error
  // names the flag to change, and leaves no new cluster behind.
  static Result<std::unique_ptr<StoreServer>> open(const ServerSettings& settings);
  // Hands the leadership over, answers the open requests, and closes all connections.
  virtual ~StoreServer() = default;

  virtual Status status() const = 0;
  // Reads the members' files of TLS again, and puts them and `fresh` in force. Open connections
  // stay. If one file is bad, nothing changes.
  virtual Result<> reload(const ClientCredentials& fresh) = 0;
};

}  // namespace raft::serve
