#include "node/state/store_files.h"

#include <gmock/gmock.h>

#include "node/simulator/disk_store.h"
#include "wal/memory_folder_test_support.h"

namespace raft::node::store_files_test {
namespace {

using Class = simulator::OnDisk<simulator::Store>;

struct FailedSync : testing::Test {
  bool isRecorded() { return hasFailedSync(Directory::list(folder).value(), machine); }

  wal::MemoryFolder folder;
  simulator::Contents contents;
  simulator::StoreFile file;
  machine::MachineOf<Class> machine{[this] { return Class(1, contents, {}, file); }};
  machine::ReplicatedState state{machine};
};

TEST_F(FailedSync, AHangCountsUntilTheSyncSucceeds) {
  file.onCall = [this](simulator::StoreCall) {
    EXPECT_FALSE(isRecorded());
    recordHangingSync(folder);
    EXPECT_TRUE(isRecorded());
  };
  ASSERT_TRUE(syncStore(folder, state, Mark(), 64));
  recordHangingSync(folder);  // a job that comes late
  EXPECT_FALSE(isRecorded());
}

TEST_F(FailedSync, AnExceptionFromCommitCountsDespiteAFailingDisk) {
  file.onCall = [](simulator::StoreCall) { throw std::runtime_error("a checkpoint has failed"); };
  folder.failNextLookup();
  EXPECT_ANY_THROW(recordIfThrows(folder, machine, [this] { state.commit(Mark()); }));
  EXPECT_TRUE(isRecorded());
}

TEST_F(FailedSync, AnExceptionFromCommitCountsOnADiskWithoutRoomForAFile) {
  Directory directory = Directory::list(folder).value();
  ASSERT_TRUE(prepareForFailedSync(directory));
  folder.setCapacity(0, folder.files().size());
  file.onCall = [](simulator::StoreCall) { throw std::runtime_error("a checkpoint has failed"); };
  EXPECT_ANY_THROW(commitStore(folder, state, Mark()));
  EXPECT_TRUE(isRecorded());
}

TEST_F(FailedSync, OfTheDirectoryLetsNoLoadBeginAlsoAtTheNextTry) {
  for (int tries = 0; tries < 2; ++tries) {
    folder.failNextSync();
    EXPECT_FALSE(recordLoad(folder, machine));
  }
  EXPECT_TRUE(recordLoad(folder, machine));
  folder.crash();
  EXPECT_TRUE(folder.files().contains(fileName(FileKind::StoreLoading)));
}

}  // namespace
}  // namespace raft::node::store_files_test
