// Second clusters, wiped folders, and spares that vanish.
#include <algorithm>

#include "node/offline/rescue.h"
#include "node/simulator/members_fixture.h"

namespace raft::node::simulator::members_test {
namespace {

using testing::HasSubstr;

std::int64_t votersAt(const SimulatedMember& member) {
  return std::ranges::count(member.status().members, true, &MemberStatus::isVoter);
}

std::int64_t alarmsRaisedAt(const SimulatedMember& member) {
  return std::ranges::count_if(member.events(), [](const Event& event) {
    return std::holds_alternative<event::AlarmRaised>(event);
  });
}

void wipe(SimulatedMember& member) {
  member.crash(Crash::Kill);
  for (const auto& [name, bytes] : member.folder.files()) member.folder.erase(name);
  member.isChecked = false;
  member.mayStop = true;
}

// Member 1 runs alone, and the other two have not started.
class FoundedAlone : public Members {
 protected:
  void SetUp() override {
    first.settings.cluster = {first.settings.address};
    ASSERT_TRUE(first.start());
    ASSERT_TRUE(write(first));
  }
  void startAlone(SimulatedMember& member) {
    member.isChecked = false;
    member.settings.cluster = {member.settings.address};
    ASSERT_TRUE(member.start());
    ASSERT_TRUE(eventually([&] { return member.status().commitIndex > Index{1}; }));
  }
  void grow() {
    for (SimulatedMember* member : {&second, &third}) {
      member->settings.cluster = {};
      member->settings.join = {first.settings.address};
      ASSERT_TRUE(member->start());
      ASSERT_TRUE(votes(*member));
    }
    ASSERT_TRUE(write(third));
  }
  // Afterwards it lists all members.
  void recover(SimulatedMember& member) {
    member.crash(Crash::Kill);
    member.isChecked = false;
    Contents contents;
    machine::MachineOf<Store> machine([&] { return Store(1, contents, [](const Applied&) {}); });
    wal::Result<Survivor> survivor = readSurvivor(member.folder, machine);
    ASSERT_TRUE(survivor && recoverAlone(member.folder, std::move(*survivor), member.number()));
    member.settings.cluster = member.settings.join = {};
    member.settings.bootstrap = cluster.addresses();
  }
  void expectRefusals(SimulatedMember& member) {
    for (const Result<std::string>& reply : {write(member), read(member)}) {
      ASSERT_FALSE(reply);
      EXPECT_EQ(reply.error().code, Error::Code::OtherCluster);
      EXPECT_EQ(reply.error().kind, Error::Kind::NotDone);
    }
  }

