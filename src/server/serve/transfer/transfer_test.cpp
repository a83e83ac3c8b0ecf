// Values of all types and of the largest sizes go through a backup, an export and an import, beside
// writers, eviction and clock jumps. Each run gives equal data, or fails and leaves no trace.
#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "raft/random.h"
#include "redis/laws/generator_test_support.h"
#include "redis/seeds_test_support.h"
#include "serve/transfer/export_job.h"
#include "serve/transfer/import_job.h"
#include "serve/transfer/transfer_test_support.h"
#include "wal/memory_folder_test_support.h"

namespace raft::serve::transfer::transfer_test {
namespace {

using namespace testing_support;
using redis::Millis;
using std::to_string;
using Kind = Server::Kind;

constexpr Millis epoch = 1'800'000'000'000;
constexpr Millis hour = 3'600'000;
// The team's data, its copy, another team's data, and that team's cache.
constexpr redis::DatabaseIndex own = 1;
constexpr redis::DatabaseIndex copy = 9;
constexpr redis::DatabaseIndex other = 2;
constexpr redis::DatabaseIndex cache = 3;

void expectOk(Server& server, const Words& command, std::size_t database = own) {
  const std::string reply = server.run(database, command);
  EXPECT_FALSE(reply.starts_with('-')) << command[0] << ": " << reply;
}

// Makes the word "" of the command as long as the server allows.
Words filled(const Server& server, Words command) {
  const CommandLimits limits = {.commandBytes = server.service.limits.requestBytes};
  std::string& word = *std::ranges::find(command, "");
  word.assign(limits.commandBytes - bytesOfWords(command) - (6 * command.size()), 'x');
  while (!limits.admit(command)) word.pop_back();
  return command;
}

// No single command could write the first three.
void addLargestValues(Server& server) {
  const std::uint64_t limit = server.service.limits.requestBytes;
  expectOk(server, {"SETBIT", "bitmap", to_string((8 * limit) - 1), "1"});
  expectOk(server, filled(server, {"XADD", "entry", "*", "f", ""}));
  expectOk(server, filled(server, {"RPUSH", "l", ""}));
  expectOk(server, {"RENAME", "l", std::string(300, 'l')});
}

void addOtherLargeValues(Server& server) {
  const std::string limit = to_string(server.service.limits.requestBytes);
  expectOk(server, filled(server, {"SADD", "member", ""}));
  expectOk(server, filled(server, {"ZADD", "rank", "1", ""}));
  expectOk(server, filled(server, {"HSET", "field", "", "v"}));
  expectOk(server, filled(server, {"HSET", "value", "f", ""}));
  expectOk(server, {"HPEXPIRE", "value", to_string(hour), "FIELDS", "1", "f"});
  expectOk(server, filled(server, {"SET", "", "v", "EX", "999"}));
  expectOk(server, {"EVAL", "redis.call('RPUSH', 's', ('x'):rep(ARGV[1] - 6))", "0", limit});
  for (int job = 0; job < 40; ++job) {
    const std::string text = to_string(job) + std::string(500, 'j');
    expectOk(server, {"RPUSH", "jobs", text});
    expectOk(server, {"SADD", "set", text});
    expectOk(server, {"ZADD", "ranks", to_string(job % 7) + ".1", text});
    expectOk(server, {"HSET", "hash", to_string(job), text});
    expectOk(server, {"HPEXPIRE", "hash", to_string(1 + (9 * job)), "FIELDS", "1", to_string(job)});
    expectOk(server, {"XADD", "log", "*", "job", text});
    expectOk(server, {"SET", "brief" + to_string(job), "v", "PX", to_string(1 + (9 * job))});
  }
  expectOk(server, {"XGROUP", "CREATE", "log", "workers", "0"});
  for (int job = 0; job < 30; ++job) {
    expectOk(server, {"XREADGROUP", "GROUP", "workers", to_string(job % 3), "COUNT", "1", "STREAMS",
                      "log", ">"});
  }
  expectOk(server, {"XTRIM", "log", "MAXLEN", "35"});
}

void addRandomValues(Server& server, std::uint64_t seed) {
  const auto admits = [](const redis::CommandSpec& row) {
    return row.has(redis::CommandSpec::Write) && !row.has(redis::CommandSpec::Blocking) &&
           !row.has(redis::CommandSpec::Audited) && row.name != "move" && row.name != "copy";
  };
  redis::laws::Generator generator(seed, server.clock, {.admits = admits});
  for (const redis::laws::Drawn& drawn : generator.draw(100, 300)) {
    server.run(own, Words(drawn.words.begin(), drawn.words.end()));
  }
}

// The machine that runs the commands, and the time that passes while they run.
struct World {
  explicit World(std::uint64_t seed) : random{.seed = seed} {}

