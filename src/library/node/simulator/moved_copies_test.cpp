// A member runs twice, at addresses that no cluster has recorded.
#include "node/simulator/fixture.h"

namespace raft::node::simulator::moved_copies_test {
namespace {

class MovedCopies : public Simulated {
 protected:
  void SetUp() override {
    Simulated::SetUp();
    timeline.run(1s);
    for (SimulatedMember& member : cluster.members) member.crash(Crash::Kill);
    first = &moved(0);
    second = &moved(1);
    third = &moved(2);
    clone = &moved(0);
  }
  SimulatedMember& moved(std::size_t member) {
    SimulatedMember& copy = cluster.copyOf(cluster.members[member]);
    copy.settings.address = cluster.newAddress();
    copy.settings.cluster = {};
    return copy;
  }
  static void start(SimulatedMember* member, const std::vector<SimulatedMember*>& listed) {
    for (const SimulatedMember* it : listed) member->settings.join.push_back(it->settings.address);
    ASSERT_TRUE(member->start());
  }

  SimulatedMember* first = nullptr;
  SimulatedMember* second = nullptr;
  SimulatedMember* third = nullptr;
  SimulatedMember* clone = nullptr;  // of the first
};

TEST_F(MovedCopies, ElectNoLeaderEachWithAPeerOfItsOwn) {
  start(first, {clone, second});
  start(clone, {first, third});
  start(second, {first});
  start(third, {clone});
  EXPECT_FALSE(eventually([&] { return second->status().leader && third->status().leader; }));
  EXPECT_TRUE(first->hasReported(clone->settings.address + ": it is a second process"));
  clone->crash(Crash::Kill);
  EXPECT_TRUE(eventually([&] { return first->status().leader.has_value(); }));
}

TEST_F(MovedCopies, OneThatComesAfterTheMoveStops) {
  start(first, {second, third});
  start(second, {first, third});
  start(third, {first, second});
  timeline.run(5s);
  start(clone, {first, second, third});
  EXPECT_TRUE(stops(*clone));
  EXPECT_TRUE(first->hasReported(clone->settings.address + ": it is a second process"));
  EXPECT_TRUE(first->isUp() && first->status().leader);
}

// Two members lead at new addresses. Then their earlier directories start at the old ones.
class SecondMajority : public MovedCopies, public testing::WithParamInterface<const char*> {
 protected:
  void startEarlierOnesWith(const std::string& password) {
    for (SimulatedMember* it : {first, second}) it->password = GetParam();
    start(first, {second});
    start(second, {first});
    ASSERT_TRUE(eventually([&] { return first->status().leader.has_value(); }));
    for (SimulatedMember* it : {&cluster.members[0], &cluster.members[1]}) {
      it->isChecked = false;
      it->password = password;
      it->settings.cluster = {};
      start(it, {first, second});
    }
  }
  bool electsWithin(Duration limit) {
    return timeline.runUntil([&] { return cluster.members[0].status().leader.has_value(); }, limit);
  }
};

TEST_P(SecondMajority, ElectsNoLeaderUntilTheFirstHasStopped) {
  startEarlierOnesWith(GetParam());
  EXPECT_FALSE(electsWithin(30s));
  const auto tellsWhy = testing::Field(&Alarm::message, testing::HasSubstr("starts no election"));
  EXPECT_THAT(cluster.members[0].status().alarms, testing::Contains(tellsWhy));
  EXPECT_TRUE(first->status().leader && second->status().leader);
  for (SimulatedMember* it : {first, second}) it->crash(Crash::Kill);
  EXPECT_TRUE(electsWithin(5s));
}

TEST_P(SecondMajority, DoesNotWaitForOneThatLacksItsPassword) {
  startEarlierOnesWith("other");
  EXPECT_TRUE(electsWithin(2s));
}

INSTANTIATE_TEST_SUITE_P(Password, SecondMajority, testing::Values("", "one"));

using EarlyCopies = Simulated;

// The copy reaches the peers while they wait for the known address. By its clock, it starts later.
TEST_F(EarlyCopies, StopAsSoonAsTheOriginalIsBack) {
  cluster.network.mayDropDials = false;
  SimulatedMember& original = follower();
  SimulatedMember& copy = cluster.copyOf(original);
  copy.settings.address = cluster.newAddress();
  copy.wallOffset = 1s;
  original.crash(Crash::Kill);
  ASSERT_TRUE(copy.start());
  timeline.run(100ms);
  ASSERT_TRUE(original.start());
  timeline.run(1s);
  EXPECT_FALSE(copy.isUp());
  EXPECT_TRUE(write(original));
}

// A lagging member and an earlier copy start. The one that knows better has moved meanwhile.
class MovedWitness : public Simulated {
 protected:
  void SetUp() override {
    Simulated::SetUp();
    cluster.network.mayDropDials = false;
    timeline.run(1s);
    for (SimulatedMember& member : cluster.members) member.crash(Crash::Kill);
    copy = &cluster.copyOf(original);
    witness.settings.address = cluster.newAddress();
    witness.settings.cluster = {};
    ASSERT_TRUE(witness.start() && original.start());
    ASSERT_TRUE(write(original, "latest"));
    timeline.run(1s);
    original.crash(Crash::Kill);
  }

