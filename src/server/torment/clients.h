// The clients of a run, each on a thread. A client stays with one server, whatever happens to it.
#pragma once
#include <chrono>
#include <cstdint>
#include <thread>
#include <vector>

#include "serve/admin/resp_client.h"
#include "torment/client_stats.h"
#include "torment/object_pool.h"
#include "torment/testbed.h"

namespace raft::torment {

// Longer than a pause, and than the members' --timeout.
constexpr Duration replyTimeout = std::chrono::seconds(3);
constexpr const char* incrementsName = "increments";  // in the tally

// Whether the member may close the connection after this reply. A further command on it would have
// an unknown outcome, which excuses more than it must.
inline bool mayEndConnection(const serve::RespReply& reply) {
  return reply.errorCode() == "CLUSTERDOWN" || reply.errorCode() == "UNKNOWN";
}

// Ok for a reply that is no error, NotDone for a refusal that the faults explain, and else Unknown.
linear::Outcome outcomeOf(const serve::RespReply& reply, const RunState& run, Duration calledAt);

// They stop when the threads are destroyed.
std::vector<std::jthread> startClients(std::uint64_t seed, const Testbed& testbed, RunState& run,
                                       ObjectPool& objects, ClientStats& stats);

constexpr std::uint64_t enoughOperations = 10;
// Whether each kind of operation has succeeded often enough for a verdict.
bool hasEnoughOperations(const ClientStats& stats);

}  // namespace raft::torment
