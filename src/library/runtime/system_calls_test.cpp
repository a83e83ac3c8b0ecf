// What the runtime asks of the kernel. No kill reveals a missing sync, and a healthy disk gives no
// short write.
#include <algorithm>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include <fcntl.h>
#include <gmock/gmock.h>
#include <sys/statvfs.h>

#include "runtime/cluster_test_support.h"
#include "runtime/posix_folder.h"
#include "runtime/system_calls_test_support.h"

namespace raft::runtime::system_calls_test {

// If set, this thread sees a file system that has 1000 inodes, of which so many are free.
thread_local std::optional<fsfilcnt_t> freeInodes;

// The linker's --wrap chooses these names (cmake/RaftlabRuntime.cmake).
// NOLINTBEGIN(bugprone-reserved-identifier,readability-identifier-naming)
extern "C" {
int __real_fsync(int);
int __real_fdatasync(int);
int __real_mkdir(const char*, mode_t);
int __real_renameat(int, const char*, int, const char*);
int __real_unlinkat(int, const char*, int);
ssize_t __real_pread(int, void*, size_t, off_t);
ssize_t __real_pwrite(int, const void*, size_t, off_t);
int __real_fstatvfs(int, struct statvfs*);

int __wrap_fsync(int file) {
  return SystemCalls::pass("fsync", file, "", [&](size_t) { return __real_fsync(file); });
}
int __wrap_fdatasync(int file) {
  return SystemCalls::pass("fdatasync", file, "", [&](size_t) { return __real_fdatasync(file); });
}
int __wrap_mkdir(const char* path, mode_t mode) {
  return SystemCalls::pass("mkdir", AT_FDCWD, path,
                           [&](size_t) { return __real_mkdir(path, mode); });
}
int __wrap_renameat(int folder, const char* from, int toFolder, const char* to) {
  return SystemCalls::pass("rename to", toFolder, to,
                           [&](size_t) { return __real_renameat(folder, from, toFolder, to); });
}
int __wrap_unlinkat(int folder, const char* name, int flags) {
  return SystemCalls::pass("remove", folder, name,
                           [&](size_t) { return __real_unlinkat(folder, name, flags); });
}
ssize_t __wrap_pread(int file, void* bytes, size_t size, off_t offset) {
  return SystemCalls::pass("read", file, "", [&](size_t limit) {
    return __real_pread(file, bytes, std::min(size, limit), offset);
  });
}
ssize_t __wrap_pwrite(int file, const void* bytes, size_t size, off_t offset) {
  return SystemCalls::pass("write", file, "", [&](size_t limit) {
    return __real_pwrite(file, bytes, std::min(size, limit), offset);
  });
}
int __wrap_fstatvfs(int file, struct statvfs* disk) {
  const int result = __real_fstatvfs(file, disk);
  if (freeInodes) {
    disk->f_files = 1000;
    disk->f_favail = *freeInodes;
  }
  return result;
}
}
// NOLINTEND(bugprone-reserved-identifier,readability-identifier-naming)

namespace {

namespace fs = std::filesystem;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::StartsWith;
using Calls = std::vector<std::string>;

// Fails one call that contains `part`, after `skipped` of them.
SystemCalls::Fault failing(const std::string& part, int error = EIO, int skipped = 0) {
  return [=](const std::string& call) mutable {
    return call.contains(part) && skipped-- == 0 ? error : 0;
  };
}

// Interrupts each read, write and sync twice.
SystemCalls::Fault interrupting() {
  return [count = 0](const std::string& call) mutable {
    const bool waits =
        call.starts_with("read") || call.starts_with("write") || call.contains("sync");
    return waits && ++count % 3 != 0 ? EINTR : 0;
  };
}

// The steps that give a file in the directory "data" its name, durably.
Calls publishing(const std::string& stem, const std::string& name) {
  return {"write data/" + stem + ".tmp", "fdatasync data/" + stem + ".tmp",
          "rename to data/" + name, "fsync data"};
}

Calls joined(const std::vector<Calls>& parts) {
  Calls all;
  for (const Calls& part : parts) all.insert(all.end(), part.begin(), part.end());
  return all;
}

// A marker in the member file guards the step from the old log to the new one.
Calls founding(const Calls& removalOfOldLog) {
  const std::string room = "data/snapshot-N.room-for-member.tmp";
  return joined({{"write " + room},
                 publishing("snapshot-N.saved", "snapshot-N"),
                 publishing("member", "member"),
                 publishing("log", "log-N"),
                 removalOfOldLog,
                 {"remove " + room},
                 publishing("member", "member")});
}

// The calls of other threads may come in between.
MATCHER_P(HasInOrder, wanted, "") {
  auto next = wanted.begin();
  for (const std::string& call : arg) {
    if (next != wanted.end() && call == *next) ++next;
  }
  if (next != wanted.end()) *result_listener << "which lacks '" << *next << "'";
  return next == wanted.end();
}

struct FolderCalls : testing::Test {
  Scratch scratch;
  std::string root = scratch / "";
  std::unique_ptr<PosixFolder> folder = PosixFolder::open(scratch / "data").value();
  std::unique_ptr<wal::File> file = folder->create("file").value();
};

TEST_F(FolderCalls, TheParentOfEachNewDirectoryIsSynced) {
  SystemCalls calls(root, interrupting());
  const auto opened = PosixFolder::open(scratch / "a/b");
  ASSERT_EQ(shown(opened), "ok");
  EXPECT_THAT(calls.take(), ElementsAre("mkdir a", "fsync .", "mkdir a/b", "fsync a"));
}

TEST_F(FolderCalls, TheParentsAreSyncedIfAnotherProgramMadeTheDirectory) {
  fs::create_directories(scratch / "a/b");
  SystemCalls calls(root);
  const auto opened = PosixFolder::open(scratch / "a/b");
  ASSERT_EQ(shown(opened), "ok");
  EXPECT_THAT(calls.take(), ElementsAre("fsync .", "fsync a"));
}

TEST_F(FolderCalls, ADirectoryIsRefusedAtEachStartWhileItsParentCannotBeSynced) {
  for (int start = 0; start < 2; ++start) {
    const SystemCalls calls(root, failing("fsync a"));
    EXPECT_THAT(shown(PosixFolder::open(scratch / "a/b")), HasSubstr("Cannot sync the parent of"));
  }
}

TEST_F(FolderCalls, EachSyncReachesTheKernelDespiteSignals) {
  SystemCalls calls(root, interrupting());
  for (int i = 0; i < 2; ++i) {
    ASSERT_TRUE(file->write(0, "x") && file->sync() && folder->sync());
    EXPECT_THAT(calls.take(), ElementsAre("write data/file", "fdatasync data/file", "fsync data"));
  }
}

TEST_F(FolderCalls, ShortAndInterruptedWritesAndReadsGoOn) {
  {
    const SystemCalls calls(root, interrupting(), 3);
    ASSERT_TRUE(file->write(0, "0123456789") && file->write(8, "abcdefg"));
    EXPECT_EQ(file->read(2, 8).value(), "234567ab");
    EXPECT_EQ(file->read(7, 99).value(), "7abcdefg");
  }
  EXPECT_EQ(file->read(0, 99).value(), "01234567abcdefg");
}

TEST_F(FolderCalls, AWriteWithoutProgressFails) {
  const SystemCalls calls(root, {}, 0);
  EXPECT_FALSE(file->write(0, "x"));
}

TEST_F(FolderCalls, InodesRunOutOnlyWhereSomeHaveBeenFree) {
  const auto countedWith = [&](fsfilcnt_t reported) {
    freeInodes = reported;
    const node::DiskUsage usage = folder->usage();
    freeInodes.reset();
    return usage.freeInodes;
  };
  EXPECT_EQ(countedWith(0), UINT64_MAX);
  EXPECT_EQ(countedWith(0), UINT64_MAX);
  EXPECT_EQ(countedWith(7), 7U);
  EXPECT_EQ(countedWith(0), 0U);
}

// Each call fails only once. A second sync would succeed, although Linux has dropped the pages.
TEST_F(FolderCalls, AFailureIsReportedWithItsCauseAndNotRetried) {
  using enum wal::Error::Code;
  ASSERT_TRUE(file->write(0, "0123456789"));
  for (const auto& cause : {std::pair(EIO, Unreadable),
                            {ENOSPC, DiskFull},
                            {EDQUOT, DiskFull},
                            {EACCES, PermissionDenied},
                            {EINVAL, Other},
                            {EROFS, Other}}) {
    const auto expectFailure = [&](const std::string& name, int skipped, const auto& action) {
      const SystemCalls calls(root, failing(name, cause.first, skipped), 3);
      const auto result = action();
      ASSERT_FALSE(result) << name << " " << cause.first;
      EXPECT_EQ(result.error().code, cause.second) << result.error().message;
    };
    expectFailure("write", 1, [&] { return file->write(0, "0123456789"); });
    expectFailure("read", 1, [&] { return file->read(0, 10); });
    expectFailure("sync", 0, [&] { return file->sync(); });
    expectFailure("sync", 0, [&] { return folder->sync(); });
    expectFailure("rename", 0, [&] { return folder->rename("file", "other"); });
    expectFailure("remove", 0, [&] { return folder->remove("file"); });
  }
}

// A member with the text "old", its backup, and an empty directory to watch.
struct MemberCalls : testing::Test {
  void SetUp() override {
    fs::create_directory(root);
    cluster.options[1].data = data;
    ASSERT_TRUE(cluster.start(0).propose("old"));
    ASSERT_EQ(shown(cluster[0].backup(backup)), "ok");
  }

