// Recovery, restore and inspection, against what a start does with the folder afterwards.
#include "node/offline/rescue.h"

#include <map>
#include <set>

#include <gmock/gmock.h>

#include "node/host_test_support.h"
#include "node/node.h"
#include "node/offline/inspection.h"
#include "node/state/resume.h"
#include "node/state/snapshot_stream.h"
#include "raft/wire.h"
#include "wal/backup_file.h"
#include "wal/memory_folder_test_support.h"

namespace raft::node::rescue_test {

using testing::HasSubstr;
using wal::MemoryFolder;
using Outcome = Inspection::Verdict;

struct Text {
  std::string all = {};
  std::string apply(std::string_view command) { return all += command; }
  std::string save() const { return all; }
  void load(std::string_view bytes) { all = bytes; }
};
using TextMachine = machine::MachineOf<Text>;

Settings oldSettings() { return {.address = "b:1", .cluster = {"a:1", "b:1", "c:1"}}; }
Roster oldRoster() { return initialRoster(oldSettings(), 77).value(); }

// Why a start refuses a copy of the folder. Empty if it does not.
std::string refusalOfStart(const MemoryFolder& folder) {
  MemoryFolder copy;
  for (const auto& [name, bytes] : folder.files()) copy.put(name, bytes);
  IdleHost host;
  TextMachine machine;
  const auto node = Node::open(oldSettings(), 1, host, copy, machine);
  return node ? "" : node.error().message;
}

// Member 2 of three, with the text "abcdef": two letters in a snapshot, and four in its segments.
void writeOldMember(MemoryFolder& folder) {
  Roster roster = oldRoster();
  roster.starts = 1;
  ASSERT_TRUE(writeRosterFile(folder, {roster}));
  TextMachine machine;
  machine::ReplicatedState state(machine);
  wal::Log log = wal::Log::read(folder, 77, true, 600).value();
  std::vector<std::string> replies;
  for (std::uint64_t i = 1; i <= 6; ++i) {
    const std::string letter(1, static_cast<char>('a' + i - 1));
    const std::string request = wire::bytesOf(machine::Payload(
        machine::CommandBatch{.origin = 1, .incarnation = 1, .sequence = i, .commands = {letter}}));
    const std::string stamped = wire::bytesOf(machine::StampedPayload{.payload = request});
    Log one;
    one.append({.term = 3, .command = std::string_view(stamped)});
    Write write{.id = 0, .currentTerm = 3, .from = i, .entries = one.from(1)};
    if (i == 3) {
      ASSERT_TRUE(saveSnapshot(folder, 2, 8, [&](SnapshotSink& sink) { state.save(sink); }));
      write.snapshot = Snapshot{2, 3, ServerSet::firstServers(3)};
    }
    ASSERT_TRUE(log.append({&write, 1}));
    state.apply(i, stamped, replies);
  }
  ASSERT_TRUE(log.seal());
}

Roster rosterOf(MemoryFolder& folder) {
  return readRosterFile(folder)->value_or(RosterFile()).roster;
}

Inspection inspected(MemoryFolder& folder) {
  TextMachine machine;
  return inspect(folder, machine).value();
}

wal::Result<std::uint64_t> recover(MemoryFolder& folder, std::uint64_t seed, Index stopBefore = 0) {
  TextMachine machine;
  wal::Result<Survivor> survivor = readSurvivor(folder, machine, {}, stopBefore);
  if (!survivor) return std::unexpected(survivor.error());
  return recoverAlone(folder, std::move(*survivor), seed);
}

void expectNewCluster(MemoryFolder& folder, const std::string& text) {
  ASSERT_EQ(refusalOfStart(folder), "");
  TextMachine machine;
  const Survivor found = readSurvivor(folder, machine).value();
  EXPECT_EQ(machine.state().all, text);
  EXPECT_TRUE(isRecoveredCluster(found.roster.cluster));
  EXPECT_TRUE(found.roster.members == std::vector{found.roster.self});
  EXPECT_TRUE(found.state.members() == found.roster.members);
  EXPECT_TRUE(found.log.state().snapshot.configuration ==
              Configuration(ServerSet{found.roster.self.id}));
}

TEST(Recovery, ACrashAtAnyPointLeavesTheOldFolderTheNewOneOrOneThatDoesNotStart) {
  std::map<std::string, int> seen;
  for (std::uint64_t point = 0; seen["ended"] < 3; ++point) {
    for (std::uint64_t seed = 0; seed < 6; ++seed) {
      SCOPED_TRACE(testing::Message() << "operation " << point << ", seed " << seed);
      MemoryFolder folder({.seed = 6 * point + seed});
      writeOldMember(folder);
      const Persistent before = readLog(folder, oldRoster(), 600)->state();
      folder.cutPowerAfter(point);
      const bool hasEnded = recover(folder, seed).has_value();
      folder.crash();
      const std::string refusal = refusalOfStart(folder);
      if (!refusal.empty()) {
        EXPECT_THAT(refusal, HasSubstr("Run recover() again"));
        EXPECT_EQ(inspected(folder).verdict(), Outcome::Unfinished);
        ++seen["unfinished"];
      } else if (rosterOf(folder).cluster == oldRoster().cluster) {
        EXPECT_TRUE(readLog(folder, oldRoster(), 600)->state() == before);
        ++seen["old"];
      } else {
        expectNewCluster(folder, "abcdef");
        ++seen[hasEnded ? "ended" : "new"];
        continue;
      }
      ASSERT_FALSE(hasEnded);
      ASSERT_TRUE(recover(folder, seed + 10));
      expectNewCluster(folder, "abcdef");
    }
  }
  for (const char* each : {"old", "unfinished", "new"}) EXPECT_GT(seen[each], 0) << each;
}

TEST(Recovery, ItStopsBeforeDamageOnlyWhenToldToAlsoAfterACrash) {
  for (std::uint64_t point = 0; point < 100; ++point) {
    MemoryFolder folder({.seed = point});
    writeOldMember(folder);
    EXPECT_THAT(recover(folder, 1, 1).error().message, HasSubstr("would keep nothing"));
    EXPECT_THAT(recover(folder, 1, 99).error().message, HasSubstr("would discard nothing"));
    folder.erase(std::prev(folder.files().find("member"))->first);  // the last segment
    EXPECT_THAT(recover(folder, 1).error().message, HasSubstr("`stopBefore` to "));
    EXPECT_THAT(recover(folder, 1, 9).error().message, HasSubstr("is missing"));
    EXPECT_THAT(recover(folder, 1, 2).error().message, HasSubstr("snapshot includes entry 2"));
    folder.cutPowerAfter(point);
    const bool hasEnded = recover(folder, 1, 4).has_value();
    folder.crash();
    if (!hasEnded && !refusalOfStart(folder).empty()) {
      ASSERT_TRUE(recover(folder, 2, 4)) << point;
    }
    expectNewCluster(folder, "abc");
  }
}

TEST(Recovery, ANewcomerAtAnOldAddressDoesNotBindItselfToTheOldCluster) {
  MemoryFolder folder;
  writeOldMember(folder);
  const std::uint64_t cluster = recover(folder, 1).value();
  Roster newcomer = initialRoster({.address = "a:1", .join = {"b:1"}}, 99).value();
  const Roster old =
      initialRoster({.address = "c:1", .cluster = oldSettings().cluster}, 55).value();
  EXPECT_TRUE(mergeHello(newcomer, helloOf(old)));
  EXPECT_EQ(newcomer.cluster, 0U);
  EXPECT_TRUE(mergeHello(newcomer, helloOf(rosterOf(folder))));
  EXPECT_EQ(newcomer.cluster, cluster);
}

std::string backupOf(std::string_view text) {
  std::string file;
  wal::BackupEncoder({.blockBytes = 4, .size = text.size()}, [&](const std::string& piece) {
    file += piece;
  }).write(text);
  return file;
}

wal::Result<std::uint64_t> restore(MemoryFolder& folder, const std::string& bytes,
                                   std::uint64_t seed) {
  MemoryFolder elsewhere;
  elsewhere.put("backup", bytes);
  const wal::Result<wal::BackupFile> backup = wal::openBackup(elsewhere, "backup");
  if (!backup) return std::unexpected(backup.error());
  TextMachine machine;
  return restoreAlone(folder, [&]() -> auto& { return machine; },
                      {*backup->blocks, "backup", "b:1", seed});
}

TEST(Restore, AfterACrashAtAnyPointNoMemberStartsWithoutTheData) {
  int unfinished = 0;
  bool hasEnded = false;
  for (std::uint64_t run = 0; !hasEnded; ++run) {
    SCOPED_TRACE(run);
    MemoryFolder folder({.seed = run});
    folder.cutPowerAfter(run / 3);
    hasEnded = restore(folder, backupOf("0123456789"), run).has_value();
    folder.crash();
    const std::string refusal = refusalOfStart(folder);
    if (!folder.files().contains("member") || !refusal.empty()) {
      ASSERT_FALSE(hasEnded);
      if (!refusal.empty()) ++unfinished;
      EXPECT_THAT(refusal, testing::AnyOf("", HasSubstr("a restore was interrupted")));
      ASSERT_TRUE(restore(folder, backupOf("0123456789"), run + 1000));
    }
    expectNewCluster(folder, "0123456789");
  }
  EXPECT_GT(unfinished, 0);
}

// The commits of a store, of which a crash may drop all but the first.
using Commits = std::vector<std::pair<std::string, Mark>>;

struct KeptText : Text {
  Commits* commits = nullptr;
  void load(SnapshotSource& source) {
    commits->emplace_back(all = source.read(source.left()), Mark());
  }
  bool hasData() const { return !all.empty(); }
  void sync(const Mark&) { commits->erase(commits->begin(), commits->end() - 1); }
  Mark storedMark() const { return commits->back().second; }
  void commit(const Mark& mark) { commits->emplace_back(all, mark); }
};

machine::MachineOf<KeptText> machineOn(Commits& commits) {
  return machine::MachineOf<KeptText>(
      [&commits] { return KeptText{{commits.back().first}, &commits}; });
}

bool recoverWith(MemoryFolder& folder, Commits& commits) {
  auto machine = machineOn(commits);
  wal::Result<Survivor> survivor = readSurvivor(folder, machine);
  return survivor && recoverAlone(folder, std::move(*survivor), 1);
}

bool restoreWith(MemoryFolder& folder, Commits& commits) {
  MemoryFolder elsewhere;
  elsewhere.put("backup", backupOf("0123"));
  const wal::BackupFile backup = wal::openBackup(elsewhere, "backup").value();
  auto machine = machineOn(commits);
  const Restore restore{*backup.blocks, "backup", "b:1", 1};
  return restoreAlone(folder, [&]() -> auto& { return machine; }, restore).has_value();
}

// The text after a start, or why there is none.
std::string startWith(MemoryFolder& folder, Commits& commits) {
  IdleHost host;
  auto machine = machineOn(commits);
  const auto node = Node::open(oldSettings(), 1, host, folder, machine);
  return node ? machine.state().all : node.error().message;
}

// Cuts the power at each operation of `work`, and checks each commit that the store may be left at.
void crashAtEachStep(const std::function<Commits(MemoryFolder&)>& prepare,
                     const std::function<bool(MemoryFolder&, Commits&)>& work,
                     const std::function<void(MemoryFolder&, Commits&)>& check) {
  bool hasEnded = false;
  for (std::uint64_t point = 0; !hasEnded; ++point) {
    ASSERT_LT(point, 1000U);
    MemoryFolder folder({.seed = point});
    Commits commits = prepare(folder);
    folder.cutPowerAfter(point);
    hasEnded = work(folder, commits);
    folder.crash();
    for (const auto& commit : commits) {
      SCOPED_TRACE(testing::Message() << "operation " << point << ", " << commit.second.bytes());
      MemoryFolder copy;
      for (const auto& [name, bytes] : folder.files()) copy.put(name, bytes);
      Commits left{commit};
      check(copy, left);
    }
  }
}

// The store's capitals show that nothing is loaded or applied again.
TEST(Recovery, AStoreGetsEachCommandOnceDespiteACrashAtAnyPoint) {
  const auto prepare = [](MemoryFolder& folder) {
    writeOldMember(folder);
    wal::Log log = readLog(folder, oldRoster(), 100'000).value();
    folder.setSectorBytes(512);
    EXPECT_TRUE(log.append({}));
    Log one;
    one.append({.term = 3, .type = EntryType::Noop});
    const Write unsynced{.id = 0, .currentTerm = 3, .from = 7, .entries = one.from(1)};
    folder.cutPowerAfter(1);
    EXPECT_FALSE(log.append({&unsynced, 1}));
    folder.cutPowerAfter(UINT64_MAX);
    EXPECT_EQ(readLog(folder, oldRoster(), 600)->state().log.lastIndex(), Index{7});
    return Commits{{"ABCD", markOf(oldRoster(), 4, 3)}};
  };
  crashAtEachStep(prepare, recoverWith, [](MemoryFolder& folder, Commits& commits) {
    if (rosterOf(folder).cluster == oldRoster().cluster) {
      EXPECT_THAT(startWith(folder, commits), testing::AnyOf("ABCD", HasSubstr("recover() again")));
      ASSERT_TRUE(recoverWith(folder, commits));
    }
    EXPECT_EQ(startWith(folder, commits), "ABCDef");
  });
}

TEST(Restore, AStoreIsFilledDespiteACrashAtAnyPoint) {
  const auto prepare = [](MemoryFolder&) { return Commits(1); };
  crashAtEachStep(prepare, restoreWith, [](MemoryFolder& folder, Commits& commits) {
    const bool hasBegun = folder.files().contains(wal::memberFileName);
    if (const std::string text = hasBegun ? startWith(folder, commits) : ""; text != "0123") {
      EXPECT_TRUE(!hasBegun || text.contains("restore() again")) << text;
      ASSERT_TRUE(restoreWith(folder, commits));
    }
    EXPECT_EQ(startWith(folder, commits), "0123");
  });
}

TEST(Restore, OverwritesNoStoreWithData) {
  for (const Commits& before :
       {Commits{{"old", Mark()}}, Commits{{"old", markOf(oldRoster(), 4, 3)}}}) {
    MemoryFolder folder;
    Commits commits = before;
    EXPECT_FALSE(restoreWith(folder, commits));
    EXPECT_TRUE(commits == before && folder.files().empty());
  }
}

// The member was killed at some point while its log took up a fetched snapshot.
TEST(Resume, AStoreLoadsNoSnapshotThatAPowerCutTakesFromTheLog) {
  bool isWritten = false;
  for (std::uint64_t run = 0; !isWritten; ++run) {
    MemoryFolder folder({.seed = run});
    writeOldMember(folder);
    TextMachine leader;
    const auto save = [&](SnapshotSink& sink) { machine::ReplicatedState(leader).save(sink); };
    ASSERT_TRUE(saveSnapshot(folder, 9, 8, save));
    Write write{.id = 0, .currentTerm = 3};
    write.snapshot = Snapshot{9, 3, ServerSet::firstServers(3)};
    wal::Log log = readLog(folder, oldRoster(), 600).value();
    folder.cutPowerAfter(run / 8);
    isWritten = log.append({&write, 1}).has_value();
    folder.cutPowerAfter(UINT64_MAX);
    Commits commits(1);
    auto machine = machineOn(commits);
    const Index loaded = readSurvivor(folder, machine).value().log.state().log.baseIndex();
    folder.crash();
    EXPECT_EQ(readLog(folder, oldRoster(), 600)->state().log.baseIndex(), loaded) << run;
  }
}

TEST(Restore, EachWrongByteAndEachCutIsRefusedAndLeavesNoFile) {
  const std::string whole = backupOf("0123456789");
  for (std::size_t at = 0; at < whole.size(); ++at) {
    std::string flipped = whole;
    flipped[at] = static_cast<char>(flipped[at] ^ 1);
    for (const std::string& bytes : {flipped, whole.substr(0, at), whole + "x"}) {
      MemoryFolder folder;
      EXPECT_FALSE(restore(folder, bytes, 1)) << at;
      EXPECT_TRUE(folder.files().empty()) << at;
    }
  }
}

void expectAgreement(MemoryFolder& folder) {
  const auto before = folder.files();
  const std::uint64_t syncs = folder.syncs();
  const Inspection found = inspected(folder);
  const std::string refusal = refusalOfStart(folder);
  EXPECT_EQ(found.verdict(), refusal.empty() ? Outcome::Whole : Outcome::Damaged) << refusal;
  EXPECT_TRUE(folder.files() == before && folder.syncs() == syncs);
}

TEST(Inspection, ItsVerdictIsThatOfAStartAfterFlipsCutsAndLosses) {
  MemoryFolder folder;
  writeOldMember(folder);
  ASSERT_GE(folder.files().size(), 4U);
  for (const auto& [name, bytes] : folder.files()) {
    for (std::size_t at = 0; at < bytes.size(); at += 13) {
      SCOPED_TRACE(testing::Message() << name << " at " << at);
      folder.flipBit(name, 8 * at);
      expectAgreement(folder);
      EXPECT_LE(inspected(folder).survey.damage.size(), 1U);
      folder.put(name, bytes.substr(0, at));
      expectAgreement(folder);
      folder.put(name, bytes);
    }
    folder.erase(name);
    expectAgreement(folder);
    folder.put(name, bytes);
  }
}

TEST(Inspection, ItFindsTheDamageOfEachRecordAndBlock) {
  MemoryFolder folder;
  writeOldMember(folder);
  std::set<std::pair<std::string, std::uint64_t>> flipped = {{"member", 24}};
  folder.flipBit("member", std::uint64_t{8} * 30);
  for (const std::uint64_t block : {56, 72}) {
    folder.flipBit("snapshot-0000000002", 8 * block);
    flipped.emplace("snapshot-0000000002", block);
  }
  for (const auto& [name, bytes] : folder.files()) {
    for (auto at = bytes.find("RECORD-B"); at < bytes.size();
         at = bytes.find("RECORD-B", at + 112)) {
      if (bytes[at + 8] == 0) continue;  // the seal has no body
      folder.flipBit(name, 8 * (at + 112));
      flipped.emplace(name, at);
    }
  }
  ASSERT_EQ(flipped.size(), 7U);
  std::set<std::pair<std::string, std::uint64_t>> found;
  for (const wal::Damage& each : inspected(folder).survey.damage) {
    found.emplace(each.file, each.offset.value_or(0));
  }
  EXPECT_EQ(found, flipped);
}

}  // namespace raft::node::rescue_test
