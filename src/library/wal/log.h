// The write-ahead log: term, vote and entries of one member, in segment files.
#pragma once
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "raft/effects.h"
#include "raft/start.h"
#include "wal/commit_history.h"
#include "wal/entry_index.h"
#include "wal/folder.h"

namespace raft::wal {

// A segment that is shorter than its records state may have lost only its zeros, or whole records.
// Nothing tells which, so only a recovery accepts it.
enum class ShortSegments : std::uint8_t { Refuse, Accept };
// A recovery may also keep the records before a damaged or missing one.
enum class OnDamage : std::uint8_t { Refuse, Stop };

// Where a record begins. The offset is 0 if the segment has none.
struct RecordPlace {
  std::uint64_t segment = 0;
  std::uint64_t offset = 0;
};

struct UnreadableEntry {
  Index index;
  Error error;
};

// Checks the names and the headers of the segments that a start would read, and that they have
// these records. While the log is being written, a single failure proves nothing.
Result<> checkSegments(Folder& folder, std::uint64_t identity,
                       std::span<const RecordPlace> records);

// One thread at a time uses it. The folder must outlive it.
class Log {
 public:
  // Reads the log of the member with this identity, and changes nothing. A torn tail is left out.
  // Damage before it, and files of another member or a later format, are refused with file and
  // offset. A folder without a log gives an empty state if `mayBeMissing`, or else is refused.
  // All but about `windowBytes` of the commands are evicted.
  static Result<Log> read(Folder& folder, std::uint64_t identity, bool mayBeMissing,
                          std::uint64_t segmentBytes,
                          ShortSegments shortSegments = ShortSegments::Refuse,
                          OnDamage onDamage = OnDamage::Refuse,
                          std::uint64_t windowBytes = UINT64_MAX);
  Log(Log&&) noexcept;
  Log& operator=(Log&&) noexcept;
  ~Log();

  // The state that read() has found, with all successful appends applied.
  const Persistent& state() const;
  // The same for the commits that append() was told of.
  const CommitHistory& commits() const;
  // For a recovery, which begins another history. The next checkpoint makes it durable.
  void forgetCommits();
  // The damage at which read() has stopped, with OnDamage::Stop.
  const std::optional<Error>& stoppedAt() const;

  // Makes the writes durable, in order. After a failure all of them count as failed (WriteFailed),
  // and a later call may succeed; until then, a restart may find them or not. The first call must
  // succeed before anybody relies on state(), which may have been read from a cache; it may have no
  // writes. `commits` are added to commits(), in the same record.
  Result<> append(std::span<const Write> writes, std::span<const EntryId> commits = {});
  // In place of a first append() without writes. Of a long log, it copies only the last segment.
  Result<> reopen();
  // Appends an empty record if the last one holds writes. Damage to that one is then detected, and
  // not mistaken for a torn tail. Call it when the log has been idle for a moment, and at shutdown.
  Result<> seal();
  // Lets the next append() or seal() write a checkpoint, which replaces all present segments.
  void abandonSegments();
  // A write with a snapshot brings a checkpoint, which copies the entries after it. If the disk has
  // no room for that, or one is unreadable, it is appended as usual, and the older segments stay.
  // An unreadable entry has the same effect on the checkpoint that follows a failed append().
  bool keepsOldSegments() const;
  // Lets the next append() or seal() try that checkpoint again.
  void retryCheckpoint();
  // What its last file has allocated beyond the records.
  std::uint64_t spareBytes() const;
  // The last record of each segment since the latest checkpoint.
  const std::vector<RecordPlace>& lastRecords() const;
  // A checkpoint replaces the segments up to this number, which counts failed creations, too.
  std::uint64_t highestSegment() const;

  // Evicts the commands of state() up to that entry (raft/evicted.h).
  void evictUpTo(Index last);
  // Where the entries of state() are, and those of retired segments.
  const EntryIndex& index() const;
  // The evicted entry that the last append() has failed to copy into a checkpoint.
  std::optional<UnreadableEntry> takeUnreadable();
  // From now on, a checkpoint gives older segments the retiredPrefix, and the caller removes them.
  // Call it before evicting, or a checkpoint that fails halfway may leave nothing to read from.
  void enableRetiring();
  void forgetSegmentsBelow(std::uint64_t number);
  // Whether a snapshot's checkpoint may wait until it removes more entries than it copies. Then the
  // copies take no more bytes than the log itself, however far the snapshots lag.
  void allowDeferring(bool mayDefer);

 private:
  struct State;
  explicit Log(std::unique_ptr<State> state);
  std::unique_ptr<State> state_;
};

}  // namespace raft::wal
