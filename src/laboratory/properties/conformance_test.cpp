// Each generalisation of raft.tla still refuses what it must: a wrong step of a healthy cluster.
#include "properties/conformance.h"

#include <gtest/gtest.h>

#include "properties/check_test_support.h"

namespace raft::properties::conformance_test {
namespace {

// Three servers of which one leads and has committed its no-op, 1^1.
class ConformanceOf : public ::testing::Test {
 protected:
  ConformanceOf() {
    cluster.runUntil(ms(1000));
    leader = cluster.servers[cluster.leader().value - 1];
    follower = cluster.servers[leader.id.value % 3];
    other = cluster.servers[follower.id.value % 3];
    EXPECT_EQ(leader.commitIndex, Index{1});
    EXPECT_EQ(found(), "nothing");
  }
  std::string found() const {
    return conformance.violation() ? tell(*conformance.violation(), names) : "nothing";
  }
  void step(const Server& after, const Effects& effects, const Input& input = Timeout{}) {
    tellStep(conformance, cluster.now, after, effects, input);
  }
  // The message from `from` to `to`, as an effect and as an input.
  static Send sends(const Server& from, const Server& to, Message message, WriteId after = 0) {
    return {.envelope = {from.id, to.id, std::move(message)}, .after = after};
  }
  static Envelope arrives(const Server& from, const Server& to, Message message) {
    return {from.id, to.id, std::move(message)};
  }
  static Write writes(const Server& server, Index from = 0) {
    return {.id = server.lastWrite + 1,
            .currentTerm = server.currentTerm,
            .votedFor = server.votedFor,
            .from = from,
            .entries = from == Index{0} ? Entries{} : server.log.from(from)};
  }