  bool oneIn(std::uint64_t count) { return random.below(count) == 0; }
  Millis drawSkew() { return (static_cast<Millis>(random.below(3)) - 1) * 48 * hour; }
  Clocks clocks() {
    return {[this] { return epoch + skew + elapsed; }, [this] { return elapsed; }};
  }
  void tick(Server& server) {
    ++elapsed;
    ++server.clock;
  }

  Random random;
  Millis skew = 0;
  Millis elapsed = 0;
  runtime::BackupPath place = {std::make_unique<wal::MemoryFolder>(), "imported"};
  wal::MemoryFolder* folder = dynamic_cast<wal::MemoryFolder*>(place.folder.get());
  Progress progress = Progress([](const std::string&) {});
};

enum class Trouble : std::uint8_t {
  None,
  Neighbour,  // another team writes
  WrongClocks,
  TightMemory,
  Flood,  // another team's cache pushes the copy out
  ClockJump,
  BrokenConnection,
  Intruder,  // a client deletes a key while the copy is written
  Count
};

class ExportRun {
 public:
  ExportRun(World& world, Server& source, Server& target, Trouble trouble)
      : world_(world), source_(source), target_(target), trouble_(trouble) {}

  // Returns whether the export has succeeded.
  bool run() {
    prepare();
    const Millis start = target_.clock;
    const Millis present =
        std::max(source_.store.data().now(), std::min(start, world_.clocks().wall()));
    const Contents others = contentsIn(other);
    const Contents cached = contentsIn(cache);
    const std::optional<std::string> failure = exportOrUndo();
    target_.beforeCommands = [](const Words&) { return true; };
    EXPECT_EQ(target_.run(other, {"SET", "neighbour", "0"}), "+OK\r\n") << "Memory is full.";
    EXPECT_EQ(contentsIn(other), others);
    if (trouble_ != Trouble::Flood) {
      EXPECT_EQ(contentsIn(cache), cached);
    }
    if (failure) {
      EXPECT_TRUE(mayFail_) << *failure;
      // The export deletes nothing where another client has changed one of its keys.
      const bool saysWhatStays = trouble_ == Trouble::Intruder && failure->contains("FLUSHDB in");
      EXPECT_TRUE(saysWhatStays || contentsIn(copy).empty()) << *failure;
      return false;
    }
    const Millis elapsed = target_.clock - start;
    EXPECT_EQ(contentsOf(target_.store.data().database(copy), start, elapsed),
              contentsOf(source_.store.data().database(own), present, elapsed));
    return true;
  }

 private:
  Contents contentsIn(redis::DatabaseIndex number) const {
    return contentsOf(target_.store.data().database(number), 0);
  }

  void prepare() {
    for (int key = 0; key < 20; ++key) {
      expectOk(target_, {"SET", to_string(key), std::string(200, 'o')},
               key % 2 == 0 ? other : cache);
    }
    expectOk(target_, {"SET", "neighbour", "0"}, other);
    if (trouble_ == Trouble::WrongClocks) {
      world_.skew = world_.drawSkew();
      target_.clock += world_.drawSkew();
      target_.store.onTimeSet(std::chrono::milliseconds(target_.clock),
                              std::chrono::milliseconds(target_.clock), target_.version);
    }
    if (trouble_ == Trouble::TightMemory) limitMemory(50 + world_.random.below(100), "3");
    if (trouble_ == Trouble::Flood) limitMemory(200, "3,9");
    strikeAt_ = world_.random.below(150);
    target_.beforeCommands = [this](const Words& command) { return meddle(command); };
  }

