// Expectations, questions and watches of a scenario, the violations that it meets, and the messages
// about them.
#include <algorithm>

#include "scenario/language/words.h"
#include "scenario/run/machine_mistakes.h"
#include "scenario/run/run.h"
#include "trace/opening.h"

namespace raft::scenario {
namespace {

// The first sentences of an answer, in the form that the story adds to an explained sentence.
std::string inShort(const explain::Answer& answer) {
  std::string out = answer.empty() ? "" : answer[0];
  for (const std::string_view known : {"No leader: ", "No leader yet: "}) {
    if (!out.starts_with(known)) continue;  // the expectation says this already
    out.erase(0, known.size());
    if (out[0] >= 'a' && out[0] <= 'z') out[0] = static_cast<char>(out[0] - 'a' + 'A');
  }
  if (answer.size() > 1) out += " " + answer[1];
  if (out.ends_with('.')) out.pop_back();  // the story adds the full stop
  return out;
}

// Whether the condition means the same after both moments.
bool meansTheSame(const Condition& condition, const Baseline& one, const Baseline& other) {
  if (condition.what.is<EntryCommits>()) return one.highestCommit == other.highestCommit;
  if (condition.what.is<TermChanges>()) return one.highestTerm == other.highestTerm;
  return !condition.what.is<NewLeaderExists>() || one.leaderTerm == other.leaderTerm;
}

}  // namespace

void Run::expect(const Expect& expect) {
  settle();
  const Scene now = scene(baseline_);
  // Tells conditions that hold together, but those with a reason separately.
  std::string together;
  std::vector<std::pair<const Condition*, std::string>> apart;
  for (const Condition& condition : expect.conditions) {
    if (!narrator_ || !holds(condition, now)) continue;
    const std::string why = inShort(whyDenied(condition, now));
    if (why.empty()) {
      together += (together.empty() ? "" : "; ") + condition.text;
    } else {
      apart.emplace_back(&condition, why);
    }
  }
  if (!together.empty()) tell(trace::Expected{together, true});
  for (const auto& [condition, why] : apart) tell(trace::Expected{condition->text, true}, why);
  result_.expectations += expect.conditions.size();
  for (const Condition& condition : expect.conditions) {
    if (holds(condition, now)) continue;
    fail(condition.at, condition.text, insteadOf(condition, now), whyIs(false, condition, now));
  }
}

// A question expects nothing. Its answer is part of the story.
void Run::answer(const AskWhy& question) {
  settle();
  if (!narrator_) return;
  for (const Condition& condition : question.conditions) {
    Explanation is = why(condition);
    std::string answer;
    if (condition.what.is<Occurred>() && !is.verdict.empty())
      answer = filled("At {}, {}.", trace::text(is.time), is.verdict);
    const auto* asked = condition.what.as<Occurred>();
    if (asked && (!asked->reading.unread.empty() || !is.isAnswered) && !is.understood.empty())
      answer = is.understood + (answer.empty() ? "" : " ") + answer;
    // The reader of a story cannot ask: leave out the offers and the line above them.
    if (!is.offers.empty()) is.answer.resize(is.answer.size() - is.offers.size() - 1);
    for (const std::string& sentence : is.answer) answer += (answer.empty() ? "" : " ") + sentence;
    if (answer.ends_with('.')) answer.pop_back();  // the story adds the full stop
    tell(trace::WhyAsked{condition.text, is.holds}, answer);
  }
}

void Run::watch(const Watch& watch, const Step& step, Position at) {
  std::optional<Time> until = watch.until;
  if (watch.span) until = world_.now() + *watch.span;
  if (step.repeats()) {
    until = std::min(until.value_or(Time::max()), fixedEnd());
    if (*until < world_.now()) return;
  }
  if (until) lastWatchEnds_ = std::max(lastWatchEnds_, *until);
  result_.expectations += watch.conditions.size();
  if (until && *until < world_.now()) {
    return fail(at, "this watch ends at " + durationText(*until),
                "the watch begins at " + durationText(world_.now()));
  }
  const Baseline now = baselineOf(world_, happenings_);
  for (const Condition& condition : watch.conditions) {
    // Otherwise each repetition of a step would make all later events slower.
    const auto isTheSame = [&](const Watching& each) {
      return each.condition == &condition && each.until == until &&
             meansTheSame(condition, each.baseline, now);
    };
    if (step.repeats() && std::ranges::any_of(watches_, isTheSame)) continue;
    watches_.push_back(
        {.condition = &condition, .never = watch.never, .until = until, .baseline = now});
  }
  lookAround();
}

void Run::lookAround() {
  if (!measured_.empty()) lookAtMeasures();
  if (!repetitions_.empty()) lookAtRepetitions();
  if (!watches_.empty()) lookAtWatches();
  if (followsTask()) lookAtTask();
  if (options_.rules && !further_ && checkers_.judges.properties) {
    if (std::optional<properties::Violation> mistake = machineMistakeIn(world_)) {
      further_ = std::move(mistake);
    } else if (std::optional<sim::Broken> broken = options_.rules->broken(world_)) {
      further_ = {.property = properties::Property::Own,
                  .time = world_.now(),
                  .servers = std::move(broken->servers),
                  .sentence = std::move(broken->sentence),
                  .own = options_.rules->property()};
    }
  }
  noteViolations();
}

void Run::lookAtWatches() {
  std::erase_if(watches_, [&](const Watching& each) {
    const Scene now = scene(each.baseline);
    if (!namesAreGiven(*each.condition, now)) return false;  // nothing to check yet
    if (holds(*each.condition, now) != each.never) return false;
    fail(each.condition->at, watchText(each), insteadOf(*each.condition, now),
         whyIs(each.never, *each.condition, now));
    return true;
  });
}

std::string Run::watchText(const Watching& watching) {
  return std::string(watching.never ? trace::neverMark : trace::alwaysMark) +
         watching.condition->text;
}

// Watches that end at `now` or before have held to their end.
void Run::endWatches(Time now) {
  if (watches_.empty()) return;
  std::erase_if(watches_, [&](const Watching& each) {
    if (!each.until || *each.until >= now) return false;
    if (!narrator_) return true;
    const Scene now = scene(each.baseline);
    const std::string why = each.never ? inShort(whyDenied(*each.condition, now, true)) : "";
    narrator_->tell(*each.until, trace::Expected{watchText(each), true}, why);
    return true;
  });
}

std::vector<properties::Violation> Run::violations() const {
  std::vector<properties::Violation> all = checkers_.violations();
  const sim::Contexts& contexts = world_.machine(1).contexts();
  for (properties::Violation& each : all) {
    if (each.property != properties::Property::SameState || contexts.known().value == 1) continue;
    each.sentence += "; the run has " + contexts.versionsText();
  }
  if (!further_) return all;
  // The clients' history is judged at the end.
  const auto place = options_.rules ? std::ranges::lower_bound(all, further_->time, {},
                                                               &properties::Violation::time)
                                    : all.end();
  all.insert(place, *further_);
  return all;
}

void Run::noteViolations() {
  if (!checkers_.isViolated() && !further_) return;
  // Remembers properties, because a violation may be found after a later one.
  for (const properties::Violation& one : violations()) {
    if (std::ranges::count(violationsTold_, one.property) != 0) continue;
    violationsTold_.push_back(one.property);
    if (!narrator_ && !witness_) continue;
    const trace::PropertyViolated violated{properties::nameOf(one)};
    const std::string reason = properties::tell(one, names_);
    if (witness_) witness_->tell(one.time, violated, reason);
    if (narrator_) narrator_->tell(one.time, violated, reason);
  }
}

// In a run that breaks the rules, the checkers must find the violation.
void Run::expectViolations() {
  const std::vector<properties::Violation> found = violations();
  for (const properties::Property each : scenario_->violates) {
    ++result_.expectations;
    const bool broken = std::ranges::count(found, each, &properties::Violation::property) != 0;
    const std::string expected = std::string(properties::nameOf(each)) + " is violated";
    if (broken) tell(trace::Expected{expected, true});
    if (!broken) fail(scenario_->violatesAt, expected, "it holds");
  }
}

void Run::fail(Position at, std::string expected, std::string instead, explain::Answer why) {
  tell(trace::Expected{expected, false}, instead.substr(0, instead.find('\n')));
  footprint_.keep(sizeof(Failure) + expected.size() + instead.size());
  for (const std::string& sentence : why) footprint_.keep(sizeof(std::string) + sentence.size());
  result_.failures.push_back({.at = at,
                              .time = world_.now(),
                              .expected = std::move(expected),
                              .instead = std::move(instead),
                              .why = std::move(why)});
}

}  // namespace raft::scenario
