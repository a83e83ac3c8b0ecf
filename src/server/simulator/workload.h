// What clients do in a run, and how it is judged. A new workload is a file with one function, which
// is declared here and listed in run.cpp.
#pragma once
#include <memory>
#include <vector>

#include "simulator/world.h"

namespace raft::simulator {

// A workload has keys and clients of its own. Its constructor runs on a healthy cluster, and may
// call World::insist(). It reports a mistake by Timeline::fail().
class Workload {
 public:
  virtual ~Workload() = default;
  // Starts its clients, by Client::repeat(). The faults begin at the same time.
  virtual void start() = 0;
  // Runs after the faults, when all calls have ended. Only subscribers are still connected.
  virtual void finish() {}
  // Runs when all clients have left, and the members hold nothing for them. It may call insist().
  virtual void judge() = 0;
};

// A register, a counter, and keys that transactions and scripts change together.
std::unique_ptr<Workload> objectWorkload(World& world);
// Producers, and consumers in blocking pops or moves, with or without redelivery.
std::unique_ptr<Workload> queueWorkload(World& world);
// Publishers and subscribers.
std::unique_ptr<Workload> messageWorkload(World& world);
// A writer of a stream, and readers without a group.
std::unique_ptr<Workload> streamWorkload(World& world);
// Pipelines of large values from clients that are slow to read. They fill the budgets.
std::unique_ptr<Workload> bulkWorkload(World& world);
// Clients that cache counters, in each mode of CLIENT TRACKING, and writers of those.
std::unique_ptr<Workload> trackingWorkload(World& world);
// Writers and readers of hash fields with TTLs.
std::unique_ptr<Workload> fieldWorkload(World& world);
// Each command with keys, from the command table.
std::unique_ptr<Workload> tableWorkload(World& world);
// Pipelines that mix transactions, SELECT, WATCH, blocking pops, errors, limits and a user.
std::unique_ptr<Workload> pipelineWorkload(World& world);
// An admin who grants and revokes, and clients of that user. Its judge restarts all members.
std::unique_ptr<Workload> userWorkload(World& world);
// A full cache in two databases, and locks in database 0. Its memory limit has no room for bulk.
std::unique_ptr<Workload> cacheWorkload(World& world);

// The element in the reply to any blocking pop or move. That of a pop begins with the key.
inline std::string poppedIn(const RespReply& reply) {
  const RespReply* found = reply.elements.size() < 2 ? &reply : &reply.elements[1];
  while (!found->elements.empty()) found = &found->elements.front();
  return found->text;
}

// For Client::departures. A client that leaves excuses something, so some draws have none. Others
// have only half-closes, which lose no reply.
inline std::vector<Departure> drawDepartures(World& world) {
  if (world.timeline.oneIn(4)) return {};
  if (world.timeline.oneIn(3)) return {Departure::HalfClose};
  return world.someOf<Departure>({Departure::HalfClose, Departure::Close, Departure::Vanish});
}

}  // namespace raft::simulator
