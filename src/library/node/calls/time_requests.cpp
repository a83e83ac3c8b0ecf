#include "node/calls/time_requests.h"

#include <algorithm>
#include <utility>

#include "node/limits.h"

namespace raft::node {

void TimeRequests::add(Time deadline, Callback<> done) {
  if (requests_.empty()) {
    requestId_ = random_.next();
    retryAt_ = {};
  }
  requests_.push_back({deadline, std::move(done)});
}

void TimeRequests::send(Time now, Forwarder& forwarder) {
  if (requests_.empty() || now < retryAt_ || !forwarder.requestSetTime(requestId_)) return;
  retryAt_ = now + timeoutsUntilSetTimeRetry * settings_.electionTimeout;
}

void TimeRequests::onApplied(std::uint64_t requestId) {
  if (requestId == requestId_) endUntil(Time::max(), {});
}

void TimeRequests::expire(Time now, const Reason& why) {
  if (now >= nextDeadline())
    endUntil(now, unknown(why.code, "The time may still be set. " + why.text));
}

Time TimeRequests::nextDeadline() const {
  Time next = Time::max();
  for (const TimeRequest& request : requests_) next = std::min(next, request.deadline);
  return next;
}

// A callback may add a request, so the callbacks run last.
void TimeRequests::endUntil(Time deadline, const Result<>& result) {
  std::vector<Callback<>> ended;
  for (TimeRequest& request : requests_) {
    if (request.deadline <= deadline) ended.push_back(std::exchange(request.done, nullptr));
  }
  std::erase_if(requests_, [](const TimeRequest& request) { return !request.done; });
  for (const Callback<>& done : ended) done(result);
}

}  // namespace raft::node
