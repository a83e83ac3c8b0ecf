#include "cli/challenge.h"

#include <algorithm>
#include <format>
#include <map>
#include <set>
#include <span>
#include <sstream>
#include <string_view>

#include "scenario/language/words.h"
#include "text/text.h"
#include "trace/notation.h"

namespace raft::cli {
namespace {

// The table in README.md has the same words; the test house/requirements compares them.
const std::vector<std::string> requirements = {
    "follower, candidate, leader",
    "terms",
    "RequestVote",
    "one vote a term",
    "election by a majority",
    "random election timeouts",
    "heartbeats",
    "commands",
    "AppendEntries",
    "commit by a majority",
    "simulated messages",
    "3 to 5 servers",
    "a stable leader",
    "stopping and restarting",
    "a split vote",
    "a partition",
    "the failure of a leader",
    "example 1, an election",
    "example 2, a command",
    "example 3, a new leader",
};

// The marks in the text of a scenario, without their story and their check.
std::vector<Mark> marksIn(const std::string& text) {
  constexpr std::string_view sign = "# shows:";
  std::vector<Mark> out;
  std::istringstream lines(text);
  std::uint32_t number = 1;
  for (std::string line; std::getline(lines, line); ++number) {
    const std::size_t at = line.find(sign);
    if (at == std::string::npos) continue;
    std::istringstream names(line.substr(at + sign.size()));
    for (std::string name; std::getline(names >> std::ws, name, ';');) {
      name.erase(name.find_last_not_of(" \t\r") + 1);
      out.push_back({.requirement = name, .line = number});
    }
  }
  return out;
}

// For each line with an expectation: how many steps a run must complete to check it. The number is
// above that of all steps if only the end of the run decides, as for a `never`.
std::map<std::uint32_t, std::size_t> stepsNeeded(const scenario::Scenario& scenario) {
  const std::size_t wholeRun = scenario.steps.size() + 1;
  std::map<std::uint32_t, std::size_t> out;
  const auto note = [&](const std::vector<scenario::Condition>& conditions, std::size_t steps) {
    for (const auto& each : conditions) out[each.at.line] = std::max(out[each.at.line], steps);
  };
  const auto noteAll = [&](const std::vector<scenario::Action>& actions, std::size_t steps) {
    for (const scenario::Action& action : actions) {
      if (const auto* expect = action.what.as<scenario::Expect>()) note(expect->conditions, steps);
      if (const auto* watch = action.what.as<scenario::Watch>()) note(watch->conditions, wholeRun);
    }
  };
  for (std::size_t i = 0; i < scenario.steps.size(); ++i) {
    const scenario::Step& step = scenario.steps[i];
    if (step.repeats()) continue;  // such a step may never be due, and then shows nothing
    note(step.when, i + 1);
    noteAll(step.actions, i + 1);
  }
  noteAll(scenario.always, wholeRun);
  noteAll(scenario.atEnd, wholeRun);
  return out;
}

bool failedIn(std::uint32_t line, const scenario::Result& result) {
  return std::ranges::any_of(result.failures,
                             [&](const scenario::Failure& each) { return each.at.line == line; });
}

// The steps that a run has completed, and one more if it has reached its end.
std::size_t stepsReached(const scenario::Scenario& scenario, const Outcome& outcome) {
  const scenario::Result& result = outcome.result;
  const auto brokeOff = [&](const scenario::Step& step) {
    return step.repeats() && failedIn(step.at.line, result);
  };
  const bool ended = outcome.concluded && result.stepsLeft == 0 && result.tooLarge.empty() &&
                     std::ranges::none_of(scenario.steps, brokeOff);
  return scenario.steps.size() - result.stepsLeft + (ended ? 1 : 0);
}

struct Standing {
  bool shown = false;
  std::string text;  // the stories that show it, or why none does
};

Standing standingOf(const std::string& requirement, const std::vector<Mark>& marks) {
  const Mark* worst = nullptr;
  std::set<std::string> stories;
  for (const Mark& mark : marks) {
    if (mark.requirement != requirement) continue;
    stories.insert(mark.story);
    if (worst == nullptr || mark.check > worst->check) worst = &mark;
  }
  if (worst == nullptr) return {.text = "no story shows it"};
  if (worst->check != Check::Held) {
    return {.text = std::format("story {}: line {} {}", worst->story, worst->line,
                                worst->check == Check::Failed ? "failed" : "not reached")};
  }
  const char* noun = stories.size() == 1 ? "story" : "stories";
  return {.shown = true, .text = std::format("{} {}", noun, text::joined(stories, ", "))};
}

struct Cell {
  std::string text;         // perhaps with colours
  std::size_t columns = 0;  // on the screen
};

Cell cellOf(const std::string& requirement, const Standing& standing, const Options& options) {
  const Style style = options.style();
  const std::string sign = options.shown(standing.shown ? "✓" : "✗");
  const std::string rest = std::format(" {} ({})", requirement, standing.text);
  return {.text = "  " + (standing.shown ? style.good(sign) : style.bad(sign)) + rest,
          .columns = 2 + trace::columns(sign) + rest.size()};
}

// Two columns if they fit into `width`, otherwise one.
std::string inColumns(std::span<const Cell> cells, std::size_t width) {
  const auto widest = [](std::span<const Cell> column) {
    return std::ranges::max(column, {}, &Cell::columns).columns;
  };
  const std::size_t half = (cells.size() + 1) / 2;
  const std::size_t left = widest(cells.first(half));
  const std::size_t rows = left + widest(cells.subspan(half)) <= width ? half : cells.size();
  std::string out;
  for (std::size_t row = 0; row < rows; ++row) {
    out += cells[row].text;
    if (row + rows < cells.size()) {
      out += std::string(left - cells[row].columns, ' ') + cells[row + rows].text;
    }
    out += "\n";
  }
  return out;
}

}  // namespace

std::string wrongMarks(const Loaded& loaded) {
  const auto expectations = stepsNeeded(loaded.scenario);
  std::string out;
  for (const Mark& mark : marksIn(loaded.text)) {
    const std::string place = std::format("{}:{}: ", printable(loaded.path), mark.line);
    if (std::ranges::count(requirements, mark.requirement) == 0) {
      const std::string hint = scenario::suggestion(mark.requirement, requirements,
                                                    "a line of the list that ends the demo");
      out += std::format("{}the challenge has no requirement {}{}\n", place,
                         scenario::quoted(mark.requirement), hint);
    } else if (!expectations.contains(mark.line)) {
      out += place +
             "`# shows:` marks nothing: expected it beside a condition of `expect`, `when`, "
             "`always` or `never`, outside steps that repeat\n";
    }
  }
  return out;
}

bool isEdgeCase(const Loaded& loaded) {
  const std::vector<Mark> marks = marksIn(loaded.text);
  const auto isExample = [](const Mark& mark) { return mark.requirement.starts_with("example "); };
  return !marks.empty() && std::ranges::none_of(marks, isExample);
}

std::vector<Mark> marksOf(const Loaded& loaded, const std::string& story, const Outcome& outcome) {
  const auto needed = stepsNeeded(loaded.scenario);
  const std::size_t reached = stepsReached(loaded.scenario, outcome);
  std::vector<Mark> out = marksIn(loaded.text);
  for (Mark& mark : out) {
    mark.story = story;
    const auto steps = needed.find(mark.line);
    if (steps != needed.end() && steps->second <= reached) mark.check = Check::Held;
    if (failedIn(mark.line, outcome.result)) mark.check = Check::Failed;
  }
  return out;
}

bool isSolved(const std::vector<Mark>& marks) {
  return std::ranges::all_of(
      requirements, [&](const std::string& each) { return standingOf(each, marks).shown; });
}

std::string checklist(const std::vector<Mark>& marks, const Options& options) {
  std::vector<Cell> cells;
  cells.reserve(requirements.size());
  for (const std::string& each : requirements) {
    cells.push_back(cellOf(each, standingOf(each, marks), options));
  }
  return inColumns(cells, options.width);
}

}  // namespace raft::cli
