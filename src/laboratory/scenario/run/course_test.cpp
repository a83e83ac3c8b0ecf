// Each lesson accepts the solution of its hint, and refuses a plausible wrong one.
#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <span>

#include "scenario/language/parse.h"
#include "scenario/language/print.h"
#include "scenario/run/run_test_support.h"

namespace raft::scenario::course_test {
namespace {

struct Lesson {
  std::string name;
  std::string right;  // the learner's steps, none before the lesson opens
  std::string wrong;
};

const std::vector<Lesson> lessons = {
    {"01-an-election", "{at: 0 ms, crash: A}", "{at: 0 ms, crash: B}"},
    {"02-a-command", "{at: 31 ms, propose: SetX=11}",
     "{at: 31 ms, propose: {command: SetX=11, to: B}}"},
    {"03-the-leader-fails", "{at: 110 ms, heal: all}", "{at: 600 ms, heal: all}"},
    {"04-split-votes", "{at: 50 ms, crash: B}", "{at: 150 ms, crash: B}"},
    {"05-catching-up", "{at: 200 ms, restart: C}", "{at: 200 ms, propose: SetX=5}"},
    {"06-a-leader-loses-an-entry", "{at: 250 ms, propose: SetX=12, heal: all}",
     "{at: 250 ms, heal: all}"},
    {"07-a-minority", "{at: 500 ms, partition: [[A, B]]}", "{at: 500 ms, partition: [[E]]}"},
    {"08-the-election-restriction", "{at: 880 ms, time out: C}", "{at: 280 ms, time out: C}"},
    {"09-figure-7", "{at: 10 ms, crash: L}, {at: 410 ms, restart: L}", "{at: 10 ms, crash: L}"},
    {"10-an-old-entry-waits", "{at: 100 ms, propose: SetX=2}", "{at: 100 ms, crash: A}"},
    {"11-figure-8", "{at: 30 ms, propose: SetX=4}", "{at: 30 ms, heal: all}"},
    {"12-the-disk", "{at: 305 ms, crash: all, restart: all}", "{at: 305 ms, crash: A, restart: A}"},
    {"13-pre-vote", "{at: 700 ms, heal: all}",
     "{at: 700 ms, cut: A <-> others}, {at: 1500 ms, mend: A <-> B}"},
    {"14-one-way-links", "{at: 130 ms, cut: A -> B}", "{at: 130 ms, cut: B -> A}"},
    {"15-duplicates", "{at: 40 ms, partition: [[D, E]]}",
     "{at: 40 ms, message: {B -> A: takes 2 ms and its copy 4 ms}}"},
    {"16-snapshots", "{at: 300 ms, crash: C}, {at: 800 ms, restart: C}",
     "{at: 300 ms, crash: C}, {at: 320 ms, restart: C}"},
    {"17-a-new-server", "{at: 1150 ms, heal: all}", "{at: 2400 ms, heal: all}"},
    {"18-a-command-sent-twice", "{at: 225 ms, crash: A}", "{at: 325 ms, crash: A}"},
    // Only the lab's Raft without the rule lets this solve it: see the last test.
    {"19-figure-8-without-its-rule", "{at: 30 ms, crash: S1, restart: S5}",
     "{at: 30 ms, restart: S5}, {at: 230 ms, crash: S1}"},
};

const std::filesystem::path folder = RAFTLAB_SCENARIOS_DIR "/course";

// The lesson with these steps among its own, in order of time.
Scenario with(const std::string& name, const std::string& steps) {
  std::ifstream in(folder / (name + ".yaml"));
  Value file = parseYaml({std::istreambuf_iterator<char>(in), {}}).root.value_or(Value());
  const Value* own = file.find("steps");
  Value all = own ? *own : Value{.kind = Value::Kind::Sequence};
  const Value added = parseYaml("[" + steps + "]").root.value_or(Value());
  const auto timeOf = [](const Value& step) { return parseDuration(step.find("at")->text).value; };
  for (const Value& step : added.items) {
    EXPECT_TRUE(timeOf(step) >= parseDuration(file.find("task")->find("opens")->text).value)
        << name;
    all.items.push_back(step);
  }
  std::ranges::stable_sort(all.items, {}, timeOf);
  if (own) file.items[own - file.items.data()] = all;
  if (!own && !all.items.empty()) addMember(file, "steps", all);
  return read(yamlText(file));
}

// For how many of 20 seeds the task is solved.
int solvedOf20(const Scenario& scenario) {
  int out = 0;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    scenario::Run run(scenario, {.seed = seed});
    run.finish();
    const Result result = run.result();
    EXPECT_TRUE(result.passed()) << scenario.title << "\n" << failuresOf(result);
    EXPECT_FALSE(result.forbidden) << scenario.title;
    out += result.solved ? 1 : 0;
  }
  return out;
}

TEST(Course, EachLessonHasAWholeTaskThatItDoesNotSolveItself) {
  EXPECT_EQ(std::distance(std::filesystem::directory_iterator(folder), {}), std::ssize(lessons));
  for (const Lesson& each : lessons) {
    const Scenario scenario = with(each.name, "");
    const Task task = scenario.task.value_or(Task());
    EXPECT_FALSE(task.hint.empty() || task.closing.empty() || task.allowed.empty()) << each.name;
    EXPECT_TRUE(task.opens) << each.name;
    EXPECT_EQ(solvedOf20(scenario), 0) << each.name;
  }
}

TEST(Course, TheHintSolvesALesson) {
  for (const Lesson& each : std::span(lessons).first(lessons.size() - 1)) {
    EXPECT_EQ(solvedOf20(with(each.name, each.right)), 20) << each.name;
  }
}

TEST(Course, AWrongSolutionSolvesNoLesson) {
  for (const Lesson& each : lessons) {
    EXPECT_EQ(solvedOf20(with(each.name, each.wrong)), 0) << each.name;
  }
}

TEST(Course, AShortCutIsNotAllowed) {
  const std::vector<std::pair<std::string, std::string>> shortCuts = {
      {"08-the-election-restriction", "{at: 900 ms, transfer: C}"},
      {"13-pre-vote", "{at: 700 ms, transfer: E}"},
      {"14-one-way-links", "{at: 130 ms, crash: A}"},
      {"14-one-way-links", "{at: 130 ms, cut: [A -> B, B -> A]}"},
      {"15-duplicates", "{at: 40 ms, heal: all, time out: A}"}};
  for (const auto& [name, steps] : shortCuts) {
    const Scenario scenario = with(name, steps);
    scenario::Run run(scenario);
    run.finish();
    EXPECT_TRUE(run.result().forbidden && !run.result().solved) << name << ": " << steps;
  }
}

TEST(Course, TheRuleOfFigure8MakesTheLastLessonUnsolvable) {
  const Lesson& last = lessons.back();
  Scenario right = with(last.name, last.right);
  Scenario wrong = with(last.name, last.wrong);
  EXPECT_EQ(solvedOf20(right), 0);
  // Nothing but the commit is missing.
  if (right.task) right.task->after.clear();
  if (wrong.task) wrong.task->after.clear();
  EXPECT_EQ(solvedOf20(right), 20);
  EXPECT_EQ(solvedOf20(wrong), 0);
}

}  // namespace
}  // namespace raft::scenario::course_test
