// A run of a scenario: the world, the remaining steps and expectations, and the results.
//
// It is a value: a copy continues in the same way. To get its facts, pass a narrator with each
// call.
#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "properties/checkers.h"
#include "scenario/answers/evaluate.h"
#include "scenario/answers/witness.h"
#include "scenario/language/scenario.h"
#include "scenario/run/limits.h"
#include "scenario/run/observers.h"
#include "sim/world.h"
#include "trace/narrator.h"

namespace raft::scenario {

struct RunOptions {
  std::optional<std::uint64_t> seed = {};  // instead of the scenario's own
  std::optional<Time> until = {};          // the end, instead of the scenario's own
  bool skipsImpossible = false;       // skip impossible actions instead of failing: see skipped()
  const sim::Rules* rules = nullptr;  // your own, instead of the key-value store
  properties::Judges judges = {.specification = true};
  const Condition* followed = nullptr;  // a condition for a later call of why()
  RunLimits limits = {};
  bool endsWithMeasures = false;  // the caller stops as soon as isMeasuring() is false
  // Servers instead of ours, which judge themselves. Requires a scenario without conditions.
  sim::Foreign* foreign = nullptr;
};

// The result of a Measure in one run.
struct Measured {
  Measure of;
  std::optional<Time> begun = {};
  std::optional<Time> ended = {};
  std::uint64_t countBefore = 0;       // Tally::count() when it began
  std::uint64_t count = 0;             // from then until it ended
  std::optional<Time> heldSince = {};  // all of `until`
  bool heldBefore = false;             // all of `until` held at a moment before it began
  Baseline baseline = {};              // when it began
};

// A failed expectation, or an impossible step.
struct Failure {
  Position at;           // in the file
  Time time;             // in the run
  std::string expected;  // a sentence
  std::string instead;   // the actual state, on one line or several
  explain::Answer why = {};
};

struct Result {
  std::vector<Failure> failures = {};
  std::vector<properties::Violation> violations = {};  // without those that the scenario requires
  std::vector<Mistake> impossible = {};  // the actions of single steps, skipped or not, and why
  std::uint64_t expectations = 0;        // the number of those checked
  std::uint64_t stepsLeft = 0;           // that the run did not reach
  std::uint64_t events = 0;
  std::uint64_t seed = 0;
  Time end = Time(0);
  // Of the scenario's task. With a forbidden action, it is not solved.
  std::optional<Time> solved = {};
  std::optional<ForbiddenAction> forbidden = {};
  // Why the run stopped at one of its limits, which is also its last failure. Empty if it did not.
  std::string tooLarge = {};

  bool passed() const { return failures.empty() && violations.empty(); }
};

// Where a new step must stand in the scenario to act at the present moment of a run.
struct Spot {
  std::size_t step = 0;                           // its place among the steps
  std::optional<std::uint64_t> afterEvents = {};  // if more events of this instant are to come
};

class Run : private trace::Observers<Run> {
 public:
  // `scenario` must outlive it and its copies.
  explicit Run(const Scenario& scenario, const RunOptions& options = {});
  // Declared, so that only run.cpp compiles them: they take long.
  Run(const Run&);
  Run(Run&&) noexcept;
  Run& operator=(const Run&);
  Run& operator=(Run&&) noexcept;
  ~Run();

  // Performs the next event or the next step of the scenario. Requires !done().
  void advance(trace::Narrator* narrator = nullptr);
  // Does the same for all events before the next step, and for that step, or up to a violation.
  // This is faster. It equals advance() while the scenario checks a condition after each event.
  void advanceByStep(trace::Narrator* narrator = nullptr);
  bool done() const { return done_; }
  // Continues to the end, or until `stop` returns true. Calls it regularly.
  template <class Stop = bool (*)()>
  void finish(trace::Narrator* narrator = nullptr, Stop stop = [] { return false; }) {
    for (std::uint64_t i = 0; !done_; ++i) {
      if (i % 256 == 0 && stop()) return;
      advance(narrator);
    }
  }

