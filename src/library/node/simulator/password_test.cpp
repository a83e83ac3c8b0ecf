// The password between members.
#include "node/simulator/members_fixture.h"
#include "node/wire/frame.h"
#include "node/wire/protocol.h"
#include "raft/wire.h"

namespace raft::node::simulator::password_test {
namespace {

// Calls `change` with each packet that the member sends.
void tap(SimulatedMember& member, const std::function<void(Packet&)>& change) {
  member.onSend = [change](std::string& out) {
    const std::string sent = std::exchange(out, {});
    std::string_view rest = sent;
    while (const auto body = takeFrame(rest, UINT32_MAX).value_or(std::nullopt)) {
      Packet packet = wire::valueOf<Packet>(*body).value_or(Ping{});
      change(packet);
      const std::uint64_t begin = beginFrame(out);
      out += wire::bytesOf(packet);
      endFrame(out, begin);
    }
  };
}

class WithPassword : public Members {
 protected:
  void SetUp() override {
    cluster.setPassword("right");
    Members::SetUp();
  }
  // The member gets neither an id, nor data, nor an identity.
  void expectStaysOut(SimulatedMember& member) {
    member.isChecked = false;
    member.onReceive = [unread = std::map<LinkId, std::string>()](LinkId link,
                                                                  std::string_view bytes) mutable {
      std::string_view rest = unread[link].append(bytes);
      while (const auto body = takeFrame(rest, UINT32_MAX).value_or(std::nullopt)) {
        const Packet packet = wire::valueOf<Packet>(*body).value_or(Ping{});
        const auto* hello = std::get_if<Hello>(&packet);
        EXPECT_TRUE(!hello || (hello->from.identity == 0 && hello->members.empty()));
      }
      unread[link] = std::string(rest);
    };
    ASSERT_TRUE(member.start());
    timeline.run(5s);
    EXPECT_EQ(member.status().lastApplied, Index{0});
    EXPECT_EQ(leader().status().members.size(), 3U);
  }
};

TEST_F(WithPassword, AJoinerWithoutItStaysOutAndSaysWhy) {
  for (const char* password : {"wrong", ""}) {
    SimulatedMember& member = joiner();
    member.password = password;
    expectStaysOut(member);
    EXPECT_TRUE(member.hasReported("password"));
  }
}

TEST_F(WithPassword, AnEarlierReleaseOrAClaimedIdDoesNotOpenTheDoor) {
  SimulatedMember& old = joiner();
  tap(old, [](Packet& packet) {
    if (auto* hello = std::get_if<Hello>(&packet)) hello->version = 3;
  });
  expectStaysOut(old);

  SimulatedMember& claimant = joiner();
  claimant.password = "";
  tap(claimant, [id = leader().status().cluster](Packet& packet) {
    auto* hello = std::get_if<Hello>(&packet);
    if (hello == nullptr) return;
    hello->cluster = id;
    hello->from.id = 9;
  });
  expectStaysOut(claimant);
}

TEST_F(WithPassword, AMemberOfAnOlderReleaseIsRefusedWithTheWayOut) {
  for (const std::uint32_t version : {1U, oldestProtocolVersion - 1}) {
    SimulatedMember& old = follower();
    old.crash(Crash::Kill);
    tap(old, [version](Packet& packet) {
      if (auto* hello = std::get_if<Hello>(&packet)) hello->version = version;
    });
    ASSERT_TRUE(old.start());
    EXPECT_FALSE(read(old));
    EXPECT_TRUE(leader().hasReported("Upgrade all members to 0.17.0 first, or stop all members"));
    tap(old, [](Packet&) {});
    restart(old);
    EXPECT_TRUE(write(old));
  }
}

TEST_F(WithPassword, AProofServesOnce) {
  PasswordResponse recorded;
  SimulatedMember& member = joiner();
  tap(member, [&](Packet& packet) {
    auto* response = std::get_if<PasswordResponse>(&packet);
    if (response == nullptr) return;
    if (recorded.proof.empty()) {
      recorded = std::exchange(*response, {});
    } else {
      *response = recorded;
    }
  });
  expectStaysOut(member);
  timeline.run(5s);
  EXPECT_EQ(member.status().id, ServerId{0});
}

TEST_F(WithPassword, AddAdmitsOnlyAMemberThatHasIt) {
  for (const std::string_view password : {"wrong", "", "right"}) {
    SimulatedMember& member = cluster.newMember();
    member.password = password;
    ASSERT_TRUE(member.start());
    const bool isAdded = cluster.await(leader().add(member.settings.address, 3s)).has_value();
    EXPECT_EQ(isAdded, password == "right");
    EXPECT_NE(member.hasReported("password"), isAdded);
  }
}

TEST_F(WithPassword, MembersStayTogetherWhileItChanges) {
  for (SimulatedMember& member : cluster.members) {
    member.password = "new";
    restart(member);
    for (SimulatedMember& each : cluster.members) ASSERT_TRUE(write(each));
  }
  SimulatedMember& member = joiner();
  member.password = "new";
  ASSERT_TRUE(member.start());
  EXPECT_TRUE(votes(member));
}

TEST_F(WithPassword, WithAnAdminPasswordOnlyThatAdmits) {
  for (SimulatedMember& member : cluster.members) {
    member.addAdminPassword("admin");
    restart(member);
    for (SimulatedMember& each : cluster.members) ASSERT_TRUE(write(each));
  }
  for (const std::string_view admin : {"", "guessed"}) {
    SimulatedMember& client = joiner();
    if (!admin.empty()) client.addAdminPassword(std::string(admin));
    expectStaysOut(client);
    EXPECT_TRUE(client.hasReported("admin password"));
  }
  SimulatedMember& member = joiner();
  member.addAdminPassword("admin");
  ASSERT_TRUE(member.start());
  EXPECT_TRUE(votes(member));
}

TEST_F(WithPassword, AddTakesNoProofOfTheClientPasswordForTheAdmins) {
  for (SimulatedMember& member : cluster.members) member.addAdminPassword("admin");
  SimulatedMember& client = cluster.newMember();
  ASSERT_TRUE(client.start());
  EXPECT_FALSE(cluster.await(leader().add(client.settings.address, 3s)));
  EXPECT_EQ(client.status().lastApplied, Index{0});
}

TEST_F(WithPassword, AMemberWithAnAdminPasswordJoinsThoseThatHaveYetToGetIt) {
  SimulatedMember& upgraded = follower();
  upgraded.addAdminPassword("admin");
  restart(upgraded);
  SimulatedMember& member = joiner();
  member.settings.join = {leader().settings.address};
  member.addAdminPassword("admin");
  ASSERT_TRUE(member.start());
  EXPECT_TRUE(votes(member));
  EXPECT_TRUE(write(member));
}

}  // namespace
}  // namespace raft::node::simulator::password_test
