// When a task is solved, and that the run is the same without it.
#include "scenario/language/task.h"

#include "scenario/language/print.h"
#include "scenario/run/run_test_support.h"
#include "trace/fact_list_test_support.h"

namespace raft::scenario::task_test {
namespace {

// "at 20 ms", "cut in line 7" or "no". The steps begin in line 7.
std::string solved(const std::string& task, const std::string& steps) {
  const Result result = play(three + "task: {text: Try., " + task + "}\nsteps:\n" + steps);
  EXPECT_EQ(failuresOf(result), "");
  EXPECT_FALSE(result.solved && result.forbidden);
  if (result.forbidden) {
    return filled("{} in line {}", result.forbidden->key, result.forbidden->at.line);
  }
  return result.solved ? filled("at {}", *result.solved) : "no";
}

TEST(Task, AllConditionsOfTheGoalMustHoldAtOneMoment) {
  const std::string goal = "goal: [B is down, C is down]";
  const std::string first = "- {at: 20 ms, crash: B}\n";
  const std::string last = "- {at: 40 ms, crash: C}\n";
  EXPECT_EQ(solved(goal, first + last + "- {at: 50 ms, restart: all}"), "at 40 ms");
  EXPECT_EQ(solved(goal, first + "- {at: 30 ms, restart: B}\n" + last), "no");
}

TEST(Task, AGoalMayBeAnEventOrUseTheNameFromAStep) {
  EXPECT_EQ(solved("goal: B votes for A", "- note: Nothing."), "at 12 ms");
  EXPECT_EQ(
      solved("goal: old is up", "- {at: 20 ms, crash: leader, as: old}\n- {at: 30 ms, restart: A}"),
      "at 30 ms");
}

TEST(Task, TheGoalCountsOnlyOnceAfterHasHeld) {
  const std::string task = "goal: C is up, after: C is down";
  EXPECT_EQ(solved(task, "- {at: 20 ms, crash: B}"), "no");
  EXPECT_EQ(solved(task, "- {at: 20 ms, crash: C}\n- {at: 30 ms, restart: C}"), "at 30 ms");
}

TEST(Task, AChangeInTheGoalComparesWithTheMomentOfAfter) {
  const std::string task = "goal: there is a new leader, after: A is leader";
  EXPECT_EQ(solved(task, "- note: Nothing."), "no");
  EXPECT_EQ(solved(task, "- {at: 20 ms, time out: B}"), "at 24 ms");
}

TEST(Task, AnActionThatIsNotAllowedSpoilsTheSolutionEvenAfterwards) {
  const std::string task = "goal: C is down, allowed: crash";
  const std::string crash = "- {at: 20 ms, crash: C, note: Now., expect: C is down}\n";
  EXPECT_EQ(solved(task, crash), "at 20 ms");
  EXPECT_EQ(solved(task, crash + "- {at: 30 ms, pause: B}"), "pause in line 8");
}

TEST(Task, CutsOfOneDirectionMustNotMeetOnALink) {
  const std::string task = "goal: A is leader, allowed: [cut one way, heal]";
  const std::string first = "- {at: 20 ms, cut: B -> A}\n";
  const std::string back = "- {at: 40 ms, cut: leader -> others}";
  EXPECT_EQ(solved(task, first + "- {at: 30 ms, mend: B -> A}\n" + back), "at 14 ms");
  EXPECT_EQ(solved(task, first + back), "cut in line 8");
  EXPECT_EQ(solved(task, "- {at: 20 ms, cut: A <-> B}"), "cut in line 7");
  EXPECT_EQ(solved("goal: A is leader, allowed: cut", first + back), "at 14 ms");
}

TEST(Task, ARunIsTheSameWithoutItsTask) {
  const auto factsOf = [](const std::string& task) {
    const Scenario scenario = read(three + task + "steps: [{at: 50 ms, crash: A}]");
    scenario::Run run(scenario);
    trace::FactList list;
    trace::Narrator narrator(list, run.names());
    while (!run.done()) run.advanceByStep(&narrator);
    EXPECT_EQ(run.result().solved.has_value(), !task.empty());
    EXPECT_EQ(run.result().expectations, 0U);
    return list.facts;
  };
  EXPECT_TRUE(factsOf("task: {text: Try., goal: B or C becomes leader}\n") == factsOf(""));
}

TEST(Task, IsPrintedSoThatItReadsBackEqual) {
  const Scenario scenario = read(R"(
task:
  text: "Elect C: now"
  goal: [C is leader, {terms: 2}]
  after: A crashes
  allowed: [cut one way, time out]
  hint: "Two\nlines"
  closing: C leads.
  opens: 0 ms
  shows: [diagram, servers]
)");
  Scenario again = read(textOf(scenario));
  EXPECT_TRUE(again == scenario) << textOf(scenario);
  if (again.task) again.task->opens.reset();
  EXPECT_FALSE(again == scenario);
}

TEST(Task, TheAdviceOnTwoConditionsInOneSentenceWorks) {
  const std::string steps = three + "steps: [{at: 20 ms, crash: C, propose: SetX=1}]\n";
  const Read never = readYaml(steps + "never:\n  - A has SetX=1 and C is down\n");
  ASSERT_EQ(never.mistakes.size(), 1U);
  const std::string& advice = never.mistakes[0].message;
  const std::size_t begin = advice.find("task: {");
  EXPECT_TRUE(play(steps + advice.substr(begin, advice.rfind('`') - begin)).solved);
  // Elsewhere the advice is a list, which may come to stand in a list.
  EXPECT_EQ(play(steps + "expect:\n  - [A has SetX=1, C is down]\n").expectations, 2U);
}

TEST(Task, ACommentOfTheExactFormGetsNoWarning) {
  for (const std::string end : {"\n", "\r\n"}) {
    const std::string text = filled(
        "never:{}  # Task: Elect C.{}  # Hint: Wait.{}  - C is leader{}", end, end, end, end);
    EXPECT_TRUE(read(text).warnings.empty());
  }
}

}  // namespace
}  // namespace raft::scenario::task_test
