// Evicted entries are read back as they were written, whatever has happened to the log.
#include "wal/entry_index.h"

#include <gmock/gmock.h>

#include "raft/evicted.h"
#include "wal/log.h"
#include "wal/memory_folder_test_support.h"

namespace raft::wal::entry_index_test {
namespace {

struct EvictingLog {
  explicit EvictingLog(std::uint64_t bytes) : segmentBytes(bytes) { restart(); }

  Result<Log> read() {
    return Log::read(folder, 1, true, segmentBytes, ShortSegments::Refuse, OnDamage::Refuse, 0);
  }
  void restart() {
    folder.crash();
    log = read();
    ASSERT_TRUE(log && log->reopen());
    log->enableRetiring();
    log->allowDeferring(true);
  }
  void put(Index from, std::uint64_t bytes) {
    const Term term = model.currentTerm + 1;
    const std::string command = std::to_string(term.value) + std::string(bytes, 'x');
    queue({1, term, {}, from, {Entry{term, Command(command)}, Entry::noop(term)}});
  }
  void compact(Index last) {
    queue({.id = 1,
           .currentTerm = model.currentTerm,
           .snapshot = Snapshot{last, model.log.term(last)}});
  }
  void queue(const Write& write) { perform(writes.emplace_back(write), model); }
  void flushAndCompare() {
    ASSERT_TRUE(log->append(std::exchange(writes, {})));
    log->evictUpTo(model.log.lastIndex());
    EntryReader reader(folder, log->index());
    for (Index i = model.log.baseIndex() + 1; i <= model.log.lastIndex(); ++i) {
      ASSERT_LE(log->state().log[i].command.bytes().size(), maxResidentCommandBytes);
      ASSERT_TRUE(reader.read(log->state().log, i).value() == model.log[i]) << i.value;
    }
  }

  std::uint64_t segmentBytes;
  MemoryFolder folder;
  Result<Log> log = read();
  Persistent model;
  std::vector<Write> writes;
};

TEST(EvictedEntries, OutlastTruncationsSnapshotsAndRestarts) {
  for (std::uint64_t seed = 0; seed < 30; ++seed) {
    SCOPED_TRACE(seed);
    Random random{seed};
    EvictingLog disk(std::uint64_t{500} << random.below(6));
    const raft::Log& log = disk.model.log;
    for (int step = 0; step < 100; ++step) {
      const std::uint64_t size = log.lastIndex().value - log.baseIndex().value;
      const Index any = log.baseIndex() + 1 + random.below(size + 1);
      const Index from = random.below(6) == 0 ? any : log.lastIndex() + 1;
      disk.put(from, random.below(300));
      if (random.below(10) == 0) disk.compact(any);
      if (random.below(2) == 0) continue;
      disk.flushAndCompare();
      if (random.below(10) == 0) disk.restart();
    }
  }
}

TEST(EvictedEntries, SnapshotsThatLagCopyLessThanTheLog) {
  EvictingLog disk(20'000);
  for (int i = 0; i < 50; ++i) disk.put(disk.model.log.lastIndex() + 1, 10'000);
  disk.flushAndCompare();
  const std::uint64_t before = disk.folder.syncedBytes();
  for (Index last = 2; last <= Index{100}; last = last + 2) {
    disk.compact(last);
    disk.flushAndCompare();
  }
  EXPECT_LT(disk.folder.syncedBytes() - before, 2 * 500'000U);  // with the preallocated zeros
}

TEST(EvictedEntries, AStartCopiesOneSegmentAndOutlivesEachFailure) {
  for (std::uint64_t step = 0; step < 120; ++step) {
    EvictingLog disk(4000);
    for (int i = 0; i < 20; ++i) {
      disk.put(disk.model.log.lastIndex() + 1, 1000);
      disk.flushAndCompare();
    }
    disk.put(disk.model.log.lastIndex() + 1, 10);
    disk.folder.failNextSync();  // leaves a record that only the cache may have
    ASSERT_FALSE(disk.log->append(disk.writes));
    disk.log = disk.read();
    const Index found = disk.log->state().log.lastIndex();
    const std::uint64_t before = disk.folder.syncedBytes();
    step % 2 == 0 ? disk.folder.cutPowerAfter(step / 2) : disk.folder.failNextSync(step / 2);
    const bool isOpen = disk.log->reopen().has_value();
    EXPECT_LT(disk.folder.syncedBytes() - before, 5000U);
    disk.folder.cancelFailures();
    disk.restart();
    EXPECT_GE(disk.log->state().log.lastIndex(), isOpen ? found : Index{40}) << step;
  }
}

TEST(EvictedEntries, NoFailedReadOfALargeSegmentPassesForItsEnd) {
  EvictingLog disk(8 * readAheadBytes);
  for (int i = 0; i < 4; ++i) {
    disk.put(disk.model.log.lastIndex() + 1, readAheadBytes * 2 / 3);
    disk.flushAndCompare();
  }
  for (std::uint64_t skipped = 0; skipped < 12; ++skipped) {
    disk.folder.forgetFailures();
    disk.folder.failNextRead(skipped);
    const bool isRead = disk.read().has_value();
    EXPECT_EQ(isRead, disk.folder.failedReads().empty()) << skipped;
  }
}

}  // namespace
}  // namespace raft::wal::entry_index_test
