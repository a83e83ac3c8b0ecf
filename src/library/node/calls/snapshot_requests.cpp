#include "node/calls/snapshot_requests.h"

#include <algorithm>
#include <utility>

#include "node/words.h"

namespace raft::node {

void SnapshotRequests::add(Index index, Time deadline, Callback<Index> done) {
  requests_.push_back({index, deadline, std::move(done)});
}

void SnapshotRequests::complete(Index durable) {
  if (requests_.empty()) return;
  endIf([&](const SnapshotRequest& each) { return each.index <= durable; }, durable);
}

void SnapshotRequests::fail(const wal::Error& error) {
  endIf([](const SnapshotRequest&) { return true; },
        notDone(codeOf(error), "The snapshot was not saved. " + error.message));
}

// A snapshot needs no leader, so only a stop or a failing disk explains why it is late.
void SnapshotRequests::expire(Time now, const Reason& why) {
  const bool applies = why.code == Error::Code::Stopped || why.code == Error::Code::CannotWrite;
  const Reason own = applies ? why : Reason{Error::Code::Timeout, "Its deadline has passed."};
  endIf([&](const SnapshotRequest& each) { return each.deadline <= now; },
        unknown(own.code, "The snapshot may still be saved. " + own.text));
}

Time SnapshotRequests::nextDeadline() const {
  Time next = Time::max();
  for (const SnapshotRequest& request : requests_) next = std::min(next, request.deadline);
  return next;
}

// A callback may add a request, so the callbacks run last.
void SnapshotRequests::endIf(const std::function<bool(const SnapshotRequest&)>& ends,
                             const Result<Index>& result) {
  std::vector<Callback<Index>> ended;
  for (SnapshotRequest& request : requests_) {
    if (ends(request)) ended.push_back(std::exchange(request.done, nullptr));
  }
  std::erase_if(requests_, [](const SnapshotRequest& request) { return !request.done; });
  for (const Callback<Index>& done : ended) done(result);
}

}  // namespace raft::node
