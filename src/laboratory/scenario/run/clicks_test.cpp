// What the lab's clicks need of the language: a place within an instant, one message of several,
// single links through a partition, and later steps that have become impossible.
#include "scenario/language/print.h"
#include "scenario/run/run_test_support.h"

namespace raft::scenario::clicks_test {
namespace {

const std::string steps = three + "steps:\n";
const std::string skipping = three + "skip impossible actions: on\nuntil: 2 s\nsteps:\n";

// "7: why" for each impossible action.
std::string impossibleIn(const std::string& text) {
  std::string out;
  for (const auto& [at, why] : play(text).impossible) out += filled("{}: {}\n", at.line, why);
  return out;
}

// At 12 ms, B and C each get A's RequestVote. A paused server leaves it waiting.
TEST(AfterEvents, AStepActsBetweenTheEventsOfAnInstant) {
  const std::string pause = steps + "- {at: 12 ms, pause: [B, C], after events: ";
  expectHolds(pause + "0, expect: [B is in term 0, C is in term 0]}");
  expectHolds(pause + "1, expect: [B is in term 1, C is in term 0]}");
  expectHolds(pause + "99, expect: [B is in term 1, C is in term 1]}");
}

TEST(AfterEvents, TheCountBeginsAtThePreviousStep) {
  const std::string pause = steps + "- {at: 12 ms, after events: 1, note: Now.}\n" +
                            "- {at: 12 ms, pause: C, after events: ";
  expectHolds(pause + "0, expect: C is in term 0}");
  expectHolds(pause + "1, expect: C is in term 1}");
}

// A stand-in for the lab: after each event, a step at the run's spot must meet the same world.
TEST(AfterEvents, AStepAtTheSpotOfAnyMomentMeetsThatMoment) {
  const Scenario scenario = read(
      three +
      "until: 200 ms\nsteps:\n- {at: 14 ms, propose: SetX=1}\n- {every: 50 ms, propose: SetX=2}");
  scenario::Run run(scenario);
  for (run.advance(); !run.done(); run.advance()) {
    const auto [index, afterEvents] = run.spot();
    Scenario clicked = scenario;
    clicked.steps.insert(clicked.steps.begin() + static_cast<std::ptrdiff_t>(index),
                         {.time = run.world().now(), .afterEvents = afterEvents});
    scenario::Run again(clicked);
    while (!again.done() && again.stepsDone() <= index) again.advance();
    ASSERT_EQ(again.world().now(), run.world().now());
    ASSERT_EQ(again.world().events(), run.world().events());
  }
}

const std::string holding =
    "- {at: 11 ms, crash: C, in flight: {A -> B: message 1 arrives in 9 ms}}\n";

TEST(InFlight, AMessageArrivesWhenTheStepSays) {
  expectHolds(steps + holding + "- {at: 19 ms, expect: B is in term 0}\n" +
              "- {at: 20 ms, expect: B is in term 1}");
  expectHolds(steps + "- {at: 11 ms, in flight: {A -> B: message 1 arrives now}, " +
              "expect: [B is in term 1, C is in term 0]}");
}

TEST(InFlight, ACopyHasTheNextNumberAndItsOwnFate) {
  const std::string copied =
      steps + holding + "- in flight: {A -> B: message 1 gets a copy that arrives in 4 ms}\n";
  expectHolds(copied + "- in flight: {A -> B: message 1 is lost}\n" +
              "- {at: 15 ms, expect: B is in term 1}");
  expectHolds(copied + "- in flight: {A -> B: message 2 is lost}\n" +
              "- {at: 19 ms, expect: B is in term 0}\n- {at: 20 ms, expect: B is in term 1}");
}

TEST(InFlight, AMessageThatWaitsAtAPausedServerCanBeLost) {
  expectHolds(steps + "- pause: B\n- {at: 13 ms, in flight: {A -> B: message 1 is lost}}\n" +
              "- resume: B\n- {at: 13.5 ms, expect: B is in term 0}");
}

TEST(InFlight, AMessageThatHasArrivedCannotBeChanged) {
  EXPECT_EQ(impossibleIn(steps + "- {at: 12 ms, in flight: {A -> B: message 1 is lost}}"),
            "6: message 1 from A to B is not in flight\n");
}

TEST(HealOfLinks, OneLinkPassesAPartitionAndTheOthersStayDown) {
  const Scenario scenario = read(steps + "- partition: [[A], [B, C]]\n- heal: A <-> C");
  scenario::Run run(scenario);
  run.finish();
  const sim::Network& network = run.world().network();
  const ServerId a{1}, b{2}, c{3};
  EXPECT_TRUE(network.isUp(a, c) && network.isUp(c, a));
  EXPECT_FALSE(network.isUp(a, b) || network.isUp(b, a));
  EXPECT_TRUE(run.result().passed());
}

TEST(Skipping, TheRunGoesOnAfterAnImpossibleAction) {
  const std::string text = skipping + "- crash: B\n- {crash: B, pause: C}\n- expect: C is paused";
  EXPECT_EQ(impossibleIn(text), "9: B is down already\n");
  expectHolds(text);
}

TEST(Skipping, TheRunGoesOnAfterAStepThatWaitsInVain) {
  const std::string text = skipping + "- {when: B is leader, within: 100 ms, crash: B}\n" +
                           "- {at: 50 ms, crash: A}\n- {at: 200 ms, crash: C}\n" +
                           "expect: [A is up, B is up, C is down]";
  EXPECT_EQ(impossibleIn(text),
            "8: it waited in vain for B is leader within 100 ms\n"
            "9: the previous step was done at 100 ms\n");
  expectHolds(text);
}

// A is leader from 14 ms on.
TEST(Meanwhile, TheNextStepGoesOnWaiting) {
  const std::string click = steps + "- {at: 100 ms, meanwhile: on, propose: SetX=1}\n";
  const std::string crashAt114 = "- {at: 114 ms, expect: C is down}\nuntil: 120 ms";
  expectHolds(click + "- {after: 114 ms, crash: C}\n" + crashAt114);
  expectHolds(click + "- {when: A is leader, for: 100 ms, crash: C}\n" + crashAt114);
  expectHolds(click + "- {when: there is a new leader, within: 101 ms, crash: C}\n" + crashAt114);
}

TEST(Meanwhile, TheRunEndsASecondAfterIt) {
  EXPECT_EQ(play(steps + "- {at: 3 s, meanwhile: on, crash: C}").end,
            Time(std::chrono::seconds(4)));
}

TEST(Clicks, ArePrintedAsTheyAreRead) {
  const Scenario scenario =
      read(skipping + holding +
           "- {at: 12 ms, after events: 0, meanwhile: on, heal: [A -> B, B <-> C]}");
  EXPECT_EQ(read(textOf(scenario)), scenario);
}

}  // namespace
}  // namespace raft::scenario::clicks_test
