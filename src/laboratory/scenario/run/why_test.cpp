// Why something is not so: questions that operators of real clusters have asked.
#include <gtest/gtest.h>

#include "scenario/run/run.h"
#include "scenario/yaml.h"

namespace raft::scenario::why_test {
namespace {

// The reasons of the failed expectations, a line each, with an empty line between.
std::string whyOf(const std::string& text) {
  const bool own = text.starts_with("network:");
  const Read read = readYaml((own ? "" : "network: 2 ms\n") + text);
  for (const Mistake& mistake : read.mistakes) {
    ADD_FAILURE() << mistake.at.line << ": " << mistake.message << "\n" << text;
  }
  if (!read.scenario) return {};
  scenario::Run run(*read.scenario);
  run.finish();
  std::string out;
  for (const Failure& failure : run.result().failures) {
    if (!out.empty()) out += "\n";
    for (const std::string& sentence : failure.why) out += sentence + "\n";
  }
  return out;
}

// Ann leads from 14 ms; Dan and Eve are no members.
const std::string five = R"(
servers: [Ann, Bob, Cid, Dan, Eve]
members: [Ann, Bob, Cid]
first election timeout: {Ann: 10 ms}
steps:
)";

// … and is to go to {Ann Dan Eve}: the joint configuration stands at index 3.
const std::string joint = five + R"(
  - when: an entry commits
    members: {add: [Dan, Eve], remove: [Bob, Cid]}
)";

TEST(Why, AJointConfigurationNeedsAMajorityOfEachHalfForALeader) {
  EXPECT_EQ(whyOf(joint + R"(
  - when: Bob and Cid and Dan have entry 3
    crash: [Ann, Eve]
  - after: 2 s
    expect: there is a leader
)"),
            "No leader: only Bob, Cid and Dan run, 2 of 3 old and 1 of 3 new voters; a majority of "
            "each is needed (§5.2).\nAnn and Eve are down.\n");
}

TEST(Why, AJointConfigurationNeedsAMajorityOfEachHalfForACommit) {
  EXPECT_EQ(whyOf(joint + R"(
  - when: Ann has entry 3
    crash: [Dan, Eve]
    propose: SetX=2
  - after: 1 s
    expect: SetX=2 is committed
)"),
            "Entry 4^1 is on Ann, Bob and Cid, 3 of 3 old and 1 of 3 new voters; a majority of "
            "each is needed (§5.3).\nDan lacks it: Dan is down.\nEve lacks it: Eve is down.\n");
}

TEST(Why, AServerThatIsNoMemberIsSentNothing) {
  const std::string outside =
      "Dan is not a member: leader Ann uses the configuration {Ann Bob Cid} and sends it nothing "
      "(thesis §4.1).\n";
  EXPECT_EQ(whyOf(five + R"(
  - when: Ann is leader
    propose: SetX=1
  - after: 1 s
    expect: [SetX=1 is applied on Dan, Dan has SetX=1, X is 1 on Dan, Dan is leader]
)"),
            outside + "\n" + outside + "\n" + outside + "\n" + outside +
                "Dan has no vote and never starts an election (thesis §4.2.1).\n");
}

TEST(Why, ARemovedServerIsNoMemberAnyMore) {
  const std::string why = whyOf(five + R"(
  - when: an entry commits
    members: {remove: Cid}
  - after: 2 s
    expect: [Cid has entry 2, Cid is leader]
)");
  const std::string removed =
      "Cid is no longer a member: leader Ann uses the configuration {Ann Bob} and sends it nothing "
      "(thesis §4.1).\n";
  EXPECT_TRUE(why.starts_with(removed + "\n" + removed +
                              "Cid does not know that it was removed, and starts elections"))
      << why;
}

TEST(Why, AnEmptyDiskIsNotFilledAgainByTheLeaderThatHasItsWord) {
  EXPECT_EQ(
      whyOf(R"(
servers: [Ann, Bob, Cid]
first election timeout: {Ann: 10 ms}
steps:
  - when: Ann is leader
    propose: SetX=1
  - when: SetX=1 is applied everywhere
    disk: {Cid: is lost}
  - after: 20 ms
    restart: Cid
  - after: 1 s
    expect: SetX=1 is applied on Cid
violates: Durability
)"),
      "Cid has acknowledged 2^1 to leader Ann and lost it with its disk at 66 ms (thesis "
      "§3.8).\nAnn does not know that, so it does not send it again in term 1.\nA server that has "
      "lost its disk is a new one: remove Cid and add a server with another name.\n");
}

