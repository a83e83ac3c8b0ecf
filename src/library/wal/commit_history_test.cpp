#include "wal/commit_history.h"

#include <gtest/gtest.h>

#include "wal/log.h"
#include "wal/memory_folder_test_support.h"

namespace raft::wal::commit_history_test {
namespace {

TEST(CommitHistory, ItKnowsTheTermOfEachEntryFromTheEndsOfTheTerms) {
  const std::vector<Term> terms{0, 1, 1, 1, 1, 3, 4, 4, 4};
  CommitHistory history;
  for (std::uint64_t index = 0; index < terms.size(); ++index) history.add({index, terms[index]});
  EXPECT_TRUE((history.entries() == std::vector<EntryId>{{1, 1}, {4, 1}, {5, 3}, {6, 4}, {8, 4}}));
  for (Term term = 1; term < Term{6}; ++term) {
    for (std::uint64_t index = 1; index < terms.size(); ++index)
      EXPECT_EQ(history.contradicts({index, term}), term != terms[index]);
    EXPECT_EQ(history.contradicts({terms.size(), term}), term < Term{4});
  }
}

TEST(CommitHistory, TheLogKeepsItsNewestPartInRecordsAndCheckpoints) {
  CommitHistory history;
  for (std::uint64_t i = 1; i <= maxCommitHistory + 1; ++i) history.add({i, i});
  EXPECT_EQ(history.entries().front().index, Index{2});
  MemoryFolder folder;
  Log log = Log::read(folder, 1, true, 1024).value();
  const Write write{1, 7, 2, 1, {Entry::noop(7)}};
  ASSERT_TRUE(log.append({&write, 1}) && log.append({}, history.entries()));
  const Persistent state = log.state();
  for (int start = 0; start < 2; ++start) {
    folder.crash();
    log = Log::read(folder, 1, false, 1024).value();
    EXPECT_TRUE(log.commits().entries() == history.entries());
    EXPECT_TRUE(log.state() == state);
    ASSERT_TRUE(log.append({}));
  }
}

}  // namespace
}  // namespace raft::wal::commit_history_test
