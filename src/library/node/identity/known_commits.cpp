#include "node/identity/known_commits.h"

#include <algorithm>
#include <utility>

namespace raft::node {

void KnownCommits::add(wal::EntryId entry) {
  history_.add(entry);
  log_.addCommit(history_.last());
}

void KnownCommits::onStep(const Effects& effects) {
  const Log& log = server_.log;
  const Index commit = server_.commitIndex;
  if (commit <= history_.last().index) return;
  if (effects.more->restore && leadersReport_.term == server_.currentTerm) {
    for (const wal::EntryId& entry : leadersReport_.entries) {
      if (entry.index < commit) add(entry);
    }
  }
  const wal::EntryId last = history_.last();
  Index next = log.term(commit) == last.term ? commit : std::max(last.index + 1, log.baseIndex());
  for (; next <= commit; ++next) add({next, log.term(next)});
}

void KnownCommits::onSend(const Envelope& envelope) {
  const auto* install = std::get_if<InstallSnapshot::Request>(&envelope.message);
  if (install == nullptr) return;
  const LinkId link = links_.to(envelope.to);
  const std::tuple offer(link, install->term, install->lastIncludedIndex);
  if (std::exchange(reported_[envelope.to], offer) == offer) return;
  links_.send(link, CommitReport{install->term, history_.entries()});
}

// A deposed leader may rightly have other entries.
bool KnownCommits::accepts(const Message& message) const {
  if (history_.last().index <= server_.commitIndex) return true;  // the core knows as much
  if (const auto* install = std::get_if<InstallSnapshot::Request>(&message)) {
    return install->term < server_.currentTerm ||
           !history_.contradicts({install->lastIncludedIndex, install->lastIncludedTerm});
  }
  const auto* append = std::get_if<AppendEntries::Request>(&message);
  if (append == nullptr || append->term < server_.currentTerm) return true;
  Index index = append->prevLogIndex;
  if (history_.contradicts({index, append->prevLogTerm})) return false;
  return std::ranges::none_of(append->entries, [&](const Entry& entry) {
    return history_.contradicts({++index, entry.term});
  });
}

bool KnownCommits::receive(const CommitReport& report) {
  if (report.term < server_.currentTerm) return true;
  leadersReport_ = report;
  return !contradict(report.entries);
}

bool KnownCommits::contradict(const std::vector<wal::EntryId>& entries) const {
  return std::ranges::any_of(entries, [&](wal::EntryId it) { return history_.contradicts(it); });
}

}  // namespace raft::node