  // Continues with `scenario`. Requires that it equals the old one up to the next step.
  void goOnWith(const Scenario& scenario) { scenario_ = &scenario; }
  // Hands a message to its receiver now, past the network.
  void deliver(const Envelope& message) { world_.give(message.to, message, *this); }
  // The number of completed steps, which is the place of the next one.
  std::size_t stepsDone() const { return next_; }

  Spot spot() const;

  const sim::World& world() const { return world_; }
  const Scenario& scenario() const { return *scenario_; }
  const trace::Names& names() const { return names_; }
  // Why the condition holds at this moment, or why it does not. Requires that a question about an
  // event is RunOptions::followed.
  Explanation why(const Condition& condition) const { return explain(condition, scene(baseline_)); }
  // The data for explain/why.h.
  explain::View view() const;
  // The result so far.
  Result result() const;
  // The violations so far, required ones included.
  std::vector<properties::Violation> violations() const;
  // Whether there are any.
  bool isViolated() const { return !violationsTold_.empty(); }
  // The results of the scenario's measures so far.
  const std::vector<Measured>& measured() const { return measured_; }
  // Whether one of them may still end.
  bool isMeasuring() const;
  // The requests that count for a measure of requests, in order of time.
  std::vector<Request> requestsOf(const Measured& measured) const;
  // The places of the steps with a skipped action, once for each.
  const std::vector<std::size_t>& skipped() const { return skipped_; }
  // The messages whose arrival a step has changed, each as it was before that change.
  const std::vector<sim::Flight>& delayed() const { return delayed_; }

 private:
  // The run observes its world for the checkers, and for others if they are needed.
  friend trace::Observers<Run>;
  static void each(auto& run, auto visit) {
    if (run.options_.foreign) return visit(*run.options_.foreign);
    visit(run.checkers_);
    visit(run.histories_);
    visit(run.journal_);
    visit(run.happenings_);
    visit(run.footprint_);
    if (run.tally_.isNeeded()) visit(run.tally_);
    if (run.witness_) visit(*run.witness_);
    if (run.narrator_) visit(*run.narrator_);
  }

  struct Watching {
    const Condition* condition;  // in the scenario
    bool never;
    std::optional<Time> until;
    Baseline baseline;
  };

  // A step that repeats.
  struct Repetition {
    std::size_t step;        // its place in the scenario
    Random times;            // draws its times from ranges
    Baseline since;          // `each time`: when its conditions last began to hold
    bool held = false;       // whether they hold
    Time heldAt = Time(-1);  // when they began to
  };
  struct Due {
    std::size_t repetition;
    Baseline since;  // for conditions about changes in the step
  };

  // The beginning of a part of the run that shows its pace.
  struct Stretch {
    std::size_t step = SIZE_MAX;  // the next one
    Time begin = {};
    Time steadyUntil = {};
    std::uint64_t events = 0;
    std::uint64_t kept = 0;
  };

  // run.cpp
  Scene scene(const Baseline& baseline) const {
    return {world_,
            happenings_,
            journal_,
            bindings_,
            baseline,
            names_,
            witness_ ? &*witness_ : nullptr};
  }
  // Adds a fact to the story, if there is one.
  void tell(trace::What what, std::string reason = {}) {
    if (witness_) witness_->tell(world_.now(), what, reason);
    if (narrator_) narrator_->tell(world_.now(), std::move(what), std::move(reason));
  }
  void say(std::string text) { tell(trace::Said{std::move(text)}); }
  void drawFrom(std::uint64_t seed);
  void setUp();
  bool eventBefore(Time limit);
  bool eventBefore(const Step&, Time due);
  bool worldEventBefore(Time limit);
  void countEvent();
  std::uint64_t eventsNow() const { return countedAt_ == world_.now() ? counted_ : 0; }
  void settle();
  bool isReady(const Step&);
  void lookAhead();
  void waitFor(const Step&);
  void skipStep(Position at, const std::string& why);
  void endStep();
  void giveUp(const Step&);
  void perform(const Step&);
  void breakOff(Position at, std::string expected, std::string instead);
  Time timeOf(const Step&) const;
  Time ownEnd() const;
  Time endWithoutAnswers() const;
  Time fixedEnd() const;
  void conclude();

