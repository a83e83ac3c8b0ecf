// `raftlab lab --check`: plays the steps that each student has added in the shipped lesson.
#include <algorithm>
#include <chrono>
#include <filesystem>
#include <format>

#include "check/bytes.h"
#include "cli/play.h"
#include "scenario/run/lesson.h"
#include "scenario/yaml.h"
#include "trace/notation.h"

namespace raft::cli {
namespace {

// These limits are far above what clicks produce, and keep one file from holding up the others.
constexpr std::size_t maxSubmissionBytes = 100'000;
constexpr std::chrono::seconds submissionTime(20);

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

LessonRow judgeSubmission(const Loaded& lesson, const scenario::Scenario& submitted) {
  if (!lesson.scenario.task) return {.detail = "the shipped lesson has no task"};
  const auto attempt = scenario::Attempt::of(lesson.scenario, lesson.text, submitted);
  if (!attempt) return {.detail = attempt.error()};
  if (!attempt->start()) return {.detail = "no steps were added"};
  scenario::Run run = attempt->run();
  const auto end = std::chrono::steady_clock::now() + submissionTime;
  (void)play(run, nullptr, [&] { return std::chrono::steady_clock::now() < end; });
  const scenario::Verdict verdict = attempt->verdictOf(run);
  if (!verdict.objection.empty()) return {.detail = verdict.objection};
  if (!verdict.solved) return {.detail = "the added steps do not reach the lesson's goal"};
  const bool isEarly = attempt->start() < lesson.scenario.task->opens;
  return {.solved = true,
          .detail = std::format("at {}{}", trace::text(*verdict.solved),
                                isEarly ? ", with a step before the lesson opens" : "")};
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
