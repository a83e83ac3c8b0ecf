// Names a command, so that its retries count once.
#pragma once
#include <cstdint>
#include <string>

namespace raft {

// A client has one open command at a time, and gives each new one a higher number. Concurrent
// callers need an ID each.
struct RequestId {
  std::string client = {};     // 1 to 128 bytes, which the client keeps across its own crashes
  std::uint64_t sequence = 0;  // the command's number
};

}  // namespace raft
