// The grader's test cases, and the helpers that they share.
#pragma once
#include <cstdint>
#include <string_view>
#include <vector>

#include "autograder/judge/rules.h"
#include "autograder/trial.h"

namespace raft::autograder {

struct TestCase {
  std::string_view name;
  std::string_view title;
  Stage stage = Stage::Challenge;  // the part of Raft that it tests
  // Returns whether it produced the situation that it aims at.
  bool (*run)(Trial& trial) = nullptr;
  std::uint32_t servers = 0;  // 0: by the seed
  enum class Needs : std::uint8_t { Nothing, Roles, Disorder } needs = Needs::Nothing;
  // Few tests have four servers, so a mistake that shows only with an even number costs few points.
  bool hasEvenSize = false;

  bool isOfService() const { return stage == Stage::Service || stage == Stage::ServiceSnapshots; }
};

// In the order in which they run.
const std::vector<TestCase>& allTests();
const TestCase* testNamed(std::string_view name);  // null: there is none

// `count` of these servers, chosen at random.
ServerSet randomSubset(Trial& trial, const ServerSet& servers, std::uint32_t count);
inline ServerId randomServer(Trial& trial, const ServerSet& servers) {
  return randomSubset(trial, servers, 1).last();
}
std::uint32_t randomBetween(Trial& trial, std::uint32_t min, std::uint32_t max);
// Cuts the leader off with the largest minority, and gives it commands that cannot commit. Returns
// the other servers.
ServerSet isolateLeader(Trial& trial, ServerId leader, std::uint32_t commands);
// The smallest majority that has all of `members`. The rest comes from `others`.
ServerSet majorityWith(Trial& trial, const ServerSet& members, const ServerSet& others);
// Runs until a new command is applied, and gives the followers time to get it. Returns the leader.
ServerId replicate(Trial& trial);
// Connects only `group`, and lets `candidate` start its election first. Returns true at the instant
// at which it seems to have won. It may lose: nothing can force a foreign program to elect it.
bool elect(Trial& trial, ServerId candidate, const ServerSet& group, int attempts);
// Connects only `group`, which has no leader. Returns at the instant at which it seems to have one.
std::optional<ServerId> electAny(Trial& trial, const ServerSet& group);
// Ends all faults, and checks that the cluster makes progress.
void recover(Trial& trial);

// challenge.cpp
bool testElection(Trial& trial);
bool testStableLeader(Trial& trial);
bool testCommand(Trial& trial);
bool testStoppedLeader(Trial& trial);
bool testSplitVote(Trial& trial);
bool testMinority(Trial& trial);

// logs.cpp
bool testLogCheck(Trial& trial);
bool testLastTerm(Trial& trial);
bool testConflict(Trial& trial);
bool testCatchUp(Trial& trial);
bool testStaleTail(Trial& trial);
bool testFigure8(Trial& trial);

// network.cpp
void changePartition(Trial& trial);  // at random
bool testPartitions(Trial& trial);
bool testLoss(Trial& trial);
bool testDisorder(Trial& trial);
bool testOldMessages(Trial& trial);
bool testLateRequest(Trial& trial);
bool testLateSuccess(Trial& trial);

// calm.cpp
// Cuts a server off, and gives it copies of another's old messages for five timeouts.
void pester(Trial& trial, ServerId server, ServerId sender);
bool testLastCommand(Trial& trial);
bool testEqualCommands(Trial& trial);
bool testTimers(Trial& trial);
bool testTraffic(Trial& trial);

// snapshots.cpp
// Lets the others go on without `laggard` until it needs a snapshot. Returns their leader.
ServerId leaveBehindSnapshot(Trial& trial, ServerId laggard);
bool testSnapshot(Trial& trial);
bool testSnapshotRestart(Trial& trial);
bool testLateSnapshot(Trial& trial);
bool testLongConflict(Trial& trial);
bool testLongLog(Trial& trial);

// clients.cpp
bool testRead(Trial& trial);
bool testDeposedRead(Trial& trial);
bool testRetry(Trial& trial);
bool testManyClients(Trial& trial);

// service.cpp
std::vector<TestCase> serviceTests();

// copies.cpp
bool testCountedCopy(Trial& trial);

// crashes.cpp
// Crashes and restarts those of `servers` that next take such a step, inside that step. Waits one
// timeout for it, and returns whether it came.
bool crashInNextStep(Trial& trial, const ServerSet& servers,
                     const std::function<bool(const Step&)>& isWanted);
void reboot(Trial& trial, const ServerSet& servers, Duration down);
bool testRestart(Trial& trial);
bool testCrashInStep(Trial& trial);

}  // namespace raft::autograder
