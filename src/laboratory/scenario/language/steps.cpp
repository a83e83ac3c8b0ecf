// Steps: their times and their actions.
#include <algorithm>

#include "scenario/language/form.h"

namespace raft::scenario {
namespace {

// The message about a condition names the key that takes one.
Form<DurationRange> timeOrRange(std::string_view ofConditions) {
  Form<DurationRange> out = durationRange();
  out.read = [=, read = out.read](Reading& in, const Value& value) {
    const bool isCondition = value.isScalar() && !parseRange(value.text).value &&
                             parseCondition(value.text, in.cast).value;
    if (!isCondition) return read(in, value);
    in.wrong(value.at, "'{}' is not a time: expected one such as 5 s, or `{}: {}`", value.text,
             ofConditions, value.text);
    return DurationRange{};
  };
  return out;
}

// A time, or a range from which the seed draws one.
template <class T>
Field<Step> drawn(std::string_view key, std::optional<T> Step::* least) {
  return {key,
          [=](Reading& in, const Value& value, Step& out) {
            const std::optional<DurationRange> is = timeOrRange("when").readIfRight(in, value);
            if (!is) return;
            out.*least = T(is->least);
            out.spread = is->most - is->least;
          },
          [=](const Step& step, const ServerNames& names) {
            if (!(step.*least)) return Value();
            const Duration from = *(step.*least) - T(0);
            return durationRange().print({from, from + step.spread}, names);
          }};
}

// The keys for the time of a step.
const std::vector<Field<Step>>& timingFields() {
  static const std::vector<Field<Step>> all = {
      drawn("at", &Step::time),
      {"every", &Step::every, positive(timeOrRange("each time"))},
      {"each time", &Step::eachTime, conditions(Moment::One)},
      {"when", &Step::when, conditions(Moment::One)},
      drawn("after", &Step::after),
      {"after events", &Step::afterEvents, number("a number of events")},
      {"meanwhile", &Step::meanwhile, onOrOff()},
      {"within", &Step::within, positive(duration())}};
  return all;
}

// Reports keys of a step that exclude each other, or need another one.
void checkStepKeys(Reading& in, const Value& value, const Step& step) {
  std::string before;
  for (const char* key : {"at", "when", "every", "each time", "after"}) {
    const Value* found = value.find(key);
    if (before == "each time") break;  // it may have an `after`
    if (found && !before.empty()) {
      in.wrong(found->at, "a step has `{}` or `{}`, not both", before, key);
    }
    if (found) before = key;
  }
  const bool waits = value.find("when");
  const bool watches = value.find("always") || value.find("never");
  const Value* within = value.find("within");
  const Value* until = value.find("until");
  const Value* span = value.find("for");
  if (within && !waits) {
    in.wrong(within->at, "'within' limits how long 'when' waits, and this step has no 'when'");
  }
  if (const Value* events = value.find("after events");
      events && (step.repeats() || !(value.find("at") || value.find("after")))) {
    in.wrong(events->at,
             "'after events' names a place within the time of `at` or `after`: expected "
             "one of these in a step that does not repeat");
  }
  if (step.meanwhile && !value.find("at")) {
    in.wrong(value.find("meanwhile")->at, "'meanwhile' needs a time of its own: expected `at`");
  }
  if (until && !watches) {
    in.wrong(until->at, "'until' ends what 'always' and 'never' watch, and this step has neither{}",
             step.repeats() ? "; the step repeats until the run ends" : "");
  }
  if (until && span && watches) {
    in.wrong(span->at, "a watch ends 'until' a time or 'for' a while, not both");
  }
  if (!span || watches || waits) return;
  const std::string after = filled("`after: {}`", span->text.empty() ? "5 s" : span->text);
  if (value.find("each time")) {
    return in.wrong(span->at,
                    "`each time` does not take `for`: expected {}, the time from the beginning of "
                    "the condition to the action",
                    after);
  }
  in.wrong(span->at,
           "'for' says how long 'when' must hold, or how long 'always' and 'never' watch, and this "
           "step has none of these; {}",
           value.find("expect") ? "to watch a condition, write `always`"
                                : "to end its action, add a step with " + after);
}

void readAs(Reading& in, const Value& value, const Value& whole, Step& step) {
  const std::optional<std::string> name = in.scalar(value, "a name for the servers of this step");
  if (!name || !in.checkName(value.at, *name)) return;
  constexpr const char* keys[] = {"crash", "restart",  "pause", "resume",  "snapshot",
                                  "disk",  "time out", "read",  "propose", "transfer"};
  if (std::ranges::none_of(keys, [&](const char* key) { return whole.find(key); })) {
    std::vector<std::string> acting;
    for (const char* key : keys) acting.push_back(filled("`{}`", key));
    return in.wrong(value.at,
                    "'as' names the servers that {} acts on, and this step has none of these; "
                    "expected `name: {{}: leader}`",
                    orList(acting), *name);
  }
  step.as = *name;
  in.giveName(value.at, *name);
}

void readStep(Reading& in, const Value& value) {
  Step step{.at = value.at};
  if (!value.isMapping() || value.keys.empty()) {
    return in.expected(value, "a step, such as `at: 10 ms` with `crash: A`");
  }
  in.hasMembers(value, "a step", stepKeys());
  // Read the time first, because a watch needs its end.
  for (const Field<Step>& each : timingFields()) {
    if (const Value* given = value.find(each.key)) each.read(in, *given, step);
  }
  const Value* until = value.find("until");
  const Value* span = value.find("for");
  const bool watches = value.find("always") || value.find("never");
  if (span && !watches && value.find("when")) step.held = positive(duration()).read(in, *span);
  for (std::size_t i = 0; i < value.keys.size(); ++i) {
    const Key& key = value.keys[i];
    const auto field = std::ranges::find(actionFields(), key.text, &Field<Action::What>::key);
    if (field == actionFields().end() || value.find(key.text) != &value.items[i]) continue;
    Action::What& what = step.actions.emplace_back(key.at).what;
    field->read(in, value.items[i], what);
    Watch* watch = what.as<Watch>();
    if (watch && until) watch->until = moment().readIfRight(in, *until);
    if (watch && span) watch->span = positive(duration()).readIfRight(in, *span);
  }
  checkStepKeys(in, value, step);
  if (step.held != Duration(0)) checkHeld(in, span->at, step.when, step.held);
  if (const Value* as = value.find("as")) readAs(in, *as, value, step);
  in.scenario.steps.push_back(std::move(step));
  in.steps.push_back(&value);
}

void readSteps(Reading& in, const Value& value, Scenario&) {
  if (value.isMapping() && !value.keys.empty() && value.keys[0].text.starts_with('-')) {
    return in.wrong(value.at, "expected a space after the '-' that begins a step");
  }
  if (!value.isSequence()) return in.expected(value, "a list of steps, each beginning with '- '");
  if (value.items.empty()) in.expected(value, "a step");
  for (const Value& item : value.items) readStep(in, item);
}

Value printStep(const Step& step, const ServerNames& names) {
  Value out = printed(step, timingFields(), names);
  const auto add = [&](const char* key, const auto& time) {
    if (time && !out.find(key)) addMember(out, key, scalar(durationText(*time)));
  };
  if (step.held != Duration(0)) add("for", std::optional(step.held));
  for (const Action& action : step.actions) {
    auto [key, what] = valueOf(action, names);
    addMember(out, std::move(key), std::move(what));
    const auto* watch = action.what.as<Watch>();
    if (watch) add("until", watch->until);
    if (watch) add("for", watch->span);
  }
  if (step.as) addMember(out, "as", scalar(*step.as));
  return out;
}

// Ranges may overlap. But at the end of its range, a step must not wait for an earlier one.
void checkOrder(Reading& in, Position at, const Step& step, const Step& earlier) {
  const DurationRange is = step.timeRange();
  const DurationRange before = earlier.timeRange();
  if (is.most >= (in.scenario.skipsImpossible ? before.least : before.most)) return;
  const std::string sentence = filled("steps happen in the order of the file: {}", rangeText(is));
  if (is.most < before.least) {
    return in.wrong(at, "{} is before the {} of line {}", sentence, rangeText(before),
                    earlier.at.line);
  }
  in.wrong(at, "{} ends before the {} of line {}; expected an end at {} or later", sentence,
           rangeText(before), earlier.at.line, before.most);
}

// Reports watches that end before their step begins or after the run.
void checkWatches(Reading& in, const Value& value, const Step& step,
                  const std::optional<DurationRange>& begins, Time end) {
  const Value* until = value.find("until");
  for (const Action& action : step.actions) {
    const auto* watch = action.what.as<Watch>();
    if (!watch) continue;
    std::optional<Time> over = watch->until;
    if (over && begins && *over < Time(begins->most)) {
      in.wrong(until->at, "'{}' is over before the step begins, at {}", until->text,
               rangeText(*begins));
    }
    if (watch->span && begins) over = begins->most + *watch->span;
    if (step.repeats() || !over || *over <= end) continue;  // the end of the run ends repetitions
    in.wrong((until ? until : value.find("for"))->at,
             "this watch, until {}, goes beyond the end of the run, at {}", *over, end);
  }
}

}  // namespace

std::vector<std::string> stepKeys() {
  std::vector<std::string> out = {"at", "when",  "after", "every",        "each time", "within",
                                  "as", "until", "for",   "after events", "meanwhile"};
  for (const auto& each : actionFields()) out.emplace_back(each.key);
  return out;
}

void checkHeld(Reading& in, Position at, const std::vector<Condition>& conditions, Duration held) {
  for (const Condition& each : conditions) {
    if (!each.what.is<Happens>()) continue;
    in.wrong(at,
             "'{}' holds only at an instant, not for {}: expected a state, such as 'A is leader'",
             each.text, held);
  }
}

void checkTimes(Reading& in) {
  const std::vector<Step>& steps = in.scenario.steps;
  const auto endless = std::ranges::find_if(steps, &Step::repeats);
  if (endless != steps.end() && !in.root.find("until")) {
    in.wrong(endless->at,
             "this step repeats until the run ends: expected its end at the top of the file, such "
             "as `until: 1 min`");
  }
  Time end = in.scenario.until.value_or(Time::max());
  std::optional<DurationRange> begins = DurationRange{};  // of the step, after the start of the run
  const Step* earlier = nullptr;                          // with a time of its own
  for (const Step& step : steps) {
    const Value& value = *in.steps[&step - steps.data()];
    const Value* at = value.find("at");
    const std::optional<DurationRange> previous = begins;
    if (at) begins = DurationRange{};
    const std::optional<Duration> wait = step.time ? step.time->sinceOrigin() : step.after;
    if (!step.repeats()) {  // the next step does not wait for one that repeats
      const bool isKnown = !value.find("when") && (wait || (!at && !value.find("after")));
      if (!isKnown) begins.reset();
      if (begins && wait) begins = {begins->least + *wait, begins->most + *wait + step.spread};
    }
    if (step.time && earlier) checkOrder(in, at->at, step, *earlier);
    if (step.time) earlier = &step;
    if (begins && Time(begins->most) > end) {
      in.wrong(step.at, "this step, at {}, {} after the end of the run, at {}", rangeText(*begins),
               Time(begins->least) > end ? "is" : "may be", end);
      end = Time::max();  // the following steps are late, too
    }
    std::optional<DurationRange> first = begins;  // of its repetitions
    if (first && step.every) {
      first = {first->least + step.every->least, first->most + step.every->most};
    }
    checkWatches(in, value, step, first, end);
    if (step.meanwhile) begins = previous;
  }
}

Field<Scenario> steps() {
  return {"steps", readSteps, [](const Scenario& scenario, const ServerNames& names) {
            const auto print = [&](const Step& each) { return printStep(each, names); };
            return scenario.steps.empty() ? Value() : listOf(scenario.steps, print);
          }};
}

}  // namespace raft::scenario
