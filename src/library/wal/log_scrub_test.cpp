#include "wal/log_scrub.h"

#include <string>

#include <gmock/gmock.h>

#include "wal/memory_folder_test_support.h"

namespace raft::wal::log_scrub_test {

constexpr std::uint64_t identity = 7;
constexpr std::uint64_t pieceBytes = 150;

// Several segments, with records that are smaller and larger than a piece.
struct Scrub : testing::Test {
  MemoryFolder folder;
  Log log = Log::read(folder, identity, true, 1000).value();
  LogScrub scrub;

  void SetUp() override {
    for (const std::uint64_t bytes : {1, 400, 30, 1500, 2, 3}) add(bytes);
    ASSERT_GE(log.lastRecords().size(), 3U);
  }
  void add(std::uint64_t bytes) {
    const std::string command(bytes, 'x');
    const Index next = log.state().log.lastIndex() + 1;
    const Write write{1, 1, ServerId(2), next, {Entry{1, std::string_view(command)}}};
    ASSERT_TRUE(log.append({&write, 1}));
  }
  Result<> step() { return scrub.step(folder, identity, log.lastRecords(), pieceBytes); }
  // Returns 0 if it finds no damage in several rounds.
  int stepsUntilDamage() {
    for (int steps = 1; steps <= 100; ++steps) {
      if (!step()) return steps;
    }
    return 0;
  }
};

TEST_F(Scrub, ALogThatGrowsAndGetsCheckpointsIsWhole) {
  for (std::uint64_t i = 0; i < 300; ++i) {
    if (i % 70 == 0) log.abandonSegments();
    if (i % 5 == 0) add(i);
    ASSERT_TRUE(step()) << i;
  }
  EXPECT_EQ(stepsUntilDamage(), 0);
}

TEST_F(Scrub, ItFindsEachFlipAndEachCutUpToTheLastRecord) {
  for (const auto [segment, last] : log.lastRecords()) {
    const std::string name = numberedName(segmentPrefix, segment);
    const std::string bytes = folder.files().at(name);
    for (std::uint64_t at = 0; at < last + RecordHeader::bytes; at += 7) {
      folder.flipBit(name, 8 * at);
      EXPECT_NE(stepsUntilDamage(), 0) << name << " at " << at;
      folder.put(name, bytes.substr(0, at));
      EXPECT_NE(stepsUntilDamage(), 0) << name << " cut at " << at;
      folder.put(name, bytes);
    }
  }
}

TEST_F(Scrub, ItFindsEachFlipInARetiredSegment) {
  const std::vector<RecordPlace> retired = log.lastRecords();
  log.enableRetiring();
  log.abandonSegments();
  add(1);
  const auto findDamage = [&] {
    RetiredScrub retiredScrub;
    std::optional<RetiredScrub::Flaw> found;
    for (int i = 0; i < 50 && !found; ++i) found = retiredScrub.step(folder, identity, pieceBytes);
    return found ? found->segment : 0;
  };
  EXPECT_EQ(findDamage(), 0U);
  for (const auto [segment, last] : retired) {
    const std::string name = numberedName(retiredPrefix, segment);
    const std::string bytes = folder.files().at(name);
    for (std::uint64_t at = 0; at <= bytes.find_last_not_of('\0'); at += 7) {
      folder.flipBit(name, 8 * at);
      EXPECT_EQ(findDamage(), segment) << name << " at " << at;
      folder.put(name, bytes);
    }
  }
}

TEST_F(Scrub, AStepReadsOnlyAPieceOfALargeRecord) {
  for (const auto& [name, bytes] : folder.files()) {
    const std::uint64_t at = bytes.rfind(std::string(1500, 'x'));
    if (bytes.contains(std::string(1500, 'x'))) folder.flipBit(name, 8 * at);
  }
  EXPECT_GT(stepsUntilDamage(), 1500 / static_cast<int>(pieceBytes));
}

}  // namespace raft::wal::log_scrub_test
