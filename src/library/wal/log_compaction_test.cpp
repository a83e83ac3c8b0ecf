// Compacting the log on a disk that has no room for a copy of its entries.
#include <string>

#include <gmock/gmock.h>

#include "wal/log.h"
#include "wal/memory_folder_test_support.h"

namespace raft::wal::log_compaction_test {
namespace {

constexpr std::uint64_t identity = 0x1dea;
constexpr std::uint64_t segmentBytes = 100'000;

struct FullDisk {
  MemoryFolder folder;
  Result<Log> log = Log::read(folder, identity, true, segmentBytes);
  const Write snapshot = {.id = 1, .currentTerm = 1, .snapshot = Snapshot{2, 1}};

  explicit FullDisk(std::uint64_t seed) : folder(Random{seed}) {
    for (int i = 0; i < 5; ++i) EXPECT_TRUE(add(std::string(2000, 'x')));
    folder.setCapacity(folder.usedBytes() + 3000);
  }
  Result<> add(std::string_view command) {
    const Write write{1, 1, {}, log->state().log.lastIndex() + 1, {Entry{1, command}}};
    return log->append({&write, 1});
  }
  Persistent afterPowerCut() {
    folder.crash();
    const Result<Log> found = Log::read(folder, identity, false, segmentBytes);
    EXPECT_TRUE(found) << found.error().message;
    return found ? found->state() : Persistent();
  }
};

TEST(LogOnAFullDisk, ASnapshotIsAppendedAndWritesGoOn) {
  FullDisk disk(1);
  ASSERT_TRUE(disk.log->append({&disk.snapshot, 1}));
  EXPECT_TRUE(disk.log->keepsOldSegments());
  ASSERT_TRUE(disk.add("pop"));
  const Persistent found = disk.afterPowerCut();
  EXPECT_TRUE(found == disk.log->state());
  EXPECT_EQ(found.snapshot.lastIncludedIndex, Index{2});
}

TEST(LogOnAFullDisk, ALaterCheckpointRemovesTheOldSegments) {
  FullDisk disk(1);
  ASSERT_TRUE(disk.log->append({&disk.snapshot, 1}));
  const std::uint64_t before = disk.folder.usedBytes();
  disk.folder.setCapacity(before + 10'000);
  disk.log->retryCheckpoint();
  ASSERT_TRUE(disk.log->seal());
  EXPECT_FALSE(disk.log->keepsOldSegments());
  EXPECT_LT(disk.folder.usedBytes(), before - 3000);
  EXPECT_TRUE(disk.afterPowerCut() == disk.log->state());
}

// A checkpoint whose name may be durable would hide what is appended to the old segment.
TEST(LogOnAFullDisk, NoFailedSyncOfACheckpointLosesALaterWrite) {
  for (std::uint64_t seed = 0; seed < 60; ++seed) {
    FullDisk disk(seed);
    disk.folder.setCapacity(UINT64_MAX);
    disk.folder.failNextSync(seed % 3);
    ASSERT_FALSE(disk.log->append({&disk.snapshot, 1}));
    ASSERT_TRUE(disk.add("later"));
    EXPECT_TRUE(disk.afterPowerCut() == disk.log->state()) << seed;
  }
}

}  // namespace
}  // namespace raft::wal::log_compaction_test
