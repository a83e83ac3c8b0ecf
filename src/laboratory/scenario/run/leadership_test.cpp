// Pre-vote, stickiness, check quorum, transfers and priorities in the language of scenarios.
#include <gtest/gtest.h>

#include "scenario/run/run_test_support.h"
#include "scenario/yaml.h"

namespace raft::scenario::leadership_test {
namespace {

const std::string cluster =
    "servers: [A, B, C]\nno-op: off\nfirst election timeout: {A: 10 ms}\nnetwork: 2 ms\n";

Result play(const std::string& text) {
  const Read read = readYaml(text);
  for (const Mistake& mistake : read.mistakes) ADD_FAILURE() << mistake.message << "\n" << text;
  if (!read.scenario) return {};
  scenario::Run run(*read.scenario, {});
  run.finish();
  EXPECT_TRUE(run.result().violations.empty()) << text;
  return run.result();
}

std::string failuresOf(const std::string& text) {
  std::string out;
  for (const Failure& failure : play(text).failures) {
    out += failure.expected + " | " + failure.instead + "\n";
  }
  return out;
}

TEST(Leadership, SettingsAreForAllOrForEach) {
  const Read read = readYaml(cluster +
                             "pre-vote: on\ncheck quorum: {A: on, others: off}\n"
                             "leader stickiness: {B: yes}\npriority: {A: 2, C: 1}\n");
  ASSERT_TRUE(read.scenario);
  const auto raftOf = [&](std::size_t i) { return read.scenario->world.hosts[i].raft; };
  for (const std::size_t i : {0, 1, 2}) {
    EXPECT_TRUE(raftOf(i).beyond.preVote);
    EXPECT_EQ(raftOf(i).beyond.checkQuorum, i == 0);
    EXPECT_EQ(raftOf(i).beyond.leaderStickiness, i == 1);
  }
  EXPECT_EQ(raftOf(0).beyond.priority, 2u);
  EXPECT_EQ(raftOf(1).beyond.priority, 0u);
  EXPECT_EQ(raftOf(2).beyond.priority, 1u);
}

TEST(Leadership, AnElectionTimeoutMayBeCutShort) {
  EXPECT_EQ(failuresOf(cluster + R"(
steps:
  - at: 4 ms
    time out: B
    as: early
    expect: [B times out, B is candidate in term 1]
  - at: 5 ms
    time out: early
    expect: B is candidate in term 2
  - when: B is leader
    expect: {terms: 2}
    time out: followers
  - after: 10 ms
    time out: leader
)"),
            "this can be done: time out: leader | A leads and has no election timeout\n");
}

TEST(Leadership, WithPreVoteATimeoutAsksTheOthersFirst) {
  EXPECT_EQ(failuresOf(cluster + R"(
pre-vote: on
steps:
  - at: 4 ms
    time out: B
    expect: [B times out, B sends PreVote to A, B is follower in term 0]
)"),
            "");
}

TEST(Leadership, ATransferIsDoneAtOnceAndItsHeirCanBeNamed) {
  EXPECT_EQ(failuresOf(cluster + R"(
steps:
  - when: A is leader
  - at: 100 ms
    transfer: B
    as: heir
    expect: [A transfers leadership to B, A sends TimeoutNow to B]
  - at: 102 ms
    expect: [B receives TimeoutNow from A, B becomes candidate, heir is candidate in term 2]
  - at: 106 ms
    expect: {leader: B, terms: 2}
)"),
            "");
}

TEST(Leadership, ATransferThatCannotBeSaidToAnybodyEndsTheRun) {
  const std::string failures = failuresOf(cluster + R"(
steps:
  - when: A is leader
    pause: B
  - after: 10 ms
    transfer: {from: B, to: C}
)");
  EXPECT_EQ(failures,
            "this can be done: transfer: {from: B, to: C} | B is paused: it cannot transfer "
            "leadership\n");
}

TEST(Leadership, TimeoutsOfThoseWhoAskFirstAreTimeouts) {
  EXPECT_EQ(failuresOf(cluster + R"(
pre-vote: on
steps:
  - at: 10 ms
    expect: [A times out, A sends PreVote to B, A is follower in term 0]
  - at: 12 ms
    expect: [B receives PreVote from A, B sends pre-vote to A]
  - at: 14 ms
    expect: [A becomes candidate, A is in term 1]
never: A is candidate in term 2
)"),
            "");
}

TEST(Leadership, AStepDownIsAHappening) {
  EXPECT_EQ(failuresOf(cluster + R"(
check quorum: on
steps:
  - when: A is leader
    cut: B and C -> A
  - when: A steps down
    within: 300 ms
    expect: [A becomes follower, A is in term 1, A follows nobody]
)"),
            "");
}

// Only C may vote, and it stays down. A does not know that it was removed. B knows from its
// snapshot that it has no vote, and its log is newer than A's. The hunt found it, and took A and B
// for a majority.
TEST(Leadership, IsNotDueFromServersWithoutAVote) {
  const Result result = play(R"(
servers: [A, B, C]
first election timeout: {C: 10 ms}
network: 1 ms
steps:
  - at: 70 ms
    members: {remove: A}
  - at: 80 ms
    members: {learner: B}
  - at: 120 ms
    snapshot: B
  - at: 130 ms
    crash: all
  - at: 130 ms
    restart: [A, B]
until: 10 s
)");
  EXPECT_TRUE(result.passed());
}

// B learns only from snapshots that it is a voter, and never that it is removed. So it deposes each
// leader (thesis §4.2.3), and no progress is due. Shrunk from the hunt's seed 2382606.
TEST(Progress, IsNotDueWhileAVoterOfASnapshotDisturbsTheOthers) {
  expectHolds(R"(
servers: [A, B, C, D]
members: [A, C, D]
seed: 2382606
snapshot after: {A: 1}
snapshot chunk: {A: 56}
entries kept: {A: 0}
replication: {backlog bytes: 0}
network: 6 ms
clients: 1
steps:
  - {at: 300 ms, cut: leader -> a follower}
  - {at: 800 ms, members: {add: B}}
  - {at: 1.3 s, members: {remove: B}}
  - {at: 2.8 s, heal: all}
  - {at: 2.8 s, network: 1 ms}
until: 6723 ms
expect: [B is a candidate, there is no leader]
)");
}

}  // namespace
}  // namespace raft::scenario::leadership_test
