// Known failures of replicated systems that concern members, reads, retries and upgrades.
#include <map>
#include <memory>

#include "node/simulator/known_failures.h"
#include "node/wire/frame.h"
#include "node/wire/protocol.h"
#include "raft/wire.h"

namespace raft::node::simulator::known_cluster_failures_test {
namespace {

using testing::HasSubstr;

std::int64_t votersAt(const SimulatedMember& member) {
  return std::ranges::count(member.status().members, true, &MemberStatus::isVoter);
}

template <class T>
void expectNotDoneWithoutALeader(const Result<T>& result) {
  ASSERT_FALSE(result);
  EXPECT_EQ(result.error().kind, Error::Kind::NotDone);
  EXPECT_THAT(result.error().message, HasSubstr("a majority is 2"));
}

// The leader and the new member believe in four voters, and the other two in three.
TEST_F(KnownFailure, AChangeOfMembersBesideAPartitionAndAKillLosesNothing) {
  SimulatedMember& old = leader();
  const std::array others{&follower(), &otherFollower()};
  SimulatedMember& added = cluster.newMember();
  ASSERT_TRUE(added.start());
  old.add(added.settings.address, 30s);
  ASSERT_TRUE(eventually([&] { return votersAt(old) == 4; }));
  for (const SimulatedMember* other : others) {
    for (const SimulatedMember* apart : {&old, &added}) {
      cluster.network.hold(apart->number(), other->number(), 10s);
      cluster.network.hold(other->number(), apart->number(), 10s);
    }
  }
  const FutureResult<std::string> ofMinority = old.call({.value = "minority"}, 2s);
  ASSERT_TRUE(write(*others[0], "majority"));
  ASSERT_EQ(votersAt(added), 4);
  ASSERT_EQ(votersAt(*others[0]), 3);
  EXPECT_FALSE(cluster.await(ofMinority));
  old.crash(Crash::Kill);
  ASSERT_TRUE(old.start());

  for (const SimulatedMember& member : cluster.members) {
    EXPECT_TRUE(eventually([&] { return votersAt(*others[0]) == 4 && votersAt(member) == 4; }));
  }
  expectEverywhere("majority");
}

TEST_F(KnownFailure, AMemberStartsFromASnapshotThatLacksIt) {
  SimulatedMember& old = leader();
  fillUntil([&] { return old.status().snapshotIndex != Index{0}; });
  const Index ofThree = old.status().snapshotIndex;
  SimulatedMember& added = cluster.newMember();
  ASSERT_TRUE(added.start());
  const FutureResult<ServerId> number = old.add(added.settings.address, 30s);
  ASSERT_TRUE(eventually([&] { return added.status().snapshotIndex == ofThree; }));
  cluster.isolate(added, 200ms);  // so that its log has no entry about itself
  timeline.run(100ms);
  added.crash(Crash::PowerCut);
  ASSERT_TRUE(added.start());
  ASSERT_EQ(added.status().snapshotIndex, ofThree);
  ASSERT_EQ(votersAt(added), 3);
  ASSERT_EQ(cluster.await(number).value_or(0), ServerId{4});

  // Three of four are a majority only with the new one.
  follower().crash(Crash::Kill);
  old.crash(Crash::PowerCut);
  ASSERT_TRUE(old.start());
  ASSERT_EQ(old.status().snapshotIndex, ofThree);
  EXPECT_EQ(votersAt(old), 4);
  ASSERT_TRUE(write(added, "four"));
  expectEverywhere("four");
}

// No member runs yet.
class KnownFailureAtFirst : public KnownFailure {
  void SetUp() override {}
};

TEST_F(KnownFailureAtFirst, AnAdminCommandWaitsForALeaderOrIsNotDone) {
  SimulatedMember& first = cluster.members[0];
  SimulatedMember& added = cluster.newMember();
  ASSERT_TRUE(first.start());
  expectNotDoneWithoutALeader(cluster.await(first.add(added.settings.address, 2s)));
  expectNotDoneWithoutALeader(cluster.await(first.remove(3, 2s)));
  expectNotDoneWithoutALeader(cluster.await(first.transfer(2, 2s)));

  ASSERT_TRUE(added.start());
  const FutureResult<ServerId> number = first.add(added.settings.address, 30s);
  timeline.run(2s);
  ASSERT_EQ(cluster.leader(), nullptr);
  ASSERT_TRUE(cluster.members[1].start());
  ASSERT_TRUE(cluster.members[2].start());
  EXPECT_EQ(cluster.await(number).value_or(0), ServerId{4});
  timeline.run(5s);
  EXPECT_EQ(votersAt(first), 4);
}

// The new leader has the acknowledged write, but does not know that it is committed (§8). Its
// follower confirms its leadership, while its own disk holds up the no-op.
TEST_F(KnownFailure, ANewLeaderAnswersNoReadBeforeItsNoOpIsCommitted) {
  SimulatedMember& old = leader();
  ASSERT_TRUE(write(old, "acknowledged"));
  cluster.isolate(old, 60s);
  old.crash(Crash::PowerCut);
  SimulatedMember& next = leader();
  next.stall(Worker::Log, 200ms);
  const FutureResult<std::string> answer = next.call({.kind = ClientRequest::Kind::Read}, 5s);
  timeline.run(150ms);
  ASSERT_EQ(valueAt(next), "v");
  EXPECT_FALSE(answer->has_value());
  EXPECT_EQ(cluster.await(answer).value_or(""), "acknowledged");
}

// With a longer election timeout, the leader does not step down as it wakes. So it is for a machine
// whose clock has paused, too.
TEST_F(KnownFailure, APausedLeaderAnswersNoStaleRead) {
  SimulatedMember& old = follower();
  old.crash(Crash::Kill);
  old.settings.electionTimeout = 1500ms;
  ASSERT_TRUE(old.start());
  ASSERT_TRUE(read(old));
  ASSERT_TRUE(cluster.await(old.transfer(old.status().id, 5s)));
  ASSERT_TRUE(write(old, "stale"));
  old.pause(1200ms);
  cluster.isolate(old, 2s);
  ASSERT_TRUE(hasLeaderBesides(old));
  ASSERT_TRUE(write(leader(), "fresh"));

  ASSERT_TRUE(eventually([&] { return old.isAwake(); }));
  const FutureResult<std::string> answer = old.call({.kind = ClientRequest::Kind::Read}, 5s);
  timeline.run(100ms);
  ASSERT_EQ(old.status().role, RoleName::Leader);
  ASSERT_EQ(valueAt(old), "stale");
  EXPECT_EQ(cluster.await(answer).value_or(""), "fresh");
}

TEST_F(KnownFailure, ACommandThatIsForwardedAgainIsAppliedOnce) {
  SimulatedMember& old = leader();
  SimulatedMember& member = follower();
  cluster.network.hold(old.number(), member.number(), 60s);
  const FutureResult<std::string> answer =
      member.call({.kind = ClientRequest::Kind::Append, .value = "+"}, 9s);
  ASSERT_TRUE(eventually([&] { return valueAt(old) == "v+"; }));
  old.crash(Crash::PowerCut);

  EXPECT_EQ(cluster.await(answer).value_or(""), "v+");
  timeline.run(10s);
  EXPECT_EQ(timeline.counters["commands repeated"], 1U);
  expectEverywhere("v+");
}

TEST_F(KnownFailure, ACommandIsNotSentAgainAfterItsDeadline) {
  SimulatedMember& member = follower();
  cluster.isolate(member, 5s);  // long enough for its connections to close
  const Result<std::string> reply = cluster.await(member.call({.value = "given-up"}, 1s));
  ASSERT_FALSE(reply);
  ASSERT_EQ(reply.error().kind, Error::Kind::Unknown);

  timeline.run(10s);
  ASSERT_TRUE(cluster.await(member.transfer(std::nullopt, 5s)));
  timeline.run(10s);
  expectEverywhere("v");
}

}  // namespace
}  // namespace raft::node::simulator::known_cluster_failures_test
