// Backups, restores and recoveries of a program's own class.
#include <filesystem>
#include <fstream>
#include <latch>

#include <gmock/gmock.h>

#include "runtime/cluster_test_support.h"
#include "runtime/limits.h"

namespace raft::runtime::rescue_test {

namespace fs = std::filesystem;
using namespace std::chrono_literals;
using enum Error::Code;
using testing::AllOf;
using testing::HasSubstr;
using testing::StartsWith;

Error::Code codeOf(const auto& result) { return result ? Other : result.error().code; }

// Restores the backup as that member, and returns its text.
template <class M>
std::string restored(Cluster<M>& cluster, std::size_t i, const std::string& path) {
  const Result<> done = Replica<M>::restore(cluster.options[i], path);
  if (!done) return shown(done);
  cluster.start(i);
  return cluster.textAt(i);
}

template <class M>
void expectBackupsToRestore() {
  Cluster<M> cluster(1);
  const std::string path = cluster.scratch / "backup";
  ASSERT_EQ(shown(cluster.start(0).backup(path)), "ok");
  EXPECT_EQ(restored(cluster, 1, path), "");
  const std::string text = std::string(backupBlockBytes, 'a') + "end";
  ASSERT_TRUE(cluster[0].propose(text));
  ASSERT_EQ(shown(cluster[0].backup(path)), "ok");
  EXPECT_TRUE(restored(cluster, 2, path) == text);
  EXPECT_NE(cluster[2].status().cluster, cluster[0].status().cluster);
}

TEST(Backup, RestoresAnEmptyStateAndALargeOne) { expectBackupsToRestore<Journal>(); }
TEST(Backup, RestoresAMachineThatFreezes) { expectBackupsToRestore<StreamedJournal>(); }

// A Journal whose frozen state calls `beforeSave`, and saves what that returns after its text.
struct Hooked : Journal {
  struct Frozen {
    std::string save() const { return text.empty() ? text : text + beforeSave(); }
    std::string text;
  };
  Frozen freeze() const { return {*text}; }
  static inline std::function<std::string()> beforeSave;
};

class FailedBackup : public testing::Test {
 protected:
  void SetUp() override {
    Hooked::beforeSave = [] { return ""; };
    fs::create_directory(folder);
    ASSERT_TRUE(cluster.start(0).propose("old"));
    ASSERT_EQ(shown(cluster[0].backup(path)), "ok");
    ASSERT_TRUE(cluster[0].propose(" and new"));
  }
  void TearDown() override {
    EXPECT_EQ(cluster[0].status().problem, "");
    cluster[0].stop();
    Hooked::beforeSave = [] { return ""; };
    EXPECT_EQ(std::distance(fs::directory_iterator(folder), {}), 1);
    EXPECT_EQ(restored(cluster, 1, path), "old");
  }

