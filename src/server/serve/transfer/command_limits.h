// How large a command to a server may be.
#pragma once
#include <cstdint>
#include <string_view>

#include "serve/transfer/remote.h"

namespace raft::serve::transfer {

struct CommandLimits {
  // Asks the server.
  static CommandLimits of(Remote& remote, const RemoteInfo& info);

  bool admit(const Words& command) const;

  std::uint64_t commandBytes = UINT64_MAX;  // as it is sent
  std::uint64_t wordBytes = UINT64_MAX;     // also of a string that grows by APPEND
  std::string_view setting = {};            // what an operator must raise
};

// Without the protocol's framing.
std::uint64_t bytesOfWords(const Words& words);

}  // namespace raft::serve::transfer
