// Group commit: one job at a time writes everything that was queued since the last job, with one
// sync.
#pragma once
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "node/host.h"
#include "node/members/stored.h"
#include "node/recent_times.h"
#include "wal/log.h"

namespace raft::node {

class LogQueue {
 public:
  // Steps the server with a Written or a WriteFailed.
  using Step = std::function<void(const Input&)>;

  // `delay` is both the wait before a retry, and the idle time after which the log is sealed.
  LogQueue(Host& host, wal::Folder& folder, wal::Log log, Duration delay, Step step);

  void add(Write write) { queued_.push_back(std::move(write)); }
  // Stores that this entry is committed, with the next write or the seal.
  void addCommit(wal::EntryId entry) { commits_.add(entry); }
  // What the disk has of those. Requires that it is not busy.
  const wal::CommitHistory& storedCommits() const { return log_.commits(); }
  // Writes the member file, before the writes that are added later.
  void addMemberFile(RosterFile file) { memberFile_ = std::move(file); }
  // Writes the whole log again, because a segment is damaged.
  void rewrite() { isDamaged_ = true; }
  // The same for a damaged record. If that has the only copy of an entry, writes go on meanwhile.
  void repair(const wal::Error& damage);
  // That damage, until a checkpoint has replaced the record.
  const std::optional<wal::Error>& flaw() const { return flaw_; }
  // Tries again if the last try has failed a while ago. Do not call it if the files are known to be
  // another member's.
  void retryRepair();
  // Tests the disk with an empty record. problem() has the result when the test has ended.
  void testDisk() { isTestingDisk_ = true; }
  bool isTestingDisk() const { return isTestingDisk_; }

  // As in wal::Log. The index is as of the end of the last job.
  void evictUpTo(Index last) { evictUpTo_ = last; }
  const wal::EntryIndex& index() const { return index_; }
  void forgetSegmentsBelow(std::uint64_t number);
  void allowDeferring(bool mayDefer) { mayDefer_ = mayDefer; }
  // The segments before this one are retired.
  std::uint64_t firstSegment() const {
    return lastRecords_.empty() ? 0 : lastRecords_.front().segment;
  }
  // A job that is running may have begun one.
  std::uint64_t lastSegmentBegun() const { return highestSegment_ + (isBusy_ ? 1 : 0); }

  // An evicted entry that could not be read back.
  struct Unreadable {
    Index index;
    wal::Error error;
    Time firstAt;  // of the failures
    Time lastAt;

    // One failed read may mean nothing.
    bool lasts() const { return error.isDamage() || lastAt > firstAt; }
  };
  const std::optional<Unreadable>& unreadable() const { return unreadable_; }
  void onUnreadable(Index index, const wal::Error& error);
  // That entry was read after all, or is not needed any more. The repair of a flaw() tries again.
  void onReadable(Index index);
  // Whether a segment that a start needs has that entry, even if it is compacted.
  bool isReadAtStart(Index index) const;

  // Holds the message back, and returns true, if the write that it depends on is not durable yet.
  // takeReleased() returns it once that write is.
  bool holdUntilDurable(const Send& send);
  std::optional<Envelope> takeReleased();

  // Starts a job if one is due. With `closing`, it seals the log at once, and retries nothing.
  void turn(bool closing);
  // When turn() must store the commits, if no write takes them along.
  Time commitsDueAt() const;
  bool isBusy() const { return isBusy_; }
  // Whether a job runs, or writes wait for one.
  bool hasWork() const { return isBusy_ || !queued_.empty(); }
  // Whether it is sealed, so that nothing would show a disk that breaks.
  bool isIdle() const { return isSealed_ && !hasWork(); }
  std::uint64_t jobsBegun() const { return jobsBegun_; }
  // How long its last writes have taken. It is 0 if there were none for a while.
  Duration syncTime() const { return jobTimes_.median(); }
  // The same without the time in which the node was too busy to notice the end.
  Duration diskTime() const { return diskTimes_.median(); }
  // Why the last job failed. Empty if it did not.
  const std::string& problem() const { return problem_; }
  // Whether a full disk was the cause.
  bool lacksRoom() const { return lacksRoom_; }
  // The last included index of the snapshot that the log on the disk names.
  Index durableSnapshot() const { return durableSnapshot_; }
  // Whether that snapshot has found no room for a checkpoint, which gets a second try.
  bool awaitsCheckpoint() const { return checkpointAt_ != Time::max(); }
  // As of the end of the last job.
  const std::vector<wal::RecordPlace>& lastRecords() const { return lastRecords_; }
  // As wal::Log::spareBytes(). Requires that it is not busy.
  std::uint64_t spareBytes() const { return log_.spareBytes(); }
  // About the size of the writes that no job has begun.
  std::uint64_t queuedBytes() const;
  void assertInvariants(const Server& server) const;

 private:
  struct Job {
    std::optional<RosterFile> memberFile;
    std::vector<Write> writes;
    wal::CommitHistory commits;
    Time beganAt;
    std::uint64_t firstSegment;
    Index evictUpTo;
    bool keptOldSegments;
    bool testsDisk;
    wal::Result<> result = {};
  };
  void beginJob();
  void perform(Job& job);
  void onSuccess(const Job& job);
  void onFailure(Job& job);

  Host& host_;
  wal::Folder& folder_;
  wal::Log log_;  // only the worker touches it while a job runs
  Duration delay_;
  Step step_;
  std::vector<Write> queued_ = {};
  wal::CommitHistory commits_ = {};  // that no job has begun
  std::optional<RosterFile> memberFile_ = {};
  std::deque<Send> held_ = {};
  WriteId durable_ = 0;
  Index durableSnapshot_;
  std::vector<wal::RecordPlace> lastRecords_ = log_.lastRecords();
  std::uint64_t highestSegment_ = log_.highestSegment();
  wal::EntryIndex index_ = log_.index();  // a copy, since a job may be changing the original
  std::optional<wal::Error> flaw_ = {};
  std::uint64_t forgottenBelow_ = 0;
  Index evictUpTo_ = 0;
  std::optional<Unreadable> unreadable_ = {};
  std::uint64_t jobsBegun_ = 0;
  bool mayDefer_ = true;
  bool isBusy_ = false;
  bool isSealed_ = false;
  bool isTestingDisk_ = false;
  bool lacksRoom_ = false;
  bool isDamaged_ = false;
  bool needsRepair_ = false;
  bool hasTriedMarker_ = false;
  Time lastJobEndedAt_ = {};
  Time checkpointAt_ = Time::max();
  Time repairAskedAt_ = {};
  RecentTimes jobTimes_;
  RecentTimes diskTimes_;
  std::string problem_ = {};
};

}  // namespace raft::node
