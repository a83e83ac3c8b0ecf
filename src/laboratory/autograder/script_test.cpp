#include "autograder/script.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace raft::autograder::script_test {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;

// As release 0.5.0 writes it. Each later release must read it.
const std::string released = R"(# Written by raftlab grade.
about: A failure.
servers: [n1, n2, n3]
seed: 4
network: 2 ms
steps:
  - at: 400 ms
    propose: {command: x=1, to: n2}
  - at: 402 ms
    crash: {servers: n3, torn after: 2 lines}
  - at: 500 ms
    restart: n3
  - at: 600 ms
    copies: n2 -> n3
  - at: 700 ms
    copies: all -> n1
until: 1 s
grader: {test: restart, rules: challenge, demands: a stable leader}
)";

std::string firstMistakeIn(const std::string& text) {
  const ReadScript read = readScript(text);
  if (read.mistakes.empty()) return "";
  return std::to_string(read.mistakes[0].at.line) + ": " + read.mistakes[0].message;
}

TEST(Script, AReleasedFileIsReadWhole) {
  ASSERT_EQ(firstMistakeIn(released), "");
  const Script script = readScript(released).script.value_or(Script{});
  EXPECT_EQ(script.test, "restart");
  EXPECT_TRUE(script.challenge);
  EXPECT_EQ(script.demand, Demand::StableLeader);
  EXPECT_EQ(script.scenario.world.seed, 4U);
  EXPECT_EQ(script.scenario.until, Time(1s));
  const std::vector<scenario::Step>& steps = script.scenario.steps;
  ASSERT_EQ(steps.size(), 5U);
  EXPECT_EQ(steps[1].actions[0].what.as<scenario::ServerAction>()->whole, 2U);
  const Copies copies = copiesIn(steps[3].actions[0]).value_or(Copies{});
  EXPECT_EQ(copies.from, ServerId(2));
  EXPECT_EQ(copies.to, ServerId(3));
  EXPECT_EQ("# Written by raftlab grade.\n" + textOf(script, "A failure."), released);
}

TEST(Script, ADemandMayBeginWithTheRun) {
  Script script = emptyScript("election", true, 3, 1, 5ms);
  script.demand = Demand::Leader;
  script.scenario.until = Time();
  const Script read = readScript(textOf(script, "")).script.value_or(Script{});
  EXPECT_EQ(read.demand, Demand::Leader);
  EXPECT_EQ(read.scenario, script.scenario);
}

TEST(Script, WhatTheGraderCannotPlayIsAMistakeWithItsLine) {
  const std::string begin = "servers: [n1, n2, n3]\nsteps:\n";
  const std::vector<std::pair<std::string, std::string>> cases = {
      {"servers: 3\n", "1: expected `servers: [n1, n2, n3]`"},
      {"servers: [n1]\nclients: 1\n", "2: the grader cannot play 'clients'"},
      {"servers: [n1]\ngrader: {demands: luck}\n", "2: expected a leader, a stable leader"},
      {"servers: [n1]\nuntil: 100000 min\n", "the run is too long"},
      {begin + "  - when: there is a leader\n    crash: n1\n", "3: the grader cannot play 'when'"},
      {begin + "  - {at: 1 s, crash: n1, pause: n2}\n", "3: expected one time and one action"},
      {begin + "  - {at: 1 s, copies: n1}\n", "3: expected who gets copies"},
      {begin + "  - {at: 1 s, read: x}\n", "3: expected a key or a command and a server"}};
  for (const auto& [text, mistake] : cases) EXPECT_THAT(firstMistakeIn(text), HasSubstr(mistake));
}

}  // namespace
}  // namespace raft::autograder::script_test
