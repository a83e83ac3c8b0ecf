// Tests single rules on one node, then whole clusters, then random faults.
//   g++ -std=c++17 -o tests tests.cpp && ./tests
#include "cluster.h"

using Commands = std::vector<std::string>;

// Ends the test unless the condition holds, and names its line.
#define CHECK(...) check((__VA_ARGS__), #__VA_ARGS__, __LINE__)
void check(bool holds, const char* condition, int line) {
  if (!holds) throw std::runtime_error("tests.cpp:" + std::to_string(line) + ": " + condition);
}

std::ostream silent(nullptr);  // give a Cluster std::cout instead to watch its test

// ---- One node: time stands still, and the test writes the messages of B and C ----

// Gives A a log with entries of these terms, as leader B would.
Node& followerWithLog(Cluster& cluster, const std::vector<int>& terms) {
  AppendEntries request{terms.back(), "B", 0, 0, {}, 0};
  for (const int term : terms) request.entries.push_back({term, "old"});
  cluster.node("A").onMessage("B", request);
  return cluster.node("A");
}

void votesOnceInATermEvenAfterACrash() {
  Cluster cluster(3, 1, silent);
  cluster.node("A").onMessage("B", RequestVote{1, "B", 0, 0});
  cluster.stop("A");
  cluster.start("A");
  cluster.node("A").onMessage("C", RequestVote{1, "C", 0, 0});
  CHECK(cluster.node("A").votedFor == "B");
}

void votesOnlyForAnUpToDateLog() {
  Cluster cluster(3, 1, silent);
  Node& a = followerWithLog(cluster, {1, 2, 2});
  a.onMessage("C", RequestVote{4, "C", 9, 1});  // longer, but older
  a.onMessage("C", RequestVote{4, "C", 2, 2});  // as new, but shorter
  CHECK(a.votedFor.empty());
  a.onMessage("C", RequestVote{4, "C", 1, 3});  // shorter, but newer
  CHECK(a.votedFor == "C");
}

void ignoresMessagesOfOlderTerms() {
  Cluster cluster(3, 1, silent);
  Node& a = followerWithLog(cluster, {2});
  a.onMessage("C", RequestVote{1, "C", 1, 2});
  a.onMessage("C", AppendEntries{1, "C", 0, 0, {{1, "stale"}}, 0});
  CHECK(a.votedFor.empty() && a.log.at(0).term == 2);
  a.onTimeout();
  a.onMessage("C", RequestVoteResponse{2, true});
  CHECK(a.role == Role::Candidate);
  a.onMessage("C", RequestVoteResponse{3, true});
  a.onMessage("C", AppendEntriesResponse{2, true, 1});
  CHECK(a.role == Role::Leader && a.matchIndex.at("C") == 0);
}

void keepsButDoesNotCommitEntriesBeyondARequest() {
  Cluster cluster(3, 1, silent);
  Node& a = followerWithLog(cluster, {1, 1, 1});
  a.onMessage("C", AppendEntries{2, "C", 0, 0, {{1, "old"}}, 3});
  CHECK(a.log.size() == 3 && a.commitIndex == 1);
}

void commitsAnOldEntryOnlyWithANewOne() {
  Cluster cluster(3, 1, silent);
  Node& a = followerWithLog(cluster, {1});
  a.onTimeout();
  a.onMessage("C", RequestVoteResponse{2, true});
  a.onMessage("C", AppendEntriesResponse{2, true, 1});
  CHECK(a.commitIndex == 0);
  cluster.sendCommand("new", "A");
  a.onMessage("C", AppendEntriesResponse{2, true, 2});
  CHECK(cluster.applied("A") == Commands{"old", "new"});
}

// ---- Whole clusters ----

void heartbeatsKeepOneLeader() {
  Cluster cluster(3, 1, silent);
  cluster.setTimer("A", 10);
  cluster.runFor(3000);
  for (const NodeId& id : cluster.ids) {
    CHECK(cluster.node(id).leaderId == "A" && cluster.node(id).currentTerm == 1);
  }
}

void randomTimeoutsEndASplitVote() {
  Cluster cluster(3, 1, silent);
  for (const NodeId& id : cluster.ids) cluster.setTimer(id, 10);
  cluster.runFor(100);
  CHECK(cluster.leader().empty());
  cluster.runFor(1000);
  CHECK(!cluster.leader().empty());
}

