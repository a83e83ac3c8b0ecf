#include "grade/grade.h"

#include <algorithm>
#include <exception>

#include "grade/cases/cases.h"
#include "grade/failures.h"
#include "grade/profile.h"
#include "grade/repeat.h"
#include "grade/words.h"
#include "scenario/in_order.h"

namespace raft::grade {
namespace {

// A test that has failed goes on to so many runs: another may break a rule nearer to the cause.
constexpr std::uint64_t runsOfAFailingTest = 3;

std::string partOf(bool challenge) { return challenge ? "challenge" : "paper"; }
bool isOfChallenge(const Test& test) { return test.stage == Stage::Challenge; }

void countRun(TestResult& result, const Played& played) {
  ++result.runs;
  result.tookEffect += played.tookEffect ? 1 : 0;
  if (result.finding || !played.record.finding) return;
  result.finding = played.record.finding;
  result.seed = played.record.seed;
  result.outcome = Outcome::Failed;
}

// `note` is for a test that is inconclusive.
void concludeTest(TestResult& result, const char* note) {
  if (result.finding) return;
  result.outcome = result.tookEffect != 0 ? Outcome::Passed : Outcome::Inconclusive;
  if (result.outcome == Outcome::Inconclusive) result.note = note;
}

std::optional<bool> solvesChallenge(const std::vector<TestResult>& results) {
  const auto count = [&](Outcome outcome) {
    return std::ranges::count_if(results, [&](const TestResult& each) {
      return each.part == partOf(true) && each.outcome == outcome;
    });
  };
  if (count(Outcome::Failed) != 0) return false;
  const auto all = std::ranges::count_if(allTests(), isOfChallenge);
  if (count(Outcome::Passed) + count(Outcome::Skipped) == all) return true;
  return {};
}

class Grader {
 public:
  explicit Grader(const Options& options)
      : options_(options), program_(options.command, options.stop) {}

  Report grade() {
    std::vector<const Test*> tests;
    for (const Test& test : allTests()) {
      const std::string part = partOf(isOfChallenge(test));
      const std::string& topic = options_.topic;
      if (!topic.empty() && topic != test.name && topic != part) continue;
      tests.push_back(&test);
      report_.tests.push_back({std::string(test.name), part, std::string(test.title)});
      allRuns_ += runsOf(test);
    }
    if (!meetProgram()) return finish();
    for (std::size_t i = 0; i < tests.size() && goesOn(); ++i) run(*tests[i], report_.tests[i]);
    report_.solvesChallenge = solvesChallenge(report_.tests);
    if (const Played* first = failures_.first()) {
      report_.failure = failureOf(program_, traits(), *first, !profile_.runsDiffer, options_);
      profile_.runsDiffer |= report_.failure->scenario.empty() && !isStopped();
    }
    return finish();
  }

  Replayed replay(const Script& script, const std::string& text) {
    TestResult& result =
        report_.tests.emplace_back(script.test, partOf(script.challenge), "The run of the file");
    if (!meetProgram()) return {.report = finish()};
    const Played played =
        profile_.trouble ? *profile_.trouble : Trial::play(program_, traits(), script);
    if (isStopped()) return {.report = finish()};
    if (!profile_.trouble) countRun(result, played);
    concludeTest(result, "The file's demand needs a connected majority on a good network.");
    if (result.finding) report_.failure = {script.test, played.record, text};
    Report report = finish();
    Record record = report.failure ? report.failure->record : played.record;
    return {.report = std::move(report), .record = std::move(record)};
  }

 private:
  bool isStopped() const { return options_.stop && options_.stop(); }
  bool goesOn() const { return !isStopped() && !failures_.areFinal(); }
  Traits traits() const {
    Traits traits = profile_.traits;
    traits.paperMessages = profile_.level() == 3;
    return traits;
  }

  // Returns whether it starts. A trouble counts for the first test.
  bool meetProgram() {
    TestResult& first = report_.tests.at(0);
    profile_ = profileOf(program_, options_, first.name);
    if (!profile_.trouble || isStopped()) return !isStopped();
    const Played& played = *profile_.trouble;
    if (played.trouble == Trouble::Kind::CannotStart && played.record.events.size() == 1) {
      report_.cannotStart = played.record.finding;
      return false;
    }
    countRun(first, played);
    failures_.add(played);  // which is final: these runs have the challenge's rules
    return true;
  }

