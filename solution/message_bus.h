// The simulated network and its clock. Nothing sleeps: time is a number that tick() counts up.
#pragma once
#include <map>
#include <optional>
#include <set>

#include "node.h"

struct Envelope {
  NodeId from;
  NodeId to;
  Message message;
};

class MessageBus {
 public:
  int now() const { return time; }  // in milliseconds
  void tick() { ++time; }

  // Applies to later messages, in this direction only. They may overtake earlier ones.
  void setLatency(const NodeId& from, const NodeId& to, int ms) { latencies[{from, to}] = ms; }

  // Each later message arrives a second time, so much after the first. 0 ends that.
  void duplicate(int ms) { duplicateAfter = ms; }

  // Separates these nodes from the others, in place of any earlier partition.
  void partition(const std::set<NodeId>& nodes) { side = nodes; }

  void send(const Envelope& envelope) {
    if (isCut(envelope)) return;
    const auto link = latencies.find({envelope.from, envelope.to});
    const int arrival = time + (link == latencies.end() ? defaultLatency : link->second);
    inFlight.emplace(arrival, envelope);
    if (duplicateAfter > 0) inFlight.emplace(arrival + duplicateAfter, envelope);
  }

  // Takes the next message that has arrived by now, if there is one.
  std::optional<Envelope> receive() {
    while (!inFlight.empty() && inFlight.begin()->first <= time) {
      Envelope envelope = inFlight.extract(inFlight.begin()).mapped();
      if (!isCut(envelope)) return envelope;
    }
    return std::nullopt;
  }

 private:
  static constexpr int defaultLatency = 2;

  bool isCut(const Envelope& it) const { return side.contains(it.from) != side.contains(it.to); }

  int time = 0;
  int duplicateAfter = 0;
  std::multimap<int, Envelope> inFlight;  // by the time of arrival, then in the order of sending
  std::map<std::pair<NodeId, NodeId>, int> latencies;
  std::set<NodeId> side;  // one side of the partition; empty if there is none
};