  std::latch released{1};
  Cluster<Hooked> cluster{1};
  const std::string folder = cluster.scratch / "backups";
  const std::string path = folder + "/backup";
};

TEST_F(FailedBackup, LeavesTheOldFileIfSaveThrows) {
  Hooked::beforeSave = []() -> std::string { throw std::runtime_error("no ink"); };
  EXPECT_THAT(shown(cluster[0].backup(path)),
              AllOf(StartsWith("NotDone"), HasSubstr("save() has thrown: no ink")));
}

TEST_F(FailedBackup, LeavesTheOldFileIfTheFrozenStateChanges) {
  for (const int step : {1, -1}) {
    Hooked::beforeSave = [step, size = 9]() mutable { return std::string(size += step, 'x'); };
    EXPECT_THAT(shown(cluster[0].backup(path)), HasSubstr("It must not change."));
  }
}

TEST_F(FailedBackup, EndsByItsTimeoutWhileCommandsContinue) {
  Hooked::beforeSave = [this] { return released.wait(), ""; };
  std::promise<Result<>> late;
  cluster[0].backup(path, [&](const Result<>& result) { late.set_value(result); }, 50ms);
  const Result<> result = late.get_future().get();
  EXPECT_EQ(shown(cluster[0].propose("!")), "12");
  released.count_down();
  EXPECT_THAT(shown(result), StartsWith("NotDone"));
  EXPECT_EQ(codeOf(result), Timeout);
}

TEST_F(FailedBackup, NamesAPathThatCannotBeWritten) {
  EXPECT_THAT(shown(cluster[0].backup(folder)), HasSubstr("is not a regular file"));
  EXPECT_EQ(codeOf(cluster[0].backup(folder + "/missing/backup")), FolderUnusable);
}

struct Refusing : Journal {
  bool load(std::string_view) { return false; }
};

TEST(Restore, RefusesWithACodeAndLeavesNoFolder) {
  Cluster cluster(1);
  const std::string path = cluster.scratch / "backup";
  ASSERT_TRUE(cluster.start(0).propose("some text"));
  ASSERT_TRUE(cluster[0].backup(path));
  EXPECT_EQ(codeOf(Replica<Journal>::restore(cluster.options[0], path)), FolderInUse);
  cluster[0].stop();
  EXPECT_THAT(shown(Replica<Journal>::restore(cluster.options[0], path)),
              AllOf(StartsWith("NotDone"), HasSubstr("is not empty"), Not(HasSubstr("--"))));
  const Options& options = cluster.options[1];
  EXPECT_EQ(codeOf(Replica<Journal>::restore({.data = options.data}, path)), BadAddress);
  EXPECT_EQ(codeOf(Replica<Refusing>::restore(options, path)), SnapshotRefused);
  const auto fail = []() -> Journal { throw std::runtime_error("no settings"); };
  EXPECT_EQ(codeOf(Replica<Journal>::restore(options, path, fail)), Exception);
  std::fstream(path).seekp(-10, std::ios::end) << '?';
  EXPECT_EQ(codeOf(Replica<Journal>::restore(options, path)), Damaged);
  EXPECT_FALSE(fs::exists(options.data));
}

struct Unsavable : Journal {
  std::string save() const {
    if (!text->empty()) throw std::runtime_error("no room");
    return {};
  }
};

struct RefusingStore : Journal {
  bool load(SnapshotSource&) { return false; }
  Mark storedMark() const { return {}; }
  void commit(const Mark&) {}
  void sync(const Mark&) {}
  bool hasData() const { return false; }
};

TEST(Restore, AFailureLeavesNeitherItsOwnFilesNorThoseOfAStore) {
  Cluster cluster(1);
  const std::string path = cluster.scratch / "backup";
  ASSERT_TRUE(cluster.start(0).propose("some text"));
  ASSERT_TRUE(cluster[0].backup(path));
  const Options& options = cluster.options[1];
  const auto make = [&] {
    std::ofstream(options.data + "/store") << "empty";
    return RefusingStore();
  };
  EXPECT_THAT(shown(Replica<RefusingStore>::restore(options, path, make)), StartsWith("NotDone"));
  EXPECT_THAT(shown(Replica<Unsavable>::restore(options, path)),
              AllOf(StartsWith("NotDone"), HasSubstr("no room")));
  EXPECT_FALSE(fs::exists(options.data));
}

struct SecondVersion {
  static constexpr std::uint32_t machineVersion = 2;
  static constexpr bool mayStayEmpty = true;
  std::string apply(const Context& context, std::string_view) {
    return std::to_string(context.version.value);
  }
  std::string save(MachineVersion version) const { return std::to_string(version.value); }
  void load(std::string_view bytes, MachineVersion version) {
    *text = std::string(bytes) + " as " + std::to_string(version.value);
  }
  std::unique_ptr<std::string> text = std::make_unique<std::string>();
};

TEST(Restore, KeepsTheVersionOfTheBackup) {
  Cluster<SecondVersion> cluster(1);
  const std::string path = cluster.scratch / "backup";
  cluster.options[0].maxVersion = 1;
  ASSERT_EQ(shown(cluster.start(0).propose("")), "1");
  ASSERT_TRUE(cluster[0].backup(path));
  EXPECT_EQ(shown(Replica<Journal>::restore(cluster.options[1], path)), "ok");
  cluster.options[0].maxVersion.reset();
  cluster.start(0);
  ASSERT_TRUE(eventually([&] { return shown(cluster[0].propose("")) == "2"; }));
  ASSERT_TRUE(cluster[0].backup(path));
  EXPECT_EQ(codeOf(Replica<Journal>::restore(cluster.options[2], path)), NeedsUpgrade);
  cluster.options[2].maxVersion = 1;
  EXPECT_EQ(restored(cluster, 2, path), "2 as 2");
  EXPECT_EQ(shown(cluster[2].propose("")), "2");
}

TEST(Recover, KeepsTheStateWhenTwoDisksOfThreeAreLost) {
  Cluster cluster(3);
  ASSERT_EQ(shown(cluster.startFounders()[2].propose("a")), "1");
  const std::string& survivor = cluster.options[2].data;
  EXPECT_EQ(codeOf(Replica<Journal>::recover(survivor)), FolderInUse);
  ASSERT_EQ(shown(cluster[2].propose("b")), "2");
  for (const std::size_t i : {2, 1, 0}) cluster[i].stop();
  for (const std::size_t i : {0, 1}) fs::remove_all(cluster.options[i].data);
  EXPECT_EQ(codeOf(Replica<Journal>::recover(cluster.options[0].data)), FolderUnusable);
  EXPECT_FALSE(fs::exists(cluster.options[0].data));

  ASSERT_EQ(shown(Replica<Journal>::recover({.retireOldCluster = true}, survivor)), "ok");
  EXPECT_TRUE(fs::exists(survivor + "/predecessors"));
  EXPECT_EQ(shown(cluster.start(2).propose("c")), "3");
  for (const std::size_t i : {0, 1}) {
    cluster.options[i].cluster.clear();
    cluster.options[i].join = {cluster.options[2].address};
    cluster.start(i);
  }
  EXPECT_EQ(cluster.textAt(0), "abc");
  EXPECT_EQ(cluster.textAt(1), "abc");
}

TEST(Recover, NeedsNoMemberFile) {
  Cluster cluster(1);
  cluster.startFounders();
  cluster.options[2].join = {cluster.options[0].address};  // the log names a joiner from the start
  ASSERT_EQ(shown(cluster.start(2).propose("a")), "1");
  const ServerId id = cluster[2].status().id;
  for (const std::size_t i : {2, 0}) cluster[i].stop();
  const Options& options = cluster.options[2];
  fs::remove(options.data + "/member");
  const auto refused = Replica<Journal>::open(options);
  ASSERT_FALSE(refused);
  EXPECT_THAT(refused.error().message,
              AllOf(HasSubstr("run recover()"), HasSubstr("Replace a member")));
  ASSERT_EQ(shown(Replica<Journal>::recover(options.data)), "ok");
  EXPECT_EQ(shown(cluster.start(2).propose("b")), "2");
  EXPECT_EQ(cluster[2].status().id, id);
}

TEST(Recover, StopsBeforeACommandThatThrowsOnlyWhenToldTo) {
  Cluster cluster(1);
  ASSERT_EQ(shown(cluster.start(0).propose("a")), "1");
  ASSERT_FALSE(cluster[0].propose("throw"));
  cluster[0].stop();
  const std::string& data = cluster.options[0].data;
  const Result<> refused = Replica<Journal>::recover(data);
  ASSERT_EQ(codeOf(refused), Exception);
  const std::string advice = "`stopBefore` to ";
  const std::string& message = refused.error().message;
  ASSERT_THAT(message, AllOf(HasSubstr("no such command"), HasSubstr(advice), HasSubstr("lost")));
  const Index entry = std::stoull(message.substr(message.find(advice) + advice.size()));
  const auto make = [] { return Journal(); };
  EXPECT_EQ(codeOf(Replica<Journal>::recover(data, make, entry + 1)), Exception);
  ASSERT_EQ(shown(Replica<Journal>::recover(data, make, entry)), "ok");
  EXPECT_EQ(shown(cluster.start(0).propose("b")), "2");
}

}  // namespace raft::runtime::rescue_test
