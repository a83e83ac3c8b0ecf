// The key `task`, and the kinds of action that a task allows.
#include "scenario/language/task.h"

#include <algorithm>

#include "scenario/language/form.h"

namespace raft::scenario {
namespace {

constexpr std::string_view cutOneWay = "cut one way";

// The keys of the actions that change a run. The others only speak of it.
std::vector<std::string> kindsOfAction() {
  std::vector<std::string> out;
  for (const Field<Action::What>& each : actionFields()) {
    if (!isAmong("note name expect why always never", each.key)) out.emplace_back(each.key);
    if (each.key == "cut") out.emplace_back(cutOneWay);
  }
  return out;
}

// One of these words, or a list of them. `what` is what each is, such as "panel".
Form<std::vector<std::string>> someOf(std::string_view expected, std::string_view what,
                                      const std::vector<std::string>& known) {
  return oneOrMore(words(expected).but([=](const std::string& is, const Value&) -> std::string {
    if (std::ranges::count(known, is) != 0) return {};
    return filled("there is no {} '{}'{}", what, is,
                  suggestion(is, known, "one of: " + orList(known)));
  }));
}

Form<Time> momentOfTheRun() {
  Form<Time> out = moment();
  out.read = [read = out.read](Reading& in, const Value& value) {
    const Time is = read(in, value);
    const Time end = in.scenario.until.value_or(Time::max());
    if (Time(0) < end && end < is) {  // an end at 0 is a mistake of its own
      in.wrong(value.at, "'{}' is after the end of the run: expected {} at most", value.text, end);
    }
    return is;
  };
  return out;
}

bool isAllowed(const Task& task, const Action& action, const std::string& key) {
  const auto* cut = action.what.as<Cut>();
  const bool isOneWay = cut && !cut->up && std::ranges::none_of(cut->arrows, &Arrow::bothWays);
  return allows(task, isOneWay ? cutOneWay : std::string_view(key));
}

// "[A is leader, B is down]" if this item of `never` is several conditions. Otherwise empty.
std::string severalConditions(const Reading& in, const Value& item) {
  if (item.isSequence()) return item.items.size() > 1 ? inOneLine(item) : "";
  if (!item.isScalar()) return {};
  constexpr std::string_view advice = "did you mean the list ";
  const std::string wrong = parseCondition(item.text, in.cast).wrong;
  const std::size_t at = wrong.rfind(advice);
  if (at == std::string::npos) return {};
  const std::size_t begin = at + advice.size();
  return wrong.substr(begin, wrong.rfind(']') + 1 - begin);
}

}  // namespace

Form<Task> task() {
  const Form<std::string> text = words("a text").but([](const std::string& is, const Value&) {
    return trimmed(is).empty() ? "the text is empty: expected what the learner is to do" : "";
  });
  return mappingOf<Task>(
      "a task",
      {{"text", &Task::text, text, "a `text`: what the learner is to do"},
       {"goal", &Task::goal, conditions(Moment::One),
        "a `goal`: the conditions that solve it, such as `goal: C is leader`"},
       {"after", &Task::after, conditions(Moment::One)},
       {"allowed", &Task::allowed,
        someOf("a kind of action, such as crash", "kind of action", kindsOfAction())},
       {"hint", &Task::hint, words("a text")},
       {"closing", &Task::closing, words("a text")},
       {"opens", &Task::opens, momentOfTheRun()},
       {"shows", &Task::shows,
        someOf("a panel, such as logs", "panel", {"logs", "messages", "diagram", "servers"})}});
}

Form<std::vector<Condition>> forbiddenConditions() {
  Form<std::vector<Condition>> out = conditions(Moment::Any);
  out.read = [read = out.read](Reading& in, const Value& value) {
    std::vector<Condition> all;
    in.eachItem(value, "a condition", [&](const Value& item) {
      const std::string several = severalConditions(in, item);
      if (several.empty()) {
        std::ranges::move(read(in, item), std::back_inserter(all));
        return;
      }
      in.wrong(item.at,
               "`never` forbids each condition by itself: expected an item for each, or, for a "
               "task that needs them at the same moment, `task: {text: …, goal: {}}` at the top of "
               "the file",
               several);
    });
    return all;
  };
  return out;
}

bool allows(const Task& task, std::string_view kind) {
  const auto has = [&](std::string_view word) {
    return std::ranges::count(task.allowed, word) != 0;
  };
  return task.allowed.empty() || has(kind) || (kind == cutOneWay && has("cut")) ||
         (kind == "mend" && has("heal")) || (kind == "in flight" && has("message"));
}

std::vector<std::string> allowedKinds(const Task& task) {
  std::vector<std::string> out = kindsOfAction();
  std::erase_if(out, [&](const std::string& kind) { return !allows(task, kind); });
  return out;
}

std::optional<ForbiddenAction> firstForbidden(const Scenario& scenario) {
  if (!scenario.task) return std::nullopt;
  const std::vector<std::string> kinds = kindsOfAction();
  for (const Step& step : scenario.steps) {
    for (const Action& action : step.actions) {
      const std::string key = valueOf(action, scenario.names).first;
      if (std::ranges::count(kinds, key) == 0 || isAllowed(*scenario.task, action, key)) continue;
      return ForbiddenAction{.at = action.at, .key = key};
    }
  }
  return std::nullopt;
}

}  // namespace raft::scenario