  // The free memory is so many percent of the data. A large command passes through a scratch key.
  void limitMemory(std::uint64_t percent, const char* evictable) {
    const std::uint64_t need = source_.store.data().database(own).bytes();
    const std::uint64_t free = need * percent / 100;
    const std::uint64_t used = target_.store.data().countedBytes(target_.version);
    mayFail_ = free < need + target_.service.limits.requestBytes;
    expectOk(target_,
             {"CONFIG", "SET", "maxmemory", to_string(used + free), "maxmemory-databases",
              evictable, "maxmemory-policy",
              trouble_ == Trouble::Flood || world_.oneIn(2) ? "allkeys-random" : "noeviction"});
  }

  // The trouble begins with the first write, and ends with the count that closes the check.
  bool meddle(const Words& command) {
    const bool isWriting = target_.store.data().database(copy).size() > 0;
    hasCounted_ |= isWriting && command[0] == "DBSIZE";
    if (!isWriting || hasCounted_) return true;
    world_.tick(target_);
    if (trouble_ == Trouble::Neighbour) expectOk(target_, {"INCR", "neighbour"}, other);
    isChecking_ |= command[0] == "PEXPIRETIME";
    if (steps_++ != strikeAt_ || trouble_ < Trouble::Flood) return true;
    mayFail_ = true;
    if (trouble_ == Trouble::Flood) flood();
    if (trouble_ == Trouble::ClockJump) jump();
    if (trouble_ == Trouble::Intruder && !isChecking_) intrude();
    return trouble_ != Trouble::BrokenConnection;
  }

  // The cache then shrinks again, so only the values show what has happened.
  void flood() {
    const std::uint64_t keys = 3 * source_.store.data().database(own).bytes() / 900;
    for (std::uint64_t key = 0; key < keys; ++key) {
      expectOk(target_, {"SET", to_string(key), std::string(800, 'c')}, cache);
    }
    expectOk(target_, {"FLUSHDB"}, cache);
  }

  void jump() {
    const std::chrono::milliseconds before(target_.clock);
    target_.clock += world_.oneIn(2) ? 2 * hour : -2 * hour;
    target_.store.onTimeSet(before, std::chrono::milliseconds(target_.clock), target_.version);
  }

  void intrude() {
    std::uint64_t skipped = 0;
    const redis::Item* item =
        target_.store.data().database(copy).randomItem(world_.random, skipped);
    if (item != nullptr) target_.run(copy, {"DEL", std::string(item->key())});
  }

  std::optional<std::string> exportOrUndo() {
    wal::MemoryFolder folder;
    folder.put("backup", source_.backup());
    const BackupItems backup(require(wal::openBackup(folder, "backup")));
    Remote remote(target_.endpoint());
    const DatabaseChoice choice = {{own, copy}};
    ExportJob job(backup, choice, remote, world_.clocks(), world_.progress);
    try {
      EXPECT_EQ(job.run().exitCode, exitSuccess);
      return std::nullopt;
    } catch (const Failure& failure) {
      hasCounted_ = true;
      return failure.what() + (" " + job.undo());
    }
  }

