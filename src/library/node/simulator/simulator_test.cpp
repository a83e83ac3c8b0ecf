// Nodes on the simulator: directed tests.
#include <algorithm>

#include <gmock/gmock.h>

#include "node/simulator/fixture.h"

namespace raft::node::simulator::simulator_test {
namespace {

using testing::HasSubstr;

TEST_F(Simulated, ALookAtAMemberDoesNotChangeTheRun) {
  SimulatedMember& member = leader();
  member.hasLongTurns = true;
  const std::uint64_t draws = timeline.random.counter;
  EXPECT_EQ(member.status().problem, "");  // status() reads the clock
  EXPECT_EQ(timeline.random.counter, draws);
  ASSERT_TRUE(eventually([&] { return timeline.skipped() > 0s; }));
}

TEST_F(Simulated, AMemberWithAWipedFolderIsRefusedAndSaysSo) {
  SimulatedMember& member = follower();
  member.crash(Crash::Kill);
  for (const auto& [name, bytes] : member.folder.files()) member.folder.erase(name);
  member.isChecked = false;
  member.mayStop = true;
  ASSERT_TRUE(member.start());
  EXPECT_TRUE(write(leader()));
  timeline.run(5s);
  EXPECT_THAT(member.status().problem, HasSubstr("empty data directory"));
  EXPECT_EQ(member.contents.commands, 0U);
}

TEST_F(Simulated, AMemberOfAnotherClusterIsRefused) {
  SimulatedMember& away = follower();
  away.crash(Crash::Kill);
  SimulatedMember& stranger = cluster.newMember();
  stranger.settings.address = away.settings.address;
  stranger.settings.cluster = {away.settings.address, leader().settings.address};
  stranger.isChecked = false;
  stranger.mayStop = true;
  ASSERT_TRUE(stranger.start());
  timeline.run(5s);
  EXPECT_TRUE(write(leader()));
  EXPECT_TRUE(stranger.hasReported("another cluster"));
  EXPECT_EQ(stranger.contents.commands, 0U);
}

TEST_F(Simulated, AnErrorNamesTheOptionsAsTheProgramDoes) {
  SimulatedMember& member = cluster.newMember();
  member.settings.cluster = member.settings.join = {"a:1"};
  member.settings.names = {.cluster = "--founders", .join = "--seed"};
  const Result<> started = member.start();
  ASSERT_FALSE(started);
  EXPECT_EQ(started.error().code, Error::Code::BadOption);
  EXPECT_THAT(started.error().message, HasSubstr("--founders or --seed"));
}

TEST_F(Simulated, ADamagedLogRefusesToStartAndChangesNoByte) { expectRefusalOfDamage("log"); }

TEST_F(Simulated, ADamagedSnapshotRefusesToStartAndChangesNoByte) {
  expectRefusalOfDamage("snapshot");
}

TEST_F(Simulated, AFullDiskRefusesWritesWithASentenceAndRecovers) {
  for (SimulatedMember& member : cluster.members) member.folder.setCapacity(0);
  SimulatedMember& member = leader();
  EXPECT_FALSE(write(member, std::string(5000, 'x')));
  const Result<std::string> refused = write(member);
  ASSERT_FALSE(refused);
  EXPECT_THAT(refused.error().message, HasSubstr("the disk is full"));
  EXPECT_EQ(refused.error().code, Error::Code::CannotWrite);
  EXPECT_THAT(member.status().problem, HasSubstr("the disk is full"));

  for (SimulatedMember& each : cluster.members) each.folder.setCapacity(UINT64_MAX);
  timeline.run(5s);
  EXPECT_TRUE(write(member));
  EXPECT_EQ(member.status().problem, "");
}

TEST_F(Simulated, WithoutALeaderACommandIsNotDone) {
  SimulatedMember& member = follower();
  cluster.isolate(member, 60s);
  ASSERT_TRUE(eventually([&] { return !member.status().leader; }));
  const Result<std::string> reply = write(member);
  ASSERT_FALSE(reply);
  EXPECT_EQ(reply.error().kind, Error::Kind::NotDone);
  EXPECT_THAT(reply.error().message, HasSubstr("leader"));
  EXPECT_EQ(reply.error().code, Error::Code::NoLeader);
  const NoQuorum count = member.status().noQuorum.value_or(NoQuorum());
  EXPECT_EQ(count.answering, 1U);
  EXPECT_EQ(count.voters, 3U);
}

TEST_F(Simulated, AForwardedCommandWithoutAReplyIsUnknown) {
  SimulatedMember& member = follower();
  for (const SimulatedMember& other : cluster.members) {
    cluster.network.hold(other.number(), member.number(), 60s);
  }
  const Result<std::string> reply = write(member, "forwarded");
  ASSERT_FALSE(reply);
  EXPECT_EQ(reply.error().kind, Error::Kind::Unknown);
  EXPECT_EQ(read(leader()).value_or(""), "forwarded");
}

TEST_F(Simulated, ARemovedFollowerAndARemovedLeaderStop) {
  for (SimulatedMember* member : {&follower(), &leader()}) {
    member->mayStop = true;
    EXPECT_TRUE(cluster.await(leader().remove(member->status().id, 5s)));
    EXPECT_TRUE(stops(*member));
    EXPECT_THAT(member->status().problem, HasSubstr("removed"));
    EXPECT_EQ(member->status().problemCode, Error::Code::Removed);
  }
  EXPECT_TRUE(write(leader()));
  EXPECT_EQ(leader().status().members.size(), 1U);
}

TEST_F(Simulated, AnAddedMemberFetchesASnapshotAndVotes) {
  writeUntilSnapshotAt(leader());
  SimulatedMember& member = cluster.newMember();
  ASSERT_TRUE(member.start());
  EXPECT_EQ(cluster.await(follower().add(member.settings.address, 10s)).value_or(0), ServerId{4});
  EXPECT_EQ(timeline.counters["snapshots fetched"], 1U);
  EXPECT_EQ(cluster.await(member.transfer(4, 5s)).value_or(0), ServerId{4});
  EXPECT_EQ(read(member).value_or(""), std::string(100, 'x'));
}

TEST_F(Simulated, TwoMembersThatHaveMovedFindEachOtherThroughAThird) {
  SimulatedMember& first = cluster.members[0];
  SimulatedMember& second = cluster.members[1];
  SimulatedMember& third = cluster.members[2];
  third.folder.setCapacity(0);  // so no leader can commit the new addresses
  third.call({.value = std::string(5000, 'x')}, 1s);
  ASSERT_TRUE(eventually([&] { return third.hasReported("the disk is full"); }));
  for (SimulatedMember* member : {&first, &second}) {
    member->crash(Crash::Kill);
    member->settings.address = cluster.newAddress();
  }
  ASSERT_TRUE(first.start());
  ASSERT_TRUE(second.start());
  EXPECT_TRUE(eventually([&] { return first.status().members[1].isConnected; }));
}

TEST_F(Simulated, ACommandBeyondTheLimitIsRefusedAtOnce) {
  const Time before = timeline.now();
  const Result<std::string> reply = write(follower(), std::string(maxCommandBytes, 'x'));
  ASSERT_FALSE(reply);
  EXPECT_EQ(reply.error().kind, Error::Kind::NotDone);
  EXPECT_LT(timeline.now() - before, 1ms);
}

TEST_F(Simulated, OneSlowMemberSlowsNobody) {
  SimulatedMember& slow = follower();
  slow.jobTime = 2s;
  cluster.network.extraLatency[slow.number()] = 200ms;
  const Term term = leader().status().term;
  for (int i = 0; i < 200; ++i) {
    SimulatedMember& member = cluster.members[(slow.number() + i % 2) % 3];
    const Time before = timeline.now();
    ASSERT_TRUE(write(member, std::string(100, 'x')));
    ASSERT_LT(timeline.now() - before, 100ms);
  }
  EXPECT_LT(slow.contents.commands, leader().contents.commands);
  EXPECT_EQ(leader().status().term, term);
}

}  // namespace
}  // namespace raft::node::simulator::simulator_test
