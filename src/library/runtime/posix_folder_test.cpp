#include "runtime/posix_folder.h"

#include <cstdlib>
#include <filesystem>
#include <string>
#include <utility>

#include <fcntl.h>
#include <gmock/gmock.h>
#include <sys/file.h>
#include <sys/resource.h>
#include <unistd.h>

namespace raft::runtime::posix_folder_test {

namespace fs = std::filesystem;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::UnorderedElementsAre;

struct OnDisk : testing::Test {
  std::string root = fs::temp_directory_path() / "raftlab-folder-XXXXXX";
  std::string path;
  std::unique_ptr<PosixFolder> folder;

  void SetUp() override {
    ASSERT_NE(::mkdtemp(root.data()), nullptr);
    path = root + "/parent/data";
    folder = PosixFolder::open(path).value();
  }
  void TearDown() override { fs::remove_all(root); }
};

TEST_F(OnDisk, TheFolderAndItsParentsAreForTheirOwnerAlone) {
  EXPECT_EQ(fs::status(path).permissions() & fs::perms::all, fs::perms::owner_all);
  EXPECT_EQ(fs::status(root + "/parent").permissions() & fs::perms::all, fs::perms::owner_all);
}

TEST_F(OnDisk, ASecondMemberIsRefusedUntilTheFirstHasGone) {
  EXPECT_EQ(PosixFolder::open(path).error().code, Error::Code::FolderInUse);
  EXPECT_THAT(PosixFolder::open(path + "/").error().message,
              HasSubstr("is in use by another member"));
  folder.reset();
  EXPECT_TRUE(fs::is_empty(path));
  EXPECT_TRUE(PosixFolder::open(path));
}

// Another client of NFS sees only the lock on the file.
TEST_F(OnDisk, TheLockOnTheFileAloneKeepsOthersOut) {
  const int other = ::open((path + "/lock").c_str(), O_RDWR | O_CLOEXEC);
  ASSERT_GE(other, 0);
  EXPECT_NE(::flock(other, LOCK_EX | LOCK_NB), 0);
  fs::create_hard_link(path + "/lock", root + "/lock");
  folder.reset();
  ASSERT_EQ(::flock(other, LOCK_EX | LOCK_NB), 0);
  EXPECT_EQ(PosixFolder::open(root).error().code, Error::Code::FolderInUse);
  EXPECT_TRUE(PosixFolder::openUnlocked(root).value()->isLockedByAnother());
  ::close(other);
  EXPECT_FALSE(PosixFolder::openUnlocked(root).value()->isLockedByAnother());
  EXPECT_TRUE(PosixFolder::open(root));
}

TEST_F(OnDisk, ALockFileThatCannotBeOpenedPreventsNoStart) {
  fs::create_directory(root + "/lock");
  EXPECT_TRUE(PosixFolder::open(root));
}

TEST_F(OnDisk, AnOpenFileKeepsItsBytesWhenItIsRenamedAndReplaced) {
  const std::uint64_t far = std::uint64_t{5} << 30;
  const auto file = folder->create("new").value();
  ASSERT_TRUE(file->write(far, "abc") && file->sync());
  ASSERT_TRUE(folder->rename("new", "old") && folder->sync());
  EXPECT_THAT(folder->list().value(), UnorderedElementsAre("old", "lock"));
  const auto reader = folder->openToRead("old").value();
  EXPECT_EQ(folder->create("old").value()->size().value(), 0U);
  EXPECT_EQ(reader->size().value(), far + 3);
  EXPECT_EQ(reader->read(far + 1, 10).value(), "bc");
}

TEST_F(OnDisk, AnUncachedReadGivesTheSameBytesFromTheDisk) {
  std::string bytes;
  for (int i = 0; bytes.size() < 200'000; ++i) bytes += std::to_string(i);
  const auto blocks = [] {
    rusage usage = {};
    ::getrusage(RUSAGE_THREAD, &usage);
    return std::pair(usage.ru_inblock, usage.ru_oublock);
  };
  const auto [read, written] = blocks();
  const auto file = folder->create("file").value();
  ASSERT_TRUE(file->write(0, bytes) && file->sync());
  const auto uncached = folder->openUncached("file").value();
  for (const std::uint64_t offset : {0, 1, 65'535, 65'536, 199'999}) {
    for (const std::uint64_t size : {0, 1, 65'536, 300'000}) {
      EXPECT_TRUE(uncached->read(offset, size).value() == bytes.substr(offset, size)) << offset;
    }
  }
  EXPECT_EQ(uncached->read(bytes.size() + 1, 10).value(), "");
  if (blocks().second == written) GTEST_SKIP() << "this file system counts no blocks";
  EXPECT_GE(blocks().first - read, std::ssize(bytes) / 512);
}

// A process has no memory at address 0, so that read gives EIO.
TEST_F(OnDisk, AnInputErrorIsDamageAndAMissingFileIsNot) {
  fs::create_symlink("/proc/self/mem", path + "/file");
  EXPECT_TRUE(folder->openUncached("file").value()->read(0, 1).error().isDamage());
  EXPECT_FALSE(folder->openUncached("none").error().isDamage());
}

TEST_F(OnDisk, AnAllocationKeepsTheBytesAndAddsZeros) {
  const auto file = folder->create("file").value();
  ASSERT_TRUE(file->write(0, "abc"));
  if (!file->allocate(3, 10'000)) GTEST_SKIP() << "this file system has no fallocate()";
  EXPECT_EQ(file->read(0, 20'000).value(), "abc" + std::string(9997, '\0'));
}

TEST_F(OnDisk, AnErrorNamesThePathTheActionAndTheCause) {
  EXPECT_EQ(folder->openToRead("none").error().message,
            "Cannot open " + path + "/none: No such file or directory.");
  ASSERT_TRUE(folder->create("file"));
  EXPECT_EQ(PosixFolder::open(path + "/file").error().message,
            "Cannot open the directory " + path + "/file: Not a directory.");
}

TEST_F(OnDisk, AnAbandonedFolderStillRemovesFiles) {
  const auto file = folder->create("file").value();
  folder->abandon();
  EXPECT_THAT(file->write(0, "a").error().message, HasSubstr("the member is stopping"));
  EXPECT_FALSE(file->read(0, 1) || file->sync() || folder->sync());
  EXPECT_TRUE(folder->remove("file") && folder->remove("file"));
  EXPECT_THAT(folder->list().value(), ElementsAre("lock"));
}

}  // namespace raft::runtime::posix_folder_test