  SimulatedMember& lagging = cluster.members[0];
  SimulatedMember& original = cluster.members[1];
  SimulatedMember& witness = cluster.members[2];
  SimulatedMember* copy = nullptr;
};

TEST_F(MovedWitness, StopsTheCopyBeforeTheFirstElection) {
  ASSERT_TRUE(lagging.start() && copy->start());
  EXPECT_EQ(read(lagging), "latest");
  EXPECT_FALSE(copy->isUp());
  EXPECT_TRUE(witness.isUp());
}

// After a while, the witness dials only member 1 at short intervals. The copy may stand first.
TEST_F(MovedWitness, KeepsThePeerThatItHasReachedFromVoting) {
  for (int round = 0; round < 20; ++round) {
    timeline.run(5s);
    ASSERT_TRUE(lagging.start());
    ASSERT_TRUE(copy->start());
    timeline.run(800ms);
    ASSERT_FALSE(lagging.status().leader);
    for (SimulatedMember* it : {&lagging, copy}) it->crash(Crash::Kill);
  }
}

TEST_F(MovedWitness, ThatVanishesDelaysTheElectionOnlyBriefly) {
  ASSERT_TRUE(lagging.start());
  timeline.run(200ms);
  witness.crash(Crash::Kill);
  ASSERT_TRUE(original.start());
  EXPECT_TRUE(timeline.runUntil([&] { return lagging.status().leader.has_value(); }, 3s));
}

// Two members start from copies of an earlier term, beside one with its latest directory.
class EarlierMajority : public Simulated {
 protected:
  void SetUp() override {
    Simulated::SetUp();
    cluster.network.mayDropDials = false;
    killAll();
    first = &cluster.copyOf(cluster.members[0]);
    second = &cluster.copyOf(cluster.members[1]);
    for (SimulatedMember& member : cluster.members) ASSERT_TRUE(member.start());
    ASSERT_TRUE(write(latest, "latest"));
    killAll();
  }
  void killAll() {
    for (SimulatedMember& member : cluster.members) member.crash(Crash::Kill);
  }
  // After the greetings, the latest member is not heard until the timers of both copies have fired.
  void startAll() {
    ASSERT_TRUE(first->start() && second->start() && latest.start());
    timeline.run(100ms);
    cluster.network.holdAllFrom(latest.number(), 600ms);
  }

  SimulatedMember& latest = cluster.members[2];
  SimulatedMember* first = nullptr;
  SimulatedMember* second = nullptr;
};

TEST_F(EarlierMajority, LetsThePeerWithALaterTermStandFirst) {
  startAll();
  EXPECT_EQ(read(latest), "latest");
}

TEST_F(EarlierMajority, GivesNoVoteToACopyThatHasNotMetThatPeer) {
  cluster.network.hold(latest.number(), second->number(), 1500ms);
  startAll();
  EXPECT_EQ(read(latest), "latest");
}

TEST_F(EarlierMajority, DoesNotWaitLongForThatPeer) {
  latest.settings.electionTimeout = 10s;
  latest.mayStop = true;
  startAll();
  EXPECT_TRUE(timeline.runUntil([&] { return first->status().leader.has_value(); }, 3s));
}

using EmptyCopies = Simulated;

// Neither copy is the earlier one, so the advice for a member's second process would mislead.
TEST_F(EmptyCopies, AreToldToEmptyOneAndNothingElse) {
  cluster.network.mayDropDials = false;  // an alarm is logged once, with its first cause
  const std::vector<std::string> list{cluster.newAddress(), cluster.newAddress()};
  SimulatedMember& original = cluster.newMember();
  original.settings.address = list[0];
  original.settings.bootstrap = list;
  ASSERT_TRUE(original.start());
  timeline.run(1s);
  SimulatedMember& copy = cluster.copyOf(original);
  copy.settings.address = list[1];
  ASSERT_TRUE(copy.start());
  EXPECT_TRUE(eventually([&] { return original.hasReported("Empty it."); }));
  EXPECT_FALSE(original.hasReported("a second process"));
}

}  // namespace
}  // namespace raft::node::simulator::moved_copies_test
