#include "grade/grade.h"

#include <algorithm>
#include <exception>
#include <map>

#include "grade/repeat.h"
#include "grade/tests.h"
#include "grade/words.h"
#include "scenario/in_order.h"

namespace raft::grade {
namespace {

struct Case {  // one run of a test
  const Test* test = nullptr;
  std::uint64_t seed = 0;
  std::uint32_t servers = 0;
};

struct Failed {
  Case at;
  Played played;
  std::uint64_t count = 1;  // of the runs that have failed alike
};

std::string partOf(const Test& test) {
  return test.stage == Stage::Challenge ? "challenge" : "paper";
}

bool tellsAny(const Record& record, auto has) {
  return std::ranges::any_of(record.events, [&](const Event& event) {
    const auto* step = std::get_if<Step>(&event.what);
    return step && has(step->after);
  });
}

// The lowest comes first: what the author should learn first, by the rule nearest to its cause.
std::pair<Stage, bool> rankOf(const Test& test, const Finding& finding) {
  const Rule& broken = *std::ranges::find(rule::all, finding.rule, &Rule::name);
  if (broken.isSymptom)
    return {std::max(test.stage, broken.judgesChallenge ? broken.stage : test.stage), true};
  // After a crash, a server that has stored too little may break any rule.
  if (test.stage == Stage::Storage && broken.stage < test.stage) return {test.stage, true};
  return {broken.stage, false};
}

class Grader {
 public:
  explicit Grader(const Options& options)
      : options_(options), program_(options.command, options.stop) {}

  Report grade() {
    for (const Test& test : allTests()) {
      const std::string& topic = options_.topic;
      if (!topic.empty() && topic != test.name && topic != partOf(test)) continue;
      tests_.push_back(&test);
      report_.tests.push_back({std::string(test.name), partOf(test), std::string(test.title)});
    }
    if (meet() && getToKnow()) {
      for (std::size_t i = 0; i < tests_.size() && goesOn(); ++i) run(i);
      conclude();
    }
    report_.interrupted = isStopped();
    return std::move(report_);
  }

  Replayed replay(const Script& script, const std::string& text) {
    TestResult result{script.test, script.challenge ? "challenge" : "paper", "The run of the file"};
    Replayed out;
    if (meet() && getToKnow()) {
      Played played = Trial::play(program_, traits_, script);
      result.runs = 1;
      result.seed = played.record.seed;
      result.finding = played.record.finding;
      result.tookEffect = played.tookEffect ? 1 : 0;
      result.outcome = result.finding      ? Outcome::Failed
                       : played.tookEffect ? Outcome::Passed
                                           : Outcome::Inconclusive;
      if (!played.tookEffect)
        result.note = "The file's demand needs a connected majority on a good network.";
      if (result.finding) report_.failure = {script.test, played.record, text};
      if (report_.failure) addCause(script.test, *report_.failure);
      out.record = report_.failure ? report_.failure->record : std::move(played.record);
    }
    report_.interrupted = isStopped();
    if (report_.interrupted) {
      result.outcome = Outcome::NotRun;
      result.finding.reset();
      report_.failure.reset();
    }
    report_.tests = {result};
    out.report = std::move(report_);
    return out;
  }

 private:
  bool isStopped() const { return options_.stop && options_.stop(); }

  // The paper builds on the challenge, and a program that hangs would do so in each run.
  bool goesOn() const {
    return !isStopped() && std::ranges::none_of(failed_, [](const Failed& each) {
      return each.at.test->stage == Stage::Challenge || each.played.trouble;
    });
  }

  // Starts the program once, to read its `ready`.
  bool meet() {
    if (options_.longestTimeout) traits_.timeout = traits_.suggested = *options_.longestTimeout;
    const Case first{tests_.empty() ? allTests().data() : tests_[0], options_.firstSeed, 3};
    Played played = Trial::play(program_, traits_, scriptFor(first));
    if (played.trouble == Trouble::Kind::CannotStart && played.record.events.size() == 1) {
      report_.cannotStart = played.record.finding;
      return false;
    }
    if (played.trouble && !tests_.empty() && !isStopped()) {
      take(report_.tests[0], first, std::move(played));
      report_.tests[0].outcome = Outcome::Failed;
      conclude();
      return false;
    }
    const auto& ready = std::get<Step>(played.record.events.at(0).what).answer.ready;
    if (!ready) return true;
    if (!options_.longestTimeout) traits_.timeout = ready->longestTimeout.value_or(traits_.timeout);
    traits_.paperMessages = ready->paperMessages;
    traits_.orderedLinks = ready->orderedLinks;
    return true;
  }

