// What a member measures, and its text for Prometheus. docs/server/monitoring.md lists the metrics.
#pragma once
#include <array>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "node/history_reports.h"
#include "node/status.h"
#include "runtime/options.h"

namespace raft::serve {

struct Histogram {
  // The upper bounds of the buckets, in microseconds.
  static constexpr auto bounds =
      std::to_array<std::int64_t>({100, 250, 500, 1'000, 2'500, 5'000, 10'000, 25'000, 50'000,
                                   100'000, 250'000, 500'000, 1'000'000, 2'500'000, 10'000'000});

  void observe(Duration time);

  // Per bucket, not cumulative. The last bucket has no upper bound.
  std::array<std::uint64_t, bounds.size() + 1> counts = {};
  Duration sum = {};
};

// The counts are since the start of the process.
struct StepCounts {
  std::uint64_t leaderChanges = 0;
  std::uint64_t savedSnapshots = 0;
  std::uint64_t receivedSnapshots = 0;
  std::uint64_t failedWrites = 0;
  Histogram syncs = {};
  Histogram commits = {};
};

// Requests of clients that ended with CLUSTERDOWN, and with UNKNOWN.
struct FailedRequests {
  std::uint64_t notDone = 0;
  std::uint64_t unknown = 0;
};

// Connections that the member has closed: before a login, for what they held, and for a gap.
struct DroppedClients {
  std::uint64_t strangers = 0;
  std::uint64_t slow = 0;
  std::uint64_t patterns = 0;   // subscribers whose patterns took too long
  std::uint64_t snapshots = 0;  // subscribers at a member that loaded a snapshot
  std::uint64_t revoked = 0;    // subscribers whose users have lost a channel
};

// A copy, for the HTTP thread, of values that belong to the member's loop.
struct MetricsSample {
  StepCounts steps = {};
  FailedRequests failed = {};
  std::optional<node::HistoryReach> history = {};
  bool isRebuilt = false;  // if not, the next four describe an old store, and are not shown
  std::uint64_t keys = 0;
  std::uint64_t dataBytes = 0;
  std::uint64_t maxDataBytes = 0;  // 0: no limit
  std::uint64_t evictableBytes = 0;
  std::uint64_t expiredKeys = 0;
  std::uint64_t evictedKeys = 0;
  std::uint64_t lastBackupSeconds = 0;  // since the Unix epoch; 0: none
  std::uint64_t clients = 0;
  std::uint64_t blockedClients = 0;
  std::uint64_t refusedClients = 0;
  std::uint64_t limitErrors = 0;
  std::vector<std::pair<std::string, std::uint64_t>> denied = {};  // by reason
  DroppedClients dropped = {};
  std::uint64_t commands = 0;
  std::uint64_t unreadMessageBytes = 0;
  std::uint64_t requests = 0;  // counts only answered requests
  Duration requestTime = {};   // summed over them all, from submission to reply
};

// Measures the steps of the Raft server, and forwards each call to `next` unless that is null.
class StepMeter final : public StepListener {
 public:
  explicit StepMeter(std::shared_ptr<StepListener> next) : next_(std::move(next)) {}

  void started(Time now, const raft::Server& server) override;
  void stepped(Time now, const Input& input, const Effects& effects,
               const raft::Server& after) override;
  void synced(Duration took) override;
  void stopped(Time now, const node::event::Stopped& why) override;

  const StepCounts& counts() const { return counts_; }
  // A member starts from its snapshot, and applies the rest of its log only when it learns that the
  // entries are committed. Returns whether a store that has applied `lastApplied` is past that.
  bool isRebuilt(Index lastApplied) const;

 private:
  const std::shared_ptr<StepListener> next_;
  StepCounts counts_;
  Index lastStoredIndex_ = 0;                       // the end of what remains of the log at start
  Term termWithLeader_ = 0;                         // the latest term with a known leader
  std::deque<std::pair<Index, Time>> uncommitted_;  // at a leader: entries, with their start
};

// The memory of this process. Nothing if the system does not tell it.
std::optional<std::uint64_t> residentBytes();

// In Prometheus's text format 0.0.4.
std::string metricsText(const Status& status, const MetricsSample& sample);

}  // namespace raft::serve
