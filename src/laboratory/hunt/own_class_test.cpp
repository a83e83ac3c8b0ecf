// Hunts of classes as raft::Replica takes them: with contexts, streams, exceptions and versions.
#include <chrono>
#include <set>
#include <stdexcept>
#include <string>
#include <utility>

#include <gmock/gmock.h>

#include "hunt/generate.h"
#include "hunt/hunt.h"
#include "hunt/shrink.h"
#include "scenario/language/print.h"
#include "scenario/yaml.h"
#include "sim/rules.h"

namespace raft::hunt::own_class_test {
namespace {

using testing::ContainsRegex;
using testing::EndsWith;
using testing::HasSubstr;

// Rules whose commands are the digits.
class Digits : public sim::Rules {
 public:
  explicit Digits(sim::AnyStateMachine first) : first_(std::move(first)) {}
  sim::AnyStateMachine machine() const override { return first_; }
  std::string command(Random& chance) const override { return std::to_string(chance.below(10)); }

 private:
  sim::AnyStateMachine first_;
};

std::string toldOf(const Finding& finding) { return finding.kind + ": " + finding.sentence; }

// The first finding, or "nothing".
std::string foundIn(sim::AnyStateMachine machine, std::uint64_t seeds = 300) {
  const Digits rules(std::move(machine));
  const Tally tally = hunt({.first = 1, .last = seeds, .untilFirstFinding = true, .rules = &rules});
  return tally.findings.empty() ? "nothing" : toldOf(tally.findings[0].finding);
}

// The first finding after it was shrunk, written to a file, read and played again.
std::string replayedIn(sim::AnyStateMachine machine) {
  const Digits rules(std::move(machine));
  const Tally tally = hunt({.first = 1, .last = 300, .untilFirstFinding = true, .rules = &rules});
  if (tally.findings.empty()) return "nothing";
  const FindingClass& found = tally.findings[0];
  const Scenario whole = under(&rules, generate(found.seed));
  const Shrunk shrunk = shrink(whole, found.finding, {.runs = 100});
  EXPECT_LT(shrunk.scenario.steps.size(), whole.steps.size());
  scenario::Read read = scenario::readYaml(textOf(described(shrunk, found.seed, 0)),
                                           scenario::Contradictions::AreLeftToTheRun);
  if (!read.scenario) return "unreadable";
  read.scenario->rules = &rules;
  EXPECT_EQ(run(*read.scenario).finding, shrunk.finding);
  return toldOf(shrunk.finding);
}

// A lock with a lease of an hour, which is saved to a stream.
struct Lease {
  bool savesItsEnd = true;
  Duration end = {};
  std::uint64_t token = 0;

  std::string apply(const Context& context, std::string_view /*command*/) {
    if (context.time < end) return "held with " + std::to_string(token);
    end = context.time + std::chrono::hours(1);
    token = context.seed;
    return "granted";
  }
  void save(SnapshotSink& sink) const {
    sink.write(std::to_string(token) + ' ');
    sink.write(std::to_string(savesItsEnd ? end.count() : 0));
  }
  void load(SnapshotSource& source) {
    const std::string bytes(source.read(source.left()));
    token = std::stoull(bytes);
    end = Duration(std::stoll(bytes.substr(bytes.find(' '))));
  }
};

TEST(OwnClass, WithAContextAndStreamsPasses) { EXPECT_EQ(foundIn(Lease(), 10), "nothing"); }

TEST(OwnClass, ThatForgetsTheEndOfALeaseIsFound) {
  EXPECT_THAT(foundIn(Lease{.savesItsEnd = false}), ContainsRegex("^SameState: "));
}

TEST(OwnClass, SeesALongLeaseExpire) {
  struct Expiring : Lease {
    std::string apply(const Context& context, std::string_view command) {
      if (token != 0 && context.time >= end) throw std::logic_error("expired");
      return Lease::apply(context, command);
    }
  };
  EXPECT_THAT(foundIn(Expiring()), EndsWith("apply() throws: expired"));
}

// The first release of a sum.
struct Sum {
  std::int64_t sum = 0;

