// The port of --http. It has a thread of its own, so it answers while the member's loop is stuck.
#pragma once
#include <functional>
#include <memory>
#include <string>

#include "node/result.h"
#include "serve/http/message.h"

namespace raft::serve {

// The server never blocks, so a slow connection delays no other. Each carries one request.
class HttpServer {
 public:
  // Call it once, on any thread, while the server exists.
  using Respond = std::function<void(HttpReply)>;
  // Runs on the server's thread, and must not wait.
  using Handler = std::function<void(const HttpRequest&, const Respond&)>;

  // Binds the port. Requests wait until start(). An error names --http.
  static Result<std::unique_ptr<HttpServer>> open(const std::string& address);
  virtual ~HttpServer() = default;

  virtual void start(Handler handler) = 0;
};

}  // namespace raft::serve