TEST(Why, ElectionsFailWhereVotesTakeLongerThanTimeouts) {
  const std::string question = "steps:\n  - at: 5 s\n    expect: there is a leader\n";
  const std::string fails = "No leader: the timing requirement fails (§5.6).\n";
  const std::string slow = whyOf("disk latency: 200 ms\n" + question);
  EXPECT_TRUE(slow.starts_with(fails +
                               "An election takes at least 404 ms (4 ms for messages, 400 ms for "
                               "writes), and an election timeout is 150 ms to 300 ms.\n"))
      << slow;
  const std::string impatient = whyOf(
      "disk latency: 60 ms\nwrite timeout: 50 ms\nsteps:\n  - at: 5 s\n    expect: A is "
      "leader\n");
  EXPECT_TRUE(impatient.starts_with(fails +
                                    "A write takes at least 60 ms on A, B and C, and the write "
                                    "timeout is 50 ms.\n"))
      << impatient;
}

TEST(Why, ACommandThatWaitsAtALeaderWithoutAMajorityIsFound) {
  EXPECT_EQ(whyOf(R"(
servers: [Ann, Bob, Cid]
first election timeout: {Ann: 10 ms}
steps:
  - when: there is a leader
    partition: [[leader], [others]]
  - after: 10 ms
    propose: put x 1
  - after: 80 ms
    expect: x is 1 on Bob
)"),
            "x is nothing on Bob: it has applied no command that writes it.\nBob has not applied "
            "2^1 (put x 1), which writes x.\nEntry 2^1 is on Ann, 1 of 3 servers; a majority is 2 "
            "(§5.3).\nBob lacks it: the links between Ann and Bob are down.\nCid lacks it: the "
            "links between Ann and Cid are down.\n");
}

TEST(Why, AReadWaitsForAnEntryOfTheLeadersTerm) {
  EXPECT_EQ(whyOf(R"(
first election timeout: {A: 10 ms}
no-op: off
steps:
  - when: A is leader
    read: x
  - after: 1 s
    expect: the read is answered
)"),
            "Leader A has committed no entry of its term 1 yet, so it does not know what is "
            "committed (thesis §6.4).\nIts log has no such entry before the next command, because "
            "A appends no no-op when it is elected (§8).\n");
}

TEST(Why, ARefusedChangeIsToldWithItsReason) {
  EXPECT_EQ(whyOf(five + R"(
  - when: Ann is leader
    members: {add: Dan}
  - after: 1 s
    expect: Dan is a voter
)"),
            "Dan is not a member.\nAnn refused at 14 ms to add Dan as a voter: it had committed no "
            "entry of its term 1 yet, and an earlier leader's change might still have been "
            "committed (thesis §4.1, as corrected in 2015).\n");
}

TEST(Why, AChangeThatWasLostWithItsLeaderIsToldAsLost) {
  EXPECT_EQ(whyOf("network: {latency: 2 ms, links: {Ann <-> Dan: 100 ms}}\n" + five + R"(
  - when: an entry commits
    members: {add: Dan}
  - when: Dan is a learner
    crash: Ann
  - when: there is a new leader
    within: 2 s
  - after: 2 s
    expect: [Dan is a voter, the membership change is complete]
)"),
            "Dan is a learner.\nAnn started at 18 ms to add Dan as a voter and lost its leadership "
            "at 22 ms, before that was complete.\nA later leader knows only what is in its log: "
            "ask it again (thesis §4.1).\n\nAnn started at 18 ms to add Dan as a voter and lost "
            "its leadership at 22 ms, before that was complete.\nA later leader knows only what is "
            "in its log: ask it again (thesis §4.1).\n");
}

TEST(Why, AClientWaitsForACommandThatIsNotCommitted) {
  const std::string why = whyOf(R"(
first election timeout: {A: 10 ms}
clients: [{start: 100 ms, requests: 1, timeout: 5 s}]
steps:
  - at: 90 ms
    crash: [B, C]
  - at: 1 s
    expect: client 1 is done
)");
  EXPECT_NE(why.find("Client 1 waits for c1.1, which A has appended as 2^1.\nEntry 2^1 is on A, 1 "
                     "of 3 servers; a majority is 2 (§5.3).\n"),
            why.npos)
      << why;
}

TEST(Why, AServerOfHigherPriorityWaitsForWhatIsCommitted) {
  const std::string why = whyOf(R"(
first election timeout: {A: 10 ms}
priority: {B: 1}
steps:
  - when: A is leader
    cut: A -> B
  - after: 100 ms
    expect: B is leader
)");
  EXPECT_NE(why.find("Leader A has the lower priority, 0 < 1, and cannot transfer leadership: A's "
                     "messages do not reach B (thesis §3.10).\n"),
            why.npos)
      << why;
}

}  // namespace
}  // namespace raft::scenario::why_test
