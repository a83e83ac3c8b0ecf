// Plays the challenge's three examples, a split vote and a partition.
//   g++ -std=c++23 -o raft main.cpp && ./raft
#include "cluster.h"

// ---- The summary, which each scenario reads from its nodes ----

std::vector<std::string> summary;

void heading(const std::string& title) {
  std::println("{}{}", summary.empty() ? "" : "\n", title);
  summary.push_back(title);
}

// The running nodes for which the condition holds, such as "A, C".
std::string nodesWhere(Cluster& cluster, const std::function<bool(const Node&)>& holds) {
  std::set<NodeId> found;
  for (const NodeId& id : cluster.ids) {
    if (cluster.isRunning(id) && holds(cluster.node(id))) found.insert(id);
  }
  return found.empty() ? "nobody" : std::format("{:n:}", found);  // such as A, B, C
}

void sumUpVotes(Cluster& cluster, const NodeId& id) {
  const int term = cluster.node(id).currentTerm;
  const auto hasVoted = [&](const Node& it) { return it.currentTerm == term && it.votedFor == id; };
  const auto* outcome = cluster.node(id).role == Role::Leader ? "leads" : "has no majority in";
  summary.push_back(std::format("  {} {} term {} with the votes of {}, out of {} nodes.", id,
                                outcome, term, nodesWhere(cluster, hasVoted), cluster.ids.size()));
}

void sumUpCommand(Cluster& cluster, const std::string& command) {
  const auto isIn = [&](const auto& commands) { return std::ranges::contains(commands, command); };
  const auto hasApplied = [&](const Node& node) { return isIn(cluster.applied(node.id)); };
  summary.push_back(std::format("  {} {} acknowledged, and is applied by {}.", command,
                                isIn(cluster.acknowledged) ? "is" : "is not",
                                nodesWhere(cluster, hasApplied)));
}

// ---- The scenarios ----

void basicElection(Cluster& cluster) {
  cluster.setTimer("A", 10);        // B and C keep their random timeouts of 150 to 300 ms
  cluster.setLatency("A", "C", 3);  // a message takes 2 ms on the other links
  cluster.setLatency("C", "A", 1);
  cluster.runFor(30);
  sumUpVotes(cluster, "A");
}

void logReplication(Cluster& cluster) {
  cluster.sendCommand("SetX=10", "A");
  cluster.runFor(70);  // B and C learn of the commit from the next heartbeat
  sumUpCommand(cluster, "SetX=10");
}

void leaderFailure(Cluster& cluster) {
  cluster.stop("A");
  cluster.runUntil([&] { return !cluster.leader().empty(); });
  cluster.runFor(20);
  cluster.start("A");  // it has kept its log, and applies it again to rebuild its state machine
  cluster.runFor(50);
  sumUpVotes(cluster, cluster.leader());
  sumUpCommand(cluster, "SetX=10");
}

void splitVote(unsigned seed) {
  Cluster cluster(4, seed);
  cluster.setTimer("A", 10);
  cluster.setTimer("B", 10);
  cluster.setLatency("B", "C", 3);  // C hears from A first,
  cluster.setLatency("A", "D", 3);  // and D from B: two votes each, but a majority is three
  cluster.runFor(30);
  sumUpVotes(cluster, "A");
  sumUpVotes(cluster, "B");
  cluster.runUntil([&] { return !cluster.leader().empty(); });
  sumUpVotes(cluster, cluster.leader());
}

void networkPartition(unsigned seed) {
  Cluster cluster(5, seed);
  cluster.setTimer("A", 10);
  cluster.runFor(30);
  cluster.partition({"A", "B"});
  cluster.sendCommand("SetX=11", "A");  // only two of five get it, so it is never committed
  cluster.runUntil([&] { return cluster.leader() != "A"; });
  cluster.sendCommand("SetX=12", cluster.leader());
  cluster.runFor(10);
  cluster.heal();
  cluster.runUntil([&] { return !cluster.applied("A").empty(); });
  sumUpVotes(cluster, cluster.leader());
  sumUpCommand(cluster, "SetX=11");
  sumUpCommand(cluster, "SetX=12");
}

void playAll(unsigned seed) {
  heading("Example 1: Basic election");
  Cluster cluster(3, seed);  // the three examples are one run
  basicElection(cluster);
  heading("Example 2: Log replication");
  logReplication(cluster);
  heading("Example 3: Leader failure");
  leaderFailure(cluster);
  heading("Edge case: Split vote");
  splitVote(seed);
  heading("Edge case: Network partition");
  networkPartition(seed);
}

int main(int argc, char** argv) try {
  const std::string seed = argc > 1 ? argv[1] : "1";
  const bool isNumber = !seed.empty() && seed.find_first_not_of("0123456789") == std::string::npos;
  if (argc > 2 || !isNumber || seed.size() > 9) {
    std::println(stderr, "error: expected at most a seed of up to 9 digits, as in: {} 7", argv[0]);
    return 1;
  }
  playAll(std::stoi(seed));
  std::println("\nSummary, read from the nodes");
  for (const std::string& line : summary) std::println("  {}", line);
  return 0;
} catch (const std::exception& error) {
  std::cerr << "error: " << error.what() << '\n';
  return 1;
}
