// The course of a run: events and steps in order of time, with expectations in between.
#include "scenario/run/run.h"

#include <algorithm>
#include <span>

#include "scenario/language/event_kinds.h"
#include "scenario/language/task.h"
#include "scenario/language/words.h"

namespace raft::scenario {
namespace {

sim::WorldSettings settingsOf(const Scenario& scenario, std::uint64_t seed,
                              const RunOptions& options) {
  const sim::Rules* rules = options.rules;
  sim::WorldSettings settings = scenario.world;
  settings.seed = seed;
  settings.foreign = options.foreign;
  settings.machine = rules ? rules->machine() : Store(scenario.sessions);
  for (const ClientSettings& client : scenario.clients) {
    sim::ClientSettings& its = settings.clients.emplace_back(client);
    its.workload =
        StoreClient(rules ? StoreRequests{.commands = client.commands} : StoreRequests(client));
    if (rules && client.commands.empty()) its.workload = sim::CommandsOfRules{rules};
  }
  return settings;
}

properties::ProgressSettings progressSettings(const sim::WorldSettings& world) {
  properties::ProgressSettings out{.link = world.link};
  for (const sim::HostSettings& each : world.hosts) {
    out.diskLatencyMax = std::max(out.diskLatencyMax, each.disk.latencyMax);
    out.disksQueue |= each.disk.queues;
  }
  return out;
}

bool isEvent(const Condition& condition) { return condition.what.is<Happens>(); }

// Whether a condition of the scenario names an event.
bool namesEvents(const Scenario& scenario) {
  const auto any = [](const std::vector<Condition>& all) {
    return std::ranges::any_of(all, isEvent);
  };
  const auto anyIn = [&](const std::vector<Action>& actions) {
    return std::ranges::any_of(actions, [&](const Action& action) {
      const auto names = [&](const auto& what) {
        if constexpr (requires { what.conditions; }) return any(what.conditions);
        return false;
      };
      return action.what.visit(names);
    });
  };
  return anyIn(scenario.always) ||
         (scenario.task && (any(scenario.task->goal) || any(scenario.task->after))) ||
         std::ranges::any_of(
             scenario.measures,
             [&](const Measure& each) { return any(each.from) || any(each.until); }) ||
         std::ranges::any_of(scenario.steps, [&](const Step& each) {
           return any(each.when) || any(each.eachTime) || anyIn(each.actions);
         });
}

// The events that `followed` and the scenario's steps `why` ask about.
std::vector<Occurred> eventsAskedAbout(const Scenario& scenario, const Condition* followed) {
  std::vector<Occurred> out;
  const auto add = [&](const Condition& condition) {
    if (std::optional<Occurred> event = eventOf(condition)) out.push_back(std::move(*event));
    if (condition.wording) out.push_back(*condition.wording);
  };
  if (followed) add(*followed);
  for (const Step& step : scenario.steps) {
    for (const Action& action : step.actions) {
      if (const auto* why = action.what.as<AskWhy>()) std::ranges::for_each(why->conditions, add);
    }
  }
  return out;
}

// The purposes of streams of random numbers: the choice of "a follower", and the times of steps.
constexpr std::uint64_t drawnFollowers = 0x666f6c6c6f776572;
constexpr std::uint64_t drawnTimes = 0x74696d65;
constexpr std::uint64_t drawnRepetitions = 0x7265706561746564;

}  // namespace

Run::Run(const Run&) = default;
Run::Run(Run&&) noexcept = default;
Run& Run::operator=(const Run&) = default;
Run& Run::operator=(Run&&) noexcept = default;
Run::~Run() = default;

Run::Run(const Scenario& scenario, const RunOptions& options)
    : scenario_(&scenario),
      options_(options),
      seed_(options.seed.value_or(scenario.world.seed)),
      names_(scenario.names),
      world_(settingsOf(scenario, seed_, options)),
      checkers_(progressSettings(scenario.world)),
      happenings_(namesEvents(scenario) || (options.followed && isEvent(*options.followed))),
      tally_(scenario.measures) {
  for (const Measure& each : scenario.measures) measured_.push_back({.of = each});
  result_.forbidden = firstForbidden(scenario);
  const std::vector<Occurred> asked = eventsAskedAbout(scenario, options.followed);
  if (!asked.empty()) witness_.emplace(asked, names_);
  drawFrom(seed_);
  checkers_.judges = options.judges;
  if (options.judges.specification) checkers_.conformance.emplace(world_.size());
}

void Run::drawFrom(std::uint64_t seed) {
  drawnSeed_ = seed;
  chance_ = Random::stream(seed, drawnFollowers, 0);
  times_ = Random::stream(seed, drawnTimes, 0);
  for (std::size_t i = 0; i < repetitions_.size(); ++i) {
    repetitions_[i].times = Random::stream(seed, drawnRepetitions, i);
  }
}

void Run::setUp() {
  setUp_ = true;
  world_.runUntil(Time(-1), *this);  // no events yet, but observers learn of the servers' start
  // The first state of the network is not an event. Links at the start name their servers, so this
  // cannot fail.
  trace::Narrator* const narrator = std::exchange(narrator_, nullptr);
  act(Step{}, {.what = ChangeNetwork{{.links = scenario_->links}}});
  narrator_ = narrator;
  baseline_ = baselineOf(world_, happenings_);
  taskSince_ = baseline_;
  for (const Action& action : scenario_->always) act(Step{}, action);
  lookAtMeasures();
  if (followsTask()) lookAtTask();
  noteViolations();  // of the first logs
}

explain::View Run::view() const { return viewOf(scene(baseline_)); }

Result Run::result() const {
  Result out = result_;
  out.violations = violations();
  std::erase_if(out.violations, [&](const properties::Violation& each) {
    return std::ranges::count(scenario_->violates, each.property) != 0;
  });
  out.stepsLeft = scenario_->steps.size() - next_;
  out.events = world_.events();
  out.seed = seed_;
  out.end = world_.now();
  return out;
}

// The end in the scenario itself.
Time Run::ownEnd() const { return std::max(endWithoutAnswers(), answersEnd()); }

Time Run::endWithoutAnswers() const {
  if (scenario_->until) return *scenario_->until;
  return std::max(std::max(lastStep_, lastWatchEnds_) + untilAfterLastStep, measuresEnd());
}

Time Run::timeOf(const Step& step) const {
  const Time least = step.time ? *step.time : stepDone_ + step.after.value_or(Duration(0));
  if (step.spread == Duration(0)) return least;
  // A step waits for the one before it, but not beyond its range.
  return std::max(least + Random(times_).between(Duration(0), step.spread),
                  std::min(stepDone_, least + step.spread));
}

void Run::advance(trace::Narrator* narrator) {
  narrator_ = narrator;
  if (!setUp_) return setUp();
  if (broken_) return conclude();
  if (stopsAtLimit()) return;
  if (next_ == scenario_->steps.size()) {
    if (!measured_.empty()) {
      const std::optional<Time> next = world_.nextEvent();
      const Time last = endWithoutAnswers();
      const bool repeats = !due_.empty() && due_.begin()->first <= last;
      if ((!next || *next > last) && !repeats) endMeasures(last);
    }
    if (!eventBefore(options_.until ? *options_.until : ownEnd())) conclude();
    return;
  }
  const Step& step = scenario_->steps[next_];
  if (step.repeats()) return beginRepeating(step);
  const Time last = fixedEnd();
  if (!step.when.empty()) return waitFor(step);
  if (step.meanwhile) lookAhead();
  const Time due = timeOf(step);
  if (due < world_.now()) {
    return breakOff(step.at, "this step is at " + rangeText(step.timeRange()),
                    "the previous step was done at " + durationText(world_.now()));
  }
  if (due <= last ? eventBefore(step, due) : eventBefore(last)) return;
  if (due <= last) return perform(step);
  if (options_.until) return conclude();  // ended by an option
  breakOff(step.at, "this step, at " + durationText(due) + ", is reached",
           "the run ends at " + durationText(last));
}

void Run::advanceByStep(trace::Narrator* narrator) {
  const Step* step = next_ == scenario_->steps.size() ? nullptr : &scenario_->steps[next_];
  const bool looks =
      !watches_.empty() || !repetitions_.empty() || !measured_.empty() || followsTask() ||
      options_.rules ||
      (step && (step->repeats() || !step->when.empty() || step->afterEvents || step->meanwhile));
  if (setUp_ && !broken_ && !looks) {
    narrator_ = narrator;
    const Time end = std::min(step ? timeOf(*step) : ownEnd(), fixedEnd());
    for (std::optional<Time> next = world_.nextEvent(); next && *next <= end;
         next = world_.nextEvent()) {
      world_.step(*this);
      noteViolations();
      if (isViolated()) return;
    }
  }
  advance(narrator);
}

// A step is impossible, so the run ends.
void Run::breakOff(Position at, std::string expected, std::string instead) {
  if (scenario_->skipsImpossible) return skipStep(at, instead);
  ++result_.expectations;
  fail(at, std::move(expected), std::move(instead));
  broken_ = true;
}

void Run::skipStep(Position at, const std::string& why) {
  result_.impossible.push_back({at, why});
  say(filled("Skipped the step in line {}: {}", scenario_->steps[next_].at.line, why));
  skipped_.insert(skipped_.end(), scenario_->steps[next_].actions.size(), next_);
  endStep();
}

// The end that is known before the run. Otherwise, it depends on the last step.
Time Run::fixedEnd() const {
  return options_.until ? *options_.until : scenario_->until.value_or(Time::max());
}

// Performs one event or one repeated step at `limit` or before. If there is none, the time becomes
// `limit`.
bool Run::eventBefore(Time limit) {
  if (due_.empty() || due_.begin()->first > limit) return worldEventBefore(limit);
  if (!worldEventBefore(due_.begin()->first)) repeat();
  return true;
}

// The same for a step that is due at that time.
bool Run::eventBefore(const Step& step, Time due) {
  if (!step.afterEvents) return eventBefore(due);
  if (world_.now() < due) {
    if (eventBefore(due - Duration(1))) return true;
    world_.skipTo(due);
  }
  return eventsNow() < *step.afterEvents && eventBefore(due);
}

bool Run::worldEventBefore(Time limit) {
  const std::optional<Time> next = world_.nextEvent();
  const bool some = next && *next <= limit;
  if (next && *next > world_.now()) endWatches(some ? *next : limit + Duration(1));
  if (some) {
    world_.step(*this);
    countEvent();
    lookAround();
  } else if (limit > world_.now()) {
    world_.runUntil(limit, *this);
  }
  return some;
}

void Run::countEvent() {
  counted_ = eventsNow() + 1;
  countedAt_ = world_.now();
}

Spot Run::spot() const {
  const Time now = world_.now();
  const bool hasMore = world_.nextEvent() == now || (!due_.empty() && due_.begin()->first == now);
  return {next_, hasMore ? std::optional(eventsNow()) : std::nullopt};
}

// Performs all other events of this instant.
void Run::settle() {
  while (worldEventBefore(world_.now())) {
  }
}

// Whether the step's `when` holds. Notes since when.
bool Run::isReady(const Step& step) {
  const bool all = std::ranges::all_of(
      step.when, [&](const Condition& each) { return holds(each, scene(baseline_)); });
  if (!all) heldSince_.reset();
  if (all && !heldSince_) heldSince_ = world_.now();
  return all;
}

// The step that waits behind those of `meanwhile` must not miss how long its conditions hold.
void Run::lookAhead() {
  const auto later = std::span(scenario_->steps).subspan(next_);
  const auto waiting = std::ranges::find(later, false, &Step::meanwhile);
  if (waiting != later.end() && waiting->held != Duration(0)) (void)isReady(*waiting);
}

void Run::waitFor(const Step& step) {
  const bool all = isReady(step);
  const Time limit = stepDone_ + step.within + step.held;
  const Time last = std::min(limit, fixedEnd());
  const Time enough = all ? *heldSince_ + step.held : Time::max();
  // An event at the last moment may still break it.
  const bool atOnce = all && step.held == Duration(0);
  if (!atOnce && eventBefore(std::min(enough, last))) return;
  if (atOnce || enough <= last) {
    result_.expectations += step.when.size();  // they hold, as expected
    return perform(step);
  }
  if (options_.until && *options_.until <= limit) return conclude();  // ended by an option
  giveUp(step);
}

// The conditions of a step did not hold in time, or not long enough.
void Run::giveUp(const Step& step) {
  const Scene now = scene(baseline_);
  const auto lacking =
      std::ranges::find_if(step.when, [&](const Condition& each) { return !holds(each, now); });
  const bool all = lacking == step.when.end();
  const Condition& condition = all ? step.when.front() : *lacking;
  std::string wanted = condition.text;
  const bool late = !all || *heldSince_ > stepDone_ + step.within;
  if (late) wanted += " within " + durationText(std::min(step.within, world_.now() - stepDone_));
  if (step.held != Duration(0)) {
    wanted += (late ? ", and then for " : " for ") + durationText(step.held);
  }
  if (scenario_->skipsImpossible) return skipStep(condition.at, "it waited in vain for " + wanted);
  result_.expectations += step.when.size();
  fail(condition.at, wanted,
       all ? "it holds since " + durationText(*heldSince_) : insteadOf(condition, now),
       all ? explain::Answer() : whyIs(false, condition, now));
  broken_ = true;
}

void Run::perform(const Step& step) {
  endWatches(world_.now());
  for (const Action& action : step.actions) {
    if (!broken_) act(step, action);
  }
  if (broken_) return;
  lookAround();
  endStep();
}

void Run::endStep() {
  const Step& step = scenario_->steps[next_++];
  lastStep_ = world_.now();
  counted_ = 0;
  if (step.spread != Duration(0)) (void)times_.next();
  if (step.meanwhile) return;
  stepDone_ = world_.now();
  heldSince_.reset();
  baseline_ = baselineOf(world_, happenings_);
}

void Run::conclude() {
  const bool whole = !broken_ && next_ == scenario_->steps.size() && world_.now() >= ownEnd();
  if (whole) {
    for (const Action& action : scenario_->atEnd) expect(*action.what.as<Expect>());
  }
  if (!broken_) {
    for (Watching& each : watches_) each.until = each.until.value_or(world_.now());
    endWatches(world_.now() + Duration(1));
    if (options_.until) watches_.clear();  // the option ended them
    for (const Watching& each : watches_) {
      fail(each.condition->at, watchText(each) + ", until " + durationText(*each.until),
           "the run ends at " + durationText(world_.now()));
    }
  }
  if (!measured_.empty()) lookAtMeasures();  // a condition may have held for long enough
  endMeasures(world_.now());
  checkers_.finish(world_.now());
  // The clients' histories need the key-value store.
  if (!options_.rules && checkers_.judges.properties) further_ = histories_.judge();
  noteViolations();
  if (whole) expectViolations();
  done_ = true;
}

// The sequence has reached the step, and continues at once.
void Run::beginRepeating(const Step& step) {
  const std::size_t place = repetitions_.size();
  const Baseline now = baselineOf(world_, happenings_);
  repetitions_.push_back({.step = next_++,
                          .times = Random::stream(drawnSeed_, drawnRepetitions, place),
                          .since = now,
                          .held = !step.every && allHold(step.eachTime, now),
                          .heldAt = world_.now()});
  if (step.every) schedule(place, now);
}

// Conditions about changes in the step will compare with `since`.
void Run::schedule(std::size_t repetition, const Baseline& since) {
  Repetition& its = repetitions_[repetition];
  const Step& step = scenario_->steps[its.step];
  const Duration least = step.after.value_or(Duration(0));
  const DurationRange range = step.every.value_or(DurationRange{least, least + step.spread});
  const Duration wait = its.times.between(range.least, range.most);
  due_.emplace(world_.now() + wait, Due{.repetition = repetition, .since = since});
}

// An event lasts for an instant, so it begins anew at a later time.
void Run::lookAtRepetitions() {
  for (std::size_t i = 0; i < repetitions_.size(); ++i) {
    Repetition& its = repetitions_[i];
    const std::vector<Condition>& conditions = scenario_->steps[its.step].eachTime;
    if (conditions.empty()) continue;
    if (its.heldAt != world_.now() && std::ranges::any_of(conditions, isEvent)) its.held = false;
    const bool holds = allHold(conditions, its.since);
    if (holds && !its.held) {
      its.since = baselineOf(world_, happenings_);
      its.heldAt = world_.now();
      schedule(i, its.since);
    }
    // A change ends with its new baseline: the next one counts again.
    its.held = holds && allHold(conditions, its.since);
  }
}

void Run::repeat() {
  constexpr std::uint64_t many = 1000;
  const Due due = due_.begin()->second;
  due_.erase(due_.begin());
  ++repeated_;
  countEvent();
  const Step& step = scenario_->steps[repetitions_[due.repetition].step];
  atThisTime_ = lastRepeated_ == world_.now() ? atThisTime_ + 1 : 1;
  lastRepeated_ = world_.now();
  if (atThisTime_ > many) {
    return breakOff(step.at, "time passes between repeated steps",
                    "they cause each other without end: expected `after` in one of them");
  }
  endWatches(world_.now());
  const Baseline ofSteps = std::exchange(baseline_, due.since);
  for (const Action& action : step.actions) {
    if (!broken_) act(step, action);
  }
  baseline_ = ofSteps;
  if (broken_) return;
  lookAround();
  if (step.every) schedule(due.repetition, baselineOf(world_, happenings_));
}

// Follows the task of a lesson. It only looks: the run is the same with and without a task.

bool Run::followsTask() const { return scenario_->task && !result_.solved && !result_.forbidden; }

void Run::lookAtTask() {
  if (!scenario_->task) return;
  const Task& task = *scenario_->task;
  if (!goalCounts_ && allHold(task.after, taskSince_)) {
    goalCounts_ = true;
    taskSince_ = baselineOf(world_, happenings_);
  }
  if (goalCounts_ && allHold(task.goal, taskSince_)) result_.solved = world_.now();
}

// Two cuts of one direction are a whole cut if they meet on a link.
void Run::lookAtCut(Position at) {
  if (!scenario_->task || result_.forbidden || allows(*scenario_->task, "cut")) return;
  const ServerSet all = ServerSet::firstServers(world_.size());
  const auto isCut = [&](ServerId from, ServerId to) {
    return from != to && !world_.network().link(from, to).up;
  };
  for (const ServerId one : all) {
    for (const ServerId other : all) {
      if (!isCut(one, other) || !isCut(other, one)) continue;
      result_.forbidden = {.at = at, .key = "cut"};
      result_.solved.reset();
      return;
    }
  }
}

}  // namespace raft::scenario
