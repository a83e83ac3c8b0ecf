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

// Makes a member look to its peers like one of protocol version 1: its Hello names that version,
// and it neither sends nor awaits a later kind of packet. One would close its connection.
void playVersion1(SimulatedMember& member) {
  const auto isOfVersion1 = [](const Packet& packet) {
    return packet.index() <= Packet(Digest{}).index();
  };
  const auto nextPacket = [](std::string_view& bytes) -> std::optional<Packet> {
    const auto body = takeFrame(bytes, UINT32_MAX).value();
    return body ? wire::valueOf<Packet>(*body) : std::nullopt;
  };
  const auto append = [](Packet packet, std::string& out) {
    if (auto* hello = std::get_if<Hello>(&packet)) hello->version = 1;
    const std::uint64_t begin = beginFrame(out);
    out += wire::bytesOf(packet);
    endFrame(out, begin);
  };
  member.onSend = [=](std::string& out) {
    const std::string sent = std::exchange(out, {});
    std::string_view rest = sent;
    while (const std::optional<Packet> packet = nextPacket(rest)) {
      if (isOfVersion1(*packet)) append(*packet, out);
    }
  };
  member.onReceive = [=, unread = std::map<LinkId, std::string>()](LinkId link,
                                                                   std::string& bytes) mutable {
    std::string_view rest = unread[link].append(std::exchange(bytes, {}));
    while (const auto packet = nextPacket(rest)) {
      EXPECT_TRUE(isOfVersion1(*packet));
      append(*packet, bytes);
    }
    unread[link] = std::string(rest);
  };
}

void playPresentVersion(SimulatedMember& member) {
  member.onSend = [](std::string&) {};
  member.onReceive = [](LinkId, std::string_view) {};
}

class KnownFailureInUpgrade : public KnownFailure {
 protected:
  void SetUp() override {
    for (SimulatedMember& member : cluster.members) playVersion1(member);
    KnownFailure::SetUp();
  }

  // The member returns so late that it needs a snapshot. Then each one leads once, and all serve.
  void restart(SimulatedMember& member, const std::function<void(SimulatedMember&)>& play) {
    member.stop();
    ASSERT_TRUE(stops(member));
    leaveBehind(member);
    play(member);
    ASSERT_TRUE(member.start());
    for (SimulatedMember& next : cluster.members) {
      ASSERT_TRUE(read(member));
      ASSERT_TRUE(cluster.await(member.transfer(next.status().id, 5s)));
      for (SimulatedMember& each : cluster.members) ASSERT_TRUE(write(each, next.name()));
      expectEverywhere(next.name());
    }
    timeline.run(1s);
  }
  // Only members of version 2 report to each other.
  static std::int64_t reportsAt(const SimulatedMember& member) {
    const Status status = member.status();
    return std::ranges::count_if(status.members, [&](const MemberStatus& each) {
      return each.id != status.id && each.report;
    });
  }
};

TEST_F(KnownFailureInUpgrade, MembersOfTwoVersionsServeTogetherOnTheWayUpAndBack) {
  for (std::uint32_t i = 0; i < 3; ++i) {
    restart(cluster.members[i], playPresentVersion);
    EXPECT_EQ(reportsAt(cluster.members[0]), i);
  }
  for (std::uint32_t i = 2; i > 0; --i) {
    restart(cluster.members[i], playVersion1);
    EXPECT_EQ(reportsAt(cluster.members[0]), i - 1);
  }
  EXPECT_EQ(timeline.counters["snapshots fetched"], 5U);
}

}  // namespace
}  // namespace raft::node::simulator::known_cluster_failures_test