  Result<> restore() { return Replica<Journal>::restore(cluster.options[1], backup); }
  Result<> recover() const { return Replica<Journal>::recover(data); }
  std::string textAfterStart() {
    cluster.start(1);
    return cluster.textAt(1);
  }

  // Lets each sync within "data" fail in turn, after `prepare`. Returns the results in order.
  std::vector<std::string> withEachSyncFailing(const std::function<void()>& prepare,
                                               const std::function<Result<>()>& action) const {
    std::vector<std::string> results;
    for (int failed = 1;; ++failed) {
      prepare();
      int syncs = 0;
      const SystemCalls calls(root, [&](const std::string& call) {
        return call.contains("sync data") && ++syncs == failed ? EIO : 0;
      });
      const std::string result = shown(action());
      if (syncs < failed) return results;
      results.push_back(result);
    }
  }

  Cluster<> cluster{1};
  std::string root = cluster.scratch / "watched";
  std::string data = root + "/data";
  std::string backup = cluster.scratch / "backup";
};

TEST_F(MemberCalls, AMemberSyncsItsFilesBeforeItAnswers) {
  cluster.options[0].data = data;
  SystemCalls calls(root);
  ASSERT_TRUE(cluster.start(0).propose("first"));
  EXPECT_THAT(calls.take(), HasInOrder(joined({{"mkdir data", "fsync ."},
                                               publishing("member", "member"),
                                               publishing("log", "log-N")})));
  ASSERT_TRUE(cluster[0].propose("second"));
  EXPECT_THAT(calls.take(), HasInOrder(Calls{"write data/log-N", "fdatasync data/log-N"}));
  ASSERT_TRUE(cluster[0].snapshot());
  EXPECT_THAT(calls.take(), HasInOrder(joined({publishing("snapshot-N.saved", "snapshot-N"),
                                               publishing("log", "log-N"),
                                               {"rename to data/retired-N", "fsync data"}})));
}

TEST_F(MemberCalls, NoCommandSucceedsWhileSyncsFail) {
  const SystemCalls calls(cluster.options[0].data,
                          [](const std::string& call) { return call.contains("sync") ? EIO : 0; });
  EXPECT_FALSE(cluster[0].propose("new", std::chrono::milliseconds(200)));
}

TEST_F(MemberCalls, DataSurvivesShortAndInterruptedCalls) {
  const std::string text(5000, 'x');
  const SystemCalls calls(cluster.scratch / "", interrupting(), 1000);
  ASSERT_TRUE(cluster[0].propose(text));
  ASSERT_EQ(shown(cluster[0].backup(backup)), "ok");
  ASSERT_EQ(shown(restore()), "ok");
  ASSERT_EQ(shown(recover()), "ok");
  EXPECT_EQ(textAfterStart(), "old" + text);
}

TEST_F(MemberCalls, ABackupIsSyncedBeforeAndAfterItGetsItsName) {
  fs::create_directory(data);
  SystemCalls calls(root);
  ASSERT_EQ(shown(cluster[0].backup(data + "/backup")), "ok");
  EXPECT_EQ(calls.take(), publishing("raftlab-backup-N", "backup"));
}

TEST_F(MemberCalls, ABackupReportsEachFailedSync) {
  EXPECT_THAT(withEachSyncFailing([&] { fs::create_directory(data); },
                                  [&] { return cluster[0].backup(data + "/backup"); }),
              ElementsAre(StartsWith("NotDone"), StartsWith("Unknown"), StartsWith("Unknown")));
}

TEST_F(MemberCalls, ABackupThatIsNotWholeLeavesTheOldOne) {
  ASSERT_TRUE(cluster[0].propose(" and new"));
  for (const std::string call : {"write", "sync", "read"}) {
    const SystemCalls calls(cluster.scratch / "", failing(call + " raftlab-backup"));
    EXPECT_THAT(shown(cluster[0].backup(backup)), StartsWith("NotDone")) << call;
  }
  ASSERT_EQ(shown(restore()), "ok");
  EXPECT_EQ(textAfterStart(), "old");
}

TEST_F(MemberCalls, ARestoreSyncsEachStepBeforeTheNext) {
  SystemCalls calls(root);
  ASSERT_EQ(shown(restore()), "ok");
  EXPECT_EQ(calls.take(), joined({{"mkdir data", "fsync ."},
                                  publishing("member", "member"),
                                  founding({}),
                                  {"remove data/lock"}}));
}

TEST_F(MemberCalls, ARestoreReportsEachFailedSync) {
  const auto results =
      withEachSyncFailing([&] { fs::remove_all(data); }, [&] { return restore(); });
  ASSERT_GE(results.size(), 8U);
  EXPECT_THAT(results, testing::Each(HasSubstr("Cannot sync")));
  EXPECT_THAT(results.back(), StartsWith("Unknown"));
}

TEST_F(MemberCalls, ARecoverySyncsEachStepBeforeTheNext) {
  ASSERT_EQ(shown(restore()), "ok");
  SystemCalls calls(root);
  ASSERT_EQ(shown(recover()), "ok");
  EXPECT_EQ(calls.take(), joined({{"fsync .", "fsync data"},
                                  founding({"remove data/log-N", "fsync data"}),
                                  {"remove data/snapshot-N", "remove data/lock"}}));
}

TEST_F(MemberCalls, ARecoveryReportsEachFailedSyncAndCanBeRepeated) {
  ASSERT_EQ(shown(restore()), "ok");
  const auto results =
      withEachSyncFailing([&] { EXPECT_EQ(shown(recover()), "ok"); }, [&] { return recover(); });
  EXPECT_GE(results.size(), 8U);
  EXPECT_THAT(results, testing::Each(HasSubstr("Cannot sync")));
  EXPECT_EQ(textAfterStart(), "old");
}

}  // namespace
}  // namespace raft::runtime::system_calls_test
