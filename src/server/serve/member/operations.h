// The subcommands of RAFT, and SENTINEL FAILOVER. They act on the member, not on the store, and run
// on its loop. Their rows are in redis/commands/server.cpp and sentinel.cpp.
#pragma once
#include <functional>
#include <string>
#include <vector>

#include "redis/protocol/reply.h"
#include "runtime/member.h"

namespace raft::serve {

class BackupStreams;

struct AdminOperation {
  // Writes one reply.
  using Write = std::function<void(redis::Reply&)>;

  std::vector<std::string> words;  // RAFT, a subcommand in lower case, and its arguments
  runtime::Member& member;
  std::function<void(const Write&)> finish;  // must be called once, now or later
  std::uint64_t client;                      // the id of its connection
  BackupStreams& backups;

  // Replies UNKNOWN if it may still happen. Otherwise ERR, or CLUSTERDOWN without a leader.
  void fail(const Error& error) const;
};

void execute(const AdminOperation& operation);

}  // namespace raft::serve
