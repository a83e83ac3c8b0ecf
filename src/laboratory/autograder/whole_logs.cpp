#include "autograder/whole_logs.h"

#include "autograder/judge/judge.h"

namespace raft::autograder {

std::shared_ptr<const Terms> WholeLogs::complete(std::uint64_t snapshotIndex,
                                                 std::uint64_t snapshotTerm, const Terms& rest) {
  auto log = std::make_shared<Terms>();
  if (snapshotIndex != 0) {
    const std::shared_ptr<const Terms>& known = byTerm_[snapshotTerm].log;
    if (!known || !hasEntry(*known, snapshotIndex, snapshotTerm)) return nullptr;
    log->reserve(snapshotIndex + rest.size());
    log->assign(known->begin(), known->begin() + static_cast<std::ptrdiff_t>(snapshotIndex));
  }
  log->insert(log->end(), rest.begin(), rest.end());
  for (std::size_t i = 0; i < rest.size(); ++i) {
    if (i + 1 < rest.size() && rest[i + 1] == rest[i]) continue;
    Longest& longest = byTerm_[rest[i]];
    if (longest.lastIndex <= snapshotIndex + i) longest = {snapshotIndex + i + 1, log};
  }
  return log;
}

void WholeLogs::assume(const Terms& known, std::uint64_t snapshotIndex,
                       std::uint64_t snapshotTerm) {
  if (snapshotIndex <= known.size() || snapshotIndex > known.size() + maxEntriesBetweenSnapshots) {
    return;
  }
  Terms log = known;
  log.resize(snapshotIndex, snapshotTerm);
  complete(0, 0, log);
}

}  // namespace raft::autograder
