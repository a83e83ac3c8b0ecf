// Snapshot files, the member file, and the faults of the folder in memory.
#include <set>
#include <string>

#include <gmock/gmock.h>

#include "raft/random.h"
#include "wal/format.h"
#include "wal/member_file.h"
#include "wal/memory_folder_test_support.h"
#include "wal/segment.h"
#include "wal/snapshot_file.h"
#include "wal/survey.h"

namespace raft::wal::files_test {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Key;

constexpr const char* seventh = "snapshot-0000000007";

Result<std::uint64_t> save(Folder& folder, Index index, std::string_view bytes) {
  const auto writer = SnapshotWriter::create(folder, index, "saved", 4);
  if (!writer) return std::unexpected(writer.error());
  // finish() must repeat a failure of these.
  std::ignore = (*writer)->write(bytes.substr(0, bytes.size() / 3));
  std::ignore = (*writer)->write(bytes.substr(bytes.size() / 3));
  return (*writer)->finish();
}

// The bytes, or the refusal.
std::string load(Folder& folder, Index index) {
  const auto reader = openSnapshot(folder, index);
  if (!reader) return reader.error().message;
  std::string bytes;
  for (std::uint64_t number = 0; number < (*reader)->blocks(); ++number) {
    const Result<std::string> block = (*reader)->block(number);
    if (!block) return block.error().message;
    bytes += *block;
  }
  return bytes;
}

// The contents, "none", or the refusal.
std::string member(Folder& folder) {
  const auto contents = readMemberFile(folder);
  return contents ? contents->value_or("none") : contents.error().message;
}

// Calls `check` with each cut of the file, and with each of its bits flipped.
template <class Check>
void withEachDamage(MemoryFolder& folder, const std::string& name, Check check) {
  const std::string bytes = folder.files().at(name);
  for (std::uint64_t bit = 0; bit < 8 * bytes.size(); ++bit) {
    folder.put(name, bytes);
    folder.flipBit(name, bit);
    check();
  }
  for (std::uint64_t size = 0; size < bytes.size(); ++size) {
    folder.put(name, bytes.substr(0, size));
    check();
  }
}

TEST(SnapshotFile, AnySizeIsReadAsItWasWritten) {
  for (const std::string bytes : {"", "a", "abcd", "abcde", "abcdefghijkl"}) {
    MemoryFolder folder;
    EXPECT_EQ(save(folder, 7, bytes).value(), bytes.size());
    folder.crash();
    EXPECT_EQ(load(folder, 7), bytes);
  }
}

TEST(SnapshotFile, AnyCutOrFlippedBitIsRefused) {
  MemoryFolder folder;
  ASSERT_TRUE(save(folder, 7, "abcdefghij"));
  withEachDamage(folder, seventh, [&] {
    EXPECT_THAT(load(folder, 7), HasSubstr("data/snapshot-0000000007 is damaged at offset"));
  });
}

TEST(SnapshotFile, ABlockOfAnotherPlaceOrIndexIsRefused) {
  MemoryFolder folder;
  ASSERT_TRUE(save(folder, 7, "abcdabcd"));
  ASSERT_TRUE(save(folder, 8, "abcdabcd"));
  const std::string own = folder.files().at(seventh);
  const std::string other = folder.files().at("snapshot-0000000008");
  folder.put(seventh, own.substr(0, 68) + own.substr(56, 12));
  EXPECT_THAT(load(folder, 7), HasSubstr("damaged at offset 68"));
  folder.put(seventh, own.substr(0, 68) + other.substr(68));
  EXPECT_THAT(load(folder, 7), HasSubstr("damaged at offset 68"));
  folder.put(seventh, other);
  EXPECT_THAT(load(folder, 7), HasSubstr("it is the snapshot of index 8"));
}

TEST(SnapshotFile, ACrashLeavesTheWholeFileOrNone) {
  for (std::uint64_t seed = 0; seed < 100; ++seed) {
    MemoryFolder folder(Random{seed});
    folder.cutPowerAfter(seed % 10);
    const bool isSaved = save(folder, 7, "abcdefghij").has_value();
    folder.crash();
    if (!isSaved && !folder.files().contains(seventh)) continue;
    EXPECT_EQ(load(folder, 7), "abcdefghij") << seed;
  }
}

TEST(SnapshotFile, AFailureIsFinalAndLeavesNoFile) {
  MemoryFolder folder;
  folder.failNextWrite();
  EXPECT_FALSE(save(folder, 7, "abcdefghijklmnop"));
  folder.failNextSync();
  EXPECT_FALSE(save(folder, 7, "abcdefghijklmnop"));
  EXPECT_TRUE(folder.files().empty());
}

TEST(SnapshotFile, ALargeOneIsSyncedWhileItIsWritten) {
  MemoryFolder folder;
  const auto writer = SnapshotWriter::create(folder, 7, "saved", 1 << 20);
  ASSERT_TRUE((*writer)->write(std::string(9 << 20, 'x')));
  EXPECT_EQ(folder.syncs(), 2U);
}

// A folder of one file that keeps only the header and the latest write after it.
struct SparseFolder final : Folder {
  struct SparseFile final : File {
    SparseFolder& folder;
    explicit SparseFile(SparseFolder& owner) : folder(owner) {}
    Result<> write(std::uint64_t offset, std::string_view bytes) override {
      if (offset != 0) folder.latestOffset = offset;
      (offset == 0 ? folder.header : folder.latest) = bytes.substr(0, 100);
      return {};
    }
    Result<std::string> read(std::uint64_t offset, std::uint64_t) override {
      return offset == folder.latestOffset ? folder.latest : folder.header;
    }
    Result<std::uint64_t> size() override { return folder.latestOffset + folder.latest.size(); }
    Result<> sync() override { return {}; }
  };
  std::string header;
  std::string latest;
  std::uint64_t latestOffset = 0;

