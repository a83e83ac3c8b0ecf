// Keeps only the newest commands of the log in memory (raft/evicted.h). A worker reads older ones
// back for the state machine, and for followers that lag.
#pragma once
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>

#include "node/state/applier.h"
#include "node/storage/log_queue.h"

namespace raft::node {

class LogWindow {
 public:
  using SendWhole = std::function<void(const Envelope&)>;

  LogWindow(Host& host, wal::Folder& folder, const Settings& settings, Server& server,
            LogQueue& log, Applier& applier, SendWhole send);

  // Call it for each entry that the log gets.
  void onEntry(const Entry& entry) { addedBytes_ += entry.command.bytes().size(); }
  // Evicts if that is worth its cost, and uses what the worker has read.
  void turn();
  // Evicts the commands up to `last` that are committed and durable.
  void evictUpTo(Index last);
  void setPaused(bool isPaused) { isPaused_ = isPaused; }
  bool evicts() const { return !isPaused_ && !host_.serviceSettings.keepsWholeLog; }
  // Gives the applier the next committed entries, as far as they are in memory.
  void feedApplier();
  // Returns true if the message has to wait for the disk. It is then sent later, or lost.
  bool hold(const Envelope& envelope);

  bool isIdle() const { return feeds_.empty(); }

 private:
  // One reader's place in the log. A pending job shares it.
  struct Cursor {
    Log run = {};      // the entries that were read last
    Time readAt = {};  // not before; Time::max() while the worker reads
  };
  struct Feed {
    std::deque<Envelope> requests = {};
    Log whole = {};  // the first request's entries so far, from index 1
    Time progressAt = {};
    std::shared_ptr<Cursor> cursor = std::make_shared<Cursor>();
  };

  // Returns the entry with its command. Otherwise it returns null, and has it read.
  const Entry* find(const std::shared_ptr<Cursor>& cursor, Index index, const Entry& entry);
  bool gather(Feed& feed, const AppendEntries::Request& request);
  void sendReady(Feed& feed);

  Host& host_;
  wal::Folder& folder_;
  const Settings& settings_;
  Server& server_;
  LogQueue& log_;
  Applier& applier_;
  SendWhole send_;
  const std::uint64_t windowBytes_;
  std::uint64_t addedBytes_ = 0;  // since the last eviction
  Index evicted_ = 0;
  std::shared_ptr<Cursor> applying_ = std::make_shared<Cursor>();
  std::map<ServerId, Feed> feeds_ = {};
  bool isPaused_ = false;
};

}  // namespace raft::node
