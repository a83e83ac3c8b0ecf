#include "node/directory/read_only_folder.h"

#include <cstdint>

#include <gmock/gmock.h>

#include "wal/memory_folder_test_support.h"

namespace raft::node::read_only_folder_test {

TEST(ReadOnlyFolder, ReadsAndChangesNothing) {
  wal::MemoryFolder disk;
  disk.put("file", "bytes");
  ReadOnlyFolder view(disk);
  wal::Folder& folder = view;
  EXPECT_EQ(folder.openUncached("file").value()->read(0, 9).value(), "bytes");
  EXPECT_FALSE(folder.create("file"));
  EXPECT_FALSE(folder.rename("file", "other"));
  EXPECT_FALSE(folder.remove("file"));
  EXPECT_FALSE(folder.resizeReserve([](std::uint64_t) { return 100; }));
  EXPECT_THAT(disk.files(), testing::ElementsAre(testing::Pair("file", "bytes")));
}

}  // namespace raft::node::read_only_folder_test
