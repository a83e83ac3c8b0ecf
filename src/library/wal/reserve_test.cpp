#include "wal/reserve.h"

#include <gtest/gtest.h>

#include "wal/memory_folder_test_support.h"

namespace raft::wal::reserve_test {

TEST(Reserve, KeepsSpaceForATinySnapshotAndItsCheckpoint) {
  MemoryFolder disk;
  disk.setCapacity(1000);
  ASSERT_TRUE(disk.resizeReserve([](std::uint64_t) { return 1000; }));
  ReservedFolder log(disk, ReservedFolder::Use::Log, 100);
  ReservedFolder snapshots(disk, ReservedFolder::Use::Snapshots, 100);
  log.setAllowance(UINT64_MAX);
  const auto segment = log.create("segment").value();
  ASSERT_TRUE(segment->sync());
  std::uint64_t end = 0;
  while (segment->write(end, "r")) ++end;
  EXPECT_EQ(end, 800U);

  EXPECT_FALSE(snapshots.create("large").value()->write(0, std::string(101, 's')));
  EXPECT_TRUE(snapshots.create("tiny").value()->write(0, std::string(100, 's')));
  EXPECT_TRUE(log.create("next").value()->write(0, std::string(100, 'c')));
}

}  // namespace raft::wal::reserve_test