  Report finish() {
    report_.interrupted = isStopped();
    report_.level = profile_.level();
    if (report_.failure) addUsualCause(*report_.failure);
    if (!profile_.flaw.empty()) {
      report_.notes.push_back(
          fmt::format("{}, so the messages are not the paper's. The program is graded at level {}.",
                      profile_.flaw, report_.level));
    }
    if (profile_.runsDiffer) {
      report_.notes.emplace_back(
          "Two runs of one seed differ, so a failure may not repeat. Take random numbers from the "
          "`seed` of `init`, and the time from `now`.");
    }
    if (wasShutOut_) {
      report_.notes.emplace_back(
          "A server in a newer term was shut out for long, since the leader never learned of that "
          "term. This is no failure, but it can stall a cluster. Answer a request of an older term "
          "with your own term (§5.1).");
    }
    return std::move(report_);
  }

  // Seeds take turns with 3, 4 and 5 servers. If they are too few for that, each has all three.
  std::uint64_t sizesOf(const Test& test) const {
    return test.servers == 0 && options_.lastSeed - options_.firstSeed < 2 ? 3 : 1;
  }
  std::uint64_t runsOf(const Test& test) const {
    return (options_.lastSeed - options_.firstSeed + 1) * sizesOf(test);
  }
  Played play(const Test& test, std::uint64_t number, const Traits& traits) {
    const std::uint64_t seed = options_.firstSeed + number / sizesOf(test);
    const auto size = static_cast<std::uint32_t>(3 + (seed % 3 + 2 + number % sizesOf(test)) % 3);
    const Script script = scriptFor(std::string(test.name), isOfChallenge(test),
                                    test.servers != 0 ? test.servers : size, seed, traits);
    return Trial::play(program_, traits, script, test.run);
  }

  std::string whySkipped(const Test& test) const {
    if (test.needs == Test::Needs::Roles && !profile_.tellsRoles) {
      return "It needs the `role` in `state`.";
    }
    const bool assumesOrder = test.needs == Test::Needs::Disorder && profile_.traits.orderedLinks;
    return assumesOrder ? "The program assumes ordered links." : "";
  }

  void run(const Test& test, TestResult& result) {
    const std::uint64_t before = std::exchange(runsDone_, runsDone_ + runsOf(test));
    result.note = whySkipped(test);
    if (!result.note.empty()) {
      result.outcome = Outcome::Skipped;
      return;
    }
    std::exception_ptr error;  // such as a full disk; it must leave the worker's thread
    const auto isEnough = [&] {
      return error || !goesOn() || (result.finding && result.runs >= runsOfAFailingTest);
    };
    using Done = std::variant<Played, std::exception_ptr>;
    const auto work = [&, traits = traits()](std::uint64_t number) -> Done {
      try {
        return play(test, number, traits);
      } catch (...) {
        return std::current_exception();
      }
    };
    const auto take = [&](std::uint64_t number, Done& done) {
      if (const auto* thrown = std::get_if<std::exception_ptr>(&done)) error = *thrown;
      if (isEnough()) return;
      Played& played = std::get<Played>(done);
      countRun(result, played);
      if (profile_.flaw.empty()) profile_.flaw = played.flaw;
      wasShutOut_ |= played.wasShutOut;
      if (played.record.finding) failures_.add(std::move(played));
      if (options_.progress) options_.progress(result.name, before + number + 1, allRuns_);
    };
    scenario::inOrder(0, runsOf(test) - 1, options_.threads, isEnough, work, take);
    if (error) std::rethrow_exception(error);
    if (result.runs < runsOf(test)) return;
    concludeTest(result, "Its fault took effect in none of its runs. Try more seeds.");
  }

  const Options& options_;
  Program program_;
  Profile profile_ = {};
  Failures failures_ = {};
  Report report_ = {};
  bool wasShutOut_ = false;
  std::uint64_t runsDone_ = 0;
  std::uint64_t allRuns_ = 0;
};

}  // namespace

std::vector<std::string> topics() {
  std::vector<std::string> words = {partOf(true), partOf(false)};
  for (const Test& test : allTests()) words.emplace_back(test.name);
  return words;
}

Report grade(const Options& options) { return Grader(options).grade(); }

Replayed replay(const Options& options, const std::string& text) {
  const ReadScript read = readScript(text);
  if (!read.script) return {.mistakes = read.mistakes};
  return Grader(options).replay(*read.script, text);
}

}  // namespace raft::grade
