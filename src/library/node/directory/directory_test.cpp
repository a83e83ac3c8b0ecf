#include "node/directory/directory.h"

#include <format>
#include <fstream>
#include <sstream>

#include <gmock/gmock.h>

#include "node/directory/obsolete_files.h"
#include "wal/format.h"
#include "wal/memory_folder_test_support.h"

namespace raft::node::directory_test {
namespace {

TEST(FileTable, IsInOrderAndHasTheNamesOfTheLog) {
  for (const FileRules& rules : fileTable()) EXPECT_EQ(&rulesOf(rules.kind), &rules);
  EXPECT_EQ(fileName(FileKind::Member), wal::memberFileName);
  EXPECT_EQ(fileName(FileKind::Segment), wal::segmentPrefix);
  EXPECT_EQ(fileName(FileKind::Retired), wal::retiredPrefix);
  EXPECT_EQ(fileName(FileKind::Snapshot), wal::snapshotPrefix);
  EXPECT_EQ(fileName(FileKind::Reserve), wal::reserveFileName);
  EXPECT_EQ(fileName(FileKind::Lock), wal::lockFileName);
  for (const char* other : {"members", "log-book", "store-syncing.tmp", "state.db"})
    EXPECT_EQ(rulesOf(other), nullptr) << other;
}

TEST(FileTable, IsThatOfTheManual) {
  std::string table = "|---|---|---|---|\n";
  for (const FileRules& it : fileTable())
    table += std::format("| `{}` | {} | {} | {} |\n", it.pattern, it.purpose, it.appears, it.goes);
  std::ostringstream manual;
  manual << std::ifstream("docs/reference/runtime.md").rdbuf();
  EXPECT_TRUE(manual.str().contains(table + "\n")) << "docs/reference/runtime.md lacks:\n" << table;
}

TEST(ObsoleteFiles, AreOnlyOursThatNobodyNeeds) {
  wal::MemoryFolder folder;
  const std::vector<std::string> staying{"log-0000000001", "retired-0000000004",
                                         "snapshot-0000000005", "snapshot-0000000006.copy",
                                         "snapshot-0000000007"};
  for (const std::string& name : staying) folder.put(name, "");
  for (const char* name : {"retired-0000000003", "retired-0000000005", "snapshot-0000000006",
                           "snapshot-0000000007.saved.tmp", "snapshot-0000000008"})
    folder.put(name, "");
  ASSERT_TRUE(removeObsolete(folder, {}));
  EXPECT_EQ(folder.files().size(), 10U);
  ASSERT_TRUE(removeObsolete(folder, {.firstRetired = 4,
                                      .uselessSegments = {5},
                                      .firstSnapshot = 7,
                                      .lastSnapshot = 7,
                                      .beingSent = {Index{5}},
                                      .keepsUnfinished = false}));
  EXPECT_THAT(folder.list().value(), testing::UnorderedElementsAreArray(staying));
}

}  // namespace
}  // namespace raft::node::directory_test