  World& world_;
  Server& source_;
  Server& target_;
  Trouble trouble_;
  std::uint64_t strikeAt_ = 0;
  std::uint64_t steps_ = 0;
  bool isChecking_ = false;
  bool hasCounted_ = false;
  bool mayFail_ = false;
};

// Returns whether the import has succeeded.
bool runImport(World& world, Server& source, bool hasWorker) {
  expectOk(source, {"RPUSH", "queue", "a", "b", "c"}, copy);
  const Millis start = source.clock;
  redis::Keyspace expected = source.store.data().database(copy);
  bool mayFail = source.kind == Kind::RaftlabWithoutAdmin;  // it cannot tell expiry from a write
  bool hasAsked = false;
  source.beforeCommands = [&](const Words& command) {
    if (std::exchange(hasAsked, hasAsked || command[0] == "TIME")) world.tick(source);
    if (hasWorker && command[0] != "INFO" && world.oneIn(10)) {
      const bool isTaking = world.oneIn(2);
      source.run(copy, {"RPOPLPUSH", isTaking ? "queue" : "taken", isTaking ? "taken" : "queue"});
      mayFail |= source.kind == Kind::Redis;
    }
    const bool isSnapshot = command == Words{"RAFT", "BACKUP"};
    if (isSnapshot || source.kind != Kind::Raftlab) expected = source.store.data().database(copy);
    return true;
  };
  world.folder->put(world.place.name, "older");
  try {
    Remote remote(source.endpoint());
    ImportJob job(remote, world.place, {.replacesBackup = true}, world.clocks(), world.progress);
    EXPECT_EQ(job.run().exitCode, exitSuccess);
  } catch (const Failure& failure) {
    EXPECT_TRUE(mayFail) << failure.what();
    EXPECT_THAT(world.folder->files(), testing::ElementsAre(testing::Pair("imported", "older")));
    return false;
  }
  EXPECT_EQ(world.folder->files().size(), 1U);
  Server restored(Kind::Raftlab, {}, 0);
  restore(restored, *world.folder, world.place.name);
  const redis::Dataset& data = restored.store.data();
  const Millis elapsed = source.clock - start;
  EXPECT_EQ(contentsOf(data.database(copy), data.now(), elapsed),
            contentsOf(expected, start, elapsed));
  EXPECT_GE(data.now() + elapsed, world.clocks().wall()) << "A restore would expire keys early.";
  return true;
}

redis::Limits drawLimits(World& world) {
  return {.requestBytes = std::uint64_t{1024} << world.random.below(5),
          .replyBytes = std::uint64_t{2048} << (4 * world.random.below(4))};
}

TEST(Transfer, EachRunGivesEqualDataOrFailsAndHarmsNoOtherDatabase) {
  std::map<std::pair<Trouble, bool>, int> exports;
  std::map<bool, int> imports;
  redis::seeds_support::forEachSeed(160, [&](std::uint64_t seed) {
    World world(seed);
    const redis::Limits limits = drawLimits(world);
    Server source(Kind::Raftlab, limits, epoch - static_cast<Millis>(world.random.below(100)));
    addRandomValues(source, seed);
    addLargestValues(source);
    addOtherLargeValues(source);
    Server target(world.oneIn(3) ? Kind::RaftlabWithoutAdmin : Kind::Raftlab, limits, epoch);
    const auto trouble = static_cast<Trouble>(seed % std::to_underlying(Trouble::Count));
    const bool isExported = ExportRun(world, source, target, trouble).run();
    ++exports[{trouble, isExported}];
    if (!isExported) return;
    expectOk(target, {"CONFIG", "SET", "maxmemory", "0"});
    target.kind = static_cast<Kind>(world.random.below(3));
    if (target.kind != Kind::Raftlab) target.service.limits = {};  // as Redis has them
    ++imports[runImport(world, target, world.oneIn(2))];
  });
  if (!redis::seeds_support::areSeedsUsual() || HasFailure()) return;
  for (const Trouble trouble : {Trouble::TightMemory, Trouble::Flood, Trouble::ClockJump,
                                Trouble::BrokenConnection, Trouble::Intruder}) {
    EXPECT_GT((exports[{trouble, false}]), 0) << int{std::to_underlying(trouble)};
  }
  EXPECT_GT((exports[{Trouble::TightMemory, true}]), 0);
  EXPECT_GT(imports[false], 0);
  EXPECT_GT(imports[true], 0);
}

TEST(Transfer, TheLargestValuesOfTheDefaultLimitsGoThereAndBack) {
  World world(1);
  Server source(Kind::Raftlab, {}, epoch);
  addLargestValues(source);
  Server target(Kind::Raftlab, {}, epoch);
  EXPECT_TRUE(ExportRun(world, source, target, Trouble::None).run());
  target.kind = Kind::Redis;
  EXPECT_TRUE(runImport(world, target, false));
}

}  // namespace
}  // namespace raft::serve::transfer::transfer_test
