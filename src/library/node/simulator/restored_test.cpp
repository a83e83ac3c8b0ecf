// Two members run from earlier copies, and the third returns with what they have lost.
#include <memory>
#include <optional>

#include "node/members/stored.h"
#include "node/simulator/restored_fixture.h"
#include "node/wire/frame.h"
#include "raft/wire.h"

namespace raft::node::simulator::restored_test {
namespace {

using testing::HasSubstr;

bool isMixed(const SimulatedMember* member) {
  const Status status = member->status();
  return std::ranges::count(status.alarms, Error::Code::MixedHistories, &Alarm::code) != 0;
}

TEST_F(Restored, AMemberWithALongerSnapshotOfAnEarlierTermStops) {
  loseWrites(true);
  restore();
  ASSERT_GT(restored[0]->status().term, ahead.status().term);
  expectThatItStaysOut();
}

TEST_F(Restored, AKilledMemberKeepsTheCommitsInItsLog) {
  loseWrites(false);
  ASSERT_EQ(ahead.status().snapshotIndex, Index{0});
  restore();
  expectThatItStaysOut();
}

// Both histories compare digests at the same entries.
TEST_F(Restored, ALocalReadAtAMemberThatIsAheadRaisesNoAlarmOfDivergence) {
  const auto compareOften = [&](SimulatedMember& member, const std::string& value, int writes) {
    for (int i = 1; i <= 4 * writes; ++i) {
      ASSERT_TRUE(call(member, {.value = value}));
      if (i % writes == 0) timeline.run(10s);
    }
  };
  for (SimulatedMember& member : cluster.members) member.isChecked = false;
  compareOften(ahead, "lost", 2);
  for (SimulatedMember& member : cluster.members) member.crash(Crash::Kill);
  restore();
  compareOften(*restored[0], "new", 1);
  ahead.mayStop = true;
  const SimulatedMember& leading =
      *restored.at(restored[0]->status().leader == restored[0]->status().id ? 0 : 1);
  cluster.network.hold(leading.number(), ahead.number(), 3s);
  ASSERT_TRUE(ahead.start());
  ahead.readLocal({}, 1s, [](const Result<>&) {});
  ASSERT_TRUE(stops(ahead));
  EXPECT_EQ(ahead.status().problemCode, Error::Code::Stale);
}

// All have restarted, so nobody knows that the copy is stale.
TEST_F(Members, ACopyFromBeforeAStartWithALaterClockTakesWrites) {
  SimulatedMember& original = follower();
  SimulatedMember& copy = cluster.copyOf(original);
  original.crash(Crash::Kill);
  original.wallOffset = 1h;
  ASSERT_TRUE(original.start() && write(original));
  timeline.run(1s);
  for (SimulatedMember& member : cluster.members) member.crash(Crash::Kill);
  for (SimulatedMember& member : cluster.members)
    ASSERT_TRUE(&member == &original || member.start());
  ASSERT_TRUE(copy.start());
  timeline.run(3s);
  for (SimulatedMember& member : cluster.members) member.isChecked = false;
  std::optional<Result<std::string>> reply;
  copy.callUnchecked({.value = "v"}, 5s, [&](Result<std::string> it) { reply = std::move(it); });
  timeline.run(6s);
  EXPECT_TRUE(reply && *reply);
}

class SameClock : public Members, public testing::WithParamInterface<int> {};

// The parameter shifts the random numbers, so that either start may have the higher ones.
TEST_P(SameClock, ACopyTakesNoReplyOfItsOriginalForItsOwn) {
  for (int i = 0; i < GetParam(); ++i) timeline.random.next();
  SimulatedMember& original = follower();
  SimulatedMember& copy = cluster.copyOf(original);
  const Time restartedAt = timeline.now();
  restart(original);
  ASSERT_TRUE(write(original, "first"));
  timeline.run(1s);
  SimulatedMember& other = leader();
  for (SimulatedMember& member : cluster.members) member.crash(Crash::Kill);
  for (SimulatedMember& member : cluster.members) member.isChecked = false;
  copy.wallOffset = restartedAt - timeline.now();
  ASSERT_TRUE(other.start() && copy.start());
  const auto call = [&](const ClientRequest& request) {
    const auto reply = std::make_shared<std::optional<Result<std::string>>>();
    copy.callUnchecked(request, 5s, [reply](const Result<std::string>& it) { *reply = it; });
    return cluster.await(reply);
  };
  ASSERT_TRUE(call({.value = "second"}) || call({.value = "second"}));
  EXPECT_EQ(call({.kind = ClientRequest::Kind::Read}).value_or(""), "second");
}

INSTANTIATE_TEST_SUITE_P(Draws, SameClock, testing::Range(0, 6));

TEST_F(Members, ASessionThatOnlyTheSnapshotKnowsBlocksNoWrite) {
  SimulatedMember& member = follower();
  const std::string earlier = member.folder.files().at("member");
  member.wallOffset = 1h;
  restart(member);
  ASSERT_TRUE(write(member) && cluster.await(member.snapshot(5s)));
  member.crash(Crash::Kill);
  member.folder.put("member", earlier);
  member.wallOffset = {};
  for (SimulatedMember& each : cluster.members) each.crash(Crash::Kill);
  for (SimulatedMember& each : cluster.members) ASSERT_TRUE(each.start());
  EXPECT_TRUE(write(member));
}

TEST_F(Restored, AMemberKeepsItsCommitsAlthoughTheOthersHaveCompactedAndRestarted) {
  loseWrites(false);
  restore();
  for (int i = 0; i < 20; ++i) ASSERT_TRUE(call(*restored[0], {.value = "more"}));
  timeline.run(1s);
  for (SimulatedMember* member : restored) member->stop();
  ASSERT_TRUE(stops(*restored[0]) && stops(*restored[1]));
  restore();
  ASSERT_GT(restored[0]->status().snapshotIndex, ahead.status().commitIndex);
  expectThatItStaysOut();
}

TEST(StoredCommits, TheyAddNoSyncToAWriteAndNeedNoShortElectionTimeout) {
  Cluster cluster(1, 1, {.electionTimeout = 20s, .reserveBytes = 0});
  SimulatedMember& member = cluster.members[0];
  ASSERT_TRUE(member.start());
  const auto write = [&] { return cluster.await(member.call({.value = "v"}, 50s)); };
  ASSERT_TRUE(write());
  cluster.timeline.run(10s);
  const std::uint64_t syncs = member.folder.syncs();
  for (int i = 0; i < 10; ++i) ASSERT_TRUE(write());
  EXPECT_EQ(member.folder.syncs(), syncs + 10);
  const Index commit = member.status().commitIndex;
  cluster.timeline.run(1s);
  member.crash(Crash::PowerCut);
  const Roster roster = readRosterFile(member.folder).value().value_or(RosterFile()).roster;
  EXPECT_EQ(readLog(member.folder, roster, 1024).value().commits().last().index, commit);
}

TEST_F(Restored, AMemberWithEntriesOfTheLeadersOwnTermStops) {
  beginTerms(1);
  loseWrites(false);
  restore();
  ASSERT_EQ(restored[0]->status().term, ahead.status().term);
  expectThatItStaysOut();
}

TEST_F(Restored, AMemberWithEntriesOfALaterTermStopsAndDeposesNobody) {
  beginTerms(4);
  loseWrites(false);
  restore();
  ASSERT_LT(restored[0]->status().term, ahead.status().term);
  expectThatItStaysOut();
}

TEST_F(Restored, AnUndoneMembershipChangeRaisesAnAlarmAndAdmitsNobody) {
  SimulatedMember& added = joiner();
  ASSERT_TRUE(added.start() && votes(added));
  loseWrites(true);
  restore();
  timeline.run(3s);
  EXPECT_TRUE(std::ranges::none_of(restored, isMixed));
  ASSERT_TRUE(ahead.start());
  EXPECT_TRUE(eventually([&] { return std::ranges::any_of(restored, isMixed); }));

  timeline.run(10s);  // for the entry that compares digests
  // The log would give it the id of the member that the restore has undone.
  const Index before = restored[0]->status().commitIndex;
  SimulatedMember& next = joiner();
  next.isChecked = false;
  ASSERT_TRUE(next.start());
  timeline.run(3s);
  EXPECT_EQ(restored[0]->status().commitIndex, before);
  EXPECT_TRUE(std::ranges::any_of(restored, isMixed));
}

void dropTimeoutNow(std::string& frames) {
  const std::string all = std::exchange(frames, {});
  for (std::string_view rest = all, before = all; !rest.empty(); before = rest) {
    const auto body = takeFrame(rest, maxFrameBytes).value().value_or("");
    const Packet packet = wire::valueOf<Packet>(body).value_or(Ping{});
    const auto* rpc = std::get_if<Rpc>(&packet);
    if (!rpc ||
        !std::holds_alternative<TimeoutNow::Request>(decodeEnvelope(rpc->envelope)->message))
      frames += before.substr(0, before.size() - rest.size());
  }
}

// The earlier copy needs the vote of the leaving member, which has a later log and may not stand.
TEST_F(Members, ALeavingMemberNamesTheRemedyIfTheVotersHaveLostItsRemoval) {
  SimulatedMember& leaving = leader();
  SimulatedMember& staying = follower();
  SimulatedMember& third = cluster.members[staying.number() % 3];
  leaving.mayStop = third.mayStop = true;
  ASSERT_TRUE(cluster.await(leaving.remove(third.status().id, 5s)));
  timeline.run(1s);
  SimulatedMember& earlier = cluster.copyOf(staying);
  leaving.onSend = dropTimeoutNow;  // so that it commits its own removal
  leaving.remove(leaving.status().id, 5s);
  ASSERT_TRUE(eventually([&] { return leaving.status().role != RoleName::Leader; }));
  staying.crash(Crash::Kill);
  leaving.stop();
  ASSERT_TRUE(stops(leaving));

  ASSERT_TRUE(leaving.start() && earlier.start());
  EXPECT_TRUE(eventually([&] { return isMixed(&leaving); }));
  EXPECT_THAT(leaving.status().problem, HasSubstr(leaving.settings.names.recover));
  EXPECT_EQ(earlier.status().leader, std::nullopt);

  earlier.crash(Crash::Kill);
  EXPECT_TRUE(eventually([&] { return !isMixed(&leaving); }));
}

TEST_F(Members, ALaggingMinorityWithoutALeaderIsNotTakenForRestored) {
  SimulatedMember& fourth = joiner();
  ASSERT_TRUE(fourth.start() && votes(fourth));
  fourth.crash(Crash::Kill);
  SimulatedMember& first = cluster.members[0];
  ASSERT_TRUE(write(first));
  cluster.members[1].crash(Crash::Kill);
  cluster.members[2].crash(Crash::Kill);
  timeline.run(5s);
  ASSERT_TRUE(fourth.start());
  EXPECT_FALSE(eventually([&] { return isMixed(&first); }));
  EXPECT_TRUE(first.status().noQuorum);
}

// A member's log ends with an entry of the paused leader's term, which a later leader has sent.
TEST_F(Members, ADeposedLeaderTakesNoMemberForAhead) {
  SimulatedMember& old = leader();
  SimulatedMember& late = follower();
  SimulatedMember& next = cluster.members[late.number() % 3];
  late.crash(Crash::Kill);
  timeline.run(1s);
  ASSERT_TRUE(write(next));
  const Result<Index> snapshot = cluster.await(next.snapshot(5s));
  ASSERT_TRUE(snapshot);
  old.pause(5s);
  ASSERT_TRUE(late.start());
  late.onStep = [&](const Effects& effects, const Server&) {
    if (effects.more->restore) cluster.isolate(next, 10s);
  };
  ASSERT_TRUE(eventually([&] { return late.status().snapshotIndex == *snapshot; }));
  timeline.run(100ms);
  restart(late);
  timeline.run(15s);
  EXPECT_TRUE(late.isUp() && write(late));
}

}  // namespace
}  // namespace raft::node::simulator::restored_test
