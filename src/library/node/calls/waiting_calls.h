// All calls that wait at this member, and their deadlines.
#pragma once
#include <algorithm>

#include "node/calls/admin_requests.h"
#include "node/calls/local_reads.h"
#include "node/calls/pending_calls.h"
#include "node/calls/snapshot_requests.h"
#include "node/calls/time_requests.h"
#include "node/limits.h"

namespace raft::node {

class WaitingCalls {
 public:
  WaitingCalls(Host& host, const Settings& settings, Random& random, LocalReads local)
      : proposals(settings.commandsPerEntry, host.budgets(), random.below(maxSkippedBatches)),
        localReads(std::move(local)),
        times(settings, random),
        host_(host),
        settings_(settings) {}

  bool hasClients() const { return !proposals.empty() || reads.size() + localReads.size() != 0; }
  // Ends the proposals and reads whose deadline is `until` or earlier.
  void failClients(const Reason& why, Time until = Time::max()) {
    if (!proposals.empty()) proposals.expire(until, why);
    if (reads.size() != 0) reads.expire(until, why);
    if (localReads.size() != 0) localReads.expire(until, why);
  }

  Time nextExpiry() const {
    const Time first =
        std::min({proposals.nextDeadline(), reads.nextDeadline(), localReads.nextDeadline(),
                  admin.nextDeadline(), snapshots.nextDeadline(), times.nextDeadline()});
    return std::max(first, lastExpiryAt_ + expiryInterval);
  }
  // Ends the calls whose deadline is `now` or earlier.
  void expire(Time now, const Reason& why) {
    lastExpiryAt_ = host_.now();
    proposals.expire(now, why);
    reads.expire(now, why);
    localReads.expire(now, why);
    admin.expire(now, why, settings_.names);
    snapshots.expire(now, why);
    times.expire(now, why);
  }
  void assertInvariants() const;

  PendingProposals proposals;
  PendingReads reads = {};
  LocalReads localReads;
  AdminRequests admin = {};
  SnapshotRequests snapshots = {};
  TimeRequests times;

 private:
  Host& host_;
  const Settings& settings_;
  Time lastExpiryAt_ = {};
};

}  // namespace raft::node
