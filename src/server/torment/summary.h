// The end of a run: what happened, and the verdict.
#pragma once
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "torment/cache_client.h"
#include "torment/client_stats.h"
#include "torment/election_judge.h"
#include "torment/lock_client.h"
#include "torment/messaging/queue_clients.h"
#include "torment/nemesis.h"

namespace raft::torment {

constexpr int exitInconclusive = 3;  // as for a history without a verdict (cli/terminal.h)

struct Summary {
  FaultKinds kinds = {};                  // that the run could draw
  std::vector<std::string> leftOut = {};  // sentences
  std::map<FaultKind, Nemesis::Count> faults = {};
  std::uint64_t snapshots = 0;
  std::vector<Outcomes> operations = {};  // empty if the cluster never began to work
  std::uint64_t answered = 0;
  bool hasEnoughOperations = false;
  Chart::Outage longestOutage = {};
  std::uint64_t objects = 0;
  std::size_t members = 0;
  std::size_t keys = 0;
  ElectionTally elections = {};
  LockTally locks = {};
  QueueTally queues = {};
  std::uint64_t messages = 0;  // that subscribers have received
  CacheTally cache = {};
  std::uint64_t invalidations = 0;  // that the caching client has received
  std::optional<std::string> failure = {};
  std::optional<std::string> inconclusiveReason = {};
  bool isInterrupted = false;
};

struct Conclusion {
  int exitCode = 0;
  std::string headline = {};  // "✓ Passed."
  std::string reason = {};

  std::string text() const { return reason.empty() ? headline : headline + " " + reason; }
};

Conclusion conclusionOf(const Summary& summary);
std::string tablesOf(const Summary& summary);
std::vector<std::string> notesOf(const Summary& summary);
// The conclusion, the tables and the notes for programs. Times are in microseconds.
nlohmann::ordered_json jsonOf(const Summary& summary);

}  // namespace raft::torment
