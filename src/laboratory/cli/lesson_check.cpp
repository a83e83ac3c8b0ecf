// `raftlab lab --check`: plays the steps that each student has added in the shipped lesson.
#include <algorithm>
#include <chrono>
#include <filesystem>
#include <format>

#include "check/bytes.h"
#include "cli/play.h"
#include "scenario/yaml.h"
#include "trace/notation.h"

namespace raft::cli {
namespace {

// These limits are far above what clicks produce, and keep one file from holding up the others.
constexpr std::size_t maxSubmissionBytes = 100'000;
constexpr scenario::RunLimits submissionLimits = {.events = 1'000'000, .memory = 200'000'000};
constexpr std::chrono::seconds submissionTime(20);

// The time at which the lab's faulty Raft meets the `after` of lesson 19.
constexpr Time mutantCommits = Time() + std::chrono::milliseconds(16);

struct StepChanges {
  std::vector<scenario::Step> added = {};
  std::vector<scenario::Step> lacking = {};  // a step of the lesson, once for each missing action
};

struct LessonRow {
  std::string lesson = "-";
  bool solved = false;
  std::string detail = {};
};

std::vector<Loaded> shippedLessons() {
  std::vector<std::string> files;
  for (const auto& [name, file] : shippedFiles()) {
    if (name.starts_with("course/")) files.push_back(file);
  }
  return loadAll(files);
}

bool hasSettingsOf(const scenario::Scenario& lesson, const scenario::Scenario& submitted) {
  return submitted.names == lesson.names && submitted.world == lesson.world &&
         submitted.clients == lesson.clients && submitted.sessions == lesson.sessions &&
         submitted.links == lesson.links;
}

// Compares single actions, because the lab turns one into a comment if a click makes it impossible.
StepChanges compareSteps(const scenario::Scenario& lesson, const scenario::Scenario& submitted) {
  StepChanges changes = {.added = submitted.steps};
  for (const scenario::Step& own : lesson.steps) {
    for (const scenario::Action& action : own.actions) {
      const auto kept = std::ranges::find_if(changes.added, [&](const scenario::Step& step) {
        return step.time == own.time && std::ranges::count(step.actions, action) != 0;
      });
      if (kept == changes.added.end()) {
        changes.lacking.push_back(own);
      } else {
        std::erase(kept->actions, action);
      }
    }
  }
  std::erase_if(changes.added, [](const scenario::Step& step) { return step.actions.empty(); });
  return changes;
}

// A click proposes a command that the lesson's text has nowhere, not even in an initial log.
bool repeatsCommand(const std::string& lesson, const scenario::Action& action) {
  const auto* proposal = action.what.as<scenario::Propose>();
  return proposal != nullptr &&
         std::ranges::any_of(proposal->commands, [&](const std::string& command) {
           return std::ranges::any_of(std::string_view(",]}\n"),
                                      [&](char end) { return lesson.contains(command + end); });
         });
}

// A first added step without a time follows the lesson's last step.
Time earliestStart(const scenario::Scenario& lesson, const std::vector<scenario::Step>& added) {
  const Time last = lesson.steps.empty() ? Time() : lesson.steps.back().time.value_or(Time());
  Time start = added.front().time.value_or(last + added.front().after.value_or(Duration(0)));
  for (const scenario::Step& step : added) start = std::min(start, step.time.value_or(start));
  return start;
}

// A step without a fixed time goes last, so that it cannot delay the lesson's own steps.
void addToLesson(scenario::Scenario& lesson, const scenario::Step& step) {
  const bool isFixed = step.time && step.spread == Duration(0);
  const auto isLater = [&](const scenario::Step& own) { return isFixed && own.time > step.time; };
  lesson.steps.insert(std::ranges::find_if(lesson.steps, isLater), step);
  // A late click extends the run in the lab, too.
  if (step.time && lesson.until) {
    lesson.until = std::max(*lesson.until, *step.time + scenario::untilAfterLastStep);
  }
}

LessonRow playLesson(const scenario::Scenario& lesson, std::vector<scenario::Step> lacking) {
  scenario::Run run(lesson, {.skipsImpossible = true, .limits = submissionLimits});
  const auto end = std::chrono::steady_clock::now() + submissionTime;
  const Outcome outcome =
      play(run, nullptr, [&] { return std::chrono::steady_clock::now() < end; });
  const scenario::Result& result = outcome.result;
  if (result.forbidden) {
    return {.detail = std::format("line {}: the lesson does not allow '{}'",
                                  result.forbidden->at.line, result.forbidden->key)};
  }
  if (!outcome.complete || !result.tooLarge.empty()) return {.detail = "the run is too long"};
  for (const std::size_t place : run.skipped()) {
    const auto impossible = std::ranges::find(lacking, lesson.steps[place]);
    if (impossible != lacking.end()) lacking.erase(impossible);
  }
  if (!lacking.empty()) {
    return {.detail = std::format("the lesson's step at {} was changed or removed: restore it",
                                  trace::text(lacking.front().time.value_or(Time())))};
  }
  if (!result.solved) return {.detail = "the added steps do not reach the lesson's goal"};
  return {.solved = true, .detail = "at " + trace::text(*result.solved)};
}

LessonRow judgeSubmission(const Loaded& original, const scenario::Scenario& submitted) {
  scenario::Scenario lesson = original.scenario;
  if (!hasSettingsOf(lesson, submitted))
    return {.detail = "the seed or a setting is not the lesson's"};
  if (!lesson.task) return {.detail = "the shipped lesson has no task"};
  scenario::Task& task = *lesson.task;
  const auto [added, lacking] = compareSteps(lesson, submitted);
  if (added.empty()) return {.detail = "no steps were added"};
  const Time start = earliestStart(lesson, added);
  for (const scenario::Step& step : added) {
    for (const scenario::Action& action : step.actions) {
      if (!repeatsCommand(original.text, action)) continue;
      return {.detail = std::format("line {}: proposes a command of the lesson: expected a new one",
                                    action.at.line)};
    }
    addToLesson(lesson, step);
  }
  // Only the lab has the faulty Raft that meets this lesson's `after`. From then on, the rest
  // of the task is the same on a correct Raft.
  if (original.text.contains("\n# Mutant: ")) {
    if (start < mutantCommits) {
      return {.detail = "a step precedes the faulty commit at " + trace::text(mutantCommits)};
    }
    task.after.clear();
  }
  LessonRow row = playLesson(lesson, lacking);
  if (row.solved && start < task.opens) row.detail += ", with a step before the lesson opens";
  return row;
}

LessonRow checkSubmission(const std::filesystem::path& path, const std::vector<Loaded>& lessons) {
  std::error_code error;
  // A pipe may never end, and a link may lead to another student's file.
  if (!is_regular_file(symlink_status(path, error))) {
    return {.detail = "cannot be read: expected a regular file"};
  }
  check::Bytes bytes(path.string(), interrupted);
  const std::string content(bytes.ahead(maxSubmissionBytes + 1));
  if (!bytes.wrong().empty()) return {.detail = bytes.wrong()};
  if (content.size() > maxSubmissionBytes) {
    return {.detail =
                std::format("is too long: expected at most {} KB", maxSubmissionBytes / 1000)};
  }
  const scenario::Read read = scenario::readYaml(content);
  if (!read.scenario) {
    const scenario::Mistake& first = read.mistakes.front();
    return {.detail = std::format("line {}: {}", first.at.line, first.message)};
  }
  const scenario::Scenario& submitted = *read.scenario;
  const auto lesson = std::ranges::find(lessons, submitted.title,
                                        [](const Loaded& each) { return each.scenario.title; });
  if (lesson == lessons.end()) return {.detail = "no shipped lesson has this file's title"};
  LessonRow row = judgeSubmission(*lesson, submitted);
  row.lesson = submitted.title.substr(0, submitted.title.find('.'));
  return row;
}

// Adds all files that are not hidden, and each subdirectory that cannot be read.
std::error_code findSubmissions(const std::filesystem::path& folder,
                                std::vector<std::filesystem::path>& out) {
  std::error_code error;
  for (std::filesystem::directory_iterator at(folder, error); !error && at != end(at);
       at.increment(error)) {
    if (at->path().filename().string().starts_with('.')) continue;
    std::error_code gone;
    const bool isFolder = is_directory(at->symlink_status(gone));
    if (!isFolder || findSubmissions(at->path(), out)) out.push_back(at->path());
  }
  return error;
}

// Students choose names and contents, so neither may begin a row or control the terminal.
std::string tableCell(std::string words) {
  std::ranges::replace(words, '\n', ' ');
  return printable(words);
}

}  // namespace

int checkLessons(const Options& options) {
  if (!options.files.empty() || !options.html.empty()) {
    return refuse("--check takes one directory, and neither scenarios nor --html");
  }
  std::vector<std::filesystem::path> files;
  const std::error_code error = findSubmissions(options.submissions, files);
  if (error || files.empty()) {
    return refuse("--check: {}: {}: expected a directory of handed-in lessons",
                  printable(options.submissions), error ? error.message() : "there are no files");
  }
  std::ranges::sort(files);
  const std::vector<Loaded> lessons = shippedLessons();
  if (lessons.empty()) {
    return refuse("--check: {} has no course/: expected the shipped scenarios there",
                  printable(shippedScenarios().string()));
  }
  const auto nameOf = [&](const std::filesystem::path& file) {
    return tableCell(file.lexically_relative(options.submissions).string());
  };
  std::size_t width = 4;
  for (const auto& file : files) width = std::max<std::size_t>(width, trace::columns(nameOf(file)));
  print(std::format("solved  lesson  {:{}}  detail\n", "file", width));
  std::size_t solved = 0;
  for (const auto& file : files) {
    const LessonRow row = checkSubmission(file, lessons);
    if (interrupted()) return exitInterrupted;
    solved += row.solved ? 1 : 0;
    print(std::format("{:6}  {:6}  {:{}}  {}\n", row.solved ? "yes" : "no", row.lesson,
                      nameOf(file), width, tableCell(row.detail)));
  }
  print(std::format("{} of {} solved\n", solved, files.size()));
  return solved == files.size() ? exitHolds : exitFails;
}

}  // namespace raft::cli