  // run.cpp: steps with `every` or `each time`
  void beginRepeating(const Step&);
  void schedule(std::size_t repetition, const Baseline& since);
  void lookAtRepetitions();
  void repeat();

  // perform.cpp. An impossible action fails the step and the run.
  struct Doing;
  void act(const Step&, const Action&);

  // expectations.cpp
  void expect(const Expect&);
  void answer(const AskWhy&);
  void watch(const Watch&, const Step&, Position at);
  void lookAround();  // checks all that may have changed, after each event
  void lookAtWatches();
  void endWatches(Time now);
  static std::string watchText(const Watching&);
  void noteViolations();
  void expectViolations();
  void fail(Position at, std::string expected, std::string instead, explain::Answer why = {});

  // measures.cpp
  bool allHold(const std::vector<Condition>&, const Baseline&) const;
  void lookAtMeasures();
  void endMeasures(Time at);  // that have no end of their own; none begins later
  bool isOver(const Measured&) const;
  Time measuresEnd() const;  // the run waits until then for measures that have begun
  Time answersEnd() const;   // and until then for the answers to requests
  std::pair<Time, Time> spanOf(const Measured&) const;

  // limits.cpp
  Time steadyUntil() const;
  std::string excess();
  bool stopsAtLimit();

  // run.cpp: the task of a lesson
  bool followsTask() const;
  void lookAtTask();
  void lookAtCut(Position at);

  const Scenario* scenario_;
  RunOptions options_;
  std::uint64_t seed_;
  trace::Names names_;
  sim::World world_;
  properties::Checkers checkers_;
  Histories histories_ = {};
  // Of your own property or, at the end, of the clients' history.
  std::optional<properties::Violation> further_ = {};
  Happenings happenings_;
  explain::Journal journal_ = {};
  std::optional<Witness> witness_ = {};  // if a step or RunOptions::followed asks about an event
  trace::Narrator* narrator_ = nullptr;  // of this call of advance(); may be null
  std::uint64_t drawnSeed_ = 0;          // of the random numbers from now on
  Random chance_ = {};                   // chooses "a follower"
  Random times_ = {};                    // draws the times of steps from their ranges
  Bindings bindings_ = {};

  bool setUp_ = false;
  bool done_ = false;
  bool broken_ = false;        // a step was impossible, so the run ends
  std::size_t next_ = 0;       // the next step
  Time stepDone_ = Time(0);    // the time of the previous step that was not `meanwhile`
  Time lastStep_ = Time(0);    // of any step
  std::uint64_t counted_ = 0;  // the events at `countedAt_` since the previous step
  Time countedAt_ = Time(0);
  std::optional<Time> heldSince_ = {};  // the conditions of the next step
  Baseline baseline_ = {};              // then
  std::vector<Repetition> repetitions_ = {};
  std::multimap<Time, Due> due_ = {};  // of these; at one time, in the order of their causes
  std::uint64_t atThisTime_ = 0;       // the number of repetitions at the time of the last one
  Time lastRepeated_ = Time(-1);
  std::vector<Watching> watches_ = {};
  Time lastWatchEnds_ = Time(0);
  std::vector<properties::Property> violationsTold_ = {};
  std::vector<std::size_t> skipped_ = {};
  std::vector<sim::Flight> delayed_ = {};
  std::vector<Measured> measured_ = {};
  std::optional<Time> measuresEnded_ = {};  // see endMeasures()
  Tally tally_;
  Result result_ = {};
  bool goalCounts_ = false;  // the task's `after` has held
  Baseline taskSince_ = {};  // then; before that, at the start
  Footprint footprint_ = {};
  std::uint64_t repeated_ = 0;  // the number of repetitions so far
  Stretch stretch_ = {};
};

}  // namespace raft::scenario