void halfOfTheNodesCommitNothing() {
  Cluster cluster(4, 1, silent);
  cluster.setTimer("A", 10);
  cluster.runFor(30);
  cluster.partition({"A", "B"});
  cluster.sendCommand("SetX=10", "A");
  cluster.runFor(1000);
  CHECK(cluster.acknowledged.empty() && cluster.leader() == "A");
}

// ---- Random faults ----

// Remembers a whole run, to check Election Safety and State Machine Safety (Figure 3).
struct History {
  std::map<int, NodeId> leaders;  // by term
  Commands applied;               // the first command that any node applied at each index

  void observe(Cluster& cluster) {
    for (const NodeId& id : cluster.ids) {
      if (cluster.isRunning(id) && cluster.node(id).role == Role::Leader) {
        leaders.emplace(cluster.node(id).currentTerm, id);  // keeps an earlier one
        CHECK(leaders.at(cluster.node(id).currentTerm) == id);
      }
      for (std::size_t i = 0; i < cluster.applied(id).size(); ++i) {
        if (i == applied.size()) applied.push_back(cluster.applied(id)[i]);
        CHECK(cluster.applied(id)[i] == applied[i]);
      }
    }
  }
};

void actAtRandom(Cluster& cluster, std::mt19937& dice) {
  const NodeId one = cluster.ids[dice() % cluster.ids.size()];
  const NodeId other = cluster.ids[dice() % cluster.ids.size()];
  if (!cluster.isRunning(one)) return cluster.start(one);
  switch (dice() % 12) {
    case 0: return cluster.stop(one);
    case 1: return cluster.partition({one, other});
    case 2: return cluster.heal();
    case 3: return cluster.setLatency(one, other, 1 + static_cast<int>(dice() % 40));
    case 4: return cluster.setTimer(one, 1);
    default: return cluster.sendCommand("SetX=" + std::to_string(dice()), one);
  }
}

void runWithFaults(unsigned seed) {
  Cluster cluster(3 + static_cast<int>(seed % 3), seed, silent);
  std::mt19937 dice(seed);
  History history;
  for (int step = 0; step < 300; ++step) {
    actAtRandom(cluster, dice);
    cluster.runFor(10);
    history.observe(cluster);
  }
  cluster.heal();
  for (const NodeId& id : cluster.ids) {
    if (!cluster.isRunning(id)) cluster.start(id);
  }
  cluster.runFor(2000);
  cluster.sendCommand("last", cluster.leader());
  cluster.runFor(1000);
  history.observe(cluster);
  CHECK(!cluster.acknowledged.empty() && cluster.acknowledged.back() == "last");
  for (const NodeId& id : cluster.ids) CHECK(cluster.applied(id) == history.applied);
  for (const std::string& command : cluster.acknowledged) {
    CHECK(std::count(history.applied.begin(), history.applied.end(), command) == 1);
  }
}

void faultsLoseNoAcknowledgedCommand() {
  for (unsigned seed = 1; seed <= 50; ++seed) {
    try {
      runWithFaults(seed);
    } catch (const std::exception& error) {
      throw std::runtime_error("seed " + std::to_string(seed) + ": " + error.what());
    }
  }
}

int main() {
  int passed = 0;
  int failed = 0;
  const auto run = [&](const char* name, void (*test)()) {
    try {
      test();
      ++passed;
    } catch (const std::exception& error) {
      std::cout << name << " failed: " << error.what() << '\n';
      ++failed;
    }
  };
#define RUN(test) run(#test, test)
  RUN(votesOnceInATermEvenAfterACrash);
  RUN(votesOnlyForAnUpToDateLog);
  RUN(ignoresMessagesOfOlderTerms);
  RUN(keepsButDoesNotCommitEntriesBeyondARequest);
  RUN(commitsAnOldEntryOnlyWithANewOne);
  RUN(heartbeatsKeepOneLeader);
  RUN(randomTimeoutsEndASplitVote);
  RUN(halfOfTheNodesCommitNothing);
  RUN(faultsLoseNoAcknowledgedCommand);
  std::cout << passed << " passed, " << failed << " failed\n";
  return failed == 0 ? 0 : 1;
}
