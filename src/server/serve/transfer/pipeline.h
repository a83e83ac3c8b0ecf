// Sends commands ahead of their replies. All failures are thrown (failure.h).
//
// A store can hold more than one command carries: a script may have made an element, or XADD its
// id. Such a command goes in pieces into a scratch key, from which a script runs it.
#pragma once
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "serve/transfer/command_limits.h"
#include "serve/transfer/limits.h"
#include "serve/transfer/progress.h"
#include "serve/transfer/remote.h"

namespace raft::serve::transfer {

class Pipeline {
 public:
  // Gets the reply, which may be an error.
  using Take = std::function<void(const RespReply&)>;

  // The server must lack `scratchKey`.
  Pipeline(Remote& remote, CommandLimits limits, std::string scratchKey, Progress& progress)
      : remote_(remote), limits_(limits), scratchKey_(std::move(scratchKey)), progress_(progress) {}

  const CommandLimits& limits() const { return limits_; }
  // Whether the command reaches the server in either way.
  bool canCarry(const Words& command) const;

  void select(std::uint64_t database);
  // `replyBytes` is the size that the reply should have, if it is large.
  void send(const Words& command, Take take, std::uint64_t replyBytes = 0);
  // Returns when each reply is taken.
  void flush();

  // The most bytes of commands and replies that are on their way, besides the last command.
  std::uint64_t budgetBytes = bytesPerPipeline;

 private:
  Words scriptFor(const Words& command) const;
  void stage(const Words& command);
  void sendWhole(const Words& command, Take take, std::uint64_t replyBytes);

  Remote& remote_;
  CommandLimits limits_;
  std::string scratchKey_;
  Progress& progress_;
  std::vector<Take> awaited_ = {};
  std::uint64_t awaitedBytes_ = 0;
};

}  // namespace raft::serve::transfer
