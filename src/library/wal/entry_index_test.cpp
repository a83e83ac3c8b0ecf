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

// Entry 1 is unreadable, and a write has failed. The log has one segment, or five.
struct BrokenLog : EvictingLog {
  static constexpr std::uint64_t variants = 32;

  explicit BrokenLog(std::uint64_t variant, std::uint64_t unit = 1000)
      : EvictingLog((variant % 2 == 0 ? 40 : 4) * unit) {
    for (int i = 0; i < 14; ++i) {
      put(model.log.lastIndex() + 1, unit);
      flushAndCompare();
    }
    const RecordRange first = log->index().find(1)->records;
    folder.flipBit(numberedName(segmentPrefix, first.segment), 8 * (first.begin + 500));
    put(model.log.lastIndex() + 1, variant % 4 < 2 ? 10 : 3 * unit);
    variant % 8 < 4 ? folder.failNextSync(variant / 8) : folder.failNextWrite(variant / 8);
    while (log->append(writes)) {
    }
  }
  std::string lastSegment() const {
    return numberedName(segmentPrefix, log->lastRecords().back().segment);
  }
  Persistent undamagedAfterPowerCut() {
    folder.cancelFailures();
    folder.crash();
    folder.undoFlips();
    return Log::read(folder, 1, false, segmentBytes).value().state();
  }
};

TEST(EvictedEntries, AnUnreadableOneBarsNoWriteAfterAFailedOne) {
  for (std::uint64_t variant = 0; variant <= BrokenLog::variants; ++variant) {
    SCOPED_TRACE(variant);
    const bool isLarge = variant == BrokenLog::variants;
    BrokenLog disk(variant % BrokenLog::variants, isLarge ? readAheadBytes / 5 : 1000);
    for (const std::uint64_t bytes : {20, 3000, 3000}) {
      disk.writes = {};
      disk.put(29, bytes);
      ASSERT_TRUE(disk.log->append(disk.writes));
    }
    disk.folder.crash();
    EXPECT_FALSE(disk.read()) << "the damage is hidden";
    EXPECT_TRUE(disk.undamagedAfterPowerCut() == disk.model);
  }
}

// Returns whether the failure has come.
bool expectToOutlive(BrokenLog& disk) {
  const bool hasFailed = !disk.log->append(disk.writes);
  const bool isWritten = !hasFailed || disk.log->append(disk.writes);
  EXPECT_TRUE(isWritten || disk.folder.isPowerCut());
  const Persistent found = disk.undamagedAfterPowerCut();
  EXPECT_TRUE(found == disk.model || (!isWritten && found.log.lastIndex() == Index{28}));
  return hasFailed;
}

TEST(EvictedEntries, TheCopyBesideAnUnreadableOneOutlivesEachFailure) {
  for (const auto fail :
       {&MemoryFolder::cutPowerAfter, &MemoryFolder::failNextSync, &MemoryFolder::failNextWrite,
        &MemoryFolder::failNextRead, &MemoryFolder::failNextNameChange}) {
    std::uint64_t failures = 0;
    for (std::uint64_t step = 0; step < 30 * BrokenLog::variants; ++step) {
      SCOPED_TRACE(step);
      BrokenLog disk(step % BrokenLog::variants);
      (disk.folder.*fail)(step / BrokenLog::variants);
      failures += expectToOutlive(disk) ? 1 : 0;
    }
    EXPECT_GE(failures, BrokenLog::variants);
  }
}

TEST(EvictedEntries, TheCopyIsNotMadeFromAFileThatWasPutInItsPlace) {
  BrokenLog disk(1);
  const std::string name = disk.lastSegment();
  disk.folder.put(name, disk.folder.files().at(name).substr(0, 500));
  ASSERT_TRUE(disk.log->append(disk.writes));
  EXPECT_TRUE(disk.undamagedAfterPowerCut() == disk.model);
}

TEST(EvictedEntries, TheCopyReplacesNoSegmentOfAnotherMember) {
  BrokenLog disk(1);
  const std::string foreign = encodeSegmentHeader({2, disk.log->lastRecords().back().segment});
  disk.folder.put(disk.lastSegment(), foreign);
  const Result<> written = disk.log->append(disk.writes);
  ASSERT_FALSE(written);
  EXPECT_THAT(written.error().message, testing::HasSubstr("belongs to another member"));
  EXPECT_EQ(disk.folder.files().at(disk.lastSegment()), foreign);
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
