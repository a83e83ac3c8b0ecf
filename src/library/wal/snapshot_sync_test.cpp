// A snapshot that is so large that it is synced while it is written.
#include <string>

#include <gmock/gmock.h>

#include "wal/memory_folder_test_support.h"
#include "wal/snapshot_file.h"

namespace raft::wal::snapshot_sync_test {
namespace {

// A later sync that succeeds does not save what a failed one has dropped.
TEST(LargeSnapshot, EachFailedSyncFailsIt) {
  constexpr std::uint32_t blockBytes = maxUnsyncedSnapshotBytes / 2;
  const std::string bytes(maxUnsyncedSnapshotBytes + blockBytes + 1, 'x');
  // It syncs once on the way, then the whole file, and then the folder.
  for (std::uint64_t skipped = 0; skipped <= 3; ++skipped) {
    MemoryFolder folder;
    folder.setSectorBytes(blockBytes);
    const auto writer = SnapshotWriter::create(folder, 1, "saved", blockBytes).value();
    folder.failNextSync(skipped);
    EXPECT_EQ(writer->write(bytes).has_value(), skipped > 0);
    EXPECT_EQ(writer->finish().has_value(), skipped == 3) << skipped;
  }
}

}  // namespace
}  // namespace raft::wal::snapshot_sync_test