  // Plays one short run twice, to learn what the program tells, and whether a seed repeats it.
  bool getToKnow() {
    const Script script = scriptFor({allTests().data(), options_.firstSeed, 3});
    const auto idle = [](Trial& trial) {
      trial.wait(trial.timeouts(3));
      for (const ServerId id : trial.all()) trial.offer(id);
      trial.wait(trial.timeouts(1));
      return true;
    };
    Played played = Trial::play(program_, traits_, script, idle);
    if (played.trouble && !tests_.empty() && !isStopped()) {
      take(report_.tests[0], {tests_[0], options_.firstSeed, 3}, std::move(played));
      report_.tests[0].outcome = Outcome::Failed;
      conclude();
      return false;
    }
    const Record& record = played.record;
    if (!played.trouble && !areAlike(record, Trial::play(program_, traits_, script, idle).record)) {
      noteThatRunsDiffer();
    }
    tellsRoles_ = tellsAny(record, [](const State& state) { return state.role.has_value(); });
    const bool tellsState = tellsAny(record, [](const State& state) {
      return state.role || state.term || state.votedFor || state.log || state.committed;
    });
    report_.level = traits_.paperMessages ? 3 : tellsState ? 2 : 1;
    levelWithoutMessages_ = tellsState ? 2 : 1;
    const auto isRpc = [&](const Message& each) { return record.lineOf(each).rpc.has_value(); };
    const bool hasNone = !record.messages.empty() && std::ranges::none_of(record.messages, isRpc);
    noteFlaw(hasNone ? "No message has the `type` RequestVote" : played.flaw);
    traits_.paperMessages = report_.level == 3;
    return true;
  }

  void noteThatRunsDiffer() {
    if (std::exchange(runsDiffer_, true) || isStopped()) return;
    report_.notes.emplace_back(
        "Two runs of one seed differ, so a failure may not repeat. Take random numbers from the "
        "`seed` of `init`, and the time from `now`.");
  }

  void noteFlaw(const std::string& flaw) {
    if (flaw.empty() || report_.level != 3) return;
    report_.level = levelWithoutMessages_;
    report_.notes.push_back(
        fmt::format("{}, so the messages are not the paper's. The program is graded at level {}.",
                    flaw, report_.level));
  }

  Script scriptFor(const Case& at) const {
    const auto latency = static_cast<Duration::rep>(5 - (at.seed + 3) % 4);  // 5 ms down to 2 ms
    return emptyScript(std::string(at.test->name), at.test->stage == Stage::Challenge, at.servers,
                       at.seed, traits_.timeout * latency / 300);
  }

  // Seeds take turns with 3, 4 and 5 servers. If they are too few for that, each has all three.
  std::uint64_t sizesOf(const Test& test) const {
    return test.servers == 0 && options_.lastSeed - options_.firstSeed < 2 ? 3 : 1;
  }
  std::uint64_t runsOf(const Test& test) const {
    return (options_.lastSeed - options_.firstSeed + 1) * sizesOf(test);
  }
  Case caseOf(const Test& test, std::uint64_t number) const {
    const std::uint64_t seed = options_.firstSeed + number / sizesOf(test);
    const auto size = static_cast<std::uint32_t>(3 + (seed % 3 + 2 + number % sizesOf(test)) % 3);
    return {&test, seed, test.servers != 0 ? test.servers : size};
  }

  std::string whySkipped(const Test& test) const {
    if (test.needs == Test::Needs::Roles && !tellsRoles_) return "It needs the `role` in `state`.";
    if (test.needs == Test::Needs::Disorder && traits_.orderedLinks) {
      return "The program assumes ordered links.";
    }
    return {};
  }

