#include "wal/log.h"

#include <map>
#include <string>
#include <vector>

#include <gmock/gmock.h>

#include "raft/effort_test_support.h"
#include "wal/memory_folder_test_support.h"
#include "wal/segment.h"

namespace raft::wal::log_test {

using testing::HasSubstr;
using Files = std::map<std::string, std::string>;

constexpr std::uint64_t identity = 0x1dea;
constexpr std::uint64_t segmentBytes = 640;
constexpr const char* first = "log-0000000001";
constexpr const char* second = "log-0000000002";
constexpr const char* third = "log-0000000003";

// A member's disk, and what the member has acknowledged.
struct Disk {
  MemoryFolder folder;
  Result<Log> log = Log::read(folder, identity, true, segmentBytes);
  Persistent acknowledged;

  explicit Disk(std::uint64_t seed = 1) : folder(Random{seed}) {}

  Result<> append(const std::vector<Write>& writes) {
    Result<> result = log->append(writes);
    if (result) acknowledged = after(writes);
    return result;
  }
  Persistent after(const std::vector<Write>& writes) const {
    Persistent state = acknowledged;
    for (const Write& write : writes) perform(write, state);
    return state;
  }
  Write adding(std::string_view command) const {
    return {1, 1, ServerId(2), acknowledged.log.lastIndex() + 1, {Entry{1, command}}};
  }
  // Each command gets a record. The first one is in the checkpoint.
  void add(std::uint64_t commands) {
    for (std::uint64_t i = 0; i < commands; ++i) {
      const std::string number = std::to_string(acknowledged.log.lastIndex().value + 1);
      ASSERT_TRUE(append({adding("command " + number)}));
    }
  }
  std::uint64_t recordOf(const std::string& name, const std::string& command) const {
    const std::string bytes = folder.files().at(name);
    return bytes.rfind("RECORD-", bytes.find(command)) - RecordHeader::copyBytes;
  }
  void overwrite(const std::string& name, std::uint64_t offset, const std::string& bytes) {
    folder.put(name, folder.files().at(name).replace(offset, bytes.size(), bytes));
  }
  // What a start says: "whole", "other state", or its refusal. It must change no byte.
  std::string start() {
    const Files before = folder.files();
    const Result<Log> found = Log::read(folder, identity, false, segmentBytes);
    if (folder.files() != before) return "changed";
    if (!found) return found.error().message;
    return found->state() == acknowledged ? "whole" : "other state";
  }
};

std::string damagedAt(const std::string& name, std::uint64_t offset) {
  return "data/" + name + " is damaged at offset " + std::to_string(offset) + ": ";
}

TEST(Log, AStartFindsWhatWasAppendedInAllSegments) {
  Disk disk;
  disk.add(8);
  ASSERT_TRUE(disk.append({{2, 2, {}, 4, {Entry::noop(2)}}, {3, 3, ServerId(1)}}));
  disk.folder.crash();
  EXPECT_EQ(disk.folder.files().size(), 3U);
  EXPECT_EQ(disk.acknowledged.log.lastIndex().value, 4U);
  EXPECT_TRUE(disk.log->state() == disk.acknowledged);
  EXPECT_EQ(disk.start(), "whole");
}

TEST(Log, AnAppendSyncsOnceHoweverManyWritesItHas) {
  Disk disk;
  disk.log = Log::read(disk.folder, identity, true, 16 << 20);
  disk.add(1);
  const std::uint64_t syncs = disk.folder.syncs();
  ASSERT_TRUE(disk.append(std::vector(50, disk.adding("again"))));
  EXPECT_EQ(disk.folder.syncs(), syncs + 1);
  EXPECT_LT(disk.folder.usedBytes(), 20'000U);
  ASSERT_TRUE(disk.log->seal());
  ASSERT_TRUE(disk.log->seal());
  EXPECT_EQ(disk.folder.syncs(), syncs + 2);
}

// Appends 2 MB in records of that size, and cuts the power.
void appendAndCrash(Disk& disk, std::uint64_t recordBytes) {
  disk.log = Log::read(disk.folder, identity, true, 1 << 20);
  for (std::uint64_t bytes = 0; bytes < 2'000'000; bytes += recordBytes) {
    ASSERT_TRUE(disk.append({disk.adding(std::string(recordBytes, 'x'))}));
  }
  disk.folder.crash();
  EXPECT_EQ(disk.start(), "whole");
}

TEST(Log, OnlyLargeRecordsGetAllocatedZerosAndTheFilesAreTheSame) {
  Disk small;
  appendAndCrash(small, 1000);
  EXPECT_EQ(small.folder.allocatedBytes(), 0U);
  Disk large;
  appendAndCrash(large, 10'000);
  EXPECT_GT(large.folder.allocatedBytes(), 1'900'000U);
  Disk unable;
  unable.folder.setCanAllocate(false);
  appendAndCrash(unable, 10'000);
  EXPECT_TRUE(unable.folder.files() == large.folder.files());
}

TEST(Log, ASnapshotReplacesTheOlderSegments) {
  Disk disk;
  disk.add(8);
  ASSERT_TRUE(disk.append({{.id = 2, .currentTerm = 1, .snapshot = Snapshot{6, 1}}}));
  disk.folder.crash();
  EXPECT_EQ(disk.folder.files().size(), 1U);
  EXPECT_EQ(disk.folder.files().begin()->second.find("command 6"), std::string::npos);
  EXPECT_EQ(disk.start(), "whole");
}

TEST(Log, ALogThatIsCutAtAnyByteIsRefused) {
  Disk disk;
  disk.add(8);
  for (const auto& [name, bytes] : disk.folder.files()) {
    for (std::uint64_t size = 0; size < bytes.size(); size += stride()) {
      disk.folder.put(name, bytes.substr(0, size));
      ASSERT_THAT(disk.start(), HasSubstr(name + " is damaged at offset")) << size;
    }
    disk.folder.put(name, bytes);
  }
}

TEST(Log, AnyFlippedBitIsHarmlessOrRefusedEvenInTheLastRecord) {
  Disk disk;
  disk.add(4);
  // One flip turns each of these bytes into 0, or 0 into it.
  ASSERT_TRUE(disk.append({disk.adding(std::string_view("\1\0\2\0\0 \x80", 7))}));
  for (const auto& [name, bytes] : disk.folder.files()) {
    for (std::uint64_t bit = 0; bit < 8 * bytes.size(); bit += stride()) {
      disk.folder.flipBit(name, bit);
      const std::string said = disk.start();
      ASSERT_TRUE(said == "whole" || said.contains(name + " is damaged at")) << bit << said;
      disk.folder.flipBit(name, bit);
    }
  }
}

TEST(Log, ATornLastRecordIsLeftOutWhicheverSectorIsLost) {
  Disk disk;
  disk.log = Log::read(disk.folder, identity, true, 1 << 20);
  disk.add(1);
  const Persistent before = disk.acknowledged;
  ASSERT_TRUE(disk.append({disk.adding(std::string(200, 'x'))}));
  const std::string bytes = disk.folder.files().at(first);
  const std::uint64_t record = disk.recordOf(first, "xxx");
  disk.acknowledged = before;
  for (const std::uint64_t lost : {0, 112, 200}) {
    disk.folder.put(first, bytes);
    disk.overwrite(first, record + lost, std::string(112, '\0'));
    EXPECT_EQ(disk.start(), "whole") << lost;
  }
}

TEST(Log, ALastRecordWithOtherBytesIsRefused) {
  Disk disk;
  disk.add(2);
  const std::uint64_t record = disk.recordOf(first, "command 2");
  disk.overwrite(first, disk.folder.files().at(first).find("command 2"), "COMMAND");
  EXPECT_THAT(disk.start(), HasSubstr(damagedAt(first, record)));
}

TEST(Log, ARecordThatIsWipedOutBeforeAnotherIsRefused) {
  Disk disk;
  disk.add(3);
  const std::uint64_t record = disk.recordOf(first, "command 2");
  const std::uint64_t next = disk.recordOf(first, "command 3");
  disk.overwrite(first, record, std::string(next - record + RecordHeader::copyBytes, '\0'));
  EXPECT_EQ(disk.start(),
            damagedAt(first, record) + "the record there is broken, and later records follow it.");
}

TEST(Log, ASealKeepsTheLastRecordFromPassingForTorn) {
  Disk disk;
  disk.add(2);
  ASSERT_TRUE(disk.log->seal());
  const std::uint64_t record = disk.recordOf(first, "command 2");
  disk.overwrite(first, record, std::string(RecordHeader::bytes, '\0'));
  EXPECT_THAT(disk.start(), HasSubstr(damagedAt(first, record)));
}

TEST(Log, ACheckpointNeverPassesForTorn) {
  Disk disk;
  disk.add(1);
  disk.overwrite(first, SegmentHeader::bytes, std::string(RecordHeader::bytes, '\0'));
  EXPECT_THAT(disk.start(), HasSubstr(damagedAt(first, SegmentHeader::bytes)));
}

TEST(Log, EachFlippedBitOfTheOnlyCheckpointIsRefused) {
  Disk disk;
  disk.add(1);
  const std::uint64_t end = readSegmentHeader(disk.folder, identity, 1)->checkpointEnd;
  for (std::uint64_t bit = 0; bit < 8 * disk.folder.usedBytes(); ++bit) {
    disk.folder.flipBit(first, bit);
    ASSERT_THAT(disk.start(), HasSubstr(bit < 8 * end ? "is damaged" : "whole")) << bit;
    disk.folder.flipBit(first, bit);
  }
}

TEST(Log, ARecoveryAcceptsASegmentThatHasLostOnlyItsZeros) {
  Disk disk;
  disk.log = Log::read(disk.folder, identity, true, 1 << 20);
  disk.add(1);
  ASSERT_TRUE(disk.append({disk.adding(std::string(10'000, 'x'))}));
  const std::string bytes = disk.folder.files().at(first);
  const std::uint64_t record = disk.recordOf(first, "xxx");
  const std::uint64_t end =
      record + RecordHeader::bytes + loadLittleEndian(bytes.substr(record + 8));
  const auto recover = [&](std::uint64_t size) {
    disk.folder.put(first, bytes.substr(0, size));
    return Log::read(disk.folder, identity, false, segmentBytes, ShortSegments::Accept);
  };
  EXPECT_FALSE(recover(end - 1));
  EXPECT_TRUE(recover(end).value().state() == disk.acknowledged);
  EXPECT_THAT(disk.start(), HasSubstr(damagedAt(first, end)));
}

TEST(Log, TheWipedEndOfAnEarlierSegmentIsRefused) {
  Disk disk;
  disk.add(4);
  const std::uint64_t record = disk.recordOf(first, "command 3");
  disk.overwrite(first, record, std::string(segmentBytes - record, '\0'));
  EXPECT_THAT(disk.start(), HasSubstr(damagedAt(first, record)));
}

TEST(Log, ACommandDoesNotPassForALaterRecord) {
  Disk disk;
  disk.add(1);
  const Persistent before = disk.acknowledged;
  const std::string ownRecord = disk.folder.files().at(first).substr(SegmentHeader::bytes, 112);
  ASSERT_TRUE(disk.append({disk.adding("copy: " + ownRecord)}));
  disk.overwrite(first, disk.recordOf(first, "copy: "), std::string(RecordHeader::bytes, '\0'));
  disk.acknowledged = before;
  EXPECT_EQ(disk.start(), "whole");
}

TEST(Log, AMissingSegmentIsRefusedEvenTheLast) {
  Disk disk;
  disk.add(8);
  for (const std::string name : {first, second, third}) {
    const std::string bytes = disk.folder.files().at(name);
    disk.folder.erase(name);
    EXPECT_THAT(disk.start(), HasSubstr("data/" + name + " is missing"));
    disk.folder.put(name, bytes);
  }
  EXPECT_EQ(Disk().start(), "The log is missing: data has no file log-NUMBER.");
}

TEST(Log, ASegmentOfAnotherMemberPlaceOrHistoryIsRefused) {
  Disk disk;
  disk.add(4);
  EXPECT_THAT(Log::read(disk.folder, identity + 1, true, segmentBytes).error().message,
              HasSubstr("it belongs to another member"));
  disk.folder.put(second, disk.folder.files().at(first));
  EXPECT_THAT(disk.start(), HasSubstr("it was written as log-0000000001"));
  Disk other;
  ASSERT_TRUE(other.append({other.adding("another 1")}));
  other.add(3);
  disk.folder.put(second, other.folder.files().at(second));
  EXPECT_THAT(disk.start(), HasSubstr(damagedAt(second, SegmentHeader::bytes)));
}

TEST(Log, ALaterFormatIsRefused) {
  Disk disk;
  disk.add(1);
  disk.overwrite(first, 0, encodePreamble("RAFT-LOG", formatVersion + 1));
  EXPECT_THAT(disk.start(), HasSubstr("log-0000000001 has format version 2"));
}

TEST(Log, AFullDiskRefusesWritesAndRecoversWhenThereIsRoom) {
  Disk disk;
  disk.add(1);
  const std::uint64_t used = disk.folder.usedBytes();
  disk.folder.setCapacity(used);
  const Write large = disk.adding(std::string(1000, 'x'));
  const Write snapshot = {.id = 2, .currentTerm = 1, .snapshot = Snapshot{1, 1}};
  for (const Write& write : {large, snapshot, large}) {
    EXPECT_THAT(disk.append({write}).error().message, HasSubstr("the disk is full"));
    EXPECT_EQ(disk.folder.usedBytes(), used);
    EXPECT_TRUE(disk.log->state() == disk.acknowledged);
  }
  disk.folder.setCapacity(used + 2000);
  ASSERT_TRUE(disk.append({large}));
  disk.folder.crash();
  EXPECT_EQ(disk.start(), "whole");
}

TEST(Log, WhatAStartReadsAfterAFailedSyncIsWrittenAnew) {
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    Disk disk(seed);
    disk.log = Log::read(disk.folder, identity, true, 1 << 20);
    disk.add(1);
    disk.folder.failNextSync();
    ASSERT_FALSE(disk.append({disk.adding("only in the cache")}));
    disk.log = Log::read(disk.folder, identity, false, segmentBytes);
    disk.acknowledged = disk.log->state();
    ASSERT_EQ(disk.acknowledged.log.lastIndex().value, 2U);
    ASSERT_TRUE(disk.append({}));
    disk.folder.crash();
    ASSERT_EQ(disk.start(), "whole") << seed;
  }
}

Write randomWrite(Random& random, const Persistent& state) {
  const std::uint64_t base = state.log.baseIndex().value;
  const std::uint64_t size = state.log.lastIndex().value - base;
  Write write{1, state.currentTerm + 1, ServerId(1 + random.below(3))};
  if (random.below(12) == 0) {
    write.snapshot = Snapshot{base + 1 + random.below(size + 2), state.log.lastTerm()};
    return write;
  }
  std::string command(random.below(random.below(8) == 0 ? 900 : 40), '\0');
  for (char& byte : command) byte = static_cast<char>(random.below(3));
  write.from = base + 1 + (random.below(6) == 0 ? random.below(size + 1) : size);
  write.entries = {Entry{write.currentTerm, std::string_view(command)}};
  return write;
}

void planFault(Random& random, MemoryFolder& folder) {
  const std::uint64_t fault = random.below(16);
  if (fault == 0) folder.failNextWrite(random.below(4));
  if (fault == 1) folder.failNextSync(random.below(4));
  if (fault == 2 || fault == 3) folder.cutPowerAfter(random.below(12));
  folder.setCapacity(fault == 4 ? folder.usedBytes() + random.below(300) : UINT64_MAX);
}

// Returns what is wrong, or nothing.
std::string runWithFaults(std::uint64_t seed) {
  Random random = Random::stream(seed, 0, 0);
  Disk disk(seed);
  disk.folder.setSectorBytes(std::uint64_t{1} << random.below(10));
  const std::uint64_t limit = std::uint64_t{256} << random.below(8);
  std::vector<Persistent> possible = {{}};  // the last success, and the failures since
  bool mayBeMissing = true;
  for (int step = 0; step < 60; ++step) {
    planFault(random, disk.folder);
    std::vector<Write> writes;
    while (random.below(3) != 0) writes.push_back(randomWrite(random, disk.after(writes)));
    const Persistent attempted = disk.after(writes);
    if (disk.append(writes)) {
      possible.clear();
      mayBeMissing = false;
    }
    possible.push_back(attempted);
    if (disk.log->state() != disk.acknowledged) return "a failed append has changed the state";
    if (!disk.folder.isPowerCut() && random.below(5) != 0) continue;

    if (disk.folder.isPowerCut() || random.below(2) == 0) disk.folder.crash();
    disk.folder.cutPowerAfter(UINT64_MAX);
    disk.folder.cancelFailures();
    disk.log = Log::read(disk.folder, identity, mayBeMissing, limit);
    if (!disk.log) return disk.log.error().message;
    disk.acknowledged = disk.log->state();
    if (std::ranges::count(possible, disk.acknowledged) == 0) return "a start has another state";
  }
  return "";
}

TEST(Seeded, NoCrashOrFailureLosesAnAcknowledgedWriteOrRefusesAStart) {
  for (std::uint64_t seed = 0; seed < scaled(500); ++seed)
    ASSERT_EQ(runWithFaults(seed), "") << seed;
}

}  // namespace raft::wal::log_test
