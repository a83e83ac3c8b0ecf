#include "node/members/admission.h"

#include <utility>

#include <gmock/gmock.h>

namespace raft::node::admission_test {
namespace {

using enum Admission::Kind;

Roster founder(const std::string& address, std::uint64_t identity) {
  return initialRoster({.address = address, .cluster = {"a:1", "b:1"}}, identity).value();
}
Roster empty(std::uint64_t identity) {
  return initialRoster({.address = "c:1", .join = {"a:1"}}, identity).value();
}

// Member 1 is visited by member 2, whose identity it knows.
class Admitting : public testing::Test {
 protected:
  void SetUp() override { ASSERT_TRUE(mergeHello(roster, hello)); }
  Admission::Kind verdict() const { return admit(visit).kind; }

  Roster roster = founder("a:1", 11);
  Hello hello = helloOf(founder("b:1", 22));
  Visit visit{roster, hello};
};

TEST_F(Admitting, ClustersNeverMerge) {
  EXPECT_EQ(verdict(), Peer);
  hello.cluster += 2;
  EXPECT_EQ(verdict(), Refused);
}

TEST_F(Admitting, AMemberWithAnotherPasswordMustAnswerAtItsAddress) {
  visit.needsProof = true;
  visit.proof = Proof::Wrong;
  EXPECT_EQ(verdict(), Deferred);
  visit.dialledAddress = "b:1";
  EXPECT_EQ(verdict(), Peer);
}

TEST_F(Admitting, AMoveNeedsSilenceAndThePassword) {
  hello.from.address = "c:1";
  visit.needsProof = visit.mayStillAnswer = true;
  EXPECT_EQ(verdict(), Deferred);
  visit.mayStillAnswer = false;
  EXPECT_EQ(verdict(), WrongPassword);
  visit.proof = Proof::Given;
  EXPECT_EQ(verdict(), Peer);
  visit.hasAnsweringRival = true;
  EXPECT_EQ(verdict(), Deferred);
}

TEST_F(Admitting, AMovedMemberBesideItsCopyTakesOnlyPeersThatBothFind) {
  visit.ownCopyAddress = "d:1";
  visit.hasSelfMoved = true;
  EXPECT_EQ(verdict(), Peer);
  hello.from.address = "c:1";
  EXPECT_EQ(verdict(), Deferred);
  visit.hasSelfMoved = false;
  EXPECT_EQ(verdict(), Peer);
}

TEST_F(Admitting, ANewcomerNeedsThePassword) {
  hello = helloOf(empty(33));
  EXPECT_EQ(verdict(), Newcomer);
  visit.needsProof = true;
  EXPECT_EQ(verdict(), WrongPassword);
}

TEST_F(Admitting, AnEmptyMemberAsksOnlyAClusterThatItHasFound) {
  roster = empty(33);
  EXPECT_EQ(verdict(), Deferred);
  visit.isInvited = true;
  EXPECT_EQ(verdict(), Waiting);
}

TEST_F(Admitting, AFounderThatHasLostItsDirectoryKeepsNoId) {
  hello = helloOf(founder("b:1", 23));
  EXPECT_EQ(verdict(), Refused);
  hello = helloOf(std::exchange(roster, founder("b:1", 23)));
  EXPECT_EQ(verdict(), Replaced);
}

}  // namespace
}  // namespace raft::node::admission_test
