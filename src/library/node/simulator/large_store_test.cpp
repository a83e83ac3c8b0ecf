// Stores sync in place of a snapshot.
#include "node/simulator/members_fixture.h"

namespace raft::node::simulator::large_store_test {
namespace {

using testing::HasSubstr;

class LargeStore : public Members {
 protected:
  static constexpr std::uint64_t ballastBytes = 20'000;

  void SetUp() override {
    for (SimulatedMember& each : cluster.members) giveStore(each);
  }
  void startAll() {
    for (SimulatedMember& each : cluster.members) ASSERT_TRUE(each.start());
    for (SimulatedMember& each : cluster.members) ASSERT_TRUE(write(each));
  }
  static SimulatedMember& giveStore(SimulatedMember& member, std::uint64_t data = 0) {
    member.keepsState = true;
    member.store = {.commits = {{.ballastBytes = ballastBytes, .firstState = data}}};
    return member;
  }
  void expectJoinerToLoadWhileWritesGoOn() {
    SimulatedMember& first = leader();
    ASSERT_TRUE(cluster.await(first.snapshot(5s)));
    SimulatedMember& added = giveStore(joiner());
    for (int step = 0; step < 500 && added.store.loads == 0; ++step) {
      ASSERT_TRUE(step != 50 || added.start());
      first.call({.value = std::string(2000, 'x')}, 30s);
      timeline.run(20ms);
    }
    EXPECT_EQ(added.store.loads, 1U);
  }
  static bool hasCopy(const SimulatedMember& member) {
    return std::ranges::any_of(member.folder.files(), [](const auto& file) {
      return file.first.contains("snapshot") && file.second.size() > ballastBytes;
    });
  }
  static void expectRefusal(SimulatedMember& member, const std::string& why) {
    const auto files = member.folder.files();
    const auto commits = member.store.commits;
    const Result<> started = member.start();
    ASSERT_FALSE(started);
    EXPECT_THAT(started.error().message, HasSubstr(why));
    EXPECT_TRUE(member.folder.files() == files);
    EXPECT_TRUE(member.store.commits == commits);
  }
};

TEST_F(LargeStore, TheLogIsCompactedWithoutACopy) {
  startAll();
  for (int i = 0; i < 100; ++i) {
    ASSERT_TRUE(write(leader(), std::string(100, 'x')));
    ASSERT_FALSE(std::ranges::any_of(cluster.members, hasCopy));
  }
  EXPECT_GT(timeline.counters["snapshots taken"], 10U);
  restart(follower());
  EXPECT_TRUE(write(follower()));
  EXPECT_EQ(follower().store.loads, 0U);
}

TEST_F(LargeStore, AJoinerGetsACopyWhichThenVanishesEvenWithoutCommands) {
  startAll();
  ASSERT_TRUE(cluster.await(leader().snapshot(5s)));
  SimulatedMember& added = giveStore(joiner());
  ASSERT_TRUE(added.start());
  ASSERT_TRUE(votes(added));
  EXPECT_EQ(added.store.loads, 1U);
  EXPECT_TRUE(hasCopy(leader()));
  EXPECT_TRUE(eventually([&] { return std::ranges::none_of(cluster.members, hasCopy); }));
}

// The leader has synced its store again before the request for a header reaches it.
TEST_F(LargeStore, ADistantJoinerGetsACopyWhileWritesGoOn) {
  cluster.network.oneWayDelay = 30ms;
  startAll();
  expectJoinerToLoadWhileWritesGoOn();
}

// One sync follows another, so each request arrives during one.
TEST_F(LargeStore, AJoinerGetsACopyFromALeaderThatIsAlwaysSyncing) {
  startAll();
  leader().jobTime = 20ms;
  expectJoinerToLoadWhileWritesGoOn();
}

TEST_F(LargeStore, TheOnlyFollowerWaitsForASlowCopyWithoutAnElectionOrAnAlarm) {
  startAll();
  SimulatedMember& first = leader();
  SimulatedMember& laggard = follower();
  laggard.crash(Crash::Kill);
  for (int i = 0; i < 30; ++i) ASSERT_TRUE(write(first, std::string(200, 'x')));
  timeline.run(1s);
  const Term term = first.status().term;
  first.stall(Worker::Machine, 20s);
  ASSERT_TRUE(laggard.start());
  timeline.run(1s);
  cluster.members[laggard.number() % 3].crash(Crash::Kill);
  EXPECT_TRUE(cluster.await(laggard.call({}, 30s)));
  EXPECT_EQ(first.status().term, term);
  EXPECT_FALSE(laggard.hasReported("interrupted"));
}

TEST_F(LargeStore, AMemberThatMissedLittleNeedsNoCopy) {
  startAll();
  SimulatedMember& laggard = follower();
  laggard.crash(Crash::Kill);
  ASSERT_TRUE(write(leader()));
  ASSERT_TRUE(cluster.await(leader().snapshot(5s)));
  ASSERT_TRUE(laggard.start());
  EXPECT_TRUE(write(laggard));
  EXPECT_EQ(laggard.store.loads, 0U);
}

TEST_F(LargeStore, AStoreThatHasLostASyncedCommitIsRefused) {
  startAll();
  SimulatedMember& member = follower();
  const StoreFile earlier = member.store;
  ASSERT_TRUE(write(member));
  ASSERT_TRUE(cluster.await(member.snapshot(5s)));
  member.crash(Crash::Kill);
  for (const StoreFile& store : {earlier, StoreFile()}) {
    member.store = store;
    expectRefusal(member, "which it had synced");
  }
}

TEST_F(LargeStore, OneOfSeveralFoundersMayBringNoData) {
  expectRefusal(giveStore(cluster.members[0], 7), "only its own address");
}

TEST_F(LargeStore, AJoinerWithDataOfItsOwnIsRefused) {
  startAll();
  SimulatedMember& added = giveStore(joiner(), 7);
  expectRefusal(added, "has data, but no mark");
  added.settings.bootstrap = std::exchange(added.settings.join, {});
  expectRefusal(added, "has data, but no mark");
}

}  // namespace
}  // namespace raft::node::simulator::large_store_test