  std::string apply(std::string_view command) { return std::to_string(sum += command[0] - '0'); }
  std::string save() const { return std::to_string(sum); }
  bool load(std::string_view bytes) {
    if (bytes.find_first_not_of("0123456789") != std::string_view::npos) return false;
    sum = std::stoll(std::string(bytes));
    return true;
  }
};

TEST(OwnClass, WhoseApplyThrowsIsAFindingThatShrinksAndReplays) {
  struct Throwing : Sum {
    std::string apply(std::string_view command) {
      if (command == "7") throw std::runtime_error("no {i}\nin {7}");
      return Sum::apply(command);
    }
  };
  EXPECT_THAT(replayedIn(Throwing()),
              ContainsRegex(R"(^Exception in apply: on ., at entry [0-9]+, '7', apply\(\) throws: )"
                            R"(no \\x7bi\} in \{7\}$)"));
}

TEST(OwnClass, WhoseOtherFunctionsThrowIsAFinding) {
  struct InSave : Sum {
    std::string save() const { return sum > 9 ? throw sum : Sum::save(); }
  };
  EXPECT_THAT(foundIn(InSave()), ContainsRegex(R"(^Exception in save: .*, '.', save\(\) throws: )"
                                               "something that is no std::exception$"));
  struct InSnapshot : InSave {
    std::uint64_t digest() const { return sum; }
  };
  EXPECT_THAT(foundIn(InSnapshot()), ContainsRegex("^Exception in save: on ., at entry [0-9]+, s"));
  struct InLoad : Sum {
    void load(std::string_view /*bytes*/) { throw std::invalid_argument("stol"); }
  };
  EXPECT_THAT(foundIn(InLoad()), ContainsRegex(R"(^Exception in load: .*load\(\) throws: stol$)"));
  struct InDigest : Sum {
    std::uint64_t digest() { throw std::logic_error("not const"); }
  };
  EXPECT_THAT(foundIn(InDigest()), EndsWith("digest() throws: not const"));
}

TEST(OwnClass, IsNotBlamedForAnExceptionOfTheRules) {
  struct Throwing : Digits {
    using Digits::Digits;
    std::optional<sim::Broken> broken(const sim::World& /*world*/) const override {
      throw std::logic_error("of the rules");
    }
  };
  const Throwing rules(Sum{});
  EXPECT_THROW(run(under(&rules, generate(1))), std::logic_error);
}

TEST(OwnClass, ThatRefusesItsSnapshotIsAFinding) {
  struct Refusing : Sum {
    bool load(std::string_view /*bytes*/) { return false; }
  };
  EXPECT_THAT(replayedIn(Refusing()),
              ContainsRegex(R"(^SnapshotsLoad: on ., at entry [0-9]+, load\(\) refuses)"));
}

enum class Flaw : std::uint8_t {
  None,
  MisreadsVersion1,
  LosesTheCount,
  CountsTooEarly,
  RefusesTooEarly,
  AddsMoreTooEarly,
  SavesVersion2TooEarly,
  SavesAnotherUnit,
};

// Version 2 refuses 0, and counts its commands.
struct CountedSum {
  static constexpr std::uint32_t machineVersion = 2;
  Flaw flaw = Flaw::None;
  std::int64_t sum = 0;
  std::int64_t count = 0;

