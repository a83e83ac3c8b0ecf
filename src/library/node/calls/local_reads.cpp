#include "node/calls/local_reads.h"

#include <algorithm>
#include <format>
#include <ranges>
#include <utility>
#include <vector>

namespace raft::node {

void LocalReads::add(const ReadBounds& bounds, Time deadline, Callback<> done) {
  nextDeadline_ = std::min(nextDeadline_, deadline);
  const Index wanted = isOfOtherCluster(bounds.after) ? Index{0} : bounds.after.index;
  reads_.emplace(std::max(wanted, storedCommit()), LocalRead{bounds, deadline, std::move(done)});
}

Index LocalReads::storedCommit() const {
  const Log& log = node_.server.log;
  for (const wal::EntryId& entry : std::views::reverse(storedCommits_.entries())) {
    if (entry.index <= log.baseIndex() || log.matches(entry.index, entry.term)) return entry.index;
  }
  return 0;
}

bool LocalReads::isOfOtherCluster(const LogPosition& position) const {
  return position.cluster != 0 && node_.roster.cluster != 0 &&
         position.cluster != node_.roster.cluster;
}

// Before its own admission, a new member has only the cluster's past.
bool LocalReads::hasState() const {
  if (node_.roster.founders != 0) return node_.applier.lastApplied() != Index{0};
  const MemberRecord* own = machine::find(node_.applier.state().members(), node_.server.id);
  return own != nullptr && own->identity == node_.roster.self.identity;
}

bool LocalReads::canServe() const {
  return !reads_.empty() && reads_.begin()->first <= node_.applier.lastApplied();
}

void LocalReads::serveNext() {
  auto [bounds, deadline, done] = std::move(reads_.extract(reads_.begin()).mapped());
  if (isOfOtherCluster(bounds.after)) {
    return done(notDone(Error::Code::OtherCluster,
                        "The position is of another cluster, or from before a restore or recovery. "
                        "Take a new one."));
  }
  const std::optional<Duration> age = age_.of(node_.server.id);
  if (bounds.maxAge && (!age || age > bounds.maxAge))
    return linearizable_(deadline, std::move(done));
  if (bounds.maxAge || bounds.after.index != Index{0} || hasState()) return done({});
  done(notDone(Error::Code::NoState, "This member has not received its cluster's state yet."));
}

void LocalReads::expire(Time now, const Reason& why) {
  std::vector<Callback<>> ended;
  nextDeadline_ = Time::max();
  for (auto& [index, read] : reads_) {
    if (read.deadline <= now) ended.push_back(std::exchange(read.done, nullptr));
    if (read.done) nextDeadline_ = std::min(nextDeadline_, read.deadline);
  }
  std::erase_if(reads_, [](const auto& it) { return !it.second.done; });
  const std::string text =
      std::format("The read was not done; this member has applied entry {}. {}",
                  node_.applier.lastApplied(), why.text);
  for (const auto& done : ended) done(notDone(why.code, text));
}

}  // namespace raft::node
