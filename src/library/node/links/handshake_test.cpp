#include "node/links/handshake.h"

#include <gmock/gmock.h>

#include "node/host_test_support.h"
#include "raft/random.h"

namespace raft::node::handshake_test {
namespace {

using Next = Handshake::Next;
using Role = Handshake::Role;
using State = Handshake::State;
using Verdict = Admission::Kind;

// One side of a connection, in a cluster of "a:1" and "b:1".
struct Side final : IdleHost {
  Side(const std::string& address, std::string password) : password(std::move(password)) {
    roster =
        initialRoster({.address = address, .cluster = {"a:1", "b:1"}}, hashOf(address)).value();
  }
  bool hasPassword() const override { return !password.empty(); }
  bool checksCertificates() const override { return hasTls; }
  std::string sign(std::string_view text) override {
    return password.empty() ? "" : password + std::string(text);
  }
  std::string nonce() override { return roster.self.address; }

  std::string password;
  bool hasTls = false;
  Roster roster;
  Handshake::Context context{*this, roster, [] { return std::vector<Packet>{ProcessReport{}}; }};
};

// Passes packets on until one calls for more than waiting.
Next pass(Handshake& from, Handshake& to) {
  for (const Packet& packet : from.takePackets()) {
    const auto receive = [&](const auto& it) {
      if constexpr (requires { to.receive(it); }) return to.receive(it);
      return Next::Wait;
    };
    if (const Next next = std::visit(receive, packet); next != Next::Wait) return next;
  }
  return Next::Wait;
}

// Returns the proofs that the dialler and the acceptor have seen.
std::pair<Proof, Proof> proofsOf(const std::string& ofDialler, const std::string& ofAcceptor) {
  Side a("a:1", ofDialler);
  Side b("b:1", ofAcceptor);
  Handshake dialler(a.context, Role::Dialler);
  Handshake acceptor(b.context, Role::Acceptor);
  if (pass(dialler, acceptor) == Next::Wait) {
    EXPECT_EQ(acceptor.state(), State::Challenging);
    EXPECT_EQ(pass(acceptor, dialler), Next::Wait);
    EXPECT_EQ(pass(dialler, acceptor), Next::Decide);
  }
  acceptor.conclude(Verdict::Peer);
  EXPECT_EQ(pass(acceptor, dialler), Next::Decide);
  return {dialler.proof(), acceptor.proof()};
}

TEST(Handshake, EachSideLearnsWhetherTheOtherHasThePassword) {
  EXPECT_EQ(proofsOf("one", "one"), std::pair(Proof::Given, Proof::Given));
  EXPECT_EQ(proofsOf("one", "other"), std::pair(Proof::Wrong, Proof::Wrong));
  EXPECT_EQ(proofsOf("", "one"), std::pair(Proof::Wrong, Proof::None));
  EXPECT_EQ(proofsOf("one", ""), std::pair(Proof::None, Proof::None));
}

TEST(Handshake, AKnownIdentityIsJudgedOnlyWithItsProcess) {
  Side a("a:1", "");
  Side b("b:1", "");
  ASSERT_TRUE(mergeHello(b.roster, helloOf(a.roster)));
  Handshake dialler(a.context, Role::Dialler);
  Handshake acceptor(b.context, Role::Acceptor);
  EXPECT_EQ(pass(dialler, acceptor), Next::Wait);
  EXPECT_EQ(acceptor.state(), State::Claiming);
  EXPECT_EQ(pass(acceptor, dialler), Next::Decide);
  EXPECT_EQ(pass(dialler, acceptor), Next::Decide);
  EXPECT_TRUE(acceptor.process());
}

TEST(Handshake, ADeferredDiallerLearnsNoIdentityAndAWrongPasswordNoHello) {
  Side a("a:1", "");
  Side b("b:1", "");
  for (const Verdict verdict : {Verdict::Deferred, Verdict::WrongPassword}) {
    Handshake dialler(a.context, Role::Dialler);
    Handshake acceptor(b.context, Role::Acceptor);
    ASSERT_EQ(pass(dialler, acceptor), Next::Decide);
    acceptor.conclude(verdict);
    acceptor.greetAgain();
    pass(acceptor, dialler);
    EXPECT_TRUE(acceptor.isRefused());
    EXPECT_EQ(dialler.hello().from.identity, 0U);
    EXPECT_EQ(dialler.hello().cluster != 0, verdict == Verdict::Deferred);
  }
}

TEST(Handshake, AProbeEndsWithItsAnswer) {
  Side a("a:1", "");
  Handshake prober(a.context, Role::Prober);
  EXPECT_EQ(std::get<Hello>(prober.takePackets().at(0)).from.identity, 0U);
  EXPECT_FALSE(prober.hasAnswer());
  EXPECT_EQ(prober.receive(Hello{}), Next::Close);
  EXPECT_TRUE(prober.hasAnswer());
}

TEST(Handshake, APacketOutOfPlaceClosesTheConnection) {
  Side b("b:1", "one");
  Handshake acceptor(b.context, Role::Acceptor);
  EXPECT_EQ(acceptor.receive(PasswordChallenge{}), Next::Close);
  EXPECT_EQ(acceptor.receive(PasswordResponse{}), Next::Close);
  EXPECT_EQ(acceptor.receive(PasswordResult{}), Next::Close);
  EXPECT_EQ(acceptor.receive(ProcessReport{}), Next::Close);
  EXPECT_EQ(acceptor.receive(Hello{.from = {.identity = 7}}), Next::Wait);
  EXPECT_EQ(acceptor.receive(Hello{.from = {.identity = 9}}), Next::Close);
}

TEST(Handshake, UnderTlsTheAcceptorMustProveThePasswordToo) {
  Side a("a:1", "one");
  a.hasTls = true;
  Handshake dialler(a.context, Role::Dialler);
  dialler.receive(Hello{.from = {.id = 2}});
  EXPECT_EQ(dialler.proof(), Proof::None);
}

TEST(Handshake, AnotherProtocolGetsOnlyAnAnonymousHello) {
  Side a("a:1", "one");
  Side b("b:1", "one");
  ASSERT_TRUE(mergeHello(b.roster, helloOf(a.roster)));
  for (const std::uint32_t version : {oldestProtocolVersion - 1, protocolVersion + 1}) {
    Hello hello = helloOf(a.roster);
    hello.version = hello.oldestVersion = version;
    Handshake acceptor(b.context, Role::Acceptor);
    ASSERT_EQ(acceptor.receive(hello), Next::Decide);
    acceptor.conclude(Verdict::Refused);
    const std::vector<Packet> packets = acceptor.takePackets();
    ASSERT_EQ(packets.size(), 1U);
    EXPECT_TRUE(isBare(std::get<Hello>(packets[0])));
  }
}

TEST(Handshake, UnderTlsOnlyAnEmptyMemberWithoutAnyPasswordNeedsNoProof) {
  Side b("b:1", "one");
  b.hasTls = true;
  const auto proofOf = [&](ServerId id, const std::string& signature) {
    Handshake acceptor(b.context, Role::Acceptor);
    acceptor.receive(Hello{.cluster = b.roster.cluster, .from = {.id = id, .identity = 7}});
    acceptor.receive(PasswordResponse{.proof = signature});
    return acceptor.proof();
  };
  EXPECT_EQ(proofOf(0, ""), Proof::Given);
  EXPECT_EQ(proofOf(0, "other"), Proof::Wrong);
  EXPECT_EQ(proofOf(1, ""), Proof::None);
}

}  // namespace
}  // namespace raft::node::handshake_test
