#include "explain/why.h"

#include <algorithm>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "trace/cluster_test_support.h"

namespace raft::explain::why_test {
namespace {

using std::chrono::milliseconds;
using testing::Contains;
using testing::ElementsAre;
using trace::Names;

// The rest of a view: accurate clocks, no latencies, and no requests of operators. It holds until
// the next call.
View viewOf(const std::vector<Server>& servers, View view) {
  static const Journal journal;
  static Log committed;
  const Server& knows = *std::ranges::max_element(servers, {}, &Server::commitIndex);
  committed = knows.log;
  committed.truncateFrom(knows.commitIndex + 1);
  for (const Server& server : servers) {
    view.servers.push_back(&server);
    view.due.push_back(server.deadline());
  }
  view.clocks.assign(servers.size(), view.now);
  view.latency.assign(servers.size(), std::vector<Duration>(servers.size()));
  view.writeTime.assign(servers.size(), Duration(0));
  view.journal = &journal;
  view.committed = &committed;
  return view;
}

// Five servers that can all talk, as followers of term 1 with the logs given; s1 may lead.
struct World {
  std::vector<Server> servers;
  ServerSet up = ServerSet::firstServers(5);
  ServerSet paused;
  std::vector<ServerSet> reaches = std::vector<ServerSet>(5, ServerSet::firstServers(5));

