#include "autograder/grade.h"

#include <algorithm>
#include <atomic>
#include <exception>
#include <format>

#include "autograder/assignment.h"
#include "autograder/cases/cases.h"
#include "autograder/failures.h"
#include "autograder/limits.h"
#include "autograder/profile.h"
#include "autograder/shrink.h"
#include "autograder/withheld.h"
#include "autograder/words.h"
#include "scenario/in_order.h"

namespace raft::autograder {
namespace {

std::string partIn(const Script& script) {
  if (script.challenge) return partOf(Stage::Challenge);
  const TestCase* test = testNamed(script.test);
  return !test || test->stage == Stage::Challenge ? "paper" : partOf(test->stage);
}
bool isOfChallenge(const TestCase& test) { return test.stage == Stage::Challenge; }

void countRun(TestResult& result, const TrialResult& played) {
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

// A pass shows nothing if the program has `withheld` what the rules need. Empty: it has not.
void denyPoint(TestResult& result, const std::string& withheld) {
  if (withheld.empty() || result.finding || result.outcome == Outcome::NotRun) return;
  result.outcome = Outcome::Inconclusive;
  result.note = withheld + " Otherwise --fair gives no point.";
}

std::optional<bool> solvesChallenge(const std::vector<TestResult>& results) {
  const auto count = [&](Outcome outcome) {
    return std::ranges::count_if(results, [&](const TestResult& each) {
      return each.part == partOf(Stage::Challenge) && each.outcome == outcome;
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
      : options_(options), program_(options.command, options.stop, {}, options.confinement) {}

  Report grade() {
    profile_ = profileOf(program_, options_, std::string(chosenTests(options_, {}).at(0)->name));
    const std::vector<const TestCase*> tests = chosenTests(options_, profile_.announced);
    for (const TestCase* test : tests) {
      report_.tests.push_back(emptyResultOf(*test, options_));
      allRuns_ += runsOf(*test, options_);
    }
    if (!hasStarted()) return finish();
    for (std::size_t i = 0; i < tests.size() && shouldContinue(); ++i)
      run(*tests[i], report_.tests[i]);
    report_.testsEnded = !isStopped();
    const auto hasFailed = [](const TestResult& each) { return each.finding.has_value(); };
    if (profile_.processError && std::ranges::none_of(report_.tests, hasFailed)) {
      countRun(report_.tests.at(0), *profile_.processError);
    }
    if (options_.fair && hasUnannouncedSnapshots_) denyPointsForSnapshots();
    report_.solvesChallenge = solvesChallenge(report_.tests);
    // Shrinking comes last, so that it takes no time from a test.
    if (const TrialResult* first = failures_.first()) {
      report_.failure = shrinkFailure(program_, traits(partIn(first->script), first->script.test),
                                      *first, !profile_.runsDiffer, options_);
      profile_.runsDiffer |= report_.failure->scenario.empty() && !isStopped();
    }
    return finish();
  }

  Replayed replay(Script script, const std::string& text) {
    script.strict |= options_.strict;
    TestResult& result =
        report_.tests.emplace_back(script.test, partIn(script), "The run of the file");
    profile_ = profileOf(program_, options_, script.test);
    if (!hasStarted()) return {.report = finish()};
    const TrialResult played =
        profile_.processError ? *profile_.processError
                              : Trial::play(program_, traits(result.part, script.test), script);
    if (isStopped()) return {.report = finish()};
    if (result.runs == 0) countRun(result, played);
    takeNotes(played);
    concludeTest(result, "The file's demand needs a connected majority on a good network.");
    denyPoint(result, withheldBy(played));
    if (result.finding) report_.failure = {script.test, played.record, text};
    Report report = finish();
    Record record = report.failure ? report.failure->record : played.record;
    return {.report = std::move(report), .record = std::move(record)};
  }

 private:
  bool isStopped() const { return options_.stop && options_.stop(); }
  // Each test begins like the runs of the profile. If those hang before a command, or read the real
  // clock, a test would only repeat that, and perhaps wait for a time limit again.
  bool keepsGoing() const {
    const std::optional<TrialResult>& start = profile_.processError;
    return options_.keepGoing && !(start && start->hasHung() && start->record.commands.empty());
  }
  bool shouldContinue() const {
    return !isStopped() && (keepsGoing() || !failures_.shouldStopGrading());
  }
  Traits traits(const std::string& part, const std::string& testName) const {
    Traits traits = profile_.traits;
    traits.paperMessages = profile_.level() == 3;
    // Only that part demands replies. Elsewhere, a program could avoid their rules by silence.
    traits.clientRules = !options_.fair || part == partOf(Stage::Clients);
    const TestCase* test = testNamed(testName);
    if (test && options_.isLab) traits.labPart = labPartOf(*test);
    if (test && test->isOfService() && options_.isLab) {
      traits.parts.snapshots = true;  // whether the Raft has a method for them or not
      traits.parts.clerks = profile_.announced.clerks;
    }
    return traits;
  }

  std::string withheldBy(const TrialResult& played) const {
    return options_.fair ? withheldIn(played.record, played.script.challenge) : "";
  }
  // A server may also have taken a snapshot in a test in which it sent none.
  void denyPointsForSnapshots() {
    for (TestResult& result : report_.tests) {
      if (result.part == partOf(Stage::Challenge)) continue;
      denyPoint(result, "The servers send snapshots. Announce `snapshots` in `ready`.");
    }
  }

  void takeNotes(const TrialResult& played) {
    if (profile_.formatError.empty()) profile_.formatError = played.formatError;
    wasShutOut_ |= played.wasShutOut;
    const Record& record = played.record;
    hasUnannouncedSnapshots_ |=
        !record.parts.snapshots && std::ranges::any_of(record.messages, [&](const Message& each) {
          return record.lineOf(each).isNamedSnapshot;
        });
    for (const Finding& note : record.notes) {
      if (!addNote(notes_, note)) continue;
      report_.notes.push_back(std::format("{} {} (Test {}, seed {}; --strict shows the run.)",
                                          note.sentence, note.advice, played.script.test,
                                          record.seed));
    }
  }

  // Whether the program has started for its profile. If it has failed there, the first test fails.
  bool hasStarted() {
    if (!profile_.processError || isStopped()) return !isStopped();
    const TrialResult& played = *profile_.processError;
    if (played.processError == ProcessError::Kind::CannotStart &&
        played.record.events.size() == 1) {
      report_.cannotStart = played.record.finding;
      return false;
    }
    // Otherwise each test gets a verdict of its own.
    if (!keepsGoing()) countRun(report_.tests.at(0), played);
    failures_.add(played);  // ends the grading, since these runs have the challenge's rules
    return true;
  }

  Report finish() {
    report_.interrupted = isStopped();
    report_.level = profile_.level();
    if (report_.failure) addStrayHeartbeats(*report_.failure);
    if (!profile_.formatError.empty()) {
      report_.notes.push_back(
          std::format("{}, so the messages are not the paper's. The program is graded at level {}.",
                      profile_.formatError, report_.level));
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
    if (hasUnannouncedSnapshots_) {
      report_.notes.emplace_back(
          "The servers send snapshots, and the grader takes these on trust. To have them tested, "
          "announce `snapshots` in `ready`, and write `restored` (§7).");
    }
    return std::move(report_);
  }

  TrialResult play(const TestCase& test, std::uint64_t number, const Traits& traits) {
    const auto [seed, servers] = runOf(test, options_, number);
    Script script = scriptFor(std::string(test.name), isOfChallenge(test),
                              servers + (traits.parts.hasClerks() ? 1 : 0), seed, traits);
    script.strict = options_.strict;
    return Trial::play(program_, traits, script, test.run);
  }

  std::string whyUnannounced(const TestCase& test) const {
    return whyNotAnnounced(test, profile_.announced, options_.isLab);
  }
  std::string whySkipped(const TestCase& test) const {
    if (std::string why = whyUnannounced(test); !why.empty()) return why;
    if (test.needs == TestCase::Needs::Roles && !profile_.reportsRoles) {
      return "It needs the `role` in `state`.";
    }
    const bool assumesOrder =
        test.needs == TestCase::Needs::Disorder && profile_.traits.orderedLinks;
    return assumesOrder ? "The program assumes ordered links." : "";
  }

  void keepIfWanted(const TestResult& soFar, const TrialResult& played) {
    if (options_.keepsPassedRun && soFar.tookEffect == 0 && !played.record.finding)
      report_.passedRun = played.record;
  }

  void run(const TestCase& test, TestResult& result) {
    const std::uint64_t runs = runsOf(test, options_);
    const std::uint64_t before = std::exchange(runsDone_, runsDone_ + runs);
    result.note = whySkipped(test);
    if (!result.note.empty()) {
      result.outcome = Outcome::Skipped;
      if (options_.fair && whyUnannounced(test).empty()) denyPoint(result, result.note);
      return;
    }
    report_.lastTest = result.name;
    std::exception_ptr error;  // such as a full disk; it is rethrown on this thread
    bool hasHung = false;
    std::string withheld;
    const auto isEnough = [&] {
      return error || hasHung || !shouldContinue() ||
             (result.finding && result.runs >= runsOfFailingTest);
    };
    std::atomic<bool> anyHasHung = false;  // includes a run that `take` has not reached yet
    const auto startsNoMore = [&] { return anyHasHung || isEnough(); };
    using Done = std::variant<TrialResult, std::exception_ptr>;
    const auto work = [&, traits = traits(result.part, result.name)](std::uint64_t number) -> Done {
      try {
        TrialResult played = play(test, number, traits);
        if (played.hasHung()) anyHasHung = true;
        return played;
      } catch (...) {
        return std::current_exception();
      }
    };
    const auto take = [&](std::uint64_t number, Done& done) {
      if (const auto* thrown = std::get_if<std::exception_ptr>(&done)) error = *thrown;
      if (isEnough()) return;
      TrialResult& played = std::get<TrialResult>(done);
      keepIfWanted(result, played);
      countRun(result, played);
      takeNotes(played);
      if (withheld.empty()) withheld = withheldBy(played);
      hasHung = played.hasHung() || findingIn(played).isEndless;
      if (played.record.finding) failures_.add(std::move(played));
      if (options_.progress) options_.progress(result.name, before + number + 1, allRuns_);
    };
    scenario::inOrder(0, runs - 1, options_.threads, startsNoMore, work, take);
    if (error) std::rethrow_exception(error);
    if (result.runs < runs) return;
    concludeTest(result, "Its fault took effect in none of its runs. Try more seeds.");
    denyPoint(result, withheld);
  }

  const Options& options_;
  Program program_;
  Profile profile_ = {};
  Failures failures_ = {};
  Report report_ = {};
  std::vector<Finding> notes_ = {};
  bool wasShutOut_ = false;
  bool hasUnannouncedSnapshots_ = false;
  std::uint64_t runsDone_ = 0;
  std::uint64_t allRuns_ = 0;
};

}  // namespace

Report grade(const Options& options) { return Grader(options).grade(); }

Replayed replay(const Options& options, const std::string& text) {
  const ReadScript read = readScript(text);
  if (!read.script) return {.mistakes = read.mistakes};
  return Grader(options).replay(*read.script, text);
}

}  // namespace raft::autograder
