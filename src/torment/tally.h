// How the clients fared: their operations by outcome, and the times without service.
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
#include "torment/trial.h"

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
class Tally {
 public:
  // The service counts from now. Only a chart needs memory for each operation.
  Tally(const Trial& trial, bool isForChart)
      : trial_(trial), isForChart_(isForChart), servedAt_(trial.now()) {}

  // An operation has ended now. `kind` is a plural: "reads".
  void note(const std::string& kind, linear::Outcome outcome, Duration calledAt);
  // Returns when the next operation of that kind is done, or after that time.
  void awaitNext(const std::string& kind, Duration patience);
  // The clients have stopped.
  void close();

  std::uint64_t answered() const;
  std::uint64_t done(const std::string& kind) const;
  std::vector<Outcomes> outcomes() const;
  // The longest time in which no client got a result, at any member.
  Chart::Outage longestOutage() const;
  // Moves the operations and the outages there.
  void moveTo(Chart& chart);

 private:
  using Counts = std::array<std::uint64_t, 4>;  // by outcome

  void endOutage(Duration now);

  const Trial& trial_;
  const bool isForChart_;
  mutable std::mutex mutex_ = {};
  std::condition_variable noted_ = {};
  std::map<std::string, Counts> counts_ = {};
  std::uint64_t answered_ = 0;
  Duration servedAt_;
  Chart::Outage longest_ = {};
  std::vector<Chart::Outage> outages_ = {};
  std::vector<Chart::Operation> operations_ = {};
};

}  // namespace raft::torment