  Result<std::vector<std::string>> list() override { return {}; }
  Result<std::unique_ptr<File>> openToRead(const std::string& name) override {
    return create(name);
  }
  Result<std::unique_ptr<File>> create(const std::string&) override {
    return std::make_unique<SparseFile>(*this);
  }
  Result<> rename(const std::string&, const std::string&) override { return {}; }
  Result<> remove(const std::string&) override { return {}; }
  Result<> sync() override { return {}; }
  std::string pathOf(const std::string& name) const override { return name; }
};

TEST(SnapshotFile, ItMayHaveMoreThanFourGibibytes) {
#ifdef RAFTLAB_SANITIZERS
  GTEST_SKIP() << "the checksums of 4 GiB take long under sanitizers";
#endif
  SparseFolder folder;
  const std::string block(std::uint64_t{1} << 16, 'x');
  const std::uint64_t blocks = (std::uint64_t{1} << 16) + 1;
  const auto writer = SnapshotWriter::create(folder, 7, "saved", block.size());
  for (std::uint64_t i = 0; i < blocks; ++i) ASSERT_TRUE((*writer)->write(block));
  ASSERT_TRUE((*writer)->write("end"));
  EXPECT_EQ((*writer)->finish().value(), blocks * block.size() + 3);
  const auto reader = openSnapshot(folder, 7);
  ASSERT_TRUE(reader) << reader.error().message;
  EXPECT_EQ((*reader)->size(), blocks * block.size() + 3);
  EXPECT_EQ((*reader)->block(blocks).value(), "end");
  EXPECT_GT(folder.latestOffset, UINT32_MAX);
}

TEST(MemberFile, AnyCutOrFlippedBitIsRefused) {
  MemoryFolder folder;
  ASSERT_TRUE(writeMemberFile(folder, "me"));
  EXPECT_EQ(member(folder), "me");
  withEachDamage(folder, "member", [&] {
    EXPECT_THAT(member(folder), HasSubstr("data/member is damaged at offset"));
  });
}

TEST(MemberFile, ALogOrSnapshotWithoutItIsRefused) {
  for (const std::string name : {"log-0000000001", seventh}) {
    MemoryFolder folder;
    folder.put("lost+found", "");
    folder.put("member.tmp", "");
    EXPECT_EQ(member(folder), "none");
    folder.put(name, "");
    EXPECT_EQ(member(folder), "data/member is missing, although data/" + name + " is there.");
  }
}

TEST(MemberFile, ACrashLeavesTheOldContentsOrTheNew) {
  std::set<std::string> found;
  for (std::uint64_t seed = 0; seed < 100; ++seed) {
    MemoryFolder folder(Random{seed});
    ASSERT_TRUE(writeMemberFile(folder, "old"));
    folder.cutPowerAfter(seed % 6);
    const std::string result = writeMemberFile(folder, "new") ? "written: " : "failed: ";
    folder.crash();
    found.insert(result + member(folder));
  }
  EXPECT_THAT(found, ElementsAre("failed: new", "failed: old", "written: new"));
}

TEST(MemberFile, WhatAStartHasReadSurvivesACrash) {
  for (std::uint64_t seed = 0; seed < 10; ++seed) {
    MemoryFolder folder(Random{seed});
    folder.failNextSync(1);
    ASSERT_FALSE(writeMemberFile(folder, "me"));
    ASSERT_EQ(member(folder), "me");
    folder.crash();
    EXPECT_EQ(member(folder), "me");
  }
}

TEST(MemoryFolder, ASecondSyncDoesNotSaveTheSectorsThatTheFirstHasLost) {
  std::set<std::string> found;
  for (std::uint64_t seed = 0; seed < 200; ++seed) {
    MemoryFolder folder(Random{seed});
    folder.setSectorBytes(2);
    const auto file = folder.create("file");
    ASSERT_TRUE((*file)->write(0, "....") && (*file)->sync() && folder.sync());
    folder.failNextSync();
    ASSERT_TRUE((*file)->write(0, "abcd") && !(*file)->sync() && (*file)->sync());
    ASSERT_EQ(folder.files().at("file"), "abcd");
    folder.crash();
    found.insert(folder.files().at("file"));
  }
  EXPECT_THAT(found, ElementsAre("....", "..cd", "ab..", "abcd"));
}

TEST(Survey, NamesFileAndOffsetWhateverThePathOfTheFolderSays) {
  MemoryFolder folder({}, "a: b at offset 9");
  ASSERT_TRUE(save(folder, 7, "abcdefghij"));
  constexpr std::uint64_t secondBlock = 56 + 4 + wordBytes;
  folder.flipBit(seventh, 8 * secondBlock);
  const std::vector<Damage> found = survey(folder, {}).value().damage;
  ASSERT_EQ(found.size(), 1U);
  EXPECT_EQ(found[0].file, seventh);
  EXPECT_EQ(found[0].offset, secondBlock);
  EXPECT_EQ(Damage::of(folder, missingFile(folder.pathOf(""), "it is gone").error()).file, "");
}

TEST(ZeroSummary, IsWhatItsDefinitionSaysAtEachLength) {
  Random random{.seed = 1};
  std::string body;
  ZeroSummary expected;
  for (std::uint64_t place = 0; place < 1000; ++place) {
    const std::uint64_t value = place < 300 || random.below(2) == 0 ? random.below(256) : 0;
    body += static_cast<char>(value);
    expected.zeros += value == 0 ? 1 : 0;
    expected.parity ^= value == 0 ? 0 : (256 * place) + value;
    ASSERT_EQ(ZeroSummary::of(body).zeros, expected.zeros) << place;
    ASSERT_EQ(ZeroSummary::of(body).parity, expected.parity) << place;
  }
}

}  // namespace raft::wal::files_test
