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
  const Mark& storedMark() const { return open_.mark; }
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

struct Plain {
  std::string apply(std::string_view) { return {}; }
  std::string save() const { return {}; }
  void load(std::string_view) {}
};

struct CommitsAnything : Plain {
  auto commit(auto work) { return work(); }
  auto sync(auto work) { return work(); }
};
static_assert(!machine::TakesMarkToCommit<CommitsAnything>);
static_assert(!machine::TakesMarkToSync<CommitsAnything>);

}  // namespace
}  // namespace raft::runtime::check_machine_test
