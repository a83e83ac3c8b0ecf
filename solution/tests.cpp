// Tests single rules on one node, then whole clusters, then random faults.
//   g++ -std=c++23 -o tests tests.cpp && ./tests
// `./tests 7` prints the run with random faults of seed 7.
#include "cluster.h"

using Commands = std::vector<std::string>;

// Ends the test unless the condition holds, and names its line.
#define CHECK(...) check((__VA_ARGS__), #__VA_ARGS__, __LINE__)
void check(bool holds, const char* condition, int line) {
  if (!holds) throw std::runtime_error(std::format("tests.cpp:{}: {}", line, condition));
}

std::ostream silent(nullptr);  // give a Cluster std::cout instead to watch its test
std::string program;           // as it was called

// ---- One node: time stands still, and the test writes the messages of the others ----

// Node A, on a host that records what it does. Each message must follow the write of A's state.
struct Probe : Host {
  PersistentState disk;
  std::map<NodeId, Message> sent;  // the latest message to each peer
  int timer = 0;
  Commands applied;
  std::vector<RequestId> acknowledged;
  Node node;

  // A follower whose log has entries of these terms. It is in the last one's term.
  explicit Probe(const std::vector<int>& terms, const std::vector<NodeId>& peers = {"B", "C"})
      : disk(withLog(terms)), node("A", peers, disk, *this) {}
  static PersistentState withLog(const std::vector<int>& terms) {
    PersistentState state{.currentTerm = terms.back(), .votedFor = "", .log = {}};
    for (const int term : terms) state.log.push_back({.term = term, .command = "old"});
    return state;
  }

  // Afterwards, `sent` and `timer` show only the reaction to this message.
  void deliver(const NodeId& from, const Message& message) {
    sent.clear();
    timer = 0;
    node.onMessage(from, message);
  }
  template <class Type>
  Type sentTo(const NodeId& peer) {
    CHECK(sent.contains(peer) && std::holds_alternative<Type>(sent[peer]));
    return std::get<Type>(sent[peer]);
  }
  // {term, candidateId, lastLogIndex, lastLogTerm}
  bool grants(const RequestVote& request) {
    deliver(request.candidateId, request);
    CHECK(sentTo<RequestVoteResponse>(request.candidateId).term == node.currentTerm);
    return sentTo<RequestVoteResponse>(request.candidateId).voteGranted;
  }
  // {term, leaderId, prevLogIndex, prevLogTerm, entries, leaderCommit}
  bool accepts(const AppendEntries& request) {
    deliver(request.leaderId, request);
    CHECK(sentTo<AppendEntriesResponse>(request.leaderId).term == node.currentTerm);
    return sentTo<AppendEntriesResponse>(request.leaderId).success;
  }
  void elect() {
    node.onTimeout();
    deliver("B", RequestVoteResponse{.term = node.currentTerm, .voteGranted = true});
    CHECK(node.role == Role::Leader);
  }

  void send(const NodeId& to, const Message& message) override {
    CHECK(disk.currentTerm == node.currentTerm && disk.votedFor == node.votedFor);
    CHECK(disk.log.size() == node.log.size() && disk.log.back().term == node.log.back().term);
    sent[to] = message;
  }
  void persist(const PersistentState& state) override { disk = state; }
  void setTimer(int milliseconds) override { timer = milliseconds; }
  int random(int min, int /*max*/) override { return min; }
  void apply(int /*index*/, const std::string& command) override { applied.push_back(command); }
  void acknowledge(RequestId request) override { acknowledged.push_back(request); }
  void print(const std::string& /*event*/) override {}
};

void aCandidateVotesForItselfAndAsksTheOthers() {
  Probe a({1, 1, 2});
  CHECK(std::exchange(a.timer, 0) >= minElectionTimeout);
  a.node.onTimeout();
  const auto request = a.sentTo<RequestVote>("C");
  CHECK(request.term == 3 && request.lastLogIndex == 3 && request.lastLogTerm == 2);
  CHECK(a.timer >= minElectionTimeout);
  CHECK(!a.grants({3, "B", 3, 2}));
}

void votesForOneCandidateInATerm() {
  Probe a({1});
  CHECK(a.grants({2, "B", 1, 1}) && a.timer >= minElectionTimeout);
  CHECK(a.accepts({2, "B", 1, 1, {}, 0}));
  CHECK(!a.grants({2, "C", 1, 1}) && a.timer == 0);
  CHECK(a.grants({2, "B", 1, 1}));  // a duplicate
  CHECK(a.grants({3, "C", 1, 1}));
}

void votesOnlyForAnUpToDateLog() {
  Probe a({1, 2, 2});
  CHECK(!a.grants({4, "C", 9, 1}) && a.timer == 0);  // longer, but older
  CHECK(!a.grants({4, "C", 2, 2}));                  // as new, but shorter
  CHECK(a.grants({4, "C", 1, 3}));                   // shorter, but newer
}