  std::string apply(const Context& context, std::string_view command) {
    const bool isNew = context.version >= 2;
    if (command == "0" && (isNew || flaw == Flaw::RefusesTooEarly)) return "refused";
    sum += command[0] - '0';
    if (isNew || flaw == Flaw::CountsTooEarly) ++count;
    const std::string reply = std::to_string(sum);
    if (flaw == Flaw::AddsMoreTooEarly) ++sum;
    return isNew ? reply + " after " + std::to_string(count) : reply;
  }
  std::string save(MachineVersion version) const {
    if (isOld(version)) return std::to_string(sum * unit());
    return std::to_string(sum) + ' ' + std::to_string(flaw == Flaw::LosesTheCount ? 0 : count);
  }
  void load(std::string_view bytes, MachineVersion version) {
    const std::string text(bytes);
    sum = std::stoll(text) / (isOld(version) ? unit() : 1);
    if (!isOld(version) || flaw == Flaw::MisreadsVersion1) {
      count = std::stoll(text.substr(text.find(' ') + 1));
    }
  }
  bool isOld(MachineVersion version) const {
    return version < 2 && flaw != Flaw::SavesVersion2TooEarly;
  }
  std::int64_t unit() const { return flaw == Flaw::SavesAnotherUnit ? 100 : 1; }
};

TEST(Versions, ARightClassPasses) { EXPECT_EQ(foundIn({CountedSum(), Sum()}, 20), "nothing"); }

TEST(Versions, StateThatDoesNotOutlastASnapshotIsFound) {
  for (const Flaw flaw : {Flaw::MisreadsVersion1, Flaw::LosesTheCount, Flaw::CountsTooEarly}) {
    EXPECT_THAT(foundIn(CountedSum{flaw}), ContainsRegex("^SameState: .*; the run has version "))
        << static_cast<int>(flaw);
  }
}

TEST(Versions, ACommandThatTheEarlierReleaseTookIsFoundShrunkAndReplayed) {
  EXPECT_THAT(
      replayedIn({CountedSum{Flaw::RefusesTooEarly}, Sum()}),
      ContainsRegex(R"(^SameAsEarlierRelease: on ., at entry [0-9]+, '0', under version 1, )"
                    R"(apply\(\) replies 'refused', and the earlier release '[0-9]+'$)"));
}

TEST(Versions, StatesAndSnapshotsThatDifferFromTheEarlierReleaseAreFound) {
  const auto found = [](Flaw flaw) { return foundIn({CountedSum{flaw}, Sum()}); };
  EXPECT_THAT(found(Flaw::AddsMoreTooEarly), HasSubstr("the earlier release loads another state"));
  EXPECT_THAT(found(Flaw::SavesAnotherUnit), HasSubstr("the earlier release loads another state"));
  EXPECT_THAT(found(Flaw::SavesVersion2TooEarly),
              EndsWith("under version 1, the earlier release refuses what save() writes"));
}

// The new class agrees with itself, and the earlier one loads its snapshots.
TEST(Versions, ASnapshotOfTheEarlierReleaseMustLoad) {
  struct Padded : Sum {
    std::string save() const { return "0" + Sum::save(); }
  };
  struct Halving : Sum {
    void load(std::string_view bytes) {
      sum = bytes[0] == '0' ? std::stoll(std::string(bytes)) / 2 : std::stoll(std::string(bytes));
    }
  };
  struct Strict : Sum {
    bool load(std::string_view bytes) {
      return bytes == "0" || (bytes[0] != '0' && Sum::load(bytes));
    }
  };
  EXPECT_EQ(foundIn({Sum(), Padded()}, 3), "nothing");
  EXPECT_THAT(foundIn({Halving(), Padded()}), EndsWith("misreads the earlier release's snapshot"));
  EXPECT_THAT(foundIn({Strict(), Padded()}), EndsWith("refuses the earlier release's snapshot"));
}

TEST(Versions, TheDigestMustEqualThatOfTheEarlierRelease) {
  struct Digested : Sum {
    std::uint64_t salt = 0;
    std::uint64_t digest() const { return salt + sum; }
  };
  EXPECT_THAT(foundIn({Digested{{}, 1}, Digested{{}, 2}}), HasSubstr("digest() differs"));
}

TEST(Versions, AnExceptionOfTheEarlierReleaseIsNamedSo) {
  struct Throwing : Sum {
    void load(std::string_view /*bytes*/) { throw std::invalid_argument("stol"); }
  };
  EXPECT_THAT(foundIn({CountedSum(), Throwing()}),
              EndsWith("the earlier release's load() throws: stol"));
}

TEST(Contexts, TimesAndVersionsNeverFallAndEachVersionOccurs) {
  std::set<std::pair<std::uint32_t, std::uint32_t>> rises;
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    const sim::Contexts contexts(seed, 3);
    for (Index index = 2; index <= 300; ++index) {
      const Context before = contexts.of(index - 1);
      const Context now = contexts.of(index);
      ASSERT_TRUE(before.time <= now.time && before.version <= now.version) << seed;
      ASSERT_NE(before.seed, now.seed);
      if (before.version != now.version) rises.emplace(before.version.value, now.version.value);
    }
    EXPECT_EQ(contexts.of(300).version.value, 3U);
  }
  EXPECT_EQ(rises, (decltype(rises){{1, 2}, {1, 3}, {2, 3}}));
}

}  // namespace
}  // namespace raft::hunt::own_class_test