  SimulatedMember& first = cluster.members[0];
  SimulatedMember& second = cluster.members[1];
  SimulatedMember& third = cluster.members[2];
};

TEST_F(FoundedAlone, ItServesNobodyBesideAnotherClusterUntilThatOneJoins) {
  startAlone(second);
  first.settings.cluster = {first.settings.address, second.settings.address};
  cluster.isolate(first, 2s);  // longer than its election takes
  restart(first);
  expectRefusals(first);
  timeline.run(1s);
  EXPECT_THAT(first.status().problem, HasSubstr(second.settings.address));

  second.crash(Crash::Kill);
  timeline.run(20s);
  expectRefusals(first);
  EXPECT_EQ(alarmsRaisedAt(first), 1);
  EXPECT_TRUE(cluster.await(first.snapshot(5s)));

  wipe(second);
  second.settings.cluster = {};
  second.settings.join = {first.settings.address};
  ASSERT_TRUE(second.start());
  ASSERT_TRUE(votes(second));
  EXPECT_TRUE(eventually([&] { return first.status().problem.empty(); }));
}

TEST_F(Members, OneJoinsAlthoughTheAddressOfARemovedOneServesAnotherCluster) {
  SimulatedMember& removed = cluster.members[2];
  removed.mayStop = true;
  ASSERT_TRUE(cluster.await(cluster.members[0].remove(removed.lastId(), 5s)));
  removed.crash(Crash::Kill);
  SimulatedMember& other = cluster.newMember();
  other.isChecked = false;
  other.password = "other";
  other.settings.address = removed.settings.address;
  other.settings.cluster = {other.settings.address};
  ASSERT_TRUE(other.start());
  timeline.run(5s);
  EXPECT_TRUE(leader().hasReported("belongs to another cluster"));
  for (const auto list : {&Settings::join, &Settings::bootstrap}) {
    SimulatedMember& added = cluster.newMember();
    added.settings.*list = removed.settings.cluster;
    ASSERT_TRUE(added.start());
    EXPECT_TRUE(votes(added) && write(added));
  }
}

TEST_F(FoundedAlone, TwoThatListEachOtherAdmitNobody) {
  startAlone(second);
  for (SimulatedMember& member : cluster.members) {
    member.settings.cluster = {};
    member.settings.bootstrap = cluster.addresses();
  }
  restart(first);
  restart(second);
  ASSERT_TRUE(third.start());
  timeline.run(20s);
  expectRefusals(first);
  expectRefusals(second);
  EXPECT_EQ(third.status().id, ServerId{0});
  EXPECT_EQ(third.status().problemCode, Error::Code::OtherCluster);

  wipe(second);
  ASSERT_TRUE(second.start());
  EXPECT_TRUE(votes(second) && votes(third) && write(first));
}

TEST_F(FoundedAlone, OfTwoRecoveredClustersThatListEachOtherNoneServes) {
  startAlone(second);
  ASSERT_TRUE(write(first));
  recover(first);
  recover(second);
  ASSERT_TRUE(first.start() && second.start());
  timeline.run(5s);
  expectRefusals(first);
  expectRefusals(second);
}

TEST_F(FoundedAlone, OfTwoRecoveredPeersNoneServesDuringAPartitionButOneAfterTheOthersStop) {
  grow();
  timeline.run(1s);
  first.crash(Crash::Kill);
  recover(second);
  recover(third);
  ASSERT_TRUE(second.start() && third.start());
  timeline.run(5s);
  cluster.separate(second, third, 20s);
  timeline.run(15s);
  expectRefusals(second);
  expectRefusals(third);
  timeline.run(10s);
  third.crash(Crash::Kill);
  timeline.run(10s);
  bool isServed = false;
  second.callUnchecked({.kind = ClientRequest::Kind::Append, .value = "x"}, 1s,
                       [&](const Result<std::string>& reply) { isServed = reply.has_value(); });
  timeline.run(2s);
  EXPECT_TRUE(isServed);
}

// The id of a cluster follows from the addresses of its founders.
TEST_F(FoundedAlone, ItServesNobodyBesideOneThatWasFoundedAtTheSameDefaultAddress) {
  first.crash(Crash::Kill);
  const std::string own = std::exchange(second.settings.address, first.settings.address);
  startAlone(second);
  second.crash(Crash::Kill);
  second.settings.address = own;
  for (const char* password : {"", "secret"}) {
    for (SimulatedMember* member : {&first, &second}) {
      member->password = password;
      member->settings.cluster = {first.settings.address, own};
      restart(*member);
    }
    timeline.run(5s);
    ASSERT_EQ(first.status().cluster, second.status().cluster);
    expectRefusals(first);
    EXPECT_EQ(second.status().problemCode, Error::Code::OtherCluster);
  }
}

TEST_F(FoundedAlone, AWipedFounderServesNobodyBesideMembersThatLackItsPassword) {
  grow();
  wipe(first);
  first.password = "new";
  ASSERT_TRUE(first.start());
  timeline.run(60s);
  EXPECT_THAT(first.status().problem, HasSubstr("serves no client"));
  EXPECT_EQ(alarmsRaisedAt(first), 1);
  second.crash(Crash::Kill);
  third.crash(Crash::Kill);
  EXPECT_TRUE(eventually([&] { return first.status().problem.empty(); }));
}

TEST_F(FoundedAlone, ALearnerThatHasDivergedGetsNoVote) {
  second.settings.cluster = {};
  second.settings.join = {first.settings.address};
  ASSERT_TRUE(second.start());
  ASSERT_TRUE(votes(second));
  SimulatedMember& silent = joiner();  // so that the next one stays a learner
  ASSERT_TRUE(silent.start());
  ASSERT_TRUE(votes(silent));
  silent.crash(Crash::Kill);
  SimulatedMember& wrong = joiner();
  for (SimulatedMember& member : cluster.members) member.mayDiffer = true;
  ASSERT_TRUE(wrong.start());
  ASSERT_TRUE(write(wrong));
  wrong.contents.flaw = 1;
  ASSERT_TRUE(write(first));
  ASSERT_TRUE(eventually([&] { return wrong.knowsItIsWrong(); }));
  ASSERT_TRUE(silent.start());
  const Result<ServerId> added = cluster.await(first.add(wrong.settings.address, 5s));
  ASSERT_FALSE(added);
  EXPECT_EQ(added.error().code, Error::Code::ChangeRefused);
  timeline.run(5s);
  EXPECT_EQ(votersAt(first), 3);
}

TEST_F(FoundedAlone, ItServesIfNobodyOrAWaitingMemberIsAtItsOtherAddresses) {
  second.settings.cluster = {};
  ASSERT_TRUE(second.start());
  first.settings.cluster = cluster.addresses();
  restart(first);
  timeline.run(10s);
  EXPECT_TRUE(write(first));
  EXPECT_EQ(first.status().problem, "");
  EXPECT_EQ(second.status().cluster, 0U);
}

TEST_F(Members, ALargerClusterReportsAnotherOneAndServes) {
  SimulatedMember& other = cluster.newMember();
  other.isChecked = false;
  other.settings.cluster = {other.settings.address};
  SimulatedMember& member = follower();
  member.settings.join = {other.settings.address};
  restart(member);
  timeline.run(5s);
  ASSERT_TRUE(other.start());
  ASSERT_TRUE(eventually([&] { return member.status().problemCode == Error::Code::OtherCluster; }));
  EXPECT_TRUE(write(member));
  other.crash(Crash::Kill);
  EXPECT_TRUE(eventually([&] { return member.status().problem.empty(); }));
}

TEST_F(FoundedAlone, AWipedFounderStopsBeforeItElectsItself) {
  cluster.network.mayDropDials = false;
  grow();
  for (int i = 0; i < 20; ++i) {
    wipe(first);
    timeline.run(timeline.upTo(2s));
    ASSERT_TRUE(first.start());
    ASSERT_TRUE(stops(first));
    EXPECT_EQ(first.status().problemCode, Error::Code::Replaced);
    EXPECT_EQ(first.status().term, Term{0});
  }
}

TEST_F(FoundedAlone, AWipedFounderThatHasElectedItselfStopsForGood) {
  grow();
  wipe(first);
  cluster.isolate(first, 2s);
  ASSERT_TRUE(first.start());
  ASSERT_TRUE(eventually([&] { return first.status().commitIndex > Index{0}; }));
  ASSERT_TRUE(stops(first));
  EXPECT_EQ(first.status().problemCode, Error::Code::Replaced);
  const Result<> again = first.start();
  ASSERT_FALSE(again);
  EXPECT_EQ(again.error().code, Error::Code::Replaced);
  EXPECT_TRUE(write(second));
}

TEST_F(FoundedAlone, AWipedFounderStopsAlsoAfterItsRemoval) {
  grow();
  wipe(first);
  ASSERT_TRUE(write(second));
  ASSERT_TRUE(cluster.await(second.remove(1, 5s)));
  timeline.run(5s);
  ASSERT_TRUE(first.start());
  EXPECT_TRUE(stops(first));
}

TEST_F(FoundedAlone, MembersOfAWipedFoundersClusterDoNotStopTheOwnerOfItsId) {
  grow();
  for (SimulatedMember* member : {&first, &second, &third}) member->crash(Crash::Kill);
  SimulatedMember& wiped = cluster.newMember();
  wiped.settings = first.settings;
  SimulatedMember& spare = joiner();
  wiped.isChecked = spare.isChecked = false;
  ASSERT_TRUE(wiped.start());
  ASSERT_TRUE(spare.start());
  ASSERT_TRUE(votes(spare));
  wiped.crash(Crash::Kill);
  for (SimulatedMember* member : {&first, &second, &third}) ASSERT_TRUE(member->start());
  timeline.run(10s);
  EXPECT_TRUE(write(first));
  EXPECT_EQ(first.status().problemCode, Error::Code::OtherCluster);
}

TEST_F(Members, SparesThatVanishInTurnLeaveAClusterThatServesAndRemovesThem) {
  for (const Crash crash : {Crash::PowerCut, Crash::Kill, Crash::PowerCut}) {
    SimulatedMember& spare = joiner();
    ASSERT_TRUE(spare.start());
    ASSERT_TRUE(eventually([&] { return spare.status().lastApplied > Index{0}; }));
    timeline.run(300ms);
    spare.crash(crash);
  }
  EXPECT_EQ(votersAt(leader()), 5);
  restart(cluster.members[1]);
  ASSERT_TRUE(write(cluster.members[1]));
  for (const ServerId id : {6, 4, 5}) EXPECT_TRUE(cluster.await(leader().remove(id, 5s)));
  EXPECT_EQ(leader().status().members.size(), 3U);
}

TEST_F(Members, ANewMemberIsRecoverableOnceItHasStoredEntries) {
  SimulatedMember& member = joiner();
  member.keepsState = true;
  ASSERT_TRUE(member.start());
  ASSERT_TRUE(eventually([&] { return member.status().id != ServerId{0}; }));
  member.crash(Crash::Kill);
  Contents contents;
  machine::MachineOf<Store> machine([&] { return Store(1, contents, [](const Applied&) {}); });
  const auto survivor = readSurvivor(member.folder, machine);
  ASSERT_FALSE(survivor);
  EXPECT_THAT(survivor.error().message, HasSubstr("has no entries"));
  ASSERT_TRUE(member.start() && votes(member));
  member.crash(Crash::Kill);
  member.checkRecovery();
  EXPECT_EQ(timeline.counters["recoveries from a store"], 1U);
}

TEST_F(Members, WhileAVoterIsSilentOnlyAddPromotes) {
  SimulatedMember& silent = follower();
  SimulatedMember& other = cluster.members[silent.number() % 3];
  silent.crash(Crash::Kill);
  for (SimulatedMember* asked : {&leader(), &other}) {
    const std::int64_t before = votersAt(leader());
    SimulatedMember& member = joiner();
    member.settings.join = {other.settings.address};
    ASSERT_TRUE(member.start());
    timeline.run(5s);
    ASSERT_TRUE(write(member));
    EXPECT_EQ(votersAt(leader()), before);
    EXPECT_TRUE(cluster.await(asked->add(member.settings.address, 5s)));
    member.mayStop = true;  // with four voters, a fifth would not raise the majority
    ASSERT_TRUE(cluster.await(asked->remove(member.status().id, 5s)));
  }
}

TEST_F(Members, AWipedJoinerNamesTheRemedyOnceAndJoinsAfterIt) {
  SimulatedMember& old = cluster.members[2];
  old.crash(Crash::Kill);
  SimulatedMember& member = joiner();
  member.settings.address = old.settings.address;
  ASSERT_TRUE(member.start());
  timeline.run(5s);
  restart(cluster.members[0]);
  timeline.run(5s);
  EXPECT_EQ(member.status().problemCode, Error::Code::AddressTaken);
  EXPECT_TRUE(member.hasReported("remove member 3"));
  EXPECT_EQ(alarmsRaisedAt(member), 1);
  ASSERT_TRUE(cluster.await(leader().remove(3, 5s)));
  ASSERT_TRUE(votes(member));
  EXPECT_TRUE(member.status().alarms.empty());
}

}  // namespace
}  // namespace raft::node::simulator::members_test
