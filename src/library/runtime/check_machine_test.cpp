// A store with one planted mistake at a time.
#include "runtime/check_machine.h"

#include <ctime>
#include <map>
#include <sstream>
#include <stdexcept>

#include <gmock/gmock.h>

namespace raft::runtime::check_machine_test {
namespace {

enum class Mistake : std::uint8_t {
  None,
  Clock,
  SharedCounter,
  ReadsOnlyCommitted,
  MarkOutsideTransaction,
  CommitsAtClose,
  SyncsNothing,
  SaveOmitsField,
  LoadKeepsRows,
  LoadRefuses,
  LiveView,
  HasDataAtFirst,
  Throws,
  NeverHasData,
  LoadClearsAtOnce,
  LoadFillsAtOnce,
  LoadDeletesFiles,
};

struct Rows {
  std::map<std::uint64_t, std::uint64_t> values = {};
  std::uint64_t writes = 0;
  Mark mark = {};
};

// The table's "files" are an element of a map.
class Table {
 public:
  Table(Rows& disk, Mistake mistake) : disk_(disk), open_(disk), mistake_(mistake) {}
  Table(const Table&) = delete;
  ~Table() {
    if (mistake_ == Mistake::CommitsAtClose) disk_ = open_;
  }

  std::string apply(const Context& context, std::string_view command) {
    const std::uint64_t key = std::stoull(std::string(command.substr(1)));
    if (mistake_ == Mistake::Throws && key == 7) throw std::runtime_error("unlucky");
    if (command[0] == '-') open_.values.erase(key);
    if (command[0] == '+') open_.values[key] = valueOf(context);
    if (command[0] != '?') return std::to_string(++open_.writes);
    const Rows& read = mistake_ == Mistake::ReadsOnlyCommitted ? disk_ : open_;
    return read.values.contains(key) ? std::to_string(read.values.at(key)) : "none";
  }
  bool hasData() const {
    if (mistake_ == Mistake::NeverHasData) return false;
    return mistake_ == Mistake::HasDataAtFirst || !open_.values.empty();
  }
  const Mark& storedMark() const { return disk_.mark; }
  void commit(const Mark& mark) {
    if (mistake_ != Mistake::MarkOutsideTransaction) open_.mark = mark;
    if (mistake_ != Mistake::SyncsNothing && !writesAtSync) disk_ = open_;
    open_.mark = mark;
  }
  void sync(const Mark&) {
    if (writesAtSync) disk_ = open_;
  }
  static inline bool writesAtSync = false;

  struct View {
    std::string save() const {
      const Rows& rows = live != nullptr ? *live : copy;
      std::string bytes = std::to_string(omitsField ? 0 : rows.writes);
      for (const auto& [key, value] : rows.values)
        bytes += " " + std::to_string(key) + " " + std::to_string(value);
      return bytes;
    }
    Rows copy;
    const Rows* live;
    bool omitsField;
  };
  View freeze() const {
    return {open_, mistake_ == Mistake::LiveView ? &open_ : nullptr,
            mistake_ == Mistake::SaveOmitsField};
  }
  std::string save() const { return freeze().save(); }
  bool load(SnapshotSource& source) {
    if (mistake_ == Mistake::LoadClearsAtOnce || mistake_ == Mistake::LoadFillsAtOnce)
      disk_.values.clear();
    if (mistake_ == Mistake::LoadDeletesFiles) disk_ = {};
    const std::string_view bytes = source.read(source.left());
    if (mistake_ != Mistake::LoadKeepsRows) open_.values.clear();
    std::istringstream in{std::string(bytes)};
    in >> open_.writes;
    for (std::uint64_t key = 0; in >> key;) in >> open_.values[key];
    if (mistake_ == Mistake::LoadFillsAtOnce) disk_ = open_;
    return mistake_ != Mistake::LoadRefuses;
  }

 private:
  std::uint64_t valueOf(const Context& context) const {
    static std::uint64_t counter = 0;
    if (mistake_ == Mistake::Clock) return static_cast<std::uint64_t>(std::time(nullptr));
    return mistake_ == Mistake::SharedCounter ? ++counter : context.seed;
  }

