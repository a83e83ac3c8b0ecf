// The clients' statistics: operations by outcome, and outages.
#pragma once
#include <array>
#include <condition_variable>
#include <cstdint>
#include <map>
#include <mutex>
#include <string>
#include <vector>

#include "linear/objects.h"
#include "torment/chart.h"
#include "torment/run_state.h"

namespace raft::torment {

// How many operations of a kind have ended in each way.
struct Outcomes {
  std::string kind;
  std::uint64_t done;
  std::uint64_t conflict;
  std::uint64_t notDone;
  std::uint64_t unknown;
};

// Any thread may call it.
class ClientStats {
 public:
  // Outages are measured from now on. Only a chart needs memory for each operation.
  ClientStats(const RunState& run, bool isForChart)
      : run_(run), isForChart_(isForChart), lastSuccessAt_(run.now()) {}

  // Records an operation that has just ended. `kind` is a plural: "reads".
  void record(const std::string& kind, linear::Outcome outcome, Duration calledAt);
  // Counts an operation that may wait for others. It has no latency, and ends no outage.
  void count(const std::string& kind, linear::Outcome outcome);
  // Returns when the next operation of that kind is done, or after that time.
  void awaitNext(const std::string& kind, Duration timeout);
  // Call it when the clients stop.
  void close();

  std::uint64_t answered() const;
  std::uint64_t done(const std::string& kind) const;
  std::vector<Outcomes> outcomes() const;
  // The longest time in which no client got a result, at any member.
  Chart::Outage longestOutage() const;
  // Moves the operations and the outages into the chart.
  void moveTo(Chart& chart);

 private:
  using Counts = std::array<std::uint64_t, 4>;  // by outcome

  void endOutage(Duration now);

  const RunState& run_;
  const bool isForChart_;
  mutable std::mutex mutex_ = {};
  std::condition_variable recorded_ = {};
  std::map<std::string, Counts> counts_ = {};
  std::uint64_t answered_ = 0;
  Duration lastSuccessAt_;
  Chart::Outage longest_ = {};
  std::vector<Chart::Outage> outages_ = {};
  std::vector<Chart::Operation> operations_ = {};
};

}  // namespace raft::torment