  void run(std::size_t place) {
    const Test& test = *tests_[place];
    TestResult& result = report_.tests[place];
    result.note = whySkipped(test);
    if (!result.note.empty()) {
      result.outcome = Outcome::Skipped;
      return;
    }
    // Later runs may break a rule that is nearer to the cause, but a few of them are enough.
    const auto isEnough = [&] {
      return !goesOn() || (result.finding && result.runs >= defaultSeeds);
    };
    std::exception_ptr error;
    const auto work = [&](std::uint64_t number) -> std::variant<Played, std::exception_ptr> {
      try {
        return Trial::play(program_, traits_, scriptFor(caseOf(test, number)), test.run);
      } catch (...) {
        return std::current_exception();
      }
    };
    const auto count = [&](std::uint64_t number, std::variant<Played, std::exception_ptr>& done) {
      if (const auto* thrown = std::get_if<std::exception_ptr>(&done)) error = *thrown;
      if (error || isEnough()) return;
      take(result, caseOf(test, number), std::get<Played>(std::move(done)));
      const std::uint64_t each = runsOf(test);
      if (options_.progress)
        options_.progress(result.name, place * each + number + 1, tests_.size() * each);
    };
    scenario::inOrder(
        0, runsOf(test) - 1, options_.threads, [&] { return error || isEnough(); }, work, count);
    if (error) std::rethrow_exception(error);
    traits_.paperMessages = report_.level == 3;
    if (!result.finding && result.runs < runsOf(test)) return;
    result.outcome = result.finding           ? Outcome::Failed
                     : result.tookEffect != 0 ? Outcome::Passed
                                              : Outcome::Inconclusive;
    if (result.outcome == Outcome::Inconclusive) {
      result.note = "Its fault took effect in none of its runs. Try more seeds.";
    }
  }

  void take(TestResult& result, const Case& at, Played played) {
    ++result.runs;
    result.tookEffect += played.tookEffect ? 1 : 0;
    noteFlaw(played.flaw);
    if (!played.record.finding) return;
    const Finding& finding = *played.record.finding;
    if (!result.finding) {
      result.finding = finding;
      result.seed = at.seed;
    }
    for (Failed& each : failed_) {
      const Finding& other = findingIn(each.played);
      if (other.rule != finding.rule || rankOf(*each.at.test, other) != rankOf(*at.test, finding))
        continue;
      ++each.count;
      return;
    }
    failed_.push_back({at, std::move(played)});
  }

  void conclude() {
    const auto outcomes = [&](auto is) {
      return std::ranges::count_if(report_.tests, [&](const TestResult& each) {
        return each.part == "challenge" && is(each.outcome);
      });
    };
    const auto all = std::ranges::count(allTests(), Stage::Challenge, &Test::stage);
    if (outcomes([](Outcome is) { return is == Outcome::Failed; }) != 0)
      report_.solvesChallenge = false;
    if (outcomes([](Outcome is) { return is == Outcome::Passed || is == Outcome::Skipped; }) ==
        all) {
      report_.solvesChallenge = true;
    }
    if (failed_.empty()) return;
    // Of equal ranks, the rule that is broken most often.
    const Failed& first = *std::ranges::min_element(failed_, {}, [](const Failed& each) {
      return std::pair(rankOf(*each.at.test, findingIn(each.played)), ~each.count);
    });
    report_.failure = failureOf(program_, traits_, first.played, !runsDiffer_, options_);
    if (report_.failure->scenario.empty()) noteThatRunsDiffer();
    addCause(report_.failure->test, *report_.failure);
  }

  static void addCause(std::string_view name, Failure& failure) {
    const auto test = std::ranges::find(allTests(), name, &Test::name);
    std::optional<Finding>& finding = failure.record.finding;
    if (test == allTests().end() || test->cause.empty() || !finding) return;
    const bool followsCrash = test->stage == Stage::Storage && rankOf(*test, *finding).second;
    if (finding->rule == rule::agreement.name ||
        (followsCrash && finding->rule != rule::protocol.name)) {
      finding->advice += fmt::format(" Often the cause is {}.", test->cause);
    }
  }

  const Options& options_;
  Program program_;
  Traits traits_ = {};
  bool tellsRoles_ = false;
  bool runsDiffer_ = false;
  int levelWithoutMessages_ = 1;
  std::vector<const Test*> tests_ = {};  // those of Report::tests
  std::vector<Failed> failed_ = {};      // the first of each kind
  Report report_ = {};
};

}  // namespace

std::vector<std::string> topics() {
  std::vector<std::string> words = {"challenge", "paper"};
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
