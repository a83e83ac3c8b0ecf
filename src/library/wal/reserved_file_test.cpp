#include <gtest/gtest.h>

#include "wal/memory_folder_test_support.h"
#include "wal/reserve.h"

namespace raft::wal::reserved_file_test {

TEST(Reserve, GivesAFileThatReadsAsItWasWritten) {
  MemoryFolder disk;
  ReservedFolder folder(disk, ReservedFolder::Use::Log, 100);
  const auto file = folder.create("segment").value();
  ASSERT_TRUE(file->write(0, "abc"));
  EXPECT_EQ(file->size().value(), 3U);
  EXPECT_EQ(file->read(1, 5).value(), "bc");
}

}  // namespace raft::wal::reserved_file_test
