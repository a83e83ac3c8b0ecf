#include "node/state/snapshot_stream.h"

#include <gtest/gtest.h>

#include "wal/memory_folder_test_support.h"
#include "wal/snapshot_file.h"

namespace raft::node::snapshot_stream_test {

TEST(SnapshotStream, NamesTheFileWhoseDataAMachineFindsCorrupt) {
  wal::MemoryFolder folder;
  ASSERT_TRUE(saveSnapshot(folder, 7, 8, [](SnapshotSink& sink) { sink.write("state"); }));
  const auto load = [](SnapshotSource& source) { return source.isCorrupt = true; };
  const wal::Result<bool> loaded = loadBlocks(*wal::openSnapshot(folder, 7).value(), load);
  ASSERT_FALSE(loaded.has_value());
  EXPECT_EQ(loaded.error().code, wal::Error::Code::Damaged);
  EXPECT_EQ(loaded.error().path, folder.pathOf("snapshot-0000000007"));
}

}  // namespace raft::node::snapshot_stream_test