  Conformance conformance{3};
  MiniCluster cluster{3, conformance};
  Server leader, follower, other;
  trace::Names names;
};

TEST_F(ConformanceOf, ACrashAndAnotherLeaderIsGiven) {
  for (std::uint32_t round = 0; round < 5; ++round) {
    cluster.propose(cluster.leader(), "a");
    cluster.runUntil(cluster.now + ms(1));
    const ServerId down = cluster.leader();
    cluster.crash(down);
    cluster.runUntil(cluster.now + ms(5'000));
    cluster.restart(down);
    cluster.runUntil(cluster.now + ms(5'000));
  }
  EXPECT_EQ(found(), "nothing");
  const Conformance copy = conformance;
  EXPECT_EQ(copy, conformance);
}

TEST_F(ConformanceOf, AnyEntriesRefusesThoseThatTheLeaderDoesNotHave) {
  const AppendEntries::Request request{
      .term = leader.currentTerm, .leaderId = leader.id, .prevLogIndex = 1, .prevLogTerm = 7};
  step(leader, {.send = {sends(leader, follower, request)}});
  EXPECT_EQ(found(),
            "s3 sends entries to s1, which raft.tla does not allow (AppendEntries): the request "
            "does not name the entry before them");
}

TEST_F(ConformanceOf, RisingIndexesRefusesACommitIndexThatWasNotChecked) {
  cluster.delivers = [&](const Envelope& e) { return e.from != other.id; };
  cluster.propose(leader.id, "a");
  cluster.runUntil(cluster.now + ms(1));  // the follower has 2^1, and does not know it committed
  follower = cluster.servers[follower.id.value - 1];
  const AppendEntries::Request request{.term = leader.currentTerm,
                                       .leaderId = leader.id,
                                       .prevLogIndex = 1,
                                       .prevLogTerm = 1,
                                       .leaderCommit = 2};
  follower.commitIndex = 2;
  const AppendEntries::Response response{
      .term = leader.currentTerm, .success = true, .prevLogIndex = 1, .matchIndex = 1};
  step(follower, {.send = {sends(follower, leader, response)}}, arrives(leader, follower, request));
  EXPECT_EQ(found(),
            "s1 treats 2^1 as committed, which raft.tla does not allow "
            "(HandleAppendEntriesRequest): no leader has reported that for an entry that matches");
}

TEST_F(ConformanceOf, LateCommitsRefusesWhatNoMajorityHas) {
  cluster.delivers = [](const Envelope&) { return false; };
  cluster.propose(leader.id, "a");
  leader = cluster.servers[leader.id.value - 1];
  leader.commitIndex = 2;
  step(leader, {});
  EXPECT_EQ(found(),
            "s3 commits 2^1, which raft.tla does not allow (AdvanceCommitIndex): no majority has "
            "the entry");
}

TEST_F(ConformanceOf, LateWritesRefusesAnAcknowledgementBeforeTheWrite) {
  const AppendEntries::Request request{.term = leader.currentTerm,
                                       .leaderId = leader.id,
                                       .prevLogIndex = 1,
                                       .prevLogTerm = 1,
                                       .entries = {entryAt(2, 1)}};
  const AppendEntries::Response response{
      .term = leader.currentTerm, .success = true, .prevLogIndex = 1, .matchIndex = 2};
  follower.log.append(entryAt(2, 1));
  step(follower, {.write = writes(follower, 2), .send = {sends(follower, leader, response)}},
       arrives(leader, follower, request));
  EXPECT_EQ(found(),
            "s1 tells s3 something that is not on its disk yet, which raft.tla does not allow "
            "(Restart): s1 may lose it in a crash");
}

TEST_F(ConformanceOf, LateWritesRefusesToCountALeaderWhoseDiskIsSlower) {
  leader.log.append(entryAt(2, 1));
  leader.as<Leader>()->of(leader.id).matchIndex = 2;  // so it says
  step(leader, {.write = writes(leader, 2)});
  EXPECT_EQ(found(), "nothing");
  const AppendEntries::Response response{
      .term = leader.currentTerm, .success = true, .prevLogIndex = 1, .matchIndex = 2};
  leader.as<Leader>()->of(follower.id).matchIndex = 2;
  leader.commitIndex = 2;
  step(leader, {}, arrives(follower, leader, response));
  EXPECT_EQ(found(),
            "s3 commits 2^1, which raft.tla does not allow (AdvanceCommitIndex): no majority has "
            "the entry");
}

TEST_F(ConformanceOf, LateWritesRefusesARestartWithoutAVote) {
  follower.votedFor.reset();
  follower.commitIndex = 0;
  conformance.started(cluster.now, follower, true);
  EXPECT_EQ(found(),
            "s1 restarts with less than it had, which raft.tla does not allow (Restart): it had "
            "written its vote");
}

TEST_F(ConformanceOf, SnapshotsRefusesOneOfWhatIsNotCommitted) {
  cluster.delivers = [](const Envelope&) { return false; };
  cluster.propose(leader.id, "a");
  leader = cluster.servers[leader.id.value - 1];
  leader.log.compactTo(2);
  conformance.started(cluster.now, leader, true);
  EXPECT_EQ(found(),
            "s3 restarts with a snapshot, which raft.tla does not allow (Restart): s3 had not "
            "committed so much");
}

TEST_F(ConformanceOf, RefusedVotesRefusesASecondVoteInATerm) {
  const RequestVote::Request request{
      .term = leader.currentTerm, .candidateId = other.id, .lastLogIndex = 1, .lastLogTerm = 1};
  const RequestVote::Response response{.term = leader.currentTerm, .voteGranted = true};
  follower.votedFor = other.id;
  step(follower, {.write = writes(follower), .send = {sends(follower, other, response)}},
       arrives(other, follower, request));
  EXPECT_EQ(found(),
            "s1 votes for s2 in term 1, which raft.tla does not allow (HandleRequestVoteRequest): "
            "s1 has voted for another server");
}

TEST_F(ConformanceOf, StepDownRefusesToStandAgainInTheSameTerm) {
  leader.role = Follower{};
  step(leader, {});
  EXPECT_EQ(found(), "nothing");
  leader.role = Candidate{};
  step(leader, {});
  EXPECT_EQ(found(),
            "s3 is a candidate in term 1, which raft.tla does not allow (Timeout): it has started "
            "no election in this term, or has heard from its leader");
}

TEST_F(ConformanceOf, NewVotersRefusesTwoAtOnce) {
  const Configuration one{.voters = {leader.id}};
  leader.log.append(
      {.term = leader.currentTerm, .command = encode(one), .type = EntryType::Configuration});
  leader.configurationIndex = 2;
  step(leader, {.write = writes(leader, 2)});
  EXPECT_EQ(found(),
            "s3 changes the voters, which raft.tla does not allow (ClientRequest): a majority "
            "before it and one after it may share no server");
}

}  // namespace
}  // namespace raft::properties::conformance_test
