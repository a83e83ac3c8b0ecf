// The calls of setTime() that wait at this member. One SetTime entry serves them all.
#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "node/calls/forwarder.h"
#include "node/node.h"
#include "node/words.h"

namespace raft::node {

class TimeRequests {
 public:
  TimeRequests(const Settings& settings, Random& random) : settings_(settings), random_(random) {}

  void add(Time deadline, Callback<> done);
  std::uint64_t size() const { return requests_.size(); }

  // Asks the leader, and again from time to time: it drops the request while it is busy.
  void send(Time now, Forwarder& forwarder);
  void onApplied(std::uint64_t requestId);
  void expire(Time now, const Reason& why);
  Time nextDeadline() const;

 private:
  struct TimeRequest {
    Time deadline;
    Callback<> done;
  };
  void endUntil(Time deadline, const Result<>& result);

  const Settings& settings_;
  Random& random_;
  std::vector<TimeRequest> requests_ = {};
  std::uint64_t requestId_ = 0;
  Time retryAt_ = {};
};

}  // namespace raft::node