void countsEachVoteOfThisTermOnce() {
  Probe a({1}, {"B", "C", "D", "E"});
  a.node.onTimeout();
  a.deliver("E", RequestVoteResponse{.term = 2, .voteGranted = true});
  a.node.onTimeout();
  a.deliver("D", RequestVoteResponse{.term = 2, .voteGranted = true});
  a.deliver("C", RequestVoteResponse{.term = 3, .voteGranted = false});
  a.deliver("B", RequestVoteResponse{.term = 3, .voteGranted = true});
  a.deliver("B", RequestVoteResponse{.term = 3, .voteGranted = true});
  CHECK(a.node.role == Role::Candidate);
  a.deliver("D", RequestVoteResponse{.term = 3, .voteGranted = true});
  CHECK(a.node.role == Role::Leader && a.timer == heartbeatInterval);
  CHECK(a.sentTo<AppendEntries>("E").prevLogIndex == 1);
  a.deliver("E", RequestVoteResponse{.term = 3, .voteGranted = true});
  CHECK(a.sent.empty());  // it does not become leader again
}

void aCandidateFollowsTheLeaderOfItsTerm() {
  Probe a({1});
  a.node.onTimeout();
  CHECK(!a.accepts({2, "B", 5, 1, {}, 0}));  // even if their logs differ
  CHECK(a.node.role == Role::Follower && a.timer >= minElectionTimeout);
  a.node.onCommand(7, "new");
  CHECK(a.node.log.size() == 1);
  a.node.onTimeout();
  CHECK(a.node.leaderId.empty());
}

void aLeaderStepsDownForANewerTerm() {
  Probe a({1});
  a.elect();
  a.node.onCommand(7, "lost");
  a.deliver("B", AppendEntriesResponse{.term = 3, .success = false});
  CHECK(a.node.role == Role::Follower && a.timer >= minElectionTimeout && a.sent.empty());
  CHECK(a.node.leaderId.empty());
  CHECK(a.accepts({3, "C", 1, 1, {{3, "other"}}, 2}));
  CHECK(a.applied == Commands{"old", "other"} && a.acknowledged.empty());
}

void ignoresMessagesOfOlderTerms() {
  Probe a({2});
  CHECK(!a.grants({1, "C", 1, 2}) && a.node.votedFor.empty());
  CHECK(!a.accepts({1, "C", 0, 0, {{1, "stale"}}, 0}) && a.timer == 0);
  a.elect();
  a.deliver("C", AppendEntriesResponse{.term = 2, .success = true, .matchIndex = 1});
  CHECK(a.node.matchIndex.at("C") == 0);
}

void replacesAConflictAndAllAfterIt() {
  Probe a({1, 1, 1});
  CHECK(!a.accepts({2, "B", 4, 1, {}, 0}));
  CHECK(!a.accepts({2, "B", 2, 2, {}, 0}));
  CHECK(a.accepts({2, "B", 1, 1, {{2, "new"}}, 0}));
  CHECK(a.node.log.size() == 2 && a.node.log[1].command == "new" && a.applied.empty());
}

void keepsButDoesNotCommitEntriesBeyondARequest() {
  Probe a({1, 1, 1});
  CHECK(a.accepts({2, "C", 0, 0, {{1, "old"}}, 3}));
  CHECK(a.node.log.size() == 3 && a.node.commitIndex == 1);
  CHECK(a.sentTo<AppendEntriesResponse>("C").matchIndex == 1);
  CHECK(a.accepts({2, "C", 0, 0, {}, 0}) && a.node.commitIndex == 1);  // a late one
}

void stepsBackUntilTheLogsMatch() {
  Probe a({1, 1, 1});
  a.elect();
  a.deliver("B", AppendEntriesResponse{.term = 2, .success = false});
  CHECK(a.sentTo<AppendEntries>("B").prevLogIndex == 2);
  a.deliver("B", AppendEntriesResponse{.term = 2, .success = true, .matchIndex = 3});
  a.deliver("B", AppendEntriesResponse{.term = 2, .success = true, .matchIndex = 2});  // late
  a.deliver("B", AppendEntriesResponse{.term = 2, .success = false});                  // late
  CHECK(a.node.matchIndex.at("B") == 3 && a.node.nextIndex.at("B") == 4);
  CHECK(a.accepts({3, "C", 0, 0, {{3, "other"}}, 0}));
  a.elect();  // and starts anew
  CHECK(a.node.matchIndex.at("B") == 0 && a.node.nextIndex.at("B") == 2);
}

