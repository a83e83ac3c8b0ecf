// The grader's tests, and the moves that they share.
#pragma once
#include <cstdint>
#include <string_view>
#include <vector>

#include "grade/judge/rules.h"
#include "grade/trial.h"

namespace raft::grade {

struct Test {
  std::string_view name;
  std::string_view title;
  Stage stage = Stage::Challenge;  // what it aims at
  // Returns whether its fault took effect.
  bool (*run)(Trial& trial) = nullptr;
  std::string_view cause = {};  // the usual one, for a finding that shows only a symptom
  std::uint32_t servers = 0;    // 0: 3, 4 or 5, by the seed
  enum class Needs : std::uint8_t { Nothing, Roles, Disorder } needs = Needs::Nothing;
};

// In the order in which they run.
const std::vector<Test>& allTests();

// So many of these servers, by chance.
ServerSet someOf(Trial& trial, const ServerSet& servers, std::uint32_t count);
inline ServerId oneOf(Trial& trial, const ServerSet& servers) {
  return someOf(trial, servers, 1).last();
}
// Has a command applied, and gives the followers time to get it. Returns the leader.
ServerId replicate(Trial& trial);
// Connects only `group`, and lets `candidate` ask first. Returns at the instant at which it seems
// to have won, or else false. Nothing can force a foreign program to elect it.
bool elect(Trial& trial, ServerId candidate, const ServerSet& group, int attempts);
// Connects only `group`, which has no leader. Returns at the instant at which it seems to have one.
std::optional<ServerId> electAny(Trial& trial, const ServerSet& group);
// Ends all faults, and demands progress.
void recover(Trial& trial);

// tests_challenge.cpp
bool testElection(Trial& trial);
bool testStableLeader(Trial& trial);
bool testCommand(Trial& trial);
bool testStoppedLeader(Trial& trial);
bool testSplitVote(Trial& trial);
bool testMinority(Trial& trial);

// tests_logs.cpp
bool testLogCheck(Trial& trial);
bool testLastTerm(Trial& trial);
bool testConflict(Trial& trial);
bool testCatchUp(Trial& trial);
bool testStaleTail(Trial& trial);
bool testFigure8(Trial& trial);

// tests_network.cpp
bool testPartitions(Trial& trial);
bool testLoss(Trial& trial);
bool testDisorder(Trial& trial);
bool testOldMessages(Trial& trial);
bool testLateRequest(Trial& trial);
bool testLateSuccess(Trial& trial);

// tests_crashes.cpp
bool testRestart(Trial& trial);
bool testCrashInStep(Trial& trial);

}  // namespace raft::grade
