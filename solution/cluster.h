// Three to five nodes on one MessageBus, and what a scenario can do to them.
// A mistake in a scenario, such as an unknown node, throws std::runtime_error.
#pragma once
#include <functional>
#include <iostream>
#include <memory>
#include <print>
#include <random>
#include <stdexcept>

#include "message_bus.h"

// A NodeId in a list. std::string would take an inner {"B", "C"} for the two ends of one text.
struct ListedId : NodeId {
  ListedId(NodeId id) : NodeId(std::move(id)) {}
  ListedId(const char* id) : NodeId(id) {}
  ListedId(const char*, const char*) = delete;  // name only one side: partition({"B", "C"})
};

class Cluster {
 public:
  std::vector<NodeId> ids;                // "A", "B", and so on
  std::vector<std::string> acknowledged;  // the commands that the client knows to be committed

  // Starts all nodes. The same seed gives the same timeouts, and so the same run.
  Cluster(int size, unsigned seed, std::ostream& events = std::cout) : dice(seed), out(events) {
    require(size >= 3 && size <= 5, "a cluster has 3 to 5 nodes, not {}", size);
    for (int i = 0; i < size; ++i) ids.emplace_back(1, "ABCDE"[i]);
    for (const NodeId& id : ids) computers.try_emplace(id, *this, id);
    for (const NodeId& id : ids) start(id);
  }
  Cluster(const Cluster&) = delete;  // the computers refer to it

  // ---- Let time pass ----

  void runFor(int milliseconds) {
    for (int i = 0; i < milliseconds; ++i) {
      bus.tick();
      while (const auto mail = bus.receive()) {
        if (isRunning(mail->to)) node(mail->to).onMessage(mail->from, mail->message);
      }
      for (const NodeId& id : ids) {
        if (isRunning(id) && computer(id).deadline <= bus.now()) node(id).onTimeout();
      }
    }
  }
  void runUntil(const std::function<bool()>& condition) {
    for (int waited = 0; !condition(); ++waited) {
      require(waited < 5000, "the condition of runUntil() is still false after 5000 ms");
      runFor(1);
    }
  }

  // ---- Act ----

  void sendCommand(const std::string& command, const NodeId& to) {
    print("Client sends command {:?} to {}", command, to);
    requests.push_back(command);
    if (isRunning(to)) node(to).onCommand(std::ssize(requests) - 1, command);
  }
  // A crash: only the node's PersistentState remains, so a Node& from node() becomes invalid.
  void stop(const NodeId& id) {
    require(isRunning(id), "Node {} is stopped already", id);
    print("Node {} suddenly stops responding", id);
    computer(id).applied.clear();
    computer(id).node.reset();
  }
  void start(const NodeId& id) {
    require(!isRunning(id), "Node {} is running already", id);
    std::vector<NodeId> peers = ids;
    std::erase(peers, id);
    computer(id).node = std::make_unique<Node>(id, peers, computer(id).disk, computer(id));
    print("Node {} starts as a Follower in term {}", id, node(id).currentTerm);
  }
  // Cuts these nodes off from the rest, in place of any earlier partition.
  void partition(const std::set<NodeId>& side) {
    for (const NodeId& id : side) computer(id);  // refuses an unknown node
    bus.partition(side);
    if (side.empty()) return print("The network heals");
    print("A partition cuts {:n:} off from the rest", side);  // {:n:} gives A, B
  }
  void partition(std::initializer_list<ListedId> side) { partition({side.begin(), side.end()}); }
  void heal() { partition({}); }
  // Each later message arrives again after this delay. 0 ends that.
  void duplicateMessages(int delay) {
    print("The network {} messages", delay > 0 ? "duplicates" : "stops duplicating");
    bus.duplicate(delay);
  }
  // In this direction only.
  void setLatency(const NodeId& from, const NodeId& to, int milliseconds) {
    bus.setLatency(computer(from).id, computer(to).id, milliseconds);
  }
  // Replaces the node's running timer, to choose who times out first.
  void setTimer(const NodeId& id, int milliseconds) {
    require(isRunning(id), "Node {} is stopped, and has no timer", id);
    computer(id).setTimer(milliseconds);
  }

  // ---- Look ----

  bool isRunning(const NodeId& id) { return computer(id).node != nullptr; }
  const std::vector<std::string>& applied(const NodeId& id) { return computer(id).applied; }
  Node& node(const NodeId& id) {
    require(isRunning(id), "Node {} is stopped", id);
    return *computer(id).node;
  }
  // Empty if nobody leads. A leader that is cut off still acts as one, so the newest term counts.
  NodeId leader() {
    NodeId newest;
    for (const NodeId& id : ids) {
      if (!isRunning(id) || node(id).role != Role::Leader) continue;
      if (newest.empty() || node(id).currentTerm > node(newest).currentTerm) newest = id;
    }
    return newest;
  }

 private:
  struct Computer : Host {
    Cluster& cluster;
    NodeId id;
    std::unique_ptr<Node> node;  // null while it is stopped
    PersistentState disk;
    int deadline = 0;                  // when the timer runs out
    std::vector<std::string> applied;  // the state machine: it only lists its commands

    Computer(Cluster& owner, NodeId name) : cluster(owner), id(std::move(name)) {}
    void send(const NodeId& to, const Message& text) override { cluster.bus.send({id, to, text}); }
    void persist(const PersistentState& state) override { disk = state; }
    void setTimer(int milliseconds) override { deadline = cluster.bus.now() + milliseconds; }
    // Unlike std::uniform_int_distribution, % gives the same numbers with every compiler.
    int random(int min, int max) override { return min + int(cluster.dice() % (max - min + 1)); }
    void apply(int /*index*/, const std::string& command) override { applied.push_back(command); }
    void print(const std::string& event) override { cluster.print("{}", event); }
    void acknowledge(RequestId request) override {
      cluster.acknowledged.push_back(cluster.requests.at(request));
      cluster.print("Client receives the acknowledgement of {:?}", cluster.acknowledged.back());
    }
  };

  Computer& computer(const NodeId& id) {
    require(!id.empty(), "there is no leader: wait for one with runUntil()");
    require(computers.contains(id), "there is no Node {}, only A to {}", id, ids.back());
    return computers.at(id);
  }
  template <class... Args>
  static void require(bool holds, std::format_string<Args&...> mistake, Args&&... args) {
    if (!holds) throw std::runtime_error(std::format(mistake, args...));
  }
  template <class... Args>
  void print(std::format_string<Args&...> event, Args&&... args) {
    std::println(out, "Time {:3}: {}", bus.now(), std::format(event, args...));
  }

  MessageBus bus;
  std::mt19937 dice;
  std::ostream& out;
  std::map<NodeId, Computer> computers;
  std::vector<std::string> requests;  // the client's commands, by RequestId
};
