// The subcommands of RAFT. They act on the member, so the server carries them out, on its loop.
// Their rows are in redis/commands/server.cpp.
#pragma once
#include <functional>
#include <string>
#include <vector>

#include "redis/protocol/reply.h"
#include "runtime/member.h"

namespace raft::serve {

class BackupStreams;

struct Operation {
  // Writes one reply.
  using Write = std::function<void(redis::Reply&)>;

  std::vector<std::string> words;  // RAFT, a subcommand in lower case, and as many as its row says
  runtime::Member& member;
  std::function<void(const Write&)> finish;  // must be called once, now or later
  std::uint64_t client;                      // the id of its connection
  BackupStreams& backups;

  // CLUSTERDOWN or UNKNOWN as for other commands, and ERR for a refusal while there is a leader.
  void fail(const Error& error) const;
};

void operate(const Operation& operation);

}  // namespace raft::serve