  Rows& disk_;
  Rows open_;
  Mistake mistake_;
};

std::string nextCommand(Random& random) {
  const char verb = std::string_view("+-??").at(random.below(4));
  return verb + std::to_string(random.below(10));
}

std::string verdictOn(Mistake mistake) {
  std::map<std::string, Rows> disks;
  const auto make = [&](const std::string& directory) { return Table(disks[directory], mistake); };
  const Result<> checked = raft::checkMachine<Table>(make, nextCommand, 42);
  return checked ? "" : checked.error().message;
}

TEST(CheckMachine, PassesACorrectStore) { EXPECT_EQ(verdictOn(Mistake::None), ""); }

TEST(CheckMachine, NamesEachPlantedMistakeAndTheSeed) {
  using enum Mistake;
  const std::map<Mistake, std::string> rules = {
      {Clock, "from its Context"},
      {SharedCounter, "apply() is deterministic"},
      {ReadsOnlyCommitted, "sees all earlier ones"},
      {MarkOutsideTransaction, "stores both in one transaction"},
      {CommitsAtClose, "vanish with the object"},
      {SyncsNothing, "and a sync at"},
      {SaveOmitsField, "carry all of the state"},
      {LoadKeepsRows, "load() replaces all"},
      {LoadRefuses, "load() refuses"},
      {LiveView, "does not see later commands"},
      {HasDataAtFirst, "hasData() is true"},
      {NeverHasData, "it stays false"},
      {LoadClearsAtOnce, "ends before commit()"},
      {LoadFillsAtOnce, "ends halfway"},
      {LoadDeletesFiles, "load() is atomic"},
      {Throws, "No command throws"}};
  for (const auto& [mistake, rule] : rules) {
    EXPECT_THAT(verdictOn(mistake),
                testing::AllOf(testing::HasSubstr(rule), testing::HasSubstr("seed 42")));
  }
}

TEST(CheckMachine, LoadsOverTheRowsOfAStoreThatWritesOnlyInSync) {
  Table::writesAtSync = true;
  EXPECT_EQ(verdictOn(Mistake::None), "");
  EXPECT_THAT(verdictOn(Mistake::LoadClearsAtOnce), testing::HasSubstr("load() is atomic"));
  EXPECT_THAT(verdictOn(Mistake::LoadKeepsRows), testing::HasSubstr("load() replaces all"));
  Table::writesAtSync = false;
}

TEST(CheckMachine, PassesALoadThatIsNoexcept) {
  struct Quiet : Table {
    using Table::Table;
    // NOLINTNEXTLINE(bugprone-exception-escape)
    bool load(SnapshotSource& source) noexcept { return Table::load(source); }
  };
  std::map<std::string, Rows> disks;
  const auto make = [&](const std::string& path) { return Quiet(disks[path], Mistake::None); };
  EXPECT_TRUE(raft::checkMachine<Quiet>(make, nextCommand, 42));
}

struct Plain {
  std::string apply(std::string_view) { return {}; }
  std::string save() const { return {}; }
  void load(std::string_view) {}
};
struct Kept : Plain {
  Mark storedMark() const { return {}; }
  void commit(const Mark&) {}
};

template <class M>
std::string nearMissOf() {
  const std::vector<std::string> found = machine::MachineOf<M>().nearMisses();
  return found.empty() ? "" : found.front();
}

// Each of these compiles with 0.14.0.
TEST(NearMisses, AreFoundAndStillCompile) {
  struct FreezesAccounts : Plain {
    void freeze(int) {}
  };
  struct DigestsToText final : Plain {
    std::string digest() { return {}; }
  };
  class HidesDigest : public Plain {
    [[maybe_unused]] std::uint64_t digest() const { return 0; }
  };
  struct TakesMilliseconds : Plain {
    void onTimeSet(std::chrono::milliseconds, std::chrono::milliseconds) {}
  };
  struct HasAnotherMark : Plain {
    int storedMark() const { return 0; }
    void commit(int) {}
  };
  struct OnlyCommits : Plain {
    void commit(const Mark&) {}
  };
  struct SyncsWithStatus : Kept {
    bool sync(const Mark&) { return true; }
  };
  struct HasDataAt : Kept {
    bool hasData(int) const { return true; }
  };
  using testing::HasSubstr;
  EXPECT_EQ(nearMissOf<Plain>() + nearMissOf<Kept>(), "");
  EXPECT_THAT(nearMissOf<FreezesAccounts>(), HasSubstr("freeze()"));
  EXPECT_THAT(nearMissOf<DigestsToText>(), HasSubstr("digest()"));
  EXPECT_THAT(nearMissOf<HidesDigest>(), HasSubstr("digest()"));
  EXPECT_THAT(nearMissOf<TakesMilliseconds>(), HasSubstr("onTimeSet("));
  EXPECT_THAT(nearMissOf<HasAnotherMark>(), HasSubstr("storedMark()"));
  EXPECT_THAT(nearMissOf<OnlyCommits>(), HasSubstr("storedMark()"));
  EXPECT_THAT(nearMissOf<SyncsWithStatus>(), HasSubstr("sync("));
  EXPECT_THAT(nearMissOf<HasDataAt>(), HasSubstr("hasData()"));
  EXPECT_FALSE(raft::checkMachine<HasDataAt>([] { return HasDataAt(); }, nextCommand, 1));
}

struct CommitsAnything : Plain {
  auto commit(auto work) { return work(); }
  auto sync(auto work) { return work(); }
};
static_assert(!machine::TakesMarkToCommit<CommitsAnything>);
static_assert(!machine::TakesMarkToSync<CommitsAnything>);

}  // namespace
}  // namespace raft::runtime::check_machine_test
