// A server for `import` and `export` that has no socket, and what their tests compare.
#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "redis/session_test_support.h"
#include "serve/transfer/remote.h"
#include "wal/folder.h"

namespace raft::serve::transfer::testing_support {

struct Server : redis::InProcessServer {
  enum class Kind : std::uint8_t {
    Raftlab,
    RaftlabWithoutAdmin,  // it refuses RAFT BACKUP and CONFIG GET
    Redis,                // as far as INFO goes
  };

  Server(Kind kind, redis::Limits limits, redis::Millis now);
  Server(const Server&) = delete;

  // Runs a command of another client, and returns its reply as bytes.
  std::string run(std::size_t database, const Words& command);
  Endpoint endpoint();
  std::string backup() const;

  Kind kind;
  // A connection calls it before some of its commands, with the first. If it returns false, the
  // connection breaks.
  std::function<bool(const Words&)> beforeCommands = [](const Words&) { return true; };
  std::uint64_t changes = 0;  // by run()
  std::uint64_t evictions = 0;
  redis::Observer observer = {};
};

// The bytes of the file go into the server's store.
void restore(Server& server, wal::Folder& folder, const std::string& name);

// By key: all of a value that a transfer keeps.
using Contents = std::map<std::string, std::string>;
// TTLs count from `base`. It leaves out what has at most `elapsed` left then.
Contents contentsOf(const redis::Keyspace& keys, redis::Millis base, redis::Millis elapsed = 0);

}  // namespace raft::serve::transfer::testing_support
