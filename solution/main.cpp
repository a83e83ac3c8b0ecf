// Plays the challenge's three examples, a split vote and a partition.
//   g++ -std=c++17 -o raft main.cpp && ./raft
#include "cluster.h"

void basicElection(Cluster& cluster) {
  cluster.setTimer("A", 10);        // B and C keep their random timeouts of 150 to 300 ms
  cluster.setLatency("A", "C", 3);  // a message takes 2 ms on the other links
  cluster.setLatency("C", "A", 1);
  cluster.runFor(30);
}

void logReplication(Cluster& cluster) {
  cluster.sendCommand("SetX=10", "A");
  cluster.runFor(70);  // B and C learn of the commit from the next heartbeat
}

void leaderFailure(Cluster& cluster) {
  cluster.stop("A");
  cluster.runUntil([&] { return !cluster.leader().empty(); });
  cluster.runFor(20);
  cluster.start("A");  // it has kept its log, and applies it again to rebuild its state machine
  cluster.runFor(50);
}

void splitVote(unsigned seed) {
  Cluster cluster(4, seed);
  cluster.setTimer("A", 10);
  cluster.setTimer("B", 10);
  cluster.setLatency("B", "C", 3);  // C hears from A first,
  cluster.setLatency("A", "D", 3);  // and D from B: two votes each, but a majority is three
  cluster.runUntil([&] { return !cluster.leader().empty(); });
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
}

void playAll(unsigned seed) {
  std::cout << "Example 1: Basic election\n";
  Cluster cluster(3, seed);  // the three examples are one run
  basicElection(cluster);
  std::cout << "\nExample 2: Log replication\n";
  logReplication(cluster);
  std::cout << "\nExample 3: Leader failure\n";
  leaderFailure(cluster);
  std::cout << "\nEdge case: Split vote\n";
  splitVote(seed);
  std::cout << "\nEdge case: Network partition\n";
  networkPartition(seed);
}

int main(int argc, char** argv) try {
  const std::string seed = argc > 1 ? argv[1] : "1";
  const bool isNumber = !seed.empty() && seed.find_first_not_of("0123456789") == std::string::npos;
  if (argc > 2 || !isNumber || seed.size() > 9) {
    throw std::runtime_error("the only argument is a seed of up to 9 digits, as in: ./raft 7");
  }
  playAll(std::stoi(seed));
} catch (const std::exception& error) {
  std::cerr << "error: " << error.what() << '\n';
  return 1;
}
