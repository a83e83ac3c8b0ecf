// A member that serves Redis clients.
#pragma once
#include <memory>

#include "node/result.h"
#include "node/status.h"
#include "serve/member/settings.h"

namespace raft::serve {

// It runs on threads of its own, which take no signals. Any thread may call it.
class Server {
 public:
  // Listens for clients and members, and loads the data. It does not wait for a leader. A refusal
  // names the flag to change, and founds no cluster.
  static Result<std::unique_ptr<Server>> open(const Settings& settings);
  // Hands the leadership over, answers the open requests, and closes all connections.
  virtual ~Server() = default;

  virtual Status status() const = 0;
};

}  // namespace raft::serve