  explicit World(std::vector<Log> logs, Term term = 1) {
    Settings settings;
    settings.electionTimeoutMin = settings.electionTimeoutMax = milliseconds(100);
    for (std::uint32_t i = 0; i < 5; ++i) {
      servers.push_back(Server::startUnchecked(
          i + 1, ServerSet::firstServers(5), settings, i, Time(0),
          {.currentTerm = term, .votedFor = {}, .log = i < logs.size() ? logs[i] : Log{}}));
    }
  }
  Server& of(std::uint32_t id) { return servers[id - 1]; }
  Leader& lead(std::uint32_t id) {
    of(id).votedFor = ServerId(id);
    Leader leader;
    leader.progress.assign(5, Progress{.nextIndex = of(id).log.lastIndex() + 1});
    leader.of(id).matchIndex = of(id).log.lastIndex();
    of(id).role = leader;
    return *of(id).as<Leader>();
  }
  void separate(const ServerSet& one, const ServerSet& other) {
    for (ServerId a : one) {
      for (ServerId b : other) {
        reaches[a.value - 1].erase(b);
        reaches[b.value - 1].erase(a);
      }
    }
  }
  View view() const {
    return viewOf(servers, {.now = Time(0),
                            .up = up,
                            .paused = paused,
                            .reaches = reaches,
                            .names = Names({"A", "B", "C", "D", "E"})});
  }
};

TEST(Why, NoLeaderBecauseTooFewRun) {
  World world({});
  world.up = {1, 2};
  EXPECT_THAT(whyNoLeader(world.view()),
              ElementsAre("No leader: only A and B run, 2 of 5 servers; a majority is 3 (§5.2).",
                          "C, D and E are down."));
}

TEST(Why, NoLeaderBecauseNoneCanTalkWithAMajority) {
  World world({});
  world.separate({1, 2}, {3, 4, 5});
  world.separate({3, 4}, {5});
  EXPECT_THAT(
      whyNoLeader(world.view()),
      ElementsAre(
          "No leader: at most A and B reach each other, 2 of 5 servers; a majority is 3 (§5.2)."));
}

TEST(Why, NoLeaderBecauseVotesAreSplit) {
  World world({});
  for (std::uint32_t id : {1, 2}) {
    world.of(id).votedFor = ServerId(id);
    world.of(id).role = Candidate{.votesResponded = {id},
                                  .votesGranted = {id},
                                  .electionDeadline = milliseconds(200),
                                  .retryDeadline = milliseconds(150)};
  }
  const Answer answer = whyNoLeader(world.view());
  EXPECT_EQ(answer[0], "No leader yet: the votes of term 1 are split: A for A, B for B (§5.2).");
}

const std::string waiting =
    "No leader yet: no server asks for votes before its election timeout (§5.2).";

TEST(Why, NoLeaderYet) {
  World world({});
  View view = world.view();
  EXPECT_THAT(whyNoLeader(view), ElementsAre(waiting));
  view.forecast = [] { return Forecast{.server = 3, .time = milliseconds(100)}; };
  EXPECT_THAT(
      whyNoLeader(view),
      ElementsAre(
          waiting,
          "If nothing intervenes, the next election timeout, that of C, elapses at 100 ms."));
}

TEST(Why, LeadersChangeBecauseHeartbeatsAreRarerThanTimeouts) {
  World world({}, 7);
  for (Server& server : world.servers) server.settings.heartbeatInterval = milliseconds(500);
  world.lead(1);
  EXPECT_THAT(whyInTerm(world.view(), 1),
              ElementsAre("A is in term 7, because it started an election in it (§5.2).",
                          "The timing requirement fails (§5.6): a leader sends heartbeats every "
                          "500 ms, but a follower starts an election after 100 ms without one."));
}

TEST(Why, NoLeaderBecauseMessagesTakeLongerThanTimeouts) {
  World world({});
  View view = world.view();
  view.latency.assign(5, std::vector<Duration>(5, milliseconds(60)));
  const Answer answer = whyNoLeader(view);
  EXPECT_THAT(answer, testing::Contains("An election takes at least 120 ms for messages, and an "
                                        "election timeout is 100 ms."));
  view.latency.assign(5, std::vector<Duration>(5, milliseconds(20)));
  EXPECT_THAT(whyNoLeader(view), ElementsAre(waiting));
}

TEST(Why, ALeaderThatCanCommitNothing) {
  World world({});
  world.lead(1);
  world.separate({1, 2}, {3, 4, 5});
  EXPECT_THAT(whyNoLeader(world.view()),
              ElementsAre("A leads term 1 but cannot commit: with B it has 2 of 5 servers; a "
                          "majority is 3 (§5.3)."));
}

TEST(Why, NotCommittedBecauseTooFewHoldIt) {
  const Log log{{1, "x"}};
  World world({log, log});
  world.lead(1);
  world.up = {1, 2, 3, 4};
  world.separate({1}, {4});
  EXPECT_THAT(
      whyNotCommitted(world.view(), 1),
      ElementsAre("Entry 1^1 is on A and B, 2 of 5 servers; a majority is 3 (§5.3).",
                  "C's log ends at index 0; A is bringing it up to date (§5.3).",
                  "D lacks it: the links between A and D are down.", "E lacks it: E is down."));
}

TEST(Why, NotCommittedBecauseOfAnEarlierTerm) {
  const Log log{{1, "x"}, {2, "y"}};
  World world({log, log, log}, 4);
  Leader& leader = world.lead(1);
  leader.of(2).matchIndex = leader.of(3).matchIndex = 2;
  EXPECT_THAT(
      whyNotCommitted(world.view(), 2),
      ElementsAre("Entry 2^2 is from term 2, and a leader counts copies only of entries from its "
                  "current term, here 4 (§5.4.2).",
                  "Leader A has no such entry yet. Committing one also commits all before it.",
                  "Entry 2^2 is on A, B and C, 3 of 5 servers, a majority (§5.3)."));
}

TEST(Why, NotCommittedBecauseTheLeaderDoesNotKnow) {
  const Log log{{1, "x"}};
  World world({log, log, log});
  world.lead(1).of(2).matchIndex = 1;
  EXPECT_THAT(whyNotCommitted(world.view(), 1),
              ElementsAre("Leader A has not heard yet that C holds entry 1^1 (§5.3).",
                          "Entry 1^1 is on A, B and C, 3 of 5 servers, a majority (§5.3)."));
}

TEST(Why, NotCommittedBecauseThereIsNoSuchEntry) {
  World world({Log{{1, "x"}}});
  world.lead(1);
  EXPECT_THAT(whyNotCommitted(world.view(), 7),
              ElementsAre("There is no entry at index 7: leader A's log ends in 1^1."));
  EXPECT_THAT(whyNotCommitted(world.view(), 0), testing::SizeIs(1));
}

TEST(Why, CommittedAfterAll) {
  const Log log{{1, "x"}};
  World world({log, log, log});
  world.lead(1);
  world.of(1).commitIndex = 1;
  EXPECT_THAT(whyNotCommitted(world.view(), 1),
              ElementsAre("Entry 1^1 is committed, and A knows it.",
                          "It is on A, B and C, 3 of 5 servers, a majority (§5.3)."));
}

TEST(Why, CommittedAlthoughNoRunningServerKnows) {
  const Log log{{1, "x"}};
  World world({log, log, log}, 2);
  world.of(1).commitIndex = 1;
  world.up.erase(1);
  const std::string committed = "Entry 1^1 is committed, but no running server knows it.";
  const std::string held = "It is on A, B and C, 3 of 5 servers, a majority (§5.3).";
  EXPECT_THAT(whyNotCommitted(world.view(), 1), ElementsAre(committed, held));
  world.of(1).commitIndex = 0;  // it restarts
  world.up.insert(1);
  View view = world.view();
  EXPECT_THAT(whyNotCommitted(view, 1), testing::Not(testing::Contains(committed)));
  view.committed = &log;
  EXPECT_THAT(whyNotCommitted(view, 1), ElementsAre(committed, held));
}

TEST(Why, NoVoteForAStaleLog) {
  World world({Log{{1, "x"}}, Log{{2, "y"}}}, 3);
  world.of(1).votedFor = ServerId{1};
  world.of(1).role = Candidate{.votesResponded = {1}, .votesGranted = {1}};
  EXPECT_THAT(whyNoVote(world.view(), 2, 1),
              ElementsAre("B's log is more up-to-date, ending in 1^2, A's in 1^1 (§5.4.1)."));
  world.of(2).votedFor = ServerId{3};
  EXPECT_THAT(whyNoVote(world.view(), 2, 1),
              testing::Contains("B has already voted for C in term 3 (§5.2)."));
}

TEST(Why, NotLeaderAndLeader) {
  World world({});
  world.lead(1);
  world.of(2).role = Follower{.leaderId = ServerId{1}};
  world.of(2).votedFor = world.of(3).votedFor = ServerId{1};
  EXPECT_THAT(whyRole(world.view(), 2), ElementsAre("B follows A, the leader of term 1 (§5.2)."));
  EXPECT_THAT(
      whyRole(world.view(), 1),
      ElementsAre("A leads term 1: a majority voted for it (§5.2). A, B and C still know that."));
}

// By the server's own clock: the world's may be far ahead of it.
TEST(Why, NoVoteFromAServerThatHearsALeader) {
  World world({});
  world.of(2).settings.beyond.leaderStickiness = true;
  world.of(2).role =
      Follower{.leaderId = ServerId{1}, .beyond = {.withholdVotesUntil = milliseconds(50)}};
  const auto content = testing::Contains(
      "B has heard from leader A within the last 100 ms, and votes for no other server (thesis "
      "§4.2.3).");
  View view = world.view();
  view.now = milliseconds(60);
  view.clocks.assign(5, milliseconds(40));
  EXPECT_THAT(whyNoVote(view, 2, 3), content);
  view.clocks.assign(5, milliseconds(50));
  EXPECT_THAT(whyNoVote(view, 2, 3), testing::Not(content));
}

TEST(Why, InTerm) {
  World world({});
  EXPECT_THAT(whyInTerm(world.view(), 1),
              ElementsAre("A is in term 1, learned from a message or its disk (§5.1)."));
  world.lead(1);
  world.of(2).role = Follower{.leaderId = ServerId{1}};
  world.of(3).votedFor = ServerId{1};
  world.of(4).currentTerm = 0;
  EXPECT_THAT(whyInTerm(world.view(), 1),
              ElementsAre("A is in term 1, because it started an election in it (§5.2)."));
  EXPECT_THAT(whyInTerm(world.view(), 2),
              ElementsAre("B is in term 1, the term of its leader A (§5.1)."));
  EXPECT_THAT(whyInTerm(world.view(), 3),
              ElementsAre("C is in term 1, in which it has voted for A (§5.2)."));
  EXPECT_THAT(whyInTerm(world.view(), 4),
              ElementsAre("D is in term 0, because it has heard of no election yet (§5.1).",
                          "There is a newer term 1, but D has not learned of it (§5.1)."));
}

TEST(Why, LogsDiffer) {
  World world({Log{{1, "x"}, {1, "y"}}, Log{{1, "x"}, {2, "z"}}, Log{{1, "x"}}});
  EXPECT_THAT(whyLogsDiffer(world.view(), 1, 2),
              ElementsAre("The logs of A and B match up to 1^1 (§5.3).",
                          "At index 2 A has 2^1 and B has 2^2: two leaders created them, and at "
                          "most one of the two may be committed.",
                          "There is no leader to make them equal."));
  EXPECT_THAT(whyLogsDiffer(world.view(), 1, 3), testing::Contains("C lacks 2^1."));
  EXPECT_THAT(whyLogsDiffer(world.view(), 4, 5),
              ElementsAre("The logs of D and E are equal: empty."));
}

TEST(Why, NotApplied) {
  const Log log{{1, "x"}};
  World world({log, log});
  world.lead(1);
  world.of(1).commitIndex = world.of(1).lastApplied = 1;
  EXPECT_THAT(whyNotApplied(world.view(), 1, 1), ElementsAre("A has applied index 1."));
  EXPECT_THAT(
      whyNotApplied(world.view(), 2, 1),
      ElementsAre(
          "B has 1^1, but has yet to learn from an AppendEntries that it is committed (§5.3)."));
  EXPECT_THAT(whyNotApplied(world.view(), 3, 1), ElementsAre("C does not have 1^1 yet (§5.3)."));
  world.up.erase(1);
  EXPECT_THAT(
      whyNotApplied(world.view(), 2, 1),
      testing::Contains("Entry 1^1 is committed, but there is no leader to tell B (§5.3)."));
  world.lead(2);
  EXPECT_THAT(whyNotApplied(world.view(), 3, 1),
              ElementsAre("Entry 1^1 is committed, but leader B does not know that before it "
                          "commits an entry of its own term (§5.4.2)."));
}

TEST(Why, AnEntryIsHeldBackBecauseTooManyMessagesAreUnanswered) {
  trace::Observer nobody;
  Settings settings;
  settings.beyond.noopAtElection = false;
  settings.beyond.maxMessagesInFlight = 2;
  trace::TestCluster cluster(nobody, {{}, {}, {}}, settings,
                             {milliseconds(10), milliseconds(700), milliseconds(800)});
  cluster.runUntil(milliseconds(30));
  for (const char* command : {"1", "2", "3", "4"}) cluster.give(1, Propose{{command}});
  const View view = viewOf(cluster.servers, {.now = cluster.now,
                                             .up = cluster.running,
                                             .reaches = cluster.reaches,
                                             .names = Names({"A", "B", "C"})});
  EXPECT_THAT(whyNotCommitted(view, 4),
              Contains("B's log ends at index 0; A waits, because 2 messages are unanswered, the "
                       "limit (thesis §10.2.2)."));
}

}  // namespace
}  // namespace raft::explain::why_test
