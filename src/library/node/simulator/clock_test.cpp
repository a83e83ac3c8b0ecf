// Wrong clocks on the simulator: what they do to the cluster's time, and who reports them.
#include <algorithm>

#include "node/simulator/fixture.h"
#include "node/simulator/lock_check.h"

namespace raft::node::simulator::clock_test {
namespace {

using testing::HasSubstr;
using enum Error::Code;

class Clocks : public Simulated {
 protected:
  // How far the time of a new command is ahead of the true time.
  Duration lead() {
    EXPECT_TRUE(write(leader()));
    return cluster.checks.time.lastTime() - cluster.checks.time.trueTime();
  }
  bool isNear(Duration expected) { return abs(lead() - expected) < 50ms; }
  void setAllClocks(Duration offset) {
    for (SimulatedMember& member : cluster.members) member.wallOffset = offset;
    timeline.run(1s);
  }
  void putTimeAhead() {
    setAllClocks(8h);
    ASSERT_TRUE(isNear(8h));
    setAllClocks(0s);
  }
  std::int64_t countOf(Error::Code alarm) const {
    return std::ranges::count_if(cluster.members, [&](const SimulatedMember& member) {
      return std::ranges::count(member.status().alarms, alarm, &Alarm::code) == 1;
    });
  }
  void expectLockToEndOnTime() {
    const std::uint64_t before = timeline.counters["locks timed"];
    checkThatALockEndsOnTime(cluster);
    EXPECT_EQ(timeline.counters["locks timed"], before + 1);
  }
};

TEST_F(Clocks, ALeadersWrongClockHasNoEffectAndIsReported) {
  SimulatedMember& wrong = leader();
  for (const Duration offset : {Duration(8h), Duration(-8h)}) {
    wrong.wallOffset = offset;
    EXPECT_TRUE(isNear(0s));
    expectLockToEndOnTime();
    EXPECT_EQ(wrong.status().problemCode, WrongClock);
    EXPECT_THAT(wrong.status().problem, HasSubstr(offset > 0s ? "8 h ahead of" : "8 h behind"));
    EXPECT_EQ(countOf(WrongClock), 1);
  }
  wrong.wallOffset = 0s;
  EXPECT_TRUE(eventually([&] { return wrong.status().problem.empty(); }));
  EXPECT_EQ(std::ranges::count(wrong.events(), Event(event::AlarmCleared{WrongClock})), 1);
}

TEST_F(Clocks, APeerThatReportsSeldomStillConfirmsAClock) {
  SimulatedMember& seldom = follower();
  SimulatedMember& wrong = cluster.members[seldom.number() % 3];
  seldom.crash(Crash::Kill);
  seldom.settings.electionTimeout *= 8;
  ASSERT_TRUE(seldom.start());
  timeline.run(5s);
  ASSERT_NE(&wrong, &leader());
  wrong.wallOffset = -8h;
  timeline.run(10s);
  EXPECT_FALSE(leader().hasReported("no majority agrees"));
  EXPECT_TRUE(wrong.hasReported("no majority agrees"));
}

TEST_F(Clocks, AnErrorBelowTheAlarmHasNoEffectEither) {
  leader().wallOffset = 600ms;
  EXPECT_TRUE(isNear(0s));
}

TEST_F(Clocks, OfTwoMembersThatAreLeftOneWrongClockHasNoEffect) {
  follower().crash(Crash::Kill);
  for (const Duration offset : {Duration(8h), Duration(-8h)}) {
    leader().wallOffset = offset;
    timeline.run(2s);
    EXPECT_TRUE(isNear(0s));
    EXPECT_EQ(countOf(WrongClock), 2);
  }
}

TEST_F(Clocks, ALeaderThatWakesWithAWrongClockDoesNotStampIt) {
  SimulatedMember& wrong = leader();
  wrong.pause(5s);
  wrong.wallOffset = 8h;
  ASSERT_TRUE(eventually([&] { return wrong.isAwake(); }));
  EXPECT_TRUE(write(wrong));
  EXPECT_TRUE(isNear(0s));
}

TEST_F(Clocks, LateReportsNeitherMoveTheTimeNorRaiseAnAlarm) {
  cluster.network.extraLatency[leader().number()] = 100ms;
  timeline.run(300s);
  const Duration called = cluster.checks.time.trueTime();
  ASSERT_TRUE(write(leader()));
  EXPECT_GE(cluster.checks.time.lastTime(), called);
  cluster.isolate(follower(), 2500ms);
  timeline.run(5s);
  for (const SimulatedMember& member : cluster.members) EXPECT_FALSE(member.hasReported("clock"));
}

TEST_F(Clocks, ATimeThatIsAheadGoesOnUnderEachLeaderAndIsReported) {
  putTimeAhead();
  EXPECT_EQ(countOf(TimeAhead), 3);
  EXPECT_THAT(leader().status().problem, HasSubstr("8 h ahead"));
  expectLockToEndOnTime();
  timeline.run(10s);
  leader().crash(Crash::Kill);
  EXPECT_TRUE(isNear(8h));
  expectLockToEndOnTime();
}

TEST_F(Clocks, ATimeThatIsAheadMakesNoJumpAfterALeaderThatHasRestarted) {
  putTimeAhead();
  timeline.run(60s);
  SimulatedMember& restarted = follower();
  restarted.crash(Crash::Kill);
  ASSERT_TRUE(restarted.start());
  ASSERT_TRUE(cluster.await(leader().transfer(restarted.status().id, 5s)));
  const Duration before = lead();
  timeline.run(100ms);
  restarted.crash(Crash::Kill);
  EXPECT_TRUE(isNear(before));
}

TEST_F(Clocks, ATimeThatIsAheadReturnsSlowlyByItself) {
  setAllClocks(300ms);
  ASSERT_TRUE(isNear(300ms));
  setAllClocks(0s);
  timeline.run(300s);
  EXPECT_TRUE(isNear(0s));
}

TEST_F(Clocks, SetTimeLastsDespiteCommandsInFlightAndARestart) {
  putTimeAhead();
  const FutureResult<void> set = follower().setTime(5s);
  while (!set->has_value() && timeline.failure().empty()) {
    leader().call({.key = timeline.random.below(Contents::keys)}, 5s);
    timeline.run(500us);
  }
  EXPECT_TRUE(cluster.await(set));
  EXPECT_TRUE(isNear(0s));
  for (SimulatedMember& member : cluster.members) member.crash(Crash::PowerCut);
  for (SimulatedMember& member : cluster.members) ASSERT_TRUE(member.start());
  EXPECT_TRUE(isNear(0s));
  timeline.run(1s);
  EXPECT_EQ(countOf(TimeAhead), 0);
}

TEST_F(Clocks, ALeaderThatHasNotAppliedSetTimeSinceItsStartDoesNotStampTheOldTime) {
  putTimeAhead();
  for (SimulatedMember& member : cluster.members) ASSERT_TRUE(cluster.await(member.snapshot(5s)));
  ASSERT_TRUE(cluster.await(leader().setTime(5s)));
  timeline.run(100ms);
  for (SimulatedMember& member : cluster.members) member.crash(Crash::Kill);
  for (SimulatedMember& member : cluster.members) {
    ASSERT_TRUE(member.start());
    member.stall(Worker::Machine, 3s);
    member.call({.kind = ClientRequest::Kind::Append}, 10s);
  }
  timeline.run(4s);
  EXPECT_TRUE(isNear(0s));
}

TEST_F(Clocks, AMemberThatMissedSetTimeDoesNotBringTheOldTimeBack) {
  putTimeAhead();
  SimulatedMember& away = follower();
  away.pause(10s);
  ASSERT_TRUE(cluster.await(leader().setTime(5s)));
  ASSERT_TRUE(eventually([&] { return away.isAwake(); }));
  ASSERT_TRUE(cluster.await(leader().transfer(away.status().id, 5s)));
  EXPECT_TRUE(isNear(0s));
}

TEST_F(Clocks, ASetTimeThatIsReplacedDoesNotStopTheTime) {
  putTimeAhead();
  SimulatedMember& old = leader();
  cluster.isolate(old, 5s);
  for (int i = 0; i < 20; ++i) {
    old.call({.kind = ClientRequest::Kind::Append}, 10ms);
    timeline.run(1ms);
  }
  old.setTime(10ms);
  timeline.run(4s);
  old.crash(Crash::Kill);
  timeline.run(2s);
  ASSERT_TRUE(old.start());
  ASSERT_TRUE(write(old));
  ASSERT_TRUE(cluster.await(old.transfer(old.status().id, 5s)));
  expectLockToEndOnTime();
}

TEST_F(Clocks, SetTimeWorksWhileAMemberPinsTheVersion) {
  SimulatedMember& held = follower();
  held.crash(Crash::Kill);
  held.knownVersion = 2;
  held.settings.maxVersion = 1;
  ASSERT_TRUE(held.start());
  ASSERT_TRUE(write(held));
  EXPECT_TRUE(cluster.await(leader().setTime(5s)));
  EXPECT_TRUE(cluster.await(held.setTime(5s)));
}

class FollowedClocks : public Clocks {
 protected:
  void SetUp() override {
    for (SimulatedMember& member : cluster.members) member.serviceSettings.followsClocksFrom = 1;
    Clocks::SetUp();
    timeline.run(1s);
  }
};

TEST_F(FollowedClocks, TheMachineLearnsOfEachJumpOfTheMajorityAndOfNoOther) {
  leader().wallOffset = -8h;
  timeline.run(2s);
  EXPECT_EQ(leader().contents.timeSets, 0U);
  setAllClocks(30s);
  EXPECT_TRUE(isNear(30s));
  setAllClocks(0s);
  EXPECT_TRUE(isNear(0s));
  EXPECT_EQ(leader().contents.timeSets, 2U);
  EXPECT_EQ(countOf(TimeAhead), 0);
}

TEST_F(FollowedClocks, ClocksThatFallFarBehindSetNoTimeBack) {
  setAllClocks(-8h);
  EXPECT_TRUE(isNear(0s));
  EXPECT_EQ(leader().contents.timeSets, 0U);
}

TEST_F(FollowedClocks, AnOutagePassesButCatchingUpWithARightClockDoesNot) {
  for (SimulatedMember& member : cluster.members) member.crash(Crash::Kill);
  timeline.run(1h);
  cluster.members[0].wallOffset = -30min;
  ASSERT_TRUE(cluster.members[0].start() && cluster.members[1].start());
  EXPECT_TRUE(isNear(-30min));
  timeline.run(1s);
  EXPECT_EQ(leader().contents.timeSets, 0U);
  ASSERT_TRUE(cluster.members[2].start());
  timeline.run(2s);
  EXPECT_TRUE(isNear(0s));
  EXPECT_EQ(leader().contents.timeSets, 1U);
}

TEST_F(FollowedClocks, ATimeThatIsAheadAtAStartIsSetBackBeforeTheFirstCommand) {
  setAllClocks(30s);
  ASSERT_TRUE(isNear(30s));
  for (SimulatedMember& member : cluster.members) {
    member.crash(Crash::Kill);
    member.wallOffset = {};
  }
  for (SimulatedMember& member : cluster.members) ASSERT_TRUE(member.start());
  ASSERT_TRUE(write(cluster.members[0]));
  EXPECT_LT(abs(cluster.checks.time.lastTime() - cluster.checks.time.trueTime()), 50ms);
}

}  // namespace
}  // namespace raft::node::simulator::clock_test
