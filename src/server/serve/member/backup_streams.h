// RAFT BACKUP, which freezes the store and replies the size of its backup file, and RAFT BACKUP
// NEXT, which replies the next piece of that file, or null after the last. A client that sends RAFT
// BACKUP HOLD before the last piece keeps the backup from counting until its RAFT BACKUP SAVED.
#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <vector>

#include "serve/member/operations.h"
#include "wal/backup_file.h"

namespace raft::serve {

// A connection has at most one backup. A thread of its own encodes it, one piece ahead. The
// member's loop calls all functions.
class BackupStreams {
 public:
  // Any thread may call it, to have the loop run a function.
  using Post = std::function<void(std::function<void()>)>;
  // The loop calls it once for each backup whose last piece has gone to its connection, and that
  // is not held.
  using OnSent = std::function<void(const wal::BackupHeader&)>;

  BackupStreams(Post post, OnSent onSent);
  BackupStreams(const BackupStreams&) = delete;
  // Waits for the threads. Pending operations get no reply.
  ~BackupStreams();

  void execute(const AdminOperation& operation);
  // Frees that client's backup, if it has one. It does not wait.
  void cancel(std::uint64_t client);

 private:
  struct FrozenStore;
  struct Receipt;
  class Stream;
  void begin(const AdminOperation& operation);

  Post post_;
  OnSent onSent_;
  std::vector<std::shared_ptr<Stream>> running_;  // until their threads have ended
  std::map<std::uint64_t, std::shared_ptr<Stream>> byClient_;
};

}  // namespace raft::serve
