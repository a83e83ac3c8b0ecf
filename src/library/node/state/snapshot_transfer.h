// Transfers snapshot files from a leader to a follower.
//
// The core's snapshots have no bytes: their index names a file. A follower holds an InstallSnapshot
// back until it has fetched that file, block by block. It asks for as many blocks at a time as
// the link carries in an election timeout, up to a limit. So neither side needs much memory, a far
// link stays full, and heartbeats pass between the blocks on a slow one. A fetch that loses its
// connection resumes on the next one to that leader.
#pragma once
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <set>
#include <string>

#include "node/alarms.h"
#include "node/links/links.h"
#include "node/state/provenance.h"
#include "wal/snapshot_file.h"

namespace raft::node {

class SnapshotTransfers {
 public:
  struct Callbacks {
    std::function<void(const Envelope&)> fetched;  // the InstallSnapshot that was held back
    std::function<void(Index, const wal::Error&)> unreadable;
    std::function<void(Index)> bareHeader;  // a follower has asked for one
    std::function<void()> diskFull;
  };

  SnapshotTransfers(Host& host, wal::Folder& folder, const Settings& settings, const Server& server,
                    Links& links, Alarms& alarms, Callbacks callbacks, bool isUnconfirmed)
      : host_(host),
        folder_(folder),
        settings_(settings),
        server_(server),
        links_(links),
        alarms_(alarms),
        callbacks_(std::move(callbacks)),
        provenance_(host, folder, isUnconfirmed) {}

  // The follower's part. Requires an InstallSnapshot::Request.
  void fetch(LinkId link, const Envelope& install);
  void receive(LinkId link, const BlockResponse& block);
  // Whether the leader has answered that it must first save a whole snapshot.
  bool awaitsSave() const { return awaitsSave_; }
  // More bytes of a large frame have arrived. The next block is that one, or waits behind it.
  void onLargeFrame(LinkId link);
  // Asks again for blocks that do not come, and abandons a fetch that is of no use any more.
  // The member needs no snapshot up to `available`.
  void tick(Index available);
  // Why the last snapshot could not be stored. Empty if it could, or is not needed any more.
  std::string storeProblem(Index lastApplied) const {
    return hasFailedToStore_ && lastApplied < failedIndex_ ? storeProblem_ : "";
  }
  Provenance& provenance() { return provenance_; }

  // The leader's part.
  void receive(LinkId link, const BlockRequest& request);
  // That file is saved again, perhaps with other bytes. So its fetches must begin again. Pass no
  // request for it until it is saved.
  void onReplacing(Index snapshot) {
    replaced_ = snapshot;
    begunAgain_.clear();
  }

  bool isIdle() const { return !fetch_ && pendingReads_ == 0; }
  void assertInvariants() const;

 private:
  struct File {  // only the worker touches it, up to the last block
    std::unique_ptr<wal::SnapshotWriter> writer = {};
    wal::Result<> result = {};
    bool isMarked = false;  // see Provenance
  };
  struct Fetch {
    LinkId link;
    Envelope install;
    Term term;
    Index index;
    Time lastProgressAt;
    std::shared_ptr<File> file = std::make_shared<File>();
    std::uint64_t requested = 0;  // blocks
    std::uint64_t received = 0;
    std::uint64_t written = 0;
    std::deque<Time> writtenAt = {};  // of the recent ones
    bool hasDroppedRequest = false;
  };
  void requestBlocks(LinkId link);
  void fillWindow(std::uint64_t blocks);
  void write(File& file, Index index, const std::string& bytes, bool isLast);
  void onBlockWritten(const wal::Result<>& result, std::uint64_t blocks);
  void endFetch();

  Host& host_;
  wal::Folder& folder_;
  const Settings& settings_;
  const Server& server_;
  Links& links_;
  Alarms& alarms_;
  Callbacks callbacks_;
  const std::uint64_t maxWindow_ = host_.budgets().blocksInFlight;
  std::unique_ptr<Fetch> fetch_ = {};
  Time fetchNotBefore_ = {};
  bool hasFailedToStore_ = false;    // since the last complete fetch; retries are not logged
  std::uint64_t pendingReads_ = 0;   // blocks for followers
  std::uint64_t interruptions_ = 0;  // since this member has needed a snapshot
  bool awaitsSave_ = false;
  Index neededIndex_ = 0;
  Index failedIndex_ = 0;
  std::string storeProblem_ = {};
  Provenance provenance_;
  Index replaced_ = 0;
  std::set<LinkId> begunAgain_ = {};
};

}  // namespace raft::node