void commitsAnOldEntryOnlyWithANewOne() {
  Probe a({1});
  a.elect();
  a.node.onCommand(7, "new");
  CHECK(a.sentTo<AppendEntries>("C").entries.size() == 1);
  a.deliver("C", AppendEntriesResponse{.term = 2, .success = true, .matchIndex = 1});
  CHECK(a.node.commitIndex == 0 && a.acknowledged.empty());
  a.deliver("C", AppendEntriesResponse{.term = 2, .success = true, .matchIndex = 2});
  CHECK(a.applied == Commands{"old", "new"} && a.acknowledged == std::vector<RequestId>{7});
}

void commitsTheLastEntryThatAMajorityHas() {
  Probe a({1}, {"B", "C", "D", "E"});
  a.node.onTimeout();
  for (const char* voter : {"B", "C"})
    a.deliver(voter, RequestVoteResponse{.term = 2, .voteGranted = true});
  for (const RequestId request : {7, 8}) a.node.onCommand(request, "new");
  a.deliver("B", AppendEntriesResponse{.term = 2, .success = true, .matchIndex = 2});
  a.deliver("B", AppendEntriesResponse{.term = 2, .success = true, .matchIndex = 2});
  CHECK(a.node.commitIndex == 0);
  a.deliver("C", AppendEntriesResponse{.term = 2, .success = true, .matchIndex = 3});
  CHECK(a.node.commitIndex == 2);
}

// ---- Whole clusters ----

void votesOnceInATermEvenAfterACrash() {
  Cluster cluster(3, 1, silent);
  cluster.node("A").onMessage("B", RequestVote{.term = 1, .candidateId = "B"});
  cluster.stop("A");
  cluster.start("A");
  cluster.node("A").onMessage("C", RequestVote{.term = 1, .candidateId = "C"});
  CHECK(cluster.node("A").votedFor == "B");
}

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
  switch (dice() % 13) {
    case 0: return cluster.stop(one);
    case 1: return cluster.partition({one, other});
    case 2: return cluster.heal();
    case 3: return cluster.setLatency(one, other, 1 + static_cast<int>(dice() % 40));
    case 4: return cluster.setTimer(one, 1);
    case 5: return cluster.duplicateMessages(20 * static_cast<int>(dice() % 4));
    default: return cluster.sendCommand(std::format("SetX={}", dice()), one);
  }
}

void runWithFaults(unsigned seed, std::ostream& events) {
  Cluster cluster(3 + static_cast<int>(seed % 3), seed, events);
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
  for (const auto& it : cluster.acknowledged) CHECK(std::ranges::count(history.applied, it) == 1);
}

void faultsLoseNoAcknowledgedCommand() {
  for (unsigned seed = 1; seed <= 50; ++seed) {
    try {
      runWithFaults(seed, silent);
    } catch (const std::exception& error) {
      throw std::runtime_error(
          std::format("{}\n  to watch it: {} {}", error.what(), program, seed));
    }
  }
}

int runAll() {
  int passed = 0;
  int failed = 0;
  const auto run = [&](const char* name, void (*test)()) {
    try {
      test();
      ++passed;
    } catch (const std::exception& error) {
      std::println("{} failed: {}", name, error.what());
      ++failed;
    }
  };
#define RUN(test) run(#test, test)
  RUN(aCandidateVotesForItselfAndAsksTheOthers);
  RUN(votesForOneCandidateInATerm);
  RUN(votesOnlyForAnUpToDateLog);
  RUN(countsEachVoteOfThisTermOnce);
  RUN(aCandidateFollowsTheLeaderOfItsTerm);
  RUN(aLeaderStepsDownForANewerTerm);
  RUN(ignoresMessagesOfOlderTerms);
  RUN(replacesAConflictAndAllAfterIt);
  RUN(keepsButDoesNotCommitEntriesBeyondARequest);
  RUN(stepsBackUntilTheLogsMatch);
  RUN(commitsAnOldEntryOnlyWithANewOne);
  RUN(commitsTheLastEntryThatAMajorityHas);
  RUN(votesOnceInATermEvenAfterACrash);
  RUN(heartbeatsKeepOneLeader);
  RUN(randomTimeoutsEndASplitVote);
  RUN(halfOfTheNodesCommitNothing);
  RUN(faultsLoseNoAcknowledgedCommand);
  std::println("{} passed, {} failed", passed, failed);
  return failed == 0 ? 0 : 1;
}

int main(int argc, char** argv) try {
  program = argv[0];
  if (argc == 1) return runAll();
  const auto seed = static_cast<unsigned>(std::strtoul(argv[1], nullptr, 10));
  if (argc > 2 || std::to_string(seed) != argv[1]) {
    throw std::runtime_error(std::format("the only argument is a seed, as in: {} 7", program));
  }
  runWithFaults(seed, std::cout);
  std::println("seed {} passed", seed);
} catch (const std::exception& error) {
  std::cerr << "error: " << error.what() << '\n';
  return 1;
}
