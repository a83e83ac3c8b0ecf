// Comments that look like a task, but that the page does not take as one (page/ui/lessons/task.ts).
#include <algorithm>

#include "scenario/language/task.h"

namespace raft::scenario {
namespace {

std::vector<std::string_view> linesOfText(std::string_view text) {
  std::vector<std::string_view> out;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find_first_of("\r\n"), text.size());
    out.push_back(text.substr(0, end));
    text.remove_prefix(std::min(end + (text.substr(end, 2) == "\r\n" ? 2 : 1), text.size()));
  }
  return out;
}

// The place of the '#' before "task:", in any case and with any blanks.
std::optional<std::size_t> taskCommentIn(std::string_view line) {
  const std::size_t sign = line.find('#');
  if (sign == std::string_view::npos) return std::nullopt;
  const std::size_t colon = line.find(':', sign);
  if (colon == std::string_view::npos) return std::nullopt;
  std::string word = text::lowered(line.substr(sign, colon - sign));
  std::erase_if(word, [](char c) { return c == '#' || c == ' ' || c == '\t'; });
  return word == "task" ? std::optional(sign) : std::nullopt;
}

// In a text such as `about`, a '#' begins no comment.
bool isPartOfAText(const Value& value, std::string_view words) {
  return value.text.contains(words) || std::ranges::any_of(value.items, [&](const Value& item) {
           return isPartOfAText(item, words);
         });
}

bool expectsInLine(const Scenario& scenario, std::size_t line) {
  const auto isThere = [&](const std::vector<Condition>& all) {
    return std::ranges::any_of(all, [&](const Condition& each) { return each.at.line == line; });
  };
  const auto isInOneOf = [&](const std::vector<Action>& all) {
    return std::ranges::any_of(all, [&](const Action& action) {
      const auto* watch = action.what.as<Watch>();
      const auto* expect = action.what.as<Expect>();
      return (watch && isThere(watch->conditions)) || (expect && isThere(expect->conditions));
    });
  };
  return isInOneOf(scenario.always) || isInOneOf(scenario.atEnd) ||
         std::ranges::any_of(scenario.steps, [&](const Step& step) {
           return isThere(step.when) || isInOneOf(step.actions);
         });
}

// Why the comment in lines[place] is no task. Empty if it is one.
std::string_view flawOf(const std::vector<std::string_view>& lines, std::size_t place,
                        const Scenario& scenario) {
  const auto begins = [](std::string_view line, std::string_view with) {
    return line.substr(std::min(line.find_first_not_of(" \t"), line.size())).starts_with(with);
  };
  const auto isExact = [&](std::string_view line) { return begins(line, "# Task: "); };
  if (scenario.task) return "the file has a task already";
  if (!isExact(lines[place])) return "its line does not begin with exactly '# Task: '";
  if (&*std::ranges::find_if(lines, isExact) != &lines[place]) return "only the first one counts";
  std::size_t below = place;
  while (below < lines.size() && begins(lines[below], "#")) ++below;
  return expectsInLine(scenario, below + 1) ? "" : "no condition stands right below it";
}

}  // namespace

std::vector<Mistake> ignoredTasks(std::string_view text, const Value& root,
                                  const Scenario& scenario) {
  const std::vector<std::string_view> lines = linesOfText(text);
  std::vector<Mistake> out;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    const std::optional<std::size_t> sign = taskCommentIn(lines[i]);
    if (!sign) continue;
    const std::string_view comment = lines[i].substr(*sign);
    if (isPartOfAText(root, trimmed(comment.substr(0, comment.find_first_of("\"'\r"))))) continue;
    const std::string_view flaw = flawOf(lines, i, scenario);
    if (flaw.empty()) continue;
    const Position at{.line = static_cast<std::uint32_t>(i + 1),
                      .column = static_cast<std::uint32_t>(*sign + 1)};
    out.push_back({.at = at,
                   .message = filled("this comment is no task, because {}: expected one key "
                                     "`task`, such as `task: {text: Elect C., goal: C is leader}`",
                                     flaw)});
  }
  return out;
}

}  // namespace raft::scenario
