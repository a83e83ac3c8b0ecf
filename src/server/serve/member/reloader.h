// Reloads the passwords and the files of TLS: on request, and when the files change.
#pragma once
#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "serve/member/server.h"

namespace raft::serve {

// The reloader polls, since inotify misses a swapped link above the file, and changes on a
// network's disk.
class Reloader {
 public:
  // Make it before the server opens. It keeps the passwords in `settings` up to date.
  explicit Reloader(ServerSettings& settings);

  // Takes the files as they are, and logs the outcome.
  void reload(StoreServer& server);
  // Call it often. It reloads once changed files have stayed the same for a second, and retries
  // until that succeeds. It does not log the same failure twice in a row.
  void poll(StoreServer& server);

 private:
  struct WatchedFile {
    std::string path = {};
    bool isPassword = false;
    bool isPipe = false;
    std::string bytes = {};  // empty if it cannot be read
    std::uint64_t inode = 0;
    bool mayBeCut = false;  // a password was written in place, and its line has no end

    // Returns whether it has changed since the last call.
    bool refresh();
  };

  bool refreshFiles();
  Result<ClientCredentials> readIfComplete() const;
  void install(StoreServer& server, const Result<ClientCredentials>& fresh);

  ServerSettings& settings_;
  std::vector<WatchedFile> files_;
  std::chrono::steady_clock::time_point nextPoll_;
  bool isDue_ = false;
  std::string lastFailure_;
};

}  // namespace raft::serve
